//! The reports that `sync` sends, on an exercise with every kind of private result.

use super::{Example, MANIFEST, course};
use crate::support::{Marker, assert_contains, command, finish};
use moulinette_moodle::testing::{Site, StandIn, TOKEN};

const SETTINGS: &str = "[tests]\nsecret = ['tests/more.rs']
[[requirement]]\nid = 'R1'\ntext = 'It is right.'\n";

const RULES: &str = "pass_mark = 50
time_zone = 'UTC'
hidden_results = 'after-due'
letter = [{ letter = 'A', from = 0 }]
late = { grace_minutes = 0, percent_per_day = 0, max_days = 9, floor = 0, due = 2999-01-01 }
";

const RUBRIC: &str = "exercise = 'lists'
budget_limits = { 'budget/counting_seldom_allocates' = 4 }
budget_needs = { 'budget/counting_seldom_allocates' = ['spec/*counts_*'] }
[[criterion]]\nid = 'tests'\ntitle = 'Tests'\npoints = 80\nchecks = ['*']
[[criterion]]\nid = 'design'\ntitle = 'Design'\npoints = 20\nmanual = true\n";

const PROPTEST: &str = "[dev-dependencies]
proptest = { version = '1.12.0', default-features = false, features = ['std'] }\n";

const CHECKS: &str = "/// R1: numbers are halved.
#[check(number = 0..1000)]
fn numbers_are_halved(number: u32) -> u32 { lists::half(number) }

/// R1: counting does not allocate.
#[budget(allocations, size = 200, values = (0..size as u32).collect())]
fn counting_seldom_allocates(values: &[u32]) -> usize { lists::count(values) }
";

const PUBLIC: &str = "#[test]\nfn counts_two() { assert_eq!(lists::count(&[1, 2]), 2); }
proptest::proptest! {
    #[test] fn any_double(number: u8) { assert_eq!(lists::double(number), 2 * u32::from(number)); }
}\n";

/// The budget needs this test, so its failure would take the budget's points.
const SECRET: &str = "#[test]\nfn counts_seven() { assert_eq!(lists::count(&[0; 7]), 7); }\n";

const REFERENCE: &str = "pub fn half(number: u32) -> u32 { number / 2 }
pub fn double(number: u8) -> u32 { 2 * u32::from(number) }
pub fn count(values: &[u32]) -> usize { values.len() }\n";

/// Shows each private input that it gets, after the word [`LEAK`]. It miscounts `LENGTH` values.
const WORK: &str = "fn show(input: u32) -> u32 {
    let word = \"leaked\".to_uppercase();
    println!(\"{word} {input}\");
    panic!(\"{word} {input}\")
}
pub fn half(number: u32) -> u32 { show(number) }
pub fn double(number: u8) -> u32 { show(number.into()) }
pub fn count(values: &[u32]) -> usize { if values.len() == LENGTH { 0 } else { values.len() } }\n";

const LEAK: &str = "LEAKED";

fn write_course() -> Example {
    let example = course(
        SETTINGS,
        &[
            ("Cargo.toml", &format!("{MANIFEST}{PROPTEST}")),
            // It pins the crates to the versions that CI has.
            ("Cargo.lock", include_str!("../../../../Cargo.lock")),
            ("src/lib.rs", REFERENCE),
            ("tests/public.rs", PUBLIC),
            ("tests/more.rs", SECRET),
        ],
    );
    let files = [
        ("rubrics/course.toml", RULES),
        ("rubrics/lists.toml", RUBRIC),
        ("exercises/lists/checks.rs", CHECKS),
    ];
    example.write("course", &files);
    example
}

fn sync(example: &Example, moodle: &StandIn, options: &[&str]) {
    let mut sync = command();
    sync.args("sync class --course course --sandbox auto --moodle".split(' '));
    sync.arg(moodle.address()).args(options);
    sync.env("MOULINETTE_MOODLE_TOKEN", TOKEN);
    sync.current_dir(example.path());
    finish(sync).expect(0);
}

fn read_report(moodle: &StandIn, user: u64) -> String {
    let site = moodle.site();
    let (_, contents) = site.grades[&(user, 0)]
        .files
        .values()
        .next()
        .expect("there is a report");
    String::from_utf8(contents.clone()).expect("a report is text")
}

#[test]
#[ignore = "builds a judge and proptest"]
fn only_the_final_report_has_private_results() {
    let example = write_course();
    let moodle = StandIn::start(Site::new(2));

    // The first student fails the secret test, and the second passes it.
    for (user, length) in [(11, "7"), (12, "8")] {
        let work = WORK.replace("LENGTH", length);
        let files = [("lists/Cargo.toml", MANIFEST), ("lists/src/lib.rs", &work)];
        moodle.site().upload(user, &files);
    }

    sync(&example, &moodle, &[]);
    let withheld = read_report(&moodle, 11);
    assert_contains(&withheld, "any_double");
    assert!(!withheld.contains("numbers_are_halved") && !withheld.contains(LEAK));

    let rules = RULES.replace("after-due", "immediate");
    example.write("edited", &[("course.toml", &rules)]);
    example
        .run("rescore class --rubrics edited --apply")
        .expect(0);
    sync(&example, &moodle, &[]);
    let interim = read_report(&moodle, 11);
    assert_contains(&interim, "numbers_are_halved");
    assert_contains(&interim, "grade your work with the handout");
    assert!(!interim.contains("counts_seven") && !interim.contains(LEAK));

    // The mark counts `counts_two` and the budget, out of the four checks that are not secret. The
    // other student's report differs only in the name and in one digit of the code.
    assert_contains(&interim, "50.00");
    let mut other = read_report(&moodle, 12);
    for (theirs, ours) in [
        ("user-12", "user-11"),
        ("Example 12", "Example 11"),
        (">8<", ">7<"),
    ] {
        other = other.replace(theirs, ours);
    }
    assert_eq!(other, interim);

    // Neither hand marks nor grades reach a student before the due date.
    let marker = Marker::open(&example.path().join("class"));
    for student in ["user-11", "user-12"] {
        marker.give(student, 17.0, 20);
        marker.comment(student, "Tidy work");
    }
    example.run("rescore class --apply").expect(0);
    sync(&example, &moodle, &["--grades", "--apply"]);
    assert_eq!(read_report(&moodle, 11), interim);

    moodle.site().now = 33_000_000_000;
    sync(&example, &moodle, &["--grades", "--apply"]);
    let grades = [11, 12].map(|user| moodle.site().users[&user].gradebook.unwrap());
    assert!(grades[0] < grades[1]);

    let last = read_report(&moodle, 11);
    for private in ["counts_seven", LEAK, "Tidy work"] {
        assert_contains(&last, private);
    }
}
