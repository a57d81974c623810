//! The check of `TestingChallenges`.

use ex28_protocol::{Response, Script, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure};

const CHALLENGES: &[&str] = &["non-determinism", "race conditions", "partial failures", "time"];
const STRATEGIES: &[&str] = &["simulation", "property", "fault injection", "testcontainers"];

/// R1: `challenges` and `strategies` contain the terms that the statement lists.
pub fn challenges_and_strategies_contain_the_listed_terms(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![topics()]], |case| {
        for (at, _, response) in case.steps() {
            if let Response::topics(topics) = response {
                require_terms(at, "challenges", &topics.challenges, CHALLENGES)?;
                require_terms(at, "strategies", &topics.strategies, STRATEGIES)?;
            }
        }
        Ok(())
    })
}

/// Requires that each of `terms` occurs in one of the `entries` of the list `list_name`.
fn require_terms(at: usize, list_name: &str, entries: &[String], terms: &[&str]) -> Result<(), Violation> {
    for term in terms {
        let is_mentioned = entries.iter().any(|entry| entry.contains(term));
        let expected = format!("one of the {list_name} contains {term:?}, ignoring case");
        ensure!(is_mentioned, Violation::new(at, expected, format!("{entries:?}")));
    }
    Ok(())
}
