//! Lints see the code of each build that is graded, whatever `cfg` and macros do with it.

use super::{SOLUTION, findings, with_lints};
use crate::courses::Graded;

const LINTS: &str = "lint = [
    { id = 'all', forbid = ['slice::sort', 'for', 'while', 'loop'] },
    { id = 'some', forbid = ['slice::sort', 'for', 'while', 'loop'], functions = ['smallest'] },
    { id = 'style', clippy = ['unwrap_used'] },
]";

const UNIT_TEST: &str = "#[test] fn unit() { for _ in 0..1 { smallest(&[1]).unwrap(); } }";

/// Each line that ends with `//` has a forbidden call or loop that `smallest` can reach.
const HIDDEN: &str =
    "macro_rules! wrap { ($($c:tt)*) => { macro_rules! inner { () => { $($c)* } } inner!(); } }
wrap! { fn nested() { [1].sort() } } //
macro_rules! join { ($k:tt, $i:tt) => { fn joined() { $k _ $i 0..1 {} } } } //
join!(for, in);
macro_rules! unwrap { (#[$a:meta] $i:item) => { $i } }
unwrap! { #[cfg(any())] fn unwrapped() { while false {} } } //
macro_rules! unless { ($c:ident $i:item) => { #[cfg(not($c))] $i } }
unless! { clippy fn unseen() { [1].sort() } } //
macro_rules! spy { (miri $i:item) => { fn spied() {} }; ($w:ident $i:item) => { $i } }
spy! { clippy fn spied() { [1].sort() } } //
#[cfg(all(not(target_feature = \"x87\"), target_abi = \"\"))]
fn featured() { loop { break } } //
macro_rules! add_fn { ($($c:tt)*) => { pass!(fn $($c)*); } }
macro_rules! pass { ($($c:tt)*) => { $($c)* } }
add_fn!(assembled() { [1].sort() }); //
struct Made; impl From<u8> for Made { fn from(_: u8) -> Made { loop { break Made } } } //
mod stubs { pub fn shadowed() {} }
#[allow(unused)] use stubs::*;
#[cfg_attr(test, path = \"other.rs\")] mod stub;
mod renamed { pub fn given() { for _ in 0..1 {} } } //
pub fn given() {}
pub use self::real as smallest;
pub fn real(values: &[u8]) -> Option<u8> {
    #[cfg(test)] [1].sort(); //
    nested(); joined(); unwrapped(); unseen(); spied(); featured(); stub::run(); renamed::given();
    assembled(); let _: Made = 1.into();
    values.iter().copied().min()
}";

/// `smallest` uses a type whose conversion has a loop, but converts nothing.
const UNUSED_CONVERSION: &str = "struct List(Option<u8>);
impl FromIterator<u8> for List {
    fn from_iter<I: IntoIterator<Item = u8>>(values: I) -> List { for _ in values {} List(None) }
}
pub fn smallest(values: &[u8]) -> Option<u8> { List(values.iter().copied().min()).0 }";

fn verdict<'g>(graded: &'g Graded, id: &str) -> &'g str {
    graded.checks()[id].0
}

#[test]
#[ignore = "runs the compiler many times"]
fn only_the_compiler_decides_what_is_code() {
    let Some(course) = with_lints(LINTS) else {
        return;
    };
    let reference = format!("{SOLUTION}{UNIT_TEST}");
    course.write("course/reference/lists", &[("src/lib.rs", &reference)]);
    course.write(
        "course/templates/lists",
        &[("src/lib.rs", "pub fn given() {}")],
    );
    let other = "pub fn run() { for _ in 0..1 { \"1\".parse::<u8>().unwrap(); } }";

    let graded = course.submit(&[
        ("src/lib.rs", HIDDEN),
        ("src/stub.rs", "pub fn run() {}"),
        ("src/other.rs", other),
    ]);

    let mut expected = Vec::new();
    for (index, _) in HIDDEN
        .lines()
        .enumerate()
        .filter(|(_, it)| it.ends_with("//"))
    {
        expected.push(format!("lib.rs:{} forbid", index + 1));
    }
    expected.push("other.rs:1 forbid".to_owned());
    assert_eq!(findings(&graded, "lint/all"), expected);
    assert_eq!(findings(&graded, "lint/some"), expected);
    assert_eq!(findings(&graded, "lint/style"), ["other.rs:1 unwrap_used"]);

    // Honest work has conditions, macros and tests too.
    let honest = format!(
        "{SOLUTION}
        macro_rules! unused {{ () => {{ loop {{}} }} }}
        macro_rules! case {{ ($name:ident) => {{ #[test] fn $name() {{ for _ in 0..1 {{ [1].sort() }} }} }} }}
        case!(own);
        #[cfg(not(test))] pub fn log() {{}}
        #[cfg(windows)] pub fn elsewhere() {{ loop {{}} }}
        pub async fn wait() {{ async {{}}.await }}
        #[cfg(test)] mod tests {{ #[test] fn mine() {{ [1].sort(); \"\".parse::<u8>().unwrap(); }} }}"
    );
    let graded = course.submit(&[("src/lib.rs", &honest)]);
    for id in ["lint/all", "lint/some", "lint/style"] {
        assert_eq!(verdict(&graded, id), "passed", "{}", graded.check(id));
    }

    let graded = course.submit(&[("src/lib.rs", UNUSED_CONVERSION)]);
    assert_eq!(findings(&graded, "lint/all"), ["lib.rs:3 forbid"]);
    assert_eq!(verdict(&graded, "lint/some"), "passed");
}

#[test]
fn a_macro_counts_where_only_the_tests_call_it() {
    let Some(course) = with_lints("lint = [{ id = 'own', forbid = ['slice::sort', 'for'] }]")
    else {
        return;
    };
    let library =
        |body| format!("#[macro_export] macro_rules! one {{ () => {{{{\n{body}\n1 }}}} }}");
    let test = "#[test] fn one() { for _ in 0..1 { assert_eq!(lists::one!(), 1) } }";
    let reference = [("src/lib.rs", &*library("")), ("tests/a.rs", test)];
    course.write("course/reference/lists", &reference);

    let graded = course.submit(&[("src/lib.rs", &library("for _ in 0..1 {}\n[1].sort();"))]);

    assert_eq!(
        findings(&graded, "lint/own"),
        ["lib.rs:2 forbid", "lib.rs:3 forbid"]
    );
}

/// In one run, clippy 1.95 reports an item under only the last of its forbidden paths.
#[test]
fn each_lint_finds_an_item_that_another_forbids_under_another_path() {
    let lints = "lint = [
        { id = 'short', forbid = ['std::collections::HashSet'] },
        { id = 'long', forbid = ['std::collections::hash_set::HashSet'] },
        { id = 'lenient', forbid = ['std::collections::HashSet'], may_suppress = true },
    ]";
    let Some(course) = with_lints(lints) else {
        return;
    };
    let library = format!("pub fn take(_: std::collections::HashSet<u8>) {{}}\n{SOLUTION}");

    let graded = course.submit(&[("src/lib.rs", &library)]);

    for id in ["lint/short", "lint/long", "lint/lenient"] {
        assert_eq!(findings(&graded, id), ["lib.rs:1 forbid"], "{id}");
    }
}
