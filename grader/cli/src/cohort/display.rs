//! The progress bar of a class.

use std::io::{self, Write};
use std::time::Duration;

use indicatif::{HumanDuration, ProgressBar, ProgressDrawTarget, ProgressFinish, ProgressStyle};

use crate::Common;

/// Shows how many uploads of a class are graded. A terminal gets a bar, and a log gets a line for
/// each update. With `--quiet`, nothing is shown.
pub(crate) struct Progress {
    bar: ProgressBar,
    total: usize,
    quiet: bool,
}

impl Progress {
    /// Starts the display for `total` uploads.
    pub(super) fn start(total: usize, common: &Common) -> Self {
        let mut progress = Self::without_lines(total, common);
        progress.quiet = common.quiet;
        progress.print(&format!("distinct uploads to grade: {total}"));
        progress
    }

    /// Starts only the bar, for a command that has a log of its own.
    pub(crate) fn without_lines(total: usize, common: &Common) -> Self {
        let style =
            ProgressStyle::with_template("{elapsed_precise} {wide_bar} {pos}/{len} uploads{msg}");
        let bar = ProgressBar::new(total as u64)
            .with_style(style.expect("the template is valid"))
            .with_finish(ProgressFinish::AndClear);
        if common.quiet || common.verbose {
            bar.set_draw_target(ProgressDrawTarget::hidden());
        }
        bar.enable_steady_tick(Duration::from_secs(1));
        Self {
            bar,
            total,
            quiet: true,
        }
    }

    /// Shows that `done` uploads are finished, with the time left. The bar never moves back.
    pub(crate) fn set(&self, done: usize) {
        if done as u64 <= self.bar.position() {
            return;
        }
        // Uploads finish in bursts, so the mean over the whole run predicts better than a recent
        // rate.
        let left_per_done = (self.total - done) as f64 / done as f64;
        let time_left = self.bar.elapsed().mul_f64(left_per_done);
        let estimate = if time_left.is_zero() {
            String::new()
        } else {
            format!(", about {} left", HumanDuration(time_left))
        };

        if self.bar.is_hidden() {
            self.print(&format!("{done}/{} uploads{estimate}", self.total));
        }
        self.bar.set_position(done as u64);
        self.bar.set_message(estimate);
    }

    /// Prints `line` above the bar.
    pub(super) fn print(&self, line: &str) {
        if !self.quiet {
            // A closed standard error must not stop grading.
            let _ = self.bar.suspend(|| writeln!(io::stderr(), "{line}"));
        }
    }
}
