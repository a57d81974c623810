//! Defers the compile errors of a submission: a function that does not compile becomes a placeholder,
//! and so fails only when it is called. A function that still does not compile is removed, and so is
//! an import or a `mod` line with an error.
//!
//! The edits are made in the grader's copy of the files, and keep the line numbers. They never mend
//! the student's code. The checks' `Editor` cannot make these edits, since it needs valid syntax.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::partial::imports::find_branch;
use crate::rustc::to_compiled_text;
use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::item_path::join;
use moulinette_course::rust::items::{self, Item, shorten};
use moulinette_course::rust::lexical_errors;
use moulinette_course::rust::source_edit::{Patch, instead, line_at, patch};
use moulinette_course::rust::tokens::{has_any_word, with_lexer, words};
use moulinette_model::exercise::{Exercise, Module};
use moulinette_model::run_results::CompileError;
use moulinette_submission::policy::{Admitted, RemovedCode, RemovedPart};

#[cfg(test)]
mod tests;

/// The most lexical errors of one file that a round looks at.
const MAX_LEXICAL_ERRORS: usize = 256;

/// The words with which an item can start. A later line of a signature rarely starts with such a
/// word.
const ITEM_STARTS: [&str; 11] = [
    "async",
    "enum",
    "fn",
    "impl",
    "macro_rules",
    "mod",
    "pub",
    "static",
    "struct",
    "trait",
    "use",
];

/// The phase of the compiler that finds an error. An error of an earlier phase can cause false errors
/// in other functions, so a round handles only the earliest phase.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Phase {
    /// An error without a code, as most syntax errors are.
    Syntax,
    /// An error in an import or a `mod` line.
    Import,
    /// An error in a function, outside its body.
    Signature,
    Other,
}

impl Phase {
    /// Returns `latest`, unless this phase is earlier, as that of a syntax error is.
    fn at_latest(self, latest: Self) -> Self {
        self.min(latest)
    }
}

/// An edit that removes the code around one error.
struct Removal {
    phase: Phase,
    patch: Patch,
    code: RemovedCode,
}

/// Removes from `admitted` the code that has `errors`, and records that code
/// in [`Admitted::removed`]. Returns whether any code was removed. Further rounds may be needed.
pub fn remove_broken_code(admitted: &mut Admitted, errors: &[CompileError]) -> bool {
    let mut places_by_file: BTreeMap<&str, Vec<(usize, Phase)>> = BTreeMap::new();
    for error in errors {
        if let Some((file, offset)) = &error.origin {
            let phase = if error.code.is_empty() {
                Phase::Syntax
            } else {
                Phase::Other
            };
            places_by_file
                .entry(file)
                .or_default()
                .push((*offset, phase));
        }
    }

    let files = admitted.sources().all_files();
    let mut removals = Vec::new();
    for (path, places) in places_by_file {
        if let Some(text) = files.get(path) {
            removals.extend(plan_file(path, text, places, admitted.exercise()));
        }
    }
    let Some(earliest) = removals.iter().map(|it| it.phase).min() else {
        return false;
    };
    removals.retain(|it| it.phase == earliest);

    for of_file in removals.chunk_by(|left, right| left.code.file == right.code.file) {
        let path = &of_file[0].code.file;
        let patches = of_file.iter().map(|it| it.patch.clone()).collect();
        admitted.edit(path, &patch(&files[path], patches));
    }
    for Removal { code, .. } in removals {
        // The removal of a function supersedes the replacement of its body.
        admitted.removed.retain(|earlier| !code.supersedes(earlier));
        admitted.removed.push(code);
    }
    true
}

/// Returns the removals for the errors of one file. `places` has the offset of each error in the
/// text that the compiler has read.
fn plan_file(
    path: &str,
    text: &str,
    mut places: Vec<(usize, Phase)>,
    exercise: &Exercise,
) -> Vec<Removal> {
    let submitted = lexical_errors::mask(text).text;
    let compiled = lexical_errors::mask(&to_compiled_text(text, exercise));

    // After a lexical error, the compiler also reports code that is right.
    if !compiled.errors.is_empty() {
        let offsets = compiled.errors.iter().take(MAX_LEXICAL_ERRORS);
        places = offsets.map(|it| (*it, Phase::Syntax)).collect();
    }
    places.sort_by_key(|(_, phase)| *phase);

    // The compiler's copy has other lint attributes. So its items are the same, but at other offsets.
    let submitted_items = items::read(&submitted, Cfg::host());
    let compiled_items = items::read(&compiled.text, Cfg::host());
    let pairs = items::walk(&submitted_items).zip(items::walk(&compiled_items));

    let mut removals = Vec::new();
    for ((item, parent), (as_compiled, _)) in pairs {
        let mut own_places = places
            .iter()
            .filter(|(offset, _)| as_compiled.bytes.contains(offset));
        let mut add = |phase, patch: Patch, part| {
            let code = describe(path, text, item.keyword_start..patch.0.end, part);
            removals.push(Removal { phase, patch, code });
        };

        if item.keyword == "use" {
            for (offset, phase) in own_places {
                let offset = item.keyword_start + offset.saturating_sub(as_compiled.keyword_start);
                if *phase != Phase::Syntax {
                    let patch = remove_import(text, item, offset);
                    add(Phase::Import, patch, RemovedPart::Import);
                    continue;
                }

                if let Some(patch) = remove_invalid_import(text, item, offset) {
                    add(Phase::Syntax, patch, RemovedPart::Import);
                }
                break;
            }
        } else if item.keyword == "mod"
            && let Some((_, phase)) = own_places.next()
            && let Some(bytes) = locate_declaration(&submitted, item)
        {
            let part = RemovedPart::Module(shorten(&item.name));
            add(phase.at_latest(Phase::Import), remove(text, bytes), part);
        } else if item.keyword == "fn"
            && let Some((_, phase)) = own_places.clone().next()
        {
            // A signature without an error ends at its own body, however its lines start.
            let is_in_body = |offset| as_compiled.body.iter().any(|it| it.contains(offset));
            let (phase, declaration) = if own_places.all(|(offset, _)| is_in_body(offset)) {
                (*phase, None)
            } else {
                let declaration = locate_declaration(&submitted, item);
                (phase.at_latest(Phase::Signature), declaration)
            };

            let plan = plan_function(text, &submitted, item, declaration, parent, exercise);
            if let Some((patch, part)) = plan {
                add(phase, patch, part);
            }
        }
    }
    removals
}

/// Returns the edit of a `function` that has an error, and the part that the edit removes. `masked`
/// is `text` without its lexical errors, and `parent` is the item around the function.
/// `declaration` has the function's bytes if the function has no body of its own.
///
/// The body is replaced first, wherever the error is, since an empty body is reported in the
/// signature. If the body was not at fault, the error remains, and the function is removed.
fn plan_function(
    text: &str,
    masked: &str,
    function: &Item,
    declaration: Option<Range<usize>>,
    parent: Option<&Item>,
    exercise: &Exercise,
) -> Option<(Patch, RemovedPart)> {
    let owner = parent.and_then(Item::owner_name).unwrap_or_default();
    let name = join(owner, &shorten(&function.name));
    let hides_unsafe_code = |bytes: &Range<usize>| {
        !exercise.may_use(Module::Unsafe) && has_any_word(&masked[bytes.clone()], &["unsafe"])
    };

    let has_own_body = declaration.is_none();
    if has_own_body {
        let patch = replace_body(masked, function)?;
        if hides_unsafe_code(&patch.0) {
            return None;
        }
        if changes_text(&patch, text) {
            return Some((patch, RemovedPart::Body(name)));
        }
    }

    // A trait without one of its functions would be another trait.
    let bytes = declaration.unwrap_or(function.bytes.clone());
    let is_in_trait = parent.is_some_and(|it| it.keyword == "trait");
    if is_in_trait || hides_unsafe_code(&bytes) {
        return None;
    }
    Some((remove(text, bytes), RemovedPart::Function(name)))
}

/// Returns the bytes of a function or a module that has no body of its own. Without its semicolon,
/// such an `item` seems to include the next item, which is left out of the result.
fn locate_declaration(text: &str, item: &Item) -> Option<Range<usize>> {
    let header_end = item.body.as_ref().map_or(item.bytes.end, |body| body.start);
    let header = &text[item.keyword_start..header_end];

    let mut offset = item.keyword_start;
    for (index, line) in header.split_inclusive('\n').enumerate() {
        let code = line.trim_start();
        let first_word = words(code).next().filter(|word| code.starts_with(word));
        let starts_item = first_word.is_some_and(|word| ITEM_STARTS.contains(&word));
        let starts_attribute = code.starts_with("///") || code.starts_with("#[");

        if index > 0 && (starts_item || starts_attribute) {
            return Some(item.bytes.start..offset - 1);
        }
        offset += line.len();
    }
    item.body.is_none().then(|| item.bytes.clone())
}

/// Returns `false` for the patch of a function that an earlier round has replaced.
fn changes_text((bytes, replacement): &Patch, text: &str) -> bool {
    text[bytes.clone()] != *replacement
}

fn describe(path: &str, text: &str, bytes: Range<usize>, part: RemovedPart) -> RemovedCode {
    let first_line = line_at(text, bytes.start) as u32;
    let last_line = line_at(text, bytes.end) as u32;
    RemovedCode {
        part,
        file: path.to_owned(),
        lines: first_line..=last_line,
    }
}

/// Returns the patch that leaves only the line ends of the `bytes` of `text`.
fn remove(text: &str, bytes: Range<usize>) -> Patch {
    (bytes.clone(), instead(&text[bytes], "", ""))
}

/// Returns the patch that removes the name at `offset` from the `use` item `import`.
fn remove_import(text: &str, import: &Item, offset: usize) -> Patch {
    let mut branch = with_lexer(|| find_branch(text, &import.bytes, offset));

    // An empty pair of braces would get a warning.
    let is_removed = |name: &Range<usize>| branch.contains(&name.start);
    if import.imports.iter().all(|it| is_removed(&it.last_token)) {
        branch = import.bytes.clone();
    }
    remove(text, branch)
}

/// Returns the patch that removes an `import` with a syntax error at `offset`, if the import's end is
/// certain. Without its semicolon, an import seems to include the items that follow.
fn remove_invalid_import(text: &str, import: &Item, offset: usize) -> Option<Patch> {
    let rest_of_line = text.get(offset..)?.lines().next().unwrap_or_default();
    let lacks_semicolon = rest_of_line.trim().is_empty();
    let end = if lacks_semicolon {
        offset
    } else {
        import.bytes.end
    };

    let is_one_line = !text.get(import.keyword_start..end)?.contains('\n');
    is_one_line.then(|| remove(text, import.bytes.start..end))
}

/// Returns the patch that makes `function` a placeholder, if the function has a body.
fn replace_body(text: &str, function: &Item) -> Option<Patch> {
    let bytes = function.body.clone()?;
    let body = &text[bytes.clone()];

    let placeholder = choose_placeholder(&text[function.keyword_start..bytes.start]);
    Some((bytes, instead(body, &format!("{{ {placeholder} "), "}")))
}

/// Returns an expression that panics like `todo!()`, and fits a function with this `signature`. The
/// compiler infers a result of `impl Trait` from the body.
fn choose_placeholder(signature: &str) -> &'static str {
    let mut results = signature.split("->").skip(1);
    let opaque = results.find(|it| words(it).next() == Some("impl"));

    for word in words(opaque.unwrap_or_default()) {
        match word {
            "Iterator" | "IntoIterator" => return "std::iter::from_fn(|| todo!())",
            "Future" => return "async { todo!() }",
            _ => {}
        }
    }
    "todo!()"
}
