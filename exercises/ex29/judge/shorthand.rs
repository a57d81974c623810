//! Short names for the steps that many scripts take: calls on the key `a`, calls on the service
//! `web`, and waits around the end of a lease.

use ex29_protocol::{Instance, Slot, Step, steps::*};

/// The lifetime of a registration in seconds, unless `with_ttl` changes it.
pub const DEFAULT_TTL: u32 = 30;
pub const MS_PER_SECOND: u32 = 1_000;

/// The distance between a call and the end of a lease. The statement allows 10 ms.
pub const MARGIN_MS: u32 = 25;
/// A wait that outlasts a lease of one second, but not of two.
pub const PAST_ONE_SECOND_MS: u32 = 1_500;
/// A wait that outlasts a lease of three seconds.
pub const PAST_THREE_SECONDS_MS: u32 = 3_010;

/// Writes the key `a` without a lease.
pub fn put_a(value: &str) -> Step {
    put("a".into(), value.into())
}

/// Writes `x` to `key` with a lease.
pub fn attach(key: &str, lease: Slot) -> Step {
    lease_put(key.into(), "x".into(), lease)
}

pub fn get_a() -> Step {
    get("a".into())
}

pub fn delete_a() -> Step {
    delete("a".into())
}

pub fn watch_a() -> Step {
    watch("a".into())
}

/// Reads all keys with their values.
pub fn all_entries() -> Step {
    prefix(String::new())
}

/// Waits until just before the end of a lease of `seconds` that starts now.
pub fn wait_almost(seconds: u32) -> Step {
    wait(seconds * MS_PER_SECOND - MARGIN_MS)
}

/// Waits until just after the end of a lease of `seconds` that starts now.
pub fn wait_just_over(seconds: u32) -> Step {
    wait(seconds * MS_PER_SECOND + MARGIN_MS)
}

/// Waits from just before the end of a lease until just after the end.
pub fn cross_the_end() -> Step {
    wait(2 * MARGIN_MS)
}

/// Waits until a lease of one second that starts now has ended.
pub fn outlast_one_second() -> Step {
    wait(PAST_ONE_SECOND_MS)
}

/// An address of a service in the registry.
#[derive(Clone, Copy)]
pub struct Registration<'a> {
    pub service: &'a str,
    pub address: &'a str,
}

/// The registration that most scripts are about.
pub const WEB: Registration<'static> = Registration::new("web", "h:80");

impl<'a> Registration<'a> {
    pub const fn new(service: &'a str, address: &'a str) -> Self {
        Self { service, address }
    }

    pub fn register(self) -> Step {
        register(self.service.into(), self.address.into())
    }

    pub fn heartbeat(self) -> Step {
        heartbeat(self.service.into(), self.address.into())
    }

    pub fn deregister(self) -> Step {
        deregister(self.service.into(), self.address.into())
    }

    /// Reads all addresses of this registration's service.
    pub fn discover(self) -> Step {
        discover(self.service.into())
    }
}

/// Returns the Consul instance `id` of the service `web`, at `h:80`.
pub fn web_instance(id: &str) -> Instance {
    Instance {
        id: id.into(),
        name: "web".into(),
        address: "h".into(),
        port: 80,
    }
}

/// Registers a Consul instance without a check, which is healthy at once.
pub fn register_plain(instance: Instance) -> Step {
    register_service(instance, false)
}

/// Registers a Consul instance with a check, which starts as critical.
pub fn register_checked(instance: Instance) -> Step {
    register_service(instance, true)
}

pub fn healthy_web() -> Step {
    healthy("web".into())
}
