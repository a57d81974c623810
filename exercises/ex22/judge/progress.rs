//! Guards against vacuous passes by nodes that report no members or keys.

use ex22_protocol::{Mode, Response, Script, Step, steps::*};
use judge::Progress;

use crate::judge::PORT;
use crate::judge::updates::alive;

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
    /// The keys of any node.
    Keys,
}

impl About {
    /// Returns the requirement that this kind of progress happens.
    pub fn progress(self) -> Progress<'static, Script> {
        let (script, text) = self.script();
        Progress::new(&script, text, shows_progress)
    }

    /// Returns a script that shows such progress, and the failure message. The script uses only
    /// methods that the guarded properties need.
    fn script(self) -> (Vec<Step>, &'static str) {
        match self {
            Self::Oneself => (
                vec![announce(PORT), own()],
                "the announced node is not among its own members",
            ),
            Self::Others => (
                vec![receive(vec![alive(1, 1)]), last_seen()],
                "n1 has not become a member",
            ),
            // A suspicion after 1 ms also shows that the nodes know each other.
            Self::Cluster => (
                vec![cluster(2, Mode::PushPull, 3), until_met(), watch(2, 1)],
                "the two nodes do not know each other",
            ),
            Self::Versions => (vec![set(0, 1, 1), versions(0)], "the node has no version"),
            Self::Keys => (
                vec![set(0, 1, 1), merge(1, 0), keys(0), keys(1)],
                "no node has any state",
            ),
        }
    }
}

/// Returns whether `response` shows a member, a key, a version or the effect of rounds.
fn shows_progress(response: &Response) -> bool {
    match response {
        Response::own(own) => own.is_some(),
        Response::last_seen(times) => !times.is_empty(),
        Response::until_met(rounds) => rounds.is_some(),
        Response::watch(alarms) => *alarms > 0,
        Response::versions(versions) => !versions.is_empty(),
        Response::keys(keys) => !keys.is_empty(),
        _ => false,
    }
}
