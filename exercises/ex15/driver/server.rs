//! A loopback HTTP server for health probes. The server has its own threads, because a probe may
//! block.

use std::collections::HashMap;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use ex15_protocol::Answer;

/// The time for which the server waits for a request.
const READ_TIMEOUT: Duration = Duration::from_secs(20);
const MAX_REQUEST_BYTES: u64 = 8192;

/// The answer for each path. `None` leaves the connection open without an answer.
type Answers = HashMap<String, Option<Answer>>;

/// The state that the threads of a server share.
struct Shared {
    answers: Answers,
    is_stopped: AtomicBool,
}

/// A server, which runs until it is dropped.
pub(super) struct Server {
    pub address: SocketAddr,
    shared: Arc<Shared>,
    accepting_thread: Option<JoinHandle<()>>,
}

impl Server {
    /// Starts a server that gives these `answers`, and 404 on other paths.
    pub(super) fn start(answers: Answers) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a loopback has free ports");
        let address = listener.local_addr().expect("the listener is bound");

        let is_stopped = AtomicBool::new(false);
        let shared = Arc::new(Shared { answers, is_stopped });
        let shared_with_thread = Arc::clone(&shared);
        let accepting_thread = thread::spawn(move || accept_connections(&listener, &shared_with_thread));

        Self {
            address,
            shared,
            accepting_thread: Some(accepting_thread),
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.shared.is_stopped.store(true, Ordering::SeqCst);

        // The accepting thread sees the flag only after its next connection.
        let last_connection = TcpStream::connect(self.address);
        if last_connection.is_ok()
            && let Some(thread) = self.accepting_thread.take()
        {
            let _ = thread.join();
        }
    }
}

/// Serves each connection on a thread of its own, until the server stops.
fn accept_connections(listener: &TcpListener, shared: &Arc<Shared>) {
    // Dropping these senders wakes the threads that keep unanswered connections open.
    let mut stop_senders = Vec::new();

    for stream in listener.incoming() {
        if shared.is_stopped.load(Ordering::SeqCst) {
            break;
        }
        let Ok(stream) = stream else { continue };

        let (stop_sender, stop_receiver) = mpsc::channel();
        stop_senders.push(stop_sender);

        let shared = Arc::clone(shared);
        thread::spawn(move || serve(&stream, &shared, &stop_receiver));
    }
}

/// Answers one request. If its path gets no answer, waits until the channel `stop` is closed.
fn serve(stream: &TcpStream, shared: &Shared, stop: &mpsc::Receiver<()>) {
    let request_line = read_request(stream);
    let answer = shared.answers.get(requested_path(&request_line)).copied();

    match answer {
        Some(Some(answer)) => write_answer(stream, answer),
        Some(None) => {
            let _ = stop.recv();
        }
        None => write_answer(stream, Answer::Status(404)),
    }
}

/// Reads a request up to the end of its headers, and returns its first line.
fn read_request(stream: &TcpStream) -> String {
    let _ = stream.set_read_timeout(Some(READ_TIMEOUT));
    let reader = BufReader::new(stream.take(MAX_REQUEST_BYTES));
    let mut lines = reader.lines().map_while(Result::ok);

    let request_line = lines.next().unwrap_or_default();
    for header in lines {
        if header.is_empty() {
            break;
        }
    }
    request_line
}

/// Returns the path of `GET /path ...` or `GET http://host/path ...`, and "" for another method.
fn requested_path(request_line: &str) -> &str {
    let Some(after_method) = request_line.strip_prefix("GET ") else {
        return "";
    };
    let target = after_method.split(' ').next().unwrap_or_default();

    let Some(host_and_path) = target.strip_prefix("http://") else {
        return target;
    };
    match host_and_path.find('/') {
        Some(path_start) => &host_and_path[path_start..],
        None => "/",
    }
}

/// Writes `answer`. Errors are ignored, because a probe may hang up at any time.
fn write_answer(mut stream: &TcpStream, answer: Answer) {
    let _ = stream.write_all(&answer_bytes(answer));
}

fn answer_bytes(answer: Answer) -> Vec<u8> {
    match answer {
        Answer::Status(status) => {
            let reason = if status == 200 { "OK" } else { "Status" };
            format!("HTTP/1.1 {status} {reason}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n").into_bytes()
        }
        Answer::NotHttp => b"200 is what I would like to say\r\n\r\n".to_vec(),
        Answer::Closes => Vec::new(),
    }
}
