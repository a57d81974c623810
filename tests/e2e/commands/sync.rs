//! The command `sync`, against the stand-in for Moodle. Its own crate tests the rest without
//! compiling.

use crate::support::{Outcome, OwnFiles, Site, assert_contains, finish};
use moulinette_moodle::testing::{self, StandIn, TOKEN};

const MANIFEST: &str = "[package]\nname = \"alpha\"\nversion = \"0.1.0\"\nedition = \"2024\"\n";

fn run(site: &Site, arguments: &str) -> Outcome {
    let mut command = site.command(arguments);
    command.env("MOULINETTE_MOODLE_TOKEN", TOKEN);
    finish(command)
}

#[test]
fn upload_gets_its_report_and_then_its_grade() {
    let moodle = StandIn::start(testing::Site::new(2));
    let work = "pub fn answer() -> u8 { 42 }\n";
    let files = [("alpha/Cargo.toml", MANIFEST), ("alpha/src/lib.rs", work)];
    moodle.site().upload(11, &files);

    let site = Site::new();
    for (folder, source) in [
        ("starters", "pub fn answer() -> u8 { 0 }\n"),
        ("solutions", work),
    ] {
        site.write(&format!("{folder}/alpha/Cargo.toml"), MANIFEST);
        site.write(&format!("{folder}/alpha/src/lib.rs"), source);
    }
    let test = "#[test]\nfn answers() { assert_eq!(alpha::answer(), 42); }\n";
    site.write("solutions/alpha/tests/spec.rs", test);
    site.run("new course course --starters starters --solutions solutions")
        .expect(0);

    let address = moodle.address();
    let first = format!("sync class --moodle {address} --course course --sandbox auto");
    let mut without_token = site.command(&first);
    without_token.env_remove("MOULINETTE_MOODLE_TOKEN");
    without_token.env("XDG_CONFIG_HOME", site.path("config"));
    assert_contains(&finish(without_token).expect(2).stderr, "login/token.php");
    assert!(!site.path("class").exists());

    let printed = run(&site, &first).expect(0).stdout;
    assert_contains(&printed, "user-11: sent the interim report");
    assert_eq!(
        site.grades("class", "id status"),
        ["user-11|graded", "user-12|absent"]
    );

    // A second upload replaces the student's results and reports.
    let own_files = OwnFiles::add(&site.path("class"));
    let edited_work = format!("// An edit.\n{work}");
    let edited_files = [files[0], ("alpha/src/lib.rs", &edited_work)];
    moodle.site().now += 60;
    moodle.site().upload(11, &edited_files);
    let printed = run(&site, "sync class --sandbox auto").expect(0).stdout;
    assert_contains(&printed, "user-11: sent the interim report");

    // Other commands take the class as it is, but no files of another origin.
    site.run("rescore class --apply").expect(0);
    assert_contains(&site.run("history class").expect(0).stdout, "sync: ");
    site.write("in/ada/alpha/src/lib.rs", work);
    assert_contains(
        &site.run("cohort in -o class").expect(2).stderr,
        "from Moodle",
    );

    // No grade is sent while the marks lack an edit of the course's rubrics.
    let rules = site.read("course/rubrics/course.toml");
    let edited = rules.replace("pass_mark = 50", "pass_mark = 60");
    site.write("course/rubrics/course.toml", edited);
    let refused = run(&site, "sync class --sandbox auto --grades --apply").expect(2);
    assert_contains(&refused.stderr, "pass_mark");
    site.run("rescore class --apply").expect(0);

    run(&site, "sync class --sandbox auto --grades").expect(0);
    assert_eq!(moodle.site().users[&11].gradebook, None);
    run(&site, "sync class --sandbox auto --grades --apply").expect(0);
    assert_eq!(moodle.site().users[&11].gradebook, Some(20.0));
    own_files.assert_intact("sync");

    // Whoever can edit the class must not be able to direct the token to another site.
    let memory = site.read("class/.moodle.json");
    let other = StandIn::start(testing::Site::new(2));
    site.write(
        "class/.moodle.json",
        memory.replace(&address, &other.address()),
    );
    assert_contains(&run(&site, "sync class").expect(2).stderr, "right site");
    assert!(other.site().requests.is_empty());
    site.write("class/.moodle.json", memory);

    moodle.site().is_token_expired = true;
    let refused = run(&site, "sync class --every 1s").expect(2).stderr;
    assert_contains(&refused, "does not accept the token");
}
