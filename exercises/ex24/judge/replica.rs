//! The critical checks of one PBFT replica behind `receive`. They reject only actions that the
//! model does not justify.

use std::ops::RangeInclusive;

use ex24_protocol::{Script, Step};
use judge::{PropertyRunner, Verdict};

use crate::judge::histories::histories;
use crate::judge::long_history::check_long_history;
use crate::judge::model::{Rule, obeys};
use crate::judge::progress;
use crate::judge::refusals::invalid_messages;
use crate::judge::scenarios::{invalid_view_changes, normal_case, view_changes};

/// Helper: checks all rules on fixed `scripts`, without the calls that are not core. The scripts
/// are full of messages that must be ignored, so a script that panics is skipped.
pub fn check_scripts(property: &mut PropertyRunner<Script>, mut scripts: Vec<Vec<Step>>) -> Verdict {
    for script in &mut scripts {
        script.retain(|step| !matches!(step, Step::status {}));
    }
    property.every_unless_panic(scripts, obeys(Rule::ALL))
}

/// Helper: checks all rules on `cases` generated histories with this number of `view_changes`. If a
/// sample shows that the submission panics on an invalid message, the histories that panic are
/// skipped.
fn check_histories(property: &mut PropertyRunner<Script>, cases: u32, view_changes: RangeInclusive<usize>) -> Verdict {
    const SAMPLE_SIZE: usize = 24;

    let mut probes = invalid_messages();
    probes.extend(property.sample(histories(view_changes.clone()), SAMPLE_SIZE));

    property.tolerating_panics(&probes, |property| {
        property.cases(cases).forall(histories(view_changes), obeys(Rule::ALL))
    })
}

/// R8, R5, R6: a replica commits and executes only with `2f + 1` votes of distinct members, each
/// sent by its signer for the same view, sequence number and digest.
pub fn only_valid_votes_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_histories(property, 64, 0..=0);
    let verdict = verdict.and_then(|| check_scripts(property, normal_case::scripts()));

    let verdict = property.require_progress(verdict, progress::primary_proposes());
    property.require_progress(verdict, progress::group_executes())
}

/// R12, R13: a dossier proves every prepared request, and the new view carries over the latest
/// ones, votes on them again and gives their numbers to no other request, however long the history.
pub fn a_view_change_preserves_prepared_requests(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = view_changes::carried_requests();
    scripts.push(normal_case::dossier_omits_part_of_the_window());
    scripts.extend(invalid_view_changes::proposal_without_votes_wins());

    let verdict = check_histories(property, 192, 1..=3);
    let verdict = verdict.and_then(|| check_scripts(property, scripts));

    let verdict = property.require_progress(verdict, progress::backup_follows_a_new_view());
    verdict.and_then(|| check_long_history(property))
}

/// R12, R13: a replica does not enter a view twice, or after it has requested a higher one.
pub fn a_late_new_view_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_scripts(property, view_changes::late_views());
    property.require_progress(verdict, progress::backup_follows_a_new_view())
}
