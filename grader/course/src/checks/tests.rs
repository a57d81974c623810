//! Expansions of small files. The end-to-end tests compile and run them.

use std::borrow::Cow;

use super::*;

const STARTER: &str = "pub enum Error { Empty, Full(usize) }
pub struct Opaque(u8);
pub enum Tree { Leaf, Node(Box<Tree>) }";

fn expand_text(text: &str) -> Result<Expansion, Mistake> {
    let starter = Cow::Borrowed(STARTER.as_bytes());
    let files = Tree::from([("templates/lab/src/lib.rs".to_owned(), starter)]);
    Expansion::new(&files, &"lab".parse().unwrap(), text)
}

fn file<'a>(expansion: &'a Expansion, name: &str) -> &'a Code {
    let mut files = expansion.files.iter();
    &files.find(|(own, _)| *own == name).unwrap().1
}

#[test]
fn generators_and_acceptance_functions_stay_in_the_judge() {
    let text = "use proptest::char::range;
        const OFFSET: u8 = 1;
        fn shifted(n: u8) -> u8 { n + OFFSET }
        fn values() -> impl Strategy<Value = u8> { 17..42_u8 }
        fn is_right(n: u8, result: u8) -> bool { result == shifted(n) * 77 }

        /// R1: it is right.
        #[check(values = values(), accept = is_right)]
        fn doubles(values: u8) -> u8 { lab::is_right(shifted(values)).values() }

        /// R1: it is quick.
        #[budget(time, size = 9)]
        fn quick(size: usize) -> u8 { lab::double(size) }";
    let expansion = expand_text(text).unwrap();

    for private in ["17..42", "* 77", "proptest"] {
        for (name, code) in &expansion.files {
            let is_judge = *name == "judge.rs";
            assert_eq!(
                code.text.contains(private),
                is_judge,
                "`{private}` in {name}"
            );
        }
    }
    assert!(file(&expansion, "driver.rs").text.contains("const OFFSET"));
    assert!(
        !file(&expansion, "workload.rs")
            .text
            .contains("const OFFSET")
    );
}

#[test]
fn beside_a_hand_written_judge_the_generated_files_are_modules() {
    let id = "lab".parse().unwrap();
    let text =
        "/// R1: it doubles.\n#[check(n = 0..9)]\nfn doubles(n: u8) -> u8 { lab::double(n) }";
    let names_with_judge = |judge: &str| {
        let judge = Cow::Owned(judge.as_bytes().to_vec());
        let files = Tree::from([("exercises/lab/judge.rs".to_owned(), judge)]);
        let expansion = Expansion::new(&files, &id, text).unwrap();
        Vec::from_iter(expansion.files.into_iter().map(|(name, _)| name))
    };
    let alone = expand_text(text).unwrap();

    assert_eq!(names_with_judge(&file(&alone, "judge.rs").text), ROOT_FILES);
    assert_eq!(
        names_with_judge("// By hand."),
        Placement::BesideJudge.files()
    );
}

#[test]
fn generated_code_maps_back_to_its_origin() {
    let text = "/// R1: é.\n#[check(n = 0..9)]\nfn f<'a>(n: &'a u8) -> &'a u8 { lab::wrong(n) }";
    let expansion = expand_text(text).unwrap();

    for (name, part) in [("driver.rs", "wrong"), ("judge.rs", "0..9")] {
        let code = file(&expansion, name);
        let start = code.text.find(part).unwrap();
        let (place, _) = code.origin(&(start..start + part.len())).unwrap();
        assert_eq!(&text[place], part);
    }
}

#[test]
fn mistake_is_reported_at_its_place() {
    let stack = "#[operations] impl Opaque { fn pop(&mut self); }";
    let with_stack = |check: &str| format!("{check} {stack}");

    let mistakes: [(&str, &str, &str); 16] = [
        (
            "#[check(n = option::of(0..9))] fn f(n: Option<&mut u8>) {}",
            "Option<&mut u8>",
            "cannot be compared",
        ),
        ("#[check] fn f(n: u8) {}", "n", "has no generator"),
        (
            "#[check(case = 3)] fn f() {}",
            "case",
            "neither an argument nor an option",
        ),
        ("#[check(cases = 0)] fn f() {}", "0", "invalid number"),
        ("#[check] fn f() -> Opaque {}", "Opaque", "private fields"),
        (
            "#[check] fn f() -> Vec<Tree> {}",
            "Vec<Tree>",
            "contains itself",
        ),
        (
            "#[check(errors = variant)] fn f() -> Result<u8, String> {}",
            "Result<u8, String>",
            "no variant",
        ),
        ("fn f() {}", "f", "would not run"),
        (
            "#[check] fn f() {}\n/// R1: too.\n#[check] fn f() {}",
            "f",
            "is taken",
        ),
        (
            "#[check(accept = g)] fn f() { g(()); } fn g(_: ()) {}",
            "g",
            "students would get",
        ),
        (&with_stack("#[check] fn f() {}"), "pop", "no check calls"),
        (
            &with_stack("#[check(operations = [top])] fn f() -> Opaque {}"),
            "top",
            "unknown operation",
        ),
        (
            &with_stack("#[check(length = 50)] fn f() -> Opaque {}"),
            "length",
            "neither an argument nor an option",
        ),
        (
            "#[budget(size = 9)] fn f() -> u8 {}",
            "#[budget(size = 9)]",
            "needs one kind",
        ),
        (
            "#[budget(time = 2, size = 9)] fn f() -> u8 {}",
            "2",
            "belongs in the rubric",
        ),
        (
            "#[budget(time, size = 9)] fn f(n: u8) -> u8 {}",
            "n",
            "has no value",
        ),
    ];
    for (items, place, message) in mistakes {
        let text = format!("/// R1: it is right.\n{items}");
        let mistake = expand_text(&text).unwrap_err();
        assert!(mistake.message.contains(message), "{mistake:?}");
        assert_eq!(&text[mistake.place], place);
    }
}

#[test]
fn tolerance_needs_floats_to_compare() {
    let expand_check = |options: &str, result: &str| {
        expand_text(&format!(
            "/// R1: it is near.\n#[check(n = 0..9, {options})] fn f(n: u8) -> {result} {{ lab::f(n) }}"
        ))
    };

    let expansion = expand_check("tolerance.relative = 0.5", "Vec<f32>").unwrap();
    let judge = &file(&expansion, "judge.rs").text;
    assert!(judge.contains("with_tolerance(0.0, 0.5,"), "{judge}");

    for (options, result, expected) in [
        ("tolerance = 0.5", "u8", "no effect"),
        ("tolerance = 0.5, accept = g", "f64", "no effect"),
        ("tolerance = -1", "f64", "invalid number"),
        ("tolerance.abs = 1", "f64", "unknown"),
        (
            "tolerance = 1, tolerance.absolute = 2",
            "f64",
            "set already",
        ),
    ] {
        let message = expand_check(options, result).unwrap_err().message;
        assert!(message.contains(expected), "{options}: {message}");
    }
}
