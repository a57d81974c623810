//! Labs that build on earlier labs, test helpers that students write, and crates that only cargo
//! can build.

use std::path::Path;

use super::Example;
use super::adoption::{adopt, assert_has, marks, write, write_crate};
use super::handouts::{search, student};
use crate::support::scratch;

/// Occurs in the solutions, and nowhere else.
const SENTINEL: &str = "the_answer";

/// A build script with two outputs that the starter uses, and two that reveal the crate's code.
const BUILD_SCRIPT: &str = r#"fn main() {
    let out = std::env::var("OUT_DIR").unwrap();
    let code = std::fs::read_to_string("src/lib.rs").unwrap();
    let word = code.split(' ').find(|it| it.starts_with("the_")).unwrap_or("");
    std::fs::write(format!("{out}/size.rs"), "8").unwrap();
    std::fs::write(format!("{out}/word.txt"), word).unwrap();
    println!("cargo:rustc-env=UNIT=byte\ncargo:rustc-env=WORD={word}");
}"#;

/// Code that uses outputs of [`BUILD_SCRIPT`].
const PAGE_SIZE: &str = r#"pub const SIZE: (u32, &str) = (include!(concat!(env!("OUT_DIR"), "/size.rs")), env!("UNIT"));"#;

/// Writes a workspace in which `scan` uses `pages` through the given crate `disk`.
fn write_labs(root: &Path, offset: &str, span: &str) {
    let manifest = |name, used| {
        format!(
            "package = {{ name = '{name}', edition = '2021' }}\ndependencies.{used}.path = '../{used}'"
        )
    };
    let pages = format!(
        "pub fn offset(n: u32) -> u32 {{ {offset} }} {PAGE_SIZE}
        #[test] fn third() {{ assert_eq!(offset(3) - offset(1), 16); }}"
    );
    let scan = format!(
        "pub fn span(a: u32, b: u32) -> u32 {{ {span} }}
        #[test] fn spans() {{ assert_eq!([span(1, 3), span(1, 2)], [16, 8]); }}"
    );
    let test = "#[test] fn agrees() { assert_eq!(scan::span(0, 5), disk::offset(5)); }";

    write_crate(root, "pages", "pages", &pages);
    write(
        root,
        &[
            ("Cargo.toml", "workspace.members = ['scan']"),
            ("disk/Cargo.toml", &manifest("disk", "pages")),
            (
                "disk/build.rs",
                "fn main() { println!(\"cargo:rustc-cfg=built\") }",
            ),
            ("disk/src/lib.rs", "#[cfg(built)] pub use pages::offset;"),
            ("pages/build.rs", BUILD_SCRIPT),
            ("scan/Cargo.toml", &manifest("scan", "disk")),
            ("scan/src/lib.rs", &scan),
            ("scan/tests/all.rs", test),
        ],
    );
}

/// Writes two crates without `src/`. The library of `base` is called `name`, and `top` enables these
/// `features` of `base`.
fn write_flat_labs(root: &Path, name: &str, features: &str, body: &str) {
    let base = format!(
        "package = {{ name = 'base', edition = '2021' }}
        lib = {{ name = '{name}', path = 'lib.rs' }}
        features.more = []"
    );
    let top = format!(
        "package = {{ name = 'top', edition = '2021' }}
        bin = [{{ name = 'top', path = 'code/top.rs' }}]
        dependencies.base = {{ path = '../base', features = [{features}] }}"
    );
    let test = "#[test] fn doubles() { assert_eq!([2, 5].map(double), [4, 10]); }";
    let module = format!("pub fn double(n: u8) -> u8 {{ {body} }}\n{test}");
    let call = if body == "todo!()" {
        body.to_owned()
    } else {
        format!("{name}::sums::double(n)")
    };
    let program = format!("fn main() {{}}\nfn double(n: u8) -> u8 {{ {call} }}\n{test}");
    write(
        root,
        &[
            ("base/Cargo.toml", &base),
            ("base/lib.rs", "pub mod sums; #[test] fn builds() {}"),
            ("base/sums.rs", &module),
            ("top/Cargo.toml", &top),
            ("top/code/top.rs", &program),
        ],
    );
}

#[test]
fn manifests_decide_root_files_library_names_and_features() {
    let example = Example(scratch());
    let root = example.path();
    write_flat_labs(&root.join("start"), "base", "", "todo!()");
    write_flat_labs(
        &root.join("done"),
        "base",
        "",
        "let the_answer = 2; n * the_answer",
    );

    assert_has(&adopt(root, "").expect(0).stdout, &["adopted 2 exercises"]);
    example.run("verify").expect(0);
    example.run("handout handout").expect(0);
    assert_eq!(search(&example, "handout", SENTINEL), "");

    // As under cargo, the feature is on only in the build of `top`.
    let body = "if cfg!(feature = \"more\") { n + n } else { n }";
    write_flat_labs(&root.join("work"), "own", "'more'", body);
    let both = marks(root, "work");
    assert_eq!([both[0].1, both[1].1], [50.0, 100.0]);

    // A missing function costs only its own test.
    example.write("work", &[("base/sums.rs", "// Not begun.")]);
    assert_eq!(marks(root, "work")[0].1, 50.0);
}

#[test]
fn a_path_crate_with_other_comments_is_not_blamed() {
    let place = scratch();
    let root = place.path();
    write_labs(&root.join("start"), "n * 8", "todo!()");
    write_labs(&root.join("done"), "n * 8", "true");
    let commented = "#[cfg(built)] pub use pages::offset; // A remark.";
    write(root, &[("done/disk/src/lib.rs", commented)]);

    let summary = adopt(root, "").stdout;
    assert_has(&summary, &["cargo cannot build it either"]);
    assert!(!summary.contains("which the solution changes"), "{summary}");
}

#[test]
fn a_lab_is_graded_with_the_students_own_earlier_lab() {
    let example = Example(scratch());
    let root = example.path();
    let span = "disk::offset(b - a)";
    write_labs(&root.join("start"), "todo!()", "todo!()");
    write_labs(
        &root.join("done"),
        "fn the_answer() -> u32 { 8 } n * the_answer()",
        span,
    );

    let lines = ["scan: 2 tests;", "it builds on each student's own `pages`"];
    assert_has(&adopt(root, "").expect(0).stdout, &lines);
    example.run("verify scan").expect(0);

    // Only the earlier crate differs between these uploads.
    for (offset, mark, quoted) in [
        ("n << 3", 100.0, "spans"),
        ("n", 50.0, "spans"),
        ("true", 0.0, "\"pages/src/lib.rs\""),
        ("panic!()", 0.0, "\"pages/src/lib.rs\""),
        ("unsafe { n.unchecked_mul(8) }", 0.0, "\"pages/src/lib.rs\""),
    ] {
        write_labs(&root.join("work"), offset, span);
        let card = example
            .run("grade work --exercise scan --format json")
            .json();
        assert_eq!(card["exercises"][0]["percentage"], mark, "{card}");
        assert_has(&card.to_string(), &[quoted]);
    }

    // A path that leaves the upload is not followed.
    let manifest = "package.name = 'scan'\npackage.edition = '2021'\ndependencies.disk.path = '../../done/disk'";
    example.write("work/scan", &[("Cargo.toml", manifest)]);
    let alone = example.run("grade work/scan --format json").stdout;
    assert_has(&alone, &["pages@folder", "\"provisional\": true"]);

    // A lab that was never handed in gets its starter, and the mark is final.
    std::fs::remove_dir_all(root.join("work/pages")).unwrap();
    let card = example.run("grade work scan --format json").json();
    assert_has(&card.to_string(), &["builds on your crate `pages`"]);
    assert_eq!(card["provisional"], false);

    example.run("handout handout --exercise scan").expect(0);
    student(&example, "init copy").expect(0);
    assert_eq!(search(&example, "handout", SENTINEL), "");
    assert_eq!(search(&example, "copy", SENTINEL), "");

    let scan = format!("pub fn span(a: u32, b: u32) -> u32 {{ {span} }}");
    let pages = format!("pub fn offset(n: u32) -> u32 {{ SIZE.0 * n }} {PAGE_SIZE}");
    example.write(
        "copy",
        &[("scan/src/lib.rs", &scan), ("pages/src/lib.rs", &pages)],
    );
    let card = student(&example, "grade copy scan --format json").json();
    assert_eq!(card["exercises"][0]["percentage"], 100.0, "{card}");

    // This starter fails only as long as the earlier lab is unsolved.
    let solution = example.text("course/reference/scan/src/lib.rs");
    example.write("course/templates/scan", &[("src/lib.rs", &solution)]);
    let report = example.run("verify scan --case template").expect(1).stdout;
    assert_has(&report, &["the template passes 2"]);
}

#[test]
fn students_write_the_test_helpers_that_the_solution_changes() {
    let example = Example(scratch());
    let root = example.path();
    let code = "pub struct Parcel { FIELD: u8 }
        impl Parcel { pub fn weight(&self) -> u8 { self.FIELD } }
        #[cfg(test)] impl Parcel {
            fn of(n: u8) -> Self { Parcel { FIELD: n } }
            fn check(&self, n: u8) { assert_eq!(self.weight(), n) }
        }
        #[cfg(test)] mod checks {
            use super::*;
            fn light() -> Parcel { Parcel { FIELD: 1 } }
            #[test] fn any() { Parcel::of(7).check(7) }
            #[test] fn one() { light().check(1) }
        }";
    let starter = code.replace("self.FIELD", "0");
    let emptied = starter.replace("assert_eq!(self.weight(), n)", "");
    for (folder, code, field) in [
        ("start", &*starter, "a"),
        ("done", code, SENTINEL),
        ("work", code, "mass"),
        ("idle", &emptied, "a"),
    ] {
        write_crate(
            &root.join(folder),
            "lab",
            "lab",
            &code.replace("FIELD", field),
        );
    }

    let summary = adopt(root, "--tests start").expect(0).stdout;

    assert_has(&summary, &["src/lib.rs: `fn Parcel::of`, `fn light`\n"]);
    assert_eq!(marks(root, "work")[0].1, 100.0);
    assert_eq!(marks(root, "idle")[0].1, 0.0);
    example.run("verify").expect(0);
    example.run("init copy").expect(0);
    assert_eq!(search(&example, "course/exercises", SENTINEL), "");
    let written = std::fs::read_to_string(root.join("copy/lab/src/lib.rs")).unwrap();
    assert_eq!(written, starter.replace("FIELD", "a"));
}

#[test]
fn test_code_that_only_the_solution_has_is_published_only_if_tests_use_it() {
    let example = Example(scratch());
    let root = example.path();
    let starter = "pub struct Dial(pub u8);
        impl Dial {
            pub fn turned(n: u8) -> Self { Dial(0) }
            #[cfg(test)] fn check(&self, n: u8) { assert_eq!(self.0, n) }
        }
        #[test] fn given() { Dial::turned(1).check(2) }";
    let work = starter.replace("Dial(0)", "Dial(n + n)");
    let idle = starter.replace("assert_eq!(self.0, n)", "");
    let methods = "Dial(2 * n) } #[cfg(test)] fn the_answer() {}
        #[cfg(test)] fn peek(&self) -> u8 { self.0";
    let solved = starter.replace("Dial(0)", methods)
        + "#[test] fn added() { assert_eq!(Dial::turned(2).peek(), 4) }";

    let test = "#[test] fn outer() { assert_eq!(lab::Dial::turned(3).0, 6) }";
    for (folder, code, helper) in [
        ("start", starter, ""),
        ("done", &solved, "fn the_answer() {}"),
        ("work", &work, ""),
        ("idle", &idle, ""),
    ] {
        write_crate(&root.join(folder), "lab", "lab", code);
        let tests = format!("#[cfg(test)] mod tests {{ {helper} {test} }}");
        example.write(folder, &[("lab/tests/all.rs", &tests)]);
    }

    assert_has(&adopt(root, "").expect(0).stdout, &["lab: 3 tests;"]);
    assert_eq!(marks(root, "work")[0].1, 100.0);
    assert_eq!(marks(root, "idle")[0].1, 0.0);

    example.run("verify").expect(0);
    example.run("handout handout").expect(0);
    student(&example, "init copy").expect(0);
    assert_eq!(search(&example, "handout", SENTINEL), "");
    assert_eq!(search(&example, "copy", "fn peek"), "copy/lab/src/lib.rs\n");
}

#[test]
fn a_refusal_has_its_true_reason() {
    let place = scratch();
    let root = place.path();
    for (name, code) in [
        ("broken", "fn f() -> u8 {}"),
        ("derive", "fn f() {}"),
        ("nightly", "#![feature(test)]"),
        ("user", ""),
        ("wire", "mod made;"),
    ] {
        write_crate(&root.join("start"), name, name, "");
        write_crate(&root.join("done"), name, name, code);
    }
    for folder in ["start", "done"] {
        write(
            &root.join(folder),
            &[
                (
                    "derive/Cargo.toml",
                    "package.name = 'derive'\nlib.proc-macro = true",
                ),
                (
                    "user/Cargo.toml",
                    "package.name = 'user'\ndependencies.derive.path = '../derive'",
                ),
                (
                    "wire/build.rs",
                    "fn main() { std::fs::write(\"src/made.rs\", \"\").unwrap() }",
                ),
            ],
        );
    }

    let lines = [
        "broken: cargo cannot build it either",
        "nightly: it needs a nightly compiler",
        "user: it needs the students' work in `derive`, which cannot be graded: it is a procedural",
        "wire: the build script `build.rs` writes `src/made.rs`",
    ];
    assert_has(&adopt(root, "").expect(3).stdout, &lines);
    assert!(!root.join("done/wire/src/made.rs").exists());
}

#[test]
fn a_crate_of_tests_is_not_adopted_as_the_exercise() {
    let place = scratch();
    let root = place.path();
    let manifest =
        "package.name = 'checks'\npackage.edition = '2021'\ndependencies.lab.path = '../solution'";
    let test = "#[test] fn halves() { assert_eq!([4, 8].map(lab::half), [2, 4]); }";
    for (folder, body) in [("start", "todo!()"), ("done", "n / 2")] {
        let tree = root.join(folder);
        write_crate(
            &tree,
            "solution",
            "lab",
            &format!("pub fn half(n: u8) -> u8 {{ {body} }}"),
        );
        write(
            &tree,
            &[
                ("public/Cargo.toml", manifest),
                ("public/tests/all.rs", test),
            ],
        );
    }

    assert_has(
        &adopt(root, "").stdout,
        &["adopted 0", "this crate as `--tests`"],
    );
}

#[test]
fn adoption_warns_if_the_original_tree_loses_points() {
    let place = scratch();
    let root = place.path();
    let test = "#[test] fn halves() { assert_eq!([4, 8].map(half), [2, 4]); }";
    for (folder, body) in [("start", "todo!()"), ("done", "n / 2")] {
        let code = format!("pub fn half(n: u8) -> u8 {{ {body} }} {test}");
        write_crate(&root.join(folder), "lab", "lab", &code);
    }
    let plain = adopt(root, "").expect(0).stdout;
    assert!(!plain.contains("as an upload"), "{plain}");

    // Adoption follows a link, but grading does not.
    let library = root.join("done/lab/src/lib.rs");
    std::fs::rename(&library, root.join("done/half.rs")).unwrap();
    std::os::unix::fs::symlink("../../half.rs", library).unwrap();
    std::fs::remove_dir_all(root.join("course")).unwrap();
    assert_has(
        &adopt(root, "").expect(0).stdout,
        &["loses points as an upload"],
    );
}
