//! Checks of direct calls to the user service.

use ex16_protocol::{Response, Script, Step, Typo, email, name, steps::*};
use judge::{Progress, PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::histories::related_emails;
use crate::judge::plain::{create_nameless, create_rival, create_user, get_user, service_races};
use crate::judge::{LONG, MANY};

/// R5: `get_user` gives `NotFound` for an ID that no user has.
pub fn get_user_of_an_unknown_id_returns_not_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let lookup = prop_oneof![Just(String::new()), "[A-Z]{8}"].prop_map(get_id);
    let scripts = (0..3_u8, vec(lookup, 1..4)).prop_map(|(users, lookups)| {
        let mut script = Vec::from_iter((1..=users).map(create_user));
        script.extend(lookups);
        script
    });

    let mut ids_are_compared_inexactly = Vec::new();
    for typo in [
        Typo::TrailingSpace,
        Typo::FirstCharRemoved,
        Typo::LastCharRemoved,
        Typo::LeadingZero,
    ] {
        ids_are_compared_inexactly.push(vec![create_user(1), get_misspelt(email(1), typo)]);
    }
    for id in ["é", ""] {
        ids_are_compared_inexactly.push(vec![create_user(1), get_id(id.to_owned())]);
    }

    property
        .cases(24)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(shrink::if_short(ids_are_compared_inexactly), matches_reference))
}

/// R5: the users of a service are unknown to another one.
pub fn services_do_not_share_users(property: &mut PropertyRunner<Script>) -> Verdict {
    let users_are_global = vec![create_user(1), get_elsewhere(email(1)), get_user(1)];
    property.every(shrink::by_steps([users_are_global]), matches_reference)
}

/// R6: an empty field gives `InvalidArgument`, otherwise a taken e-mail gives `AlreadyExists`, and
/// a refusal changes nothing.
pub fn incomplete_users_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let without_email = || create(name(1), String::new());

    let users = || 1..=3_u8;
    let step = prop_oneof![
        3 => users().prop_map(create_nameless),
        2 => users().prop_map(create_user),
        2 => users().prop_map(get_user),
        1 => Just(without_email()),
    ];

    let taken_email_is_examined_first = vec![
        create_user(1),
        create_nameless(1),
        create_rival(1),
        create_user(1),
        get_user(1),
    ];
    let empty_email_is_taken = vec![create(String::new(), String::new()), without_email(), without_email()];
    let fixed = [taken_email_is_examined_first, empty_email_is_taken];

    property
        .cases(32)
        .forall(vec(step, 2..12), matches_reference)
        .and_then(|| property.every(shrink::if_short(fixed), matches_reference))
}

/// R7: ids are different, however quickly users are created one after another.
pub fn user_ids_never_repeat(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::by_steps([vec![count_ids(MANY)]]), matches_reference)
}

/// R13: two concurrent calls have the results of one call after the other.
pub fn concurrent_calls_are_atomic(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.atomic(service_races());

    let finds_a_user = |response: &Response| matches!(response, Response::get(Ok(user)) if user.has_id);
    let progress = Progress::new(&[create_user(1), get_user(1)], "no created user is found", finds_a_user);
    property.require_progress(verdict, progress)
}

/// R8: a response carries the `x-request-id` of its request.
pub fn response_echoes_the_request_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for key in ["x-request-id", "X-Request-ID"] {
        let mut script = Vec::new();
        for (user, request_id) in (1..).zip(request_ids()) {
            script.push(correlate(user, key.to_owned(), request_id));
        }
        scripts.push(script);
    }
    property.every(shrink::if_short(scripts), matches_reference)
}

/// Returns values of `x-request-id` that a change of case, splitting or truncation would alter.
pub fn request_ids() -> [String; 4] {
    ["a1".to_owned(), "B2, é".to_owned(), String::new(), "7".repeat(LONG)]
}

/// R5, R6: names and e-mails are stored unchanged, and only an equal e-mail counts as taken.
pub fn names_and_emails_are_kept_exactly(property: &mut PropertyRunner<Script>) -> Verdict {
    let each_email_twice = [create_related_users(), create_related_users()].concat();
    property.every(shrink::by_steps([each_email_twice]), matches_reference)
}

/// Returns steps that create and get a user with an unusual name for each related e-mail.
fn create_related_users() -> Vec<Step> {
    let long_name = "a".repeat(LONG);
    let names = ["É", "O'Neil", "b@x.com", &long_name];

    let mut steps = Vec::new();
    for (email, name) in related_emails().into_iter().zip(names.into_iter().cycle()) {
        steps.extend([create(name.to_owned(), email.clone()), get(email)]);
    }
    steps
}
