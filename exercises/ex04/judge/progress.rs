//! Guards against vacuous passes by members that do nothing.

use ex04_protocol::{Response, Script, Step};
use judge::Progress;

/// Returns the requirement that `script` has some effect. The script uses only steps that the
/// property already needs.
pub fn some_effect(script: &[Step]) -> Progress<'static, Script> {
    let text = "no message is sent and no member is known";
    Progress::new(script, text, |seen| !is_silent(seen))
}

fn is_silent(seen: &Response) -> bool {
    match seen {
        Response::sync(outputs)
        | Response::gossip(outputs)
        | Response::sync_request(outputs)
        | Response::ping_req(outputs)
        | Response::pass(outputs)
        | Response::leave(outputs) => outputs.is_empty(),
        Response::members(members) => members.is_empty(),
        Response::alive((alive, _)) => alive.is_empty(),
        Response::is_alive(alive) => !alive,
        Response::until(took) | Response::spread(took) => took.is_none(),
        Response::count_repeats(rounds) => *rounds == 0,
        _ => true,
    }
}
