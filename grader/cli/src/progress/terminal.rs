//! The progress display for terminals: a line for each finished exercise, above one live line.
//!
//! ```text
//!   ex02    100 / 100    4.1 s
//!   ex00   60.8 / 100    1.3 s
//! ⠹ 00:00:06  2 of 30  ex04: checks, ex07: build
//! ```

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressStyle};

use crate::output;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;
use moulinette_model::progress::{Event, Mark, Observer};

/// The number of exercises that the live line names.
const MAX_NAMED: usize = 3;

/// Draws the progress on standard error.
#[derive(Default)]
pub(super) struct Terminal {
    state: Mutex<(Work, Option<ProgressBar>)>,
}

impl Observer for Terminal {
    fn on(&self, event: Event) {
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        let (work, live_line) = &mut *state;

        if event == Event::Idle {
            *work = Work::default();
            if let Some(line) = live_line.take() {
                line.finish_and_clear();
                output::LIVE_LINES.remove(&line);
            }
            return;
        }

        let lasting_line = work.update(event);
        let line = live_line.get_or_insert_with(start_live_line);
        line.set_message(work.describe());
        if let Some(text) = lasting_line {
            output::progress(&text);
        }
    }

    fn shows_marks(&self) -> bool {
        true
    }
}

fn start_live_line() -> ProgressBar {
    let style = ProgressStyle::with_template("{spinner} {elapsed_precise}  {wide_msg}");
    let line = output::LIVE_LINES.add(ProgressBar::new_spinner());
    line.set_style(style.expect("the template is valid"));
    line.enable_steady_tick(Duration::from_millis(120));
    line
}

/// The work that the events so far describe.
#[derive(Default)]
struct Work {
    /// The number of exercises, or 0 if the command has announced none.
    total: usize,
    finished: usize,
    /// The unfinished exercises, starting with the exercise of the latest event.
    running: Vec<Task>,
}

/// The work on one exercise.
struct Task {
    exercise: ExerciseId,
    started: Instant,
    step: String,
    urgency: Urgency,
    /// The progress of `verify`, if that command runs.
    cases: Option<String>,
}

/// The order in which the live line names tasks.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Urgency {
    /// A kit takes minutes, and other exercises wait for it.
    BuildingKit,
    Running,
    Waiting,
}

impl Work {
    /// Takes note of `event`. Returns a line that stays on the screen, if the event has one.
    fn update(&mut self, event: Event) -> Option<String> {
        match event {
            Event::Planned { exercises } => self.total = exercises,
            Event::KitQueued { exercise } => {
                self.set_step(exercise, Urgency::Waiting, tr!("kit-queued"));
            }
            Event::KitStarted {
                exercise, packages, ..
            } => {
                let step = tr!("kit-progress", done = 0, total = packages);
                self.set_step(exercise, Urgency::BuildingKit, step);
            }
            Event::KitCompiled {
                exercise,
                package,
                done,
                total,
            } => {
                let count = tr!("kit-progress", done = done, total = total);
                self.set_step(
                    exercise,
                    Urgency::BuildingKit,
                    format!("{count} ({package})"),
                );
            }
            Event::KitDamaged { exercise, file } => {
                let text = tr!("kit-damaged", file = file.display());
                return Some(tr!("labelled", label = exercise, text = text));
            }
            Event::KitFinished { exercise } => {
                self.set_step(exercise, Urgency::Running, tr!("kit-ready"));
            }
            Event::Entered { exercise, phase } => {
                self.set_step(exercise, Urgency::Running, tr!(&format!("phase-{phase}")));
            }
            Event::Verified {
                exercise,
                done,
                total,
            } => self.move_to_front(exercise).cases = Some(format!("{done} of {total} cases run")),
            Event::Graded {
                exercise,
                cached,
                time,
                mark,
            } => {
                self.finish(&exercise);
                let result = mark.map_or_else(|| tr!("graded"), format_mark);
                let time = if cached {
                    tr!("graded-from-cache")
                } else {
                    format_time(time)
                };
                return Some(format!("  {exercise}  {result:>11}  {time}"));
            }
            Event::Prepared { exercise } => {
                // An exercise that was up to date has had no work, and gets no line.
                let time = format_time(self.finish(&exercise)?.started.elapsed());
                return Some(format!("  {exercise}  {}  {time}", tr!("kit-ready")));
            }
            Event::Idle => {}
        }
        None
    }

    fn set_step(&mut self, exercise: ExerciseId, urgency: Urgency, step: String) {
        let task = self.move_to_front(exercise);
        task.urgency = urgency;
        task.step = step;
    }

    /// Returns the task of `exercise`, which is started if there is none.
    fn move_to_front(&mut self, exercise: ExerciseId) -> &mut Task {
        let task = self.remove(&exercise).unwrap_or_else(|| Task {
            exercise,
            started: Instant::now(),
            step: String::new(),
            urgency: Urgency::Running,
            cases: None,
        });
        self.running.insert(0, task);
        &mut self.running[0]
    }

    fn remove(&mut self, exercise: &ExerciseId) -> Option<Task> {
        let mut tasks = self.running.iter();
        let index = tasks.position(|task| task.exercise == *exercise)?;
        Some(self.running.remove(index))
    }

    /// Counts `exercise` as finished, and returns its task if it has had one.
    fn finish(&mut self, exercise: &ExerciseId) -> Option<Task> {
        self.finished += 1;
        self.remove(exercise)
    }

    /// Returns the text of the live line.
    fn describe(&self) -> String {
        let mut tasks = Vec::from_iter(&self.running);
        tasks.sort_by_key(|task| task.urgency);
        tasks.truncate(MAX_NAMED);

        // Names that swap places at every event could not be read.
        tasks.sort_by_key(|task| (task.urgency, &task.exercise));
        let current = Vec::from_iter(tasks.into_iter().map(Task::describe)).join(", ");
        if self.total < 2 {
            return current;
        }

        let count = tr!("progress-count", done = self.finished, total = self.total);
        format!("{count}  {current}")
    }
}

impl Task {
    fn describe(&self) -> String {
        let text = match &self.cases {
            Some(cases) => format!("{cases}, {}", self.step),
            None => self.step.clone(),
        };
        tr!("labelled", label = &self.exercise, text = text)
    }
}

fn format_mark(mark: Mark) -> String {
    let mut text = tr!("number", value = mark.points);
    if let Some(bound) = mark.at_most {
        text += &format!("–{}", tr!("number", value = bound));
    }
    format!("{text} / {}", tr!("number", value = mark.out_of))
}

fn format_time(time: Duration) -> String {
    let tenths = time.as_millis() / 100;
    let seconds = tr!(
        "progress-seconds",
        whole = (tenths / 10).to_string(),
        tenths = (tenths % 10).to_string()
    );
    format!("{seconds:>7}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_model::points::Points;

    fn id(name: &str) -> ExerciseId {
        name.parse().unwrap()
    }

    fn enter(work: &mut Work, name: &str, phase: &'static str) {
        let exercise = id(name);
        assert_eq!(work.update(Event::Entered { exercise, phase }), None);
    }

    #[test]
    fn finished_exercise_gets_a_line_and_leaves_the_live_line() {
        let mut work = Work::default();
        work.update(Event::Planned { exercises: 30 });
        enter(&mut work, "ex00", "checks");
        enter(&mut work, "ex01", "build");
        assert_eq!(work.describe(), "0 of 30  ex00: checks, ex01: build");

        let line = work.update(Event::Graded {
            exercise: id("ex00"),
            cached: false,
            time: Duration::from_millis(1340),
            mark: Some(Mark {
                points: Points::new(60.8).unwrap(),
                at_most: None,
                out_of: Points::FULL,
            }),
        });
        assert_eq!(line.unwrap(), "  ex00   60.8 / 100    1.3 s");
        assert_eq!(work.describe(), "1 of 30  ex01: build");
    }

    #[test]
    fn build_of_a_kit_is_named_before_newer_work() {
        let mut work = Work::default();
        work.update(Event::KitCompiled {
            exercise: id("ex09"),
            package: "tokio".to_owned(),
            done: 12,
            total: 58,
        });
        for name in ["ex00", "ex01", "ex02"] {
            enter(&mut work, name, "build");
        }

        assert_eq!(
            work.describe(),
            "ex09: compiling the checks, package 12 of 58 (tokio), ex01: build, ex02: build"
        );
    }
}
