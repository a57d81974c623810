//! Compares the calls of the marking page in a large class with those in a small one.

use std::fs::{self, Permissions};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Child, Stdio};
use std::time::Instant;

use clap::Args;
use serde_json::{Value, json};

use crate::program::{Measured, Program};
use crate::table::median;
use crate::{Result, busy, clock, print_table, rescore};

const SMALL_CLASS: usize = 10;
const MAX_RATIO: f64 = 1.5;
const CRITERION: &str = "
[[criterion]]
id = 'design'
title = 'Design'
points = 20
manual = true
";

#[derive(Args)]
pub struct Mark {
    /// The size of the large class
    #[arg(long, default_value_t = 1000)]
    students: usize,
    /// The number of students to open and comment on
    #[arg(long, default_value_t = 100)]
    runs: usize,
    #[command(flatten)]
    measured: Measured,
}

impl Mark {
    /// Measures and prints.
    pub fn run(&self) -> Result<()> {
        let program = self.measured.prepare()?;
        let home = tempfile::tempdir_in(crate::work()?)?;
        fs::set_permissions(&home, Permissions::from_mode(0o755))?;
        let run = |arguments: &str| {
            let mut command = program.command(&Vec::from_iter(arguments.split(' ')));
            clock::run(command.current_dir(&home))
        };

        run("new course course")?;
        let rubric = home.path().join("course/rubrics/example.toml");
        fs::write(&rubric, fs::read_to_string(&rubric)? + CRITERION)?;
        run("init uploads/perfect --course course")?;
        run("init uploads/starter --course course")?;
        fs::copy(
            home.path().join("course/reference/example/src/lib.rs"),
            home.path().join("uploads/perfect/example/src/lib.rs"),
        )?;

        let mut servers = Vec::new();
        for (name, size) in [("small", SMALL_CLASS), ("large", self.students)] {
            eprintln!("writing and marking a class of {size}");
            let class = home.path().join(name);
            run(&format!("cohort uploads --course course --output {name}"))?;
            rescore::replicate(&class, size)?;
            run(&format!("rescore {name} --apply"))?;

            // Another marker has commented on everyone.
            let other = Server::start(&program, &class, "other")?;
            for index in 0..size {
                other.visit(index)?;
            }
            servers.push(Server::start(&program, &class, "measured")?);
        }

        eprintln!("load {}", busy());
        let mut rounds = Vec::new();
        for index in 0..self.runs {
            rounds.push([servers[0].visit(index)?, servers[1].visit(index)?]);
        }

        let mut text = format!(
            "a class of {} against one of {SMALL_CLASS}\n",
            self.students
        );
        for (step, name) in ["open a student", "save a comment"].iter().enumerate() {
            let time =
                |class: usize| median(Vec::from_iter(rounds.iter().map(|it| it[class][step])));
            let [small, large] = [time(0), time(1)];
            let ratio = large / small;
            let verdict = if ratio <= MAX_RATIO { "met" } else { "NOT MET" };
            text += &format!(
                "  {name}: {large:.2} ms, {small:.2} ms, ratio {ratio:.2} (<= {MAX_RATIO})  {verdict}\n"
            );
        }
        Ok(print_table(&text)?)
    }
}

/// A running `mark`, which ends when it is dropped.
struct Server {
    process: Child,
    host: String,
    token: String,
    class: Value,
}

impl Server {
    fn start(program: &Program, class: &Path, marker: &str) -> Result<Self> {
        let mut command = program.command(&["mark", "--marker", marker]);
        let mut server = Self {
            process: command.arg(class).stdout(Stdio::piped()).spawn()?,
            host: String::new(),
            token: String::new(),
            class: Value::Null,
        };

        let output = server.process.stdout.as_mut().ok_or("stdout is a pipe")?;
        for line in BufReader::new(output).lines() {
            let line = line?;
            if let Some((host, token)) = line.split_once("/#token=") {
                server.host = host.trim().replace("http://", "");
                server.token = token.to_owned();
                break;
            }
        }
        server.class = server.call(&json!({ "call": "class" }))?.0;
        Ok(server)
    }

    /// Opens a student and saves a comment. Returns the milliseconds of each.
    fn visit(&self, index: usize) -> Result<[f64; 2]> {
        let students = self.class["students"].as_array().ok_or("no students")?;
        let student = &students[index % students.len()]["key"];
        let (opened, opening) = self.call(&json!({ "call": "student", "student": student }))?;

        // Each visit rewrites the same comment, so a student of the small class has no more of them.
        let (_, saving) = self.call(&json!({
            "call": "save",
            "owner": self.class["owner"],
            "id": format!("edit-{index}"),
            "student": student,
            "upload": opened["work"]["upload"],
            "edit": {
                "kind": "comment",
                "comment": "remark",
                "exercise": "example",
                "place": { "file": "src/lib.rs", "line": 1, "end_line": 2 },
                "text": format!("Remark **{index}**."),
            },
        }))?;
        Ok([opening, saving])
    }

    /// Returns the reply, and the milliseconds that it took.
    fn call(&self, request: &Value) -> Result<(Value, f64)> {
        let Self { host, token, .. } = self;
        let body = request.to_string();
        let message = format!(
            "POST /api HTTP/1.1\r\nHost: {host}\r\nOrigin: http://{host}\r\nConnection: close\r\n\
            Authorization: Bearer {token}\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        );

        let started = Instant::now();
        let mut stream = TcpStream::connect(host)?;
        stream.write_all(message.as_bytes())?;
        let mut response = String::new();
        stream.read_to_string(&mut response)?;
        let elapsed = started.elapsed().as_secs_f64() * 1000.0;

        match response.split_once("\r\n\r\n") {
            Some((head, json)) if head.starts_with("HTTP/1.1 200") => {
                Ok((serde_json::from_str(json)?, elapsed))
            }
            _ => Err(format!("the call failed: {response}").into()),
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
