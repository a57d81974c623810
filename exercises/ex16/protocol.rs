//! The protocol of EX16: envelopes, codes, the user service, clients and `.proto` texts.
//!
//! Name 3 is `n3` and e-mail 3 is `e3@example.com`. Scripts identify a user by e-mail number,
//! because the form of IDs is open. The argument `a` is the port of a server.

use std::collections::BTreeSet;

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The number of a name or an e-mail.
pub type Slot = u8;

/// The port of a server.
pub type Port = u16;

/// A change that turns a user's ID into an unknown one.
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
    /// Whether the ID is non-empty and, for `get_user`, the requested one.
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

/// A call in a race.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Call {
    /// Creates a user with this name and e-mail.
    Create(Slot, Slot),
    /// Gets the user with this e-mail.
    Get(Slot),
}

impl std::fmt::Display for Call {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match *self {
            Self::Create(n, e) => write!(f, "create_user(/* {:?}, {:?} */)", name(n), email(e)),
            Self::Get(e) => write!(f, "get_user(/* id_of_e{e} */)"),
        }
    }
}

/// The shortcut constructors of `Status`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Shortcut {
    /// `not_found`.
    NotFound,
    /// `invalid_argument`.
    InvalidArgument,
    /// `internal`.
    Internal,
    /// `already_exists`.
    AlreadyExists,
    /// `unauthenticated`.
    Unauthenticated,
}

/// The service, method, request type and response type of an `rpc`.
pub type Method = (String, String, String, String);

/// Returns a user name, which is empty for 0.
#[must_use]
pub fn name(number: Slot) -> String {
    text(number, |number| format!("n{number}"))
}

/// Returns an e-mail, which is empty for 0.
#[must_use]
pub fn email(number: Slot) -> String {
    text(number, |number| format!("e{number}@example.com"))
}

fn text(number: Slot, text: impl Fn(Slot) -> String) -> String {
    if number == 0 { String::new() } else { text(number) }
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

/// Describes a `.proto` text with messages `M0`, `M1`, ... and services `S0`, `S1`, ...
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Definitions {
    /// How many messages.
    pub messages: u8,
    /// Whether the messages come last.
    pub messages_last: bool,
    /// The request and response message of each method of each service.
    pub services: Vec<Vec<(u8, u8)>>,
    /// The layout.
    pub style: Style,
    /// The omitted token.
    pub omits: Omission,
}

impl Definitions {
    /// The text.
    #[must_use]
    pub fn source(&self) -> String {
        let messages: Vec<String> = (0..self.messages)
            .map(|number| format!("message M{number} {{ string id = 1 ; }}"))
            .collect();
        let mut calls = 0..;
        let mut services = Vec::new();
        for (service, methods) in self.services.iter().enumerate() {
            let methods: Vec<String> = (methods.iter().zip(&mut calls))
                .map(|((takes, answers), call)| format!("rpc Call{call} ( M{takes} ) returns ( M{answers} ) ;"))
                .collect();
            services.push(format!("service S{service} {{ {} }}", methods.join(" ")));
        }
        let (messages, services) = (messages.join(" "), services.join(" "));
        let definitions = match self.messages_last {
            true => [services, messages],
            false => [messages, services],
        };
        let text = format!("syntax = \"proto3\" ; package users ; {}", definitions.join(" "));
        let mut words: Vec<&str> = text.split_whitespace().collect();
        let lacking = match self.omits {
            Omission::Nothing => None,
            Omission::Returns => words.iter().position(|word| *word == "returns"),
            Omission::Brace => words.iter().rposition(|word| *word == "}"),
        };
        if let Some(at) = lacking {
            words.remove(at);
        }
        self.style.set(&words)
    }
}

impl Style {
    fn set(self, words: &[&str]) -> String {
        let mut text = String::new();
        for word in words {
            let is_name = |c: char| c.is_ascii_alphanumeric();
            match self {
                Self::Plain if !text.is_empty() => text.push(' '),
                Self::Tight if text.ends_with(is_name) && word.starts_with(is_name) => text.push(' '),
                Self::Spread => text.push('\n'),
                Self::Commented if text.ends_with([';', '{']) => {
                    text.push_str(" // rpc Old (Gone) returns (Gone); }\n");
                }
                Self::Commented => text.push(' '),
                Self::Plain | Self::Tight => {}
            }
            text.push_str(word);
        }
        text
    }
}

/// Renders a `CreateUserRequest` as code.
fn creation(n: Slot, e: Slot) -> String {
    let (name, email) = (name(n), email(e));
    format!("Request::new(CreateUserRequest {{ name: {name:?}.into(), email: {email:?}.into() }})")
}

/// Renders a `GetUserRequest` as code.
fn get_request(e: Slot) -> String {
    format!("Request::new(GetUserRequest {{ user_id: id_of_e{e} }})")
}

/// Returns the declarations of the objects that the driver creates on first use.
fn setup_lines(script: &[impl ToString]) -> Vec<String> {
    let calls: Vec<String> = script.iter().map(ToString::to_string).collect();
    let ports = calls
        .iter()
        .filter_map(|call| call.split_once("client")?.1.split_once('.')?.0.parse().ok());
    let client = |a: Port| format!("let client{a} = UserServiceClient::connect(\"http://127.0.0.1:{a}\").await?;");
    let clients: Vec<String> = ports.collect::<BTreeSet<_>>().into_iter().map(client).collect();
    let mut lines = Vec::new();
    if calls.iter().any(|call| call.starts_with("metadata.")) {
        lines.push("let mut metadata = MetadataMap::new();".to_owned());
    }
    if calls.iter().any(|call| call.contains("service.")) {
        lines.push("let service = UserServiceServer::new();".to_owned());
    }
    lines.extend(clients.into_iter().filter(|line| !calls.contains(line)));
    lines
}

runner::protocol! {
    /// Operations on a metadata map, a service, and one client per port.
    pub trait Grpc {
        /// Borrows and then takes the message of a request.
        fn request(text: String) -> (String, String) => "let request = Request::new({text:?}); (request.get_ref(), request.into_inner())";
        /// Borrows and then takes the message of a response.
        fn response(text: String) -> (String, String) => "let response = Response::new({text:?}); (response.get_ref(), response.into_inner())";
        /// Reads a request's metadata before and after an insertion.
        fn request_metadata(key: String, value: String) -> (Option<String>, Option<String>) => "let mut request = Request::new(()); request.metadata().get({key:?}); request.metadata_mut().insert({key:?}, {value:?}); request.metadata().get({key:?})";
        /// Reads a response's metadata before and after an insertion.
        fn response_metadata(key: String, value: String) -> (Option<String>, Option<String>) => "let mut response = Response::new(()); response.metadata().get({key:?}); response.metadata_mut().insert({key:?}, {value:?}); response.metadata().get({key:?})";

        /// Writes into the map.
        fn insert(key: String, value: String) => "metadata.insert({key:?}, {value:?});";
        /// Adds to the map.
        fn append(key: String, value: String) => "metadata.append({key:?}, {value:?});";
        /// The first value of a key.
        fn value(key: String) -> Option<String> => "metadata.get({key:?})";
        /// All values of a key.
        fn values(key: String) -> Vec<String> => "metadata.get_all({key:?})";

        /// Returns the numbers of the twelve codes in the course text.
        fn codes() -> Vec<i32> => "[Code::Ok as i32, Code::Cancelled as i32, /* and so on: 0 to 7, 12, 13, 14, 16 */]";
        /// The numbers of the others.
        fn more_codes() -> Vec<i32> => "[Code::ResourceExhausted as i32, /* and so on: 8 to 11, 15 */]";
        /// Converts a number to a code and back.
        fn code_of(number: i32) -> i32 => "Code::from_i32({number}) as i32";
        /// Returns the code and message of cloned statuses with three different codes.
        fn status(message: String) -> Vec<(i32, String)> => "[Code::Ok, Code::Unknown, Code::Unavailable].map(|code| Status::new(code, {message:?}).clone()) /* code and message */";
        /// Returns the code and message of a status from a shortcut constructor.
        fn named_status(named: Shortcut, message: String) -> (i32, String) => {
            let names = ["not_found", "invalid_argument", "internal", "already_exists", "unauthenticated"];
            format!("Status::{}({message:?}) /* code and message */", names[*named as usize])
        };
        /// Returns whether a boxed status displays its message.
        fn error_contains(message: String) -> bool => "let error: Box<dyn Error> = Status::internal({message:?}).into(); error.to_string().contains({message:?})";

        /// Creates a user in the service.
        fn create(n: Slot, e: Slot) -> Answer => { format!("service.create_user({}).await", creation(*n, *e)) };
        /// Gets the user with e-mail `e`, or an unknown ID if there is no such user.
        fn get(e: Slot) -> Answer => { format!("service.get_user({}).await", get_request(*e)) };
        /// Creates a user and gets it by its ID.
        fn create_and_get(name: String, email: String) -> Answer => "service.create_user(/* {name:?}, {email:?} */).await?; service.get_user(/* its ID */).await";
        /// Creates users, then counts the successes and those that `get_user` returns correctly.
        fn count_found(users: u16) -> (usize, usize) => "/* {users} times */ service.create_user(..).await; /* count the users found by */ service.get_user(..).await";
        /// Looks up a misspelt ID.
        fn get_misspelt(e: Slot, typo: Typo) -> Answer => "service.get_user(/* id_of_e{e} with {typo:?} */).await";
        /// Looks up an ID.
        fn get_id(id: String) -> Answer => "service.get_user(Request::new(GetUserRequest {{ user_id: {id:?}.into() }})).await";
        /// Looks up a user's ID in another service.
        fn get_elsewhere(e: Slot) -> Answer => { format!("UserServiceServer::new().get_user({}).await", get_request(*e)) };
        /// Creates users and counts their distinct IDs. Each such step uses the same e-mails.
        fn ids(users: u16) -> usize => "(0..{users}).map(|i| /* the id of service.create_user(.. i ..).await */).collect::<HashSet<_>>().len()";
        /// Makes two calls on two threads.
        fn race(a: Call, b: Call, schedule: Schedule) -> Raced<Answer> => "race(service.{a}, service.{b})";
        /// Sends `id` under `key` with both methods and returns each response's `x-request-id`.
        fn correlate(e: Slot, key: String, id: String) -> Vec<Option<String>> => "[service.create_user(..), service.get_user(..)] /* e{e}, metadata {key:?}: {id:?}; x-request-id of each response */";

        /// Serves a new service that has the given users.
        fn serve(a: Port, users: Vec<Slot>) -> bool => "Server::builder().add_service(/* UserServiceServer with the users {users:?} */).serve(\"127.0.0.1:{a}\").await.is_ok()";
        /// Serves such a service among others.
        fn serve_among_others(a: Port, users: Vec<Slot>) -> bool => "Server::builder().add_service(1_u8) /* 17 times */ .add_service(/* UserServiceServer with the users {users:?} */).add_service(\"text\").serve(\"127.0.0.1:{a}\").await.is_ok()";
        /// Serves no service at all.
        fn serve_nothing(a: Port) -> bool => "Server::builder().serve(\"127.0.0.1:{a}\").await.is_ok()";
        /// Serves a value that is not a user service.
        fn serve_others(a: Port) -> bool => "Server::builder().add_service(1_u8).serve(\"127.0.0.1:{a}\").await.is_ok()";
        /// Starts a server at each port from 1 to `ports`, and then again. Returns how many ports
        /// accepted both.
        fn serve_twice(ports: Port) -> usize => "/* twice */ for port in 1..={ports} {{ Server::builder().serve(&format!(\"127.0.0.1:{{port}}\")).await; }} // how many ports accept both";
        /// Returns the error of `serve`.
        fn serve_at(address: String) -> Option<ErrorCode> => "Server::builder().serve({address:?}).await.err()";
        /// Lets an hour pass on tokio's paused clock.
        fn idle() => "tokio::time::advance(Duration::from_secs(3600)).await;";
        /// Makes a new client for an address.
        fn connect(a: Port) -> bool => "let client{a} = UserServiceClient::connect(\"http://127.0.0.1:{a}\").await?;";
        /// Returns the error of `connect`.
        fn connect_to(endpoint: String) -> Option<ErrorCode> => "UserServiceClient::connect({endpoint:?}).await.err()";
        /// Serves one user at a host name that starts with `host`, and gets it through a client.
        fn by_name(host: String) -> Answer => "Server::builder().add_service(service).serve(\"{host}.test:50051\").await?; UserServiceClient::connect(\"http://{host}.test:50051\").await?.get_user(/* the user of the service */).await";
        /// Like `get`, through a client.
        fn client_get(a: Port, e: Slot) -> Answer => { format!("client{a}.get_user({}).await", get_request(*e)) };
        /// Returns whether a client of another host, which has no server, finds a user of this port.
        fn found_at_another_host(a: Port, e: Slot) -> bool => "UserServiceClient::connect(\"http://127.0.0.2:{a}\").await?.get_user(/* id_of_e{e} */).await.is_ok()";
        /// Creates a user at an address.
        fn client_create(a: Port, n: Slot, e: Slot) -> Answer => { format!("client{a}.create_user({}).await", creation(*n, *e)) };
        /// Returns the `x-request-id` of a successful `get_user` through a client.
        fn client_get_with_id(a: Port, e: Slot, id: String) -> Option<Option<String>> => "client{a}.get_user(/* id_of_e{e}, x-request-id: {id:?} */).await.ok()?.metadata().get(\"x-request-id\")";
        /// The same for `create_user`.
        fn client_create_with_id(a: Port, e: Slot, id: String) -> Option<Option<String>> => "client{a}.create_user(/* e{e}, x-request-id: {id:?} */).await.ok()?.metadata().get(\"x-request-id\")";
        /// Creates one user per task through one client and counts the distinct IDs.
        fn create_from_tasks(a: Port, tasks: u16) -> usize => "/* {tasks} times */ tokio::spawn(async move {{ client{a}.create_user(/* another one */).await }})";

        /// Makes two calls through one client, on two threads.
        fn race_clients(port: Port, a: Call, b: Call, schedule: Schedule) -> Raced<Answer> => "race(client{port}.{a}, client{port}.{b})";
        /// Starts a server with the user 1 and one with the user 2, on two threads.
        fn race_servers(a: Port, b: Port, schedule: Schedule) -> Raced<bool> => "race(/* with the user 1 */ server1.serve(\"127.0.0.1:{a}\"), /* with the user 2 */ server2.serve(\"127.0.0.1:{b}\")) /* is_ok() */";

        /// The methods that a text defines.
        fn parse(text: Definitions) -> Option<Vec<Method>> => { format!("build::parse_proto({:?}).ok()", text.source()) };
        /// Parses a literal text.
        fn parse_text(text: String) -> Option<Vec<Method>> => "build::parse_proto({text:?}).ok()";
        /// Whether a file with this text is accepted.
        fn compile(text: Definitions) -> bool => { format!("std::fs::write(path, {:?})?; build::compile_protos(path).is_ok()", text.source()) };
        /// Returns whether a missing file is accepted.
        fn compile_missing(path: String) -> bool => "build::compile_protos({path:?}).is_ok()";
    }
    setup = setup_lines;
}
