//! Checks a property on scripts that a strategy generates.

use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;

type Draw<'a, S> = Box<dyn Fn(&mut TestRunner) -> Vec<S> + 'a>;

/// The scripts of [`PropertyRunner::forall`]: any proptest strategy of scripts, or the result of
/// [`with_suffix`].
pub struct Generated<'a, S> {
    pub(super) draw: Draw<'a, S>,
    pub(super) suffix: &'a [S],
}

impl<'a, S, T: Strategy<Value = Vec<S>> + 'a> From<T> for Generated<'a, S> {
    fn from(scripts: T) -> Self {
        with_suffix(scripts, &[])
    }
}

/// Appends `suffix` to each generated script, and keeps it during shrinking. Liveness properties
/// need this.
pub fn with_suffix<'a, S>(
    scripts: impl Strategy<Value = Vec<S>> + 'a,
    suffix: &'a [S],
) -> Generated<'a, S> {
    let draw = move |random: &mut TestRunner| {
        let tree = scripts
            .new_tree(random)
            .expect("a strategy of scripts rejects few values");
        tree.current()
    };
    Generated {
        draw: Box::new(draw),
        suffix,
    }
}
