//! Keeps the results that a new limit of a budget, or a new weight of 0, cannot change.

use std::io;

use crate::{Class, Record, Settings};
use moulinette_engine::grade::Grading;

/// Stores in `class` the results of `earlier`, its previous state, that are still valid. Does
/// nothing unless the two differ in their verdict rules, and in no other setting.
pub(super) fn keep_results(earlier: &Class, class: &Class) -> io::Result<()> {
    let old = &earlier.state.settings;
    let new = &class.state.settings;
    let with_new_rules = Settings {
        verdict_rules: new.verdict_rules.clone(),
        ..old.clone()
    };
    if old == new || with_new_rules != *new {
        return Ok(());
    }

    for upload in class.uploads() {
        if let Ok(Some(Record::Graded(mut grading))) = earlier.read_results(upload)
            && convert(&mut grading, old, new)
        {
            class.improve(upload, &Record::Graded(grading))?;
        }
    }
    Ok(())
}

/// Converts `grading` from the `old` settings to the `new` settings. Returns `false` if the upload
/// must be graded again instead.
fn convert(grading: &mut Grading, old: &Settings, new: &Settings) -> bool {
    for (id, run) in &mut grading.exercises {
        let rules = new.verdict_rules_of(id);
        match rules.convert(run.results.clone(), &old.verdict_rules_of(id)) {
            Some(results) => run.results = results,
            None => return false,
        }
    }
    true
}
