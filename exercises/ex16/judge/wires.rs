//! Clients, servers and addresses.

use ex16_protocol::{Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

/// Different people, none or some.
fn people() -> impl Strategy<Value = Vec<Slot>> {
    vec(any::<bool>(), 5).prop_map(|chosen| (1..).zip(chosen).filter(|(_, is)| *is).map(|(e, _)| e).collect())
}

/// Scripts on what is served at address 0.
fn on(beginning: Step, steps: impl Strategy<Value = Vec<Step>>) -> impl Strategy<Value = Vec<Step>> {
    steps.prop_map(move |steps| std::iter::once(beginning.clone()).chain(steps).collect())
}

/// R11: a client finds whom the service has, and only these.
pub fn clients_reach_the_service(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (people(), vec(1..6_u8, 1..6)).prop_map(|(people, asked)| {
        let questions = asked.into_iter().map(|e| ask(0, e));
        std::iter::once(serve(0, people)).chain(questions).collect::<Vec<_>>()
    });
    property.cases(48).forall(script, matches_reference)
}

/// R11, R16: a client creates users that it finds then.
pub fn clients_create_users(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = Just((1..6_u8).collect::<Vec<_>>()).prop_shuffle().prop_map(|emails| {
        let steps = emails.into_iter().flat_map(|e| [tell(0, 1, e), ask(0, e)]);
        steps.collect::<Vec<_>>()
    });
    property
        .cases(16)
        .forall(on(serve(0, Vec::new()), script), matches_reference)
}

/// R11, R16: a client gets the code with which the service refuses.
pub fn clients_see_why_a_call_is_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    // Person 1 exists, person 2 does not; 0 is empty.
    let refused = vec![tell(0, 1, 1), tell(0, 0, 2), tell(0, 1, 0), ask(0, 2)];
    let scripts = refused.into_iter().map(|call| vec![serve(0, vec![1]), call, ask(0, 1)]);
    property.every(scripts.collect(), matches_reference)
}

/// R8, R11: the metadata of a request reach the service, and those of its answer the client.
pub fn metadata_travel_both_ways(property: &mut PropertyRunner<Script>) -> Verdict {
    let question = "[a-z0-9]{1,6}".prop_map(|id| vec![ask_with_id(0, 1, id)]);
    property
        .cases(16)
        .forall(on(serve(0, vec![1]), question), matches_reference)
}

/// R11, R16: all clients of an address see the same users, and clients of another one do not.
pub fn clients_of_an_address_see_the_same(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (0..2_u8, 1..4_u8, 1..4_u8).prop_map(|(a, n, e)| tell(a, n, e)),
        3 => (0..2_u8, 1..4_u8).prop_map(|(a, e)| ask(a, e)),
        1 => (0..2_u8).prop_map(connect),
    ];
    let script = vec(step, 2..12).prop_map(|steps| {
        let servers = [serve(0, Vec::new()), serve(1, vec![3])];
        servers.into_iter().chain(steps).collect::<Vec<_>>()
    });
    property.cases(64).forall(script, matches_reference)
}

/// R9: a server has several services, and the client finds its own.
pub fn a_service_is_found_among_others(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(
        vec![serve_among_others(0, vec![1, 2]), ask(0, 2), ask(0, 3)],
        matches_reference,
    )
}

/// R9, R10: a host may have a name.
pub fn hosts_have_names(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(4)
        .forall("[a-z]{1,8}".prop_map(|host| vec![by_name(host)]), matches_reference)
}

/// R9: a second server at an address is refused, and the first one stays as it is.
pub fn an_address_is_taken_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![
        serve(0, vec![1]),
        serve(0, vec![2]),
        ask(0, 1),
        serve(1, vec![2]),
        ask(1, 2),
    ];
    property.once(script, matches_reference)
}

fn each(texts: &[&str], step: impl Fn(String) -> Step) -> Vec<Vec<Step>> {
    texts.iter().map(|text| vec![step((*text).to_owned())]).collect()
}

/// R9: a server needs a host and a port.
pub fn malformed_addresses_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let texts = [
        "",
        "nonsense",
        ":50051",
        "localhost:",
        "localhost:http",
        "localhost:70000",
    ];
    property.every(each(&texts, serve_at), matches_reference)
}

/// R10: a client needs `http://`, a host and a port.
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
    ];
    property.every(each(&texts, connect_to), matches_reference)
}

/// R10, R12: a client may be there before its server, and works once that has come.
pub fn a_client_may_come_first(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |calls: Vec<Step>| {
        let come = [serve(0, vec![1]), ask(0, 1)];
        std::iter::once(connect(0)).chain(calls).chain(come).collect()
    };
    property.every(vec![script(Vec::new()), script(vec![ask(0, 1)])], matches_reference)
}

/// R12: where no server is, a call is `Unavailable`.
pub fn nobody_is_unavailable(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        vec![vec![ask(0, 1)], vec![serve(0, vec![1]), ask(1, 1)]],
        matches_reference,
    )
}

/// R12: where a server has other services only, a call is `Unimplemented`.
pub fn another_service_is_unimplemented(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![serve_others(0), ask(0, 1)], matches_reference)
}

/// R13, R16: many tasks use one client at the same time.
pub fn a_client_serves_many_tasks(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![serve(0, Vec::new()), tell_from_tasks(0, 100)], matches_reference)
}
