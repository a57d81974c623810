//! The attempts that were made at some steps, and the rule for when a step is settled.

use moulinette_model::repetition::RepetitionCause as Cause;

/// The result of running a step once.
pub trait Attempt {
    /// Returns why the result may be the host's doing, or `None` if it stands.
    fn doubt(&self) -> Option<Cause>;

    /// Returns whether both attempts failed in the same way.
    fn agrees_with(&self, other: &Self) -> bool;
}

/// An attempt after which its step was repeated.
pub struct Discarded<A> {
    /// The result, unless the attempt was interrupted.
    pub attempt: Option<A>,
    /// The reason for the repetition.
    pub cause: Cause,
}

/// The attempts at a step that needs no more.
pub struct Settled<A> {
    /// The last attempt.
    pub last: A,
    /// Those before it, in order.
    pub earlier: Vec<Discarded<A>>,
}

/// The attempts at one step so far.
struct Step<A> {
    standing: Option<A>,
    doubtful: Vec<Discarded<A>>,
}

impl<A: Attempt> Step<A> {
    fn add(&mut self, attempt: A) {
        match attempt.doubt() {
            None => self.standing = Some(attempt),
            Some(Cause::Unknown) if self.has_just_failed_like(&attempt) => {
                self.standing = Some(attempt);
            }
            Some(cause) => self.doubtful.push(Discarded {
                attempt: Some(attempt),
                cause,
            }),
        }
    }

    /// Returns whether the last attempt agrees with `attempt`, and the control passed after it.
    fn has_just_failed_like(&self, attempt: &A) -> bool {
        matches!(
            self.doubtful.last(),
            Some(Discarded { attempt: Some(last), cause: Cause::Unknown }) if last.agrees_with(attempt)
        )
    }
}

/// The attempts at all steps so far.
pub(super) struct History<A>(Vec<Step<A>>);

impl<A: Attempt> History<A> {
    pub fn new(count: usize) -> Self {
        let untried = |_| Step {
            standing: None,
            doubtful: Vec::new(),
        };
        Self((0..count).map(untried).collect())
    }

    /// Calls `run` for the steps that are not settled, and notes the results.
    pub fn attempt<E>(&mut self, run: impl FnOnce(&[usize]) -> Result<Vec<A>, E>) -> Result<(), E> {
        let pending: Vec<usize> = (0..self.0.len())
            .filter(|&position| self.0[position].standing.is_none())
            .collect();

        let attempts = run(&pending).inspect_err(|_| {
            for &position in &pending {
                self.0[position].doubtful.push(Discarded {
                    attempt: None,
                    cause: Cause::Interrupted,
                });
            }
        })?;
        for (position, attempt) in pending.into_iter().zip(attempts) {
            self.0[position].add(attempt);
        }
        Ok(())
    }

    pub fn is_settled(&self) -> bool {
        self.0.iter().all(|step| step.standing.is_some())
    }

    /// Returns whether the grader observed trouble at a step that is not settled.
    pub fn has_seen_trouble(&self) -> bool {
        let pending = self.0.iter().filter(|step| step.standing.is_none());
        let mut doubtful = pending.flat_map(|step| &step.doubtful);
        doubtful.any(|discarded| discarded.cause != Cause::Unknown)
    }

    /// Voids the latest failures of unknown cause, because the control failed after them.
    pub fn blame_host(&mut self) {
        for step in self.0.iter_mut().filter(|step| step.standing.is_none()) {
            if let Some(last) = step.doubtful.last_mut()
                && last.cause == Cause::Unknown
            {
                last.cause = Cause::ControlFailed;
            }
        }
    }

    /// Settles every step with its last attempt, which must not have been interrupted.
    pub fn finish(self) -> Vec<Settled<A>> {
        let settle = |mut step: Step<A>| {
            let last = step.standing.or_else(|| step.doubtful.pop()?.attempt);
            Settled {
                last: last.expect("`run` answers every step"),
                earlier: step.doubtful,
            }
        };
        self.0.into_iter().map(settle).collect()
    }
}
