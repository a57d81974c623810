//! The commands for instructors, on a new course and a class of two example students.

use std::io::{self, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::Command;

use serde_json::{Value, json};

use crate::support::{
    OwnFiles, Site, Watcher, assert_contains, cache, exercises_below, finish, moulinette,
    users_kits,
};

/// Returns a folder with the example course in `course/`, and two uploads in `in/`. Ada has handed
/// in the solution, and Bob the starter.
fn course_with_uploads() -> Site {
    let site = Site::new();
    site.run("new course course").expect(0);

    for (student, folder) in [("ada", "reference"), ("bob", "templates")] {
        let source = site.read(&format!("course/{folder}/example/src/lib.rs"));
        site.write(&format!("in/{student}/example/src/lib.rs"), source);
    }
    site
}

/// Like [`course_with_uploads`], with the graded class in `class/`.
fn graded_class() -> Site {
    let site = course_with_uploads();
    site.run("cohort in --output class --course course")
        .expect(0);
    site
}

#[track_caller]
fn assert_marks(site: &Site, folder: &str) {
    assert_eq!(site.grades(folder, "id mark"), ["ada|100.00", "bob|0.00"]);
}

#[test]
fn cohort_writes_marks_and_reports() {
    let site = graded_class();

    assert_marks(&site, "class");
    assert_contains(&site.read("class/reports/bob.html"), "todo!()");
}

#[test]
fn rescore_changes_a_mark_that_history_restores() {
    let site = graded_class();

    let adjustment = "[[adjustment]]\nstudent = 'bob'\nmark = 42\nreason = 'Oral exam'\n";
    site.write("class/adjustments.toml", adjustment);
    site.run("rescore class --apply").expect(0);
    assert_eq!(site.grades("class", "mark"), ["100.00", "42.00"]);

    site.run("history class --restore 1").expect(0);
    assert_marks(&site, "class");
}

/// Sends `call` to the server of `mark` that has `printed` its link, and returns the reply.
fn call_server(printed: &str, call: Value) -> Value {
    let (_, link) = printed.trim_end().rsplit_once("http://").expect(printed);
    let (host, token) = link.split_once("/#token=").expect(link);

    let body = call.to_string();
    let request = format!(
        "POST /api HTTP/1.1\r\nHost: {host}\r\nOrigin: http://{host}\r\n\
         Authorization: Bearer {token}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    );
    let mut connection = TcpStream::connect(host).expect("the server listens");
    connection
        .write_all(request.as_bytes())
        .expect("the server reads");
    let response = io::read_to_string(connection).expect("the server answers");

    assert_contains(&response, "200 OK");
    let (_, reply) = response.split_once("\r\n\r\n").expect(&response);
    serde_json::from_str(reply).expect(reply)
}

#[test]
fn mark_serves_the_students_of_a_class_and_saves_points() {
    let site = course_with_uploads();
    let rubric = "course/rubrics/example.toml";
    let design = "[[criterion]]\nid = 'design'\ntitle = 'Design'\npoints = 10\nmanual = true\n";
    site.write(rubric, site.read(rubric) + design);
    site.run("cohort in --output class --course course")
        .expect(0);

    std::fs::create_dir_all(site.path("class/marks/kim/students")).unwrap();
    let own_files = OwnFiles::add(&site.path("class"));
    let server = Watcher::piped(site.command("mark class --marker kim"));
    let printed = server.expect(&["#token="]);

    let class = call_server(&printed, json!({ "call": "class" }));
    let mut students = class["students"].as_array().unwrap().iter();
    let bob = students.find(|it| it["name"] == "bob").unwrap();
    let opened = call_server(
        &printed,
        json!({ "call": "student", "student": bob["key"] }),
    );

    let save = json!({
        "call": "save",
        "owner": class["owner"],
        "id": "1",
        "student": bob["key"],
        "upload": opened["work"]["upload"],
        "edit": { "kind": "points", "criterion": "example/design", "start": 7, "maximum": 10 },
    });
    call_server(&printed, save);

    assert_contains(&site.read("class/marks/kim/students/bob.jsonl"), "design");
    own_files.assert_intact("mark");
}

/// `cargo test` installs no Python package. `.ci/browser` compares submissions with copydetect.
#[test]
fn similarity_says_how_to_install_copydetect() {
    let site = graded_class();
    let mut similarity = site.command("similarity class");
    similarity.env("PATH", "/nonexistent");

    assert_contains(
        &finish(similarity).expect(70).stderr,
        "pipx install copydetect",
    );
}

#[test]
fn handout_grades_without_the_course() {
    let site = course_with_uploads();
    site.run("handout handout --course course").expect(0);
    std::fs::remove_dir_all(site.path("course")).unwrap();

    let mut show = Command::new(site.path("handout/bin/moulinette"));
    show.args(["show", "--policy"]);
    assert_contains(&finish(show).expect(0).stdout, "unsafe");

    let mut grade = Command::new(site.path("handout/bin/moulinette"));
    grade.args(["grade", "--no-cache"]).arg(site.path("in/ada"));
    grade.current_dir(site.path(""));
    grade.env("MOULINETTE_CACHE", cache()).env_remove("RUSTC");
    assert_contains(&finish(grade).expect(0).stdout, "Mark 100.00");
}

#[test]
fn rubric_is_exported_edited_and_shown() {
    let site = course_with_uploads();
    site.run("rubric export edited --course course").expect(0);

    let rubric = site.read("edited/example.toml");
    site.write(
        "edited/example.toml",
        rubric.replace("Behaviour", "Duplicates"),
    );

    let options = "--rubrics edited --course course";
    site.run(&format!("rubric check {options}")).expect(0);
    let shown = site
        .run(&format!("rubric show example {options}"))
        .expect(0);
    assert_contains(&shown.stdout, "Duplicates");
}

#[test]
fn kit_status_says_what_is_built() {
    let built = moulinette(["kit", "build", "ex00"]).expect(0);
    let status = moulinette(["kit", "status"]).expect(0).stdout;
    assert!(
        status.lines().any(|line| line == "ex00  complete"),
        "{status}"
    );
    let directory = status
        .lines()
        .find_map(|line| line.strip_prefix("directory "))
        .expect("it says where");
    assert!(built.stdout.contains(directory), "{}", built.stdout);
    assert!(Path::new(directory).starts_with(users_kits()), "{status}");
    assert_eq!(
        status.lines().filter(|line| line.starts_with("ex")).count(),
        exercises_below("exercises").len()
    );
}
