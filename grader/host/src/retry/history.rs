//! The runs of a list of steps, and the rule for when a step is settled.
//!
//! A step is one check or one compiler call. A step is settled when it needs no further run.

use moulinette_model::repetition::RepetitionCause as Cause;

/// The result of running a step once.
pub trait Run {
    /// Returns why the host may have caused the result, or `None` if the result is beyond doubt.
    fn doubt(&self) -> Option<Cause>;

    /// Returns whether this run and `other` failed in the same way.
    fn agrees_with(&self, other: &Self) -> bool;
}

/// A run that was in doubt, so that its step was repeated.
pub struct Discarded<R> {
    /// The result of the run, or `None` if the run was interrupted.
    pub run: Option<R>,
    /// The reason for the repetition.
    pub cause: Cause,
}

/// All runs of one step (a check or a compiler call) whose result is final.
pub struct Settled<R> {
    /// The last run.
    pub last: R,
    /// The earlier runs of the step, oldest first.
    pub earlier: Vec<Discarded<R>>,
}

/// The runs of one step so far.
struct Step<R> {
    /// The run that settled the step.
    accepted: Option<R>,
    /// The runs that were in doubt, oldest first.
    doubtful: Vec<Discarded<R>>,
}

impl<R: Run> Step<R> {
    fn is_settled(&self) -> bool {
        self.accepted.is_some()
    }

    /// Adds `run` to the runs of this step. The run settles the step if it is beyond doubt, or if
    /// it failed for an unknown cause in the same way as the previous run.
    fn add(&mut self, run: R) {
        match run.doubt() {
            None => self.accepted = Some(run),
            Some(Cause::Unknown) if self.has_just_failed_like(&run) => self.accepted = Some(run),
            Some(cause) => self.doubtful.push(Discarded {
                run: Some(run),
                cause,
            }),
        }
    }

    /// Returns whether the previous run failed in the same way as `run`, for an unknown cause.
    fn has_just_failed_like(&self, run: &R) -> bool {
        // The cause is still unknown only if the control passed after the previous run.
        let Some(Discarded {
            run: Some(previous),
            cause: Cause::Unknown,
        }) = self.doubtful.last()
        else {
            return false;
        };
        previous.agrees_with(run)
    }
}

/// The runs of all steps so far.
pub(super) struct History<R> {
    steps: Vec<Step<R>>,
}

impl<R: Run> History<R> {
    /// Creates the history of `count` steps that have not been run.
    pub(super) fn new(count: usize) -> Self {
        let mut steps = Vec::new();
        steps.resize_with(count, || Step {
            accepted: None,
            doubtful: Vec::new(),
        });
        Self { steps }
    }

    /// Calls `run_steps` with the positions of the steps that need another run, and records the
    /// results.
    ///
    /// If `run_steps` fails, records an interrupted run for each of these steps, and returns the
    /// error.
    pub(super) fn run_pending<E>(
        &mut self,
        run_steps: impl FnOnce(&[usize]) -> Result<Vec<R>, E>,
    ) -> Result<(), E> {
        let pending: Vec<usize> = (0..self.steps.len())
            .filter(|&position| !self.steps[position].is_settled())
            .collect();

        match run_steps(&pending) {
            Ok(runs) => {
                for (position, run) in pending.into_iter().zip(runs) {
                    self.steps[position].add(run);
                }
                Ok(())
            }
            Err(error) => {
                for position in pending {
                    self.steps[position].doubtful.push(Discarded {
                        run: None,
                        cause: Cause::Interrupted,
                    });
                }
                Err(error)
            }
        }
    }

    /// Returns whether every step is settled.
    pub(super) fn is_settled(&self) -> bool {
        self.steps.iter().all(Step::is_settled)
    }

    /// Returns whether the grader observed trouble on the host during a run of an unsettled step.
    pub(super) fn has_seen_trouble(&self) -> bool {
        let pending = self.steps.iter().filter(|step| !step.is_settled());
        let mut doubtful = pending.flat_map(|step| &step.doubtful);
        doubtful.any(|discarded| discarded.cause != Cause::Unknown)
    }

    /// Records that the control has failed. For each unsettled step whose latest run failed for an
    /// unknown cause, the host then counts as the cause.
    pub(super) fn blame_host(&mut self) {
        for step in self.steps.iter_mut().filter(|step| !step.is_settled()) {
            if let Some(last) = step.doubtful.last_mut()
                && last.cause == Cause::Unknown
            {
                last.cause = Cause::ControlFailed;
            }
        }
    }

    /// Returns the runs of each step. A step that is still in doubt is settled with its last run.
    ///
    /// # Panics
    ///
    /// Panics if the last run of a step was interrupted.
    pub(super) fn finish(self) -> Vec<Settled<R>> {
        let mut settled = Vec::new();
        for mut step in self.steps {
            let last = step.accepted.or_else(|| step.doubtful.pop()?.run);
            settled.push(Settled {
                last: last.expect("the last run of every step has a result"),
                earlier: step.doubtful,
            });
        }
        settled
    }
}
