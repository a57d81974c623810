//! Fixed scripts for the service registry on etcd.

use ex29_protocol::{Step, steps::*};
use judge::generators::related_names;

use super::Scripts;
use crate::judge::shorthand::*;

/// A wait that is shorter than any lease.
const MOMENT_MS: u32 = 700;
/// A wait that outlasts a registration with the default lifetime.
const PAST_DEFAULT_TTL_MS: u32 = (DEFAULT_TTL + 1) * MS_PER_SECOND;

/// Lifetimes for `with_ttl` in seconds, below and above the default.
const SHORT_TTL: u16 = 1;
const LONG_TTL: u16 = 70;

/// More instances than a page of 100 or 128 holds.
const MANY_INSTANCES: u16 = 130;

/// Returns a script that registers and discovers services with related names.
pub fn services_are_confused() -> Vec<Step> {
    let services = related_names("web");

    let mut script = Vec::new();
    for (port, service) in (80..).zip(&services) {
        script.push(register(service.clone(), format!("h:{port}")));
    }
    script.extend(services.into_iter().map(discover));
    script
}

/// Returns a script that registers related addresses of one service, one of them twice.
pub fn addresses_are_confused() -> Vec<Step> {
    let mut script = Vec::new();
    for address in ["h:80", "h:8080", "H:80", "[::1]:80", "h:80"] {
        script.push(Registration::new("web", address).register());
    }
    script.push(WEB.discover());
    script
}

/// Returns a script that registers many addresses of one service.
pub fn only_one_page_is_discovered() -> Vec<Step> {
    let mut script = Vec::new();
    for port in 0..MANY_INSTANCES {
        script.push(register("web".into(), format!("h:{port}")));
    }
    script.push(WEB.discover());
    script
}

/// Returns scripts that read just before and after a registration expires.
pub fn lifetimes() -> Scripts {
    let default_is_not_30_seconds = vec![];
    let heartbeat_does_not_renew = vec![wait(MOMENT_MS), WEB.heartbeat()];
    let register_does_not_renew = vec![wait(MOMENT_MS), WEB.register()];
    let heartbeat_renews_a_replaced_lease = vec![WEB.register(), WEB.register(), wait(MOMENT_MS), WEB.heartbeat()];
    let heartbeat_renews_an_expired_lease = vec![
        wait(PAST_DEFAULT_TTL_MS),
        WEB.register(),
        wait(MOMENT_MS),
        WEB.heartbeat(),
    ];
    let heartbeat_renews_other_instances = vec![
        Registration::new("api", "h:80").register(),
        Registration::new("web", "h:8080").register(),
        wait(MOMENT_MS),
        WEB.heartbeat(),
    ];

    let mut scripts = vec![
        read_around_expiry(default_is_not_30_seconds, DEFAULT_TTL),
        read_around_expiry(heartbeat_does_not_renew, DEFAULT_TTL),
        read_around_expiry(register_does_not_renew, DEFAULT_TTL),
        read_around_expiry(heartbeat_renews_a_replaced_lease, DEFAULT_TTL),
        read_around_expiry(heartbeat_renews_an_expired_lease, DEFAULT_TTL),
        read_around_expiry(heartbeat_renews_other_instances, DEFAULT_TTL),
    ];
    for seconds in [SHORT_TTL, LONG_TTL] {
        let with_ttl_is_ignored = vec![wait(PAST_DEFAULT_TTL_MS), ttl(seconds), WEB.register()];
        scripts.push(read_around_expiry(with_ttl_is_ignored, seconds.into()));
    }
    scripts
}

/// Returns scripts that call `with_ttl` while an instance is registered, and renew that instance.
pub fn changed_lifetimes() -> Scripts {
    let heartbeat_takes_the_new_ttl = vec![ttl(SHORT_TTL), wait(MOMENT_MS), WEB.heartbeat()];

    let mut scripts = vec![read_around_expiry(heartbeat_takes_the_new_ttl, DEFAULT_TTL)];
    for seconds in [SHORT_TTL, LONG_TTL] {
        let register_keeps_the_old_ttl = vec![ttl(seconds), WEB.register()];
        scripts.push(read_around_expiry(register_keeps_the_old_ttl, seconds.into()));
    }
    scripts
}

/// Registers an instance, runs `history`, and reads just before and after `seconds` have passed.
fn read_around_expiry(history: Vec<Step>, seconds: u32) -> Vec<Step> {
    let mut script = vec![WEB.register()];
    script.extend(history);
    script.extend([wait_almost(seconds), WEB.discover(), discover("api".into())]);
    script.extend([cross_the_end(), WEB.discover()]);
    script
}

/// Returns scripts that deregister twice, after an expiry, and next to related instances.
pub fn deregistrations() -> Scripts {
    let related_to_web = [
        Registration::new("web", "h:8080"),
        Registration::new("web", "H:80"),
        Registration::new("api", "h:80"),
        Registration::new("we", "bh:80"),
        Registration::new("WEB", "h:80"),
        Registration::new("web:h", "80"),
    ];

    let mut scripts = Scripts::new();
    for ending in [WEB.register(), WEB.deregister(), wait_just_over(DEFAULT_TTL)] {
        for next_call in [WEB.heartbeat(), WEB.deregister()] {
            scripts.push(old_registration_lingers(ending.clone(), next_call));
        }
    }
    scripts.extend(related_to_web.map(deregister_affects_a_related_instance));
    scripts
}

/// Ends or replaces a registration with `ending`, and makes `next_call` on the instance. A new
/// registration must then work as usual.
fn old_registration_lingers(ending: Step, next_call: Step) -> Vec<Step> {
    let mut script = vec![WEB.register(), ending, next_call, WEB.heartbeat(), WEB.discover()];
    script.extend([WEB.register(), WEB.heartbeat(), WEB.discover()]);
    script.extend([WEB.deregister(), WEB.discover()]);
    script
}

/// Uses `related` while [`WEB`] is registered, and again after [`WEB`] is deregistered.
fn deregister_affects_a_related_instance(related: Registration<'_>) -> Vec<Step> {
    vec![
        WEB.register(),
        related.heartbeat(),
        related.register(),
        WEB.deregister(),
        WEB.discover(),
        related.discover(),
        related.heartbeat(),
        related.deregister(),
    ]
}
