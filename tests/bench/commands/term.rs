//! Times the commands that fetch their uploads: a term from git, and a class from Moodle.

use std::fs;

use moulinette_moodle::testing::{Site, StandIn, TOKEN};

use super::class_input::{self, SEED, student_id};
use super::session::{EXERCISES, Session};
use crate::collect::git;
use crate::{Result, clock, git_server, sync};

const STUDENTS: usize = 100;

/// The start of the term's `course.toml`.
const RULES: &str = "
pass_mark = 50
critical_cap = 80
trust_commit_dates = true

# Without this key, verdicts would differ from the cached ones.
[penalties]
compile_error = 10

[late]
percent_per_day = 0
";

/// Times a term that has a week for each exercise.
pub fn time_term(session: &mut Session<'_>) -> Result<()> {
    let count = session.scale(STUDENTS);
    class_input::fill_cache(session)?;
    write_weeks(session)?;

    let server = git_server::serve(&session.path("server"))?;
    let mut list = "id,repository\n".to_owned();
    for number in 0..count {
        let id = student_id(number);
        class_input::write_upload(session, "server", number)?;
        commit(session, &id)?;
        list += &format!("{id},{server}/{id}\n");
    }
    session.write("list.csv", &list)?;

    let first = format!("cohort --term term --rubrics rubrics --roster list.csv --confirm {SEED}");
    session.time("cohort --term, results cached", &first)?;
    session.time("cohort --term, nothing new", "cohort --term term")?;

    // The first student takes the solution that the second has, whose results are cached.
    let id = student_id(0);
    fs::remove_dir_all(session.path(format!("server/{id}/ex00")))?;
    session.write_sample(&format!("server/{id}"), "ex00", "from-the-text")?;
    commit(session, &id)?;
    session.time("cohort --term, one more commit", "cohort --term term")?;

    let extension = format!("[[extension]]\nstudent = '{id}'\ndays = 2\nreason = 'An example.'\n");
    session.write("term/week-0/adjustments.toml", &extension)?;
    session.time("rescore --apply, a term", "rescore term --apply")
}

/// Writes the folder `rubrics`, with assignments that are due and still take late work.
fn write_weeks(session: &Session<'_>) -> Result<()> {
    let mut rules = RULES.to_owned();
    for (week, id) in EXERCISES.iter().enumerate() {
        rules += &format!(
            "[[assignment]]\nname = 'week-{week}'\nexercises = ['{id}']\ndue = 2020-01-01T00:00:00Z\n"
        );
    }

    class_input::export_rubrics(session)?;
    session.write("rubrics/course.toml", &rules)
}

fn commit(session: &Session<'_>, student: &str) -> Result<()> {
    let repository = session.path(format!("server/{student}"));
    git(&repository, &["init", "--quiet"])?;
    git(&repository, &["add", "--all"])?;
    git(&repository, &["commit", "--quiet", "--message=Example"])
}

/// Times a class of one small exercise, on a stand-in for Moodle.
pub fn time_sync(session: &mut Session<'_>) -> Result<()> {
    /// The ID of the stand-in's first student.
    const FIRST_USER: u64 = 11;

    sync::write_crates(&session.path(""), "alpha")?;
    session.run("new course course --starters starters --solutions solutions")?;

    let count = session.scale(STUDENTS) as u64;
    let mut site = Site::new(count);
    for user in FIRST_USER..FIRST_USER + count {
        let source = sync::source(&(user % 3).to_string());
        sync::upload(&mut site, user, "alpha", &source);
    }
    let moodle = StandIn::start(site);

    let mut time = |name: &str, options: &str| -> Result<()> {
        let mut command = session.command(&format!("sync class --sandbox auto {options}"));
        command.env("MOULINETTE_MOODLE_TOKEN", TOKEN);
        session.record(name, clock::run(&mut command)?.0);
        Ok(())
    };
    let address = moodle.address();
    time(
        "sync, first",
        &format!("--course course --moodle {address}"),
    )?;
    time("sync --grades", "--grades")?;

    sync::upload(&mut moodle.site(), FIRST_USER, "alpha", &sync::source("0"));
    time("sync, one more upload", "--quiet")
}
