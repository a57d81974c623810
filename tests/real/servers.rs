//! Starts real servers on free loopback ports, and talks to them without using the references.

use std::fs::{self, File};
use std::net::{SocketAddr, TcpListener};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::Value;
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// The limit for anything that is expected to finish.
pub const TIMEOUT: Duration = Duration::from_secs(180);

/// A server process in a temporary folder. Dropping it stops the server.
pub struct Server {
    pub address: SocketAddr,
    child: Child,
    folder: TempDir,
}

impl Server {
    /// Runs a shell script that listens on `$PORT`, and waits until it does. `$PORT2` and `$PORT3`
    /// are also free.
    pub async fn start(script: &str) -> Self {
        let folder = TempDir::new().expect("a temporary folder");
        let log = File::create(folder.path().join("output")).expect("a log file");
        let listeners = [(); 3].map(|()| TcpListener::bind("127.0.0.1:0").expect("a free port"));
        let addresses = listeners.map(|listener| listener.local_addr().expect("it is bound"));
        let ports = addresses.map(|address| address.port().to_string());
        let child = Command::new("sh")
            .args(["-c", script])
            .envs(["PORT", "PORT2", "PORT3"].into_iter().zip(ports))
            .env("HOME", folder.path())
            .current_dir(&folder)
            .stdin(Stdio::null())
            .stdout(log.try_clone().expect("a second handle"))
            .stderr(log)
            .spawn()
            .expect("sh starts");
        let address = addresses[0];
        let mut server = Self {
            address,
            child,
            folder,
        };
        server
            .wait_until(async || TcpStream::connect(address).await.is_ok())
            .await;
        server
    }

    async fn wait_until(&mut self, ready: impl AsyncFn() -> bool) {
        let start = Instant::now();
        while !ready().await {
            if start.elapsed() > TIMEOUT || !matches!(self.child.try_wait(), Ok(None)) {
                let log = fs::read_to_string(self.folder.path().join("output")).unwrap_or_default();
                panic!("the server did not start:\n{log}");
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    pub async fn etcd() -> Self {
        let script = "exec etcd --listen-client-urls http://127.0.0.1:$PORT \
            --advertise-client-urls http://127.0.0.1:$PORT --listen-peer-urls http://127.0.0.1:$PORT2";
        Self::start(script).await.ready("GET /health").await
    }

    pub async fn consul() -> Self {
        let script = "exec consul agent -dev -node example -bind 127.0.0.1 -http-port $PORT -server-port $PORT2 \
            -serf-lan-port $PORT3 -serf-wan-port=-1 -dns-port=-1 -grpc-port=-1 -hcl disable_update_check=true";
        Self::start(script).await.ready("PUT /v1/kv/ready").await
    }

    async fn ready(mut self, request: &str) -> Self {
        let (address, head) = (self.address, format!("{request} HTTP/1.0"));
        self.wait_until(async || http(address, &head, "", false).await.status == 200)
            .await;
        self
    }

    /// Calls etcd's JSON gateway. Returns the body, or the HTTP status of an error.
    pub async fn post(&self, path: &str, body: Value) -> Result<Value, u16> {
        let response = http(
            self.address,
            &format!("POST /v3/{path} HTTP/1.0"),
            &body.to_string(),
            false,
        )
        .await;
        match response.status {
            200 => Ok(serde_json::from_str(&response.body).expect("etcd answers in JSON")),
            status => Err(status),
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        if matches!(self.child.try_wait(), Ok(None)) {
            // SIGTERM lets RabbitMQ's start script stop its own children.
            let _ = kill(
                Pid::from_raw(self.child.id().cast_signed()),
                Signal::SIGTERM,
            );
            let _ = self.child.wait();
        }
    }
}

/// An undecoded HTTP response.
pub struct Response {
    pub status: u16,
    /// The status line and headers, in lower case.
    pub head: String,
    pub body: String,
}

/// Sends one request. `head` is the request line and any headers, without a final line break.
pub async fn http(address: SocketAddr, head: &str, body: &str, half_close: bool) -> Response {
    let mut stream = TcpStream::connect(address)
        .await
        .expect("the server listens");
    let request = format!(
        "{head}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    );
    stream
        .write_all(request.as_bytes())
        .await
        .expect("the request is sent");
    if half_close {
        stream.shutdown().await.expect("the connection is open");
    }
    let mut text = String::new();
    let read = tokio::time::timeout(TIMEOUT, stream.read_to_string(&mut text)).await;
    read.expect("the server answers")
        .expect("the response is text");
    let (head, body) = text.split_once("\r\n\r\n").expect("the response is HTTP");
    Response {
        status: head[9..12].parse().expect("a status code"),
        head: head.to_lowercase(),
        body: body.to_owned(),
    }
}

/// Runs a client program. Returns its standard output, or all its output if it fails.
pub async fn run(program: &str, arguments: &[&str]) -> Result<String, String> {
    let output = tokio::process::Command::new(program)
        .args(arguments)
        .kill_on_drop(true)
        .output();
    let output = tokio::time::timeout(TIMEOUT, output)
        .await
        .expect("the client ends");
    let output = output.unwrap_or_else(|error| panic!("{program}: {error}; use tests/real/run"));
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    if output.status.success() {
        Ok(text)
    } else {
        Err(format!("{text}{}", String::from_utf8_lossy(&output.stderr)))
    }
}

/// Returns the items of a JSON array, or none if it is absent.
pub fn items(value: &Value) -> &[Value] {
    value.as_array().map(Vec::as_slice).unwrap_or_default()
}
