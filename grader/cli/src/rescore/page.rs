//! Rescores a class for the page on which the instructor decides.

use std::path::Path;

use super::{CourseChange, RescoreArgs, set_up, unlock};
use crate::{CliError, Common, class_course, stored_checks, term, update};
use moulinette_cohort::{Class, Prospect, Update};
use moulinette_mark::Request;

/// Carries out `request` for the class in `dir`. Returns the class as `rescore --apply` would now leave
/// it, or `None` if the request has applied the marks.
pub(crate) fn answer(
    dir: &Path,
    request: &Request,
    common: &Common,
) -> Result<Option<Prospect>, CliError> {
    let args = RescoreArgs::default();
    let class = Class::open(dir)?;
    let common = &stored_checks::recall(dir, common, class_course::for_grading)?;
    let exports = args.exports.open(dir)?;

    let mut change = None;
    if class.state.is_synced() {
        let found = CourseChange::find(&class, common)?;
        found.grade(&class, args.grading, common)?;
        change = Some(found);
    }

    let mut pending = match request {
        Request::Preview(proposal) | Request::Save(proposal) => {
            Update::begin_proposal(class, proposal.clone())?
        }
        Request::Apply(_) => args.update.begin(dir, common)?,
    };
    let (scoring, _) = set_up(&mut pending, &args, &args.update, change.as_ref(), common)?;
    let catalog = &scoring.catalog;

    // The page shows the stops with the marks that follow from confirming them.
    let dropped = Vec::from_iter(pending.find_dropped_marks()?);
    let stops = pending.find_stops(catalog, &[], &exports.review(), dropped)?;
    pending.confirmed = true;
    if !stops.is_empty() {
        pending.find_stops(catalog, &[], &exports.review(), Vec::new())?;
    }

    if matches!(request, Request::Save(_)) {
        pending.save_proposal()?;
    }
    let prospect = pending.describe(catalog, &stops)?;
    if !matches!(request, Request::Apply(digest) if *digest == prospect.digest) {
        return Ok(Some(prospect));
    }

    scoring.remember(&mut pending, common)?;
    update::finish(&mut pending, catalog, "mark", &exports, common)?;
    unlock(pending, change)?;
    term::write_gradebook_around(dir, common)?;
    Ok(None)
}
