//! Runs `rustfmt --check`, and makes a finding of each difference that it prints.

use std::collections::BTreeSet;
use std::ops::Range;

use sandbox::Termination;

use super::code::File;
use super::scope::Scope;
use super::stop::{MAX_QUOTED_CHARS, Stop};
use super::{Linter, suggestion};
use crate::rustc::{BuildError, CRATE, write};
use moulinette_model::lint::{Lint, LintFinding, Tool};
use moulinette_model::locale::msg;
use moulinette_model::text::plain;
use moulinette_submission::modules;
use moulinette_submission::suppressions::{self, DISABLED_RUSTFMT};

/// One section of rustfmt's output, which starts with `Diff in` and the place of the differences.
#[derive(Debug, PartialEq, Eq)]
struct Hunk<'a> {
    path: &'a str,
    changes: Vec<Change<'a>>,
}

/// Consecutive lines of rustfmt's diff that start with `-` or `+`.
#[derive(Debug, PartialEq, Eq)]
struct Change<'a> {
    /// The numbers of the lines that the change removes, counted from 1. If the change only adds
    /// lines, this is an empty range at their place.
    removed: Range<usize>,
    /// The removed and added lines, each with its leading `-` or `+`.
    lines: Vec<&'a str>,
}

impl<'a> Linter<'a> {
    /// Runs `rustfmt --check` on the submission, and returns the findings of `lint`. `scope` is the
    /// code that the lint applies to.
    pub(super) fn run_rustfmt(
        &self,
        lint: &Lint,
        scope: &Scope<'a>,
    ) -> Result<Vec<LintFinding>, Stop> {
        // Check the modules that `cargo fmt` would see, which include those of tests. Also check
        // the files that only the compiler finds, because a macro adds them.
        let modules = self.module_files();
        let paths = self.write_for_rustfmt(lint, &modules)?;

        let settings = self.settings(Tool::Rustfmt);
        let outcome = self
            .builder
            .check_format(self.admitted, &paths, &settings)?;
        // rustfmt prints differences to standard output, and errors to standard error.
        let copy_folder = format!("{}/", self.builder.directory.join(CRATE).display());
        let printed = String::from_utf8_lossy(&outcome.stdout);
        let complaints = String::from_utf8_lossy(&outcome.stderr);
        let hunks = parse_hunks(&printed, &copy_folder);
        let errors = parse_errors(&complaints, &copy_folder);

        // A failure that is explained by neither differences nor errors is rustfmt's own.
        let is_explained = match outcome.termination {
            Termination::Exited(1) => !hunks.is_empty() || !errors.is_empty(),
            termination => termination.success(),
        };
        if !is_explained {
            return Err(Stop::of_tool(&outcome));
        }

        // Each hunk of the diff that changes the student's own lines in `scope` is one finding.
        let mut findings = Vec::new();
        for hunk in &hunks {
            findings.extend(self.unformatted(hunk, scope));
        }
        // An error is a finding only in the file of a module. A file that `include!` reads may hold
        // an expression, which rustfmt cannot parse.
        for error in errors.iter().filter(|error| modules.contains(error.path)) {
            findings.extend(self.unformattable(error, scope));
        }
        Ok(findings)
    }

    /// Writes the compiled files and the files of `modules` into the working directory, and returns
    /// their paths. The student's `rustfmt::skip` attributes are disabled, unless `lint` allows
    /// them.
    fn write_for_rustfmt(
        &self,
        lint: &Lint,
        modules: &BTreeSet<String>,
    ) -> Result<BTreeSet<String>, BuildError> {
        let root = self.builder.directory.join(CRATE);
        let mut paths = BTreeSet::new();
        for (path, file) in &self.code.files {
            if !modules.contains(*path) && !self.code.compiled.contains(path) {
                continue;
            }

            let is_permitted = |bytes: &Range<usize>| lint.may_suppress || file.is_supplied(bytes);
            let text = suppressions::for_rustfmt(file.text.contents, &is_permitted);
            write(&root.join(path), text)?;
            paths.insert((*path).to_owned());
        }
        Ok(paths)
    }

    /// Returns the files of the modules of all crates, including the modules of unit tests.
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

    /// Returns one finding for the changes that `hunk`, a section of rustfmt's diff, makes to the
    /// student's own lines in `scope`. Returns `None` if the hunk changes no such line.
    fn unformatted(&self, hunk: &Hunk<'_>, scope: &Scope<'a>) -> Option<LintFinding> {
        let (path, file) = self.code.files.get_key_value(hunk.path)?;
        let mut changes = Vec::from_iter(&hunk.changes);
        changes.retain(|change| {
            let is_free = !scope.includes_starter && self.is_of_starter(change, file);
            scope.contains(path, &change.bytes(file)) && !is_free
        });
        let bytes = changes.first()?.bytes(file).start..changes.last()?.bytes(file).end;

        // Show the changes as a diff.
        let mut lines = Vec::new();
        for change in changes {
            if !lines.is_empty() {
                lines.push(" ...".to_owned());
            }
            lines.extend(
                change
                    .lines
                    .iter()
                    .map(|line| restore_skip_attributes(line)),
            );
        }

        let message = msg!("lint-unformatted");
        Some(LintFinding {
            suggestion: suggestion::shorten(lines.iter().map(String::as_str)),
            ..self
                .code
                .finding(hunk.path, &bytes, Tool::Rustfmt.name(), message)
        })
    }

    /// Returns whether `change`, a run of `-` and `+` lines in rustfmt's diff of `file`, only
    /// reformats lines that the starter has with the same layout. The student is not to blame for
    /// such lines.
    fn is_of_starter(&self, change: &Change<'_>, file: &File<'_>) -> bool {
        let starter = &self.code.starter;

        // Look for the removed lines in the starter, ignoring lines without letters or digits. If
        // no removed line is left, look for the added lines instead, since rustfmt may have moved
        // them here from another change.
        for sign in ['-', '+'] {
            let signed = change
                .lines
                .iter()
                .filter_map(|line| line.strip_prefix(sign));
            let code: Vec<&str> = signed
                .filter(|line| line.contains(char::is_alphanumeric))
                .collect();

            if !code.is_empty() {
                return code
                    .iter()
                    .all(|line| starter.has_line(&restore_skip_attributes(line)));
            }
        }

        // The change has only blank lines and brackets. Every starter has such lines, so compare
        // the whole passage, with the line before and the line after it.
        let before = file.text.line(change.removed.start.saturating_sub(1));
        let after = file.text.line(change.removed.end);
        let passage = &file.text.contents[before.start..after.end];
        if !starter.has_text(passage) {
            return false;
        }

        // The student is still to blame for removing the line break at the end of the file, if the
        // starter has a line break after the passage.
        let lacks_last_line_break =
            after.end == file.text.contents.len() && !file.text.contents.ends_with('\n');
        let has_removed_line_break =
            lacks_last_line_break && starter.has_text(&format!("{passage}\n"));
        !has_removed_line_break
    }

    /// Returns the finding for an `error` of rustfmt, unless the error is outside `scope` or in a
    /// line that the starter supplied.
    fn unformattable(&self, error: &FormatError<'_>, scope: &Scope<'a>) -> Option<LintFinding> {
        let (path, file) = self.code.files.get_key_value(error.path)?;
        let bytes = file.text.line(error.line);
        let is_supplied = self
            .code
            .starter
            .has_line(&file.text.contents[bytes.clone()]);
        if !scope.contains(path, &bytes) || (is_supplied && !scope.includes_starter) {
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
    /// Returns the byte range in `file` of the lines that the change removes. If the change only
    /// adds lines, returns the range of the line before them.
    fn bytes(&self, file: &File<'_>) -> Range<usize> {
        let last = self.removed.end.saturating_sub(1);
        file.text.line(self.removed.start.min(last)).start..file.text.line(last).end
    }
}

/// A syntax error, or a line that rustfmt has given up on.
struct FormatError<'a> {
    path: &'a str,
    line: usize,
    reason: &'a str,
}

/// Parses `printed`, the standard output of `rustfmt --check`, into hunks. A hunk starts with `Diff
/// in PATH:LINE:`, and each run of `-` and `+` lines in a hunk is one change. `prefix` is the
/// folder that is removed from the start of each path.
fn parse_hunks<'a>(printed: &'a str, prefix: &str) -> Vec<Hunk<'a>> {
    let mut hunks: Vec<Hunk<'a>> = Vec::new();
    // The line of the submitted file that the diff has reached.
    let mut line_number = 0;
    let mut is_in_change = false;

    for line in printed.lines() {
        if let Some((path, start)) = parse_header(line, prefix) {
            let changes = Vec::new();
            hunks.push(Hunk { path, changes });
            line_number = start;
            is_in_change = false;
            continue;
        }
        let Some(hunk) = hunks.last_mut() else {
            continue;
        };

        // A line with a sign starts a new change, unless it follows another such line.
        let is_changed = line.starts_with(['-', '+']);
        if is_changed && !is_in_change {
            hunk.changes.push(Change {
                removed: line_number..line_number,
                lines: Vec::new(),
            });
        }
        is_in_change = is_changed;

        // An added line is not in the submitted file.
        if !line.starts_with('+') {
            line_number += 1;
        }

        if is_changed && let Some(change) = hunk.changes.last_mut() {
            change.removed.end = line_number;
            change.lines.push(line);
        }
    }
    hunks
}

/// Returns the path and the line number in a header such as `Diff in PREFIX/src/lib.rs:12:`.
/// Returns `None` for the other lines of a diff, which start with a sign or a space.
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
        if first.starts_with("error")
            && let Some((_, reason)) = first.split_once(": ")
            && let Some(location) = second.trim_start().strip_prefix("--> ")
            && let Some(location) = location.strip_prefix(prefix)
            && let [path, line, ..] = location.split(':').collect::<Vec<_>>()[..]
            && let Ok(line) = line.parse()
        {
            errors.push(FormatError { path, line, reason });
        }
    }
    errors
}

/// Returns `line` as the student wrote it, by undoing the grader's edit that disables
/// `rustfmt::skip`.
fn restore_skip_attributes(line: &str) -> String {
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
