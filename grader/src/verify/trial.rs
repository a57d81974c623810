//! Things to examine and what must come of them: references, templates, mutants, samples.
//!
//! Each is examined in two parts. Budgets come first, with no more at work than there are cores: beside too many others a measurement
//! stays undecided. Then come the other checks. Only mutants that are compiled with others do not wait for that, and run many at a time: they do little
//! more than wait for what a mistake keeps from happening.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;

use super::family::{Family, Member};
use crate::course::catalog::Package;
use crate::examine::{ExamineError, Examiner, Scope};
use crate::host::job_slots::JobSlots;
use crate::model::ids::{CheckId, CheckKind};
use crate::model::run_results::RunResults;
use crate::model::verdict::Verdict;
use crate::progress::Event;
use crate::run::result_cache::ResultCache;
use crate::submission::load::Sources;

/// How many mutants a core has at a time where nothing is measured: some take many seconds, and the others shall not stand behind them.
const CROWD: usize = 5;

/// Says what is wrong with some evidence; nothing if it is as it must be.
pub(super) type Opinion<'p> = Box<dyn Fn(&RunResults) -> Vec<String> + Send + Sync + 'p>;

/// One thing to examine and what must come of it.
pub(super) struct VerifyCase<'p> {
    /// Where it is from, for complaints.
    pub place: String,
    /// Its sources; findings instead if intake refuses it.
    pub sources: Sources,
    /// What to run.
    pub scope: Scope,
    /// Whether it should compile. What should not is built on its own.
    pub compiles: bool,
    /// Judges the evidence: complaints, none if all is well.
    pub judge: Opinion<'p>,
}

/// What came of a trial.
pub(super) struct Outcome {
    /// What is wrong.
    pub found: Vec<String>,
    /// Whether a memory knew it.
    pub is_known: bool,
}

/// The two parts of what is to be run, each as far as there is one.
#[derive(Debug, PartialEq, Eq)]
struct Parts {
    /// The budgets.
    measured: Option<Scope>,
    /// The other checks.
    checked: Option<Scope>,
}

impl Parts {
    fn of(scope: &Scope, package: &Package) -> Self {
        let is_budget = |id: &CheckId| id.kind() == CheckKind::Budget;
        let all = package.checks.iter().map(|check| &check.id);
        let only = |ids: Vec<&CheckId>, scope: fn(Vec<CheckId>) -> Scope| {
            (!ids.is_empty()).then(|| scope(ids.into_iter().cloned().collect()))
        };
        let (measured, checked) = match scope {
            Scope::All => (all.filter(|id| is_budget(id)).collect(), Some(Scope::Unmeasured)),
            Scope::Unmeasured => (Vec::new(), Some(Scope::Unmeasured)),
            Scope::Only(ids) | Scope::UntilLost(ids) => {
                let (budgets, others) = ids.iter().partition(|id| is_budget(id));
                let kind = if matches!(scope, Scope::Only(_)) {
                    Scope::Only
                } else {
                    Scope::UntilLost
                };
                (budgets, only(others, kind))
            }
        };
        Self {
            measured: only(measured, Scope::Only),
            checked,
        }
    }

    /// The checks to run, if it is a mutant that may be built with others.
    fn few(&self) -> Option<&[CheckId]> {
        match &self.checked {
            Some(Scope::Only(ids) | Scope::UntilLost(ids)) => Some(ids),
            _ => None,
        }
    }
}

/// What is known of a trial so far. Its parts end in any order.
#[derive(Default)]
struct Known {
    measured: Option<RunResults>,
    checked: Option<RunResults>,
}

impl Known {
    /// The evidence, if all parts are known. What became of the checks decides whether there is anything to measure.
    fn of(&self, parts: &Parts) -> Option<RunResults> {
        let lacks = |part: &Option<Scope>, known: &Option<RunResults>| part.is_some() && known.is_none();
        if lacks(&parts.measured, &self.measured) || lacks(&parts.checked, &self.checked) {
            return None;
        }
        match (self.checked.clone(), self.measured.clone()) {
            (Some(RunResults::Examined { mut checks, findings }), Some(RunResults::Examined { checks: more, .. })) => {
                checks.extend(more);
                Some(RunResults::Examined { checks, findings })
            }
            (checked, measured) => checked.or(measured),
        }
    }
}

/// Examines trials, `jobs` at a time, and judges each. What a memory knows is judged again, since rubrics and expectations change.
pub(super) fn run(
    examiner: &Examiner<'_>,
    package: &Package,
    trials: &[VerifyCase<'_>],
    memory: Option<&ResultCache>,
    jobs: usize,
) -> Result<Vec<Outcome>, ExamineError> {
    let reference = crate::build::reference::sources(examiner, package);
    let parts: Vec<Parts> = trials.iter().map(|trial| Parts::of(&trial.scope, package)).collect();
    let mut round = Round {
        examiner,
        package,
        trials,
        memory,
        parts: &parts,
        families: Vec::new(),
        known: trials.iter().map(|_| Mutex::default()).collect(),
        outcomes: Mutex::default(),
    };
    let mut new = round.recall();
    let members = new.iter().filter_map(|&at| round.member(at)).collect();
    round.families = Family::of(examiner, package, &reference, members);
    // The reference comes last: its program is built meanwhile, with those of its mutants.
    if new.first() == Some(&0) {
        new.rotate_left(1);
    }
    let (waiting, others): (Vec<usize>, Vec<usize>) = new.iter().partition(|&&at| round.waits(at));
    let (budgets, waiting, others) = (&Tasks::of(new), &Tasks::of(waiting), &Tasks::of(others));
    let round = &round;
    thread::scope(|scope| {
        scope.spawn(|| round.families.iter().for_each(Family::prepare));
        for _ in 0..jobs * CROWD {
            scope.spawn(|| waiting.each(|at| round.check(at)));
        }
        let work = move || {
            budgets.each(|at| round.measure(at));
            scope.spawn(move || others.each(|at| round.check(at)));
        };
        let measuring: Vec<_> = (0..jobs).map(|_| scope.spawn(work)).collect();
        for thread in measuring {
            thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic));
        }
        // Where nobody measures any more, one more than there are cores may work, since some wait.
        others.each(|at| round.check(at));
    });
    std::mem::take(&mut *lock(&round.outcomes)).into_values().collect()
}

fn lock<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Trials that threads take one after the other.
struct Tasks {
    trials: Vec<usize>,
    next: AtomicUsize,
}

impl Tasks {
    fn of(trials: impl IntoIterator<Item = usize>) -> Self {
        Self {
            trials: trials.into_iter().collect(),
            next: AtomicUsize::new(0),
        }
    }

    fn next(&self) -> Option<usize> {
        self.trials.get(self.next.fetch_add(1, Ordering::Relaxed)).copied()
    }

    /// Works on all that no other thread takes.
    fn each(&self, work: impl Fn(usize)) {
        std::iter::from_fn(|| self.next()).for_each(work);
    }
}

/// All trials of one exercise, by their numbers, and what came of them.
struct Round<'r, 't> {
    examiner: &'r Examiner<'r>,
    package: &'r Package,
    trials: &'r [VerifyCase<'t>],
    memory: Option<&'r ResultCache>,
    parts: &'r [Parts],
    families: Vec<Family<'r>>,
    known: Vec<Mutex<Known>>,
    outcomes: Mutex<BTreeMap<usize, Result<Outcome, ExamineError>>>,
}

impl<'r, 't> Round<'r, 't> {
    /// Judges the trials that a memory knows; the others.
    fn recall(&self) -> Vec<usize> {
        let mut new = Vec::new();
        for (at, trial) in self.trials.iter().enumerate() {
            let recalled = (self.examiner).recall(self.memory, self.package, trial.sources.digest(), &trial.scope);
            match recalled {
                Some(evidence) => self.conclude(at, Ok(evidence), true),
                None => new.push(at),
            }
        }
        new
    }

    /// The trial as a part of a program of many.
    fn member(&self, at: usize) -> Option<Member<'r>> {
        let (trial, parts): (&'r VerifyCase<'t>, &'r Parts) = (&self.trials[at], &self.parts[at]);
        (trial.compiles && parts.checked.is_some()).then(|| Member {
            number: at,
            sources: &trial.sources,
            checks: parts.few(),
        })
    }

    /// Whether it is a mutant that is built with others: it needs next to no core, and waits for what its mistake keeps from happening.
    fn waits(&self, at: usize) -> bool {
        self.parts[at].few().is_some() && self.family(at).is_some()
    }

    /// Runs the budgets of a trial, if it has any.
    fn measure(&self, at: usize) {
        if let Some(scope) = &self.parts[at].measured {
            let sources = self.trials[at].sources.clone();
            let part = self.examiner.examine(self.package, sources, scope);
            self.learn(at, part, |known, part| known.measured = Some(part));
        }
    }

    /// Runs the other checks of a trial, if it has any.
    fn check(&self, at: usize) {
        if let Some(scope) = &self.parts[at].checked {
            self.learn(at, self.checked(at, scope), |known, part| known.checked = Some(part));
        }
    }

    /// A part of a trial came to an end.
    fn learn(&self, at: usize, part: Result<RunResults, ExamineError>, note: impl FnOnce(&mut Known, RunResults)) {
        let evidence = part.map(|part| {
            let mut known = lock(&self.known[at]);
            note(&mut known, part);
            known.of(&self.parts[at])
        });
        let Some(evidence) = evidence.transpose() else {
            return;
        };
        if let Ok(evidence) = &evidence {
            let VerifyCase { sources, scope, .. } = &self.trials[at];
            (self.examiner).keep(self.memory, self.package, sources.digest(), scope, evidence);
        }
        self.conclude(at, evidence, false);
    }

    /// Judges a trial.
    fn conclude(&self, at: usize, evidence: Result<RunResults, ExamineError>, is_known: bool) {
        let outcome = evidence.map(|evidence| Outcome {
            found: (self.trials[at].judge)(&evidence),
            is_known,
        });
        let mut outcomes = lock(&self.outcomes);
        outcomes.insert(at, outcome);
        self.examiner.observer.on(Event::Examined {
            exercise: self.package.exercise.id.clone(),
            done: outcomes.len(),
            total: self.trials.len(),
        });
    }

    fn checked(&self, at: usize, scope: &Scope) -> Result<RunResults, ExamineError> {
        let cores = JobSlots::unlimited();
        let examiner = Examiner {
            cores: &cores,
            ..*self.examiner
        };
        match self.as_version(&examiner, at, scope)? {
            Some(evidence) => Ok(evidence),
            None => examiner.examine(self.package, self.trials[at].sources.clone(), scope),
        }
    }

    /// What the checks say of a trial as a part of its family's program. Nothing if it has to be built on its own.
    fn as_version(
        &self,
        examiner: &Examiner<'_>,
        at: usize,
        scope: &Scope,
    ) -> Result<Option<RunResults>, ExamineError> {
        let Some(family) = self.family(at) else {
            return Ok(None);
        };
        // Of a mutant only checks are asked.
        let findings = if self.parts[at].few().is_some() {
            Vec::new()
        } else {
            match examiner.inspect(self.package, self.trials[at].sources.clone())? {
                Ok(findings) => findings,
                Err(evidence) => return Ok(Some(evidence)),
            }
        };
        let Some(program) = family.program(at) else {
            return Ok(None);
        };
        let checks = examiner.examine_version(self.package, program, at, scope)?;
        // What a check lacks here may be the doing of another member.
        let is_complete = checks.iter().all(|check| check.verdict != Verdict::NotCompiled);
        Ok(is_complete.then_some(RunResults::Examined { checks, findings }))
    }

    fn family(&self, at: usize) -> Option<&Family<'r>> {
        self.families.iter().find(|family| family.has(at))
    }
}
