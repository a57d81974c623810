//! Times the commands of an instructor who has one class.

use std::fs;
use std::io::{self, Write};
use std::net::TcpStream;

use nix::sys::signal::Signal;
use serde_json::{Value, json};

use super::class_input::{self, SEED, student_id};
use super::session::{EXERCISES, Session, select};
use crate::{Result, clock};

const STUDENTS: usize = 100;

/// Times a class from its first grading to its exports.
pub fn time_class(session: &mut Session<'_>) -> Result<()> {
    let count = session.scale(STUDENTS);
    let grade = prepare(session, count)?;
    session.time("cohort, results cached", &grade)?;

    class_input::write_upload(session, "late", count)?;
    session.time("cohort, one more upload", "cohort late -o class")?;

    class_input::write_upload(session, "uploads", count)?;
    class_input::write_upload(session, "uploads", count + 1)?;
    session.time("cohort, all uploads and one more", &grade)?;

    let adjustment = format!(
        "[[adjustment]]\nstudent = '{}'\npoints = -5\nreason = 'An example.'\n",
        student_id(0)
    );
    session.write("class/adjustments.toml", &adjustment)?;
    session.time("rescore, preview", "rescore class")?;
    session.time("rescore --apply, one adjustment", "rescore class --apply")?;

    class_input::change_scale(session)?;
    let apply = "rescore class --apply --confirm";
    session.time("rescore --apply, every mark", apply)?;

    session.time("history", "history class")?;
    time_marking(session)?;

    let for_canvas = format!("{apply} --canvas-gradebook canvas.csv");
    session.time("rescore --apply, for Canvas", &for_canvas)?;
    let for_moodle = format!("{apply} --moodle-worksheet moodle.csv --moodle-feedback");
    session.time("rescore --apply, for Moodle", &for_moodle)?;
    session.time("history --restore", "history class --restore 1 --confirm")?;

    // A French class also writes a workbook.
    fs::remove_dir_all(session.path("rubrics"))?;
    let selection = select(&EXERCISES);
    let french =
        format!("cohort uploads -o french --roster roster.xlsx --lang fr {SEED} {selection}");
    session.time("cohort, from and to a workbook", &french)
}

/// Writes the input of a class of `count` students, with two more students in its lists. Returns the
/// arguments that grade the class.
pub fn prepare(session: &Session<'_>, count: usize) -> Result<String> {
    class_input::fill_cache(session)?;
    class_input::export_rubrics(session)?;
    class_input::write_uploads(session, count)?;
    class_input::write_lists(session, count + 2)?;

    let selection = select(&EXERCISES);
    Ok(format!(
        "cohort uploads -o class --roster roster.csv --rubrics rubrics {SEED} {selection}"
    ))
}

/// Times the comparison of all pairs of uploads of one exercise.
pub fn time_similarity(session: &mut Session<'_>) -> Result<()> {
    for number in 0..session.scale(STUDENTS) {
        class_input::write_unique_upload(session, number)?;
    }
    session.run(&format!("cohort uploads -o class -e ex00 {SEED}"))?;
    session.time("similarity, one exercise", "similarity class")
}

/// Times a server of the marking page, from its start until a marker has opened a student.
fn time_marking(session: &mut Session<'_>) -> Result<()> {
    let mut command = session.command("mark class --marker example");
    let (usage, _) = clock::measure_while(&mut command, |running| {
        let link = running.wait_for("#token=")?;
        let class = call(&link, &json!({ "call": "class" }))?;

        let key = &class["students"][0]["key"];
        call(&link, &json!({ "call": "student", "student": key }))?;
        running.stop(Signal::SIGINT).map(drop)
    })?;

    session.record("mark, until a student is open", usage);
    Ok(())
}

/// Sends `body` to the server that has printed the line `link`, and returns the reply.
fn call(link: &str, body: &Value) -> Result<Value> {
    let address = link.trim_end().rsplit("http://").next().unwrap_or_default();
    let (host, token) = address.split_once("/#token=").ok_or("no token")?;

    let body = body.to_string();
    let length = body.len();
    let mut connection = TcpStream::connect(host)?;
    write!(
        connection,
        "POST /api HTTP/1.1\r\nHost: {host}\r\nOrigin: http://{host}\r\n\
         Authorization: Bearer {token}\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n{body}"
    )?;

    let response = io::read_to_string(connection)?;
    match response.split_once("\r\n\r\n") {
        Some((head, reply)) if head.contains("200 OK") => Ok(serde_json::from_str(reply)?),
        _ => Err(format!("the marking page answers {response}").into()),
    }
}
