//! Runs `rustfmt --check`, and makes a finding of each difference that it prints.

use std::collections::BTreeSet;
use std::ops::Range;

use sandbox::{Outcome, Termination};

use super::code::File;
use super::scope::Scope;
use super::{Linter, MAX_QUOTED_CHARS, suggestion};
use crate::rustc::{BuildError, CRATE, write};
use moulinette_model::lint::{Lint, LintFinding, Tool};
use moulinette_model::locale::msg;
use moulinette_model::text::plain;
use moulinette_submission::modules;
use moulinette_submission::suppressions::{self, DISABLED_RUSTFMT};

/// One "Diff in" of rustfmt's output.
#[derive(Debug, PartialEq, Eq)]
struct Hunk<'a> {
    path: &'a str,
    changes: Vec<Change<'a>>,
}

/// Consecutive lines of a hunk that start with `-` or `+`.
#[derive(Debug, PartialEq, Eq)]
struct Change<'a> {
    /// The numbers of the lines that it removes, from 1. If it only adds some, the range is empty.
    removed: Range<usize>,
    lines: Vec<&'a str>,
}

impl Linter<'_> {
    /// Returns the findings of `lint`, or else the outcome with which rustfmt has failed.
    /// `compiled` are the files that the compiler read.
    pub(super) fn run_rustfmt(
        &self,
        lint: &Lint,
        scope: &Scope<'_>,
        compiled: &BTreeSet<String>,
    ) -> Result<Result<Vec<LintFinding>, Outcome>, BuildError> {
        // `cargo fmt` would also see the modules of tests, but no file that a macro adds.
        let modules = self.module_files();
        let root = self.builder.directory.join(CRATE);
        let mut paths = BTreeSet::new();
        for (path, file) in &self.code.files {
            if modules.contains(path) || compiled.contains(path) {
                let is_permitted =
                    |bytes: &Range<usize>| lint.may_suppress || file.is_supplied(bytes);
                write(
                    &root.join(path),
                    suppressions::for_rustfmt(&file.text, &is_permitted),
                )?;
                paths.insert(path.clone());
            }
        }

        let settings = self.settings(Tool::Rustfmt);
        let outcome = self
            .builder
            .check_format(self.admitted, &paths, &settings)?;
        let prefix = format!("{}/", root.display());
        let printed = String::from_utf8_lossy(&outcome.stdout);
        let complaints = String::from_utf8_lossy(&outcome.stderr);
        let hunks = parse_hunks(&printed, &prefix);
        let errors = parse_errors(&complaints, &prefix);

        let is_explained = match outcome.termination {
            Termination::Exited(1) => !hunks.is_empty() || !errors.is_empty(),
            termination => termination.success(),
        };
        if !is_explained {
            return Ok(Err(outcome));
        }

        let mut findings = Vec::new();
        for hunk in &hunks {
            findings.extend(self.unformatted(hunk, scope));
        }
        // An included file may hold an expression, which rustfmt cannot parse.
        for error in errors.iter().filter(|error| modules.contains(error.path)) {
            findings.extend(self.unformattable(error, scope));
        }
        Ok(Ok(findings))
    }

    /// Returns the files of the modules of all crates, with their tests.
    fn module_files(&self) -> BTreeSet<String> {
        let targets = self.admitted.targets();
        let programs = targets.programs.iter().map(|program| &program.path);
        let cfg = self.builder.cfg_of(self.admitted);

        let mut files = BTreeSet::new();
        for entry in targets.library.iter().chain(programs) {
            let tree = modules::read_by_attributes(&self.admitted.sources().files, entry, &cfg);
            files.extend(tree.into_iter().map(|module| module.file));
        }
        files
    }

    /// Returns the finding for the changes of `hunk` to the student's lines, if it has any.
    fn unformatted(&self, hunk: &Hunk<'_>, scope: &Scope<'_>) -> Option<LintFinding> {
        let file = self.code.files.get(hunk.path)?;
        let mut changes = Vec::from_iter(&hunk.changes);
        changes.retain(|change| {
            scope.contains(file, &change.bytes(file)) && !self.is_of_starter(change, file)
        });
        let bytes = changes.first()?.bytes(file).start..changes.last()?.bytes(file).end;

        let mut lines = Vec::new();
        for change in changes {
            if !lines.is_empty() {
                lines.push(" ...".to_owned());
            }
            lines.extend(change.lines.iter().map(|line| restore(line)));
        }

        let message = msg!("lint-unformatted");
        Some(LintFinding {
            suggestion: suggestion::shorten(lines.iter().map(String::as_str)),
            ..self
                .code
                .finding(hunk.path, &bytes, Tool::Rustfmt.name(), message)
        })
    }

    /// Returns whether a change only concerns lines that the starter has, with the same layout.
    fn is_of_starter(&self, change: &Change<'_>, file: &File) -> bool {
        let starter = &self.code.starter;

        // A change that removes no code may be the new place of a line that another one removes.
        for sign in ['-', '+'] {
            let signed = change
                .lines
                .iter()
                .filter_map(|line| line.strip_prefix(sign));
            let code: Vec<&str> = signed
                .filter(|line| line.contains(char::is_alphanumeric))
                .collect();
            if !code.is_empty() {
                return code.iter().all(|line| starter.has_line(&restore(line)));
            }
        }

        // Every starter has blank lines and brackets, so the lines around them must agree too.
        let before = file.line(change.removed.start.saturating_sub(1));
        let after = file.line(change.removed.end);
        let passage = &file.text[before.start..after.end];
        let lacks_last_line_break = after.end == file.text.len() && !file.text.ends_with('\n');
        starter.has_text(passage)
            && !(lacks_last_line_break && starter.has_text(&format!("{passage}\n")))
    }

    /// Returns the finding for an error of rustfmt, unless it is in a line of the starter.
    fn unformattable(&self, error: &FormatError<'_>, scope: &Scope<'_>) -> Option<LintFinding> {
        let file = self.code.files.get(error.path)?;
        let bytes = file.line(error.line);
        if !scope.contains(file, &bytes) || self.code.starter.has_line(&file.text[bytes.clone()]) {
            return None;
        }

        let message = msg!(
            "lint-unformattable",
            reason = plain(error.reason, MAX_QUOTED_CHARS)
        );
        Some(
            self.code
                .finding(error.path, &bytes, Tool::Rustfmt.name(), message),
        )
    }
}

impl Change<'_> {
    /// Returns the bytes of the lines that it removes, or else of the line before its additions.
    fn bytes(&self, file: &File) -> Range<usize> {
        let last = self.removed.end.saturating_sub(1);
        file.line(self.removed.start.min(last)).start..file.line(last).end
    }
}

/// A syntax error, or a line that rustfmt has given up on.
struct FormatError<'a> {
    path: &'a str,
    line: usize,
    reason: &'a str,
}

/// Parses the standard output of `rustfmt --check`. Its paths start with `prefix`.
fn parse_hunks<'a>(printed: &'a str, prefix: &str) -> Vec<Hunk<'a>> {
    let mut hunks: Vec<Hunk<'a>> = Vec::new();
    // The number in the file of the next line that is unchanged or removed.
    let mut number = 0;
    let mut is_in_change = false;

    for line in printed.lines() {
        if let Some((path, start)) = parse_header(line, prefix) {
            let changes = Vec::new();
            hunks.push(Hunk { path, changes });
            number = start;
            is_in_change = false;
            continue;
        }
        let Some(hunk) = hunks.last_mut() else {
            continue;
        };

        let is_changed = line.starts_with(['-', '+']);
        if is_changed && !is_in_change {
            hunk.changes.push(Change {
                removed: number..number,
                lines: Vec::new(),
            });
        }
        is_in_change = is_changed;
        if !line.starts_with('+') {
            number += 1;
        }

        if is_changed && let Some(change) = hunk.changes.last_mut() {
            change.removed.end = number;
            change.lines.push(line);
        }
    }
    hunks
}

/// Returns the path and the line of a header such as `Diff in PREFIX/src/lib.rs:12:`. All other
/// lines start with a sign or a space.
fn parse_header<'a>(line: &'a str, prefix: &str) -> Option<(&'a str, usize)> {
    if line.starts_with([' ', '-', '+']) {
        return None;
    }

    let (_, location) = line.split_once(prefix)?;
    let (path, number) = location.strip_suffix(':')?.rsplit_once(':')?;
    Some((path, number.parse().ok()?))
}

/// Parses the errors that rustfmt prints: a line `error: REASON`, then `--> PATH:LINE:COLUMN`.
fn parse_errors<'a>(printed: &'a str, prefix: &str) -> Vec<FormatError<'a>> {
    let mut errors = Vec::new();
    for (first, second) in printed.lines().zip(printed.lines().skip(1)) {
        let location = second.trim_start().strip_prefix("--> ");
        if first.starts_with("error")
            && let Some((_, reason)) = first.split_once(": ")
            && let Some(location) = location.and_then(|it| it.strip_prefix(prefix))
            && let [path, line, ..] = location.split(':').collect::<Vec<_>>()[..]
            && let Ok(line) = line.parse()
        {
            errors.push(FormatError { path, line, reason });
        }
    }
    errors
}

/// Undoes the edit that disables `rustfmt::skip`.
fn restore(line: &str) -> String {
    line.replace(DISABLED_RUSTFMT, "rustfmt")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_get_the_numbers_of_their_lines() {
        let printed = "Diff in /c/a.rs:4:\n a\n-b\n+B\n+C\n Diff in /c/x.rs:1:\n+e\n";

        let hunks = parse_hunks(printed, "/c/");

        let change = |removed, lines| Change { removed, lines };
        let changes = vec![
            change(5..6, vec!["-b", "+B", "+C"]),
            change(7..7, vec!["+e"]),
        ];
        assert_eq!(
            hunks,
            [Hunk {
                path: "a.rs",
                changes
            }]
        );
    }
}
