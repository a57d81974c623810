//! Sends requests to one Moodle site.
//!
//! The token goes only into the body of a request to that site, and no redirection is followed.
//! Moodle reports most errors with the status 200, so every answer is examined.

use std::cell::Cell;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use jiff::Timestamp;
use serde::de::DeserializeOwned;
use serde_json::Value;
use ureq::http::Response;
use ureq::tls::{Certificate, RootCerts, TlsConfig};
use ureq::{Agent, Body};

use crate::{Address, SyncError, Token, token};

/// The time limit of one request. Moodle needs minutes to list the gradebook of a large course.
const TIMEOUT: Duration = Duration::from_secs(if cfg!(test) { 2 } else { 300 });

/// The time limit for connecting to the site.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(20);

/// The greatest size of an answer or a file, in bytes.
pub(crate) const MAX_BYTES: u64 = 256 << 20;

/// The call that lists the students. Being refused other calls may concern only one student.
pub(crate) const LIST_PEOPLE: &str = "mod_assign_list_participants";

/// The name and the value of each argument of a call.
pub(crate) type Arguments<'a> = [(&'a str, String)];

/// A connection to one site.
pub(crate) struct Client {
    pub(crate) address: Address,
    token: Token,
    agent: Agent,
    /// The site's time in its last answer, in seconds since 1970.
    time: Cell<i64>,
}

impl Client {
    /// Prepares requests to the site of `address`. Nothing is sent yet.
    pub(crate) fn new(address: Address, token: Token) -> Self {
        let mut config = Agent::config_builder()
            .max_redirects(0)
            .http_status_as_error(false)
            .timeout_connect(Some(CONNECT_TIMEOUT))
            .timeout_global(Some(TIMEOUT))
            .user_agent(concat!("moulinette/", env!("CARGO_PKG_VERSION")));

        // A proxy would see a request that is not encrypted.
        if address.is_loopback {
            config = config.proxy(None);
        }
        if address.site.starts_with("https:") {
            static TLS: LazyLock<TlsConfig> = LazyLock::new(trust_system_certificates);
            config = config.tls_config(TLS.clone());
        }

        Self {
            address,
            token,
            agent: config.build().into(),
            time: Cell::new(0),
        }
    }

    /// Returns the site's time in its last answer, in seconds since 1970.
    pub(crate) fn time(&self) -> i64 {
        self.time.get()
    }

    /// Returns the proof that the token was used for this address.
    pub(crate) fn sign_address(&self) -> String {
        self.token.sign(&self.address)
    }

    /// Calls the web service `function`, and parses its answer.
    pub(crate) fn call<T: DeserializeOwned>(
        &self,
        function: &str,
        arguments: &Arguments<'_>,
    ) -> Result<T, SyncError> {
        // Without the two settings, Moodle alters the texts that it returns.
        let mut form = vec![
            ("wstoken", self.token.reveal()),
            ("wsfunction", function),
            ("moodlewsrestformat", "json"),
            ("moodlewssettingraw", "1"),
            ("moodlewssettingfileurl", "0"),
        ];
        form.extend(
            arguments
                .iter()
                .map(|(name, value)| (*name, value.as_str())),
        );

        let url = format!("{}/webservice/rest/server.php", self.address.site);
        let bytes = self.send(function, || self.agent.post(&url).send_form(form.clone()))?;
        self.parse(function, &bytes)
    }

    /// Downloads the file at `url`, which must have `size` bytes.
    pub(crate) fn download(&self, url: &str, size: u64) -> Result<Vec<u8>, SyncError> {
        let files = format!("{}/webservice/pluginfile.php", self.address.site);
        let is_on_site = url
            .strip_prefix(&files)
            .is_some_and(|it| it.starts_with(['/', '?']));
        if !is_on_site {
            let problem = "Moodle lists a file on another site, which must not get the token";
            return Err(SyncError::Answer(problem.to_owned()));
        }

        // A student's file may look like an error, so a file of the right size is not examined.
        let form = [("token", self.token.reveal())];
        let request = || self.agent.post(url).send_form(form);
        let bytes = self.receive("a file", request())?;
        if bytes.len() as u64 == size {
            return Ok(bytes);
        }

        let bytes = self.send("a file", request)?;
        if bytes.len() as u64 == size {
            return Ok(bytes);
        }
        let problem = format!("a file came with {} bytes in place of {size}", bytes.len());
        Err(SyncError::Unavailable(problem))
    }

    /// Adds a file to the draft area `item`, or to a new area if `item` is 0. `folder` starts and
    /// ends with a slash. Returns the ID of the area.
    pub(crate) fn upload(
        &self,
        item: u64,
        folder: &str,
        name: &str,
        contents: &[u8],
    ) -> Result<u64, SyncError> {
        // No file holds its own digest.
        let boundary = blake3::hash(contents).to_hex();
        let part = format!("--{boundary}\r\nContent-Disposition: form-data; name=");
        let token = self.token.reveal();
        let quoted_name = name.replace(['"', '\r', '\n'], "");
        let head = format!(
            "{part}\"token\"\r\n\r\n{token}\r\n\
             {part}\"itemid\"\r\n\r\n{item}\r\n\
             {part}\"filepath\"\r\n\r\n{folder}\r\n\
             {part}\"file\"; filename=\"{quoted_name}\"\r\n\r\n"
        );
        let tail = format!("\r\n--{boundary}--\r\n");
        let body = [head.as_bytes(), contents, tail.as_bytes()].concat();

        let url = format!("{}/webservice/upload.php", self.address.site);
        let content_type = format!("multipart/form-data; boundary={boundary}");
        let bytes = self.send("an upload", || {
            self.agent
                .post(&url)
                .content_type(&content_type)
                .send(&body)
        })?;

        // The file must arrive under its own name, or a teacher's file would be renamed.
        let answer: Value = self.parse("an upload", &bytes)?;
        let file = &answer[0];
        match file["itemid"].as_u64() {
            Some(item) if file["filename"] == name && file["filepath"] == folder => Ok(item),
            _ => {
                let reason = file["error"]
                    .as_str()
                    .unwrap_or("it was not stored as it is");
                let problem = format!("Moodle did not take the file `{name}`: {reason}");
                Err(SyncError::Answer(self.token.remove_from(&problem)))
            }
        }
    }

    /// Makes a `request`, and returns the answer unless it is one of Moodle's errors. `subject`
    /// names the request in messages.
    fn send(
        &self,
        subject: &str,
        request: impl Fn() -> Result<Response<Body>, ureq::Error>,
    ) -> Result<Vec<u8>, SyncError> {
        let mut bytes = self.receive(subject, request())?;
        let mut error = find_error(&bytes);

        // An expired token first looks like a lack of rights. Moodle did nothing in either case.
        if error
            .as_ref()
            .is_some_and(|(code, _)| code == "accessexception")
        {
            bytes = self.receive(subject, request())?;
            error = find_error(&bytes);
        }

        let Some((code, message)) = error else {
            return Ok(bytes);
        };
        let message = self.token.remove_from(&format!("{message} ({code})"));
        Err(match code.as_str() {
            "invalidtoken" => SyncError::InvalidToken {
                instructions: token::instructions(&self.address),
            },
            "nopermission" | "nopermissions" if subject == LIST_PEOPLE => SyncError::Refused(
                "the token's account may not grade this assignment; use the token of an account \
                 with the role \"Non-editing teacher\" in the course. Under separate groups, give \
                 that role the permission \"Access all groups\""
                    .to_owned(),
            ),
            "sitemaintenance" => SyncError::Unavailable(message),
            _ => SyncError::Answer(format!("Moodle refused {subject}: {message}")),
        })
    }

    /// Reads the body of a `response` with the status 200, and notes the site's time.
    fn receive(
        &self,
        subject: &str,
        response: Result<Response<Body>, ureq::Error>,
    ) -> Result<Vec<u8>, SyncError> {
        let unavailable = |error: ureq::Error| {
            SyncError::Unavailable(self.token.remove_from(&format!("{subject}: {error}")))
        };
        let mut response = response.map_err(unavailable)?;

        let date = response
            .headers()
            .get("date")
            .and_then(|it| it.to_str().ok());
        let time = date.and_then(|date| jiff::fmt::rfc2822::parse(date).ok());
        let time = time.map_or_else(Timestamp::now, |time| time.timestamp());
        self.time.set(time.as_second());

        let status = response.status();
        if status.is_client_error() && status != 408 && status != 429 {
            let problem = format!("Moodle answered {subject} with the status {status}");
            return Err(SyncError::Answer(problem));
        }
        if status.is_redirection() {
            return Err(SyncError::Unavailable(format!(
                "the site redirects ({status}), and the token follows no redirection; check the address"
            )));
        }
        if status != 200 {
            return Err(SyncError::Unavailable(format!("status {status}")));
        }

        let body = response.body_mut().with_config().limit(MAX_BYTES);
        body.read_to_vec().map_err(unavailable)
    }

    fn parse<T: DeserializeOwned>(&self, subject: &str, bytes: &[u8]) -> Result<T, SyncError> {
        serde_json::from_slice(bytes).map_err(|error| {
            let problem = format!("the answer to {subject} cannot be read: {error}");
            let problem = self.token.remove_from(&problem);
            if error.is_data() {
                SyncError::Answer(problem)
            } else {
                SyncError::Unavailable(problem)
            }
        })
    }
}

/// Returns the code and the message of the error that `answer` is, if it is one.
fn find_error(answer: &[u8]) -> Option<(String, String)> {
    // Errors are short, and a long answer is not worth parsing twice.
    if answer.len() > 64_000 {
        return None;
    }

    let answer: Value = serde_json::from_slice(answer).ok()?;
    let code = answer["errorcode"].as_str()?;
    let message = answer["message"].as_str().or(answer["error"].as_str());
    Some((code.to_owned(), message.unwrap_or_default().to_owned()))
}

/// Returns the settings for TLS with the certificates of this system, or of `SSL_CERT_FILE`.
fn trust_system_certificates() -> TlsConfig {
    let mut roots = Vec::new();
    for certificate in rustls_native_certs::load_native_certs().certs {
        roots.push(Certificate::from_der(&certificate).to_owned());
    }

    #[allow(
        deprecated,
        reason = "the other provider, aws-lc, takes minutes to compile"
    )]
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    TlsConfig::builder()
        .root_certs(RootCerts::from(roots))
        .unversioned_rustls_crypto_provider(provider)
        .build()
}
