//! The protocol of EX16: metadata, the user service, servers, clients and `.proto` texts.
//!
//! Scripts identify a user by e-mail, because the form of IDs is open. In a trace, `id_of(email)`
//! is the ID that the called service gave to that e-mail, or else an ID that no user has.

use std::collections::BTreeSet;
use std::fmt;

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The port of a server.
pub type Port = u16;

/// The number of a user with a plain [`name`] and [`email`].
pub type UserNumber = u8;

/// Returns a plain name, such as `n3`.
#[must_use]
pub fn name(user: UserNumber) -> String {
    format!("n{user}")
}

/// Returns a plain e-mail, such as `e3@example.com`.
#[must_use]
pub fn email(user: UserNumber) -> String {
    format!("e{user}@example.com")
}

/// The user of each server in the step `race_servers`.
pub const RACING_USERS: [UserNumber; 2] = [1, 2];

/// A change that turns a user's ID into another text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Typo {
    /// Appends a space.
    TrailingSpace,
    /// Removes the first character.
    FirstCharRemoved,
    /// Removes the last character.
    LastCharRemoved,
    /// Inserts a zero before the first digit.
    LeadingZero,
}

/// A returned user.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserView {
    /// The name.
    pub name: String,
    /// The e-mail.
    pub email: String,
    /// Whether the ID is non-empty and, for `get_user`, the requested ID.
    pub has_id: bool,
}

/// The code of an error status.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ErrorCode {
    /// `InvalidArgument`.
    InvalidArgument,
    /// `NotFound`.
    NotFound,
    /// `AlreadyExists`.
    AlreadyExists,
    /// `Unavailable`.
    Unavailable,
    /// `Unimplemented`.
    Unimplemented,
    /// No error: a creation returned the ID and the name of the user that has its e-mail.
    ExistingUser,
    /// Another code, or a response without a user.
    Other,
}

/// The result of a call.
pub type Answer = Result<UserView, ErrorCode>;

/// The result of creating many users, and then getting each of them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Census {
    /// The number of creations that succeeded.
    pub created: usize,
    /// The first created user that `get_user` does not return, and the answer for that user's ID.
    pub first_lost: Option<(UserView, Answer)>,
}

/// The `x-request-id` of a response.
pub type RequestId = Option<String>;

/// A call of the user service.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Call {
    /// Creates a user.
    Create {
        /// The name of the new user.
        name: String,
        /// The e-mail of the new user.
        email: String,
    },
    /// Gets a user by its ID.
    Get {
        /// The e-mail of the user.
        email: String,
    },
}

impl fmt::Display for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Create { name, email } => write!(f, "create_user(/* {name:?}, {email:?} */)"),
            Self::Get { email } => write!(f, "get_user(/* id_of({email:?}) */)"),
        }
    }
}

/// An `Rpc` that `parse_proto` returns.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Method {
    /// The name of the service.
    pub service: String,
    /// The name of the method.
    pub method: String,
    /// The name of the request message.
    pub request: String,
    /// The name of the response message.
    pub response: String,
}

/// The layout of a `.proto` text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Style {
    /// One space between tokens.
    Plain,
    /// No optional whitespace.
    Tight,
    /// One token per line.
    Spread,
    /// Comments that look like definitions.
    Commented,
}

impl Style {
    /// Returns the separator between the `text` so far and the `next` token.
    fn separator(self, text: &str, next: &str) -> &'static str {
        let is_in_name = |character: char| character.is_ascii_alphanumeric();
        let is_between_names = text.ends_with(is_in_name) && next.starts_with(is_in_name);

        match self {
            Self::Plain if text.is_empty() => "",
            Self::Tight if !is_between_names => "",
            Self::Spread => "\n",
            Self::Commented if text.ends_with([';', '{']) => " // rpc Old (Gone) returns (Gone); }\n",
            _ => " ",
        }
    }
}

/// A token to omit from a text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Omission {
    /// Nothing.
    Nothing,
    /// The first `returns`.
    Returns,
    /// The last closing brace.
    Brace,
}

/// The messages of a method in [`Definitions`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Signature {
    /// The number of the request message.
    pub request: u8,
    /// The number of the response message.
    pub response: u8,
}

/// Describes a `.proto` text with the messages `M0`, `M1` and so on, and the services `S0`, `S1`
/// and so on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Definitions {
    /// The number of messages.
    pub messages: u8,
    /// Whether the messages come after the services.
    pub messages_last: bool,
    /// The methods of each service.
    pub services: Vec<Vec<Signature>>,
    /// The layout.
    pub style: Style,
    /// The omitted token.
    pub omits: Omission,
}

impl Definitions {
    /// Returns the text in its layout, without the omitted token.
    #[must_use]
    pub fn source(&self) -> String {
        let spaced = self.spaced_source();
        let mut tokens: Vec<&str> = spaced.split_whitespace().collect();

        let omitted = match self.omits {
            Omission::Nothing => None,
            Omission::Returns => tokens.iter().position(|token| *token == "returns"),
            Omission::Brace => tokens.iter().rposition(|token| *token == "}"),
        };
        if let Some(index) = omitted {
            tokens.remove(index);
        }

        let mut text = String::new();
        for token in tokens {
            text.push_str(self.style.separator(&text, token));
            text.push_str(token);
        }
        text
    }

    /// Returns the complete text, with a space after every token. The methods of all services are
    /// named `Call0`, `Call1` and so on.
    fn spaced_source(&self) -> String {
        let mut messages = String::new();
        for number in 0..self.messages {
            messages += &format!("message M{number} {{ string id = 1 ; }} ");
        }

        let mut services = String::new();
        let mut method_number = 0;
        for (service_number, methods) in self.services.iter().enumerate() {
            services += &format!("service S{service_number} {{ ");
            for Signature { request, response } in methods {
                services += &format!("rpc Call{method_number} ( M{request} ) returns ( M{response} ) ; ");
                method_number += 1;
            }
            services += "} ";
        }

        let header = "syntax = \"proto3\" ; package users ; ";
        if self.messages_last {
            format!("{header}{services}{messages}")
        } else {
            format!("{header}{messages}{services}")
        }
    }
}

/// Renders a `CreateUserRequest` as code.
fn create_request(name: &str, email: &str) -> String {
    format!("Request::new(CreateUserRequest {{ name: {name:?}.into(), email: {email:?}.into() }})")
}

/// Renders a `GetUserRequest` as code.
fn get_request(email: &str) -> String {
    format!("Request::new(GetUserRequest {{ user_id: id_of({email:?}) }})")
}

/// Returns the declarations of the objects that the driver creates on first use.
fn setup_lines(script: &[impl ToString]) -> Vec<String> {
    let calls: Vec<String> = script.iter().map(ToString::to_string).collect();

    let mut lines = Vec::new();
    if calls.iter().any(|call| call.starts_with("metadata.")) {
        lines.push("let mut metadata = MetadataMap::new();".to_owned());
    }
    if calls.iter().any(|call| call.contains("service.")) {
        lines.push("let service = UserServiceServer::new();".to_owned());
    }

    let ports: BTreeSet<Port> = calls.iter().filter_map(|call| port_of_client(call)).collect();
    for port in ports {
        let declaration = format!("let client{port} = UserServiceClient::connect(\"http://127.0.0.1:{port}\").await?;");
        if !calls.contains(&declaration) {
            lines.push(declaration);
        }
    }
    lines
}

/// Returns the port of the client that a rendered `call` uses: 80 for `client80.get_user(..)`.
fn port_of_client(call: &str) -> Option<Port> {
    let (_, after_client) = call.split_once("client")?;
    let (digits, _) = after_client.split_once('.')?;
    digits.parse().ok()
}

runner::protocol! {
    /// Operations on a metadata map, a service, and one client per port.
    pub trait Grpc {
        /// Gives a key of the map this single value.
        fn insert(key: String, value: String) => "metadata.insert({key:?}, {value:?});";
        /// Adds a value to a key of the map.
        fn append(key: String, value: String) => "metadata.append({key:?}, {value:?});";
        /// Returns the first value of a key.
        fn value(key: String) -> Option<String> => "metadata.get({key:?})";
        /// Returns all values of a key.
        fn values(key: String) -> Vec<String> => "metadata.get_all({key:?})";

        /// Creates a user in the service.
        fn create(name: String, email: String) -> Answer => { format!("service.create_user({}).await", create_request(name, email)) };
        /// Gets the user with this e-mail, or an unknown ID if there is no such user.
        fn get(email: String) -> Answer => { format!("service.get_user({}).await", get_request(email)) };
        /// Looks up a misspelt ID.
        fn get_misspelt(email: String, typo: Typo) -> Answer => "service.get_user(/* id_of({email:?}) with {typo:?} */).await";
        /// Looks up a literal ID.
        fn get_id(id: String) -> Answer => "service.get_user(Request::new(GetUserRequest {{ user_id: {id:?}.into() }})).await";
        /// Looks up a user's ID in a new service.
        fn get_elsewhere(email: String) -> Answer => { format!("UserServiceServer::new().get_user({}).await", get_request(email)) };
        /// Creates many users, and then gets each of them.
        fn census(users: u16) -> Census => "/* {users} times */ service.create_user(..).await; /* for each created user */ service.get_user(..).await";
        /// Creates many users and counts their distinct IDs.
        fn count_ids(users: u16) -> usize => "(0..{users}).map(|i| /* the id of service.create_user(.. i ..).await */).collect::<HashSet<_>>().len()";
        /// Makes two calls on two threads.
        fn race(first: Call, second: Call, schedule: Schedule) -> Raced<Answer> => "race(service.{first}, service.{second})";
        /// Creates and gets a user, with the metadata `id` under `key`. Returns the `x-request-id`
        /// of each response.
        fn correlate(user: UserNumber, key: String, id: String) -> Vec<RequestId> => "[service.create_user(..), service.get_user(..)] /* e{user}, metadata {key:?}: {id:?}; x-request-id of each response */";

        /// Serves a new service that has the given users.
        fn serve(port: Port, users: Vec<UserNumber>) -> bool => "Server::builder().add_service(/* UserServiceServer with the users {users:?} */).serve(\"127.0.0.1:{port}\").await.is_ok()";
        /// Serves such a service among others.
        fn serve_among_others(port: Port, users: Vec<UserNumber>) -> bool => "Server::builder().add_service(1_u8) /* 17 times */ .add_service(/* UserServiceServer with the users {users:?} */).add_service(\"text\").serve(\"127.0.0.1:{port}\").await.is_ok()";
        /// Serves no service at all.
        fn serve_nothing(port: Port) -> bool => "Server::builder().serve(\"127.0.0.1:{port}\").await.is_ok()";
        /// Serves a value that is not a user service.
        fn serve_others(port: Port) -> bool => "Server::builder().add_service(1_u8).serve(\"127.0.0.1:{port}\").await.is_ok()";
        /// Starts a server at each port from 1 to `ports`, and then again. Returns the first port
        /// that accepts both servers.
        fn serve_twice(ports: Port) -> Option<Port> => "/* twice */ for port in 1..={ports} {{ Server::builder().serve(&format!(\"127.0.0.1:{{port}}\")).await; }} // the first port that accepts both";
        /// Returns the error of `serve`.
        fn serve_at(address: String) -> Option<ErrorCode> => "Server::builder().serve({address:?}).await.err()";
        /// Starts two servers on two threads, each with one of the [`RACING_USERS`].
        fn race_servers(first: Port, second: Port, schedule: Schedule) -> Raced<bool> => "race(/* with the user 1 */ server1.serve(\"127.0.0.1:{first}\"), /* with the user 2 */ server2.serve(\"127.0.0.1:{second}\")) /* is_ok() */";
        /// Lets an hour pass on tokio's paused clock.
        fn idle() => "tokio::time::advance(Duration::from_secs(3600)).await;";

        /// Makes a new client for a port.
        fn connect(port: Port) -> bool => "let client{port} = UserServiceClient::connect(\"http://127.0.0.1:{port}\").await?;";
        /// Drops the client of a port. The next call to that port makes a new client.
        fn disconnect(port: Port) => "drop(client{port}); // a later call connects again";
        /// Returns the error of `connect`.
        fn connect_to(endpoint: String) -> Option<ErrorCode> => "UserServiceClient::connect({endpoint:?}).await.err()";
        /// Serves one user at a host name that starts with `host`, and gets that user through a
        /// client.
        fn by_name(host: String) -> Answer => "Server::builder().add_service(service).serve(\"{host}.test:50051\").await?; UserServiceClient::connect(\"http://{host}.test:50051\").await?.get_user(/* the user of the service */).await";
        /// Like `create`, through a client.
        fn client_create(port: Port, name: String, email: String) -> Answer => { format!("client{port}.create_user({}).await", create_request(name, email)) };
        /// Like `get`, through a client.
        fn client_get(port: Port, email: String) -> Answer => { format!("client{port}.get_user({}).await", get_request(email)) };
        /// Asks another host, which has no server, for a user of this port.
        fn get_at_another_host(port: Port, email: String) -> Answer => "UserServiceClient::connect(\"http://127.0.0.2:{port}\").await?.get_user(/* id_of({email:?}) */).await";
        /// Returns the `x-request-id` of a successful `get_user` through a client.
        fn client_get_with_id(port: Port, user: UserNumber, id: String) -> Option<RequestId> => "client{port}.get_user(/* the ID of e{user}, x-request-id: {id:?} */).await.ok()?.metadata().get(\"x-request-id\")";
        /// Returns the `x-request-id` of a successful `create_user` through a client.
        fn client_create_with_id(port: Port, user: UserNumber, id: String) -> Option<RequestId> => "client{port}.create_user(/* e{user}, x-request-id: {id:?} */).await.ok()?.metadata().get(\"x-request-id\")";
        /// Creates one user per task through one client and counts the distinct IDs.
        fn create_from_tasks(port: Port, tasks: u16) -> usize => "/* {tasks} times */ tokio::spawn(async move {{ client{port}.create_user(/* another one */).await }})";
        /// Makes two calls through one client, on two threads.
        fn race_clients(port: Port, first: Call, second: Call, schedule: Schedule) -> Raced<Answer> => "race(client{port}.{first}, client{port}.{second})";

        /// Returns the methods that a text defines.
        fn parse(text: Definitions) -> Option<Vec<Method>> => { format!("build::parse_proto({:?}).ok()", text.source()) };
        /// Parses a literal text.
        fn parse_text(text: String) -> Option<Vec<Method>> => "build::parse_proto({text:?}).ok()";
        /// Returns whether a file with this text is accepted.
        fn compile(text: Definitions) -> bool => { format!("std::fs::write(path, {:?})?; build::compile_protos(path).is_ok()", text.source()) };
        /// Returns whether a missing file is accepted.
        fn compile_missing(path: String) -> bool => "build::compile_protos({path:?}).is_ok()";
    }
    setup = setup_lines;
}
