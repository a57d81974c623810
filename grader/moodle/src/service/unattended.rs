//! Repeats rounds, and takes in new classes, applied changes and a new token between them.

use std::mem;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use super::Service;
use crate::SyncError;
use crate::exchange::{Depth, Exchange};
use crate::schedule::Schedule;
use moulinette_cohort::class::{folder, synced};
use moulinette_cohort::decisions::marking::FileTimes;

/// A class that is being served.
struct Served<'a> {
    dir: PathBuf,
    /// `None` until the assignment has been found in Moodle.
    exchange: Option<Exchange<'a>>,
    schedule: Schedule,
    /// The times of the class's files after the last round, which show changes by other commands.
    file_times: FileTimes,
    /// The present fault, as it was logged.
    fault: Option<SyncError>,
}

/// The state of an unattended run.
#[derive(Default)]
struct Run<'a> {
    interval: Duration,
    /// The class directories that the folder had at the last look.
    listed: Option<Vec<PathBuf>>,
    classes: Vec<Served<'a>>,
    /// The reason that was logged why the token's file cannot be used.
    token_problem: Option<String>,
    /// Whether the log has said that Moodle rejects the present token.
    has_asked_for_token: bool,
}

impl<'a> Service<'a> {
    /// Asks Moodle for news at this `interval`, until the user stops the process.
    ///
    /// # Errors
    ///
    /// Fails if Moodle rejects a token from the environment. A run for a single class also fails
    /// if the instructor must act, or if a fault lasts for hours.
    pub fn run_every(&mut self, interval: Duration) -> Result<(), SyncError> {
        let mut run = Run {
            interval,
            ..Run::default()
        };

        loop {
            let start = Instant::now();
            self.log_course_edits();
            self.renew_token(&mut run);
            self.follow_folder(&mut run)?;
            self.serve_all(&mut run)?;
            if let Err(error) = self.host.finish_round() {
                self.log_lines(&error.to_string());
            }

            let elapsed = start.elapsed() + interval;
            for class in &mut run.classes {
                class.schedule.advance(elapsed);
            }
            if self.is_stopped() || self.host.sleep(interval).is_err() {
                return Ok(());
            }
        }
    }

    /// Connects all classes anew if the token's file has another token.
    fn renew_token(&mut self, run: &mut Run<'a>) {
        let logged = run.token_problem.take();
        match self.token.find_successor(&self.address) {
            Ok(None) => {}
            Ok(Some(token)) => {
                (self.log)("took the new token from its file");
                self.token = token;
                run.has_asked_for_token = false;
                for class in &mut run.classes {
                    class.exchange = None;
                    class.schedule.request_full_read();
                }
            }
            Err(error) => {
                let problem = format!("keeping the earlier token: {error}");
                if logged.as_ref() != Some(&problem) {
                    self.log_lines(&problem);
                }
                run.token_problem = Some(problem);
            }
        }
    }

    /// Begins to serve the classes that were added, and forgets the classes that are gone.
    fn follow_folder(&self, run: &mut Run<'a>) -> Result<(), SyncError> {
        let listed = Some(folder::list_classes(&self.dir)?);
        if run.listed == listed {
            return Ok(());
        }
        run.listed = listed;

        let dirs = self.list_classes()?;
        run.classes.retain(|class| dirs.contains(&class.dir));
        for dir in dirs {
            if run.classes.iter().any(|class| class.dir == dir) {
                continue;
            }

            // Students wait for the latest assignment, so it comes first.
            let class = Served {
                exchange: None,
                schedule: Schedule::new(run.interval),
                file_times: FileTimes::read(&dir),
                fault: None,
                dir,
            };
            run.classes.insert(0, class);
        }
        Ok(())
    }

    /// Makes a round for each class that has news, or is due to be read in full.
    fn serve_all(&self, run: &mut Run<'a>) -> Result<(), SyncError> {
        for class in &mut run.classes {
            if FileTimes::read(&class.dir) != class.file_times {
                class.schedule.request_full_read();
            }
        }

        let healthy = run.classes.iter_mut().filter(|class| class.fault.is_none());
        let quiet = Exchange::find_quiet(healthy.filter_map(|it| it.exchange.as_mut()).collect());

        // Reading a whole term takes minutes, so the full reads are spread over several polls.
        let mut time_for_full_reads = run.interval;
        for class in &mut run.classes {
            let depth = if time_for_full_reads.is_zero() {
                Depth::News
            } else {
                class.schedule.next_depth()
            };
            let is_idle = depth == Depth::News && quiet.contains(&class.dir);
            if is_idle || class.schedule.is_paused() || synced::is_busy(&class.dir) {
                continue;
            }

            let start = Instant::now();
            let result = self.serve(class, depth);
            if depth == Depth::Everything {
                time_for_full_reads = time_for_full_reads.saturating_sub(start.elapsed());
            }
            class.file_times = FileTimes::read(&class.dir);

            if self.is_stopped() {
                break;
            }
            match result {
                Ok(()) => run.has_asked_for_token = false,
                Err(error @ SyncError::InvalidToken { .. }) => {
                    if !self.token.is_renewable() {
                        return Err(error);
                    }

                    // All classes share the token, so the log asks once.
                    if !run.has_asked_for_token {
                        self.log_lines(&error.to_string());
                        run.has_asked_for_token = true;
                    }
                    class.exchange = None;
                    class.fault = Some(error);
                    class.schedule.fail_round();
                }
                Err(error) => self.pause_after(error, class)?,
            }
        }
        Ok(())
    }

    /// Logs each line by itself. The log escapes line breaks, which would spoil commands in `text`.
    fn log_lines(&self, text: &str) {
        for line in text.lines().filter(|line| !line.is_empty()) {
            (self.log)(line);
        }
    }

    fn serve(&self, class: &mut Served<'a>, depth: Depth) -> Result<(), SyncError> {
        let exchange = match &mut class.exchange {
            Some(exchange) => exchange,
            None => class.exchange.insert(self.connect(&class.dir)?),
        };
        exchange.takes_turns = true;
        exchange.run_round(depth)?;

        let has_unfinished_work = exchange.fault.is_some() || exchange.is_outdated;
        class.schedule.finish_round(depth, has_unfinished_work);
        if class.fault.take().is_some() {
            self.log_of(&class.dir)("the fault is over");
        }
        Ok(())
    }

    /// Logs `error` and pauses `class`. Returns the error if it ends the run.
    fn pause_after(&self, error: SyncError, class: &mut Served<'a>) -> Result<(), SyncError> {
        let goes_on = self.is_folder() || (error.may_pass() && !class.schedule.has_lasting_fault());
        if !goes_on {
            return Err(error);
        }

        // The remedy may be another address.
        if !error.may_pass() {
            class.exchange = None;
        }

        if !class
            .fault
            .as_ref()
            .is_some_and(|logged| is_same_fault(logged, &error))
        {
            self.log_of(&class.dir)(&format!("{error}; trying again"));
        }
        class.fault = Some(error);
        class.schedule.fail_round();
        Ok(())
    }
}

/// Returns whether `error` tells nothing beyond `logged`. The text of an outage varies by request.
fn is_same_fault(logged: &SyncError, error: &SyncError) -> bool {
    let is_same_kind = mem::discriminant(logged) == mem::discriminant(error);
    is_same_kind && (error.may_pass() || logged.to_string() == error.to_string())
}
