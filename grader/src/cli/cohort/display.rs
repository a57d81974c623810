//! The progress bar, the warnings and the final summary of a class.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::time::Duration;

use indicatif::{HumanDuration, ProgressBar, ProgressDrawTarget, ProgressFinish, ProgressStyle};

use crate::cli::{Common, output};
use crate::cohort::{Class, Row, Status};
use crate::course::catalog::Catalog;
use crate::report::sanitize;

/// A bar on a terminal, a line per update elsewhere, nothing with `--quiet`.
pub(super) struct Progress {
    bar: ProgressBar,
    total: usize,
    quiet: bool,
}

impl Progress {
    pub fn start(total: usize, common: &Common) -> Self {
        let style = ProgressStyle::with_template("{elapsed_precise} {wide_bar} {pos}/{len} uploads{msg}");
        let bar = ProgressBar::new(total as u64)
            .with_style(style.expect("the template is valid"))
            .with_finish(ProgressFinish::AndClear);
        if common.quiet || common.verbose {
            bar.set_draw_target(ProgressDrawTarget::hidden());
        }
        bar.enable_steady_tick(Duration::from_secs(1));
        let progress = Self {
            bar,
            total,
            quiet: common.quiet,
        };
        progress.print(&format!("distinct uploads to grade: {total}"));
        progress
    }

    pub fn set(&self, done: usize) {
        if done as u64 <= self.bar.position() {
            return;
        }
        // Uploads finish in bursts, so the mean over the whole run predicts better than a recent
        // rate.
        let left = self.bar.elapsed().mul_f64((self.total - done) as f64 / done as f64);
        let left = if left.is_zero() {
            String::new()
        } else {
            format!(", about {} left", HumanDuration(left))
        };
        if self.bar.is_hidden() {
            self.print(&format!("{done}/{} uploads{left}", self.total));
        }
        self.bar.set_position(done as u64);
        self.bar.set_message(left);
    }

    pub fn print(&self, line: &str) {
        if !self.quiet {
            // A closed standard error must not stop grading.
            let _ = self.bar.suspend(|| writeln!(io::stderr(), "{line}"));
        }
    }
}

/// Warns about entries, times and extensions that have no effect.
pub(super) fn warn_about_input(class: &Class, catalog: &Catalog, common: &Common) {
    let manifest = &class.manifest;
    if !manifest.ignored.is_empty() {
        output::warn(
            &format!("ignoring entries that are not uploads: {}", manifest.ignored.join(", ")),
            common,
        );
    }
    let has_due_date = catalog.packages.keys().any(|id| catalog.rules.due(id).is_some());
    let mut students = manifest.students.iter().filter(|student| student.upload.is_some());
    let untimed = students
        .clone()
        .filter(|student| student.submitted_at.is_none())
        .count();
    if has_due_date && untimed > 0 {
        output::warn(
            &format!(
                "students without a submission time ({untimed}) count as on time; give `submitted_at` in a roster"
            ),
            common,
        );
    } else if !has_due_date && students.any(|student| student.extension_days > 0 || student.due.is_some()) {
        output::warn(
            "extensions have no effect, because `rubrics/course.toml` sets no due date",
            common,
        );
    }
}

/// Counts the marks, and names every student who needs the instructor's attention.
pub(super) fn summary(class: &Class, rows: &[Row<'_>]) -> String {
    let marks: Vec<f64> = rows.iter().filter_map(|row| Some(row.mark?.number())).collect();
    let mut text = format!("{} of {} students have a grade", marks.len(), rows.len());
    if !marks.is_empty() {
        let passed = rows.iter().filter(|row| row.passed == Some(true)).count();
        text += &format!(
            ": mean {:.1}, {passed} passed",
            marks.iter().sum::<f64>() / marks.len() as f64
        );
    }
    let mut groups: BTreeMap<(String, &str), Vec<String>> = BTreeMap::new();
    for row in rows {
        let student = row.student;
        if row.status != Status::Graded {
            let is_named = !student.name.is_empty() && student.name != student.id.as_str();
            let label = if is_named {
                format!("{} ({})", student.id, student.name)
            } else {
                student.id.to_string()
            };
            groups
                .entry((row.status.to_string(), &row.reason))
                .or_default()
                .push(label);
        }
        if let Some(upload) = student.upload.as_ref().filter(|_| student.unmatched) {
            let key = (
                "unmatched".to_owned(),
                "to assign an upload, name it in the roster's `upload` column",
            );
            groups.entry(key).or_default().push(upload.name.clone());
        }
    }
    for ((status, reason), names) in groups {
        text += &format!("\n{status}: {}\n{}", names.join(", "), textwrap::indent(reason, "  "));
    }
    sanitize(&format!(
        "{text}\nwrote grades.csv, index.html, reports/ and scorecards/ in `{}`",
        class.dir.display()
    ))
}
