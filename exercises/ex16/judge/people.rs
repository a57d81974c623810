//! The service, asked directly.

use ex16_protocol::{Refusal, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};

/// A creation may be interrupted at one of so many places; a correct one waits less often.
const PLACES: u8 = 6;

/// Someone with a name and an e-mail.
fn somebody() -> impl Strategy<Value = (Slot, Slot)> {
    (1..4_u8, 1..6_u8)
}

/// Different people, in any order, and questions for them and for others.
fn people() -> impl Strategy<Value = Vec<Step>> {
    let emails = Just((1..8_u8).collect::<Vec<_>>()).prop_shuffle();
    (emails, vec((1..4_u8, vec(1..8_u8, 0..3)), 1..7)).prop_map(|(emails, people)| {
        let steps = emails.into_iter().zip(people).flat_map(|(e, (n, asked))| {
            let questions = asked.into_iter().map(get);
            std::iter::once(create(n, e)).chain(questions).collect::<Vec<_>>()
        });
        steps.collect()
    })
}

/// R5: a user has the name and the e-mail of the request and an id, under which it is found.
pub fn created_users_are_found(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(64).forall(people(), matches_reference)
}

/// R5: an id that nobody has is not found, whatever it is.
pub fn unknown_ids_are_not_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking = prop_oneof![Just(String::new()), "[A-Z]{8}"].prop_map(get_id);
    let script = (0..3_u8, vec(asking, 1..4)).prop_map(|(users, questions)| {
        let users = (1..=users).map(|person| create(person, person));
        users.chain(questions).collect::<Vec<_>>()
    });
    property.cases(24).forall(script, matches_reference)
}

/// R5: the users of a service are unknown to another one.
pub fn services_share_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![create(1, 1), get_elsewhere(1), get(1)], matches_reference)
}

/// R6: without a name or an e-mail nobody is created, and the e-mail stays free.
pub fn incomplete_users_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    // An e-mail is asked for without a name first, and with one then or never.
    let nameless = vec(any::<bool>(), 1..5).prop_map(|again| {
        let steps = (1..).zip(again).flat_map(|(e, again)| {
            let again = again.then(|| [create(1, e), get(e)]);
            std::iter::once(create(0, e)).chain(again.into_iter().flatten())
        });
        steps.collect::<Vec<_>>()
    });
    let script = (nameless, any::<bool>()).prop_map(|(mut steps, addressless)| {
        steps.extend(addressless.then(|| create(1, 0)));
        steps
    });
    property.cases(32).forall(script, matches_reference)
}

/// R6: an e-mail belongs to the first who takes it, and stays with him; names may be shared.
pub fn an_email_is_taken_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let creation = somebody().prop_map(|(n, e)| create(n, e));
    let step = prop_oneof![2 => creation, 1 => (1..6_u8).prop_map(get)];
    property.cases(96).forall(vec(step, 2..12), matches_reference)
}

/// Of two people who want one e-mail, one gets it, and is found under it.
fn one_wins(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut winner = None;
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::create_meanwhile { first, second, .. }, Response::create_meanwhile(answers)) => {
                let is_contested = first.1 == second.1 && first.0 > 0 && second.0 > 0 && first.1 > 0;
                let taken = Refusal::AlreadyExists;
                winner = match answers {
                    _ if !is_contested => None,
                    (Ok(user), Err(why)) | (Err(why), Ok(user)) if *why == taken => Some(user),
                    _ => {
                        let text = "one of the two must get the e-mail, and the other one `AlreadyExists`";
                        return Err(Violation::at(at, text));
                    }
                };
            }
            (Step::get { .. }, Response::get(found)) if winner.is_some() && found.as_ref().ok() != winner => {
                return Err(Violation::at(at, "this is not the user who got the e-mail"));
            }
            _ => {}
        }
    }
    Ok(())
}

/// R6: of two creations with one e-mail at the same time one succeeds, at whatever `.await` the other one is suspended.
pub fn one_of_two_creations_wins(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |waits| vec![create_meanwhile(waits, (1, 1), (2, 1)), get(1)];
    property.every((0..PLACES).map(script).collect(), one_wins)
}

/// R7: ids are different, however quickly users are created one after another.
pub fn ids_never_repeat(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![ids(1000)], matches_reference)
}

/// R13: several threads create users in one service at the same time, and each creation succeeds.
pub fn threads_share_a_service(property: &mut PropertyRunner<Script>) -> Verdict {
    // Whether ids differ is not asked here: what is wrong with them would show by luck.
    let verdict = property.once(vec![create_from_threads(50)], matches_reference);
    // Who creates nobody shares nothing.
    let text = "the user has neither a name nor an e-mail nor an id: nobody is created yet";
    property.require_progress(verdict, &[create(1, 1)], text, |seen| match seen {
        Response::create(Ok(user)) => !user.name.is_empty() || !user.email.is_empty() || user.has_id,
        _ => true,
    })
}

/// R7: a user who is created while the creation of another one is suspended has an id of its own.
pub fn interrupted_creations_have_their_own_ids(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |waits| vec![create_meanwhile(waits, (1, 1), (2, 2)), get(1), get(2)];
    property.every((0..PLACES).map(script).collect(), matches_reference)
}

/// R8: an answer has the `x-request-id` of its request.
pub fn answers_name_their_request(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = "[a-z0-9]{1,6}".prop_map(|id| vec![correlate(1, id)]);
    property.cases(16).forall(script, matches_reference)
}
