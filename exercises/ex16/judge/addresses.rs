//! Checks of the addresses of servers and the endpoints of clients.

use ex16_protocol::{Port, Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};

use crate::judge::plain::get_at;
use crate::judge::{OTHER_PORT, PAST_64, PORT};

/// R9, R10: an address may have any host name and any port up to 65535.
pub fn any_host_name_and_port_is_accepted(property: &mut PropertyRunner<Script>) -> Verdict {
    /// Some of these ports are prefixes of others, or equal to others modulo 256.
    const PORTS: [Port; 7] = [1, 8080, 80, 800, 336, 32_768, 65_535];

    let hosts = ["a", "http", "the-host", "My.Host", "db_1"];
    let host_name_is_refused = hosts.map(|host| by_name(host.to_owned())).to_vec();

    // Each port is asked for a user of its own, before its server starts and after all servers have
    // started.
    let mut starts = Vec::new();
    let mut lookups = Vec::new();
    for (user, port) in (1..).zip(PORTS) {
        starts.extend([get_at(port, user), serve(port, vec![user])]);
        lookups.push(get_at(port, user));
    }
    let ports_are_confused = [starts, lookups].concat();

    property.every(
        shrink::if_short([host_name_is_refused, ports_are_confused]),
        matches_reference,
    )
}

/// R9: a second server at an address is refused, and the first one stays as it is.
pub fn serve_on_a_used_address_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let last_server_wins = vec![
        serve(PORT, vec![1]),
        serve(PORT, vec![2]),
        get_at(PORT, 1),
        serve(OTHER_PORT, vec![2]),
        get_at(OTHER_PORT, 2),
    ];
    let server_without_users_is_replaced = vec![serve_others(PORT), serve(PORT, vec![1]), get_at(PORT, 1)];
    let refusal_or_client_frees_the_address = vec![
        serve(PORT, vec![1]),
        serve_others(PORT),
        serve(PORT, vec![2]),
        get_at(PORT, 1),
        connect(PORT),
        serve(PORT, vec![2]),
        get_at(PORT, 1),
    ];

    let mut full_registry_evicts = Vec::from_iter((1..=PAST_64).map(|port| serve(port, vec![1])));
    full_registry_evicts.extend([serve_others(1), get_at(1, 1)]);

    let scripts = [
        last_server_wins,
        server_without_users_is_replaced,
        refusal_or_client_frees_the_address,
        full_registry_evicts,
    ];
    property.every(shrink::if_short(scripts), matches_reference)
}

/// R9: `serve` gives `InvalidArgument` unless the address is `host:port`.
pub fn malformed_addresses_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let addresses = [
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
    let scripts = addresses.map(|address| vec![serve_at(address.to_owned())]);
    property.every(shrink::if_short(scripts), matches_reference)
}

/// R10: `connect` gives `InvalidArgument` unless the endpoint is `http://host:port`.
pub fn malformed_endpoints_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let endpoints = [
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
    let scripts = endpoints.map(|endpoint| vec![connect_to(endpoint.to_owned())]);
    property.every(shrink::if_short(scripts), matches_reference)
}
