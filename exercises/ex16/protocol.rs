//! The protocol of EX16: envelopes, statuses, metadata, the user service, servers and clients.
//!
//! Scripts identify a user by a number, because the form of IDs is open. In a trace, `u3.id` is the
//! ID of the user that was last created as `u3`, or else an ID that no user has.

use std::fmt;

use runner::errors::ErrorVariant;
use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The port of a server. The driver replaces it with a port that no earlier script has used.
pub type Port = u16;

/// The number of a user.
pub type UserNumber = u8;

/// The ports of the servers whose host is a name, and these names.
pub const NAMED_HOSTS: [(Port, &str); 2] = [(7000, "localhost"), (7001, "LocalHost")];

/// The port that the driver replaces with one of the highest ports.
pub const HIGH_PORT: Port = Port::MAX;

/// Returns the name of the host of `port`, unless that host is an IP address.
#[must_use]
pub fn host_name(port: Port) -> Option<&'static str> {
    let (_, name) = NAMED_HOSTS.into_iter().find(|(named, _)| *named == port)?;
    Some(name)
}

fn address_text(port: Port) -> String {
    format!("{}:{port}", host_name(port).unwrap_or("127.0.0.1"))
}

/// Returns a plain name, such as `Malo`. It has one syllable for each digit of `user`, because a
/// service may refuse a name with digits.
#[must_use]
pub fn name(user: UserNumber) -> String {
    const SYLLABLES: [&str; 10] = ["ma", "ri", "na", "lo", "te", "su", "vi", "ka", "do", "be"];

    let syllable = |digit: u8| SYLLABLES[usize::from(digit - b'0')];
    let mut name: String = format!("{user:02}").bytes().map(syllable).collect();
    name[..1].make_ascii_uppercase();
    name
}

/// Returns a plain e-mail, such as `e3@example.com`.
#[must_use]
pub fn email(user: UserNumber) -> String {
    format!("e{user}@example.com")
}

/// A returned user.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserView {
    /// The name.
    pub name: String,
    /// The e-mail.
    pub email: String,
    /// Whether the ID is non-empty and, for `get_user`, the requested ID.
    pub has_id: bool,
}

impl fmt::Debug for UserView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { name, email, has_id } = self;
        if *has_id {
            write!(f, "User {{ name: {name:?}, email: {email:?}, .. }}")
        } else {
            write!(
                f,
                "User {{ id: /* empty or wrong */, name: {name:?}, email: {email:?} }}"
            )
        }
    }
}

/// The code of an error status.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ErrorCode {
    /// `InvalidArgument`.
    InvalidArgument,
    /// `NotFound`.
    NotFound,
    /// `Unavailable`.
    Unavailable,
    /// `Unimplemented`.
    Unimplemented,
    /// Another code.
    Other(ErrorVariant),
    /// No error status: the call returned `Ok` with `user: None`.
    ResponseWithoutUser,
}

/// A variant of `Code`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the variants are those of the API")]
pub enum CodeName {
    Ok,
    Cancelled,
    Unknown,
    InvalidArgument,
    DeadlineExceeded,
    NotFound,
    AlreadyExists,
    PermissionDenied,
    Unimplemented,
    Internal,
    Unavailable,
    Unauthenticated,
}

impl CodeName {
    /// The variants that the API lists.
    pub const ALL: [Self; 12] = [
        Self::Ok,
        Self::Cancelled,
        Self::Unknown,
        Self::InvalidArgument,
        Self::DeadlineExceeded,
        Self::NotFound,
        Self::AlreadyExists,
        Self::PermissionDenied,
        Self::Unimplemented,
        Self::Internal,
        Self::Unavailable,
        Self::Unauthenticated,
    ];
}

/// A way to create a `Status` from a message: `Status::new` with some code, or a named constructor.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "`call` shows each variant")]
pub enum Constructor {
    New(CodeName),
    NotFound,
    InvalidArgument,
    Internal,
    AlreadyExists,
    Unauthenticated,
}

impl Constructor {
    /// Returns the call of this constructor as Rust code.
    fn call(self, message: &str) -> String {
        match self {
            Self::New(code) => format!("Status::new(Code::{code:?}, {message:?})"),
            Self::NotFound => format!("Status::not_found({message:?})"),
            Self::InvalidArgument => format!("Status::invalid_argument({message:?})"),
            Self::Internal => format!("Status::internal({message:?})"),
            Self::AlreadyExists => format!("Status::already_exists({message:?})"),
            Self::Unauthenticated => format!("Status::unauthenticated({message:?})"),
        }
    }
}

/// A change that makes another ID of an ID. None gives another spelling of the same number or UUID.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Alteration {
    /// Puts a character before the ID.
    Prefix(char),
    /// Puts a character after the ID.
    Suffix(char),
    /// Adds to the number that ends the ID.
    Add(u64),
    /// Removes the hexadecimal digits that end the ID.
    Shorten,
}

impl fmt::Display for Alteration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Prefix(character) => write!(f, "/* with {character:?} before it */"),
            Self::Suffix(character) => write!(f, "/* with {character:?} after it */"),
            Self::Add(amount) => write!(f, "/* with {amount} added to its number */"),
            Self::Shorten => f.write_str("/* without its last digits */"),
        }
    }
}

/// The outcome of many creations.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Census {
    /// The number of creations that have succeeded.
    pub created: usize,
    /// The number of these users that are found under their ID, unchanged.
    pub found: usize,
    /// The number of lookups that have failed with another code than `NotFound`.
    pub refused: usize,
}

/// The result of a call.
pub type Answer = Result<UserView, ErrorCode>;

/// An [`Answer`] as the response of a step, which is shown as the API has returned it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Returned(pub Answer);

impl fmt::Debug for Returned {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Err(ErrorCode::ResponseWithoutUser) => f.write_str("Ok(GetUserResponse { user: None })"),
            Err(ErrorCode::Other(code)) => write!(f, "Err({code:?})"),
            answer => write!(f, "{answer:?}"),
        }
    }
}

/// A call of the user service.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Call {
    /// Creates a user with its plain name and e-mail.
    Create(UserNumber),
    /// Gets a user by its ID.
    Get(UserNumber),
}

impl fmt::Display for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Create(user) => write!(f, "create_user(/* u{user} */)"),
            Self::Get(user) => write!(f, "get_user(/* u{user}.id */)"),
        }
    }
}

/// Returns the statement that creates the service of `port` with these plain `users`.
fn service_text(port: Port, users: &[UserNumber]) -> String {
    let names: Vec<String> = users.iter().map(|user| format!("u{user}")).collect();
    format!(
        "let s{port} = UserServiceServer::new() /* then create_user for [{}] */;",
        names.join(", ")
    )
}

/// Returns a comment for each user that `script` looks up before any step has created the user.
fn describe_unknown_users(script: &[Step]) -> Vec<String> {
    let mut mentioned: Vec<UserNumber> = Vec::new();
    let mut lines = Vec::new();
    for step in script {
        match step {
            Step::create { user, .. } | Step::client_create { user, .. } => mentioned.push(*user),
            Step::serve { users, .. } | Step::serve_among_others { users, .. } => mentioned.extend(users),
            // The later lookups concern the users of the race.
            Step::race { .. } => break,
            Step::get { user }
            | Step::get_elsewhere { user }
            | Step::client_get_repeatedly { user, .. }
            | Step::client_get { user, .. }
                if !mentioned.contains(user) =>
            {
                mentioned.push(*user);
                lines.push(format!("// u{user} has not been created, so its ID is unknown"));
            }
            _ => {}
        }
    }
    lines
}

runner::protocol! {
    /// Operations on a metadata map, a service, and one client per port.
    pub trait Grpc {
        /// Wraps a message in a request, and borrows the message.
        fn request_get_ref(message: String) -> String => "Request::new({message:?}).get_ref()";
        /// Wraps a message in a request, and unwraps the message.
        fn request_into_inner(message: String) -> String => "Request::new({message:?}).into_inner()";
        /// Wraps a message in a response, and borrows the message.
        fn response_get_ref(message: String) -> String => "Response::new({message:?}).get_ref()";
        /// Wraps a message in a response, and unwraps the message.
        fn response_into_inner(message: String) -> String => "Response::new({message:?}).into_inner()";

        /// Returns the number of a code.
        fn code_number(code: CodeName) -> i32 => "Code::{code:?} as i32";
        /// Creates a status, and returns the number of its code, and its message.
        fn status(constructor: Constructor, message: String) -> (i32, String) => {
            format!("let status = {}; (status.code() as i32, status.message())", constructor.call(message))
        };

        /// Gives a key of the map this single value.
        fn insert(key: String, value: String) => "metadata.insert({key:?}, {value:?});";
        /// Adds a value to a key of the map.
        fn append(key: String, value: String) => "metadata.append({key:?}, {value:?});";
        /// Returns the first value of a key.
        fn value(key: String) -> Option<String> => "metadata.get({key:?})";
        /// Returns all values of a key.
        fn values(key: String) -> Vec<String> => "metadata.get_all({key:?})";

        /// Inserts into a clone of the map, and returns the clone's value of `other_key`.
        fn insert_into_clone(key: String, value: String, other_key: String) -> Option<String> =>
            "let mut clone = metadata.clone(); clone.insert({key:?}, {value:?}); clone.get({other_key:?})";
        /// Like `insert`, for the metadata of a request.
        fn request_insert(request: u8, key: String, value: String) => "request{request}.metadata_mut().insert({key:?}, {value:?});";
        /// Like `value`, for the metadata of a request.
        fn request_value(request: u8, key: String) -> Option<String> => "request{request}.metadata().get({key:?})";

        /// Creates a user in the service.
        fn create(user: UserNumber, name: String, email: String) -> Returned => "let u{user} = service.create_user(/* {name:?}, {email:?} */).await";
        /// Looks up a user's ID.
        fn get(user: UserNumber) -> Returned => "service.get_user(/* u{user}.id */).await";
        /// Looks up an empty ID.
        fn get_empty_id() -> Returned => "service.get_user(/* an empty ID */).await";
        /// Looks up an ID that no user has, but that resembles a user's ID.
        fn get_altered(user: UserNumber, alteration: Alteration) -> Returned => "service.get_user(u{user}.id {alteration}).await";
        /// Looks up a user's ID in a new service.
        fn get_elsewhere(user: UserNumber) -> Returned => "UserServiceServer::new().get_user(/* u{user}.id */).await";
        /// Creates many users. Then looks up each created user.
        fn census(users: u16) -> Census =>
            "let users = (0..{users}).map(|_| service.create_user(..)); \
            users.filter(|user| service.get_user(/* user.id */) == user)";
        /// Like `census`, with concurrent creations, and then concurrent lookups.
        fn concurrent_census(users: u16) -> Census =>
            "let users = join_all((0..{users}).map(|_| service.create_user(..))).await; \
            join_all(users.map(|user| service.get_user(/* user.id */))).await";
        /// Makes two calls on two threads.
        fn race(first: Call, second: Call, schedule: Schedule) -> Raced<Returned> => "race(service.{first}, service.{second})";

        /// Serves a new service that has these plain users. Returns false if `serve` fails.
        fn serve(port: Port, users: Vec<UserNumber>) -> bool => {
            let service = service_text(*port, users);
            format!("{service} Server::builder().add_service(s{port}).serve({:?}) // started?", address_text(*port))
        };
        /// Serves the service that earlier steps have called directly.
        fn serve_service(port: Port) -> bool =>
            "Server::builder().add_service(service).serve(\"127.0.0.1:{port}\") // started?";
        /// Like `serve`, with `others` other services before the user service, and as many after it.
        fn serve_among_others(port: Port, users: Vec<UserNumber>, others: u16) -> bool => {
            let service = service_text(*port, users);
            let builder = format!("Server::builder().add_service(1_u8)/* x {others} */.add_service(s{port}).add_service(\"text\")/* x {others} */");
            format!("{service} {builder}.serve(\"127.0.0.1:{port}\") // started?")
        };
        /// Serves a value that is not a user service.
        fn serve_others(port: Port) -> bool =>
            "Server::builder().add_service(1_u8).serve(\"127.0.0.1:{port}\") // started?";
        /// Starts a server without services.
        fn serve_nothing(port: Port) -> bool => "Server::builder().serve(\"127.0.0.1:{port}\") // started?";
        /// Drops all clients, and lets time pass on tokio's clock.
        fn idle(seconds: u64) => "// all clients are dropped, and {seconds} seconds pass on tokio's clock";

        /// Makes a new client for a port. The other steps do so if there is no client.
        fn connect(port: Port) => {
            format!("let client{port} = UserServiceClient::connect(\"http://{}\").await?;", address_text(*port))
        };
        /// Like `get`, through a client.
        fn client_get(port: Port, user: UserNumber) -> Returned => "client{port}.get_user(/* u{user}.id */).await";
        /// Like `get_altered`, through a client.
        fn client_get_altered(port: Port, user: UserNumber, alteration: Alteration) -> Returned =>
            "client{port}.get_user(u{user}.id {alteration}).await";
        /// Repeats `client_get`, and returns the distinct results.
        fn client_get_repeatedly(port: Port, user: UserNumber, calls: u16) -> Vec<Returned> =>
            "for _ in 0..{calls} {{ client{port}.get_user(/* u{user}.id */).await }} // the distinct results";
        /// Makes concurrent calls through one client, for `users` in turn. Returns the distinct results.
        fn client_get_concurrently(port: Port, users: Vec<UserNumber>, calls: u16) -> Vec<(UserNumber, Returned)> =>
            "join_all({users:?}.cycle().take({calls}).map(|user| client{port}.get_user(/* user.id */))).await // the distinct results";
        /// Connects new clients, of which each looks up a user twice. Returns the distinct results.
        fn crowd_get(port: Port, user: UserNumber, clients: u16) -> Vec<Returned> =>
            "let clients = (0..{clients}).map(|_| connect(/* {port} */)); \
            for client in clients.chain(clients) {{ client.get_user(/* u{user}.id */).await }} // the distinct results";
        /// Creates a user with its plain e-mail through a client.
        fn client_create(port: Port, user: UserNumber, name: String) -> Returned => {
            format!("let u{user} = client{port}.create_user(/* {name:?}, {:?} */).await", email(*user))
        };
        /// Returns the `x-request-id` of a successful `get_user` through a client.
        fn client_get_with_id(port: Port, user: UserNumber, id: String) -> Option<String> => "client{port}.get_user(/* u{user}.id, x-request-id: {id:?} */).await.ok()?.metadata().get(\"x-request-id\")";

        /// Returns whether a file that defines the user service is accepted.
        fn compile() -> bool => "build::compile_protos(/* a file that defines UserService */).is_ok()";
        /// Returns whether a missing file is accepted.
        fn compile_missing(path: String) -> bool => "build::compile_protos({path:?}).is_ok()";
    }
    setup = describe_unknown_users;
}
