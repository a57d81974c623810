//! Removes the paths of working directories from results.
//!
//! A submission or a tool can put such a path into any text: a panic, a returned value, its output
//! or an error. The path is of no use to the reader, and differs in every grading.

use std::path::Path;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use moulinette_host::workdir;
use moulinette_model::run_results::{CheckRecord, RunResults};

/// Makes each path in `results` relative, if it leads into a working directory below `scratch`.
pub(super) fn remove(results: &mut RunResults, scratch: &Path) {
    let RunResults::Graded {
        checks,
        findings,
        errors,
        ..
    } = results
    else {
        return remove_from(results, scratch);
    };

    remove_from(findings, scratch);
    remove_from(errors, scratch);
    for check in checks {
        remove_from_check(check, scratch);
    }
}

/// Like [`remove`], for the result of one check.
pub(super) fn remove_from_check(check: &mut CheckRecord, scratch: &Path) {
    if !check.verdict.is_pass() {
        // This field is not serialised.
        let was_refused_a_thread = check.was_refused_a_thread;
        remove_from(check, scratch);
        check.was_refused_a_thread = was_refused_a_thread;
    }
}

/// Edits all strings of `data`. Going through JSON ensures that no field is forgotten.
fn remove_from<T: Serialize + DeserializeOwned>(data: &mut T, scratch: &Path) {
    let original = serde_json::to_value(&*data).expect("results are plain data");
    let mut edited = original.clone();
    edit_strings(&mut edited, scratch);

    // `from_value` would compile a second deserializer of all results.
    if edited != original
        && let Ok(cleaned) = serde_json::from_slice(edited.to_string().as_bytes())
    {
        *data = cleaned;
    }
}

fn edit_strings(value: &mut Value, scratch: &Path) {
    match value {
        Value::String(text) => *text = workdir::make_relative(text, scratch),
        Value::Array(items) => items.iter_mut().for_each(|it| edit_strings(it, scratch)),
        Value::Object(fields) => fields.values_mut().for_each(|it| edit_strings(it, scratch)),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}
