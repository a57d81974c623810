//! Removes the warnings of dead code that a student cannot mend.
//!
//! A starter may have private items that only the tests use. The library is compiled without the
//! tests, so the compiler calls those items unused, and also each helper of those items.
//! The same happens to the helpers and imports of code that the grader has removed.

use std::collections::BTreeMap;
use std::path::Path;

use super::to_compiled_text;
use crate::diagnostics::{Message, own_file};
use crate::signatures::{list_defined_names, read_starter};
use moulinette_submission::policy::Admitted;
use moulinette_submission::sources::words;

const DEAD_CODE: &str = "dead_code";

/// The compiler's other lints that can fire because the grader has removed the only use of a name.
const UNUSED_NAMES: [&str; 3] = ["unused_imports", "unused_macros", "unused_macro_rules"];

/// Removes the `messages` that call an item of the starter unused. If there are such messages, or
/// if the grader has removed code, another item is reported only if no submitted code names that
/// item. `root` has the files of `admitted`.
pub(super) fn remove_unavoidable(messages: &mut Vec<Message>, admitted: &Admitted, root: &Path) {
    // Removed code can use an import without naming it, as a call of a trait's method does.
    if admitted.is_edited() {
        messages.retain(|it| !UNUSED_NAMES.contains(&it.code.as_str()));
    }
    if !messages.iter().any(|it| it.code == DEAD_CODE) {
        return;
    }

    let mut files = admitted.sources().files.clone();
    for text in files.values_mut() {
        *text = to_compiled_text(text, admitted.exercise());
    }

    let given = list_defined_names(&read_starter(admitted.exercise()));
    let mut unused = messages.iter().flat_map(|it| list_unused(it, &files, root));
    if !admitted.is_edited() && !unused.any(|name| given.contains(name)) {
        return;
    }

    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for word in admitted.submitted_texts().flat_map(|text| words(text)) {
        *counts.entry(word).or_default() += 1;
    }
    let is_removable = |name: &str| !given.contains(name) && counts.get(name) == Some(&1);
    messages.retain(|it| list_unused(it, &files, root).into_iter().all(is_removable));
}

/// Returns the names that `message` reports as dead code, if any.
fn list_unused<'f>(
    message: &Message,
    files: &'f BTreeMap<String, String>,
    root: &Path,
) -> Vec<&'f str> {
    if message.code != DEAD_CODE {
        return Vec::new();
    }

    let primary = message.spans.iter().filter(|span| span.primary);
    primary
        .filter_map(|span| {
            files
                .get(&own_file(&span.file, root)?)?
                .get(span.bytes.clone())
        })
        .collect()
}
