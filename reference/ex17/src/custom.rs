//! User-defined CRDTs.

/// Defines a CRDT by its initial state, its operations and its merge function.
///
/// The requirements of [`crate::StateCrdt`] and [`crate::OpCrdt`] apply: `merge_states` must be
/// commutative, associative and idempotent, with `initial` as its identity, and concurrent
/// operations must commute.
///
/// ```
/// use ex17::CustomCrdt;
///
/// /// Whether anybody has raised an alarm.
/// struct Alarm;
///
/// impl CustomCrdt for Alarm {
///     type State = bool;
///     type Op = ();
///
///     fn initial() -> bool {
///         false
///     }
///     fn apply_op(state: &mut bool, (): ()) {
///         *state = true;
///     }
///     fn merge_states(a: &bool, b: &bool) -> bool {
///         *a || *b
///     }
/// }
///
/// let mut state = Alarm::initial();
/// Alarm::apply_op(&mut state, ());
/// assert!(Alarm::merge_states(&Alarm::initial(), &state));
/// ```
pub trait CustomCrdt {
    /// The state of a replica.
    type State;
    /// An update to the state.
    type Op;

    /// Returns the state of a new replica.
    fn initial() -> Self::State;

    /// Applies an operation to `state`.
    fn apply_op(state: &mut Self::State, op: Self::Op);

    /// Returns a state that includes the updates of both `a` and `b`.
    fn merge_states(a: &Self::State, b: &Self::State) -> Self::State;
}

/// An example [`CustomCrdt`] that keeps the largest number written.
///
/// ```
/// use ex17::{CustomCrdt, MaxRegister};
///
/// let mut record = MaxRegister::initial();
/// MaxRegister::apply_op(&mut record, 7);
/// MaxRegister::apply_op(&mut record, 3);
/// assert_eq!(MaxRegister::merge_states(&record, &5), 7);
/// ```
pub struct MaxRegister;

impl CustomCrdt for MaxRegister {
    type State = i64;
    type Op = i64;

    fn initial() -> i64 {
        i64::MIN
    }

    fn apply_op(state: &mut i64, op: i64) {
        *state = op.max(*state);
    }

    fn merge_states(a: &i64, b: &i64) -> i64 {
        *a.max(b)
    }
}
