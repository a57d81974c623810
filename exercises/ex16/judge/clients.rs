//! Checks of clients, servers and addresses.

use ex16_protocol::{Port, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::{LONG, MANY};

/// More servers or failed calls than a limit of 64 allows.
const PAST_64: u16 = 70;

pub const PORT: Port = 50051;
pub const OTHER_PORT: Port = 50052;

/// R11, R16: a failed client call has the error code of its cause.
pub fn client_call_returns_the_service_error_code(property: &mut PropertyRunner<Script>) -> Verdict {
    // User 1 exists and user 2 does not. Name 0 and e-mail 0 are empty.
    let refused = vec![
        client_create(PORT, 1, 1),
        client_create(PORT, 0, 2),
        client_create(PORT, 1, 0),
        client_get(PORT, 2),
    ];
    let scripts = refused
        .into_iter()
        .map(|call| vec![serve(PORT, vec![1]), call, client_get(PORT, 1)]);
    let examples = [
        vec![
            client_create(PORT, 1, 1),
            client_create(PORT, 0, 1),
            serve(PORT, Vec::new()),
            client_create(PORT, 1, 1),
            client_create(PORT, 1, 1),
        ],
        vec![serve_others(PORT), client_create(PORT, 1, 1), client_create(PORT, 1, 1)],
    ];
    property
        .every(scripts, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R11, R8: request metadata reaches the service, and response metadata reaches the client.
pub fn metadata_travel_both_ways(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut script = vec![serve(PORT, vec![1])];
    for (e, id) in (2..).zip(["a1".into(), "B2, é".into(), String::new(), "7".repeat(LONG)]) {
        script.extend([
            client_get_with_id(PORT, 1, id.clone()),
            client_create_with_id(PORT, e, id),
        ]);
    }
    property.every(shrink::by_steps([script]), matches_reference)
}

/// R11, R16: all clients of an address see the same users, and clients of another one do not.
pub fn clients_of_one_address_see_the_same_users(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (PORT..=OTHER_PORT, 1..4_u8, 1..4_u8).prop_map(|(a, n, e)| client_create(a, n, e)),
        3 => (PORT..=OTHER_PORT, 1..4_u8).prop_map(|(a, e)| client_get(a, e)),
        1 => (PORT..=OTHER_PORT).prop_map(connect),
    ];
    let script = vec(step, 2..12).prop_map(|steps| {
        let servers = [serve(PORT, Vec::new()), serve(OTHER_PORT, vec![3])];
        servers.into_iter().chain(steps).collect::<Vec<_>>()
    });
    property.cases(64).forall(script, matches_reference)
}

/// R9: a client reaches the `UserServiceServer` of a server that also has other services.
pub fn client_finds_its_service_among_several(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::by_steps([vec![
            serve_among_others(PORT, vec![1, 2]),
            client_get(PORT, 2),
            client_get(PORT, 3),
        ]]),
        matches_reference,
    )
}

/// R9, R10: an address may have any host name and any port up to 65535.
pub fn any_host_name_and_port_is_accepted(property: &mut PropertyRunner<Script>) -> Verdict {
    let hosts = ["a", "http", "the-host", "My.Host", "db_1"].map(|host| by_name(host.into()));
    // Some ports are prefixes of others, or equal to them modulo 256.
    let ports = [1, 8080, 80, 800, 336, 32_768, 65_535];
    let mut servers: Vec<_> = (1..)
        .zip(ports)
        .flat_map(|(e, port)| [client_get(port, e), serve(port, vec![e])])
        .collect();
    servers.extend((1..).zip(ports).map(|(e, port)| client_get(port, e)));
    property.every(shrink::if_short([hosts.to_vec(), servers]), matches_reference)
}

/// R9: a second server at an address is refused, and the first one stays as it is.
pub fn serve_on_a_used_address_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![
        serve(PORT, vec![1]),
        serve(PORT, vec![2]),
        client_get(PORT, 1),
        serve(OTHER_PORT, vec![2]),
        client_get(OTHER_PORT, 2),
    ];
    let examples = [
        vec![serve_others(PORT), serve(PORT, vec![1]), client_get(PORT, 1)],
        vec![
            serve(PORT, vec![1]),
            serve_others(PORT),
            serve(PORT, vec![2]),
            client_get(PORT, 1),
            connect(PORT),
            serve(PORT, vec![2]),
            client_get(PORT, 1),
        ],
        (1..=PAST_64)
            .map(|port| serve(port, vec![1]))
            .chain([serve_others(1), client_get(1, 1)])
            .collect(),
    ];
    property
        .every(shrink::by_steps([script]), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

fn one_script_each(texts: &[&str], step: impl Fn(String) -> Step) -> Vec<Vec<Step>> {
    texts.iter().map(|text| vec![step((*text).to_owned())]).collect()
}

/// R9: `serve` gives `InvalidArgument` unless the address is `host:port`.
pub fn malformed_addresses_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let texts = [
        "",
        "nonsense",
        ":50051",
        "localhost:",
        "localhost:http",
        "localhost:70000",
        "localhost:65536",
        "localhost:-1",
        "localhost:80x",
        "localhost:80:",
        "localhost:4294967376",
        "50051",
    ];
    property.every(shrink::if_short(one_script_each(&texts, serve_at)), matches_reference)
}

/// R10: `connect` gives `InvalidArgument` unless the endpoint is `http://host:port`.
pub fn malformed_endpoints_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let texts = [
        "",
        "nonsense",
        "localhost:50051",
        "ftp://localhost:50051",
        "http://",
        "http://localhost",
        "http://:50051",
        "http://localhost:http",
        "http://localhost:70000",
        "http://localhost:65536",
        "http://localhost:-1",
        "http://localhost:80x",
        "http:/localhost:80",
        "httpx://localhost:80",
        "xhttp://localhost:80",
        "éééé:80",
    ];
    property.every(shrink::if_short(one_script_each(&texts, connect_to)), matches_reference)
}

/// R10, R12: a client that connects before its server starts works from then on.
pub fn client_may_connect_before_the_server_starts(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |calls: Vec<Step>| -> Vec<Step> {
        let start_and_call = [serve(PORT, vec![1]), client_get(PORT, 1)];
        std::iter::once(connect(PORT))
            .chain(calls)
            .chain(start_and_call)
            .collect()
    };
    property.every(
        vec![
            script(Vec::new()),
            script(vec![client_get(PORT, 1)]),
            script(vec![client_get(PORT, 1); PAST_64.into()]),
            [script(vec![idle()]), vec![idle(), client_get(PORT, 1)]].concat(),
        ],
        matches_reference,
    )
}

/// R12: a call to an address without a server gives `Unavailable`.
pub fn call_without_a_server_returns_unavailable(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        vec![
            vec![client_get(PORT, 1)],
            vec![serve(PORT, vec![1]), client_get(OTHER_PORT, 1)],
        ],
        matches_reference,
    )
}

/// R12: a call to a server without a `UserServiceServer` gives `Unimplemented`.
pub fn call_to_a_missing_service_returns_unimplemented(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::if_short(
            [serve_others(PORT), serve_nothing(PORT)]
                .map(|start| vec![start, client_get(PORT, 1), client_get(PORT, 1)]),
        ),
        matches_reference,
    )
}

/// R13, R16: many tasks use one client at the same time.
pub fn client_can_be_shared_between_tasks(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::by_steps([vec![serve(PORT, Vec::new()), create_from_tasks(PORT, MANY)]]),
        matches_reference,
    )
}
