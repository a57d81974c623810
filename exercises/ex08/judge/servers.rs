//! Checks of a server's auxiliary services, limits and shutdown.

use ex08_protocol::Extra::{Health, Reflection};
use ex08_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};

use crate::judge::each_alone;

/// R9: health checks are served if they are enabled, and not otherwise.
pub fn health_is_served_only_if_enabled(property: &mut PropertyRunner<Script>) -> Verdict {
    let settings = [vec![], vec![Health], vec![Reflection], vec![Health, Reflection]];
    let steps = settings.map(|enabled| extras(Health, enabled));
    property.every(each_alone(steps), matches_reference)
}

/// R9: reflection is served if it is enabled, and not otherwise.
pub fn reflection_is_served_only_if_enabled(property: &mut PropertyRunner<Script>) -> Verdict {
    let settings = [vec![], vec![Health], vec![Reflection], vec![Health, Reflection]];
    let steps = settings.map(|enabled| extras(Reflection, enabled));
    property.every(each_alone(steps), matches_reference)
}

/// R10: a message above `max_message_size` is rejected, and a shorter one is served.
pub fn message_above_max_message_size_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    const MIB: u32 = 1 << 20;

    let limit_of_tonic_remains = message(6 * MIB, 5 * MIB);
    let script = vec![message(1500, 2000), message(1500, 1000), limit_of_tonic_remains];
    property.every([script], matches_reference)
}

/// R10: a request without a response fails after `request_timeout_ms`, and not before.
pub fn requests_have_a_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::never([[timeout(30)], [timeout(150)]]), matches_reference)
}

/// R10: the server serves up to `max_concurrent_connections`, and a closed connection frees its
/// place.
pub fn connections_are_limited(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![limit_connections(1), limit_connections(3)];
    property.every([script], matches_reference)
}

/// R11: `serve_with_shutdown` finishes the calls in progress, and then returns `Ok`.
pub fn a_shutdown_waits_for_running_calls(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::never([[shutdown()]]), matches_reference)
}
