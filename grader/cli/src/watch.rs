//! The command `watch`, which grades an exercise again whenever it is saved.

use std::cell::OnceCell;
use std::io::{self, IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

use clap::Args;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::{
    CliError, Common, Exit, SandboxArg, isolation, last_card, output, progress, report, selection,
    session,
};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_engine::run::RunOptions;
use moulinette_feedback::watch::{Notify, Watch, WatchError};
use moulinette_host::signals;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{tr, translate_stored};
use moulinette_model::progress::{Event, Observer};
use moulinette_model::{advise, command_line};
use moulinette_report::watch::Log;
use moulinette_report::watch::Update;
use moulinette_report::{Options, sanitize};
use moulinette_score as score;
use moulinette_score::scorecard::Audience;

mod keyboard;
mod pager;
mod tools;

use keyboard::{Key, Keyboard};

/// The arguments of `moulinette watch`.
#[derive(Debug, Args)]
pub struct WatchArgs {
    /// A folder with a folder for each exercise, or with one exercise
    #[arg(default_value = ".")]
    dir: PathBuf,
    #[command(flatten)]
    exercises: selection::Named,
    /// Seed for generated test cases
    #[arg(long, value_name = "N", default_value_t = 0)]
    seed: u64,
    /// How to isolate the submission [default: auto, but only a handout accepts a host
    /// that cannot isolate it]
    #[arg(long, value_name = "MODE")]
    sandbox: Option<SandboxArg>,
    /// Look for changes periodically, on file systems that do not report them
    #[arg(long)]
    poll: bool,
}

/// Runs the command `watch`: grades the exercises after each change to their files, until a signal
/// arrives, the user quits or standard output is closed.
pub(super) fn run(args: &WatchArgs, common: &Common) -> Result<Exit, CliError> {
    // Remember the submission's path, for commands that messages advise the user to run.
    command_line::update_context(|context| context.submission = Some(args.dir.clone()));
    let course = session::course(common)?;
    selection::refuse_exercise_as_folder(advise!("watch"), &args.dir, &args.exercises, &course)?;
    let path = canonical_folder(&args.dir)?;
    let named = args.exercises.ids(&course)?;
    selection::refuse_folder_of_other_exercise(
        advise!("watch"),
        &args.dir,
        &args.exercises,
        &course,
    )?;
    let published = select(&course, &named, common)?;
    // Statements give the points of all checks, including those that are withheld for now.
    let mut catalog = published.clone();
    drop_withheld_checks(&mut catalog, common);
    let practice = catalog.for_practice();

    let options = RunOptions {
        seed: args.seed,
        shrink: true,
        ..RunOptions::default()
    };
    let machine = session::Machine::new(common, SandboxArg::mode(args.sandbox))?;
    let no_cache = false;
    let mut grader = machine.into_grader(course, common, None, options, no_cache);
    isolation::require_for_path(&grader, args.sandbox, &path, &catalog, &named)?;
    session::warn_of_weak_isolation(&grader, common);

    // Show the grader's progress in the status line.
    let status = Status::new(common);
    if !common.quiet {
        let env = Arc::get_mut(&mut grader.env).expect("no job has started");
        env.observer = Box::new(status.clone());
    }

    // A signal ends the watch, and so does the first failure to print.
    let has_keys = io::stdin().is_terminal() && io::stdout().is_terminal();
    let log = Mutex::new(Log::new(has_keys));
    let lock_log = || log.lock().unwrap_or_else(PoisonError::into_inner);
    let stop = signals::token();
    let write_error = OnceCell::new();
    let show = |update: Update<'_>| {
        if let Err(error) = show_update(update, &mut lock_log(), &status, common) {
            write_error.get_or_init(|| error);
            stop.cancel();
        }
    };
    let next = Notify::new();
    let watch = Watch {
        grader: &grader,
        catalog: &catalog,
        practice: &practice,
        path: &path,
        named: &named,
        poll: args.poll,
        show: &show,
        next: &next,
    };

    let read_keys = || {
        let mut keyboard = Keyboard::default();
        while !stop.is_cancelled() {
            let mut long_text = None;
            let mut is_replay = false;
            match keyboard.read() {
                Ok(Some(Key::Char(b'h'))) => long_text = show_hint(&mut lock_log(), &status),
                Ok(Some(Key::Char(b's'))) => {
                    long_text = render_statement(&lock_log(), &grader.env.course, &published)
                }
                Ok(Some(Key::Char(b'r'))) => {
                    long_text = replay(lock_log(), &status, common);
                    is_replay = true;
                }
                Ok(Some(Key::Char(b'd'))) => show_diagram(&lock_log(), &status, &args.dir),
                Ok(Some(Key::Char(b'n'))) => next.notify_one(),
                Ok(Some(Key::Char(b'q'))) | Err(_) => stop.cancel(),
                Ok(_) => {}
            }

            if let Some(text) = long_text {
                // A replay describes the code before a save, so the next grading replaces the replay.
                let must_close =
                    || stop.is_cancelled() || (is_replay && status.has_deferred_output());
                let scroll = || pager::show(&text, &mut keyboard, must_close, || stop.cancel());
                if status.defer_output(scroll).is_err() {
                    stop.cancel();
                }
                status.set(lock_log().status());
            }
        }
    };
    let ended = thread::scope(|scope| {
        // The thread must also end if watching fails or panics.
        let _cancel_on_exit = stop.clone().drop_guard();
        if has_keys {
            scope.spawn(read_keys);
        }
        session::run(&grader, stop.run_until_cancelled(watch.run()))
    });

    status.set(None);
    if signals::received().is_some() && io::stdout().is_terminal() && !has_keys {
        // Keeps the prompt off the line with the echoed `^C`.
        output::print("")?;
    }

    // A cancelled watch is a normal end after a signal or a closed pipe, but not after another
    // failure to print.
    match (ended, write_error.get()) {
        (Some(Err(WatchError::Grade(error))), _) => Err(error.into()),
        (Some(Err(error)), _) => Err(CliError::failed(error)),
        (_, Some(error)) if error.kind() != io::ErrorKind::BrokenPipe => Err(CliError::Failed(
            format!("cannot write to standard output: {error}"),
        )),
        _ => Ok(Exit::Done),
    }
}

/// Returns the catalog of the exercises to watch, with only the tests that have been released.
fn select(course: &Course, named: &[ExerciseId], common: &Common) -> Result<Catalog, CliError> {
    let mut catalog = selection::catalog(course, named, common)?;

    let now = jiff::Timestamp::now();
    if let Some(note) = selection::retain_released_tests(&mut catalog, now, named, common)? {
        output::warn(&translate_stored(&note), common);
    }
    Ok(catalog)
}

/// Returns the canonical path of `dir`. Fails if it is not a folder.
fn canonical_folder(dir: &Path) -> Result<PathBuf, CliError> {
    match dir.canonicalize() {
        Ok(path) if path.is_dir() => Ok(path),
        _ => Err(CliError::Usage(tr!(
            "submission-is-no-folder",
            path = dir.display()
        ))),
    }
}

/// Prints `update` above the spinner. Scorecards, and failures that cost no points, are stored for
/// `explain`.
fn show_update(
    update: Update<'_>,
    log: &mut Log,
    status: &Status,
    common: &Common,
) -> io::Result<()> {
    match update {
        Update::Finished(id, card) => {
            if let Some(exercise) = card.exercise(id) {
                last_card::ungraded::forget(exercise, common);
            }
            last_card::save(&card.clone().for_audience(Audience::Student), common)
        }
        Update::Extensions { card, .. } => {
            last_card::save_practice(&card.clone().for_audience(Audience::Student), common)
        }
        Update::Waiting(overview) => {
            if let Some(failure) = log.ungraded_failure()
                && let Some(card) = log.shown_card()
                && let Some(exercise) = card.exercise(overview.current)
            {
                last_card::ungraded::save(exercise, overview.digest, failure, common);
            }
        }
        Update::Failed(error) => status.complain(error),
        _ => {}
    }

    let text = log.render(update, &report::for_stdout(Options::default()));
    status.set(log.status());
    if text.is_empty() {
        return Ok(());
    }
    status.print(&text)
}

/// Prints the hint. A hint that does not fit the screen is returned instead, for the pager.
fn show_hint(log: &mut Log, status: &Status) -> Option<String> {
    let options = report::for_stdout(Options::default());
    let hint = log.request_hint(&options);
    let answer = log.render_answer(&hint, &options);

    let (_, rows) = pager::screen_size();
    if answer.lines().count() >= rows {
        return Some(hint);
    }

    // If the terminal is gone, the next update reports that.
    let _ = status.print(&answer);
    None
}

/// Returns the replay of the failure on the screen, for the pager, or says that there is none.
fn replay(log: MutexGuard<'_, Log>, status: &Status, common: &Common) -> Option<String> {
    if let Some(text) = log.render_own_failure(&report::for_stdout(Options::default())) {
        return Some(text);
    }

    let replay = match tools::Replay::prepare(&log) {
        Ok(Some(replay)) => replay,
        Ok(None) => {
            print_answer(&tr!("replay-nothing"), &log, status);
            return None;
        }
        Err(error) => return Some(error.to_string()),
    };

    // Grading goes on during the replay, so the log must not stay locked.
    drop(log);
    status.set(Some(tr!("watch-replaying")));
    Some(replay.run(common).unwrap_or_else(|it| it.to_string()))
}

fn show_diagram(log: &Log, status: &Status, folder: &Path) {
    let answer = match log.render_diagram() {
        Some((page, anchor)) => {
            tools::open_diagram(&page, &anchor, folder).unwrap_or_else(|it| it.to_string())
        }
        None => tr!("watch-no-diagram"),
    };
    print_answer(&answer, log, status);
}

/// Prints one line in answer to a key.
fn print_answer(line: &str, log: &Log, status: &Status) {
    let answer = log.render_answer(&sanitize(line), &report::for_stdout(Options::default()));

    // If the terminal is gone, the next update reports that.
    let _ = status.print(&answer);
}

fn render_statement(log: &Log, course: &Course, catalog: &Catalog) -> Option<String> {
    let package = &catalog.packages[log.current()?];
    Some(super::catalog::render_statement(course, package))
}

/// Removes the hidden checks whose results are withheld until the due date. An exercise that has no
/// points without its hidden checks is removed too.
fn drop_withheld_checks(Catalog { packages, rules }: &mut Catalog, common: &Common) {
    let now = jiff::Timestamp::now();
    if packages
        .keys()
        .any(|id| rules.withheld_until(id, now).is_some())
    {
        output::warn(&tr!("withheld-watch"), common);
    }
    packages.retain(|id, package| {
        if rules.withheld_until(id, now).is_none() {
            return true;
        }
        let (Some(rubric), checks) = score::without_hidden(&package.rubric, &package.checks) else {
            return false;
        };
        package.rubric = rubric;
        package.checks = checks;
        let practised = &mut package.practice_checks;
        practised.retain(|check| check.id.kind().is_test());
        true
    });
}

/// The status line below the results, which says what is running. The line is shown only on a
/// terminal.
#[derive(Clone)]
struct Status {
    spinner: ProgressBar,
    /// The output that waits while the pager has the screen, or `None` if there is no pager.
    deferred: Arc<Mutex<Option<String>>>,
}

impl Status {
    fn new(common: &Common) -> Self {
        // The prefix has the progress of a kit's build.
        let style = ProgressStyle::with_template("{spinner} {msg}{prefix}");
        let spinner = ProgressBar::new_spinner().with_style(style.expect("the template is valid"));
        if common.quiet || common.verbose || !io::stdout().is_terminal() {
            spinner.set_draw_target(ProgressDrawTarget::hidden());
        }
        Self {
            spinner,
            deferred: Arc::default(),
        }
    }

    fn lock_deferred(&self) -> MutexGuard<'_, Option<String>> {
        self.deferred.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether a grading has printed something since the pager took the screen.
    fn has_deferred_output(&self) -> bool {
        let deferred = self.lock_deferred();
        deferred.as_ref().is_some_and(|text| !text.is_empty())
    }

    /// Lets `work` use the screen alone. Grading goes on, and its output is printed afterwards.
    fn defer_output(&self, work: impl FnOnce() -> io::Result<()>) -> io::Result<()> {
        *self.lock_deferred() = Some(String::new());
        self.set(None);
        let result = work();

        let mut deferred = self.lock_deferred();
        io::stdout().write_all(deferred.take().unwrap_or_default().as_bytes())?;
        result
    }

    /// Prints `text` above the status line.
    fn print(&self, text: &str) -> io::Result<()> {
        match &mut *self.lock_deferred() {
            Some(deferred) => deferred.push_str(text),
            None => self
                .spinner
                .suspend(|| io::stdout().write_all(text.as_bytes()))?,
        }
        Ok(())
    }

    /// Prints an error message above the status line.
    fn complain(&self, error: &str) {
        match &mut *self.lock_deferred() {
            Some(deferred) => deferred.push_str(&format!("error: {}\n", sanitize(error))),
            None => self.spinner.suspend(|| output::complain(error)),
        }
    }

    /// Shows `message` beside a spinner. `None` clears the line.
    fn set(&self, message: Option<String>) {
        let deferred = self.lock_deferred();
        let Some(message) = message.filter(|_| deferred.is_none()) else {
            return self.spinner.finish_and_clear();
        };
        let is_new = self.spinner.is_finished() || self.spinner.message().is_empty();
        self.spinner.set_message(message);
        if is_new {
            self.spinner.reset();
            self.spinner.enable_steady_tick(Duration::from_millis(120));
        }
    }
}

impl Observer for Status {
    fn on(&self, event: Event) {
        if let Event::KitCompiled { done, total, .. } = event {
            let count = tr!("kit-progress", done = done, total = total);
            self.spinner.set_prefix(format!(" ({count})"));
            return;
        }
        self.spinner.set_prefix("");

        let deferred = self.lock_deferred();
        if deferred.is_none() {
            self.spinner.suspend(|| progress::Lines.on(event));
        }
    }
}
