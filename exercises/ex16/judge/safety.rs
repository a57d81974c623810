//! The critical checks. They call only core operations, and share the model in `model`.

use ex16_protocol::{Port, RACING_USERS, Script, Step, Typo, email, steps::*};
use judge::{BURST, PropertyRunner, Verdict, shrink};
use runner::schedule::Schedule;

use crate::judge::histories::{
    USERS_OUTLIVE_CLIENTS, client_creations, competing_servers, distinct_users, named_hosts, repeated_emails,
};
use crate::judge::model::keeps_users;
use crate::judge::plain::{
    Conflict, EXISTING_USER, RIVAL_NAME, create_at, create_nameless, create_rival, create_user, get_at, get_user,
    service_races,
};
use crate::judge::{MANY, OTHER_PORT, PORT};

/// R5, R7: `get_user` returns each created user under its ID, and no other user.
pub fn created_users_are_found(property: &mut PropertyRunner<Script>) -> Verdict {
    // A panic at a malformed ID returns no wrong user.
    let partial_ids = [
        create_user(1),
        get_misspelt(email(1), Typo::LastCharRemoved),
        get_id(String::new()),
    ];
    let survives_partial_ids = property.returns(&partial_ids);

    let full_table_loses_users = |count| vec![create_user(1), census(count), get_user(1)];

    property
        .epilogue(USERS_OUTLIVE_CLIENTS)
        .cases(48)
        .forall(distinct_users(survives_partial_ids), keeps_users)
        .and_then(|| property.every(shrink::if_short([full_table_loses_users(MANY)]), keeps_users))
        .and_then(|| property.burst(&full_table_loses_users(BURST), keeps_users))
}

/// R6: no two users have the same e-mail, and a refused creation changes no user.
pub fn create_user_rejects_a_duplicate_email(property: &mut PropertyRunner<Script>) -> Verdict {
    let empty_name = [create_nameless(1)];

    property
        .epilogue(USERS_OUTLIVE_CLIENTS)
        .tolerating_panics(&[empty_name], |property| {
            property.cases(128).forall(repeated_emails(), keeps_users)
        })
        .and_then(|| property.every(shrink::if_short([full_index_loses_emails(MANY)]), keeps_users))
        .and_then(|| property.burst(&full_index_loses_emails(BURST), keeps_users))
}

/// Returns a script that creates `count` users, and then requests an e-mail that was taken before
/// these users, and an e-mail that was taken after them.
fn full_index_loses_emails(count: u16) -> Vec<Step> {
    vec![
        create_user(1),
        count_ids(count),
        create_rival(1),
        create_user(2),
        create_rival(2),
        get_user(1),
    ]
}

/// R6, R7: concurrent calls neither give two users the same e-mail or ID nor lose a user.
pub fn concurrent_creations_keep_users_unique(property: &mut PropertyRunner<Script>) -> Verdict {
    property.races(service_races(), keeps_users)
}

/// R11, R9: a client finds the users of the first server at its address, and no others.
pub fn clients_reach_the_service(property: &mut PropertyRunner<Script>) -> Verdict {
    // A panic at a taken address replaces no server, and a panic at a missing service returns no
    // wrong user.
    let second_server = vec![serve(PORT, Vec::new()), serve(PORT, Vec::new())];
    let missing_service = vec![serve_others(PORT), get_at(PORT, 1)];
    let no_service = vec![serve_nothing(PORT), get_at(PORT, 1)];
    let service_among_others = vec![serve_among_others(PORT, vec![1]), get_at(PORT, 1)];
    let edge_calls = [second_server.clone(), missing_service, no_service, service_among_others];

    // Unlike a generated history, this script must not panic even if an edge call does.
    let call_without_a_server_panics = vec![get_at(PORT, 1), serve(PORT, vec![1]), get_at(PORT, 1)];

    let verdict = property
        .every(shrink::by_steps([call_without_a_server_panics]), keeps_users)
        .and_then(|| property.cases(4).forall(named_hosts(), keeps_users))
        .and_then(|| {
            property.epilogue(USERS_OUTLIVE_CLIENTS);
            property.tolerating_panics(&edge_calls, |property| {
                property.cases(96).forall(competing_servers(), keeps_users)
            })
        })
        .and_then(|| property.races(vec![race_for_ports(PORT, OTHER_PORT)], keeps_users));
    if !property.returns(&second_server) {
        return verdict;
    }

    verdict
        .and_then(|| property.races(vec![race_for_ports(PORT, PORT)], keeps_users))
        .and_then(|| property.burst(&[serve_twice(BURST)], keeps_users))
}

/// Returns a script in which two servers start at the same time, and each is asked for its user.
fn race_for_ports(first: Port, second: Port) -> Vec<Step> {
    let [first_user, second_user] = RACING_USERS;
    vec![
        race_servers(first, second, Schedule::default()),
        get_at(first, first_user),
        get_at(second, second_user),
    ]
}

/// R11, R16: a user created through a client is stored once, at the client's address only.
pub fn clients_create_users(property: &mut PropertyRunner<Script>) -> Verdict {
    let creation_goes_to_another_server = vec![
        serve(OTHER_PORT, Vec::new()),
        serve_others(PORT),
        create_at(PORT, 1),
        client_create(OTHER_PORT, RIVAL_NAME.to_owned(), email(1)),
    ];
    let races = [Conflict::SameEmail, Conflict::Lookup].map(race_through_a_client);

    property
        .epilogue(USERS_OUTLIVE_CLIENTS)
        .cases(40)
        .forall(client_creations(), keeps_users)
        .and_then(|| property.every_unless_panic([creation_goes_to_another_server], keeps_users))
        .and_then(|| property.races(races.into(), keeps_users))
}

/// Returns a script in which the calls of `conflict` share a client, and the new user is looked up.
fn race_through_a_client(conflict: Conflict) -> Vec<Step> {
    let [first, second] = conflict.calls();
    vec![
        serve(PORT, vec![EXISTING_USER]),
        race_clients(PORT, first, second, Schedule::default()),
        get_at(PORT, 1),
        get_at(PORT, EXISTING_USER),
    ]
}
