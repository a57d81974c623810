//! Serves the stand-in over HTTP, and injects faults.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;

use jiff::Timestamp;
use serde_json::{Value, json};

use super::form::{Form, parse_form};
use super::services::{Services, error};
use super::site::{Files, Site, TOKEN};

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

/// One assignment on a running stand-in. The stand-in stops when its last assignment is dropped.
pub struct StandIn {
    shared: Arc<Shared>,
    assignment: Arc<Assignment>,
    index: usize,
}

struct Assignment {
    site: Mutex<Site>,
    intercept: Mutex<Option<Intercept>>,
}

struct Shared {
    assignments: Mutex<Vec<Arc<Assignment>>>,
    drafts: Mutex<Vec<Files>>,
    /// The index of the assignment that was last named, which also gets the requests that name none.
    current: Mutex<usize>,
    socket: SocketAddr,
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
            assignments: Mutex::default(),
            drafts: Mutex::default(),
            current: Mutex::default(),
            socket,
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
        Self::add_to(shared, site)
    }

    /// Adds another assignment to the same course. All assignments share the clock.
    #[must_use]
    pub fn add(&self, site: Site) -> Self {
        Self::add_to(Arc::clone(&self.shared), site)
    }

    fn add_to(shared: Arc<Shared>, mut site: Site) -> Self {
        let index = lock(&shared.assignments).len();
        site.index = index;
        let assignment = Arc::new(Assignment {
            site: Mutex::new(site),
            intercept: Mutex::default(),
        });
        lock(&shared.assignments).push(Arc::clone(&assignment));
        Self {
            shared,
            assignment,
            index,
        }
    }

    /// Returns the address of the whole site.
    pub fn base(&self) -> String {
        format!("http://{}", self.shared.socket)
    }

    /// Returns the address of the assignment's page.
    pub fn address(&self) -> String {
        format!("{}/mod/assign/view.php?id={}", self.base(), 42 + self.index)
    }

    pub fn site(&self) -> MutexGuard<'_, Site> {
        lock(&self.assignment.site)
    }

    pub fn intercept(&self, intercept: Option<Intercept>) {
        *lock(&self.assignment.intercept) = intercept;
    }
}

impl Drop for Shared {
    fn drop(&mut self) {
        // Wake the listener, so that it ends.
        drop(TcpStream::connect(self.socket));
    }
}

impl Request {
    /// Returns the ID of the assignment and the rest of the path, if this is a download.
    fn download_path(&self) -> Option<(&str, &str)> {
        self.path
            .strip_prefix("/webservice/pluginfile.php/")?
            .split_once('/')
    }

    fn names(&self, site: &Site) -> bool {
        let id = site.id().to_string();
        let mut arguments = self.form.iter();
        arguments.any(|(name, value)| name.starts_with("assign") && *value == id)
            || self.download_path().is_some_and(|(named, _)| named == id)
    }
}

fn align_clocks(sites: &mut [MutexGuard<'_, Site>]) {
    let now = sites.iter().map(|site| site.now).max().unwrap_or(0);
    for site in sites {
        site.now = now;
    }
}

/// Adds the lists of `answer`, which is about one assignment, to those of `all`.
fn merge(all: &mut Value, answer: &Value) {
    let students = answer["usergrades"].as_array().map_or(0, Vec::len);
    let mut paths =
        Vec::from(["/courses/0/assignments", "/assignments", "/warnings"].map(String::from));
    paths.extend((0..students).map(|index| format!("/usergrades/{index}/gradeitems")));

    for path in paths {
        if let Some(Value::Array(list)) = all.pointer_mut(&path)
            && let Some(Value::Array(more)) = answer.pointer(&path)
        {
            list.extend_from_slice(more);
        }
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

        let assignments = lock(&self.assignments);
        let mut sites = Vec::from_iter(assignments.iter().map(|it| lock(&it.site)));
        let mut current = lock(&self.current);
        *current = sites
            .iter()
            .position(|site| request.names(site))
            .unwrap_or(*current);
        sites.swap(0, *current);

        align_clocks(&mut sites);
        sites[0].requests.push(name.to_owned());
        let fault = lock(&assignments[*current].intercept)
            .as_mut()
            .and_then(|it| it(&mut sites[0], name));
        align_clocks(&mut sites);

        let (status, mut body) = match fault {
            Some(Fault::Maintenance) => ("200 OK", error("sitemaintenance").to_string().into()),
            Some(Fault::Overloaded) => ("503 Unavailable", b"<html>Later</html>".to_vec()),
            Some(Fault::Redirect) => ("307 Moved\r\nLocation: http://127.0.0.1:1/", Vec::new()),
            _ => self.answer(&mut sites, request),
        };
        match fault {
            Some(Fault::NoAnswer) => return Err(io::ErrorKind::ConnectionAborted.into()),
            Some(Fault::Silence) => return Ok(()),
            Some(Fault::HalfAnswer) => body.truncate(body.len() / 2),
            _ => {}
        }

        let date = Timestamp::from_second(sites[0].now).map_err(io::Error::other)?;
        let head = format!(
            "HTTP/1.1 {status}\r\nDate: {}\r\nContent-Length: {}\r\n\r\n",
            date.strftime("%a, %d %b %Y %H:%M:%S GMT"),
            body.len()
        );
        stream.write_all(&[head.as_bytes(), &body].concat())
    }

    /// Answers `request`, which is for the first of the `sites`.
    fn answer(
        &self,
        sites: &mut [MutexGuard<'_, Site>],
        request: &Request,
    ) -> (&'static str, Vec<u8>) {
        let site = &mut *sites[0];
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

        let base = &format!("http://{}", self.socket);
        let drafts = &mut lock(&self.drafts);
        let mut services = Services {
            site,
            drafts,
            base,
            form,
        };
        let answer = match (&request.file, request.download_path()) {
            (Some((name, contents)), _) => services.upload(name, contents),
            (None, Some((_, path))) => {
                return match services.download(path) {
                    Some(contents) => ("200 OK", contents),
                    None => ("404 Not Found", Vec::new()),
                };
            }
            (None, None) => call_all(sites, drafts, base, request),
        };
        ("200 OK", answer.to_string().into())
    }
}

/// Calls a web service for the assignments that `request` names, or else for all assignments.
fn call_all(
    sites: &mut [MutexGuard<'_, Site>],
    drafts: &mut Vec<Files>,
    base: &str,
    request: &Request,
) -> Value {
    let form = &request.form;
    let is_for_course = !sites.iter().any(|site| request.names(site));

    let mut all = None;
    for site in sites {
        if site.is_deleted || !(is_for_course || request.names(site)) {
            continue;
        }
        let answer = Services {
            site,
            drafts,
            base,
            form,
        }
        .call(&form["wsfunction"]);
        match &mut all {
            Some(all) => merge(all, &answer),
            None => all = Some(answer),
        }
    }
    all.unwrap_or_else(|| json!({"assignments": [], "warnings": [{"warningcode": "1"}]}))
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
