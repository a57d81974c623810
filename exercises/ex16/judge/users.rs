//! Checks of direct calls to the user service.

use ex16_protocol::{Response, Script, Typo, steps::*};
use judge::{Progress, PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::safety::service_races;
use crate::judge::{LONG, MANY};

/// R5: `get_user` gives `NotFound` for an ID that no user has.
pub fn get_user_of_an_unknown_id_returns_not_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking = prop_oneof![Just(String::new()), "[A-Z]{8}"].prop_map(get_id);
    let script = (0..3_u8, vec(asking, 1..4)).prop_map(|(users, queries)| {
        let users = (1..=users).map(|number| create(number, number));
        users.chain(queries).collect::<Vec<_>>()
    });
    let examples = [
        Typo::TrailingSpace,
        Typo::FirstCharRemoved,
        Typo::LastCharRemoved,
        Typo::LeadingZero,
    ]
    .map(|typo| {
        vec![
            create(1, 1),
            get_misspelt(1, typo),
            get_id("é".into()),
            get_id("".into()),
        ]
    });
    property
        .cases(24)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R5: the users of a service are unknown to another one.
pub fn services_do_not_share_users(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::by_steps([vec![create(1, 1), get_elsewhere(1), get(1)]]),
        matches_reference,
    )
}

/// R6: an empty field gives `InvalidArgument`, otherwise a taken e-mail gives `AlreadyExists`, and
/// a refusal changes nothing.
pub fn incomplete_users_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    // A refused e-mail must stay free.
    let without_name = vec(any::<bool>(), 1..5).prop_map(|again| {
        let steps = (1..).zip(again).flat_map(|(e, again)| {
            let again = again.then(|| [create(1, e), get(e)]);
            std::iter::once(create(0, e)).chain(again.into_iter().flatten())
        });
        steps.collect::<Vec<_>>()
    });
    let script = (without_name, any::<bool>()).prop_map(|(mut steps, without_email)| {
        steps.extend(without_email.then(|| create(1, 0)));
        steps
    });
    let examples = [vec![
        create(1, 1),
        create(0, 1),
        create(2, 1),
        create(1, 1),
        get(1),
        create(0, 0),
        create(1, 0),
        create(1, 0),
    ]];
    property
        .cases(32)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R7: ids are different, however quickly users are created one after another.
pub fn user_ids_never_repeat(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::by_steps([vec![ids(MANY)]]), matches_reference)
}

/// R13: two concurrent calls have the results of one call after the other.
pub fn concurrent_calls_are_atomic(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.atomic(service_races());
    let progress = Progress::new(
        &[create(1, 1), get(1)],
        "no created user is found",
        |response| matches!(response, Response::get(Ok(user)) if user.has_id),
    );
    property.require_progress(verdict, progress)
}

/// R8: a response carries the `x-request-id` of its request.
pub fn response_echoes_the_request_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let ids = ["a1".into(), "B2, c".into(), String::new(), "7".repeat(LONG)];
    let examples = ["x-request-id", "X-Request-ID"].map(|key| {
        (1..)
            .zip(ids.clone())
            .map(|(e, id)| correlate(e, key.into(), id))
            .collect()
    });
    property.every(shrink::if_short(examples), matches_reference)
}

/// R5, R6: names and e-mails are stored unchanged, and only an equal e-mail counts as taken.
pub fn names_and_emails_are_kept_exactly(property: &mut PropertyRunner<Script>) -> Verdict {
    let long = "a".repeat(LONG);
    let mut emails = [
        "ab@x.com",
        "ab@x.co",
        "ab@x.com.au",
        "b@x.com",
        "a.b@x.com",
        "ab+c@x.com",
        "ab@y.com",
        "root@localhost",
        "Zoé@X.com",
    ]
    .map(String::from)
    .to_vec();
    emails.extend([1, 2].map(|n| format!("{long}{n}@x.com")));
    let names = ["É", "O'Neil", "b@x.com", &long];
    let script: Vec<_> = emails
        .into_iter()
        .zip(names.iter().cycle())
        .map(|(email, name)| create_and_get((*name).into(), email))
        .collect();
    property.every(shrink::by_steps([[script.clone(), script].concat()]), matches_reference)
}
