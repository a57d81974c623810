//! Students pay only for their own code, unless a lint includes the starter's.

use super::{SOLUTION, findings, with_lints};
use crate::courses::MANIFEST;

const LINTS: &str = "lint = [
    { id = 'own', clippy = ['needless_return', 'len_zero'] },
    { id = 'sort', forbid = ['slice::sort'] },
    { id = 'rewrite', forbid = ['for'], include_starter = true },
]";

const OLD_STARTER: &str = "pub fn given() -> u8 { for _ in 0..1 {} return 1; }
#[allow(clippy::disallowed_methods)]
pub fn may_sort() { panic!() }
";

#[test]
fn a_published_starter_and_its_allowances_stay_free() {
    let Some(course) = with_lints(LINTS) else {
        return;
    };
    let allowing = format!("{MANIFEST}[lints.clippy]\nlen_zero = 'allow'\n");
    let starter = |library, manifest| {
        let files = [("src/lib.rs", library), ("Cargo.toml", manifest)];
        course.write("course/templates/lists", &files);
    };
    starter(OLD_STARTER, allowing.as_str());
    course.run("init work").expect(0);
    let published = std::fs::read_to_string(course.path().join("work/lists/Cargo.toml")).unwrap();
    assert!(published.contains("len_zero = 'allow'"), "{published}");
    starter("pub fn given() -> u8 { 1 }", MANIFEST);

    let own = "pub fn own(a: &mut [u8]) -> bool { a.sort(); return a.len() == 0; }\n";
    let library = OLD_STARTER.replace("panic!()", "[1].sort()") + own + SOLUTION;
    let graded = course.submit(&[("src/lib.rs", &library)]);

    assert_eq!(findings(&graded, "lint/own"), ["lib.rs:4 needless_return"]);
    assert_eq!(findings(&graded, "lint/sort"), ["lib.rs:4 forbid"]);
    assert_eq!(findings(&graded, "lint/rewrite"), ["lib.rs:1 forbid"]);
}
