//! Guards against vacuous passes by members that do nothing.

use ex04_protocol::{Action, Response, Script, Step, steps::*};
use judge::Progress;

use crate::judge::P1;
use crate::judge::messages::{actions, alive};

/// Returns the requirement that `script` has some effect. The script uses only steps that the
/// property already needs.
pub fn some_effect(script: &[Step]) -> Progress<'static, Script> {
    Progress::new(script, "no message is sent and no member is known", shows_an_effect)
}

/// Returns whether `response` shows that a member has acted or knows a peer.
fn shows_an_effect(response: &Response) -> bool {
    match response {
        Response::members(members) => !members.is_empty(),
        _ => !actions(response).is_empty(),
    }
}

/// Returns the requirement that a member probes, without which it suspects nobody wrongly.
pub fn some_probe() -> Progress<'static, Script> {
    let has_ping =
        |response: &Response| matches!(response, Response::pass(actions) if actions.0.contains(&Action::Ping(P1)));
    Progress::new(&[sync(alive([P1])), pass(3)], "no tick sends a Ping", has_ping)
}
