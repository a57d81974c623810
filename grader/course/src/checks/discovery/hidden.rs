//! Finds the hidden checks of a judge and reads their doc comments.
//!
//! A check is a top-level function of `judge.rs`, or of one of its direct modules, whose doc
//! comment starts with a requirement. `judge::main!` compiles the same functions into the judge.
//! Anything else that has the header or the signature of a check is an error, so that none is lost.

use std::collections::{BTreeMap, BTreeSet};

use syn::{FnArg, Item, ItemFn, ReturnType, Signature, Type};

use super::header::{HeaderError, first_paragraph, starts_with_requirement};
use super::{Header, Problem, line_of, parse};
use crate::rust::module_files::ModuleFolders;

/// The word that an author puts at the start of a doc comment to say that a function is no check,
/// although the function has the signature of a check.
const HELPER: &str = "Helper:";

const MISPLACED: &str = "this check would not run: make it a top-level function of `judge.rs`, \
    or of a file `judge/NAME.rs` that `judge.rs` declares with `mod NAME;`";

/// One hidden check.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Check {
    /// The name of the check's function.
    pub(crate) name: String,
    /// The path of the file that defines the check.
    pub(super) file: String,
    /// The 1-based line of the function's name.
    pub(super) line: u32,
    /// The requirements and the summary from the check's doc comment.
    pub(crate) header: Header,
}

/// Returns the hidden checks of a judge.rs, ordered by their first requirement, then by file and
/// line. A check is a function whose doc comment starts with a requirement, as in `/// R1: ..`.
///
/// `file` and `text` are the path and the contents of judge.rs. `modules` maps the path of each
/// file below the folder `judge/`, relative to that folder, to the file's text.
///
/// # Errors
///
/// Fails if there is no check, or if a check is duplicated, undocumented or in a place where
/// `judge::main!` would not find it.
pub fn hidden_checks(
    file: &str,
    text: &str,
    modules: &BTreeMap<String, String>,
) -> Result<Vec<Check>, Vec<Problem>> {
    let root = parse(file, text).map_err(|problem| vec![problem])?.items;

    if !root.iter().any(is_call_of_main) {
        let message = "`judge::main!` is missing: add it at the top level of the file";
        return Err(vec![Problem::of_file(file, message)]);
    }

    let mut collector = Collector::default();

    collector.add_file(file, text, &root, Reach::Searched);
    collector.add_modules(file, &root, modules);
    if !collector.problems.is_empty() {
        return Err(collector.problems);
    }

    let mut checks = collector.checks;
    if checks.is_empty() {
        let message = "has no check: write a function whose documentation starts with `/// R1: what it checks`";
        return Err(vec![Problem::of_file(file, message)]);
    }

    // Sort by length first, so that `R2` comes before `R10`. IDs have no leading zeros.
    checks.sort_by_cached_key(|check| {
        let first = check.header.requirements.first()?;
        Some((first.len(), first.clone()))
    });
    Ok(checks)
}

fn is_call_of_main(item: &Item) -> bool {
    let Item::Macro(call) = item else {
        return false;
    };
    call.mac.path.segments.iter().any(|it| it.ident == "main")
}

/// Whether `judge::main!` looks for checks in a file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reach {
    Searched,
    NotSearched,
}

/// The reason why a function is not accepted as a check. The message is meant to follow the
/// function's name.
#[derive(Debug, thiserror::Error)]
enum CheckError {
    #[error("{0}; for a part of other checks, start it with `/// {HELPER}`")]
    Header(#[from] HeaderError),
    #[error("is the name of two checks: rename one of them")]
    Duplicate,
}

/// The checks and the mistakes in the files that were read so far.
#[derive(Default)]
struct Collector {
    checks: Vec<Check>,
    problems: Vec<Problem>,
}

impl Collector {
    /// Adds the checks in `modules`, which holds the text of each file below the folder `judge/`.
    /// `file` is the path of judge.rs, and `root` holds the items of judge.rs.
    fn add_modules(&mut self, file: &str, root: &[Item], modules: &BTreeMap<String, String>) {
        let folder = file.trim_end_matches(".rs");
        let declared = self.declared_modules(file, root, modules);

        for (name, text) in modules {
            // Parsing is slow, and most other files are models or generators.
            let may_have_checks = text.contains("PropertyRunner") || !header_lines(text).is_empty();
            if !name.ends_with(".rs") || !may_have_checks {
                continue;
            }

            let path = format!("{folder}/{name}");

            // `judge::main!` looks for checks only in the modules that judge.rs itself declares.
            let reach = if declared.contains(name) {
                Reach::Searched
            } else {
                Reach::NotSearched
            };
            match parse(&path, text) {
                Ok(parsed) => self.add_file(&path, text, &parsed.items, reach),
                Err(problem) => self.problems.push(problem),
            }
        }
    }

    /// Returns the file name `NAME.rs` for each `mod NAME;` in judge.rs, and reports the modules
    /// whose file is missing.
    ///
    /// `file` is the path of judge.rs, and `root` holds its items. `modules` has the files below
    /// the folder `judge/`.
    ///
    /// A module whose file is `NAME/mod.rs` is not reported as missing. The result still has
    /// `NAME.rs` for that module, so its file does not count as searched for checks.
    fn declared_modules(
        &mut self,
        file: &str,
        root: &[Item],
        modules: &BTreeMap<String, String>,
    ) -> BTreeSet<String> {
        let mut declared = BTreeSet::new();
        for item in root {
            let Item::Mod(module) = item else { continue };
            let is_inline = module.content.is_some();
            if is_inline {
                continue;
            }

            let name = module.ident.to_string();

            // The candidates are `NAME.rs` and `NAME/mod.rs`, in this order.
            let candidates = ModuleFolders::beside("").files_of(&name, None);
            let file_name = candidates[0].path.clone();
            let exists = candidates
                .iter()
                .any(|candidate| modules.contains_key(&candidate.path));
            if !exists {
                let folder = file.trim_end_matches(".rs");
                let message = format!(
                    "`mod {name}` is the file `{folder}/{file_name}`, which does not exist: write it"
                );
                self.problems
                    .push(Problem::new(file, module.ident.span(), message));
            }

            declared.insert(file_name);
        }
        declared
    }

    /// Adds the hidden checks among the top-level `items` of `file`. Every other doc comment in the
    /// file's `text` that starts with a requirement is reported as a check that would not run.
    ///
    /// `reach` says whether `judge::main!` looks for checks in this file.
    fn add_file(&mut self, file: &str, text: &str, items: &[Item], reach: Reach) {
        // A header is a doc comment such as `/// R1: ..`. Start with the lines of all headers, and
        // remove those that belong to a check.
        let mut unclaimed_headers = header_lines(text);
        for item in items {
            let Item::Fn(function) = item else { continue };
            if !is_meant_as_check(function, reach) {
                continue;
            }

            for attribute in &function.attrs {
                unclaimed_headers.remove(&line_of(attribute.bracket_token.span.join()));
            }
            if let Err(error) = self.add_check(file, function) {
                let name = &function.sig.ident;
                let message = format!("`{name}` {error}");
                self.problems.push(Problem::new(file, name.span(), message));
            }
        }

        for line in unclaimed_headers {
            self.problems.push(Problem {
                line,
                ..Problem::of_file(file, MISPLACED)
            });
        }
    }

    fn add_check(&mut self, file: &str, function: &ItemFn) -> Result<(), CheckError> {
        let header = Header::of(&function.attrs)?;
        let name = function.sig.ident.to_string();
        if self.checks.iter().any(|check| check.name == name) {
            return Err(CheckError::Duplicate);
        }

        self.checks.push(Check {
            name,
            file: file.to_owned(),
            line: line_of(function.sig.ident.span()),
            header,
        });
        Ok(())
    }
}

/// Returns whether a top-level function is a hidden check, or has the signature of a check but
/// lacks the doc comment `/// R1: ..`. `reach` says whether `judge::main!` looks for checks in the
/// function's file.
fn is_meant_as_check(function: &ItemFn, reach: Reach) -> bool {
    let paragraph = first_paragraph(&function.attrs);
    if starts_with_requirement(&paragraph) {
        return reach == Reach::Searched;
    }
    has_signature_of_check(&function.sig) && !paragraph.starts_with(HELPER)
}

/// Returns the 1-based lines on which a doc comment starts with a requirement, at any depth.
fn header_lines(text: &str) -> BTreeSet<u32> {
    let mut numbers = BTreeSet::new();
    let mut follows_doc = false;
    for (number, line) in (1..).zip(text.lines()) {
        let doc = line.trim_start().strip_prefix("///");
        if !follows_doc && doc.is_some_and(starts_with_requirement) {
            numbers.insert(number);
        }
        follows_doc = doc.is_some();
    }
    numbers
}

/// Returns whether a function takes only a `PropertyRunner` and returns a `Verdict`.
fn has_signature_of_check(signature: &Signature) -> bool {
    let Some(FnArg::Typed(argument)) = signature.inputs.first() else {
        return false;
    };
    let ReturnType::Type(_, output) = &signature.output else {
        return false;
    };

    signature.inputs.len() == 1
        && is_named(&argument.ty, "PropertyRunner")
        && is_named(output, "Verdict")
}

/// Returns whether a type is called `name`, or is a reference to such a type.
fn is_named(written: &Type, name: &str) -> bool {
    match written {
        Type::Reference(reference) => is_named(&reference.elem, name),
        Type::Path(named) => named
            .path
            .segments
            .last()
            .is_some_and(|last| last.ident == name),
        _ => false,
    }
}
