//! Tests of `partial`.

use super::*;
use crate::diagnostics::{Level, Span};
use moulinette_model::testing::case_count;
use proptest::prelude::*;

mod compiled;
mod fixture;
mod programs;

/// An error at some bytes of `driver.rs`.
fn error(code: &str, text: &str, bytes: Range<usize>) -> Message {
    let span = Span {
        file: "runner/driver.rs".to_owned(),
        bytes,
        line: 1,
        column: 1,
        primary: true,
        code: String::new(),
        label: String::new(),
        expanded_at: vec![],
    };
    Message {
        level: Level::Error,
        code: code.to_owned(),
        text: text.to_owned(),
        rendered: String::new(),
        spans: vec![span],
        related: vec![],
        help: vec![],
        notes: vec![],
        suggestions: Vec::new(),
    }
}

/// An error at the first occurrence of `needle`.
fn error_at(editor: &Editor, needle: &str, code: &str) -> Message {
    let start = editor
        .text()
        .find(needle)
        .expect("the needle is in the text");
    error(code, "no `x` here", start..start + needle.len())
}

fn editor(text: &str) -> Editor {
    editor_of("driver.rs", text, Role::Driver)
}

fn editor_of(file: &str, text: &str, role: Role) -> Editor {
    let sources = Editable {
        root: std::path::Path::new(""),
        folder: "runner",
        files: &[],
        entry: None,
        stub_function: "runner::unavailable",
        role,
    };
    Editor::new(&sources, file, text, Module::new())
}

#[track_caller]
fn assert_contains(editor: &Editor, expected: &str) {
    assert!(editor.text().contains(expected), "{}", editor.text());
}

impl Editor {
    /// Returns the first reason for each disabled part, by name.
    fn lost(&self) -> BTreeMap<String, Loss> {
        let lost = self.lost.iter().rev();
        lost.map(|part| (part.name.clone(), part.loss.clone()))
            .collect()
    }
}

#[test]
fn a_body_is_replaced_and_lines_stay() {
    let mut editor = editor("fn a() -> u8 {\n    x\n}\nfn b() {}\n");
    let error = error_at(&editor, "x", "E0425");

    assert_eq!(editor.apply(&[error]), Progress::Edited);
    assert_eq!(
        editor.text(),
        "fn a() -> u8 { runner::unavailable(\"no `x` here [E0425]\") \n\n}\nfn b() {}\n"
    );
    assert_eq!(editor.lost().keys().collect::<Vec<_>>(), ["a"]);
}

#[test]
fn an_empty_initializer_of_a_missing_field_is_omitted() {
    let text = "fn a() -> S {\n    S { n: 1, x: None, y: false }\n}\nfn b() -> S {\n    S { x: Some(1), n: 2 }\n}\n";
    let mut editor = editor(text);
    let errors = ["x: None", "y: false", "x: Some"].map(|needle| {
        let start = editor
            .text()
            .find(needle)
            .expect("the needle is in the text");
        error(
            "E0560",
            "struct `S` has no field named `x`",
            start..start + 1,
        )
    });

    assert_eq!(editor.apply(&errors), Progress::Edited);

    let left = "fn a() -> S {\n    S { n: 1,                   }\n}\n";
    assert!(editor.text().starts_with(left), "{}", editor.text());
    assert_eq!(editor.lost().keys().collect::<Vec<_>>(), ["b"]);
}

#[test]
fn imported_names_are_removed_separately() {
    for (lost, left) in [
        ("B", "use x::{A,   c::{D, E as F}};\n"),
        ("D", "use x::{A, B, c::{   E as F}};\n"),
        ("E as F", "use x::{A, B, c::{D,       }};\n"),
        ("c", "use x::{A, B,               };\n"),
        ("x", "                            \n"),
    ] {
        let mut editor = editor("use x::{A, B, c::{D, E as F}};\n");
        let error = error_at(&editor, lost, "E0432");
        assert_eq!(editor.apply(&[error]), Progress::Edited);
        let squeezed = |text: &str| text.split_whitespace().collect::<String>();
        assert_eq!(squeezed(editor.text()), squeezed(left), "{lost}");
    }
}

#[test]
fn users_of_a_missing_type_are_disabled_in_the_same_round() {
    let mut editor = editor(
        "use x::{A, b};\npub struct Driver { a: Vec<A>, n: u8 }\nfn helper(a: A) {}\nfn user() { matches!(1, A::One); }\nfn other() { y.A; m::A; b() }\n",
    );
    let a = error_at(&editor, "A", "E0432");
    let b = error_at(&editor, "b}", "E0432");

    assert_eq!(editor.apply(&[a, b]), Progress::Edited);
    assert_eq!(
        editor.lost().keys().collect::<Vec<_>>(),
        ["Driver::a", "helper", "user"]
    );
    assert_contains(&editor, "Driver { a: (), n: u8 }");
    assert_contains(&editor, "fn other() { y.A; m::A; b() }");

    // Uses of a lowercase name fail in the next round and inherit the original message.
    let later = error_at(&editor, "b() }", "E0425");
    assert_eq!(editor.apply(&[later]), Progress::Edited);
    assert_eq!(editor.lost()["other"].message, "unresolved import `x::b`");
}

#[test]
fn the_driver_and_its_protocol_impl_are_kept() {
    let text = "use ex00_protocol::Steps;\n#[derive(Default)]\npub struct Driver { a: A, b: B }\nimpl Steps for Driver { fn s(&mut self) { 1 } }\n";
    let mut editor = editor(text);
    let derive = error_at(&editor, "Default", "E0277");

    assert_eq!(editor.apply(&[derive]), Progress::Edited);
    assert_contains(&editor, "Driver { a: (), b: () }");

    for needle in ["Default", "Steps for"] {
        let stuck = error_at(&editor, needle, "E0277");
        assert_eq!(
            editor.apply(std::slice::from_ref(&stuck)),
            Progress::Stuck(vec![stuck])
        );
    }
    let signature = error_at(&editor, "&mut self", "E0053");
    assert_eq!(
        editor.apply(std::slice::from_ref(&signature)),
        Progress::Edited
    );
    assert_eq!(
        editor.lost().keys().collect::<Vec<_>>(),
        ["Driver::a", "Driver::b", "Steps::s"]
    );

    let signature = error_at(&editor, "&mut self", "E0053");
    assert_eq!(
        editor.apply(std::slice::from_ref(&signature)),
        Progress::Stuck(vec![signature])
    );
}

#[test]
fn a_disabled_field_keeps_its_raw_name() {
    let text = "use x::A;\npub struct Driver { r#type: A }\n\
        impl Default for Driver {\nfn default() -> Self {\nSelf { r#type: A::new() }\n}\n}\n";
    let mut editor = editor(text);
    let missing = error_at(&editor, "A;", "E0432");

    assert_eq!(editor.apply(&[missing]), Progress::Edited);
    assert_contains(&editor, "Driver { r#type: () }");
    assert_contains(&editor, "Self { r#type: () }");
}

#[test]
fn a_driver_with_a_disabled_field_is_constructible() {
    let text = "use x::{A, B};\npub struct Driver { a: A, b: u8, c: u8 }\nimpl Default for Driver {\nfn default() -> Self {\nlet c = 1;\nSelf { a: A::new(), b: B\n::new(), c }\n}\n}\n";
    let mut editor = editor(text);
    let missing = ["A, B", "B}"].map(|at| error_at(&editor, at, "E0432"));

    assert_eq!(editor.apply(&missing), Progress::Edited);
    assert_contains(&editor, "Driver { a: (), b: (), c: u8 }");
    assert_contains(&editor, "Self { a: (), b: ()\n, c }");

    let at = editor.text().find("c }\n").unwrap();
    let value = error("E0308", "mismatched types", at..at + 1);
    assert_eq!(editor.apply(&[value]), Progress::Edited);
    assert_contains(&editor, "Self { a: (), b: ()\n, c: () }");

    let before = error_at(&editor, "let c", "E0308");
    assert_eq!(editor.apply(&[before]), Progress::Edited);
    assert_contains(&editor, "fn default() -> Self { runner::unavailable(");
}

#[test]
fn a_message_that_names_nothing_shows_the_line() {
    let mut editor = editor("fn a() -> u8 {\n    clock.get(1)\n}\n");
    let start = editor.text().find("clock").expect("it is in the text");
    let mismatch = error("E0308", "mismatched types", start..start + 5);

    assert_eq!(editor.apply(&[mismatch]), Progress::Edited);
    assert_eq!(
        editor.lost()["a"].message,
        "mismatched types, in `clock.get(1)`"
    );
}

#[test]
fn a_derive_takes_out_the_field_that_it_mentions() {
    let mut editor = editor("#[derive(Clone, Copy)]\nstruct Pair { a: A, b: B }\n");
    let mut message = error_at(&editor, "Copy", "E0204");
    let mut field = error_at(&editor, "b: B", "").spans.remove(0);
    field.primary = false;
    message.spans.push(field);

    assert_eq!(editor.apply(&[message]), Progress::Edited);
    assert_eq!(
        editor.text(),
        "#[derive(Clone, Copy)]\nstruct Pair { a: A, b: () }\n"
    );
}

#[test]
fn functions_that_are_called_by_name_stay() {
    let mut editor = editor(
        "runner::workloads! { a }\nfn a(size: Gone) {}\npub fn b() -> Gone {}\nfn c() -> Gone {}\npub(super) fn d() -> Gone {}\n",
    );
    let errors: Vec<_> = ["size: Gone", "b() -> Gone", "c() -> Gone", "d() -> Gone"]
        .map(|at| error_at(&editor, at, "E0412"))
        .into();

    assert_eq!(editor.apply(&errors), Progress::Edited);
    assert_contains(&editor, "fn a(size: Gone) { runner::unavailable(");
    assert_contains(&editor, "fn b() -> Gone { runner::unavailable(");
    assert!(!editor.text().contains("fn c") && !editor.text().contains("fn d"));
}

#[test]
fn an_opaque_return_type_is_stubbed_or_removed() {
    let mut editor = editor(
        "fn a() -> impl Future<Output = u8> { gone1 }\nfn b() -> Option<impl Iterator> { gone2 }\n",
    );
    let errors: Vec<_> = ["gone1", "gone2"]
        .map(|at| error_at(&editor, at, "E0425"))
        .into();

    assert_eq!(editor.apply(&errors), Progress::Edited);
    assert!(
        editor
            .text()
            .starts_with("fn a() -> impl Future<Output = u8> { async move { runner::unavailable(")
    );
    assert!(!editor.text().contains("fn b"));
}

#[test]
fn an_import_of_ours_is_not_the_submissions_fault() {
    for text in [
        "use ex00_protocol::{Steps};\n",
        "use std::Steps;\n",
        "use runner::{a::{Steps}, b};\n",
    ] {
        let mut editor = editor(text);
        let broken = error_at(&editor, "Steps", "E0432");
        assert_eq!(
            editor.apply(std::slice::from_ref(&broken)),
            Progress::Stuck(vec![broken])
        );
    }
}

#[test]
fn errors_in_other_files_are_ignored() {
    let mut editor = editor("fn a() {}\n");
    let mut elsewhere = error("E0425", "no", 0..2);
    elsewhere.spans[0].file = "runner/main.rs".to_owned();

    assert_eq!(editor.apply(&[elsewhere.clone()]), Progress::Nothing);

    elsewhere.spans[0].file = "other_driver.rs".to_owned();
    assert_eq!(editor.apply(&[elsewhere]), Progress::Nothing);
    assert_eq!(
        editor.apply(&[error("E0425", "no", 0..1000)]),
        Progress::Nothing
    );
}

#[test]
fn a_message_about_another_source_may_mention_this_one() {
    let mut editor = editor("fn read() {}\n");
    let mut message = error("E0425", "cannot find function `read`", 0..7);
    message.related = std::mem::take(&mut message.spans);
    for (file, progress) in [
        ("runner/spec.rs", Progress::Nothing),
        ("runner/main.rs", Progress::Nothing),
        ("runner/driver/keys.rs", Progress::Nothing),
        ("src/lib.rs", Progress::Edited),
    ] {
        let mut primary = message.related[0].clone();
        primary.file = file.to_owned();
        message.spans = vec![primary];
        assert_eq!(
            editor.apply(std::slice::from_ref(&message)),
            progress,
            "{file}"
        );
    }
    let mut keys = editor_of("driver/keys.rs", "fn read() {}\n", Role::Driver);
    message.related[0].file = "runner/driver/keys.rs".to_owned();
    message.spans[0].file = "runner/driver.rs".to_owned();

    assert_eq!(
        keys.apply(std::slice::from_ref(&message)),
        Progress::Nothing
    );
}

#[test]
fn reasons_carry_over_between_modules() {
    let mut driver = editor("use x::Clock;\nfn helper(clock: Clock) {}\n");
    let missing = error_at(&driver, "Clock;", "E0432");

    assert_eq!(driver.apply(&[missing]), Progress::Edited);

    let mut keys = editor_of(
        "driver/keys.rs",
        "use super::helper;\nfn read() { helper() }\n",
        Role::Driver,
    );
    keys.learn(&driver.causes);
    for (needle, code, text) in [
        ("helper;", "E0432", "unresolved import `super::helper`"),
        (
            "helper()",
            "E0425",
            "cannot find function `helper` in this scope",
        ),
    ] {
        let mut later = error_at(&keys, needle, code);
        later.text = text.to_owned();
        later.spans[0].file = "runner/driver/keys.rs".to_owned();
        assert_eq!(keys.apply(&[later]), Progress::Edited);
    }
    assert_eq!(keys.lost()["read"].message, "unresolved import `x::Clock`");
}

#[test]
fn a_message_cannot_break_out_of_its_string() {
    let mut editor = editor("fn a() { x }\n");
    let nasty = error("E0", "\") } fn evil() { (\"\n\u{202e}\\", 9..10);

    assert_eq!(editor.apply(&[nasty]), Progress::Edited);
    assert_eq!(editor.text().matches('\n').count(), 1);
    assert!(!editor.text().contains('\u{202e}'));

    let file: syn::File = syn::parse_str(editor.text()).unwrap();
    assert_eq!(file.items.len(), 1);
}

/// Generates errors at arbitrary offsets, with each specially handled code.
fn errors() -> impl Strategy<Value = Vec<Message>> {
    let code = prop::sample::select(vec!["E0432", "E0407", "E0599", "E0277", ""]);
    let error = (code, 0..4000_usize, 0..200_usize)
        .prop_map(|(code, start, len)| error(code, "a `Counter` is wrong", start..start + len));
    prop::collection::vec(error, 1..6)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: case_count(64), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn edits_keep_lines_parse_and_terminate(rounds in prop::collection::vec(errors(), 1..6), spec in any::<bool>()) {
        let (text, role) = if spec { (programs::MACROS, Role::Tests) } else { (fixture::DRIVER, Role::Driver) };
        let mut editor = editor_of("driver.rs", text, role);
        editor.macros = editor.outline().unwrap().macros;
        for errors in &rounds {
            let before = editor.text().to_owned();
            let progress = editor.apply(errors);
            prop_assert_eq!(progress == Progress::Edited, editor.text() != before);
            prop_assert_eq!(editor.text().matches('\n').count(), text.matches('\n').count());
            prop_assert!(syn::parse_str::<syn::File>(editor.text()).is_ok());
        }
        let mut rounds = 0;
        while editor.take_out_everything(&[error("E0599", "no", 700..701)]) == Progress::Edited {
            rounds += 1;
            prop_assert!(rounds < 100, "{}", editor.text());
        }
        prop_assert!(syn::parse_str::<syn::File>(editor.text()).is_ok());
    }
}
