//! Checks of unusual texts, IDs, addresses and sizes. The critical checks run the same helpers.

use std::collections::BTreeSet;

use ex16_protocol::{Alteration, HIGH_PORT, NAMED_HOSTS, Port, Response, Script, Step, UserNumber, email, steps::*};
use judge::generators::{Alphabet, texts};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};

use crate::judge::clients::{OTHER_PORT, PORT};
use crate::judge::model::keeps_users_and_refuses_nothing;
use crate::judge::types::constructors;
use crate::judge::users::create_user;

/// The property by which a helper judges its scripts.
type Property = fn(&Case<'_, Script>) -> Result<(), Violation>;

/// The largest number of keys, users or calls, and the length in bytes of the longest usual text.
const MANY: u16 = 1025;

/// The largest number of things that may each need a socket or a thread.
const FEW: u16 = 65;

/// The length of a text that does not fit a buffer of 64 KiB, in bytes.
const HUGE_TEXT: usize = 70_000;

const ALTERATIONS: [Alteration; 11] = [
    Alteration::Prefix(' '),
    Alteration::Prefix('0'),
    Alteration::Suffix(' '),
    Alteration::Suffix('\n'),
    Alteration::Suffix('é'),
    Alteration::BeforeNumber('0'),
    Alteration::BeforeNumber('+'),
    Alteration::Add(1 << 8),
    Alteration::Add(1 << 16),
    Alteration::Add(1 << 32),
    Alteration::SwapCase,
];

/// Returns texts that are not blank. Some have the separators of a line or of a record.
fn unusual_texts() -> Vec<String> {
    let mut texts = texts(Alphabet::Any, MANY.into());
    texts.extend(["a|b", "a\tb", "a\r\n", "a  b", "a\\nb"].map(String::from));
    texts
}

/// R2: metadata keep any keys and values, however many, and each map has its own.
pub fn metadata_handle_unusual_texts_and_many_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    // Keys may ignore case, so each key has one spelling.
    let mut seen = BTreeSet::new();
    let mut keys = unusual_texts();
    keys.extend(["grpc-timeout", "trace", "trace-bin"].map(String::from));
    keys.reverse();
    keys.retain(|key| seen.insert(key.to_lowercase()));

    let mut keys_are_confused = Vec::new();
    for (number, key) in keys.iter().enumerate() {
        keys_are_confused.push(insert(key.clone(), format!("v{number}")));
    }
    keys_are_confused.extend(keys.into_iter().map(value));

    let key = || "auth".to_owned();
    let mut values_are_changed = Vec::new();
    for text in unusual_texts().into_iter().chain([String::new()]) {
        values_are_changed.extend([insert(key(), text), value(key())]);
    }

    let maps_are_shared = vec![
        insert(key(), "a".into()),
        insert_into_clone("tenant".into(), "b".into(), key()),
        value("tenant".into()),
        request_insert(0, key(), "c".into()),
        request_value(1, key()),
        request_insert(1, key(), "d".into()),
        request_insert(0, "tenant".into(), "e".into()),
        request_value(0, key()),
        request_insert(0, key(), "f".into()),
        request_value(0, key()),
        request_value(1, key()),
        value(key()),
    ];

    let keys_are_lost = |count: u16| {
        let keys = || (0..count).map(|number| format!("k{number}"));
        let mut script = Vec::from_iter(keys().map(|key| insert(key.clone(), key)));
        script.extend(keys().step_by(8).map(|key| insert(key, "new".into())));
        script.extend(keys().map(value));
        script
    };

    let scripts = [keys_are_confused, values_are_changed, maps_are_shared];
    property
        .corners(|property| property.every(scripts, matches_reference))
        .and_then(|| property.sizes(MANY, keys_are_lost, matches_reference))
}

/// R3: a `Status` keeps any message, even an empty or a long one.
pub fn status_keeps_unusual_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut messages = unusual_texts();
    messages.push(String::new());

    let message_is_changed = |constructor| Vec::from_iter(messages.iter().map(|it| status(constructor, it.clone())));
    let scripts = constructors().into_iter().map(message_is_changed);
    property.corners(|property| property.every(scripts, keeps_messages))
}

/// Checks the message of each status. A wrong code fails another check.
fn keeps_messages(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::status { message, .. }, Response::status((_, actual))) = (step, response)
            && actual != message
        {
            return Err(Violation::wrong_value(at, message, actual));
        }
    }
    Ok(())
}

/// R4, R6: the service accepts and keeps any name and e-mail, many users, and many concurrent calls.
pub fn service_handles_unusual_users_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    service_corners(property, MANY, keeps_users_and_refuses_nothing)
        .and_then(|| concurrency_corners(property, keeps_users_and_refuses_nothing))
}

/// Returns the creation of one user for each unusual name, and of one for each unusual e-mail.
/// The users have the numbers from 0 on.
fn unusual_users() -> Vec<Step> {
    let mut users = Vec::new();
    for (number, text) in (0..).zip(unusual_texts()) {
        // The number keeps the e-mails distinct, also for a service that ignores their case.
        users.push(("n".to_owned(), format!("{text}{number}@Mail.Example.org")));
        users.push((text, email(number)));
    }
    users.push(("n".to_owned(), "a+tag@example.org".to_owned()));
    users.push(("n".to_owned(), " padded@example.org ".to_owned()));

    let numbered = (0..).zip(users);
    numbered
        .map(|(user, (name, email))| create(user, name, email))
        .collect()
}

/// Returns a script that creates the unusual users, takes the steps `between`, and reads each user.
fn texts_are_changed(between: &[Step], read: impl Fn(UserNumber) -> Step) -> Vec<Step> {
    let creations = unusual_users();
    let reads = Vec::from_iter((0..).take(creations.len()).map(read));
    [&creations, between, &reads].concat()
}

/// Helper: checks a service with unusual names and e-mails, and with up to `most` users.
pub fn service_corners(property: &mut PropertyRunner<Script>, most: u16, holds: Property) -> Verdict {
    let full_table_loses_users = |count| vec![create_user(1), census(count), create_user(2), get(1), get(2)];

    property
        .corners(|property| property.every([texts_are_changed(&[], get)], holds))
        .and_then(|| property.burst(MANY, most, full_table_loses_users, holds))
}

/// Helper: checks a service with many concurrent calls.
pub fn concurrency_corners(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    property.sizes(MANY, |count| vec![concurrent_census(count)], holds)
}

/// R5: an ID that only resembles a user's ID is unknown, and a refusal disturbs no later call.
pub fn refusals_are_exact_and_change_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    property.corners(|property| property.every(altered_ids(), matches_reference))
}

/// Returns scripts that mix creations with lookups of altered IDs, and with nameless users.
pub fn altered_ids() -> [Vec<Step>; 2] {
    let mut similar_id_finds_a_user = vec![create_user(1), create_user(2)];
    for alteration in ALTERATIONS {
        similar_id_finds_a_user.extend([get_altered(1, alteration), get_altered(2, alteration)]);
    }

    let mut refusal_shifts_ids = Vec::new();
    for user in 0..17 {
        let nameless = create(100, String::new(), email(100 + user));
        refusal_shifts_ids.extend([nameless, get(user), create_user(user), get(user), get(0)]);
    }
    [similar_id_finds_a_user, refusal_shifts_ids]
}

/// R7: a client gets any user unchanged, from any address, also among many servers and services.
pub fn clients_handle_unusual_users_and_addresses(property: &mut PropertyRunner<Script>) -> Verdict {
    address_and_text_corners(property, keeps_users_and_refuses_nothing)
}

/// Helper: checks clients with unusual users, IDs and addresses, and with many servers and services.
pub fn address_and_text_corners(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let transport_changes_texts = texts_are_changed(&[serve_service(PORT)], |user| client_get(PORT, user));

    let mut transport_changes_ids = vec![serve(PORT, vec![1])];
    for alteration in ALTERATIONS {
        transport_changes_ids.extend([client_get_altered(PORT, 1, alteration), client_get(PORT, 1)]);
    }

    let mut scripts = vec![transport_changes_texts, transport_changes_ids];
    for port in NAMED_HOSTS.map(|(port, _)| port).into_iter().chain([HIGH_PORT]) {
        scripts.push(vec![serve(port, vec![1]), connect(port), client_get(port, 1)]);
    }

    let long_response_is_cut = |length| {
        let creation = create(1, "n".repeat(length), email(1));
        vec![creation, serve_service(PORT), client_get(PORT, 1), client_get(PORT, 1)]
    };
    let large_service_loses_users = |count| {
        let mut script = vec![create_user(1), census(count), create_user(2), serve_service(PORT)];
        script.extend([client_get(PORT, 1), client_get(PORT, 2)]);
        script
    };
    let services_are_dropped = |others| vec![serve_among_others(PORT, vec![1], others), client_get(PORT, 1)];

    property
        .corners(|property| property.every(scripts, holds))
        .and_then(|| property.sizes(HUGE_TEXT, long_response_is_cut, holds))
        .and_then(|| property.sizes(257, large_service_loses_users, holds))
        .and_then(|| property.sizes(257, services_are_dropped, holds))
        .and_then(|| property.sizes(65, servers_are_confused, holds))
}

/// Returns a script that starts `count` servers with one user each, and then calls each server.
fn servers_are_confused(count: UserNumber) -> Vec<Step> {
    let port = |user| 2000 + Port::from(user);

    let mut script = Vec::from_iter((0..count).map(|user| serve(port(user), vec![user])));
    script.extend((0..count).map(|user| client_get(port(user), user)));
    script
}

/// R7: a server answers several clients, many calls, and the calls that follow failed calls.
pub fn server_handles_many_clients_and_calls(property: &mut PropertyRunner<Script>) -> Verdict {
    traffic_corners(property, keeps_users_and_refuses_nothing)
}

/// Helper: checks a server with many clients, and with repeated, concurrent and failed calls.
pub fn traffic_corners(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    const UNKNOWN_USER: UserNumber = 9;
    let start = || serve(PORT, vec![1, 2, 3]);

    let clients_wait = |count| {
        vec![
            start(),
            client_get(PORT, 1),
            crowd_get(PORT, 2, count),
            client_get(PORT, 1),
        ]
    };
    let answers_are_swapped = |count| {
        vec![
            start(),
            client_get_concurrently(PORT, vec![1, 2, 3], count),
            client_get(PORT, 2),
        ]
    };
    let calls_use_up_the_client = |count| {
        vec![
            start(),
            client_get_repeatedly(PORT, 1, count),
            client_get_repeatedly(PORT, UNKNOWN_USER, count),
            client_get(PORT, 2),
        ]
    };
    let connections_use_up_the_server = |count| {
        let mut script = vec![start()];
        for _ in 0..count {
            script.extend([connect(PORT), client_get(PORT, 1)]);
        }
        script
    };
    let client_gives_up = |count| vec![client_get_repeatedly(PORT, 1, count), start(), client_get(PORT, 1)];

    let few = [clients_wait(1), answers_are_swapped(2), client_gives_up(1)];
    property
        .corners(|property| property.every(shrink::never(few), holds))
        .and_then(|| property.sizes(FEW, clients_wait, holds))
        .and_then(|| property.sizes(FEW, answers_are_swapped, holds))
        .and_then(|| property.burst(257, MANY, calls_use_up_the_client, holds))
        .and_then(|| property.burst(FEW, 257, connections_use_up_the_server, holds))
        .and_then(|| property.burst(17, FEW, client_gives_up, holds))
}

/// R8: a call fails with the right code beside another server, and at a server without services.
pub fn call_errors_depend_only_on_their_server(property: &mut PropertyRunner<Script>) -> Verdict {
    let other_server_answers = vec![
        serve(OTHER_PORT, vec![1]),
        client_get(OTHER_PORT, 1),
        client_get(PORT, 1),
        serve_others(PORT),
        client_get(PORT, 1),
        client_get(OTHER_PORT, 1),
    ];
    let empty_server_is_absent = vec![serve_nothing(PORT), client_get(PORT, 1)];

    let scripts = shrink::never([other_server_answers, empty_server_is_absent]);
    property.corners(|property| {
        property.every(scripts, |case| match case.steps().next() {
            // The statement lets `serve` refuse a server without services.
            Some((_, _, Response::serve_nothing(false))) => Ok(()),
            _ => matches_reference(case),
        })
    })
}
