//! Builds fixed scripts for a single member, with expectations attached to their steps.

use ex04_protocol::{Action, Config, Peer, Response, Script, Step, Update, name, steps::*};
use judge::{PropertyRunner, Verdict, Violation, shrink};

use crate::judge::{alive, gossiped};

type Expectation = Box<dyn Fn(usize, &Response) -> Option<Violation>>;

/// A script that is not shrunk, because each expectation depends on all earlier steps.
pub struct Scenario {
    steps: Vec<Step>,
    expectations: Vec<(usize, Expectation)>,
}

/// Runs scenarios until one fails.
pub fn play(property: &mut PropertyRunner<Script>, scenarios: Vec<Scenario>) -> Verdict {
    scenarios.iter().fold(Verdict::Passed, |verdict, scenario| {
        verdict.and_then(|| {
            property.every(shrink::never([&scenario.steps]), |case| {
                let responses: Vec<_> = case.steps().map(|(_, _, response)| response).collect();
                let mut expectations = scenario.expectations.iter();
                expectations
                    .find_map(|(at, check)| check(*at, responses.get(*at)?))
                    .map_or(Ok(()), Err)
            })
        })
    })
}

/// Returns the actions in a response.
pub fn actions(response: &Response) -> &[Action] {
    match response {
        Response::bootstrap(outputs)
        | Response::sync(outputs)
        | Response::gossip(outputs)
        | Response::receive(outputs)
        | Response::sync_request(outputs)
        | Response::ping_req(outputs)
        | Response::ping_reqs(outputs)
        | Response::pass(outputs)
        | Response::tick(outputs)
        | Response::wait(outputs)
        | Response::update_metadata(outputs)
        | Response::leave(outputs) => outputs,
        _ => &[],
    }
}

impl Scenario {
    /// Starts with a member that knows p1 to p`peers`.
    pub fn new(peers: Peer) -> Self {
        Self::with(peers, |_| ())
    }

    /// Like [`Self::new`], with changes to the default configuration.
    pub fn with(peers: Peer, change: impl FnOnce(&mut Config)) -> Self {
        let mut config = Config::default();
        change(&mut config);
        Self {
            steps: vec![configure(config), sync(alive(1..=peers))],
            expectations: Vec::new(),
        }
    }

    /// Returns the steps, followed by a read of the members, for use with another property.
    pub fn into_script(self) -> Vec<Step> {
        self.then([members()]).steps
    }

    /// Appends steps whose responses do not matter.
    pub fn then(mut self, steps: impl IntoIterator<Item = Step>) -> Self {
        self.steps.extend(steps);
        self
    }

    /// Appends a step and a check of its response.
    pub fn check(mut self, step: Step, check: impl Fn(usize, &Response) -> Option<Violation> + 'static) -> Self {
        self.expectations.push((self.steps.len(), Box::new(check)));
        self.then([step])
    }

    /// Appends a step whose response must satisfy `holds`, which `expected` describes.
    pub fn expect(self, step: Step, expected: &str, holds: impl Fn(&Response) -> bool + 'static) -> Self {
        let expected = expected.to_owned();
        self.check(step, move |at, seen| {
            (!holds(seen)).then(|| Violation::new(at, &expected, format!("{seen:?}")))
        })
    }

    /// Appends a step that has one correct response.
    pub fn returns(self, step: Step, expected: Response) -> Self {
        self.check(step, move |at, seen| {
            (*seen != expected).then(|| Violation::wrong_value(at, &expected, seen))
        })
    }

    /// Expects `all_members` to contain this record.
    pub fn lists(self, expected: Update) -> Self {
        self.check(members(), move |at, seen| {
            let Response::members(members) = seen else { return None };
            let actual = match members.iter().find(|member| member.peer == expected.peer) {
                Some(member) if *member == expected => return None,
                Some(member) => format!("{member:?}"),
                None => format!("{} is missing", name(expected.peer)),
            };
            Some(Violation::new(at, format!("a list with {expected:?}"), actual))
        })
    }

    /// Appends a step that must return at least these actions.
    pub fn emits(self, step: Step, expected: impl IntoIterator<Item = Action>) -> Self {
        let expected = Vec::from_iter(expected);
        self.check(step, move |at, seen| {
            let missing = expected.iter().find(|output| !actions(seen).contains(output))?;
            Some(Violation::new(
                at,
                format!("{missing:?}"),
                format!("missing from {seen:?}"),
            ))
        })
    }

    /// Appends a step that must return no forbidden action.
    pub fn never(self, step: Step, expected: &'static str, is_forbidden: fn(&Action) -> bool) -> Self {
        self.check(step, move |at, seen| {
            let output = actions(seen).iter().find(|output| is_forbidden(output))?;
            Some(Violation::new(at, expected, format!("{output:?}")))
        })
    }

    /// Appends a step that must gossip `least`, or the same with a higher incarnation.
    pub fn gossips(self, step: Step, least: Update) -> Self {
        let matches = move |sent: Update| (sent.peer, sent.state) == (least.peer, least.state) && sent >= least;
        self.expect(
            step,
            &format!("a Gossip with {least:?} (or a higher incarnation)"),
            move |seen| gossiped(actions(seen)).any(matches),
        )
    }
}
