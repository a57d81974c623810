//! Fixed scripts for the in-memory clients: related names, boundaries, reuse and large sizes.

use ex29_protocol::{Health, Slot, Step, steps::*};
use judge::generators::related_names;

use crate::judge::PAST_A_BYTE;

type Scripts = Vec<Vec<Step>>;

/// More bytes than a length of 16 bits can count.
pub const LONG_VALUE: usize = 65_537;

/// Waits in milliseconds that outlast a lease of one second, or of three.
pub const PAST_ONE_SECOND: u32 = 1_500;
pub const PAST_THREE_SECONDS: u32 = 3_010;

/// The lifetime of a registration in seconds, unless `with_ttl` changes it.
pub const DEFAULT_TTL: u32 = 30;
const PAST_DEFAULT_TTL: u32 = (DEFAULT_TTL + 1) * 1000;

/// A wait in milliseconds that is shorter than any lease.
const A_MOMENT: u32 = 700;

/// The distance in milliseconds between a call and the end of a lease. The statement allows 10.
const MARGIN: u32 = 25;

/// Waits until just before a lease of `seconds` that starts now ends.
pub fn almost(seconds: u32) -> Step {
    wait(seconds * 1000 - MARGIN)
}

/// Waits until just after a lease of `seconds` that starts now ends.
fn just_over(seconds: u32) -> Step {
    wait(seconds * 1000 + MARGIN)
}

/// Waits from just before the end of a lease until just after it.
fn cross_the_end() -> Step {
    wait(2 * MARGIN)
}

/// Returns keys that normalisation, truncation or prefix matching would confuse.
pub fn related_keys() -> Vec<String> {
    let mut keys = related_names("a");
    keys.extend(
        [
            "a/",
            "a/b",
            "a//b",
            "b/a",
            "a*",
            "a~",
            "aé",
            "a\u{7f}",
            "a¿",
            "aÀ",
            "a\u{10ffff}z",
        ]
        .map(String::from),
    );
    keys.extend([1, 2].map(|last| format!("{}{last}", "k".repeat(260))));
    keys
}

/// Applies `step` to each related key, including one with a leading slash.
pub fn each_key(step: fn(String) -> Step) -> Vec<Step> {
    related_keys().into_iter().chain(["/a".into()]).map(step).collect()
}

/// Writes a distinct value to each related key.
pub fn fill() -> Vec<Step> {
    each_key(|key| put(key.clone(), key))
}

fn write(value: &str) -> Step {
    put("a".into(), value.into())
}

fn attach(lease: Slot) -> Step {
    lease_put("a".into(), "x".into(), lease)
}

fn read() -> Step {
    get("a".into())
}

fn remove() -> Step {
    delete("a".into())
}

/// Overwrites a key with unusual values, and reads related keys.
pub fn values() -> Scripts {
    let long = "x".repeat(LONG_VALUE);
    let values = ["x", "X", "", " x\n", "\0é🦀", &long];
    vec![
        values.into_iter().flat_map(|value| [write(value), read()]).collect(),
        [fill(), each_key(get)].concat(),
    ]
}

/// Reads just before and after an expiry, and ends many leases or keys at once.
pub fn expiries() -> Scripts {
    // The key is written some time after the grant, and beside an older lease that outlasts it.
    let (older_ttl, grant_delay, write_delay) = (400, 600, 300);
    let mut scripts = Scripts::new();
    for ttl in [1, 10, 301] {
        scripts.push(vec![
            grant(older_ttl),
            wait(grant_delay),
            grant(ttl),
            wait(write_delay),
            attach(1),
            wait(ttl * 1000 - write_delay - MARGIN),
            read(),
            cross_the_end(),
            read(),
        ]);
    }
    // These wrap to at most a second in 16 bits, or in 32 bits of milliseconds.
    for ttl in [65_537, 4_294_968] {
        scripts.push(vec![grant(ttl), attach(0), wait(PAST_THREE_SECONDS), read()]);
    }
    for end in [revoke(0), wait(PAST_ONE_SECOND)] {
        scripts.push(vec![
            grant(1),
            grant(10),
            attach(1),
            end.clone(),
            grant(1),
            wait(PAST_ONE_SECOND),
            read(),
            revoke(1),
            read(),
        ]);
        let keys = (0..PAST_A_BYTE).map(|key| lease_put(format!("k{key}"), "x".into(), 0));
        scripts.push(
            [grant(1), put("k1/a".into(), "x".into())]
                .into_iter()
                .chain(keys)
                .chain([end, all_keys()])
                .collect(),
        );
    }
    for count in [17, PAST_A_BYTE] {
        let keys = (0..count).flat_map(|lease| [grant(1), lease_put(format!("k{lease}"), "x".into(), lease)]);
        scripts.push(
            keys.chain([revoke(0), all_keys(), wait(PAST_ONE_SECOND), all_keys()])
                .collect(),
        );
    }
    scripts
}

/// Renews a lease early, late, often and after its end.
pub fn renewals() -> Scripts {
    [
        (1, 100),
        (1, 2_000 - MARGIN),
        (3, 700),
        (17, 1_500),
        (PAST_A_BYTE, 30),
        (1, 2_000 + MARGIN),
    ]
    .map(|(count, pause)| {
        let mut script = vec![grant(2), grant(3), attach(0), lease_put("b".into(), "x".into(), 1)];
        script.extend((0..count).flat_map(|_| [wait(pause), keep_alive(0)]));
        script.extend([almost(2), all_keys(), cross_the_end(), all_keys()]);
        script
    })
    .into()
}

/// Writes the same value three times with each combination of leases.
pub fn lease_changes() -> Scripts {
    let writes = [attach(0), attach(1), write("x")];
    (0..27)
        .map(|choice| {
            let chosen = [1, 3, 9].map(|digit| writes[choice / digit % 3].clone());
            [
                &[grant(1), grant(2)][..],
                &chosen,
                &[wait(PAST_ONE_SECOND), read(), revoke(1), read()],
            ]
            .concat()
        })
        .collect()
}

/// Uses an ended lease after a new one was granted, on a key that exists.
pub fn stale_leases() -> Scripts {
    let mut scripts = Scripts::new();
    for end in [revoke(0), just_over(1)] {
        for stale in [attach(0), keep_alive(0), revoke(0)] {
            scripts.push(vec![
                grant(1),
                write("y"),
                end.clone(),
                stale.clone(),
                read(),
                grant(5),
                stale,
                read(),
                keep_alive(1),
                attach(1),
                write("y"),
                keep_alive(1),
                revoke(1),
            ]);
        }
    }
    scripts
}

/// Watches repeated values, related keys and a long backlog.
pub fn histories() -> Scripts {
    let start = || watch("a".into());
    let lagging = |count: u16| {
        [start()]
            .into_iter()
            .chain((0..count).map(|value| write(&value.to_string())))
            .chain([start(), write("x"), events(0), events(1)])
            .collect()
    };
    vec![
        vec![
            write("x"),
            start(),
            write("x"),
            write("x"),
            start(),
            write(""),
            remove(),
            remove(),
            events(0),
            write("x"),
            events(0),
            events(1),
        ],
        [vec![start()], fill(), each_key(delete), vec![events(0)]].concat(),
        vec![
            abandon_watch("a".into()),
            start(),
            abandon_watch("a".into()),
            write("x"),
            remove(),
            events(0),
        ],
        lagging(17),
        lagging(1_025),
    ]
}

/// Drops each of three watches of a key while events are pending, then starts a fourth.
pub fn dropped_watches() -> Scripts {
    let start = || watch("a".into());
    let dropping = |slot| {
        let mut script = vec![start(), start(), start(), write("x"), drop_watch(slot), write("y")];
        script.extend([start(), write("z"), drop_watch((slot + 1) % 3), remove()]);
        script.extend((0..4).map(events));
        script
    };
    (0..3).map(dropping).collect()
}

/// Watches a key that is deleted, rewritten or first watched around the end of its lease.
pub fn watched_leases() -> Scripts {
    [
        vec![remove(), wait(PAST_ONE_SECOND)],
        vec![remove(), write("y"), wait(PAST_ONE_SECOND)],
        vec![remove(), attach(0), attach(0), wait(PAST_ONE_SECOND)],
        vec![wait(PAST_ONE_SECOND), write("y")],
        vec![wait(PAST_ONE_SECOND), remove()],
        vec![wait(PAST_ONE_SECOND), watch("a".into()), events(1)],
        vec![revoke(0), attach(0), wait(PAST_ONE_SECOND)],
        vec![wait(PAST_ONE_SECOND), grant(1), attach(1), wait(PAST_ONE_SECOND)],
        vec![
            lease_put("b".into(), "x".into(), 0),
            watch("b".into()),
            revoke(0),
            events(1),
        ],
    ]
    .map(|middle| [vec![grant(1), attach(0), watch("a".into())], middle, vec![events(0)]].concat())
    .into()
}

/// Changes a key while tasks are waiting in `next`.
pub fn wakeups() -> Scripts {
    [
        vec![write("x"), remove(), write("y")],
        vec![grant(30), attach(0), revoke(0)],
        vec![
            grant(30),
            grant(2),
            attach(1),
            wait(2_000),
            grant(1),
            attach(2),
            wait(1_000),
        ],
        vec![
            grant(1),
            grant(2),
            attach(1),
            wait(PAST_ONE_SECOND),
            keep_alive(1),
            wait(PAST_ONE_SECOND),
            wait(500),
        ],
    ]
    .map(|steps| {
        let tasks = ["b", "a", "a"].map(|key| listen(key.into()));
        tasks
            .into_iter()
            .chain(steps.into_iter().flat_map(|step| [step, received()]))
            .collect()
    })
    .into()
}

fn web(step: fn(String, String) -> Step) -> Step {
    step("web".into(), "h:80".into())
}

fn find() -> Step {
    discover("web".into())
}

/// Registers related services and addresses, and many instances.
pub fn registrations() -> Scripts {
    let names = related_names("web");
    let related = names
        .iter()
        .zip(80..)
        .map(|(name, port)| register(name.clone(), format!("h:{port}")));
    let addresses = ["h:80", "h:8080", "H:80", "[::1]:80"].map(|address| register("web".into(), address.into()));
    vec![
        related.chain(names.iter().cloned().map(discover)).collect(),
        [&addresses[..], &[web(register), find(), all_keys()]].concat(),
        (0..130)
            .map(|port| register("web".into(), format!("h:{port}")))
            .chain([find()])
            .collect(),
    ]
}

/// Reads just before and after the expiry that follows each history.
pub fn lifetimes() -> Scripts {
    [
        (vec![], DEFAULT_TTL),
        (vec![wait(A_MOMENT), web(heartbeat)], DEFAULT_TTL),
        (vec![wait(A_MOMENT), web(register)], DEFAULT_TTL),
        (
            vec![web(register), web(register), wait(A_MOMENT), web(heartbeat)],
            DEFAULT_TTL,
        ),
        (
            vec![wait(PAST_DEFAULT_TTL), web(register), wait(A_MOMENT), web(heartbeat)],
            DEFAULT_TTL,
        ),
        (vec![wait(PAST_DEFAULT_TTL), ttl(1), web(register)], 1),
        (vec![wait(PAST_DEFAULT_TTL), ttl(70), web(register)], 70),
        (
            vec![
                register("api".into(), "h:80".into()),
                register("web".into(), "h:8080".into()),
                wait(A_MOMENT),
                web(heartbeat),
            ],
            DEFAULT_TTL,
        ),
    ]
    .map(around_expiry)
    .into()
}

/// Calls `with_ttl` while an instance is registered, then renews that instance.
pub fn changed_lifetimes() -> Scripts {
    [
        (vec![ttl(1), wait(A_MOMENT), web(heartbeat)], DEFAULT_TTL),
        (vec![ttl(1), web(register)], 1),
        (vec![ttl(70), web(register)], 70),
    ]
    .map(around_expiry)
    .into()
}

/// Registers an instance, runs `history`, and reads just before and after `seconds` have passed.
fn around_expiry((history, seconds): (Vec<Step>, u32)) -> Vec<Step> {
    [
        vec![web(register)],
        history,
        vec![almost(seconds), find(), discover("api".into()), cross_the_end(), find()],
    ]
    .concat()
}

/// Deregisters twice, after an expiry, and next to related instances.
pub fn deregistrations() -> Scripts {
    let mut scripts: Scripts = [web(register), web(deregister), just_over(DEFAULT_TTL)]
        .into_iter()
        .flat_map(|step| {
            [web(heartbeat), web(deregister)].map(|next| {
                vec![
                    web(register),
                    step.clone(),
                    next,
                    web(heartbeat),
                    find(),
                    web(register),
                    web(heartbeat),
                    find(),
                    web(deregister),
                    find(),
                ]
            })
        })
        .collect();
    for (name, address) in [
        ("web", "h:8080"),
        ("web", "H:80"),
        ("api", "h:80"),
        ("we", "bh:80"),
        ("WEB", "h:80"),
        ("web:h", "80"),
    ] {
        let other = |step: fn(String, String) -> Step| step(name.into(), address.into());
        scripts.push(vec![
            web(register),
            other(heartbeat),
            other(register),
            web(deregister),
            find(),
            discover(name.into()),
            other(heartbeat),
            other(deregister),
        ]);
    }
    scripts
}

fn add(id: &str, name: &str, checked: bool) -> Step {
    register_service((id.into(), name.into(), "h".into(), 80), checked)
}

/// Registers Consul instances with related IDs and names, renames one, and registers many.
pub fn instances() -> Scripts {
    let names = related_names("web");
    let rounds = [
        names
            .iter()
            .chain(&names[..1])
            .map(|id| add(id, "web", false))
            .collect::<Vec<_>>(),
        [add("web0", "web", false)]
            .into_iter()
            .chain(names.iter().map(|id| add(id, id, false)))
            .collect(),
        (0..PAST_A_BYTE).map(|id| add(&id.to_string(), "web", false)).collect(),
    ];
    rounds
        .map(|steps| steps.into_iter().chain(names.iter().cloned().map(healthy)).collect())
        .into()
}

/// Takes one of several related instances through every change of status.
pub fn health_changes() -> Vec<Step> {
    use Health::{Critical, Passing, Warning};
    let mut script: Vec<_> = related_names("web")
        .iter()
        .rev()
        .map(|id| add(id, "web", true))
        .collect();
    script.extend([add("plain", "web", false), healthy("web".into())]);
    for status in [
        Passing, Warning, Passing, Critical, Warning, Critical, Critical, Passing, Passing,
    ] {
        script.extend([update("web".into(), status), healthy("web".into())]);
    }
    script.extend([add("new", "web", true), wait(PAST_DEFAULT_TTL), healthy("web".into())]);
    script
}

/// Removes related instances one by one, and uses each ID afterwards.
pub fn removals() -> Vec<Step> {
    let ids = related_names("web");
    let mut script: Vec<_> = ids
        .iter()
        .rev()
        .chain(&ids[..1])
        .map(|id| add(id, "web", false))
        .collect();
    for id in ids {
        script.extend([
            deregister_service(id.clone()),
            deregister_service(id.clone()),
            update(id, Health::Passing),
            healthy("web".into()),
        ]);
    }
    script.extend([
        add("sick", "web", true),
        deregister_service("sick".into()),
        add("web", "web", false),
        healthy("web".into()),
    ]);
    script
}
