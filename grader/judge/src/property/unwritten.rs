//! Leaves the steps of unwritten side functions out of a check's scripts.
//!
//! The grader finds the placeholders in the submission's source. The compiler has found the absent
//! functions, and their steps answer that they are unavailable. After such an answer the check
//! starts again, so all scripts behind a verdict lack the same steps. A panic never makes a function
//! unwritten.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use runner::Protocol;

use super::failure::{Failure, Fault};
use super::{Property, PropertyRunner, Verdict};
use crate::subject::Transcript;
use crate::wire::SideFunction;

#[cfg(test)]
mod tests;

/// The facts that decide whether a step can run.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct StepKind {
    name: &'static str,
    /// The indices of the side functions that the step calls.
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
    functions: Vec<SideFunction>,
    /// The steps that do not compile, with the compiler's messages.
    unavailable: BTreeMap<StepKind, String>,
    /// A further step that has turned out not to compile.
    newly_unavailable: RefCell<Option<(StepKind, String)>>,
    /// The reason why the first step was left out, if any step was.
    first_reason: RefCell<Option<String>>,
    /// The reason why the check cannot go on, if a needed function is unwritten.
    unmet_need: RefCell<Option<String>>,
    /// The needed functions of the steps that were left out.
    omitted_needs: RefCell<BTreeSet<usize>>,
    /// The needed functions of the steps that were kept.
    kept_needs: RefCell<BTreeSet<usize>>,
    /// Whether a script has passed in which a step returned a value.
    has_observed: Cell<bool>,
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
        let called = kind.called.iter().copied();
        let needs = called.filter(|&index| self.functions[index].is_needed);
        let Some(Unwritten { reason, is_needed }) = self.find_unwritten(&kind) else {
            self.kept_needs.borrow_mut().extend(needs);
            return true;
        };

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

    /// Records that the script of `transcript` has passed.
    pub(super) fn record_pass<L: Protocol>(&self, transcript: &Transcript<L::Response>) {
        let has_value = |answer| !crate::counterexample::show::<L>(answer).is_empty();
        if !self.has_observed.get() && transcript.answers.iter().any(has_value) {
            self.has_observed.set(true);
        }
    }

    /// Records the `fault` of `script`, if a step of a side function does not compile.
    pub(super) fn record_fault<L: Protocol>(&self, script: &[L::Step], fault: &Fault) {
        let Fault::Missing { step, message } = fault else {
            return;
        };
        let Some(step) = script.get(*step) else {
            return;
        };

        let kind = self.classify::<L>(step);
        if !kind.called.is_empty() && !self.unavailable.contains_key(&kind) {
            self.newly_unavailable
                .replace(Some((kind, message.clone())));
        }
    }

    fn is_all_written(&self) -> bool {
        self.unavailable.is_empty() && !self.functions.iter().any(|it| it.is_placeholder)
    }

    fn classify<L: Protocol>(&self, step: &L::Step) -> StepKind {
        let mut called = Vec::new();
        for (index, function) in self.functions.iter().enumerate() {
            if function.steps.iter().any(|it| is_match::<L>(it, step)) {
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
            reason: self.unavailable.get(kind)?.clone(),
            is_needed: called.all(|it| it.is_needed),
        })
    }

    /// Returns the verdict of a check in which no script has failed. Such a check passes unless too
    /// little was left to run.
    fn confirm_pass(&self) -> Verdict {
        if let Some(verdict) = self.unmet_need() {
            return verdict;
        }

        // A needed function goes untested if each of its steps also calls an unwritten function.
        let kept_needs = self.kept_needs.borrow();
        let has_tested_its_needs = self.omitted_needs.borrow().is_subset(&kept_needs);
        let has_run_enough = has_tested_its_needs && self.has_observed.get();
        match self.first_reason.borrow().clone() {
            Some(reason) if !has_run_enough => Verdict::Unwritten(reason),
            _ => Verdict::Passed,
        }
    }
}

/// Returns whether `step` matches `pattern`, which is an element of [`SideFunction::steps`].
fn is_match<L: Protocol>(pattern: &str, step: &L::Step) -> bool {
    let (name, variant) = match pattern.split_once(':') {
        Some((name, variant)) => (name, Some(variant)),
        None => (pattern, None),
    };
    let has_name = match name.strip_suffix('*') {
        Some(prefix) => L::name(step).starts_with(prefix),
        None => L::name(step) == name,
    };

    let has_variant = |variant| {
        let text = format!("{step:?}");
        let mut words = text.split(|it: char| !it.is_alphanumeric() && it != '_');
        words.any(|word| word == variant)
    };
    has_name && variant.is_none_or(has_variant)
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Runs a hidden check without the steps of the unwritten functions among `functions`.
    pub(crate) fn run_without_unwritten(
        &mut self,
        check: impl Fn(&mut Self) -> Verdict,
        functions: &[SideFunction],
    ) -> Verdict {
        let mut unavailable = BTreeMap::new();
        loop {
            self.omissions = Rc::new(Omissions {
                functions: functions.to_vec(),
                unavailable: unavailable.clone(),
                ..Omissions::default()
            });
            let verdict = self.require_observation(|runner| runner.run_check(&check));

            let Some((kind, message)) = self.omissions.newly_unavailable.take() else {
                return verdict;
            };
            unavailable.insert(kind, message);
            self.restart();
        }
    }

    /// Runs `part`, which is a check or a part of a check. If steps were left out, `part` passes only
    /// if one of its scripts has still observed the submission.
    pub(super) fn require_observation(
        &mut self,
        part: impl FnOnce(&mut Self) -> Verdict,
    ) -> Verdict {
        self.omissions.has_observed.set(false);
        let verdict = part(self);

        // A replay runs only its stored script.
        if verdict == Verdict::Passed && self.replaying.is_none() {
            return self.omissions.confirm_pass();
        }
        verdict
    }

    /// Returns whether `failure` proves nothing, because steps were left out and the reference fails
    /// the remaining script too.
    pub(super) fn is_caused_by_omission(
        &mut self,
        failure: &Failure<L>,
        property: Property<'_, L>,
    ) -> bool {
        // The reference runs without a time limit, so it must not get a script that has hung.
        let can_compare = matches!(
            failure.fault,
            Fault::Violation(_) | Fault::Panicked { .. } | Fault::Internal(_)
        );
        self.omissions.has_omitted()
            && can_compare
            && self.reference_fails(&failure.script, property)
    }
}
