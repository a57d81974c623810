//! Serves the stand-in over HTTP, and injects faults.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;

use jiff::Timestamp;
use serde_json::json;

use super::form::{Form, parse_form};
use super::services::{Services, error};
use super::site::{Site, TOKEN};

/// The way in which one request fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// The request has no effect, and gets Moodle's error for maintenance.
    Maintenance,
    /// The request has no effect, and gets a page with the status 503.
    Overloaded,
    /// The request has no effect, and is redirected to another port.
    Redirect,
    /// The request has its effect, but the connection is closed without an answer.
    NoAnswer,
    /// The request has its effect, and gets the first half of its answer as if that were all.
    HalfAnswer,
    /// The request has its effect, but no answer ever comes.
    Silence,
}

/// Gets the name of each request before it is served. May change the site, and may fail the request.
pub type Intercept = Box<dyn FnMut(&mut Site, &str) -> Option<Fault> + Send>;

/// A running stand-in, which stops when it is dropped.
pub struct StandIn {
    shared: Arc<Shared>,
    socket: SocketAddr,
}

struct Shared {
    site: Mutex<Site>,
    intercept: Mutex<Option<Intercept>>,
    base: String,
}

struct Request {
    path: String,
    form: Form,
    /// The name and the contents of an uploaded file.
    file: Option<(String, Vec<u8>)>,
}

impl StandIn {
    pub fn start(site: Site) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("loopback has a free port");
        let socket = listener.local_addr().expect("the listener has an address");
        let shared = Arc::new(Shared {
            site: Mutex::new(site),
            intercept: Mutex::new(None),
            base: format!("http://{socket}"),
        });

        let weak = Arc::downgrade(&shared);
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                if weak.strong_count() == 0 {
                    return;
                }
                let weak = weak.clone();
                thread::spawn(move || {
                    let mut reader = BufReader::new(&stream);
                    while let Ok(request) = read_request(&mut reader)
                        && let Some(shared) = weak.upgrade()
                        && shared.serve(&request, &stream).is_ok()
                    {}
                });
            }
        });
        Self { shared, socket }
    }

    /// Returns the address of the assignment's page.
    pub fn address(&self) -> String {
        format!("{}/mod/assign/view.php?id=42", self.shared.base)
    }

    pub fn site(&self) -> MutexGuard<'_, Site> {
        lock(&self.shared.site)
    }

    pub fn intercept(&self, intercept: Option<Intercept>) {
        *lock(&self.shared.intercept) = intercept;
    }
}

impl Drop for StandIn {
    fn drop(&mut self) {
        // Let go of the site, and wake the listener so that it notices.
        self.shared = Arc::new(Shared {
            site: Mutex::default(),
            intercept: Mutex::default(),
            base: String::new(),
        });
        drop(TcpStream::connect(self.socket));
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Shared {
    /// Answers `request`. Fails if the connection is to be closed.
    fn serve(&self, request: &Request, mut stream: &TcpStream) -> io::Result<()> {
        assert!(!request.path.contains(TOKEN), "the token is in an address");
        let name = match request.form.get("wsfunction") {
            Some(function) => function,
            None if request.file.is_some() => "upload",
            None => "download",
        };

        let mut site = lock(&self.site);
        site.requests.push(name.to_owned());
        let fault = lock(&self.intercept)
            .as_mut()
            .and_then(|it| it(&mut site, name));

        let (status, mut body) = match fault {
            Some(Fault::Maintenance) => ("200 OK", error("sitemaintenance").to_string().into()),
            Some(Fault::Overloaded) => ("503 Unavailable", b"<html>Later</html>".to_vec()),
            Some(Fault::Redirect) => ("307 Moved\r\nLocation: http://127.0.0.1:1/", Vec::new()),
            _ => self.answer(&mut site, name, request),
        };
        match fault {
            Some(Fault::NoAnswer) => return Err(io::ErrorKind::ConnectionAborted.into()),
            Some(Fault::Silence) => return Ok(()),
            Some(Fault::HalfAnswer) => body.truncate(body.len() / 2),
            _ => {}
        }

        let date = Timestamp::from_second(site.now).map_err(io::Error::other)?;
        let head = format!(
            "HTTP/1.1 {status}\r\nDate: {}\r\nContent-Length: {}\r\n\r\n",
            date.strftime("%a, %d %b %Y %H:%M:%S GMT"),
            body.len()
        );
        stream.write_all(&[head.as_bytes(), &body].concat())
    }

    fn answer(&self, site: &mut Site, name: &str, request: &Request) -> (&'static str, Vec<u8>) {
        let form = &request.form;
        let token = form.get("wstoken").or(form.get("token"));
        if site.is_token_expired || token.is_none_or(|token| token != TOKEN) {
            // Moodle deletes an expired token when it first sees it.
            let is_first = site.is_token_expired && !site.writes.iter().any(|it| it == "expiry");
            site.writes.extend(is_first.then(|| "expiry".to_owned()));
            let code = if is_first {
                "accessexception"
            } else {
                "invalidtoken"
            };
            return (
                "200 OK",
                json!({"error": "Example", "errorcode": code})
                    .to_string()
                    .into(),
            );
        }

        let base = &self.base;
        let mut services = Services { site, base, form };
        let answer = match (
            &request.file,
            request.path.strip_prefix("/webservice/pluginfile.php/"),
        ) {
            (Some((name, contents)), _) => services.upload(name, contents),
            (None, Some(path)) => {
                return match services.download(path) {
                    Some(contents) => ("200 OK", contents),
                    None => ("404 Not Found", Vec::new()),
                };
            }
            (None, None) => services.call(name),
        };
        ("200 OK", answer.to_string().into())
    }
}

fn read_request(reader: &mut impl BufRead) -> io::Result<Request> {
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        if reader.read_line(&mut head)? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    }
    let header = |name: &str| head.lines().find_map(|line| line.strip_prefix(name));

    let length = header("content-length: ").and_then(|it| it.parse().ok());
    let mut body = Vec::new();
    reader.take(length.unwrap_or(0)).read_to_end(&mut body)?;

    let mut request = Request {
        path: head.split(' ').nth(1).unwrap_or_default().to_owned(),
        form: Form::new(),
        file: None,
    };
    let Some(boundary) = header("content-type: multipart/form-data; boundary=") else {
        request.form = parse_form(&body);
        return Ok(request);
    };

    // The tests upload only text.
    let body = String::from_utf8(body).map_err(io::Error::other)?;
    for part in format!("\r\n{body}").split(&format!("\r\n--{boundary}")) {
        let Some((head, value)) = part.split_once("\r\n\r\n") else {
            continue;
        };
        match head.split('"').collect::<Vec<_>>()[..] {
            [_, _, _, name, _] => request.file = Some((name.to_owned(), value.into())),
            [_, name, _] => drop(request.form.insert(name.to_owned(), value.to_owned())),
            _ => {}
        }
    }
    Ok(request)
}
