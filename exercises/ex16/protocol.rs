//! The protocol of EX16: envelopes and codes, one service that is asked directly, and services at
//! addresses.
//!
//! Person 3 is called `n3` and has the e-mail `e3@example.com`; whoever is asked for is named by the number of the e-mail. Ids never
//! leave the driver. Address 2 is one of its own in every script.

use serde::{Deserialize, Serialize};

/// The number of a name, an e-mail or an address.
pub type Slot = u8;

/// A user, as an answer tells.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    /// The name.
    pub name: String,
    /// The e-mail.
    pub email: String,
    /// Whether there is an id, and the one that was asked for.
    pub has_id: bool,
}

/// Why a call has no answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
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
    /// Another code.
    Other,
}

/// What a call ends with.
pub type Answer = Result<Person, Refusal>;

/// The short ways to make a status.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Named {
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

/// A method of a service: the service, the method, what it takes and what it answers.
pub type Method = (String, String, String, String);

/// A name; number 0 has none, and is empty.
#[must_use]
pub fn name(number: Slot) -> String {
    text(number, |number| format!("n{number}"))
}

/// An e-mail; number 0 has none, and is empty.
#[must_use]
pub fn email(number: Slot) -> String {
    text(number, |number| format!("e{number}@example.com"))
}

fn text(number: Slot, text: impl Fn(Slot) -> String) -> String {
    if number == 0 { String::new() } else { text(number) }
}

/// How the words of a text are set.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Style {
    /// One space between any two.
    Plain,
    /// No blank that is not needed.
    Tight,
    /// A line for each.
    Spread,
    /// Comments that look like definitions.
    Commented,
}

/// What a text lacks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Lack {
    /// Nothing.
    Nothing,
    /// The first `returns`.
    Returns,
    /// The last closing brace.
    Brace,
}

/// The definitions of a text: messages `M0`, `M1`.., services `S0`, `S1`.. with methods that are numbered throughout.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Definitions {
    /// How many messages.
    pub messages: u8,
    /// Whether the messages come last.
    pub messages_last: bool,
    /// For each method of each service the messages that it takes and answers; one may not be defined.
    pub services: Vec<Vec<(u8, u8)>>,
    /// How it is written.
    pub style: Style,
    /// What is wrong with it.
    pub lacks: Lack,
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
        let lacking = match self.lacks {
            Lack::Nothing => None,
            Lack::Returns => words.iter().position(|word| *word == "returns"),
            Lack::Brace => words.iter().rposition(|word| *word == "}"),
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

/// A request to become a user, as a student would write it.
fn creation(n: Slot, e: Slot) -> String {
    let (name, email) = (name(n), email(e));
    format!("Request::new(CreateUserRequest {{ name: {name:?}.into(), email: {email:?}.into() }})")
}

/// A request for a user.
fn question(e: Slot) -> String {
    format!("Request::new(GetUserRequest {{ user_id: id_of_e{e} }})")
}

runner::protocol! {
    /// A map of metadata, a service, and servers and clients by address: a client is made when it is first needed.
    pub trait Grpc {
        /// A message in a request: seen, and taken out.
        fn request(text: String) -> (String, String) => "let request = Request::new({text:?}); (request.get_ref(), request.into_inner())";
        /// A message in a response: seen, and taken out.
        fn response(text: String) -> (String, String) => "let response = Response::new({text:?}); (response.get_ref(), response.into_inner())";
        /// What a request has under a key before and after it is written.
        fn request_metadata(key: String, value: String) -> (Option<String>, Option<String>) => "let mut request = Request::new(()); request.metadata().get({key:?}); request.metadata_mut().insert({key:?}, {value:?}); request.metadata().get({key:?})";
        /// What a response has under a key before and after it is written.
        fn response_metadata(key: String, value: String) -> (Option<String>, Option<String>) => "let mut response = Response::new(()); response.metadata().get({key:?}); response.metadata_mut().insert({key:?}, {value:?}); response.metadata().get({key:?})";

        /// Writes into the map.
        fn insert(key: String, value: String) => "metadata.insert({key:?}, {value:?});";
        /// Adds to the map.
        fn append(key: String, value: String) => "metadata.append({key:?}, {value:?});";
        /// The first value of a key.
        fn value(key: String) -> Option<String> => "metadata.get({key:?})";
        /// All values of a key.
        fn values(key: String) -> Vec<String> => "metadata.get_all({key:?})";

        /// The numbers of the codes that the course's text has, by their number.
        fn codes() -> Vec<i32> => "[Code::Ok as i32, Code::Cancelled as i32, /* and so on: 0 to 7, 12, 13, 14, 16 */]";
        /// The numbers of the others.
        fn more_codes() -> Vec<i32> => "[Code::ResourceExhausted as i32, /* and so on: 8 to 11, 15 */]";
        /// The number of the code that a number is.
        fn code_of(number: i32) -> i32 => "Code::from_i32({number}) as i32";
        /// The number and the message of a status of the code `Unavailable`, and of its clone.
        fn status(message: String) -> Vec<(i32, String)> => "let status = Status::new(Code::Unavailable, {message:?}); [status.clone(), status]";
        /// The number and the message of a status that was made in a short way.
        fn named_status(named: Named, message: String) -> (i32, String) => "Status::/* {named:?} */({message:?})";
        /// Whether a status says its message as an error of any kind.
        fn error_says(message: String) -> bool => "let error: Box<dyn Error> = Status::internal({message:?}).into(); error.to_string().contains({message:?})";

        /// Creates a user in the service.
        fn create(n: Slot, e: Slot) -> Answer => { format!("service.create_user({}).await", creation(*n, *e)) };
        /// Asks the service for the user of an e-mail; for an id that nobody has, if there is none.
        fn get(e: Slot) -> Answer => { format!("service.get_user({}).await", question(*e)) };
        /// Asks the service for an id.
        fn get_id(id: String) -> Answer => "service.get_user(Request::new(GetUserRequest {{ user_id: {id:?}.into() }})).await";
        /// Asks another service for the user of an e-mail of this one.
        fn get_elsewhere(e: Slot) -> Answer => { format!("UserServiceServer::new().get_user({}).await", question(*e)) };
        /// How many ids so many new users have.
        fn ids(users: u16) -> usize => "(0..{users}).map(|i| /* the id of service.create_user(.. i ..).await */).collect::<HashSet<_>>().len()";
        /// How many users four threads have created that try so many each.
        fn create_from_threads(users: u8) -> usize => "/* {users} times in each of 4 tasks of a runtime with threads */ service.create_user(/* another one */).await.is_ok()";
        /// Creates a user whose creation is interrupted the moment it has waited so often, and meanwhile another one.
        fn create_meanwhile(waits: u8, first: (Slot, Slot), second: (Slot, Slot)) -> (Answer, Answer) => {
            let ((n, e), (other_n, other_e)) = (*first, *second);
            format!(
                "tokio::join!(service.create_user({}) /* suspended at .await number {} */, service.create_user({}))",
                creation(n, e), waits + 1, creation(other_n, other_e),
            )
        };
        /// The `x-request-id` of the service's answers to a creation and to a question that have one.
        fn correlate(e: Slot, id: String) -> Vec<Option<String>> => "/* create_user and get_user of e{e}, the requests with */ metadata_mut().insert(\"x-request-id\", {id:?})";

        /// Serves a new service at an address, after it was asked to create these people: person 3 is `n3` with `e3`.
        fn serve(a: Slot, people: Vec<Slot>) -> bool => "Server::builder().add_service(/* UserServiceServer with the people {people:?} */).serve(\"127.0.0.1:5005{a}\").await.is_ok()";
        /// Serves such a service among others.
        fn serve_among_others(a: Slot, people: Vec<Slot>) -> bool => "Server::builder().add_service(1_u8).add_service(/* UserServiceServer with the people {people:?} */).add_service(\"text\").serve(\"127.0.0.1:5005{a}\").await.is_ok()";
        /// Serves something else.
        fn serve_others(a: Slot) -> bool => "Server::builder().add_service(1_u8).serve(\"127.0.0.1:5005{a}\").await.is_ok()";
        /// Why a text is no address to serve at, if it is none.
        fn serve_at(address: String) -> Option<Refusal> => "Server::builder().serve({address:?}).await.err()";
        /// Makes a new client for an address.
        fn connect(a: Slot) -> bool => "let client{a} = UserServiceClient::connect(\"http://127.0.0.1:5005{a}\").await?;";
        /// Why a text is no endpoint to connect to, if it is none.
        fn connect_to(endpoint: String) -> Option<Refusal> => "UserServiceClient::connect({endpoint:?}).await.err()";
        /// Serves person 1 at a host that has a name, which begins so, and asks for him there.
        fn by_name(host: String) -> Answer => "Server::builder().add_service(service).serve(\"{host}.test:50051\").await?; UserServiceClient::connect(\"http://{host}.test:50051\").await?.get_user(/* the user of the service */).await";
        /// Asks at an address for the user of an e-mail; for an id that nobody has, if there is none.
        fn ask(a: Slot, e: Slot) -> Answer => { format!("client{a}.get_user({}).await", question(*e)) };
        /// Creates a user at an address.
        fn tell(a: Slot, n: Slot, e: Slot) -> Answer => { format!("client{a}.create_user({}).await", creation(*n, *e)) };
        /// The `x-request-id` of the answer to a question, if there is an answer.
        fn ask_with_id(a: Slot, e: Slot, id: String) -> Option<Option<String>> => "/* client{a}.get_user for e{e}, the request with */ metadata_mut().insert(\"x-request-id\", {id:?})";
        /// How many ids so many tasks get that create a user each through one client.
        fn tell_from_tasks(a: Slot, tasks: u8) -> usize => "/* {tasks} times */ tokio::spawn(async move {{ client{a}.create_user(/* another one */).await }})";

        /// The methods that a text defines.
        fn parse(text: Definitions) -> Option<Vec<Method>> => { format!("build::parse_proto({:?}).ok()", text.source()) };
        /// Whether a file with this text is accepted.
        fn compile(text: Definitions) -> bool => { format!("std::fs::write(path, {:?})?; build::compile_protos(path).is_ok()", text.source()) };
        /// Whether a file is accepted that does not exist.
        fn compile_nothing(path: String) -> bool => "build::compile_protos({path:?}).is_ok()";
    }
}
