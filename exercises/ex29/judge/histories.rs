//! Generates the histories of the critical checks.
//!
//! No call may happen within [`GRACE_MS`] after the end of a lease. So calls are made at multiples
//! of 4 s, and each lease lasts 2 s more than such a multiple. Only reads come in between, just
//! before the time at which a lease can end.

use std::collections::BTreeSet;

use ex29_protocol::{Health, Instance, Slot, Step, steps::*};
use judge::Epilogue;
use proptest::bool::weighted;
use proptest::sample::select;
use proptest::{collection::vec, prelude::*};

use crate::judge::one_of;
use crate::judge::shorthand::{DEFAULT_TTL, MS_PER_SECOND, all_entries, attach, watch_a};

/// The time by which the end of a lease may be late without harm.
pub const GRACE_MS: u32 = 2_000;
/// A wait after which every generated lease and registration has ended, even if it ends late.
pub const PAST_EVERY_LEASE_MS: u32 = DEFAULT_TTL * MS_PER_SECOND + GRACE_MS;

/// The time of which each wait is a multiple.
const PERIOD_MS: u32 = 2 * GRACE_MS;
/// The time between a read and the end of a lease that follows the read. Reading a watch takes a
/// millisecond or two, so a history falls behind its periods by less than this time.
const LEAD_MS: u32 = 200;

/// The lifetimes of generated leases in seconds.
const SHORT_TTLS: [u32; 2] = [6, 10];
/// The number of watches that a history reads or drops.
const WATCHES: Slot = 4;

/// After each history, every lease runs out. Then each read is repeated.
pub const LEASES_RUN_OUT: Epilogue<Step> = Epilogue {
    pass_time: |_| vec![wait(PAST_EVERY_LEASE_MS)],
    is_query: |step| {
        matches!(
            step,
            Step::get { .. }
                | Step::prefix { .. }
                | Step::events { .. }
                | Step::received { .. }
                | Step::discover { .. }
                | Step::healthy { .. }
                | Step::kv_get { .. }
        )
    },
};

fn key() -> impl Strategy<Value = String> {
    one_of(&["a", "a", "a/b", "b"])
}

fn value() -> impl Strategy<Value = String> {
    one_of(&["", "x", "x", "y", "10.0.0.1:80 é"])
}

/// Generates a lease: mostly one of the two with which a history starts.
fn lease() -> impl Strategy<Value = Slot> {
    select(&[0, 0, 1, 1, 2, 3])
}

fn service() -> impl Strategy<Value = String> {
    one_of(&["web", "web", "web-admin"])
}

/// Generates a wait of one, two or four periods.
fn whole_periods() -> impl Strategy<Value = Step> {
    select(&[1, 2, 4]).prop_map(|periods| wait(periods * PERIOD_MS))
}

/// Returns steps that last one period, and make `read` just before a lease can end.
fn read_just_before_an_end(read: Step) -> Vec<Step> {
    let until_read_ms = GRACE_MS - LEAD_MS;
    vec![wait(until_read_ms), read, wait(PERIOD_MS - until_read_ms)]
}

/// Generates a first read, which creates the client, and a wait of less than a second. A client
/// that rounds its clock to whole seconds then ends leases early.
fn start_within_a_second(read: Step) -> impl Strategy<Value = Vec<Step>> {
    select(&[0, 700]).prop_map(move |millis| vec![read.clone(), wait(millis)])
}

/// Generates writes and reads of etcd and Consul, without leases.
pub fn writes_and_reads() -> impl Strategy<Value = Vec<Step>> {
    let bytes = vec(any::<u8>(), 0..6);
    let step = prop_oneof![
        6 => (key(), value()).prop_map(|(key, value)| put(key, value)),
        4 => key().prop_map(get),
        2 => one_of(&["", "a", "a/"]).prop_map(prefix),
        1 => key().prop_map(get_from_new_client),
        4 => (key(), bytes).prop_map(|(key, bytes)| kv_put(key, bytes)),
        4 => key().prop_map(kv_get),
        1 => key().prop_map(kv_get_from_new_client),
    ];
    vec(step, 4..16)
}

/// Generates a call that changes keys or leases.
fn change() -> impl Strategy<Value = Step> {
    prop_oneof![
        5 => (key(), value(), lease()).prop_map(|(key, value, lease)| lease_put(key, value, lease)),
        3 => (key(), value()).prop_map(|(key, value)| put(key, value)),
        1 => key().prop_map(delete),
        2 => select(&SHORT_TTLS).prop_map(grant),
        2 => lease().prop_map(keep_alive),
        1 => lease().prop_map(revoke),
    ]
}

/// Generates a renewal that comes a period later, and so moves the end of its lease.
fn later_renewal() -> impl Strategy<Value = Vec<Step>> {
    lease().prop_map(|lease| vec![wait(PERIOD_MS), keep_alive(lease)])
}

/// Generates histories in which keys move between leases, which are renewed, revoked and expire.
pub fn leased_keys() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        14 => change(),
        2 => whole_periods(),
        1 => key().prop_map(watch),
        1 => (0..WATCHES).prop_map(events),
        2 => key().prop_map(get),
        1 => Just(all_entries()),
    ];
    let steps = prop_oneof![
        10 => step.prop_map(|step| vec![step]),
        1 => later_renewal(),
        1 => Just(read_just_before_an_end(all_entries())),
    ];

    (start_within_a_second(all_entries()), vec(steps, 4..20)).prop_map(|(start, middle)| {
        let mut script = start;
        script.extend([grant(10), grant(DEFAULT_TTL), watch_a()]);
        script.extend(middle.concat());

        // The short leases end one after the other, while the long lease lasts.
        for _ in 0..3 {
            script.extend(read_just_before_an_end(all_entries()));
        }
        script.extend((0..WATCHES).map(events));
        script.push(all_entries());
        script
    })
}

/// Generates histories with several watches, which are read late, dropped, or awaited by tasks. No
/// key is read, so only the client's own timer can notice the last expiries.
pub fn watched_keys() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        10 => change(),
        1 => whole_periods(),
        3 => key().prop_map(watch),
        2 => key().prop_map(listen),
        1 => key().prop_map(abandon_watch),
        3 => (0..WATCHES).prop_map(drop_watch),
        2 => (0..WATCHES).prop_map(events),
    ];
    // A task may poll for its events, so it gets a period to receive them.
    let look_at_tasks = || vec![wait(PERIOD_MS), received()];
    let steps = prop_oneof![
        8 => step.prop_map(|step| vec![step]),
        1 => later_renewal(),
        1 => Just(look_at_tasks()),
    ];

    vec(steps, 8..24).prop_map(move |middle| {
        let mut script = vec![grant(10), grant(DEFAULT_TTL), watch_a(), listen("a".into())];
        script.push(attach("a", 0));
        script.extend(middle.concat());
        script.extend(look_at_tasks());
        script.extend((0..WATCHES).map(events));
        script
    })
}

/// Generates histories of the registry, in which instances are renewed, removed and expire.
pub fn registrations() -> impl Strategy<Value = Vec<Step>> {
    let instance = || (service(), one_of(&["h:80", "h:80", "h:8080"]));
    let step = prop_oneof![
        4 => instance().prop_map(|(service, address)| register(service, address)),
        3 => instance().prop_map(|(service, address)| heartbeat(service, address)),
        1 => instance().prop_map(|(service, address)| deregister(service, address)),
        4 => whole_periods(),
        3 => service().prop_map(discover),
    ];
    let steps = prop_oneof![
        8 => step.prop_map(|step| vec![step]),
        1 => service().prop_map(discover).prop_map(read_just_before_an_end),
    ];

    (start_within_a_second(discover("web".into())), vec(steps, 8..24)).prop_map(|(start, middle)| {
        let mut script = start;
        script.extend(middle.concat());

        // Older registrations end, while the latest ones last.
        script.extend([
            wait(4 * PERIOD_MS),
            discover("web".into()),
            discover("web-admin".into()),
        ]);
        script
    })
}

/// Generates histories of Consul, in which instances move, gain and lose their checks, change their
/// status, and return after their removal. Both services are read after each change.
pub fn health_changes() -> impl Strategy<Value = Vec<Step>> {
    let id = || one_of(&["web-1", "web-1", "web-10", "web"]);
    let fields = (id(), service(), one_of(&["h", "::1"]), select(&[80, 81]));
    let instance = fields.prop_map(|(id, name, address, port)| Instance {
        id,
        name,
        address,
        port,
    });
    let has_check = weighted(0.7);
    let health = select(&[Health::Passing, Health::Passing, Health::Warning, Health::Critical]);

    let change = prop_oneof![
        4 => (instance, has_check).prop_map(|(instance, has_check)| register_service(instance, has_check)),
        4 => (id(), health).prop_map(|(id, health)| update(id, health)),
        2 => id().prop_map(deregister_service),
    ];

    vec(change, 6..18).prop_map(|changes| {
        let mut script = Vec::new();
        for change in without_updates_of_plain_instances(changes) {
            script.extend([change, healthy("web".into()), healthy("web-admin".into())]);
        }
        script
    })
}

/// Removes each `update_check` of an instance without a check, which the statement leaves open.
pub fn without_updates_of_plain_instances(steps: Vec<Step>) -> Vec<Step> {
    let mut plain_ids = BTreeSet::new();
    let mut kept = Vec::new();
    for step in steps {
        match &step {
            Step::update { id, .. } if plain_ids.contains(id) => continue,
            Step::register_service {
                instance,
                checked: false,
            } => {
                plain_ids.insert(instance.id.clone());
            }
            Step::register_service {
                instance: Instance { id, .. },
                ..
            }
            | Step::deregister_service { id } => {
                plain_ids.remove(id);
            }
            _ => {}
        }
        kept.push(step);
    }
    kept
}
