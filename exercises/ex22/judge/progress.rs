//! Guards against vacuous passes by nodes that report no members or keys.

use ex22_protocol::{Response, Script, Step, steps::*};
use judge::Progress;

use crate::judge::PORT;

/// The kind of progress without which a property holds vacuously.
#[derive(Clone, Copy)]
pub enum About {
    /// The node itself, once it is announced.
    Oneself,
    /// The version of a new node.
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
            Self::Versions => (vec![versions(0)], "the node has no version"),
            Self::Keys => (
                vec![set(0, 1, 1), merge(1, 0), stored_keys(0), stored_keys(1)],
                "no node has any state",
            ),
        }
    }
}

/// Returns whether `response` shows a member, a key or a version.
fn shows_progress(response: &Response) -> bool {
    match response {
        Response::own(own) => own.is_some(),
        Response::versions(versions) => !versions.is_empty(),
        Response::stored_keys(keys) => !keys.is_empty(),
        _ => false,
    }
}
