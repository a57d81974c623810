//! Sums up a class for the first page of its folder. A team counts once, as on the marking page.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use crate::roster;
use moulinette_cohort::decisions::marking::{Marking, Stage};
use moulinette_cohort::{CohortError, RemarkKind, Status};
use moulinette_model::locale::tr;

/// Returns the numbers of uploads and of unmarked uploads, and the students who need a decision.
pub(crate) fn summarize(marking: &Marking, hides_names: bool) -> Result<Value, CohortError> {
    let overview = marking.overview()?;
    let lms_conflicts = marking.class().list_lms_conflicts(marking.rules())?;

    let mut uploaders = BTreeSet::new();
    let mut reasons_by_key: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
    for progress in &overview {
        let Some(outcome) = marking.class().state.marks.get(&progress.student) else {
            continue;
        };
        let key = roster::key_of(progress);
        if outcome.attempts > 0 {
            uploaders.insert(key.clone());
        }

        let reasons = reasons_by_key.entry(key).or_default();
        let is_settled = match outcome.status {
            Status::Excused => true,
            Status::Provisional => false,
            _ => outcome.marks.overall.is_some(),
        };
        for &concern in &outcome.concerns {
            // A final mark outlasts every remark but one: a decision may still wait to be applied.
            let calls_for_decision = !is_settled || concern == RemarkKind::Decision;
            if calls_for_decision && let Some(reason) = describe(concern) {
                reasons.insert(reason);
            }
        }
        if marking.lacks_zero(progress.student.as_str()) {
            reasons.insert("marking-decision-absent");
        }
        if lms_conflicts.contains(&progress.student) {
            reasons.insert("marking-decision-lms");
        }
    }

    let entries = roster::list(overview, hides_names);
    let mut unmarked = 0;
    let mut decisions: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for entry in &entries {
        let has_stage = |stage| entry.criteria.values().any(|it| *it == stage);
        let lacks_marks = has_stage(Stage::Unmarked)
            || has_stage(Stage::Outdated)
            || entry.has_marks_on_other_work;
        if lacks_marks {
            unmarked += 1;
        }

        let mut reasons = reasons_by_key.remove(&entry.key).unwrap_or_default();
        if has_stage(Stage::Disputed) {
            reasons.insert("marking-decision-disputed");
        }
        for reason in reasons {
            let name = entry.name.as_ref().unwrap_or(&entry.alias);
            decisions.entry(tr!(reason)).or_default().push(name);
        }
    }

    Ok(json!({
        "students": entries.len(),
        "uploads": uploaders.len(),
        "unmarked": unmarked,
        "decisions": decisions,
        "is_pending": !marking.has_applied_files()?,
    }))
}

/// Returns the ID of the message that names the decision which `concern` calls for, if any. The
/// class page has the details, which may quote an adjustment and are not for assistants.
fn describe(concern: RemarkKind) -> Option<&'static str> {
    match concern {
        RemarkKind::Failed => Some("marking-decision-failed"),
        RemarkKind::Held => Some("marking-decision-held"),
        RemarkKind::Conflict => Some("marking-decision-conflict"),
        RemarkKind::Unmatched => Some("marking-decision-unmatched"),
        RemarkKind::Unsubmitted => Some("marking-decision-draft"),
        RemarkKind::Provisional => Some("marking-decision-provisional"),
        RemarkKind::Decision => Some("marking-decision-waiting"),
        _ => None,
    }
}
