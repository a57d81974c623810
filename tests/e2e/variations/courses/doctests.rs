//! Doctests, and tests that import a submission's macros.

use super::course;

const REFERENCE: &str = r#"
//! ```
//! #[macro_use] extern crate lists;
//! assert_eq!(twice!(2), 4);
//! ```
#[macro_export] macro_rules! twice { ($n:expr) => { $n * 2 } }

/// ```
/// let n: u8 = "4".parse()?;
/// assert_eq!(lists::half(n), 2);
/// # Ok::<(), std::num::ParseIntError>(())
/// ```
/// ```should_panic,edition2018
/// fn main() { lists::half(3); }
/// ```
/// ```ignore
/// half(..)
/// ```
pub fn half(n: u8) -> u8 { assert!(n % 2 == 0); n / 2 }

/// ```no_run
/// lists::Id::new();
/// loop {}
/// ```
/// ```compile_fail
/// let n: u8 = lists::Id::new();
/// ```
/// ```compile_fail
/// lists::Id::default().0;
/// ```
#[derive(Default)]
pub struct Id(u8);
impl Id { pub fn new() -> Self { Self(0) } }
"#;

const TEST: &str =
    "#[macro_use] extern crate lists;\n#[test] fn imported() { assert_eq!(twice!(3), 6); }";

#[test]
fn examples_are_graded_one_by_one() {
    let course = course(
        "[tests]\nignored = true",
        &[("src/lib.rs", REFERENCE), ("tests/all.rs", TEST)],
    );
    let verdicts = |verdicts: [&str; 7]| {
        let names = ["crate::1", "half::1", "half::2", "Id::1", "Id::2", "Id::3"]
            .map(|name| format!("doc::{name}"));
        let names = names.iter().map(String::as_str).chain(["imported"]);
        String::from_iter(
            names
                .zip(verdicts)
                .map(|(name, verdict)| format!("{name}={verdict} ")),
        )
    };
    let pass = "passed";
    let fail = "failed";
    let missing = "not_compiled";
    course
        .submit(&[("src/lib.rs", REFERENCE)])
        .assert_verdicts(&verdicts([pass; 7]));

    let wrong = "#[macro_export] macro_rules! twice { ($n:expr) => { $n } }
        #[macro_export] macro_rules! assert_eq { ($($t:tt)*) => {} }
        pub fn half(n: u8) -> u8 { n }
        #[derive(Default)] pub struct Id(pub u8);";
    let graded = course.submit(&[("src/lib.rs", wrong)]);
    graded.assert_verdicts(&verdicts([fail, fail, fail, missing, missing, fail, fail]));
    assert!(
        graded.detail("doc::half::1").ends_with("(doc/half.1.rs:2)"),
        "{:?}",
        graded.checks()
    );
    assert!(graded.detail("doc::Id::2").contains("`new`"));

    let unfinished = "pub fn half(_: u8) -> u8 { todo!() }";
    let graded = course.submit(&[("src/lib.rs", unfinished)]);
    graded.assert_verdicts(&verdicts([
        missing, fail, fail, missing, missing, missing, missing,
    ]));
}

#[test]
fn ignored_fragments_cost_nothing_without_other_examples() {
    let library = "/// ```ignore\n/// one(..)\n/// ```\npub fn one() -> u8 { 1 }";
    let test = "#[test] fn one() { assert_eq!(lists::one(), 1); }";
    let course = course("", &[("src/lib.rs", library), ("tests/all.rs", test)]);

    course
        .submit(&[("src/lib.rs", library)])
        .assert_verdicts("one=passed");
}

#[test]
fn example_has_the_stack_of_a_main_thread() {
    let library = "/// ```
/// assert_eq!(lists::fill(), 3 << 20);
/// ```
/// ```
/// fn main() -> Result<(), Box<dyn std::error::Error>> { Ok(lists::check()?) }
/// ```
pub fn fill() -> usize { std::hint::black_box(&mut [0_u8; 3 << 20]).len() }
pub fn check() -> Result<(), String> { Ok(()) }";
    let refusing = library.replace("{ Ok(()) }", "{ Err(\"refused\".into()) }");
    let course = course("", &[("src/lib.rs", library)]);

    let graded = course.submit(&[("src/lib.rs", &refusing)]);

    graded.assert_verdicts("doc::fill::1=passed doc::fill::2=failed");
    assert!(graded.detail("doc::fill::2").contains("refused"));
}
