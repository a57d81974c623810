//! Tests of which functions are the student's work, and of the bodies that are proposed for them.

use super::*;

fn functions(reference: &str, starter: &str) -> Vec<Function> {
    let sources = |text: &str| Sources {
        files: [("src/lib.rs".to_owned(), text.to_owned())].into(),
        ..Sources::default()
    };
    find(
        &sources(reference),
        &sources(starter),
        &["src/lib.rs"],
        true,
    )
}

fn names(reference: &str, starter: &str) -> Vec<String> {
    let functions = functions(reference, starter).into_iter();
    functions.map(|function| function.name).collect()
}

#[test]
fn only_functions_that_the_starter_gives_complete_are_not_the_students_work() {
    let reference = "
        pub fn given() -> u8 { 1 /* one */ }
        pub fn placeholder() -> u8 { 2 }
        pub fn wrong() -> u8 { 3 }
        impl From<u8> for Id { fn from(_: u8) -> Id { Id } }
        trait Shape { fn area(&self); fn twice(&self) { self.area() } }
        mod inner { fn missing() {
            fn nested() { 4; } } }
        #[cfg(test)] mod tests { fn helper() {} }
        #[test] fn test() {}";
    let starter =
        "fn given() -> u8 {\n 1\n } fn placeholder() -> u8 { loop {} } fn wrong() -> u8 { 0 }";

    assert_eq!(
        names(reference, starter),
        [
            "placeholder",
            "wrong",
            "<Id as From<u8>>::from",
            "Shape::twice",
            "missing",
            "missing::nested"
        ]
    );
}

#[test]
fn a_starter_with_a_syntax_error_still_gives_functions() {
    let reference = "fn given() -> u8 { 1 } fn add(a: u8) -> u8 { a + 1 }";
    let starter = "fn given() -> u8 { 1 } fn add(a) -> u8 { a + 1 }";

    assert_eq!(names(reference, starter), ["add"]);
}

#[test]
fn a_starter_with_unbalanced_brackets_still_gives_functions() {
    let reference = "fn given() -> u8 { 1 } fn add(a: u8) -> u8 { (a + 1) }";
    let starter = "fn given() -> u8 { 1 } fn add(a: u8) -> u8 { (a + 1 }";

    assert_eq!(names(reference, starter), ["add"]);
}

#[test]
fn bodies_follow_from_the_return_type() {
    let types = "enum Sign { Plus, Minus(u8) } struct Bag<T> { items: Vec<T> } type Id = u32;
        type Res<T> = Result<T, String>; type Link<T> = Option<Box<T>>;";
    for (function, expected) in [
        ("fn f(v: &mut [u8])", "{}"),
        ("fn f() -> i8", "{ -1 }"),
        ("fn f() -> Id", "{ 1 }"),
        ("fn f(text: &str) -> String", "{ text.to_string() }"),
        ("fn f(v: &[u8]) -> Option<Vec<u8>>", "{ Some(v.to_vec()) }"),
        ("fn f<T>(a: T, b: T) -> T", "{ b }"),
        ("fn f() -> (bool, &'static str)", r#"{ (true, "") }"#),
        ("fn f() -> Result<u8, Sign>", "{ Err(Sign::Minus(0)) }"),
        ("fn f() -> fmt::Result", "{ Ok(()) }"),
        ("fn f() -> Res<u8>", "{ Err(String::new()) }"),
        ("fn f() -> Link<u8>", "{ None }"),
        ("fn f(text: &str) -> Cow<'_, str>", "{ text.into() }"),
        (
            "fn f() -> Result<(), Box<dyn Error>>",
            r#"{ Err("".into()) }"#,
        ),
        (
            "fn f() -> Arc<Bag<u8>>",
            "{ Arc::new(Bag { items: Vec::new() }) }",
        ),
        ("fn f() -> &u8", "{ Box::leak(Box::new(0)) }"),
        (
            "fn f() -> impl Iterator<Item = u8>",
            "{ std::iter::once(1) }",
        ),
        ("fn f() -> impl Fn(u8) -> bool", "{ |_| true }"),
        ("fn main()", "{ std::process::exit(1) }"),
    ] {
        let found = functions(&format!("{types} {function} {{ work() }}"), "");

        let bodies = &found[0].bodies;
        assert!(
            bodies.contains(&expected.to_owned()),
            "{function}: {bodies:?}"
        );
    }
}

#[test]
fn methods_get_their_receiver_and_associated_types_but_no_recursion() {
    let reference = "struct A;
        impl A { fn with(&mut self) -> &mut Self { work() } }
        impl Iterator for A { type Item = bool; fn next(&mut self) -> Option<Self::Item> { work() } }
        impl Default for A { fn default() -> Self { work() } }";

    let found = functions(reference, "");

    assert!(found[0].bodies.contains(&"{ self }".to_owned()));
    assert!(found[1].bodies.contains(&"{ Some(true) }".to_owned()));
    assert_eq!(found[2].bodies, ["{ A }", "{ panic!() }"]);
}

#[test]
fn a_constructor_is_lazy_only_if_it_drops_an_argument() {
    let reference = "struct A<T> { inner: T, count: u8 } struct B { count: u8 }
        impl<T> A<T> { fn new(inner: T) -> Self { work() } }
        impl B { fn new(count: u8) -> Self { work() } }";

    let found = functions(reference, "");

    assert_eq!(found[0].bodies[0], "{ A { inner: inner, count: 0 } }");
    assert!(found[0].is_solved_by(0));
    assert!(!found[1].is_solved_by(0));
}

#[test]
fn a_constructor_is_lazy_if_it_drops_a_starting_value() {
    let reference = "struct Game { lives: u8 } struct Log { lines: Vec<u8> }
        impl Game { fn new() -> Self { Self { lives: 3 } } }
        impl Log { fn new() -> Self { Self { lines: Vec::new() } } }";

    let found = functions(reference, "");

    assert!(!found[0].is_solved_by(0));
    assert!(found[1].is_solved_by(0));
}

#[test]
fn an_empty_value_is_right_if_the_reference_returns_one() {
    let reference = "fn empty() -> Vec<u8> { vec![] }
        fn zeros() -> Vec<u8> { vec![0; 4] }";

    let found = functions(reference, "");

    assert_eq!(found[0].bodies[0], "{ Vec::new() }");
    assert!(found[0].is_solved_by(0));
    assert!(!found[1].is_solved_by(0));
}
