//! Finds uses of restricted items, following the imports of each file.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::Delimiter;

use super::paths;
use super::rules::{self, RESTRICTED, Restricted};
use crate::tokens::{Kind, Tokens};
use moulinette_model::exercise::{Exercise, Module};
use moulinette_model::locale::msg;
use moulinette_model::verdict::Finding;

/// Maximum number of further lines that a finding lists.
const MAX_OTHER_LINES: usize = 4;

/// Returns one finding for each restricted module in each file.
pub(super) fn scan(files: &[(&str, Tokens)], exercise: &Exercise) -> Vec<Finding> {
    let data: BTreeSet<_> = files
        .iter()
        .flat_map(|(_, tokens)| included_as_data(tokens))
        .collect();
    let mut findings = Vec::new();
    for (file, tokens) in files
        .iter()
        .filter(|(file, _)| !data.contains(file_name(file)))
    {
        let is_unsafe_attribute = |at: &usize| {
            tokens.keyword(*at) == Some("unsafe")
                && matches!(tokens.group(at + 1), Some((Delimiter::Parenthesis, _)))
        };
        if let Some(at) = (0..tokens.len())
            .find(is_unsafe_attribute)
            .filter(|_| !exercise.may_use(Module::Unsafe))
        {
            findings.push(rules::UNSAFE.finding(
                file,
                tokens.position(at),
                msg!("policy-unsafe-attribute"),
            ));
        }
        let paths = resolve(tokens);
        for restricted in RESTRICTED {
            if !Module::named(restricted.module).is_some_and(|module| exercise.may_use(module)) {
                findings.extend(report(restricted, file, tokens, &paths));
            }
        }
    }
    findings
}

/// Returns the unsafe code in the exported macros of a file. The compiler does not lint it, because
/// it is expanded in the tests' crates, and with their `cfg`. So the macros are taken from the
/// `enabled` tokens, but their bodies from `all`.
pub(super) fn scan_exported_macros(file: &str, enabled: &Tokens, all: &Tokens) -> Vec<Finding> {
    let exports = (0..enabled.len()).filter(|at| enabled.word(*at) == Some("macro_export"));
    let definitions = exports.filter_map(|start| {
        (start..enabled.len()).find(|at| enabled.word(*at) == Some("macro_rules"))
    });
    let exported: BTreeSet<_> = definitions.map(|at| enabled.position(at)).collect();
    let is_exported =
        |at: &usize| all.word(*at) == Some("macro_rules") && exported.contains(&all.position(*at));
    let bodies = (0..all.len())
        .filter(is_exported)
        .filter_map(|at| Some(at + 3..all.group(at + 3)?.1));
    let finding = |at| {
        let is_attribute = |word: &&str| {
            matches!(*word, "no_mangle" | "export_name" | "link_section")
                && all.attribute(at - 2).is_some()
        };
        let word = all
            .keyword(at)
            .filter(|word| *word == "unsafe" || is_attribute(word))?;
        Some(rules::UNSAFE.finding(
            file,
            all.position(at),
            msg!("policy-unsafe-macro", word = word),
        ))
    };
    bodies
        .filter_map(|mut body| body.find_map(finding))
        .collect()
}

fn report(
    restricted: &Restricted,
    file: &str,
    tokens: &Tokens,
    paths: &[(usize, Vec<&str>)],
) -> Option<Finding> {
    let mut uses = paths
        .iter()
        .filter_map(|(at, path)| Some((restricted.find(path)?, tokens.position(*at))));
    let (name, position) = uses.next()?;
    let mut finding = restricted
        .rule
        .finding(file, position, format!("`{name}`").into());
    let others: BTreeSet<_> = uses
        .map(|(_, (line, _))| line)
        .filter(|line| *line != position.0)
        .collect();
    if !others.is_empty() {
        let lines: Vec<_> = others
            .iter()
            .take(MAX_OTHER_LINES)
            .map(u32::to_string)
            .collect();
        let id = if others.len() > 1 {
            "policy-other-lines"
        } else {
            "policy-other-line"
        };
        let more = if others.len() > MAX_OTHER_LINES {
            ", ..."
        } else {
            ""
        };
        finding.message = msg!(
            id,
            finding = finding.message,
            lines = lines.join(", ") + more
        );
    }
    Some(finding)
}

/// Returns the paths into `std` and `tokio` with their token index, with imported names expanded.
fn resolve(tokens: &Tokens) -> Vec<(usize, Vec<&str>)> {
    let paths = paths::list(tokens);
    let mut names = BTreeMap::from([("std", vec!["std"]), ("tokio", vec!["tokio"])]);
    let mut resolved = Vec::new();
    // The first pass collects imports, which also apply to the code above them.
    for _ in 0..2 {
        resolved.clear();
        for path in &paths {
            let Some((first, rest)) = path.segments.split_first() else {
                continue;
            };
            let Some(prefix) = names.get(first) else {
                continue;
            };
            let full: Vec<_> = prefix.iter().chain(rest).copied().take(3).collect();
            match path.binding {
                Some("*") => {
                    for name in RESTRICTED
                        .iter()
                        .flat_map(|restricted| restricted.children(&full))
                    {
                        names.insert(name, [full.as_slice(), &[name]].concat());
                    }
                }
                Some(name) => _ = names.insert(name, full.clone()),
                // A single name that is not called is most likely a variable.
                None if rest.is_empty() && tokens.group(path.at + 1).is_none() => continue,
                None => {}
            }
            resolved.push((path.at, full));
        }
    }
    resolved
}

/// Returns the names of files that the compiler reads as data, not as code.
fn included_as_data(tokens: &Tokens) -> impl Iterator<Item = &str> {
    (0..tokens.len()).filter_map(|at| match (tokens.word(at)?, tokens.kind(at + 3)?) {
        ("include_str" | "include_bytes", Kind::Literal(path)) => {
            Some(file_name(path.trim_matches('"')))
        }
        _ => None,
    })
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}
