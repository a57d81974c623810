//! The critical checks, and the model of users and servers that they share.
//!
//! The model follows the submission's answers. It accepts any error code, and any refusal that
//! loses nothing, except that of a new, valid user or of the first server.

use std::collections::{BTreeMap, BTreeSet};

use ex16_protocol::{Answer, Call, ErrorCode, Port, Response, Script, Slot, Step, Typo, email, name, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::subsequence};
use runner::schedule::Schedule;

use crate::judge::clients::{OTHER_PORT, PORT};
use crate::judge::{LONG, MANY};

/// The expected and the actual outcome of a step.
type Mismatch = (String, String);

/// The users of one service.
#[derive(Default)]
struct Users {
    /// The name of each user, by e-mail.
    names: BTreeMap<Slot, Slot>,
    /// The e-mails of all creations, including refused ones.
    tried: BTreeSet<Slot>,
}

impl Users {
    fn apply(&mut self, call: Call, answer: &Answer, is_concurrent: bool) -> Result<(), Mismatch> {
        let is_user = |n, e| {
            answer
                .as_ref()
                .is_ok_and(|user| user.has_id && user.name == name(n) && user.email == email(e))
        };
        let user = |n, e| format!("the user {:?} with the e-mail {:?} and its ID", name(n), email(e));
        let expected = match call {
            Call::Create(n, e) => {
                let is_due = self.tried.insert(e) && n > 0 && !is_concurrent;
                if answer.is_ok() && self.names.insert(e, n).is_some() {
                    Some(format!("an error, because a user has the e-mail {:?}", email(e)))
                } else {
                    ((answer.is_ok() || is_due) && !is_user(n, e)).then(|| user(n, e))
                }
            }
            Call::Get(e) => match (self.names.get(&e), answer) {
                (Some(_), Err(code)) if is_concurrent && *code != ErrorCode::NotFound => None,
                (Some(n), _) => (!is_user(*n, e)).then(|| user(*n, e)),
                (None, _) => answer
                    .is_ok()
                    .then(|| "an error, because no user has this ID".to_owned()),
            },
        };
        expected.map_or(Ok(()), |expected| Err((expected, format!("{answer:?}"))))
    }
}

/// The services by port. `None` is the one that scripts call directly.
struct Services(BTreeMap<Option<Port>, Users>);

impl Services {
    /// Returns the rule that a wrong answer to `step` breaks.
    fn rule(&self, step: &Step, has_raced: bool) -> &'static str {
        let is_taken = |e: &Slot| self.0.get(&None).is_some_and(|users| users.names.contains_key(e));
        match step {
            Step::serve { .. } | Step::serve_others { .. } | Step::serve_twice { .. } | Step::race_servers { .. } => {
                "R9: the first server at an address starts, and any later one is refused."
            }
            Step::client_create { .. }
            | Step::client_get { .. }
            | Step::race_clients { .. }
            | Step::found_at_another_host { .. } => {
                "R11: a client call returns what the service at its address returns."
            }
            Step::race { .. } => "R6: of two creations with one e-mail only one succeeds, and no user is changed.",
            Step::create { e, .. } if is_taken(e) => "R6: an e-mail that a user has is refused.",
            _ if has_raced => "R7: users that are created at the same time get different IDs.",
            _ => "R5: a new user is created, and `get_user` returns it under its ID only.",
        }
    }

    fn apply(&mut self, step: &Step, response: &Response) -> Result<(), Mismatch> {
        match (step, response) {
            (Step::create { n, e }, Response::create(answer)) => self.call(None, Call::Create(*n, *e), answer, false),
            (Step::get { e }, Response::get(answer)) => self.call(None, Call::Get(*e), answer, false),
            (Step::client_create { a, n, e }, Response::client_create(answer)) => {
                self.call(Some(*a), Call::Create(*n, *e), answer, false)
            }
            (Step::client_get { a, e }, Response::client_get(answer)) => {
                self.call(Some(*a), Call::Get(*e), answer, false)
            }
            (Step::race { a, b, .. }, Response::race(raced)) => self.race(None, [*a, *b], &raced.results),
            (Step::race_clients { port, a, b, .. }, Response::race_clients(raced)) => {
                self.race(Some(*port), [*a, *b], &raced.results)
            }
            (Step::serve { a, users }, Response::serve(false)) if self.0.len() == 1 => Err((
                format!("a server at port {a} with {} users", users.len()),
                "an error".to_owned(),
            )),
            (Step::serve { a, users }, Response::serve(true)) => self.serve(*a, users),
            (Step::serve_others { a }, Response::serve_others(true)) => {
                self.serve(*a, &[])?;
                // Without a `UserServiceServer`, no creation has to succeed.
                self.0.entry(Some(*a)).or_default().tried.extend(0..=Slot::MAX);
                Ok(())
            }
            (_, Response::serve_twice(ports @ 1..)) => Err((
                "only one server at each port".to_owned(),
                format!("{ports} ports accept a second one"),
            )),
            (_, Response::get_misspelt(Ok(user)) | Response::get_id(Ok(user))) => {
                Err(("an error, because no user has this ID".to_owned(), format!("{user:?}")))
            }
            (_, Response::found_at_another_host(true)) => Err((
                "an error, because no server has this address".to_owned(),
                "the user of another host's server".to_owned(),
            )),
            (Step::race_servers { a, b, .. }, Response::race_servers(raced)) => {
                let started = [(*a, 1), (*b, 2)].into_iter().zip(raced.results);
                started
                    .filter(|(_, is_ok)| *is_ok)
                    .try_for_each(|((port, e), _)| self.serve(port, &[e]))
            }
            (_, Response::get_elsewhere(Ok(user))) => Err((
                "an error, because this service has no users".to_owned(),
                format!("{user:?}"),
            )),
            (_, Response::count_found((created, found))) if found != created || *created < 2 => Err((
                "users are created, and each is found under its ID".to_owned(),
                format!("{created} are created, and {found} found"),
            )),
            (Step::create_and_get { name, email }, Response::create_and_get(Ok(user)))
                if user.name != *name || !user.email.eq_ignore_ascii_case(email) =>
            {
                Err((
                    format!("the user {name:?} with the e-mail {email:?}"),
                    format!("{user:?}"),
                ))
            }
            _ => Ok(()),
        }
    }

    fn call(&mut self, port: Option<Port>, call: Call, answer: &Answer, is_concurrent: bool) -> Result<(), Mismatch> {
        match self.0.get_mut(&port) {
            Some(users) => users.apply(call, answer, is_concurrent),
            None if answer.is_ok() => Err((
                "an error, because no server has this address".to_owned(),
                format!("{answer:?}"),
            )),
            None => Ok(()),
        }
    }

    fn race(&mut self, port: Option<Port>, calls: [Call; 2], answers: &[Answer; 2]) -> Result<(), Mismatch> {
        let mut outcomes = calls.into_iter().zip(answers);
        let result = outcomes.try_for_each(|(call, answer)| self.call(port, call, answer, true));
        result.map_err(|(expected, _)| (format!("for one of the calls, {expected}"), format!("{answers:?}")))
    }

    fn serve(&mut self, port: Port, users: &[Slot]) -> Result<(), Mismatch> {
        let users = Users {
            names: users.iter().map(|e| (*e, *e)).collect(),
            tried: users.iter().copied().collect(),
        };
        match self.0.insert(Some(port), users) {
            Some(_) => Err((
                format!("only one server at port {port}"),
                "a second one is accepted".to_owned(),
            )),
            None => Ok(()),
        }
    }
}

fn keeps_users(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut services = Services(BTreeMap::from([(None, Users::default())]));
    let mut has_raced = false;
    for (at, step, response) in case.steps() {
        has_raced |= matches!(step, Step::race { .. });
        let rule = services.rule(step, has_raced);
        if let Err((expected, actual)) = services.apply(step, response) {
            return Err(Violation::new(at, expected, actual).rule(rule));
        }
    }
    Ok(())
}

/// R5, R7: `get_user` returns each created user under its ID, and no other user.
pub fn created_users_are_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        4 => (1..4_u8, 1..12_u8).prop_map(|(n, e)| create(n, e)),
        4 => (1..12_u8).prop_map(get),
        1 => (1..4_u8).prop_map(get_elsewhere),
    ];
    // A repeated e-mail is a matter for R6.
    let scripts = vec(step, 2..20).prop_map(|mut steps| {
        let mut emails = BTreeSet::new();
        steps.retain(|step| !matches!(step, Step::create { e, .. } if !emails.insert(*e)));
        steps
    });
    let unusual = vec![
        create_and_get("Zoé O'Neil".into(), "a.b+c@x.com".into()),
        create_and_get("a".repeat(LONG), "a".repeat(LONG) + "@x.com"),
    ];
    let many_users = |count| vec![create(1, 1), count_found(count), get(1)];

    // Another spelling of a user's ID, such as one with a leading zero, gives no wrong user.
    let partial_ids = [get_misspelt(1, Typo::LastCharRemoved), get_id(String::new())];
    let partial_ids = partial_ids.map(|lookup| vec![create(1, 1), lookup]);

    property
        .cases(32)
        .forall(scripts, keeps_users)
        .and_then(|| property.every(shrink::if_short([many_users(MANY), unusual]), keeps_users))
        .and_then(|| property.every_unless_panic(partial_ids, keeps_users))
        .and_then(|| property.burst(&many_users(BURST), keeps_users))
}

/// R6: no two users have the same e-mail, and a refused creation changes no user.
pub fn create_user_rejects_a_duplicate_email(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => (0..4_u8, 1..4_u8).prop_map(|(n, e)| create(n, e)), 1 => (1..4_u8).prop_map(get)];
    let many_users = |count| {
        vec![
            create(1, 1),
            ids(count),
            create(2, 1),
            create(2, 2),
            create(3, 2),
            get(1),
        ]
    };
    // An index of normalised e-mails must be searched in the same form.
    let emails = [
        "Zoé@X.com".to_owned(),
        " a@x.com ".to_owned(),
        "a".repeat(LONG) + "@x.com",
    ];
    let unusual = emails.map(|email| [1, 2].map(|n| create_and_get(name(n), email.clone())));

    let ending = [get(1), get(2), get(3)];
    let empty_name = [create(0, 1)];
    property
        .tolerating_panics(&[empty_name], |property| {
            property
                .cases(48)
                .forall(with_suffix(vec(step, 2..14), &ending), keeps_users)
        })
        .and_then(|| property.every(shrink::if_short([many_users(MANY)]), keeps_users))
        .and_then(|| property.every(shrink::never(unusual), creates_one_user))
        .and_then(|| property.burst(&many_users(BURST), keeps_users))
}

/// Checks that at most one of the creations succeeds, which have one e-mail and different names.
fn creates_one_user(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut created = case
        .steps()
        .filter(|(_, _, response)| matches!(response, Response::create_and_get(Ok(_))));
    match created.nth(1) {
        Some((at, ..)) => Err(Violation::new(
            at,
            "an error, because a user has this e-mail",
            "a second user",
        )),
        None => Ok(()),
    }
}

/// Pairs of calls that conflict, on a service that has the user 3.
pub const CONFLICTS: [(Call, Call); 4] = [
    (Call::Create(1, 1), Call::Create(2, 1)),
    (Call::Create(1, 1), Call::Create(2, 2)),
    (Call::Create(1, 1), Call::Create(2, 3)),
    (Call::Create(1, 1), Call::Get(3)),
];

/// Returns a script for each of [`CONFLICTS`], with direct calls.
pub fn service_races() -> Vec<Vec<Step>> {
    let script = |(a, b)| {
        vec![
            create(3, 3),
            race(a, b, Schedule::default()),
            get(1),
            get(2),
            get(3),
            create(4, 1),
        ]
    };
    CONFLICTS.map(script).into()
}

/// R6, R7: concurrent calls neither give two users the same e-mail or ID nor lose a user.
pub fn concurrent_creations_keep_users_unique(property: &mut PropertyRunner<Script>) -> Verdict {
    property.races(service_races(), keeps_users)
}

/// Generates the start of a server with some of the users 1 to 3.
fn server(port: impl Strategy<Value = Port>) -> impl Strategy<Value = Step> {
    (port, subsequence(vec![1, 2, 3], 0..=3)).prop_map(|(port, users)| serve(port, users))
}

/// R11, R9: a client finds the users of the first server at its address, and no others.
pub fn clients_reach_the_service(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        1 => server(PORT..=OTHER_PORT),
        1 => Just(idle()),
        5 => (PORT..=OTHER_PORT, 1..4_u8).prop_map(|(port, e)| client_get(port, e)),
    ];
    let script = (server(Just(PORT)), server(Just(OTHER_PORT)), vec(step, 1..10))
        .prop_map(|(first, second, steps)| [vec![first, second], steps].concat());
    let free_addresses = [
        vec![
            serve(PORT, vec![1]),
            client_get(PORT, 1),
            found_at_another_host(PORT, 1),
        ],
        // A client that was made before its server reaches it, even after a failed call.
        vec![client_get(PORT, 1), serve(PORT, vec![1]), client_get(PORT, 1)],
    ];
    let taken_addresses = [
        vec![serve(PORT, vec![1]), serve_others(PORT), client_get(PORT, 1)],
        vec![serve_others(PORT), serve(PORT, vec![1])],
    ];
    let race = |other| {
        let start = race_servers(PORT, other, Schedule::default());
        vec![start, client_get(PORT, 1), client_get(other, 2)]
    };

    let verdict = property
        .every(shrink::by_steps(free_addresses), keeps_users)
        .and_then(|| property.races(vec![race(OTHER_PORT)], keeps_users));

    // A panic at a taken address replaces no server.
    let second_server = [serve(PORT, Vec::new()), serve(PORT, Vec::new())];
    let verdict = verdict.and_then(|| {
        property.tolerating_panics(&[&second_server], |property| {
            property
                .cases(32)
                .forall(script, keeps_users)
                .and_then(|| property.every(shrink::by_steps(taken_addresses), keeps_users))
        })
    });
    if !property.returns(&second_server) {
        return verdict;
    }

    verdict
        .and_then(|| property.races(vec![race(PORT)], keeps_users))
        .and_then(|| property.burst(&[serve_twice(BURST)], keeps_users))
}

/// R11, R16: a user created through a client is stored once, at the client's address only.
pub fn clients_create_users(property: &mut PropertyRunner<Script>) -> Verdict {
    // The last port has no server.
    let port = || PORT..=OTHER_PORT + 1;
    let step = prop_oneof![
        3 => (port(), 1..4_u8, 1..6_u8).prop_map(|(port, n, e)| client_create(port, n, e)),
        3 => (port(), 1..6_u8).prop_map(|(port, e)| client_get(port, e)),
        1 => port().prop_map(connect),
    ];
    let script = (server(Just(PORT)), server(Just(OTHER_PORT)), vec(step, 1..14))
        .prop_map(|(first, second, steps)| [vec![first, second], steps].concat());
    // These ports are a prefix of the server's, extend it, or equal it modulo 256.
    let served = 808;
    let similar = [8080, 80, 8080 + 256, served].map(|port| client_create(port, 1, 1));
    let example = [
        &[serve(served, Vec::new())][..],
        &similar,
        &[client_create(served + 256, 2, 2)],
    ]
    .concat();
    // A server without the service must not pass the creation to another one.
    let without_service = vec![
        serve(OTHER_PORT, Vec::new()),
        serve_others(PORT),
        client_create(PORT, 1, 1),
        client_create(OTHER_PORT, 2, 1),
    ];
    let race = |(a, b)| {
        let calls = race_clients(PORT, a, b, Schedule::default());
        vec![serve(PORT, vec![3]), calls, client_get(PORT, 1), client_get(PORT, 2)]
    };
    property
        .cases(32)
        .forall(script, keeps_users)
        .and_then(|| property.every(shrink::by_steps([example]), keeps_users))
        .and_then(|| property.every_unless_panic([without_service], keeps_users))
        .and_then(|| property.races([CONFLICTS[0], CONFLICTS[3]].map(race).into(), keeps_users))
}
