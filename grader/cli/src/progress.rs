//! Shows progress on standard error: a bar on a terminal, plain lines elsewhere, nothing with
//! `--quiet`.

use std::collections::BTreeMap;
use std::io::{self, IsTerminal, Write};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use indicatif::{MultiProgress, ProgressBar, ProgressStyle};

use super::Common;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;
use moulinette_model::progress::{Event, Observer, Silent};

/// Returns the progress display that suits the options and standard error.
pub(super) fn observer(common: &Common) -> Box<dyn Observer> {
    if common.quiet {
        Box::new(Silent)
    } else if io::stderr().is_terminal() && !common.verbose {
        Box::new(Bars {
            all: MultiProgress::new(),
            open: Mutex::default(),
        })
    } else {
        Box::new(Lines)
    }
}

/// When its progress goes to a log, the command `verify` prints a line each time that it has graded
/// this many crates, such as mutants and samples.
const CASES_PER_LINE: usize = 10;

/// The progress display for logs. It prints a line when a long step begins, and when an exercise is
/// done.
pub(super) struct Lines;

impl Observer for Lines {
    fn on(&self, event: Event) {
        let (exercise, text) = match event {
            Event::KitStarted {
                exercise,
                adds_crates: true,
                ..
            } => (exercise, tr!("kit-adding-crates")),
            Event::KitStarted {
                exercise, packages, ..
            } => (exercise, tr!("kit-started", count = packages)),
            Event::KitDamaged { exercise, file } => {
                (exercise, tr!("kit-damaged", file = file.display()))
            }
            Event::KitFinished { exercise } => (exercise, tr!("kit-ready")),
            Event::Graded {
                exercise,
                cached: true,
            } => (exercise, tr!("graded-from-cache")),
            Event::Graded { exercise, .. } => (exercise, tr!("graded")),
            // A line for every case would flood the log.
            Event::Verified {
                exercise,
                done,
                total,
            } if done % CASES_PER_LINE == 0 => (exercise, format!("{done} of {total} cases run")),
            Event::KitQueued { .. }
            | Event::KitCompiled { .. }
            | Event::Entered { .. }
            | Event::Verified { .. } => return,
        };

        // A closed standard error must not stop grading.
        let _ = writeln!(
            io::stderr().lock(),
            "{}",
            tr!("labelled", label = exercise, text = text)
        );
    }
}

/// The progress display for terminals. It shows a bar for each exercise that is being worked on.
struct Bars {
    all: MultiProgress,
    open: Mutex<BTreeMap<ExerciseId, ProgressBar>>,
}

impl Bars {
    /// Returns the exercise's bar, which is created as a spinner if there is none.
    fn bar(&self, exercise: &ExerciseId) -> ProgressBar {
        let mut open = self.open.lock().unwrap_or_else(PoisonError::into_inner);
        open.entry(exercise.clone())
            .or_insert_with(|| {
                let bar = self.all.add(ProgressBar::new_spinner());
                bar.enable_steady_tick(Duration::from_millis(120));
                bar.set_prefix(exercise.to_string());
                bar
            })
            .clone()
    }

    /// Removes the exercise's bar. A later event creates a new one.
    fn close(&self, exercise: &ExerciseId) {
        let mut open = self.open.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(bar) = open.remove(exercise) {
            bar.finish_and_clear();
        }
    }
}

impl Observer for Bars {
    /// Updates the progress bar of the exercise that `event` is about. The bar is removed once the
    /// exercise is done.
    fn on(&self, event: Event) {
        match event {
            Event::KitQueued { exercise } => self.bar(&exercise).set_message(tr!("kit-queued")),
            // The bar counts the Cargo packages of the kit as they are compiled.
            Event::KitStarted {
                exercise, packages, ..
            } => {
                let bar = self.bar(&exercise);
                bar.set_length(packages as u64);
                let label = tr!("stage-kit");
                let template = format!("{{prefix}} {label} {{wide_bar}} {{pos}}/{{len}} {{msg}}");
                if let Ok(style) = ProgressStyle::with_template(&template) {
                    bar.set_style(style);
                }
            }
            Event::KitCompiled { exercise, package } => {
                let bar = self.bar(&exercise);
                bar.set_message(package);
                bar.inc(1);
            }
            Event::KitDamaged { exercise, file } => self
                .bar(&exercise)
                .set_message(tr!("kit-damaged", file = file.display())),
            Event::KitFinished { exercise } => {
                let bar = self.bar(&exercise);
                bar.set_style(ProgressStyle::default_spinner());
                bar.set_message(tr!("kit-ready"));
            }

            // Grading has entered a new stage, such as the build.
            Event::Entered { exercise, stage } => self
                .bar(&exercise)
                .set_message(tr!(&format!("stage-{stage}"))),
            Event::Verified {
                exercise,
                done,
                total,
            } => {
                self.bar(&exercise)
                    .set_message(format!("{done} of {total} cases run"));
                if done == total {
                    self.close(&exercise);
                }
            }
            Event::Graded { exercise, .. } => self.close(&exercise),
        }
    }
}
