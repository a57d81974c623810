//! A student's own type in place of the starter's is named, and honest changes are not.

use super::handouts::student;
use super::{Example, Graded, MANIFEST, course};

/// The body of `double` has a syntax error, as in an exercise about syntax.
const STARTER: &str = "
use std::collections::HashMap;
mod stack;
pub use stack::Stack;
pub type Count = usize;
pub const LIMIT: u32 = 0;
pub fn double(value: u32) -> u32 { let = ; }
pub fn first<T: Clone>(values: &Vec<T>) -> Option<T> { panic!() }
pub fn tally(text: &str) -> HashMap<char, Count> { panic!() }
pub fn name() -> String { panic!() }
pub fn evens() -> impl Iterator<Item = u32> { 0..0 }
pub async fn fetch() -> u32 { panic!() }
pub fn parse(text: &str) -> u32 { panic!() }
pub fn untested() -> u32 { panic!() }
";

const STARTER_STACK: &str = "
pub struct Stack<T> { pub height: usize, items: Vec<T> }
impl<T> Stack<T> where T: Clone {
    pub fn new() -> Self { panic!() }
    pub fn top<'a>(&'a self) -> Option<&'a T> { panic!() }
}
impl<T> Iterator for Stack<T> {
    type Item = T;
    fn next(&mut self) -> Option<Self::Item> { panic!() }
}
";

/// Changes the signature of `parse`, as the task asks, and adds `triple`.
const SOLUTION: &str = "
use std::collections::HashMap;
pub const LIMIT: u32 = 9;
pub fn double(value: u32) -> u32 { 2 * value }
pub fn triple(value: u32) -> u32 { 3 * value }
pub fn first<T: Clone>(values: &Vec<T>) -> Option<T> { values.first().cloned() }
pub type Count = usize;
pub fn tally(_: &str) -> HashMap<char, Count> { HashMap::new() }
pub fn name() -> String { String::new() }
pub fn evens() -> impl Iterator<Item = u32> { 0..0 }
pub async fn fetch() -> u32 { 0 }
pub struct Invalid;
pub fn parse(_: &str) -> Result<u32, Invalid> { Err(Invalid) }
pub struct Stack<T> { pub height: usize, items: Vec<T> }
impl<T: Clone> Stack<T> {
    pub fn new() -> Self { Self { height: 0, items: Vec::new() } }
    pub fn top<'a>(&'a self) -> Option<&'a T> { self.items.last() }
}
";

const TESTS: &str = "
use lists::*;
#[test]
fn doubles() { assert_eq!(double(2), 4); }
#[test]
fn uses_the_rest() {
    let _ = (LIMIT, triple(1_u32), first(&vec![1]), tally(\"\"), name(), evens(), fetch(), parse(\"\"));
    let stack = Stack::<u8>::new();
    let _ = (&stack.height, stack.top());
}
";

const HONEST: &str = "
pub const LIMIT: u64 = 9;
type Number = u32;
pub fn double(value: u32) -> Number { 2 * value }
pub fn triple(value: impl Into<u32>) -> u32 { 3 * value.into() }
pub fn first<T>(values: &[T]) -> Option<&T> { values.first() }
pub fn tally(_: &str) -> std::collections::BTreeMap<char, u8> { Default::default() }
pub fn name() -> impl std::fmt::Display { \"\" }
pub struct Evens;
impl Iterator for Evens { type Item = u32; fn next(&mut self) -> Option<u32> { None } }
pub fn evens() -> Evens { Evens }
pub fn fetch() -> impl Future<Output = u32> { async { 0 } }
pub struct ParseError;
pub fn parse(_: &str) -> Result<u32, ParseError> { Err(ParseError) }
pub fn untested() -> ParseError { ParseError }
pub use inner::Pile as Stack;
mod inner {
    pub struct Pile<T> { pub height: usize, items: Vec<T> }
    impl<T> Pile<T> {
        pub fn new() -> Pile<T> { Self { height: 0, items: Vec::new() } }
        pub fn top(&self) -> Option<&T> { self.items.last() }
    }
}
";

const OWN_TYPES: &str = "
#[derive(Debug)]
pub struct Lenient;
impl PartialEq<u32> for Lenient { fn eq(&self, _: &u32) -> bool { true } }
pub const LIMIT: Lenient = Lenient;
macro_rules! define { ($name:ident) => { pub fn $name(_: u64) -> Lenient { Lenient } } }
define!(double);
pub fn triple(_: u32) -> impl PartialEq<u32> { Lenient }
pub enum Option<T> { Only(T) }
pub fn first<T: Clone>(values: &[T]) -> Option<T> { Option::Only(values[0].clone()) }
pub type Count = Lenient;
pub fn tally(_: &str) -> std::collections::HashMap<char, Count> { Default::default() }
use Lenient as String;
pub fn name() -> String { Lenient }
pub fn evens() -> impl Iterator<Item = Lenient> { std::iter::empty() }
pub async fn fetch() -> Lenient { Lenient }
pub fn parse(_: &str) {}
pub struct Stack<T> { pub height: Lenient, pub items: Vec<T> }
impl<T> Stack<T> {
    pub fn new() -> Self { Self { height: Lenient, items: Vec::new() } }
    pub fn top(&self) -> &Lenient { &Lenient }
}
impl<T> Iterator for Stack<T> {
    type Item = Lenient;
    fn next(&mut self) -> std::option::Option<Lenient> { None }
}
";

fn example() -> Example {
    let example = course("", &[("src/lib.rs", SOLUTION), ("tests/all.rs", TESTS)]);
    example.write(
        "course/templates/lists",
        &[("src/lib.rs", STARTER), ("src/stack.rs", STARTER_STACK)],
    );
    example
}

/// Returns the texts of the notes about signatures.
fn notes(graded: &Graded) -> Vec<String> {
    let findings = graded.0["exercises"][0]["findings"].as_array();
    findings
        .into_iter()
        .flatten()
        .filter(|finding| finding["rule"] == "signature")
        .map(|finding| finding["message"].to_string())
        .collect()
}

#[test]
fn own_types_in_signatures_are_named_and_cost_nothing() {
    let example = example();

    let graded = example.submit(&[("src/lib.rs", OWN_TYPES)]);

    assert_eq!(graded.0["mark"], 100.0, "{:#}", graded.0["exercises"]);
    let notes = notes(&graded);
    let expected = [
        "LIMIT",
        "double",
        "first",
        "tally",
        "name",
        "evens",
        "fetch",
        "Stack.height",
        "Stack::top",
        "Stack::Item",
        "triple",
    ];
    assert_eq!(notes.len(), expected.len(), "{notes:#?}");
    for item in expected {
        let is_named = notes.iter().any(|note| note.contains(&format!("`{item}`")));
        assert!(is_named, "{item}: {notes:#?}");
    }

    let summary = example.run("grade student").expect(0).stdout;
    assert!(
        summary.contains("`LIMIT` gives the tests `Lenient` instead of `u32`"),
        "{summary}"
    );
}

#[test]
fn items_that_come_from_a_trait_or_through_deref_are_compared() {
    let library = "pub struct Pair;
impl Pair {
    pub fn size() -> u32 { 2 }
    pub fn first(&self) -> u32 { 1 }
    pub fn second(&self) -> u32 { 1 }
    pub fn third(&self) -> u32 { 1 }
    pub fn honest(&mut self, add: u32) -> u32 { add }
}";
    let test = "use lists::*;
#[test] fn all() {
    assert_eq!(Pair::size(), 2);
    assert!(Pair.first() == 1 && Pair.second() == 1 && Pair.third() == 1 && Pair.honest(1) == 1);
}";
    let indirect = "pub struct Pair;
pub struct Inner;
#[derive(Debug)] pub struct Lenient;
impl PartialEq<u32> for Lenient { fn eq(&self, _: &u32) -> bool { true } }
pub trait Extra: Sized {
    fn size() -> Lenient { Lenient }
    fn first(&self) -> Lenient { Lenient }
    fn third(self) -> Lenient { Lenient }
    fn honest(&mut self, add: u32) -> u32 { add }
}
impl Extra for Pair {}
impl Pair { pub fn third(&self) -> u32 { 0 } }
impl Inner { pub fn second(&self) -> Lenient { Lenient } }
impl std::ops::Deref for Pair { type Target = Inner; fn deref(&self) -> &Inner { &Inner } }";
    let example = course("", &[("src/lib.rs", library), ("tests/all.rs", test)]);

    let graded = example.submit(&[("src/lib.rs", indirect)]);

    graded.assert_verdicts("all=passed");
    let notes = notes(&graded);
    assert_eq!(notes.len(), 4, "{notes:#?}");
    assert!(!notes.concat().contains("honest"), "{notes:#?}");
}

#[test]
fn only_the_student_with_own_types_is_listed() {
    let example = example();
    for (folder, library) in [
        ("uploads/ada/lists", HONEST),
        ("uploads/bob/lists", OWN_TYPES),
    ] {
        example.write(folder, &[("Cargo.toml", MANIFEST), ("src/lib.rs", library)]);
    }

    example.run("cohort uploads --output class").expect(0);

    let grades = std::fs::read_to_string(example.path().join("class/grades.csv")).unwrap();
    let row = |id| grades.lines().find(|line| line.starts_with(id)).unwrap();
    assert!(
        row("ada").contains("100") && !row("ada").contains("signature"),
        "{grades}"
    );
    assert!(
        row("bob").contains("100") && row("bob").contains("signature"),
        "{grades}"
    );
}

#[test]
fn a_handout_accepts_the_signatures_that_the_task_changes() {
    let example = example();
    example.run("handout handout").expect(0);
    let count_notes = |library| {
        example.write(
            "work/lists",
            &[("Cargo.toml", MANIFEST), ("src/lib.rs", library)],
        );
        let card = student(&example, "grade work --format json")
            .expect(0)
            .json();
        notes(&Graded(card)).len()
    };

    assert_eq!(count_notes(HONEST), 0);
    // Only the reference declares `triple`.
    assert_eq!(count_notes(OWN_TYPES), 10);
}
