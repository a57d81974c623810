//! Guards against vacuous passes by nodes that report no members or keys.

use ex22_protocol::{Mode, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::alive;

/// The kind of progress without which a property holds vacuously.
#[derive(Clone, Copy)]
pub enum About {
    /// The node itself, once it is announced.
    Oneself,
    /// Another member.
    Others,
    /// The members of a cluster.
    Cluster,
    /// The version of a node that has written.
    Versions,
    /// Who has written, or what.
    Keys,
}

impl About {
    /// The plainest script in which it is known, and what is to be said if it is not. No script
    /// needs a method that the properties about it do not need.
    fn script(self) -> (Vec<Step>, &'static str) {
        match self {
            Self::Oneself => (
                vec![announce(7000), own()],
                "the node has announced itself, and is not among its members: it says nothing of itself yet",
            ),
            Self::Others => (
                vec![hear(vec![alive(1, 1)]), last_seen()],
                "the node has heard of n1, which is not among its members: there is nobody yet whom it could have seen",
            ),
            // Either is enough: that they meet, or that they miss each other after a millisecond.
            Self::Cluster => (
                vec![cluster(2, Mode::PushPull, 3), until_met(), watch(2, 1)],
                "two nodes have heard of each other, and do not know each other: there is nobody yet whom they could suspect",
            ),
            Self::Versions => (
                vec![set(0, 1, 1), versions(0)],
                "the node has written a key, and does not know itself: there is no version yet that could grow",
            ),
            Self::Keys => (
                vec![set(0, 1, 1), merge(1, 0), keys(0), keys(1)],
                "a node has written a key, and nobody knows of anybody: to read nothing is not to agree",
            ),
        }
    }
}

/// Returns `verdict`, or a failure if the property passed vacuously.
pub fn unless_silent(property: &mut PropertyRunner<Script>, about: About, verdict: Verdict) -> Verdict {
    let (script, text) = about.script();
    property.require_progress(verdict, &script, text, is_something)
}

fn is_something(seen: &Response) -> bool {
    match seen {
        Response::own(own) => own.is_some(),
        Response::last_seen(times) => !times.is_empty(),
        Response::until_met(rounds) => rounds.is_some(),
        Response::watch(alarms) => *alarms > 0,
        Response::versions(versions) => !versions.is_empty(),
        Response::keys(keys) => !keys.is_empty(),
        _ => false,
    }
}
