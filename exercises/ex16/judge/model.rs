//! The model of services and servers that the critical checks share.
//!
//! The model follows the submission's answers. It accepts any error code, and any refusal that
//! loses nothing, except the refusal of a new, plain user or of the first server.

mod users;

use std::collections::BTreeMap;
use std::fmt::{Debug, Display};

use ex16_protocol::{Answer, Call, Census, Port, RACING_USERS, Response, Script, Step};
use judge::{Case, Violation};
use users::{Timing, Users};

const NO_SERVER: &str = "an error, because no server has this address";

/// The property that services keep their users, and that clients reach the right service.
pub fn keeps_users(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        let requirement = model.requirement_of(step);
        if let Err(Mismatch { expected, actual }) = model.apply(step, response) {
            return Err(Violation::new(at, expected, actual).rule(requirement));
        }
    }
    Ok(())
}

/// The expected and the actual outcome of a step.
struct Mismatch {
    expected: String,
    actual: String,
}

/// Returns the error that a step gave the result `actual` in place of `expected`.
fn mismatch(expected: impl Display, actual: impl Debug) -> Result<(), Mismatch> {
    Err(Mismatch {
        expected: expected.to_string(),
        actual: format!("{actual:?}"),
    })
}

/// Checks that `answer` is an error, which `expected` describes.
fn require_error(answer: &Answer, expected: &str) -> Result<(), Mismatch> {
    match answer {
        Ok(_) => mismatch(expected, answer),
        Err(_) => Ok(()),
    }
}

#[derive(Default)]
struct Model {
    /// The service that scripts call directly.
    service: Users,
    /// The service of each server that has started.
    servers: BTreeMap<Port, Users>,
    /// Whether two direct calls have raced.
    has_raced: bool,
}

impl Model {
    /// Returns the requirement that a wrong answer to `step` would break.
    fn requirement_of(&self, step: &Step) -> &'static str {
        match step {
            Step::serve { .. }
            | Step::serve_among_others { .. }
            | Step::serve_others { .. }
            | Step::serve_nothing { .. }
            | Step::serve_twice { .. }
            | Step::race_servers { .. } => "R9: the first server at an address starts, and any later one is refused.",
            Step::client_create { .. }
            | Step::client_get { .. }
            | Step::race_clients { .. }
            | Step::by_name { .. }
            | Step::get_at_another_host { .. } => "R11: a client call returns what the service at its address returns.",
            Step::race { .. } => "R6: of two creations with one e-mail only one succeeds, and no user is changed.",
            Step::create { email, .. } if self.service.has_user(email) => "R6: an e-mail that a user has is refused.",
            _ if self.has_raced => "R7: users that are created at the same time get different IDs.",
            _ => "R5: a new user is created, and `get_user` returns it under its ID only.",
        }
    }

    /// Checks the `response` to `step`, and records the effect of the step.
    fn apply(&mut self, step: &Step, response: &Response) -> Result<(), Mismatch> {
        self.apply_to_service(step, response)?;
        self.apply_to_servers(step, response)?;
        self.apply_to_clients(step, response)
    }

    /// Applies `step` if it is a direct call.
    fn apply_to_service(&mut self, step: &Step, response: &Response) -> Result<(), Mismatch> {
        match (step, response) {
            (Step::create { name, email }, Response::create(answer)) => {
                self.service.create(name, email, answer, Timing::Alone)
            }
            (Step::get { email }, Response::get(answer)) => self.service.get(email, answer, Timing::Alone),
            (_, Response::get_misspelt(answer) | Response::get_id(answer)) => self.service.get_any_id(answer),
            (_, Response::get_elsewhere(answer)) => {
                require_error(answer, "an error, because this service has no users")
            }
            (_, Response::census(census)) => check_census(census),
            (Step::race { first, second, .. }, Response::race(raced)) => {
                self.has_raced = true;
                self.service.race([first, second], &raced.results)
            }
            _ => Ok(()),
        }
    }

    /// Applies `step` if it starts servers.
    fn apply_to_servers(&mut self, step: &Step, response: &Response) -> Result<(), Mismatch> {
        match (step, response) {
            (Step::serve { port, .. }, Response::serve(false)) if self.servers.is_empty() => mismatch(
                format!("true, because the first server must start at port {port}"),
                false,
            ),
            (Step::serve { port, users }, Response::serve(true)) => self.start(*port, Users::with(users)),
            (Step::serve_among_others { port, users }, Response::serve_among_others(true)) => {
                self.start(*port, Users::with(users).allowed_to_refuse())
            }
            (Step::serve_others { port }, Response::serve_others(true))
            | (Step::serve_nothing { port }, Response::serve_nothing(true)) => {
                self.start(*port, Users::default().allowed_to_refuse())
            }
            (_, Response::serve_twice(port @ Some(_))) => mismatch("None: no port accepts a second server", port),
            (_, Response::by_name(answer @ Err(_))) => mismatch("the user of the server at this host name", answer),
            (&Step::race_servers { first, second, .. }, Response::race_servers(raced)) => {
                for (thread, port) in [first, second].into_iter().enumerate() {
                    if raced.results[thread] {
                        self.start(port, Users::with(&[RACING_USERS[thread]]))?;
                    }
                }
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// Records that `serve` has succeeded at `port`, which must have been free.
    fn start(&mut self, port: Port, users: Users) -> Result<(), Mismatch> {
        if self.servers.contains_key(&port) {
            return mismatch(
                format!("only one server at port {port}"),
                format_args!("a second one is accepted"),
            );
        }
        self.servers.insert(port, users);
        Ok(())
    }

    /// Applies `step` if it is a call through a client.
    fn apply_to_clients(&mut self, step: &Step, response: &Response) -> Result<(), Mismatch> {
        match (step, response) {
            (Step::client_create { port, name, email }, Response::client_create(answer)) => {
                match self.servers.get_mut(port) {
                    Some(users) => users.create(name, email, answer, Timing::Alone),
                    None => require_error(answer, NO_SERVER),
                }
            }
            (Step::client_get { port, email }, Response::client_get(answer)) => match self.servers.get(port) {
                Some(users) => users.get(email, answer, Timing::Alone),
                None => require_error(answer, NO_SERVER),
            },
            (
                Step::race_clients {
                    port, first, second, ..
                },
                Response::race_clients(raced),
            ) => self.race_at(*port, [first, second], &raced.results),
            (_, Response::get_at_another_host(answer)) => require_error(answer, NO_SERVER),
            _ => Ok(()),
        }
    }

    /// Applies two concurrent `calls` through the client of `port`.
    fn race_at(&mut self, port: Port, calls: [&Call; 2], answers: &[Answer; 2]) -> Result<(), Mismatch> {
        match self.servers.get_mut(&port) {
            Some(users) => users.race(calls, answers),
            None => answers.iter().try_for_each(|answer| require_error(answer, NO_SERVER)),
        }
    }
}

/// Checks that several of many creations have succeeded, and that no created user is lost.
fn check_census(census: &Census) -> Result<(), Mismatch> {
    if let Some((user, answer)) = &census.first_lost {
        return mismatch(
            format!("the user with the e-mail {:?}, under its ID", user.email),
            answer,
        );
    }
    if census.created < 2 {
        return mismatch("several users are created", census);
    }
    Ok(())
}
