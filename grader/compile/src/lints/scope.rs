//! The code that a lint applies to: all that is compiled, or some functions and their helpers.

use std::collections::BTreeSet;
use std::ops::Range;

use super::calls::Call;
use super::code::{Code, File};
use super::helpers::Covered;
use moulinette_model::lint::{Lint, LintFinding};
use moulinette_model::locale::msg;
use moulinette_submission::outline::OtherBuild;

/// The code that one lint applies to.
pub(super) struct Scope<'a> {
    code: &'a Code,
    /// The compiled files, by path.
    files: Vec<(&'a str, &'a File)>,
    /// The functions that the lint is limited to, with the added code that they use. `None` if the
    /// lint applies to all compiled code.
    covered: Option<Covered>,
}

impl<'a> Scope<'a> {
    /// Returns the code that `lint` applies to. `compiled` has the paths of the files that the
    /// compiler read. `calls` are the uses of the functions that the student has added, and matter
    /// only if the lint is limited to some `functions`.
    pub(super) fn of(
        lint: &Lint,
        code: &'a Code,
        compiled: &BTreeSet<String>,
        calls: &[Call<'_>],
    ) -> Self {
        let mut files = Vec::new();
        for (path, file) in &code.files {
            if compiled.contains(path) {
                files.push((path.as_str(), file));
            }
        }

        let mut covered = None;
        if !lint.functions.is_empty() {
            let files = Vec::from_iter(files.iter().map(|(_, file)| *file));
            covered = Some(Covered::find(&lint.functions, &files, &code.starter, calls));
        }
        Self {
            code,
            files,
            covered,
        }
    }

    /// Returns whether the lint applies to these `bytes` of `file`.
    pub(super) fn contains(&self, file: &File, bytes: &Range<usize>) -> bool {
        let covered = self.covered.as_ref();
        covered.is_none_or(|covered| covered.contains(file, bytes, &self.code.starter))
    }

    /// Returns whether the student has written any of the code that the lint applies to.
    pub(super) fn has_work(&self) -> bool {
        self.files.iter().any(|(_, file)| {
            file.outline.fragments.iter().any(|fragment| {
                self.code.starter.is_work(fragment) && self.contains(file, &fragment.bytes)
            })
        })
    }

    /// Returns the file and the line of the first `cfg` condition that the student has added, and
    /// that can enable code only in `build`. The lints have not seen such code. A `cfg` counts as
    /// added if the starter lacks its line.
    pub(super) fn find_switch(&self, build: OtherBuild) -> Option<(&str, u32)> {
        for (path, file) in &self.files {
            for switch in &file.outline.switches {
                let (line, _) = file.position(switch.bytes.start);
                let text = &file.text[file.line(line as usize)];
                if switch.build == build && !self.code.starter.has_line(text) {
                    return Some((path, line));
                }
            }
        }
        None
    }

    /// Returns a finding for each loop of the student's that `lint` forbids.
    pub(super) fn forbidden_loops(&self, lint: &Lint) -> Vec<LintFinding> {
        let mut findings = Vec::new();
        for (path, file) in &self.files {
            for bytes in &file.outline.loops {
                let keyword = &file.text[bytes.clone()];
                let is_forbidden = lint.forbid.iter().any(|entry| entry == keyword);
                if is_forbidden && self.contains(file, bytes) && !file.is_supplied(bytes) {
                    let message = msg!("lint-forbidden", name = keyword);
                    findings.push(self.code.finding(path, bytes, "forbid", message));
                }
            }
        }
        findings
    }
}
