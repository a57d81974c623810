//! Generates the histories of the critical checks, and the epilogue that follows each history.

use std::collections::BTreeSet;

use ex16_protocol::{Port, Step, Typo, UserNumber, email, name, steps::*};
use judge::Epilogue;
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::plain::get_at;
use crate::judge::{LONG, OTHER_PORT, PORT};

/// After each history, every client is dropped and an hour passes. Then every user is looked up.
pub const USERS_OUTLIVE_CLIENTS: Epilogue<Step> = Epilogue {
    pass_time: idle_and_look_up,
    is_query: |step| matches!(step, Step::get_at_another_host { .. }),
};

/// Returns steps that drop the clients of `history`, let time pass, and look up each user that
/// `history` has tried to create.
fn idle_and_look_up(history: &[Step]) -> Vec<Step> {
    let mut client_ports = BTreeSet::new();
    let mut lookups = Vec::new();
    for step in history {
        match step {
            Step::create { email, .. } => lookups.push(get(email.clone())),
            Step::serve { port, users } | Step::serve_among_others { port, users } => {
                lookups.extend(users.iter().map(|user| get_at(*port, *user)));
            }
            Step::client_create { port, email, .. } => {
                client_ports.insert(*port);
                lookups.push(client_get(*port, email.clone()));
            }
            Step::connect { port } | Step::client_get { port, .. } => {
                client_ports.insert(*port);
            }
            _ => {}
        }
    }

    let mut steps = Vec::from_iter(client_ports.into_iter().map(disconnect));
    steps.push(idle());
    for lookup in lookups {
        if !steps.contains(&lookup) {
            steps.push(lookup);
        }
    }
    steps
}

/// Returns e-mails that a normalisation, a truncation, or an ID derived from a part of an e-mail
/// would confuse. No two of them differ only in case, which the statement leaves open.
pub fn related_emails() -> Vec<String> {
    let short = [
        "ab@x.com",
        "ab@x.co",
        "ab@x.com.au",
        "b@x.com",
        "a.b@x.com",
        "ab+c@x.com",
        "ab@y.com",
        "root@localhost",
        "Zoé@X.com",
    ];

    let mut emails = short.map(String::from).to_vec();
    let long_prefix = "a".repeat(LONG);
    emails.extend([format!("{long_prefix}1@x.com"), format!("{long_prefix}2@x.com")]);
    emails
}

/// Returns the e-mails of a history that is not about plain users.
pub fn unusual_emails() -> Vec<String> {
    let mut emails = related_emails();
    emails.push(" padded@x.com ".to_owned());
    emails
}

/// Generates one of a few names, so that users often share a name.
fn names() -> impl Strategy<Value = String> {
    (1..=3_u8).prop_map(name)
}

/// Generates creations and lookups, in which no e-mail is requested twice.
///
/// If `has_partial_ids`, some lookups use a truncated or empty ID.
pub fn distinct_users(has_partial_ids: bool) -> impl Strategy<Value = Vec<Step>> {
    let plain_emails = Vec::from_iter((1..12).map(email));
    let unusual_names = vec![name(1), "Zoé O'Neil".to_owned(), "a".repeat(LONG)];

    let plain = vec(direct_calls(vec![name(1), name(2), name(3)], plain_emails), 2..24);
    let unusual = vec(direct_calls(unusual_names, unusual_emails()), 8..32);

    prop_oneof![plain, unusual].prop_map(move |mut steps| {
        let mut requested = BTreeSet::new();
        steps.retain(|step| match step {
            // A repeated e-mail is a matter for R6.
            Step::create { email, .. } => requested.insert(email.clone()),
            Step::get_misspelt { .. } | Step::get_id { .. } => has_partial_ids,
            _ => true,
        });
        steps
    })
}

/// Generates a direct call for a user with one of these `names` and `emails`.
fn direct_calls(names: Vec<String>, emails: Vec<String>) -> impl Strategy<Value = Step> {
    let emails = select(emails);
    prop_oneof![
        10 => (select(names), emails.clone()).prop_map(|(name, email)| create(name, email)),
        4 => emails.clone().prop_map(get),
        2 => emails.clone().prop_map(get_elsewhere),
        // Another spelling of an ID, such as one with a leading zero, gives no wrong user.
        3 => emails.prop_map(|email| get_misspelt(email, Typo::LastCharRemoved)),
        1 => Just(get_id(String::new())),
    ]
}

/// Generates creations and lookups with three e-mails, which are therefore often taken. Some
/// creations have an empty name.
pub fn repeated_emails() -> impl Strategy<Value = Vec<Step>> {
    let plain_emails = Just(Vec::from_iter((1..=3).map(email)));
    let three_emails = prop_oneof![plain_emails, subsequence(unusual_emails(), 3)];

    three_emails.prop_flat_map(|emails| {
        let names = prop_oneof![3 => names(), 1 => Just(String::new())];
        let call = prop_oneof![
            8 => (names, select(emails.clone())).prop_map(|(name, email)| create(name, email)),
            3 => select(emails).prop_map(get),
            1 => Just(idle()),
        ];
        vec(call, 4..16)
    })
}

/// Generates the users with which a server starts.
fn initial_users() -> impl Strategy<Value = Vec<UserNumber>> {
    subsequence(vec![1, 2, 3], 0..=3)
}

/// Generates servers of every kind that compete for two ports, and lookups through clients, which
/// may connect before their server starts.
pub fn competing_servers() -> impl Strategy<Value = Vec<Step>> {
    let ports = || PORT..=OTHER_PORT;
    let emails = || (1..=3_u8).prop_map(email);

    let step = prop_oneof![
        5 => (ports(), initial_users()).prop_map(|(port, users)| serve(port, users)),
        1 => (ports(), initial_users()).prop_map(|(port, users)| serve_among_others(port, users)),
        1 => ports().prop_map(serve_others),
        1 => ports().prop_map(serve_nothing),
        8 => (ports(), emails()).prop_map(|(port, email)| client_get(port, email)),
        2 => (ports(), emails()).prop_map(|(port, email)| get_at_another_host(port, email)),
        1 => ports().prop_map(connect),
        1 => ports().prop_map(disconnect),
        1 => Just(idle()),
    ];
    vec(step, 3..14)
}

/// Generates a lookup at a server whose host is an ordinary name, and not an IP address.
pub fn named_hosts() -> impl Strategy<Value = Vec<Step>> {
    "[a-z]{1,8}".prop_map(|host| vec![by_name(host)])
}

/// Generates two servers, and creations and lookups through clients.
///
/// Some clients call a port without a server. The digits of such a port begin or extend those of a
/// served port, or the port equals a served port modulo 256.
pub fn client_creations() -> impl Strategy<Value = Vec<Step>> {
    const SERVED: [Port; 2] = [808, 809];
    const UNSERVED: [Port; 3] = [80, 8080, SERVED[0] + 256];

    let ports = || prop_oneof![3 => select(&SERVED), 1 => select(&UNSERVED)];
    let emails = || (1..=5_u8).prop_map(email);
    let step = prop_oneof![
        8 => (ports(), names(), emails()).prop_map(|(port, name, email)| client_create(port, name, email)),
        4 => (ports(), emails()).prop_map(|(port, email)| client_get(port, email)),
        1 => ports().prop_map(connect),
        1 => ports().prop_map(disconnect),
    ];

    (initial_users(), initial_users(), vec(step, 2..16)).prop_map(|(first_users, second_users, steps)| {
        let mut script = vec![serve(SERVED[0], first_users), serve(SERVED[1], second_users)];
        script.extend(steps);
        script
    })
}
