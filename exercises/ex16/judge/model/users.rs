//! The model of the users of one service.

use std::collections::{BTreeMap, BTreeSet};

use ex16_protocol::{Answer, Call, ErrorCode, UserNumber, email, name};

use super::{Mismatch, mismatch, require_error};

const NO_USER: &str = "an error, because no user has this ID";

/// Whether a call runs at the same time as another call. A busy service may then refuse it.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Timing {
    Alone,
    Concurrent,
}

/// The users of one service.
#[derive(Default)]
pub(super) struct Users {
    /// The name of each user, by e-mail.
    names: BTreeMap<String, String>,
    /// The e-mails of all creations, including refused creations.
    requested_emails: BTreeSet<String>,
    /// Whether every call may fail, because the server need not find a user service.
    may_refuse: bool,
}

impl Users {
    /// Returns a service that has these plain `users`.
    pub fn with(users: &[UserNumber]) -> Self {
        let mut service = Self::default();
        for &user in users {
            service.names.insert(email(user), name(user));
            service.requested_emails.insert(email(user));
        }
        service
    }

    /// Lets every call to this service fail.
    pub fn allowed_to_refuse(self) -> Self {
        Self {
            may_refuse: true,
            ..self
        }
    }

    pub fn has_user(&self, email: &str) -> bool {
        self.names.contains_key(email)
    }

    /// Checks the `answer` to a creation, and records the new user if there is one.
    pub fn create(&mut self, name: &str, email: &str, answer: &Answer, timing: Timing) -> Result<(), Mismatch> {
        if self.has_user(email) {
            return require_error(answer, &format!("an error, because a user has the e-mail {email:?}"));
        }

        let is_first_request = self.requested_emails.insert(email.to_owned());
        let must_succeed = is_first_request && is_plain(name, email) && timing == Timing::Alone && !self.may_refuse;
        if answer.is_err() && !must_succeed {
            return Ok(());
        }

        self.names.insert(email.to_owned(), name.to_owned());
        require_user(answer, name, email)
    }

    /// Checks the `answer` to a lookup of the ID that belongs to `email`.
    pub fn get(&self, email: &str, answer: &Answer, timing: Timing) -> Result<(), Mismatch> {
        let Some(name) = self.names.get(email) else {
            return require_error(answer, NO_USER);
        };

        // `NotFound` denies that the user exists. Any other error only refuses the call.
        let is_refusal = answer.as_ref().is_err_and(|code| *code != ErrorCode::NotFound);
        if is_refusal && (self.may_refuse || timing == Timing::Concurrent) {
            return Ok(());
        }
        require_user(answer, name, email)
    }

    /// Checks the `answer` to a lookup of an arbitrary text, which may happen to be a user's ID.
    pub fn get_any_id(&self, answer: &Answer) -> Result<(), Mismatch> {
        if let Ok(user) = answer
            && user.has_id
            && self.names.keys().any(|email| is_same_email(email, &user.email))
        {
            return Ok(());
        }
        require_error(answer, NO_USER)
    }

    /// Checks the `answers` to two concurrent `calls`, and records the new users.
    pub fn race(&mut self, calls: [&Call; 2], answers: &[Answer; 2]) -> Result<(), Mismatch> {
        for (call, answer) in calls.into_iter().zip(answers) {
            let result = match call {
                Call::Create { name, email } => self.create(name, email, answer, Timing::Concurrent),
                Call::Get { email } => self.get(email, answer, Timing::Concurrent),
            };
            if let Err(wrong) = result {
                return mismatch(format!("for one of the calls, {}", wrong.expected), answers);
            }
        }
        Ok(())
    }
}

/// Returns whether even a service that validates too strictly accepts this `name` and `email`.
fn is_plain(name: &str, email: &str) -> bool {
    let local_part = email.strip_suffix("@example.com");
    is_short_word(name) && local_part.is_some_and(is_short_word)
}

/// Returns whether `text` consists of a few lower-case letters and digits.
fn is_short_word(text: &str) -> bool {
    const MAX_LENGTH: usize = 16;

    let is_word = text
        .bytes()
        .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit());
    is_word && (1..=MAX_LENGTH).contains(&text.len())
}

/// Returns whether two e-mails are equal apart from case and surrounding whitespace. A service that
/// normalises these does no harm.
fn is_same_email(one: &str, other: &str) -> bool {
    one.trim().to_lowercase() == other.trim().to_lowercase()
}

/// Checks that `answer` is the user with this `name` and `email`, and has the right ID.
fn require_user(answer: &Answer, name: &str, email: &str) -> Result<(), Mismatch> {
    match answer {
        Ok(user) if user.has_id && user.name == name && is_same_email(&user.email, email) => Ok(()),
        _ => mismatch(
            format!("the user {name:?} with the e-mail {email:?} and its ID"),
            answer,
        ),
    }
}
