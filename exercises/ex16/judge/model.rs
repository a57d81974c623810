//! The model of services and servers that the critical checks share.
//!
//! The model follows the submission's answers. It accepts any error code, and the refusal of an
//! unusual user, of a repeated name or e-mail, of a user after many others, or of a call during a
//! race.

use std::collections::BTreeMap;

use ex16_protocol::{
    Answer, Call, ErrorCode, Port, Response, Returned, Script, Step, UserNumber, UserView, email, name,
};
use judge::{Case, Violation, ensure};
use runner::Protocol;

const ALL_ARE_FOUND: &str = "each created user is found under its ID";

/// The most bytes that a well-formed e-mail has before its `@`.
const LONGEST_LOCAL_PART: usize = 64;

/// The property that services keep their users, and that clients reach the right service.
pub fn keeps_users(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        if let Err(expected) = model.apply(step, response) {
            let mix_up = model.describe_mix_up(step, response);
            let actual = mix_up.unwrap_or_else(|| Script::show(response));
            return Err(Violation::new(at, expected, actual));
        }
    }
    Ok(())
}

/// Like [`keeps_users`], but neither a well-formed user nor a concurrent call may be refused,
/// and a new user has the name and the e-mail of the request.
pub fn keeps_users_and_refuses_nothing(case: &Case<'_, Script>) -> Result<(), Violation> {
    keeps_users(case)?;

    for (at, step, response) in case.steps() {
        if let (Step::create { name, email, .. }, Response::create(Returned(Ok(created)))) = (step, response) {
            let expected = format!("Ok({:?})", view(name, email));
            let keeps_email = created.email == *email || email.contains(char::is_whitespace);
            ensure!(
                created.name == *name && keeps_email,
                Violation::new(at, expected, Script::show(response))
            );
        }

        let is_accepted = match (step, response) {
            (
                Step::census { users } | Step::concurrent_census { users },
                Response::census(census) | Response::concurrent_census(census),
            ) => census.found == usize::from(*users),
            (Step::create { email, .. }, Response::create(Returned(answer))) => answer.is_ok() || is_malformed(email),
            (_, Response::client_get_concurrently(answers)) => answers.iter().all(|(_, answer)| answer.0.is_ok()),
            _ => true,
        };
        ensure!(
            is_accepted,
            Violation::new(at, "no call is refused", Script::show(response))
        );
    }
    Ok(())
}

/// Returns whether a service that validates e-mails may refuse `email`.
fn is_malformed(email: &str) -> bool {
    let local_part = email.split('@').next().unwrap_or_default();
    let needs_quotes = |character: char| character.is_whitespace() || "\"\\,:;".contains(character);

    local_part.len() > LONGEST_LOCAL_PART || email.contains(needs_quotes)
}

/// The result of checking an answer. The error describes the expected answer.
type Checked = Result<(), String>;

#[derive(Default)]
struct Model {
    /// The service that scripts call directly.
    service: Users,
    /// The service at each port. A port without a server has no users.
    servers: BTreeMap<Port, Users>,
    /// Whether a census may have filled `service`.
    may_be_full: bool,
}

impl Model {
    /// Describes a lookup that returns the requested ID with the data of another user.
    fn describe_mix_up(&self, step: &Step, response: &Response) -> Option<String> {
        let (users, user, found) = match (step, response) {
            (Step::get { user }, Response::get(Returned(Ok(found)))) => (&self.service, user, found),
            (Step::client_get { port, user }, Response::client_get(Returned(Ok(found)))) => {
                (self.servers.get(port)?, user, found)
            }
            _ => return None,
        };

        let (other, _) = users.all.iter().rfind(|(other, data)| other != user && data == found)?;
        Some(format!("Ok({found:?}): the data of u{other}, with the ID of u{user}"))
    }

    /// Checks the `response` to `step`, and records the effect of the step.
    fn apply(&mut self, step: &Step, response: &Response) -> Checked {
        self.may_be_full |= matches!(step, Step::census { .. });

        match (step, response) {
            (_, Response::create(Returned(Err(_)))) if self.may_be_full => Ok(()),
            (Step::create { user, name, email }, Response::create(Returned(answer))) => {
                self.service.create(*user, view(name, email), answer)
            }
            (Step::get { user }, Response::get(Returned(answer))) => self.service.get(*user, answer),
            (_, Response::get_empty_id(Returned(answer))) => self.service.get_any_id(answer),
            (_, Response::get_elsewhere(Returned(Ok(_)))) => {
                Err("Err(..), because this service has no users".to_owned())
            }
            (_, Response::get_altered(Returned(Ok(_))) | Response::client_get_altered(Returned(Ok(_)))) => {
                Err("Err(..), because no user there has this ID".to_owned())
            }
            (_, Response::census(census)) if census.found < census.created => Err(ALL_ARE_FOUND.to_owned()),
            (_, Response::concurrent_census(census)) if census.found + census.refused < census.created => {
                Err(ALL_ARE_FOUND.to_owned())
            }
            (Step::race { first, second, .. }, Response::race(raced)) => {
                self.service.call_in_race(*first, &raced.results[0].0)?;
                self.service.call_in_race(*second, &raced.results[1].0)
            }
            (_, Response::serve(false) | Response::serve_service(false) | Response::serve_among_others(false)) => {
                Err("true: a server starts at a free port".to_owned())
            }
            (Step::serve_service { port }, _) => {
                self.servers.insert(*port, std::mem::take(&mut self.service));
                Ok(())
            }
            (Step::serve { port, users } | Step::serve_among_others { port, users, .. }, _) => {
                let users = Users {
                    all: users.iter().map(|&user| (user, plain(user))).collect(),
                    has_unseen_names: true,
                };
                self.servers.insert(*port, users);
                Ok(())
            }
            (Step::client_get { port, user }, Response::client_get(Returned(answer))) => {
                self.servers.entry(*port).or_default().get(*user, answer)
            }
            (Step::client_get_repeatedly { port, user, .. }, Response::client_get_repeatedly(answers))
            | (Step::crowd_get { port, user, .. }, Response::crowd_get(answers)) => {
                let users = self.servers.entry(*port).or_default();
                answers.iter().try_for_each(|answer| users.get(*user, &answer.0))
            }
            (Step::client_get_concurrently { port, .. }, Response::client_get_concurrently(answers)) => {
                let users = self.servers.entry(*port).or_default();
                answers
                    .iter()
                    .try_for_each(|(user, answer)| users.call_in_race(Call::Get(*user), &answer.0))
            }
            _ => Ok(()),
        }
    }
}

/// The users of one service.
#[derive(Default)]
struct Users {
    /// The users in order of creation.
    all: Vec<(UserNumber, UserView)>,
    /// Whether the script has not seen the creations, which may have changed the case of the names.
    has_unseen_names: bool,
}

impl Users {
    /// Checks the `answer` to a creation, and records the new user if there is one.
    fn create(&mut self, number: UserNumber, mut user: UserView, answer: &Answer) -> Checked {
        let resembles = |other: &UserView| other.name == user.name || other.email == user.email;
        let is_repeated = self.all.iter().any(|(_, other)| resembles(other));
        if answer.is_err() && (is_repeated || !is_plain(&user)) {
            return Ok(());
        }

        // A service may tidy an unusual user, or answer a repeated one with the user that it has. It
        // has then created the user that it returns, and must keep that one.
        if let Ok(created) = answer {
            let may_differ = is_repeated || !is_plain(&user);
            if may_differ || created.name.eq_ignore_ascii_case(&user.name) {
                user.name.clone_from(&created.name);
            }
            if may_differ {
                user.email.clone_from(&created.email);
            }
        }

        require_user(answer, &user)?;
        self.all.push((number, user));
        Ok(())
    }

    /// Checks the `answer` to a lookup of the user with this `number`.
    fn get(&self, number: UserNumber, answer: &Answer) -> Checked {
        match self.all.iter().rfind(|(other, _)| *other == number) {
            Some((_, user)) => {
                let mut expected = user.clone();
                if let Ok(found) = answer
                    && self.has_unseen_names
                    && found.name.eq_ignore_ascii_case(&user.name)
                {
                    expected.name.clone_from(&found.name);
                }
                require_user(answer, &expected)
            }
            None => self.get_any_id(answer),
        }
    }

    /// Checks the `answer` to a lookup of a text, which may happen to be the ID of a user here.
    fn get_any_id(&self, answer: &Answer) -> Checked {
        let is_own_user = self.all.iter().any(|(_, user)| answer.as_ref() == Ok(user));
        if answer.is_ok() && !is_own_user {
            return Err("Err(..), because no user there has this ID".to_owned());
        }
        Ok(())
    }

    fn call_in_race(&mut self, call: Call, answer: &Answer) -> Checked {
        // `NotFound` denies that the user exists. Any other error only refuses the call.
        if answer.as_ref().is_err_and(|code| *code != ErrorCode::NotFound) {
            return Ok(());
        }

        match call {
            Call::Create(user) => self.create(user, plain(user), answer),
            Call::Get(user) => self.get(user, answer),
        }
    }
}

fn view(name: &str, email: &str) -> UserView {
    UserView {
        name: name.to_owned(),
        email: email.to_owned(),
        has_id: true,
    }
}

fn plain(user: UserNumber) -> UserView {
    view(&name(user), &email(user))
}

/// Returns whether `user` has a name and an e-mail like those of [`plain`].
fn is_plain(user: &UserView) -> bool {
    let has_plain_name = (0..=UserNumber::MAX).any(|number| user.name == name(number));
    has_plain_name && user.email.ends_with("@example.com")
}

fn require_user(answer: &Answer, user: &UserView) -> Checked {
    if answer.as_ref() != Ok(user) {
        return Err(format!("Ok({user:?})"));
    }
    Ok(())
}
