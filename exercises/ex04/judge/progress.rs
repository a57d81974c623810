//! Guards against vacuous passes by members that do nothing.

use ex04_protocol::{Action, Response, Script, Step, steps::*};
use judge::Progress;

use crate::judge::P1;
use crate::judge::messages::{actions, alive};
use crate::judge::timers::with_optional_timers;

/// Returns the requirement that `script` causes some action. The script uses only steps that the
/// property already needs.
pub fn some_action(script: &[Step]) -> Progress<'static, Script> {
    let has_action = |response: &Response| !actions(response).is_empty();
    Progress::new(script, "no action is returned", has_action)
}

/// Returns the requirement that `all_members` lists a peer, without which no listed state is wrong.
pub fn some_listed_peer() -> Progress<'static, Script> {
    let lists_a_peer = |response: &Response| matches!(response, Response::members(members) if !members.is_empty());
    Progress::new(&[sync(alive([P1])), members()], "no member is listed", lists_a_peer)
}

/// Returns the requirement that a member probes, without which it suspects nobody wrongly.
pub fn some_probe() -> Progress<'static, Script> {
    let has_ping =
        |response: &Response| matches!(response, Response::pass(actions) if actions.0.contains(&Action::Ping(P1)));
    let script = with_optional_timers(vec![sync(alive([P1])), pass(3)]);
    Progress::new(&script, "no tick sends a Ping", has_ping)
}
