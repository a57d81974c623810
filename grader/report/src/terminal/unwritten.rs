//! Lists the unwritten functions that have kept checks from passing.

use std::collections::BTreeMap;

use moulinette_model::locale::tr;

use crate::failures::Failure;
use crate::page::{DIM, PLAIN, Page};

/// Returns a line with the place and the name of each unwritten function among `failures`, in the
/// order of the source. An old scorecard has only the place.
pub(crate) fn list(failures: &[Failure<'_>]) -> Vec<String> {
    let mut names = BTreeMap::new();
    for failure in failures {
        if let Some(location) = failure.unwritten_at() {
            let mut reasons = failure.checks.iter().filter_map(|it| it.reason.as_ref());
            let name = reasons.find_map(|reason| reason.unwritten.as_deref());
            let known = names.entry((&location.file, location.line)).or_insert(name);
            *known = known.or(name);
        }
    }

    let mut lines = Vec::new();
    for ((file, line), name) in names {
        lines.push(format!("{} ({file}:{line})", name.unwrap_or("todo!()")));
    }
    lines
}

/// Writes the [`list`] in `max_rows` rows, of which the last counts the functions that do not fit.
pub(crate) fn write(page: &mut Page, functions: &[String], max_rows: usize) {
    let shown = if functions.len() > max_rows {
        max_rows.saturating_sub(1)
    } else {
        functions.len()
    };

    for function in &functions[..shown] {
        page.text(2, PLAIN, function);
    }
    if shown < functions.len() {
        let count = functions.len() - shown;
        page.text(2, DIM, &tr!("and-more", names = "...", count = count));
    }
}
