//! The limit on the files that tests and builds keep on disk.

use std::fs;

use crate::courses::adoption::{adopt, assert_has, write, write_crate};
use crate::courses::{Graded, course};
use crate::support::scratch;

const SETTINGS: &str = "allows = ['std::fs', 'std::process']\nlimits.disk_mib = 2";

const LIBRARY: &str = "pub fn work(_: &str) {}";

/// Each test tells the submission what to do. They run in the order of their names.
const TESTS: &str = r#"
macro_rules! tests { ($($name:ident)*) => { $(#[test] fn $name() { lists::work(stringify!($name)) })* } }
tests!(child deep deleted empty large leaves_1 leaves_2 leaves_3 locked one_file sparse tidy);
"#;

const WRITER: &str = r#"
use std::fs::{self, File};
use std::io::Write;
use std::os::unix::fs::PermissionsExt;

fn write(prefix: &str, count: usize, kib: usize) {
    for number in 0..count {
        let _ = fs::write(format!("{prefix}{number}"), vec![1; kib << 10]);
    }
}

pub fn work(test: &str) {
    match test {
        "child" => {
            let script = "for n in 1 2 3; do head -c 1000000 /dev/zero > $n; done";
            std::process::Command::new("sh").args(["-c", script]).status().unwrap();
        }
        "deep" => fs::create_dir_all("d/".repeat(200)).unwrap(),
        "deleted" => {
            for _ in 0..3 {
                let file = Box::leak(Box::new(File::create("file").unwrap()));
                fs::remove_file("file").unwrap();
                file.write_all(&vec![1; 1 << 20]).unwrap();
            }
            std::thread::sleep(std::time::Duration::from_secs(5));
        }
        "empty" => write(test, 600, 0),
        "large" => write(test, 3, 1024),
        "locked" => {
            fs::create_dir(test).unwrap();
            let mode = fs::Permissions::from_mode(0o300);
            File::open(test).unwrap().set_permissions(mode).unwrap();
            write("locked/", 3, 1024);
        }
        "one_file" => write(test, 1, 3000),
        "sparse" => {
            for name in ["a", "b", "c"] {
                File::create(name).unwrap().set_len(1 << 20).unwrap();
            }
        }
        "tidy" => {
            for _ in 0..10 {
                write(test, 1, 1500);
                fs::remove_file("tidy0").unwrap();
            }
        }
        _ => write(test, 1, 900),
    }
}"#;

#[test]
fn a_test_that_writes_too_much_is_exhausted_and_later_tests_are_not() {
    let course = course(SETTINGS, &[("src/lib.rs", LIBRARY), ("tests/a.rs", TESTS)]);
    let graded = course.submit(&[("src/lib.rs", WRITER)]);

    graded.assert_verdicts(
        "child=exhausted deep=exhausted deleted=exhausted empty=exhausted large=exhausted
         leaves_1=passed leaves_2=passed leaves_3=passed locked=exhausted one_file=exhausted
         sparse=exhausted tidy=passed",
    );
    let detail = graded.detail("empty");
    assert!(detail.contains("2 MiB, or 512 files"), "{detail}");

    let without_layers = "grade student --format json --no-cache --sandbox-without namespaces,user";
    let plain = Graded(course.run(without_layers).expect(0).json());
    assert_eq!(plain.checks(), graded.checks());
}

#[test]
fn adoption_leaves_four_times_the_space_that_the_solution_needs() {
    let place = scratch();
    let root = place.path();
    let test = "#[test] fn saves() { lab::save() }";
    for (name, mib) in [("small", 1), ("large", 20)] {
        let code =
            format!("pub fn save() {{ std::fs::write(\"a\", vec![1; {mib} << 20]).unwrap() }}");
        write_crate(
            root,
            &format!("start/{name}"),
            "lab",
            "pub fn save() { todo!() }",
        );
        write_crate(root, &format!("done/{name}"), "lab", &code);
        write(root, &[(&format!("done/{name}/tests/a.rs"), test)]);
    }

    let summary = adopt(root, "").expect(0).stdout;
    let settings = |name| {
        let path = root.join(format!("course/exercises/{name}/exercise.toml"));
        fs::read_to_string(path).expect("it was adopted")
    };
    assert_has(&summary, &["limits.disk_mib = 256"]);
    assert_has(&settings("large"), &["disk_mib = 256"]);
    assert_has(&settings("small"), &["compile_cpu_ms = 20000"]);
    assert!(!settings("small").contains("disk_mib"));
}

#[test]
fn a_compiler_limit_costs_only_the_test_program_that_reaches_it() {
    let generic = "pub fn size<T>() -> usize { size_of::<T>() }";
    let test = "#[test] fn first() { assert_eq!(lists::size::<u8>(), 1); }";
    let course = course(
        "limits.compile_cpu_ms = 3000",
        &[
            ("src/lib.rs", generic),
            ("tests/a.rs", test),
            ("tests/b.rs", "#[test] fn second() {}"),
        ],
    );

    // The constant depends on `T`, so a test program that calls the function computes it.
    let slow = "#![allow(long_running_const_eval)]
        pub fn size<T>() -> usize {
            const { let mut n = size_of::<T>(); while n < 50_000_000 { n += 1; } n }
        }";
    let graded = course.submit(&[("src/lib.rs", slow)]);

    graded.assert_verdicts("first=not_compiled second=passed");
}
