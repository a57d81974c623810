//! Lets time pass after each history, and then asks its questions again.
//!
//! A generated history ends as soon as it has reached a state. Some mistakes do their harm only
//! later, such as a timer that outlives its owner.

use runner::Protocol;

use super::PropertyRunner;

/// The steps that follow each history: time passes, and the history's queries are repeated. See
/// [`PropertyRunner::epilogue`].
pub struct Epilogue<S> {
    /// Returns the steps that let time pass after a history, until all its short deadlines are
    /// over. These steps include the ticks that the statement asks for.
    pub pass_time: fn(&[S]) -> Vec<S>,
    /// Returns whether the response to a step can show a broken invariant.
    pub is_query: fn(&S) -> bool,
}

impl<S: Clone + PartialEq> Epilogue<S> {
    /// Appends the epilogue to `history`. A query that the history makes several times is repeated
    /// once.
    fn append_to(&self, history: &mut Vec<S>) {
        let mut queries = Vec::new();
        for step in history.iter() {
            if (self.is_query)(step) && !queries.contains(step) {
                queries.push(step.clone());
            }
        }

        let time_steps = (self.pass_time)(history);
        history.extend(time_steps);
        history.extend(queries);
    }
}

// Deriving these would require `S: Copy`.
impl<S> Clone for Epilogue<S> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<S> Copy for Epilogue<S> {}

/// Returns `history`, followed by `suffix` and `epilogue`. After an epilogue, the suffix comes a
/// second time, so that the property sees its steps both before and after time has passed.
pub(super) fn complete<S: Clone + PartialEq>(
    mut history: Vec<S>,
    suffix: &[S],
    epilogue: Option<Epilogue<S>>,
) -> Vec<S> {
    history.extend_from_slice(suffix);
    if let Some(epilogue) = epilogue {
        epilogue.append_to(&mut history);
        history.extend_from_slice(suffix);
    }
    history
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Appends `epilogue` to each script of later calls of [`Self::forall`] and [`Self::every`].
    /// Scripts that are never shrunk, such as bursts, stay as they are.
    ///
    /// Shrinking removes the steps of an epilogue like any others, so the property must not rely
    /// on them.
    ///
    /// ```ignore
    /// const TICKS: Epilogue<Step> = Epilogue {
    ///     pass_time: |_| vec![advance(TIMEOUT), tick()],
    ///     is_query: |step| matches!(step, Step::leader { .. }),
    /// };
    /// property.epilogue(TICKS).forall(histories(), has_at_most_one_leader)
    /// ```
    pub fn epilogue(&mut self, epilogue: Epilogue<L::Step>) -> &mut Self {
        self.epilogue = Some(epilogue);
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TICK: Epilogue<char> = Epilogue {
        pass_time: |_| vec!['t'],
        is_query: char::is_ascii_uppercase,
    };

    fn completed(history: &str, suffix: &[char], epilogue: Option<Epilogue<char>>) -> String {
        String::from_iter(complete(history.chars().collect(), suffix, epilogue))
    }

    #[test]
    fn each_query_is_repeated_once_after_time_has_passed() {
        assert_eq!(completed("aAbBA", &[], Some(TICK)), "aAbBAtAB");
    }

    #[test]
    fn a_suffix_comes_before_and_after_the_epilogue() {
        assert_eq!(completed("aA", &['s'], Some(TICK)), "aAstAs");
        assert_eq!(completed("aA", &['s'], None), "aAs");
    }
}
