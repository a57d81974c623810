//! The safety checks of one PBFT replica behind `receive`. They reject only actions that the model
//! does not justify.

use ex24_protocol::Script;
use judge::{PropertyRunner, Verdict};

use crate::judge::histories::histories;
use crate::judge::model::is_safe;
use crate::judge::progress;
use crate::judge::scenarios::{invalid_view_changes, view_changes};

/// R13, R5, R6: `receive` commits and executes only with `2f + 1` matching votes, each sent by its
/// signer.
pub fn only_valid_votes_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.cases(64).forall(histories(0..=0), is_safe);

    let verdict = property.require_progress(verdict, progress::primary_proposes());
    property.require_progress(verdict, progress::group_executes())
}

/// R16, R17: a view change keeps the latest prepared request of each sequence number.
pub fn a_view_change_preserves_prepared_requests(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = view_changes::carried_requests();
    scripts.extend(invalid_view_changes::proposal_without_votes_wins());

    let verdict = property.cases(192).forall(histories(1..=3), is_safe);
    let verdict = verdict.and_then(|| property.every(scripts, is_safe));

    property.require_progress(verdict, progress::backup_follows_a_new_view())
}

/// R16, R17: a replica does not enter a view twice, or after it has requested a higher one.
pub fn a_late_new_view_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.every(view_changes::late_views(), is_safe);
    property.require_progress(verdict, progress::backup_follows_a_new_view())
}

/// R16: a view starts only with the dossiers of `2f + 1` distinct replicas, with proven claims.
pub fn new_view_needs_a_quorum_of_view_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.every(invalid_view_changes::invalid_dossier_counts(), is_safe);
    property.require_progress(verdict, progress::primary_begins_a_new_view())
}

/// R17: `on_new_view` needs a quorum of valid dossiers, and exactly the requests that they prove.
pub fn invalid_new_view_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.every(invalid_view_changes::invalid_new_view_is_followed(), is_safe);
    property.require_progress(verdict, progress::backup_follows_a_new_view())
}
