//! Guards against vacuous passes by members that do nothing.

use ex04_protocol::{Response, Script, Step, Wait};
use judge::Progress;

use crate::judge::messages::actions;

/// Returns the requirement that `script` has some effect. The script uses only steps that the
/// property already needs.
pub fn some_effect(script: &[Step]) -> Progress<'static, Script> {
    Progress::new(script, "no message is sent and no member is known", shows_an_effect)
}

/// Returns whether `response` shows that a member has acted or knows a peer.
fn shows_an_effect(response: &Response) -> bool {
    match response {
        Response::members(members) => !members.is_empty(),
        Response::alive_members(alive) => !alive.peers.is_empty(),
        Response::is_alive(is_alive) => *is_alive,
        Response::until(wait) | Response::spread(wait) => matches!(wait, Wait::Rounds(_)),
        Response::count_repeats(rounds) => *rounds > 0,
        _ => !actions(response).is_empty(),
    }
}
