//! Finds the hidden checks of a judge and reads their doc comments.
//!
//! A check is a top-level function of `judge.rs`, or of one of its direct modules, whose doc comment
//! starts with a requirement. `judge::main!` compiles the same functions into the judge. Anything
//! else that has the header or the signature of a check is an error, so that none is lost.

use std::collections::{BTreeMap, BTreeSet};

use syn::{FnArg, Item, ItemFn, ReturnType, Signature, Type};

use super::header::{first_paragraph, starts_with_requirement};
use super::listed::invocation;
use super::{Header, Problem, line_of, parse};

/// Starts the doc comment of a function that has the signature of a check, but is not one.
const HELPER: &str = "Helper:";

const MISPLACED: &str = "this check would not run: make it a top-level function of `judge.rs`, \
    or of a file `judge/NAME.rs` that `judge.rs` declares with `mod NAME;`";

/// One hidden check.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Check {
    /// The name of its function.
    pub name: String,
    /// The file that defines it.
    pub file: String,
    /// The 1-based line of its name.
    pub line: u32,
    /// Its requirements and summary.
    pub header: Header,
}

/// Returns the checks of a judge.rs, ordered by their first requirement, then by file and line.
/// `modules` holds the files below the folder `judge/`, by their path in it.
///
/// # Errors
///
/// Fails if there is no check, or if one is misplaced, duplicated or undocumented.
pub fn hidden_checks(
    file: &str,
    text: &str,
    modules: &BTreeMap<String, String>,
) -> Result<Vec<Check>, Vec<Problem>> {
    let root = parse(file, text).map_err(|problem| vec![problem])?.items;
    invocation(file, &root, &["judge", "main"]).map_err(|problem| vec![problem])?;
    let mut found = Found::default();
    found.add_file(file, text, &root, true);
    let declared = found.declared_modules(file, &root, modules);
    for (name, text) in modules {
        // Parsing is slow, and most other files are models or generators.
        let may_have_checks =
            text.contains("PropertyRunner") || header_lines(text).next().is_some();
        if name.ends_with(".rs") && may_have_checks {
            let path = format!("{}/{name}", file.trim_end_matches(".rs"));
            match parse(&path, text) {
                Ok(parsed) => found.add_file(&path, text, &parsed.items, declared.contains(name)),
                Err(problem) => found.problems.push(problem),
            }
        }
    }
    let Found {
        mut checks,
        problems,
    } = found;
    if !problems.is_empty() {
        return Err(problems);
    }
    if checks.is_empty() {
        let message = "has no check: write a function whose documentation starts with `/// R1: what it checks`";
        return Err(vec![Problem::of_file(file, message)]);
    }
    // IDs have no leading zeros, so the shorter one has the smaller number.
    checks.sort_by_cached_key(|check| {
        check
            .header
            .requirements
            .first()
            .map(|id| (id.len(), id.clone()))
    });
    Ok(checks)
}

/// The checks and the mistakes in the files that were read so far.
#[derive(Default)]
struct Found {
    checks: Vec<Check>,
    problems: Vec<Problem>,
}

impl Found {
    /// Returns the names of the files that the `mod` items of `root` declare.
    fn declared_modules(
        &mut self,
        file: &str,
        root: &[Item],
        modules: &BTreeMap<String, String>,
    ) -> BTreeSet<String> {
        let mut declared = BTreeSet::new();
        for item in root {
            let Item::Mod(module) = item else { continue };
            if module.content.is_some() {
                continue;
            }
            let name = module.ident.to_string();
            let stem = name.trim_start_matches("r#");
            let own = format!("{stem}.rs");
            if !modules.contains_key(&own) && !modules.contains_key(&format!("{stem}/mod.rs")) {
                let folder = file.trim_end_matches(".rs");
                let message = format!(
                    "`mod {name}` is the file `{folder}/{own}`, which does not exist: write it"
                );
                self.problems
                    .push(Problem::new(file, module.ident.span(), message));
            }
            declared.insert(own);
        }
        declared
    }

    /// Reads a file. `is_searched` says whether `judge::main!` looks for checks in it.
    fn add_file(&mut self, file: &str, text: &str, items: &[Item], is_searched: bool) {
        let mut misplaced: BTreeSet<u32> = header_lines(text).collect();
        for item in items {
            let Item::Fn(function) = item else { continue };
            let paragraph = first_paragraph(&function.attrs);
            let is_check = if starts_with_requirement(&paragraph) {
                is_searched
            } else {
                has_signature_of_check(&function.sig) && !paragraph.starts_with(HELPER)
            };
            if is_check {
                for attribute in &function.attrs {
                    misplaced.remove(&line_of(attribute.bracket_token.span.join()));
                }
                if let Err(message) = self.add_check(file, function) {
                    let name = &function.sig.ident;
                    self.problems.push(Problem::new(
                        file,
                        name.span(),
                        format!("`{name}` {message}"),
                    ));
                }
            }
        }
        self.problems
            .extend(misplaced.into_iter().map(|line| Problem {
                line,
                ..Problem::of_file(file, MISPLACED)
            }));
    }

    /// Adds a check. The error message is meant to follow the function's name.
    fn add_check(&mut self, file: &str, function: &ItemFn) -> Result<(), String> {
        let header = Header::of(&function.attrs).map_err(|message| {
            format!("{message}; for a part of other checks, start it with `/// {HELPER}`")
        })?;
        let name = function.sig.ident.to_string();
        if self.checks.iter().any(|check| check.name == name) {
            return Err("is the name of two checks: rename one of them".to_owned());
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

/// Returns the 1-based lines on which a doc comment starts with a requirement, at any depth.
fn header_lines(text: &str) -> impl Iterator<Item = u32> {
    let mut follows_doc = false;
    (1..).zip(text.lines()).filter_map(move |(number, line)| {
        let doc = line.trim_start().strip_prefix("///");
        let is_first = !std::mem::replace(&mut follows_doc, doc.is_some());
        (is_first && starts_with_requirement(doc?)).then_some(number)
    })
}

/// Returns whether a function takes only a `PropertyRunner` and returns a `Verdict`.
fn has_signature_of_check(signature: &Signature) -> bool {
    let (Some(FnArg::Typed(first)), ReturnType::Type(_, output)) =
        (signature.inputs.first(), &signature.output)
    else {
        return false;
    };
    signature.inputs.len() == 1
        && is_named(&first.ty, "PropertyRunner")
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
