//! Shows progress on standard error: a live line on a terminal, plain lines elsewhere, nothing with
//! `--quiet`.

use std::io::{self, Write};

use super::{Common, output};
use moulinette_model::locale::tr;
use moulinette_model::progress::{Event, Observer, Silent};

mod terminal;

/// Returns the progress display that suits the options and standard error.
pub(super) fn observer(common: &Common) -> Box<dyn Observer> {
    if common.quiet {
        Box::new(Silent)
    } else if output::LIVE_LINES.is_hidden() || common.verbose {
        Box::new(Lines)
    } else {
        Box::<terminal::Terminal>::default()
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
                ..
            } => (exercise, tr!("graded-from-cache")),
            Event::Graded { exercise, .. } => (exercise, tr!("graded")),
            // A line for every case would flood the log.
            Event::Verified {
                exercise,
                done,
                total,
            } if done % CASES_PER_LINE == 0 => (exercise, format!("{done} of {total} cases run")),
            Event::Planned { .. }
            | Event::Prepared { .. }
            | Event::Idle
            | Event::KitQueued { .. }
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
