//! One `sync --every` for a folder of classes, while its course is edited.

use std::fs;
use std::io::{BufRead, BufReader, Lines};
use std::process::{Child, ChildStdout, Command, Stdio};

use crate::support::{Outcome, Site, assert_contains, copy, finish};
use moulinette_moodle::testing::{self, StandIn, TOKEN};

const RULES: &str = "course/rubrics/course.toml";
const WEEK: &str = "classes/week-1";
const ADOPT: &str = "new course course --starters starters --solutions solutions";

/// A running `sync --every`, which is killed when it is dropped.
struct Daemon {
    process: Child,
    log: Lines<BufReader<ChildStdout>>,
}

impl Daemon {
    fn start(site: &Site) -> Self {
        let mut command = command(site, "sync classes --every 1s");
        let mut process = command
            .stdout(Stdio::piped())
            .stderr(Stdio::inherit())
            .spawn()
            .expect("sync starts");
        let stdout = process.stdout.take().expect("the output is piped");
        let log = BufReader::new(stdout).lines();
        Self { process, log }
    }

    fn wait_for(&mut self, text: &str) {
        for line in self.log.by_ref().map(Result::unwrap) {
            println!("{line}");
            assert!(!line.contains("trying again"));
            if line.contains(text) {
                return;
            }
        }
        panic!("`sync` ended before `{text}`");
    }
}

impl Drop for Daemon {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn command(site: &Site, arguments: &str) -> Command {
    let mut command = site.command(&format!("{arguments} --sandbox auto"));
    command.env("MOULINETTE_MOODLE_TOKEN", TOKEN);
    command
}

fn run(site: &Site, arguments: &str) -> Outcome {
    let outcome = finish(command(site, arguments));
    println!("$ {arguments}\n{}{}", outcome.stdout, outcome.stderr);
    outcome
}

/// Returns the files of a crate that is right for the inputs up to `limit`.
fn work(name: &str, limit: u32) -> [(String, String); 2] {
    let manifest = format!("[package]\nname = '{name}'\nversion = '0.1.0'\nedition = '2024'\n");
    let source = format!("pub fn same(x: u32) -> u32 {{ x.min({limit}) }}\n");
    [
        (format!("{name}/Cargo.toml"), manifest),
        (format!("{name}/src/lib.rs"), source),
    ]
}

/// Adopts the exercise `name`, whose two tests have the inputs 1 and `input`.
fn adopt(site: &Site, name: &str, input: u32) {
    for (folder, limit) in [("starters", 0), ("solutions", 9)] {
        for (path, text) in work(name, limit) {
            site.write(&format!("{folder}/{path}"), text);
        }
    }
    let tests = [("small", 1), ("large", input)].map(|(test, x)| {
        format!("#[test]\nfn {test}() {{ assert_eq!({name}::same({x}), {x}); }}\n")
    });
    site.write(&format!("solutions/{name}/tests/spec.rs"), tests.concat());
    site.run(ADOPT).expect(0);
}

fn assign(site: &Site, week: &str, exercise: &str, moodle: &StandIn) {
    let address = moodle.address();
    let table = format!(
        "[[assignment]]\nname = '{week}'\nexercises = ['{exercise}']\nmoodle = '{address}'\n\
         release = 2020-01-01T00:00:00Z\n"
    );
    site.write(RULES, site.read(RULES) + &table);
}

fn upload(moodle: &StandIn, user: u64, name: &str) {
    let files = work(name, 2);
    let mut site = moodle.site();
    site.upload(
        user,
        &files
            .each_ref()
            .map(|(path, text)| (path.as_str(), text.as_str())),
    );
    site.now += 10;
}

#[test]
fn running_sync_follows_the_course_once_an_edit_is_applied() {
    let first = StandIn::start(testing::Site::new(3));
    let second = first.add(testing::Site::new(3));
    let now = first.site().now;
    first.site().due = now + 1000;
    second.site().due = now - 1000;

    let site = Site::new();
    let marks = |week: &str| site.grades(&format!("classes/{week}"), "mark");
    adopt(&site, "alpha", 2);
    site.write(RULES, site.read(RULES) + "[late]\npercent_per_day = 10\n");
    assign(&site, "week-1", "alpha", &first);

    // An address in the course confirms no site.
    run(&site, "sync classes --course course").expect(2);
    assert!(first.site().requests.is_empty());
    run(
        &site,
        &format!("sync classes --course course --moodle {}", first.base()),
    )
    .expect(0);

    let unknown = run(&site, "sync classes --assignment week-2").expect(2);
    assert_contains(&unknown.stderr, "no class for `week-2`, only week-1");
    assert_contains(&unknown.stderr, "rescore classes --apply");
    let mut daemon = Daemon::start(&site);

    // The first week records a `course.toml` that names an exercise which its applied course lacks.
    adopt(&site, "beta", 2);
    assign(&site, "week-2", "beta", &second);
    daemon.wait_for("the new week-2");
    run(&site, "rescore classes/week-1 --apply").expect(0);
    upload(&first, 11, "alpha");
    daemon.wait_for("week-1: user-11: sent");

    run(&site, "rescore classes").expect(0);
    assert!(!site.path("classes/week-2").exists());
    let applied = run(&site, "rescore classes --apply").expect(0);
    assert_contains(&applied.stdout, "week-1: unchanged");
    upload(&second, 11, "beta");
    daemon.wait_for("week-2: user-11: sent");
    assert_eq!(marks("week-2")[0], "90.00");

    // Neither a corrected test nor an invalid course reaches a student, even after a kill.
    adopt(&site, "alpha", 5);
    daemon.wait_for("the course has changed for week-1;");
    let rules = site.read(RULES);
    site.write(RULES, "[[assignment");
    drop(daemon);
    let mut daemon = Daemon::start(&site);
    daemon.wait_for("is invalid");
    run(&site, "rescore classes --apply").expect(3);
    upload(&first, 12, "alpha");
    daemon.wait_for("week-1: user-12: sent");
    site.write(RULES, &rules);

    first.site().now += 2000;
    let refused = run(&site, "sync classes --grades --apply").expect(2);
    assert_contains(&refused.stderr, "week-1: the marks do not reflect");
    assert_contains(&refused.stderr, "preview the edit");
    assert_eq!(first.site().users[&11].gradebook, None);
    assert_eq!(second.site().users[&11].gradebook, Some(18.0));

    assert_contains(
        &run(&site, "rescore classes").expect(0).stdout,
        "100.00 -> 50.00",
    );
    assert_eq!(marks("week-1")[..2], ["100.00", "100.00"]);
    run(&site, "rescore classes --apply").expect(0);
    upload(&first, 13, "alpha");
    daemon.wait_for("week-1: user-13: sent");
    assert_eq!(marks("week-1"), ["50.00", "50.00", "45.00"]);
    drop(daemon);

    // A single run finds the later due date.
    first.site().due += 2000;
    run(&site, "sync classes").expect(0);
    assert_eq!(marks("week-1"), ["50.00", "50.00", "50.00"]);

    let elsewhere = StandIn::start(testing::Site::new(3));
    assign(&site, "week-3", "beta", &elsewhere);
    assert_contains(
        &run(&site, "rescore classes --apply").expect(3).stderr,
        "confirmed",
    );
    fs::rename(site.path("course"), site.path("moved")).unwrap();
    run(&site, "sync classes").expect(0);
    assert!(elsewhere.site().requests.is_empty());
}

#[test]
fn folder_remembers_its_rubrics() {
    let first = StandIn::start(testing::Site::new(1));
    let second = first.add(testing::Site::new(1));
    let now = first.site().now;
    first.site().due = now + 100;

    // The weeks are only in the folder `mine`.
    let site = Site::new();
    adopt(&site, "alpha", 3);
    let without_weeks = site.read(RULES);
    assign(&site, "week-1", "alpha", &first);
    site.write("mine/course.toml", site.read(RULES));
    assign(&site, "week-2", "alpha", &second);
    let with_both_weeks = site.read(RULES);
    site.write(RULES, without_weeks);

    upload(&first, 11, "alpha");
    first.site().now += 1000;
    let base = first.base();
    run(
        &site,
        &format!("sync classes --course course --rubrics mine --moodle {base}"),
    )
    .expect(0);
    run(&site, "sync classes --rubrics mine").expect(0);
    let refused = run(&site, "sync classes --rubrics none").expect(2);
    assert_contains(&refused.stderr, "rescore classes --apply --rubrics none");

    site.run(&format!("cohort -o {WEEK} --rubrics none"))
        .expect(2);

    let mut daemon = Daemon::start(&site);
    let void = "[void]\n'spec/large' = 'Not in the statement.'\n";
    site.write(
        "mine/alpha.toml",
        site.read("course/rubrics/alpha.toml") + void,
    );
    daemon.wait_for("changed for week-1");
    site.write("mine/course.toml", with_both_weeks);
    daemon.wait_for("the new week-2");
    fs::rename(site.path("mine"), site.path("moved")).unwrap();
    daemon.wait_for("no longer there");
    drop(daemon);

    let send = "sync classes --grades --apply";
    assert_contains(&run(&site, send).expect(2).stderr, "no longer there");
    run(&site, "rescore classes --apply").expect(2);
    fs::rename(site.path("moved"), site.path("mine")).unwrap();
    run(&site, send).expect(2);
    assert_eq!(first.site().users[&11].gradebook, None);

    run(&site, "rescore classes --apply").expect(0);

    // A refused change leaves the rubrics of later weeks as they are.
    let remembered = site.read("classes/.rubrics.json");
    let refused = run(&site, "rescore classes --apply --rubrics none");
    assert_contains(&refused.stderr, "get the earlier course and rubrics");
    assert_eq!(site.read("classes/.rubrics.json"), remembered);

    upload(&second, 11, "alpha");
    run(&site, send).expect(0);
    assert_eq!(first.site().users[&11].gradebook, Some(20.0));
    run(&site, "sync classes").expect(0);
    assert_eq!(site.grades("classes/week-2", "mark"), ["100.00"]);

    // One week can have other rubrics than its folder, and their loss holds that week's grades.
    copy(&site.path("mine"), &site.path("other"));
    run(
        &site,
        "rescore classes --assignment week-1 --rubrics other --apply",
    )
    .expect(0);
    let printed = run(&site, "rescore classes --apply").expect(0).stdout;
    assert_eq!(printed.matches("/mine`").count(), 2);
    assert_contains(&printed, "/other`\nweek-2: unchanged");
    fs::remove_dir_all(site.path("other")).unwrap();
    run(&site, send).expect(2);
}

/// Returns a folder with the class `week-1`, whose first student waits for the crate `adler2`. The
/// grader depends on that crate, so allowing the crate needs no network.
fn wait_for_crate(moodle: &StandIn) -> Site {
    let now = moodle.site().now;
    moodle.site().due = now + 1000;

    let site = Site::new();
    adopt(&site, "alpha", 2);
    assign(&site, "week-1", "alpha", moodle);
    upload_with_crate(moodle, 11);

    let start = format!("sync classes --course course --moodle {}", moodle.base());
    run(&site, &start).expect(0);
    assert_eq!(site.grades(WEEK, "status")[0], "provisional");
    site
}

fn upload_with_crate(moodle: &StandIn, user: u64) {
    let [(manifest_path, manifest), (source_path, source)] = work("alpha", 2);
    let manifest = manifest + "[dependencies]\nadler2 = '2'\n";
    let source = format!("{source}pub use adler2::adler32_slice; // {user}\n");

    let mut site = moodle.site();
    site.upload(
        user,
        &[(&manifest_path, &manifest), (&source_path, &source)],
    );
    site.now += 10;
}

/// Adds a test that all uploads fail, a sentence of the statement, and another scale.
fn draft_edits(site: &Site) {
    let test = "#[test]\nfn draft() { assert_eq!(alpha::same(7), 7); }\n";
    site.write("course/reference/alpha/tests/draft.rs", test);
    site.write("course/exercises/alpha/statement.md", "A draft.\n");
    site.write(RULES, format!("scale = 20\n{}", site.read(RULES)));
}

/// Asserts that nothing of [`draft_edits`] has reached the class or Moodle.
fn assert_no_draft(site: &Site, moodle: &StandIn) {
    let materials = site.read("classes/week-1/materials.json");
    assert!(!materials.contains("draft"));
    assert!(
        !site
            .read("classes/week-1/applied-rubrics/course.toml")
            .contains("scale = 20")
    );

    for row in moodle.site().grades.values() {
        for (_, report) in row.files.values() {
            assert!(!String::from_utf8_lossy(report).contains("same(7)"));
        }
    }
}

#[test]
fn only_rescore_applies_an_edit_of_the_course() {
    let moodle = StandIn::start(testing::Site::new(2));
    let site = wait_for_crate(&moodle);
    upload(&moodle, 12, "alpha");
    run(&site, "sync classes").expect(0);
    draft_edits(&site);

    let state = site.json("classes/week-1/class.json")["revision"]["number"].take();
    for arguments in [
        format!("history {WEEK} --restore {state}"),
        format!("cohort -o {WEEK} --refuse-crate adler2@2"),
        format!("cohort -o {WEEK} --regrade user-12"),
        format!("replay {WEEK}/scorecards/user-12.json --check spec/small"),
    ] {
        let warning = site.run(&arguments).expect(0).stderr;
        assert_contains(&warning, "without your edit (course.toml: scale");
        assert_contains(&warning, "the files of an exercise");

        run(&site, "sync classes").expect(0);
        assert_no_draft(&site, &moodle);
    }

    // The import of the refused crate costs the penalty for a compile error.
    assert_eq!(
        site.grades(WEEK, "status mark"),
        ["graded|90.00", "graded|100.00"]
    );

    // These options ask for more than the applied course has.
    site.write("mine/course.toml", site.read(RULES));
    for (option, problem) in [
        ("--exercise alpha", "has not applied your edit"),
        ("--rubrics mine", "uses the course's rubrics"),
    ] {
        let refused = site.run(&format!("cohort -o {WEEK} {option}")).expect(2);
        assert_contains(&refused.stderr, problem);
    }
    let refused = site
        .run("cohort -o classes --refuse-crate adler2@2")
        .expect(2);
    assert_contains(&refused.stderr, "or give one of its classes");

    // Another cache has no copy of the applied course.
    let refused = site
        .run(&format!("cohort -o {WEEK} --cache-dir cache"))
        .expect(2);
    assert_contains(
        &refused.stderr,
        "your edit of the course (the files of an exercise)",
    );
    assert_no_draft(&site, &moodle);

    let preview = run(&site, "rescore classes").expect(0).stdout;
    assert_contains(&preview, "will also show these checks: alpha spec/draft");
}

#[test]
#[ignore = "builds a crate"]
fn allowed_crate_reaches_a_running_sync_without_other_edits() {
    let moodle = StandIn::start(testing::Site::new(3));
    let site = wait_for_crate(&moodle);
    let mut daemon = Daemon::start(&site);
    upload(&moodle, 12, "alpha");
    daemon.wait_for("user-12: sent");

    draft_edits(&site);
    run(&site, &format!("cohort -o {WEEK} --allow-crate adler2@2")).expect(0);
    assert_contains(
        &site.read("course/templates/extra-crates/alpha/Cargo.toml"),
        "adler2",
    );

    upload_with_crate(&moodle, 13);
    daemon.wait_for("user-13: sent");
    assert_eq!(site.grades(WEEK, "status mark"), ["graded|100.00"; 3]);
    assert_no_draft(&site, &moodle);
}

#[test]
fn a_mark_that_an_upgrade_moves_reaches_moodle_only_once_it_is_applied() {
    let moodle = StandIn::start(testing::Site::new(1));
    let site = Site::new();
    adopt(&site, "alpha", 2);
    upload(&moodle, 11, "alpha");
    let first = format!("sync class --course course --moodle {}", moodle.address());
    run(&site, &first).expect(0);

    // Another version has graded the class, and has given half of the points.
    let mut state = site.json("class/class.json");
    state["scoring"] = "5".into();
    state["ignores_seconds"] = true.into();
    state["settings"]["grader"] = "0123456789abcdef-0123456789abcdef".into();
    state["marks"]["user-11"]["marks"]["overall"] = 50.into();
    site.write("class/class.json", state.to_string());

    let refused = run(&site, "sync class --grades --apply").expect(70);
    assert_contains(&refused.stderr, "the version of moulinette has changed");
    let preview = run(&site, "rescore class").expect(0);
    assert_contains(&preview.stdout, "50.00 -> 100.00");
    run(&site, "sync class --grades --apply").expect(70);
    assert_eq!(moodle.site().users[&11].gradebook, None);
    assert_eq!(site.json("class/class.json"), state);

    run(&site, "rescore class --apply").expect(0);
    run(&site, "sync class --grades --apply").expect(0);
    assert_eq!(moodle.site().users[&11].gradebook, Some(20.0));
}
