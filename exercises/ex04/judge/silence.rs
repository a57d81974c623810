//! Guards against vacuous passes by members that do nothing.

use ex04_protocol::{Response, Script, Step};
use judge::{PropertyRunner, Verdict};

/// Fails a vacuous pass: the script must have some effect. It uses only steps that the property
/// already needs.
pub fn unless_silent(property: &mut PropertyRunner<Script>, verdict: Verdict, script: &[Step]) -> Verdict {
    let text = "nothing at all comes of this, no message and no member: until something happens, no rule is kept";
    property.require_progress(verdict, script, text, |seen| !is_silent(seen))
}

fn is_silent(seen: &Response) -> bool {
    match seen {
        Response::sync(deeds)
        | Response::gossip(deeds)
        | Response::asked_for_all(deeds)
        | Response::ping_req(deeds)
        | Response::pass(deeds)
        | Response::leave(deeds) => deeds.is_empty(),
        Response::members(members) => members.is_empty(),
        Response::alive((alive, _)) => alive.is_empty(),
        Response::is_alive(alive) => !alive,
        Response::until(took) | Response::spread(took) => took.is_none(),
        Response::talk(rounds) => *rounds == 0,
        _ => true,
    }
}
