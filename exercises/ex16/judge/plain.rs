//! Steps for users with plain names and e-mails, which scripts identify by numbers.

use ex16_protocol::{Call, Port, Step, UserNumber, email, name, steps::*};
use runner::schedule::Schedule;

/// A name that no numbered user has.
pub const RIVAL_NAME: &str = "rival";

/// Creates `user` with its plain name and e-mail.
pub fn create_user(user: UserNumber) -> Step {
    create(name(user), email(user))
}

/// Creates a user with the e-mail of `user`, but with another name.
pub fn create_rival(user: UserNumber) -> Step {
    create(RIVAL_NAME.to_owned(), email(user))
}

/// Creates a user with the e-mail of `user`, but without a name.
pub fn create_nameless(user: UserNumber) -> Step {
    create(String::new(), email(user))
}

pub fn get_user(user: UserNumber) -> Step {
    get(email(user))
}

/// Creates `user` through the client of `port`.
pub fn create_at(port: Port, user: UserNumber) -> Step {
    client_create(port, name(user), email(user))
}

/// Gets `user` through the client of `port`.
pub fn get_at(port: Port, user: UserNumber) -> Step {
    client_get(port, email(user))
}

/// The user that exists before a race.
pub const EXISTING_USER: UserNumber = 3;

/// The call that races with the creation of the user 1.
#[derive(Clone, Copy)]
pub enum Conflict {
    /// A creation with the same e-mail.
    SameEmail,
    /// A creation of the user 2.
    OtherUser,
    /// A creation with the e-mail of the existing user.
    TakenEmail,
    /// A lookup of the existing user.
    Lookup,
}

impl Conflict {
    /// Returns the creation of the user 1, and the call that conflicts with it.
    pub fn calls(self) -> [Call; 2] {
        let creation = |name: String, user| Call::Create {
            name,
            email: email(user),
        };

        let conflicting = match self {
            Self::SameEmail => creation(RIVAL_NAME.to_owned(), 1),
            Self::OtherUser => creation(name(2), 2),
            Self::TakenEmail => creation(RIVAL_NAME.to_owned(), EXISTING_USER),
            Self::Lookup => Call::Get {
                email: email(EXISTING_USER),
            },
        };
        [creation(name(1), 1), conflicting]
    }
}

/// Returns a race of direct calls for each [`Conflict`]. Afterwards every user is looked up, and
/// the e-mail of the user 1 is requested again.
pub fn service_races() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for conflict in [
        Conflict::SameEmail,
        Conflict::OtherUser,
        Conflict::TakenEmail,
        Conflict::Lookup,
    ] {
        let [first, second] = conflict.calls();

        let mut script = vec![create_user(EXISTING_USER), race(first, second, Schedule::default())];
        script.extend([1, 2, EXISTING_USER].map(get_user));
        script.push(create("latecomer".to_owned(), email(1)));
        scripts.push(script);
    }
    scripts
}
