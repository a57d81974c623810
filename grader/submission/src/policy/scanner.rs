//! Finds uses of restricted items, following the imports of each file.

use std::collections::{BTreeMap, BTreeSet};

use super::paths::{self, Path};
use super::rules::{RESTRICTED, Restricted};
use super::unsafe_code;
use crate::sources::file_name;
use crate::tokens::{Kind, Tokens};
use moulinette_model::exercise::{Exercise, Module};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::Finding;

/// The maximum number of further line numbers that one finding lists.
const MAX_OTHER_LINES: usize = 4;

/// Number of segments that identify a restricted item, as in `std::process::exit`.
const ITEM_SEGMENTS: usize = 3;

/// The full path that each imported name stands for.
type Imports<'t> = BTreeMap<&'t str, Vec<&'t str>>;

/// A path into `std` or `tokio`, with its imported name expanded.
struct FullPath<'t> {
    /// The index of the path's first token.
    at: usize,
    segments: Vec<&'t str>,
}

/// Returns the policy findings of `files`, each given as its path and its tokens. A file gets one
/// finding for each restricted module that it uses, such as `std::fs`, and one if it has an unsafe
/// attribute. Anything that the exercise allows is not reported.
pub(super) fn scan(files: &[(&str, Tokens)], exercise: &Exercise) -> Vec<Finding> {
    // Files that `include_str!` or `include_bytes!` reads are data, and are not scanned.
    let mut data_files = BTreeSet::new();
    for (_, tokens) in files {
        data_files.extend(included_as_data(tokens));
    }

    let mut findings = Vec::new();
    for (file, tokens) in files {
        if data_files.contains(file_name(file)) {
            continue;
        }

        if !exercise.may_use(Module::Unsafe)
            && let Some(finding) = unsafe_code::find_attribute(file, tokens)
        {
            findings.push(finding);
        }

        // List the file's paths into `std` and `tokio`, with imported names expanded.
        let mut paths = resolve_paths(tokens);
        // A case observes the status of a whole process, so exiting is a part of the task.
        if exercise.tests.has_cases {
            paths.retain(|path| !path.segments.starts_with(&["std", "process", "exit"]));
        }

        for restricted in RESTRICTED {
            let is_allowed =
                Module::named(restricted.module).is_some_and(|module| exercise.may_use(module));
            if !is_allowed && let Some(finding) = report(restricted, file, tokens, &paths) {
                findings.push(finding);
            }
        }
    }
    findings
}

/// Returns a finding at the first of `paths`, the Rust paths in `file`, that uses a `restricted`
/// item. The finding's message lists the other lines that use such an item. Returns `None` if there
/// is no use.
fn report(
    restricted: &Restricted,
    file: &str,
    tokens: &Tokens,
    paths: &[FullPath<'_>],
) -> Option<Finding> {
    let mut uses = Vec::new();
    for path in paths {
        if let Some(name) = restricted.find(&path.segments) {
            uses.push((name, tokens.position(path.at)));
        }
    }

    let (name, position) = uses.first()?;
    let subject = format!("`{name}`").into();
    let mut finding = restricted.rule.finding(file, *position, subject);

    let mut other_lines: BTreeSet<u32> = uses.iter().map(|(_, (line, _))| *line).collect();
    other_lines.remove(&finding.line);
    if !other_lines.is_empty() {
        finding.message = mention_lines(finding.message, &other_lines);
    }
    Some(finding)
}

/// Appends "(also on lines 3, 7)" to a message.
fn mention_lines(message: Message, lines: &BTreeSet<u32>) -> Message {
    let mut shown: Vec<String> = lines
        .iter()
        .take(MAX_OTHER_LINES)
        .map(u32::to_string)
        .collect();
    if lines.len() > MAX_OTHER_LINES {
        shown.push("...".to_owned());
    }

    let id = if lines.len() > 1 {
        "policy-other-lines"
    } else {
        "policy-other-line"
    };
    msg!(id, finding = message, lines = shown.join(", "))
}

/// Returns the paths of a file that lead into `std` or `tokio`. After `use std::process as p;`, the
/// path `p::exit` is returned as `std::process::exit`.
fn resolve_paths(tokens: &Tokens) -> Vec<FullPath<'_>> {
    let paths = paths::list(tokens);
    let mut imports = Imports::from([("std", vec!["std"]), ("tokio", vec!["tokio"])]);

    // The first pass only collects imports, which also apply to the code above them.
    expand_paths(tokens, &paths, &mut imports);
    expand_paths(tokens, &paths, &mut imports)
}

/// Returns the full form of each of the `paths` that starts with a name in `imports`, which maps
/// imported names to their full paths. After `use std::process as p;`, the path `p::exit` becomes
/// `std::process::exit`.
///
/// A path that is itself an import adds the name that it defines, its binding, to `imports`.
fn expand_paths<'t>(
    tokens: &Tokens,
    paths: &[Path<'t>],
    imports: &mut Imports<'t>,
) -> Vec<FullPath<'t>> {
    let mut expanded = Vec::new();
    for path in paths {
        let Some((first, rest)) = path.segments.split_first() else {
            continue;
        };
        let Some(prefix) = imports.get(first) else {
            continue;
        };

        let mut segments = [prefix, rest].concat();
        // Restricted items are identified by their first segments, as in `std::process::exit`.
        segments.truncate(ITEM_SEGMENTS);

        match path.binding {
            // A glob import defines many names. Only the names that lead to restricted items are
            // added.
            Some("*") => import_glob(&segments, imports),
            Some(name) => {
                imports.insert(name, segments.clone());
            }
            // A single name that no bracket follows is not called, and is most likely a variable.
            None if rest.is_empty() && tokens.group(path.at + 1).is_none() => continue,
            None => {}
        }
        expanded.push(FullPath {
            at: path.at,
            segments,
        });
    }
    expanded
}

/// Handles a glob import, `use module::*`. Adds to `imports` each name in `module` that is an item
/// which the policy restricts, or a module on the path to such an item.
fn import_glob<'t>(module: &[&'t str], imports: &mut Imports<'t>) {
    for restricted in RESTRICTED {
        for name in restricted.children(module) {
            imports.insert(name, [module, &[name]].concat());
        }
    }
}

/// Returns the names of files that the compiler reads as data, not as code.
fn included_as_data(tokens: &Tokens) -> Vec<&str> {
    let mut names = Vec::new();
    for at in 0..tokens.len() {
        // The path follows the macro's name, `!` and `(`.
        if let Some("include_str" | "include_bytes") = tokens.word(at)
            && let Some(Kind::Literal(path)) = tokens.kind(at + 3)
        {
            names.push(file_name(path.trim_matches('"')));
        }
    }
    names
}
