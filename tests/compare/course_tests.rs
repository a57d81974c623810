//! Writes the course's tests and their data.
//!
//! The names of the tests differ, so the last part of a path identifies one. A name ends in `double`
//! if its test calls that function.

use crate::combination::{Config, Data, Feature, Flaw, Kind, Layout, Targets};
use crate::package::{Files, Package, add};
use crate::sentinels;

/// The file that the instructor makes secret.
pub const SECRET_FILE: &str = "tests/more.rs";
/// The test that every solution fails.
pub const IMPOSSIBLE_TEST: &str = "impossible_square";
/// The test with `#[should_panic]`.
pub const PANIC_TEST: &str = "overflow_of_double";
/// The test that expects the program to fail.
pub const FAILURE_TEST: &str = "failing_program";

/// Stands in for the library's functions. `PROGRAM` is the name of the program.
const THROUGH_PROGRAM: &str = r#"
fn run(function: &str, n: u32) -> u32 {
    let mut command = ::std::process::Command::new(env!("CARGO_BIN_EXE_PROGRAM"));
    let output = command.arg(function).arg(n.to_string()).output().unwrap();
    assert!(output.status.success());
    String::from_utf8(output.stdout).unwrap().trim().parse().unwrap()
}
fn double(n: u32) -> u32 { run("double", n) }
fn square(n: u32) -> u32 { run("square", n) }
"#;

/// Tests that a missing program could pass. Like trycmd, the first test skips such a program.
const LENIENT_TESTS: &str = r#"
#[test]
fn optional_program() {
    if let Some(path) = option_env!("CARGO_BIN_EXE_PROGRAM") {
        let output = ::std::process::Command::new(path).arg("square").arg("3").output().unwrap();
        assert_eq!(output.stdout, b"9\n");
    }
}
#[test]
fn failing_program() {
    let path = option_env!("CARGO_BIN_EXE_PROGRAM").unwrap_or("absent");
    let output = ::std::process::Command::new(path).output();
    assert!(!output.is_ok_and(|output| output.status.success()));
}
"#;

const RESULT_TESTS: &str = r#"
#[test]
fn result_of_double() -> Result<(), String> {
    if double(4) == 8 { Ok(()) } else { Err("not 8".to_owned()) }
}
#[test]
fn result_of_square() -> Result<(), ::std::num::ParseIntError> {
    assert_eq!(square("4".parse()?), 16);
    Ok(())
}
"#;

const MACRO_TESTS: &str = r"
macro_rules! cases {
    ($($name:ident: $call:expr => $result:expr,)*) => {
        $(#[test] fn $name() { assert_eq!($call, $result); })*
    };
}
cases! {
    case_of_double: double(5) => 10,
    case_of_square: square(5) => 25,
}
";

/// A test whose threads are all alive at once.
const THREADS: &str = "let barrier = ::std::sync::Barrier::new(24);
    ::std::thread::scope(|scope| {
        for _ in 0..24 {
            scope.spawn(|| { barrier.wait(); });
        }
        scope.spawn(|| assert_eq!(double(6), 12));
    });";

fn test(attribute: &str, name: &str, body: &str) -> String {
    format!("\n#[test] {attribute}\nfn {name}() {{\n    {body}\n}}\n")
}

impl Package<'_> {
    /// Returns the integration tests, of which the public ones are in the file `root`.
    pub fn test_files(&self, root: &str) -> Files {
        let combination = self.combination;
        let functions = if combination.starts_program() {
            THROUGH_PROGRAM.replace("PROGRAM", &self.program())
        } else {
            self.import_library()
        };

        let mut files = Files::new();
        if combination.feature == Feature::Required {
            let text = test("", "needs_feature", "panic!();");
            add(&mut files, "tests/extra.rs", text);
        }

        let mut tests = match combination.kind {
            Kind::Unit => return files,
            Kind::Doctest => self.data_test("../") + &self.setting_tests(),
            Kind::Secret => {
                files.extend(self.secret_files(&functions));
                self.plain_tests() + &self.setting_tests()
            }
            _ => self.plain_tests() + &self.data_test("../") + &self.setting_tests(),
        };
        tests += &self.tests_of_kind();
        if combination.targets != Targets::Lib && combination.layout != Layout::TestCrate {
            tests += &LENIENT_TESTS.replace("PROGRAM", &self.program());
        }

        if combination.kind == Kind::SharedModule {
            let (folder, _) = root.rsplit_once('/').unwrap_or_default();
            let module = "pub const CASE: (u32, u32) = (7, 14);\n";
            add(&mut files, &format!("{folder}/common/mod.rs"), module);
        }
        if combination.layout == Layout::TestCrate || combination.flaw == Some(Flaw::NoHarness) {
            tests += "\nfn main() {}\n";
        }
        if !tests.is_empty() {
            add(&mut files, root, functions + &tests);
        }
        files
    }

    /// Returns the items of the module `tests`.
    pub fn unit_tests(&self) -> String {
        self.plain_tests() + &self.data_test(&self.path_to_package()) + &self.setting_tests()
    }

    fn plain_tests(&self) -> String {
        let sentinel = sentinels::public(self.combination);
        let of_double = format!("assert_eq!(double(3), 6, \"{sentinel}\");");
        test("", "plain_double", &of_double)
            + &test("", "plain_square", "assert_eq!(square(3), 9);")
    }

    fn tests_of_kind(&self) -> String {
        match self.combination.kind {
            Kind::SharedModule => {
                let body = "assert_eq!(double(common::CASE.0), common::CASE.1);";
                "\nmod common;\n".to_owned() + &test("", "shared_double", body)
            }
            Kind::ShouldPanic => test("#[should_panic]", PANIC_TEST, "double(!0);"),
            Kind::Result => RESULT_TESTS.to_owned(),
            Kind::Ignored | Kind::IncludeIgnored => {
                test("#[ignore]", "ignored_double", "assert_eq!(double(8), 16);")
            }
            Kind::Macro => MACRO_TESTS.to_owned(),
            Kind::Threads => test("", "threads_double", THREADS),
            Kind::SolutionFails => test("", IMPOSSIBLE_TEST, "assert_eq!(square(3), 10);"),
            Kind::Integration | Kind::Unit | Kind::Doctest | Kind::Program | Kind::Secret => {
                String::new()
            }
        }
    }

    /// Returns the tests that depend on the feature or on cargo's configuration.
    fn setting_tests(&self) -> String {
        let body = "assert_eq!(square(2), 4);";
        let mut text = match self.combination.config {
            Config::None => String::new(),
            Config::Cfg => test("#[cfg(simulated)]", "simulated_square", body),
            Config::Env => {
                let body = "assert_eq!(::std::env::var(\"LAB_MODE\").unwrap(), \"exam\");";
                test("", "environment", body)
            }
        };

        // A crate of tests does not see the features of the library.
        let has_feature = self.combination.feature != Feature::None;
        if has_feature && self.combination.layout != Layout::TestCrate {
            text += &test("#[cfg(feature = \"extra\")]", "feature_square", body);
        }
        text
    }

    /// Returns a secret test program with a module of its own. Only it uses the data.
    fn secret_files(&self, functions: &str) -> Files {
        let module = "tests/cases/mod.rs";
        let [root_sentinel, module_sentinel] =
            [SECRET_FILE, module].map(|path| sentinels::private(self.combination, path));

        let body = format!("assert_eq!(double(cases::INPUT), 18, \"{root_sentinel}\");");
        let tests = test("", "secret_double", &body) + &self.data_test("../");

        let mut files = Files::new();
        add(
            &mut files,
            SECRET_FILE,
            format!("{functions}mod cases;\n{tests}"),
        );
        add(
            &mut files,
            module,
            format!("// {module_sentinel}\npub const INPUT: u32 = 9;\n"),
        );
        files
    }

    /// Returns the test that reads data, if any. `up` leads from its file to the package's folder.
    fn data_test(&self, up: &str) -> String {
        let text = match self.combination.data {
            Data::IncludeStr => format!("include_str!(\"{up}data/one.txt\")"),
            Data::RelativePath => "::std::fs::read_to_string(\"data/one.txt\").unwrap()".to_owned(),
            Data::ManifestDir => {
                let path = "concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/data/one.txt\")";
                format!("::std::fs::read_to_string({path}).unwrap()")
            }
            // Without the files, this test would pass for every submission.
            Data::Listing => {
                let body = "for entry in ::std::fs::read_dir(\"data\").unwrap() {
        let text = ::std::fs::read_to_string(entry.unwrap().path()).unwrap();
        assert_eq!(double(10).to_string(), text.lines().next().unwrap());
    }";
                return test("", "listed_double", body);
            }
            _ => return String::new(),
        };

        let body = format!(
            "let text = {text};\n    assert_eq!(double(10).to_string(), text.lines().next().unwrap());"
        );
        test("", "data_double", &body)
    }

    /// Returns the files that [`Self::data_test`] reads.
    pub fn test_data(&self) -> Files {
        let paths: &[&str] = match self.combination.data {
            Data::IncludeStr | Data::RelativePath | Data::ManifestDir => &["data/one.txt"],
            Data::Listing => &["data/one.txt", "data/two.txt"],
            _ => &[],
        };

        let mut files = Files::new();
        for path in paths {
            let sentinel = match self.combination.kind {
                Kind::Secret => sentinels::private(self.combination, path),
                _ => String::new(),
            };
            add(&mut files, path, format!("20\n{sentinel}\n"));
        }
        files
    }
}
