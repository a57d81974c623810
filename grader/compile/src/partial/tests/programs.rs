//! Builds and runs ordinary test programs against a library that lacks some items.
//!
//! In each program, the tests named `lost*` must be disabled, and all others must pass.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use crate::diagnostics;
use crate::partial::{Editable, Editors, Losses, Role};

/// The submission. Everything else that the tests name is missing.
const LIBRARY: &str = "
pub fn unavailable(reason: &str) -> ! { eprint!(\"{reason}\"); std::process::exit(7) }
pub fn double(x: i32) -> i32 { 2 * x }
#[derive(Default)] pub struct Stack { pub size: u8 }
impl Stack { pub fn len(&self) -> u8 { self.size } }
#[derive(Default)] pub struct Queue;
impl Queue { pub fn len(&self) -> u8 { 0 } pub fn peek(&self) {} }
pub trait Named { fn name(&self) -> u8 { 0 } }
impl<T> Named for T {}
#[macro_export] macro_rules! one { () => { 1 } }
#[macro_export] macro_rules! broken { () => { $crate::private() } }
";

fn rustc(folder: &Path, arguments: &str) -> Output {
    let mut command = Command::new("rustc");
    command.args([
        "--error-format=json",
        "--cap-lints=allow",
        "-Cprefer-dynamic",
        "-Crpath",
    ]);
    command
        .args(arguments.split(' '))
        .current_dir(folder)
        .output()
        .unwrap()
}

/// The exit code of the library's stub function.
const STUB_EXIT_CODE: i32 = 7;

/// Maximum number of rounds of editing.
const MAX_ROUNDS: usize = 6;

fn write_test_file(folder: &Path, name: &str, text: &str) {
    let path = folder.join("tests").join(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, text).unwrap();
}

/// Builds the library, and then edits the test `files` until they compile to the program `it`.
fn build(folder: &Path, edition: &str, files: &[(&str, &str)]) -> Losses {
    fs::write(folder.join("demo.rs"), LIBRARY).unwrap();
    let library = rustc(folder, "--edition=2021 --crate-type=lib demo.rs");
    assert!(library.status.success());

    let mut sources = Vec::new();
    for &(name, text) in files {
        write_test_file(folder, name, text);
        sources.push((name.to_owned(), text.to_owned()));
    }
    let mut editors = Editors::new(Editable {
        root: folder,
        folder: "tests",
        files: &sources,
        entry: Some("it.rs"),
        stub_function: "::demo::unavailable",
        role: Role::Tests,
    });

    let arguments = format!("--edition={edition} --test --extern=demo=libdemo.rlib tests/it.rs");
    for round in 0.. {
        let output = rustc(folder, &arguments);
        if output.status.success() {
            break;
        }

        let messages = diagnostics::read(&output.stderr);
        let changed = editors.apply(&messages, false);
        assert!(round < MAX_ROUNDS && !changed.is_empty(), "{messages:#?}");
        for (name, text) in changed {
            write_test_file(folder, name, text);
        }
    }
    editors.finish()
}

/// Edits `files` until they compile, and checks the verdict of each of the `tests`. The name of a
/// lost test may be followed by `=` and a word of its reason.
fn check(edition: &str, files: &[(&str, &str)], tests: &str) -> Losses {
    let temporary = tempfile::tempdir().unwrap();
    let folder = temporary.path();
    let losses = build(folder, edition, files);
    let text = fs::read_to_string(folder.join("tests/it.rs")).unwrap();

    for expectation in tests.split_whitespace() {
        let (test, word) = expectation.split_once('=').unwrap_or((expectation, ""));
        let output = Command::new(folder.join("it"))
            .args(["--exact", test, "--nocapture"])
            .output()
            .unwrap();

        let printed = String::from_utf8_lossy(&output.stdout);
        let reason = match output.status.code() {
            Some(0) if printed.contains("1 passed") => None,
            // No test ran, because the program lacks this one.
            Some(0) => losses.reason(test).map(ToString::to_string),
            Some(STUB_EXIT_CODE) => Some(String::from_utf8_lossy(&output.stderr).into_owned()),
            _ => panic!("{test}: {output:?}\n{text}"),
        };

        assert_eq!(
            reason.is_some(),
            test.contains("lost"),
            "{test}: {reason:?}\n{text}"
        );
        if let Some(reason) = reason {
            assert!(reason.contains(word), "{test}: {reason:?}");
        }
    }
    losses
}

#[test]
fn modules_lose_only_the_tests_that_use_a_missing_item() {
    let root = r#"
        mod common;
        mod more;
        use common::*;
        use demo::*;
        #[test] fn helper() { assert_eq!(four(), 4); }
        #[test] fn lost_helper() { tree(); }
        #[test] fn lost_export() { triple(1); }
        #[test] #[should_panic] fn lost_panic() { halve(1); }
        #[test] fn lost_result() -> Result<(), demo::Error> { Ok(()) }
        #[test] fn result() -> Result<(), String> { Ok(()) }
        #[test] fn lost_in_macro() { broken!(); }
        #[test] fn lost_macro() { two!(); }
        #[test] fn present_macro() { assert_eq!(one!(), 1); }
        mod a {
            const SIZE: u8 = demo::LIMIT;
            fn make() -> demo::Heap { panic!() }
            #[test] fn lost_constant() { assert!(SIZE > 0); }
            mod inner { use super::*; #[test] fn lost_make() { make(); } }
        }
        mod b {
            use super::*;
            const SIZE: u8 = 1;
            fn make() -> Stack { Stack { size: SIZE } }
            #[test] fn same_names() { assert_eq!(make().len(), SIZE); }
        }"#;
    let common = "
        pub use demo::{double, triple};
        pub fn four() -> i32 { double(2) }
        pub fn tree() -> demo::Tree { demo::Tree::new() }";
    let files = [
        ("it.rs", root),
        ("common/mod.rs", common),
        ("more.rs", "mod deep; #[test] fn lost() { demo::sort(); }"),
        (
            "more/deep.rs",
            "use crate::common::{four, tree}; #[test] fn lost() { tree(); } #[test] fn kept() { four(); }",
        ),
        ("other.rs", "fn not rust"),
    ];
    let tests = "helper lost_helper=Tree lost_export=triple lost_panic=halve lost_result=Error result \
        lost_in_macro=private lost_macro=two present_macro a::lost_constant=LIMIT a::inner::lost_make=Heap \
        b::same_names more::lost=sort more::deep::lost=Tree more::deep::kept";
    let losses = check("2021", &files, tests);
    assert!(
        losses.parts.iter().all(|part| !part.is_assertion),
        "{losses:?}"
    );
}

/// The file of `cases` has no error of its own: without the import, `drop` would silently become the
/// function of the prelude. So the test is only disabled if its file is found through the modules.
#[test]
fn path_attribute_in_an_inline_module_is_relative_to_its_folder() {
    let root = r#"pub use demo::drop; mod group { #[path = "moved.rs"] mod cases; }"#;
    let cases = "use crate::*; #[test] fn lost() { drop(1); } #[test] fn kept() {}";
    check(
        "2021",
        &[("it.rs", root), ("group/moved.rs", cases)],
        "group::cases::lost group::cases::kept",
    );
}

#[test]
fn macro_use_lists_lose_only_the_missing_macro() {
    let root = "
        #[macro_use(one, two, vec)] extern crate demo;
        use demo::{double, triple};
        #[test] fn kept() { assert_eq!(double(one!()), 2); }
        #[test] fn lost_macro() { two!(); }
        #[test] fn lost_standard_name() { vec![1]; }
        #[test] fn lost_function() { triple(1); }";
    check(
        "2015",
        &[("it.rs", root)],
        "kept lost_macro lost_standard_name lost_function=triple",
    );
}

/// Tests from macros of several shapes.
pub const MACROS: &str = r#"
    #[macro_use] mod common;
    use demo::*;
    row!(kept_row, double(1), 2);
    row!(lost_row, triple(1), 3);
    macro_rules! table {
        ($module:ident { $($(#[$meta:meta])* $name:ident: $given:expr => $wanted:expr),* $(,)? }) => {
            mod $module {
                use super::*;
                $(#[test] $(#[$meta])* fn $name() { let wanted = $wanted; assert_eq!($given, wanted); })*
            }
        };
    }
    fn wanted() -> i32 { 4 }
    table!(rows {
        /// A comment.
        first: double(1) => 2,
        lost_call: halve(2) => 1,
        lost_trait: Queue => Queue,
        #[should_panic] hygiene: wanted() => 5,
        #[should_panic] lost_panic: negate(1) => 0,
        lines: "a
b".len() => 3,
    });
    macro_rules! all_rows { ($name:ident: $($given:expr),+) => { #[test] fn $name() { $(assert!($given > 0);)+ } } }
    all_rows!(lost_as_a_whole: double(1), square(1), double(2));
    macro_rules! suite {
        ($($module:ident = $type:ty, $peek:ident;)*) => {$(mod $module {
            #[test] fn len() { assert_eq!(<$type>::default().len(), 0); }
            #[test] fn $peek() { <$type>::default().peek(); }
        })*};
    }
    suite! { stack = demo::Stack, lost_peek; queue = demo::Queue, peek; }
    macro_rules! counted {
        ($count:expr;) => {};
        ($count:expr; $name:ident $function:ident $($rest:tt)*) => {
            #[test] fn $name() { assert_eq!($count * 2, $function(stringify!($name).len() as i32)); }
            counted!($count + 1; $($rest)*);
        };
    }
    counted!(3; abc double lost cube abcde double);
    macro_rules! expect { (twice $x:expr) => { double($x) }; (thrice $x:expr) => { thrice($x) }; }
    #[test] fn kept_arm() { expect!(twice 1); }
    #[test] fn lost_arm() { expect!(thrice 1); }
    #[cfg(test)] row!(lost_conditional, quarter(4), 1);
    thread_local! { static GONE: Heap = Heap::new(); static KEPT: u8 = 1 }
    #[test] fn kept_static() { KEPT.with(|_| ()); }
    #[test] fn lost_static() { GONE.with(|_| ()); }
"#;

#[test]
fn macro_calls_lose_only_the_tests_that_use_a_missing_item() {
    let common = "macro_rules! row { ($name:ident, $a:expr, $b:expr) => { #[test] fn $name() { assert_eq!($a, $b); } } }";
    let tests = "kept_row lost_row=triple rows::first rows::lost_call=halve rows::lost_trait=Queue rows::hygiene \
        rows::lost_panic=negate rows::lines lost_as_a_whole=square stack::len stack::lost_peek=peek queue::len \
        queue::peek abc lost=cube abcde kept_arm lost_arm=thrice lost_conditional=quarter kept_static lost_static=Heap";
    check(
        "2024",
        &[("it.rs", MACROS), ("common/mod.rs", common)],
        tests,
    );
}

#[test]
fn edits_never_change_the_meaning_of_a_test() {
    let root = r#"
        mod common;
        use common::*;
        use demo::{Stack, drop, format, matches, max};
        use std::cmp::*;
        #[test] fn lost_prelude() { drop(1); }
        #[test] fn lost_glob() { let max = max(1, 2); assert_eq!(max, 2); }
        #[test] fn lost_value() { assert_eq!([1, 2].into_iter().reduce(max), Some(2)); }
        #[test] fn variable() { let max = 2; assert_eq!(max, 2); }
        #[test] fn lost_standard_macro() { assert!(matches!(1, 1)); }
        #[test] fn lost_function() { format(1); }
        #[test] fn standard_macro() { assert_eq!(format!("{}", 1), "1"); }
        #[test] fn lost_pattern() { match 1 { LIMIT => {} _ => panic!() } }
        macro_rules! larger { ($x:expr) => { max($x, 0) } }
        #[test] fn lost_in_expression() { larger!(1); }
        macro_rules! pair { () => { #[test] fn lost_in_item() { max(1, 2); } #[test] fn beside() {} } }
        pair!();
        #[test] fn lost_field() { let _ = Stack { size: 1, limit: None }; }
        #[derive(Clone)] struct Wrapper(Stack);
        #[test] fn lost_derive() { fn is_clone<T: Clone>() {} is_clone::<Wrapper>(); }
        mod child { use super::*; #[test] fn lost_inherited() { drop(1); } }
        mod unrelated { #[test] fn prelude() { drop(1); } }
        mod variants {
            use demo::Color::*;
            #[test] fn lost_binding() { assert!(matches!(Some(1), Some(Red))); }
            #[test] fn option() { let text: String = String::new(); assert!(matches!(text.find('a'), None)); }
        }"#;
    let tests = "lost_prelude=drop lost_glob=max lost_value=max variable lost_standard_macro=matches lost_function=format \
        standard_macro lost_pattern=LIMIT lost_in_expression=max lost_in_item=max beside lost_field=limit lost_derive=Clone \
        child::lost_inherited=drop unrelated::prelude variants::lost_binding=Color variants::option";
    check(
        "2021",
        &[
            ("it.rs", root),
            ("common.rs", "pub const LIMIT: i32 = demo::LIMIT;"),
        ],
        tests,
    );
}

#[test]
fn a_blanket_impl_does_not_replace_that_of_a_test() {
    let root = "
        use demo::Named;
        struct Mock;
        impl Named for Mock { fn name(&self) -> u8 { panic!() } }
        #[test] fn lost() { Mock.name(); }";
    check("2021", &[("it.rs", root)], "lost=conflicting");
}

#[test]
fn failed_assertions_are_recorded() {
    let root = "
        fn is_copy<T: Copy>() {}
        const _: () = assert!(size_of::<demo::Stack>() == 0);
        fn stack_is_copy() { is_copy::<demo::Stack>(); }
        macro_rules! assert_copy { ($type:ty) => { const _: fn() = || is_copy::<$type>(); } }
        assert_copy!(demo::Queue);
        demo::assert_missing!();
        #[test] fn kept() {}";
    let losses = check("2021", &[("it.rs", root)], "kept");
    assert_eq!(
        losses.parts.iter().filter(|part| part.is_assertion).count(),
        4,
        "{losses:?}"
    );
}
