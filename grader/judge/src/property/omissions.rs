//! Leaves the steps of functions that cannot run out of a check's scripts.
//!
//! The grader has found the functions whose whole body is a placeholder. A step that does not
//! compile, or that ends the process, is left out once a script has met that step.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use runner::Protocol;

use super::{PropertyRunner, Verdict};
use crate::calls::Value;
use crate::wire::{CheckNeeds, Operation};

#[cfg(test)]
mod tests;

/// The facts that decide whether a step can run.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct StepKind {
    name: &'static str,
    /// The indices of the functions that the step calls.
    called: Vec<usize>,
}

/// An unwritten function that keeps a step from running.
struct Unwritten {
    /// The message for the student.
    reason: String,
    /// Whether the check needs the function.
    is_needed: bool,
}

/// The steps that one run of a check leaves out.
#[derive(Default)]
pub(super) struct Omissions {
    functions: Vec<Operation>,
    /// The kinds of step that do not compile or that end the process, each with the reason.
    unavailable: RefCell<BTreeMap<StepKind, String>>,
    /// The reason why the first step was left out, if any step was.
    first_reason: RefCell<Option<String>>,
    /// The reason why the check cannot go on, if a needed function is unwritten.
    unmet_need: RefCell<Option<String>>,
    /// The needed functions of the steps that were left out.
    omitted_needs: RefCell<BTreeSet<usize>>,
    /// The needed functions that a passed script has called.
    tested_needs: RefCell<BTreeSet<usize>>,
}

impl Omissions {
    /// Returns `script` without the steps that call an unwritten function, and records those steps.
    pub(super) fn shorten<L: Protocol>(&self, mut script: Vec<L::Step>) -> Vec<L::Step> {
        script.retain(|step| self.keep::<L>(step));
        script
    }

    /// Decides whether `step` stays in its script, and records the decision.
    pub(super) fn keep<L: Protocol>(&self, step: &L::Step) -> bool {
        if self.is_all_written() {
            return true;
        }

        let kind = self.classify::<L>(step);
        let Some(Unwritten { reason, is_needed }) = self.find_unwritten(&kind) else {
            return true;
        };

        let called = kind.called.iter().copied();
        let needs = called.filter(|&index| self.functions[index].is_needed);
        self.omitted_needs.borrow_mut().extend(needs);
        if is_needed {
            self.unmet_need.borrow_mut().get_or_insert(reason.clone());
        }
        self.first_reason.borrow_mut().get_or_insert(reason);
        false
    }

    /// Returns whether `step` calls no unwritten function. Records nothing.
    pub(super) fn can_run<L: Protocol>(&self, step: &L::Step) -> bool {
        self.is_all_written() || self.find_unwritten(&self.classify::<L>(step)).is_none()
    }

    /// Returns the check's verdict, if a script has needed an unwritten function.
    pub(super) fn unmet_need(&self) -> Option<Verdict> {
        self.unmet_need.borrow().clone().map(Verdict::Unwritten)
    }

    /// Returns whether any step was left out so far.
    pub(super) fn has_omitted(&self) -> bool {
        self.first_reason.borrow().is_some()
    }

    /// Returns whether `step` calls a function that the exercise lists with its steps.
    pub(super) fn is_listed<L: Protocol>(&self, step: &L::Step) -> bool {
        !self.classify::<L>(step).called.is_empty()
    }

    /// Returns whether `step` calls listed functions, and the check needs none of these functions.
    pub(super) fn is_unneeded<L: Protocol>(&self, step: &L::Step) -> bool {
        let called = self.classify::<L>(step).called;
        !called.is_empty() && !called.iter().any(|&index| self.functions[index].is_needed)
    }

    /// Leaves all steps of the same kind as `step` out of later scripts.
    pub(super) fn omit_kind_of<L: Protocol>(&self, step: &L::Step, reason: String) {
        let kind = self.classify::<L>(step);
        self.unavailable.borrow_mut().insert(kind, reason);
    }

    /// Records that the submission has passed `script`.
    pub(super) fn record_pass<L: Protocol>(&self, script: &[L::Step]) {
        let mut tested = self.tested_needs.borrow_mut();
        for (index, function) in self.functions.iter().enumerate() {
            let is_untested_need = function.is_needed && !tested.contains(&index);
            if is_untested_need && script.iter().any(|step| calls::<L>(step, function)) {
                tested.insert(index);
            }
        }
    }

    /// Returns whether a needed function went untested, because each of its steps also calls an
    /// unwritten function.
    fn has_untested_need(&self) -> bool {
        !self
            .omitted_needs
            .borrow()
            .is_subset(&self.tested_needs.borrow())
    }

    fn is_all_written(&self) -> bool {
        self.unavailable.borrow().is_empty() && !self.functions.iter().any(|it| it.is_placeholder)
    }

    fn classify<L: Protocol>(&self, step: &L::Step) -> StepKind {
        let mut called = Vec::new();
        for (index, function) in self.functions.iter().enumerate() {
            if calls::<L>(step, function) {
                called.push(index);
            }
        }
        StepKind {
            name: L::name(step),
            called,
        }
    }

    /// Returns the function that steps of this `kind` lack, or `None` if the steps can run.
    fn find_unwritten(&self, kind: &StepKind) -> Option<Unwritten> {
        let mut called = kind.called.iter().map(|&index| &self.functions[index]);

        let mut placeholders = called.clone().filter(|it| it.is_placeholder);
        let needed_placeholder = placeholders.clone().find(|it| it.is_needed);
        if let Some(function) = needed_placeholder.or(placeholders.next()) {
            return Some(Unwritten {
                reason: format!("`{}` is not written yet", function.name),
                is_needed: function.is_needed,
            });
        }

        // Any of the called functions may be the absent function.
        Some(Unwritten {
            reason: self.unavailable.borrow().get(kind)?.clone(),
            is_needed: called.all(|it| it.is_needed),
        })
    }
}

fn calls<L: Protocol>(step: &L::Step, function: &Operation) -> bool {
    function.steps.iter().any(|it| is_match::<L>(it, step))
}

/// Returns whether `step` matches `pattern`, which is an element of [`Operation::steps`].
fn is_match<L: Protocol>(pattern: &str, step: &L::Step) -> bool {
    let (name, variant) = match pattern.split_once(':') {
        Some((name, variant)) => (name, Some(variant)),
        None => (pattern, None),
    };
    let has_name = match name.strip_suffix('*') {
        Some(prefix) => L::name(step).starts_with(prefix),
        None => L::name(step) == name,
    };

    has_name && variant.is_none_or(|variant| has_variant(&Value::of(step), variant))
}

/// Returns whether a value inside `value`, at any depth, is the enum variant with this `name`.
fn has_variant(value: &Value, name: &str) -> bool {
    value.children().iter().any(|child| {
        matches!(child, Value::Record(found, _) if *found == name) || has_variant(child, name)
    })
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Runs a hidden check on work that may be unfinished. `needs` says which calls the check can
    /// do without.
    pub(crate) fn run_with_needs(
        &mut self,
        check: impl FnOnce(&mut Self) -> Verdict,
        needs: CheckNeeds,
    ) -> Verdict {
        self.drops.tests_invariant = needs.tests_invariant;
        self.omissions = Rc::new(Omissions {
            functions: needs.operations,
            ..Omissions::default()
        });
        self.run_check(|runner| runner.require_observation(check))
    }

    /// Runs `part`, which is a check or a part of a check. If steps were left out or dropped, `part`
    /// passes only if one of its scripts has still observed the submission.
    pub(super) fn require_observation(
        &mut self,
        part: impl FnOnce(&mut Self) -> Verdict,
    ) -> Verdict {
        self.has_observed = false;
        let verdict = part(self);

        // A replay runs only its stored script.
        if verdict != Verdict::Passed || self.replaying.is_some() {
            return verdict;
        }
        if let Some(verdict) = self.omissions.unmet_need() {
            return verdict;
        }

        let has_judged = self.has_observed || self.undecided.is_some();
        if !has_judged && let Some(verdict) = self.report_dropped_call() {
            return verdict;
        }

        let has_run_enough = has_judged && !self.omissions.has_untested_need();
        match self.omissions.first_reason.borrow().clone() {
            Some(reason) if !has_run_enough => Verdict::Unwritten(reason),
            _ => Verdict::Passed,
        }
    }
}
