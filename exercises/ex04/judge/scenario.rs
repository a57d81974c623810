//! Builds fixed scripts for a single member, with expectations attached to their steps.

use std::mem::discriminant;

use ex04_protocol::{Action, Config, Peer, Response, Script, Step, Update, name, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use runner::Protocol;

use crate::judge::messages::{actions, alive, entry_of, show_actions};
use crate::judge::timers::with_optional_timers;

/// Checks the response to the step with the given index.
type CheckResponse = Box<dyn Fn(usize, &Response) -> Result<(), Violation>>;

/// A script that is not shrunk, because each expectation depends on all earlier steps.
#[derive(Default)]
pub struct Scenario {
    steps: Vec<Step>,
    /// For each step, the check of its response, if the response matters.
    checks: Vec<Option<CheckResponse>>,
}

/// Runs scenarios until one fails.
pub fn play(property: &mut PropertyRunner<Script>, scenarios: Vec<Scenario>) -> Verdict {
    for scenario in &scenarios {
        let verdict = property.every(shrink::never([&scenario.steps]), |case| scenario.check_responses(case));
        if verdict != Verdict::Passed {
            return verdict;
        }
    }
    Verdict::Passed
}

impl Scenario {
    /// Starts with a member that knows p1 to p`peers`.
    pub fn with_peers(peers: Peer) -> Self {
        Self::configured(peers, |_| ())
    }

    /// Like [`Self::with_peers`], with a `change` to the default configuration.
    pub fn configured(peers: Peer, change: impl FnOnce(&mut Config)) -> Self {
        let mut config = Config::default();
        change(&mut config);

        Self::default().then([configure(config), sync(alive(1..=peers))])
    }

    /// Like [`Self::with_peers`], for a scenario that waits for a timeout.
    pub fn with_short_interval(peers: Peer) -> Self {
        Self::configured(peers, |config| *config = config.with_short_interval())
    }

    /// Like [`Self::configured`], for a scenario that can do without `handle_timer`.
    pub fn with_optional_timers(peers: Peer, change: impl FnOnce(&mut Config)) -> Self {
        let setup = Self::configured(peers, change).steps;
        Self::default().then(with_optional_timers(setup))
    }

    /// Returns the steps, for use with another property.
    pub fn into_steps(self) -> Vec<Step> {
        self.steps
    }

    /// Returns the steps, followed by a read of the members, for use with another property.
    pub fn into_script(self) -> Vec<Step> {
        self.then([members()]).steps
    }

    /// Returns the first expectation that the responses of `case` violate.
    fn check_responses(&self, case: &Case<'_, Script>) -> Result<(), Violation> {
        // The expectations hold only for the scenario's settings, which `new` may have refused.
        let is_configured = case.steps().next().map(|(_, step, _)| step) == self.steps.first();
        if matches!(self.steps.first(), Some(Step::configure { .. })) && !is_configured {
            return Ok(());
        }

        // The case lacks the steps that were dropped.
        let mut remaining = self.steps.iter().zip(&self.checks);
        for (at, step, response) in case.steps() {
            if let Some((_, Some(check))) = remaining.find(|(planned, _)| *planned == step) {
                check(at, response)?;
            }
        }
        Ok(())
    }

    /// Appends steps whose responses do not matter.
    pub fn then(mut self, steps: impl IntoIterator<Item = Step>) -> Self {
        self.steps.extend(steps);
        self.checks.resize_with(self.steps.len(), || None);
        self
    }

    /// Appends a step and a check of its response.
    pub fn check(mut self, step: Step, check: impl Fn(usize, &Response) -> Result<(), Violation> + 'static) -> Self {
        self.steps.push(step);
        self.checks.push(Some(Box::new(check)));
        self
    }

    /// Appends a step whose response must satisfy `holds`, which `expected` describes. `show`
    /// describes a wrong response.
    pub fn expect(
        self,
        step: Step,
        expected: &str,
        show: fn(&Response) -> String,
        holds: impl Fn(&Response) -> bool + 'static,
    ) -> Self {
        let expected = expected.to_owned();
        self.check(step, move |at, response| {
            ensure!(holds(response), Violation::new(at, &expected, show(response)));
            Ok(())
        })
    }

    /// Appends a step that has one correct response.
    pub fn returns(self, step: Step, expected: Response) -> Self {
        self.check(step, move |at, response| {
            ensure!(
                *response == expected,
                Violation::new(at, Script::show(&expected), Script::show(response))
            );
            Ok(())
        })
    }

    /// Appends a read of `all_members`, which must contain the `expected` entry.
    pub fn lists(self, expected: Update) -> Self {
        self.check(members(), move |at, response| {
            let Response::members(members) = response else {
                return Ok(());
            };

            let actual = match entry_of(members, expected.peer) {
                Some(member) if member == expected => return Ok(()),
                Some(member) => format!("{member:?}"),
                None => format!("{} absent", name(expected.peer)),
            };
            Err(Violation::new(at, format!("{expected:?}"), actual))
        })
    }

    /// Appends a step that must return at least the `expected` actions.
    pub fn emits(self, step: Step, expected: impl IntoIterator<Item = Action>) -> Self {
        let expected = Vec::from_iter(expected);
        self.check(step, move |at, response| {
            for action in &expected {
                let is_same_kind = |other: &Action| discriminant(other) == discriminant(action);
                ensure!(
                    actions(response).contains(action),
                    Violation::new(at, format!("{action:?}"), show_actions(response, is_same_kind))
                );
            }
            Ok(())
        })
    }

    /// Appends a step that must return no forbidden action. `expected` describes that demand.
    pub fn never(self, step: Step, expected: &str, is_forbidden: impl Fn(&Action) -> bool + 'static) -> Self {
        let expected = expected.to_owned();
        self.check(step, move |at, response| {
            for action in actions(response) {
                ensure!(
                    !is_forbidden(action),
                    Violation::new(at, &expected, format!("{action:?}"))
                );
            }
            Ok(())
        })
    }
}
