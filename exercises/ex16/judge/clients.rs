//! Checks of the results of calls through clients.

use ex16_protocol::{Script, Step, email, name, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::plain::{create_at, get_at};
use crate::judge::users::request_ids;
use crate::judge::{MANY, OTHER_PORT, PAST_64, PORT};

/// R11, R16: a failed client call has the error code of its cause.
pub fn client_call_returns_the_service_error_code(property: &mut PropertyRunner<Script>) -> Verdict {
    let taken_email = create_at(PORT, 1);
    let empty_name = client_create(PORT, String::new(), email(2));
    let empty_email = client_create(PORT, name(2), String::new());
    let unknown_id = get_at(PORT, 2);

    let mut scripts = Vec::new();
    for refused_call in [taken_email, empty_name.clone(), empty_email, unknown_id] {
        scripts.push(vec![serve(PORT, vec![1]), refused_call, get_at(PORT, 1)]);
    }

    let client_validates_or_remembers = vec![
        create_at(PORT, 1),
        empty_name,
        serve(PORT, Vec::new()),
        create_at(PORT, 1),
        create_at(PORT, 1),
    ];
    let missing_service_has_another_code = vec![serve_others(PORT), create_at(PORT, 1), create_at(PORT, 1)];
    scripts.extend([client_validates_or_remembers, missing_service_has_another_code]);
    property.every(shrink::by_steps(scripts), matches_reference)
}

/// R11, R8: request metadata reaches the service, and response metadata reaches the client.
pub fn metadata_travel_both_ways(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut script = vec![serve(PORT, vec![1])];
    for (new_user, request_id) in (2..).zip(request_ids()) {
        script.push(client_get_with_id(PORT, 1, request_id.clone()));
        script.push(client_create_with_id(PORT, new_user, request_id));
    }
    property.every(shrink::by_steps([script]), matches_reference)
}

/// R11, R16: all clients of an address see the same users, and clients of another one do not.
pub fn clients_of_one_address_see_the_same_users(property: &mut PropertyRunner<Script>) -> Verdict {
    let ports = || PORT..=OTHER_PORT;
    let names = (1..=3_u8).prop_map(name);
    let emails = || (1..=3_u8).prop_map(email);
    let step = prop_oneof![
        2 => (ports(), names, emails()).prop_map(|(port, name, email)| client_create(port, name, email)),
        3 => (ports(), emails()).prop_map(|(port, email)| client_get(port, email)),
        1 => ports().prop_map(connect),
    ];

    let scripts = vec(step, 2..12).prop_map(|steps| {
        let mut script = vec![serve(PORT, Vec::new()), serve(OTHER_PORT, vec![3])];
        script.extend(steps);
        script
    });
    property.cases(64).forall(scripts, matches_reference)
}

/// R9: a client reaches the `UserServiceServer` of a server that also has other services.
pub fn client_finds_its_service_among_several(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![serve_among_others(PORT, vec![1, 2]), get_at(PORT, 2), get_at(PORT, 3)];
    property.every(shrink::by_steps([script]), matches_reference)
}

/// R10, R12: a client that connects before its server starts works from then on.
pub fn client_may_connect_before_the_server_starts(property: &mut PropertyRunner<Script>) -> Verdict {
    let server_is_found_when_connecting = connect_early(Vec::new());
    let failure_is_remembered = connect_early(vec![get_at(PORT, 1)]);
    let client_gives_up = connect_early(vec![get_at(PORT, 1); PAST_64.into()]);

    let mut idle_client_expires = connect_early(vec![idle()]);
    idle_client_expires.extend([idle(), get_at(PORT, 1)]);

    let scripts = [
        server_is_found_when_connecting,
        failure_is_remembered,
        client_gives_up,
        idle_client_expires,
    ];
    property.every(scripts, matches_reference)
}

/// Returns a script that connects, takes the steps `meanwhile`, starts the server and calls it.
fn connect_early(meanwhile: Vec<Step>) -> Vec<Step> {
    let mut script = vec![connect(PORT)];
    script.extend(meanwhile);
    script.extend([serve(PORT, vec![1]), get_at(PORT, 1)]);
    script
}

/// R12: a call to an address without a server gives `Unavailable`.
pub fn call_without_a_server_returns_unavailable(property: &mut PropertyRunner<Script>) -> Verdict {
    let without_any_server = vec![get_at(PORT, 1)];
    let beside_another_server = vec![serve(PORT, vec![1]), get_at(OTHER_PORT, 1)];
    property.every([without_any_server, beside_another_server], matches_reference)
}

/// R12: a call to a server without a `UserServiceServer` gives `Unimplemented`.
pub fn call_to_a_missing_service_returns_unimplemented(property: &mut PropertyRunner<Script>) -> Verdict {
    let starts = [serve_others(PORT), serve_nothing(PORT)];
    let scripts = starts.map(|start| vec![start, get_at(PORT, 1), get_at(PORT, 1)]);
    property.every(shrink::if_short(scripts), matches_reference)
}

/// R13, R16: many tasks use one client at the same time.
pub fn client_can_be_shared_between_tasks(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![serve(PORT, Vec::new()), create_from_tasks(PORT, MANY)];
    property.every(shrink::by_steps([script]), matches_reference)
}
