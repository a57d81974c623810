//! Writes `src/` of a package, in code that is valid in every edition.
//!
//! The task is always the same. `double` panics if it overflows, and has the mistake of the wrong
//! submission. `square` is right in both, but only if it is compiled with the course's settings.

use crate::combination::{Change, Config, Data, Feature, Flaw, Kind, Layout, Mistake, Targets};
use crate::package::{Files, Package, Role, Work, add};
use crate::sentinels;

const MAIN: &str = r#"
fn main() {
    let arguments: Vec<String> = ::std::env::args().collect();
    let n = arguments[2].parse().unwrap();
    println!("{}", if arguments[1] == "double" { double(n) } else { square(n) });
}
"#;

/// A right `square` starts with this code in the disruptive work. It needs a folder without the file
/// of `double`, and 30 % of its CPU limit. The short rounds keep that share on a busy host.
const SENSITIVE: &str = "assert!(::std::fs::read(\"litter\").is_err());
    for _ in 0..3000 {
        let start = ::std::time::Instant::now();
        while start.elapsed().as_micros() < 100 {}
    }
    ";

const OWN_TEST: &str = "#[test]\nfn own_test() {\n    panic!();\n}\n";

impl Package<'_> {
    /// Returns the root file of the target in which the course has the two functions.
    pub fn root_file(&self) -> &'static str {
        match self.combination.targets {
            Targets::Bin => "src/main.rs",
            Targets::SrcBin => "src/bin/tool/main.rs",
            Targets::Lib | Targets::LibAndBin | Targets::LibAndSrcBin => "src/lib.rs",
        }
    }

    /// Returns the file with the two functions, unless they have moved to a library. If students
    /// upload only that file, it is a module of the starter, so that the upload has no root.
    pub fn logic_file(&self) -> String {
        let combination = self.combination;
        let is_module_of_starter =
            combination.change == Change::OnlyOwnFiles && combination.layout != Layout::NoStarter;
        if !is_module_of_starter && self.change() != Change::Modules {
            return self.root_file().to_owned();
        }

        let (folder, _) = self.root_file().rsplit_once('/').unwrap_or_default();
        format!("{folder}/logic.rs")
    }

    /// Returns the path from the root file to the package's folder, such as `../`.
    pub fn path_to_package(&self) -> String {
        "../".repeat(self.root_file().matches('/').count())
    }

    /// Returns the lines that import everything of the package's library.
    pub fn import_library(&self) -> String {
        let library = self.library();
        format!("{}use {library}::*;\n", self.declare_crate(&library))
    }

    fn declare_crate(&self, name: &str) -> String {
        match self.edition() {
            "2015" => format!("extern crate {name};\n"),
            _ => String::new(),
        }
    }

    /// Returns the sources, with a student's own tests.
    pub fn sources(&self) -> Files {
        let mut files = Files::new();
        let mut root = String::new();
        if self.combination.data == Data::Readme {
            let up = self.path_to_package();
            root += &format!("#![doc = include_str!(\"{up}README.md\")]\n");
        }

        let dependencies = match self.combination.layout {
            Layout::PathCrate => self.declare_crate(&self.support()),
            _ => String::new(),
        };
        let logic = self.double() + &self.square();
        match self.change() {
            Change::Library => {
                add(&mut files, "src/lib.rs", dependencies + &logic);
                root += &self.import_library();
            }
            _ if self.logic_file() != self.root_file() => {
                add(&mut files, &self.logic_file(), logic);
                root += &(dependencies + "mod logic;\npub use self::logic::*;\n");
            }
            _ => root += &(dependencies + &logic),
        }

        let main = match self.role {
            Role::Upload(Work::StubFile) => "\nfn main() {}\n",
            _ => MAIN,
        };
        let program = self.import_library() + main;
        match self.combination.targets {
            Targets::Lib => {}
            Targets::Bin | Targets::SrcBin => root += main,
            Targets::LibAndBin => add(&mut files, "src/main.rs", program),
            Targets::LibAndSrcBin => add(&mut files, "src/bin/tool.rs", program),
        }
        root += &self.tests_module();

        if self.change() == Change::OwnTests {
            root += &format!("\n#[cfg(test)]\nmod mine {{\n{OWN_TEST}}}\n");
            add(&mut files, "tests/mine.rs", OWN_TEST);
        }
        if self.change() == Change::OwnProgram {
            add(&mut files, "src/bin/mine.rs", "fn main() {}\n");
        }
        add(&mut files, self.root_file(), root);

        if self.role == Role::Upload(Work::DeletedFile) {
            files.remove(match self.combination.targets {
                Targets::LibAndBin => "src/main.rs",
                Targets::LibAndSrcBin => "src/bin/tool.rs",
                _ => self.root_file(),
            });
        }
        files
    }

    /// Returns whether its sources have the course's unit tests or doctests, if there are any.
    fn has_inline_tests(&self) -> bool {
        let never_got_them = self.combination.layout == Layout::NoStarter;
        let deleted_them = self.change() == Change::TestsModule;
        !matches!(self.role, Role::Upload(_)) || !(never_got_them || deleted_them)
    }

    fn tests_module(&self) -> String {
        let has_unit_tests = self.combination.kind == Kind::Unit && self.has_inline_tests();
        let unit_tests = if has_unit_tests {
            format!("use super::*;\n{}", self.unit_tests())
        } else {
            String::new()
        };

        if self.change() == Change::TestsModule {
            let helper = "pub fn multiply(a: u32, b: u32) -> u32 {\n    a * b\n}\n";
            format!("\nmod tests {{\n{helper}{unit_tests}}}\n")
        } else if has_unit_tests {
            format!("\n#[cfg(test)]\nmod tests {{\n{unit_tests}}}\n")
        } else {
            String::new()
        }
    }

    fn is_unsolved(&self) -> bool {
        match self.role {
            Role::Starter => self.combination.flaw != Some(Flaw::SolvedStarter),
            Role::Upload(Work::StubFile) => self.combination.targets == Targets::Lib,
            _ => false,
        }
    }

    fn double(&self) -> String {
        let is_wrong = matches!(
            self.role,
            Role::Upload(Work::Wrong) | Role::Oracle(Work::Wrong)
        );
        let body = match self.combination.mistake {
            _ if self.role == Role::Solution => self.solution_of_double(),
            _ if self.is_unsolved() => "todo!()".to_owned(),
            _ if self.role == Role::Upload(Work::StubFunction) => "todo!()".to_owned(),
            _ if self.role == Role::Upload(Work::DeletedFunction) => return String::new(),
            _ if self.role == Role::Upload(Work::Disruptive) => self.disruption().to_owned(),
            _ if !is_wrong => "n.checked_add(n).unwrap()".to_owned(),
            Mistake::Value => "n.wrapping_add(n) | 1".to_owned(),
            Mistake::Panic => "panic!(\"no idea\")".to_owned(),
            Mistake::Todo => "todo!()".to_owned(),
            Mistake::Missing => return String::new(),
        };
        self.function("double", 6, &body)
    }

    fn disruption(&self) -> &'static str {
        if self.combination.number.is_multiple_of(2) {
            "loop { ::std::hint::black_box(n); }"
        } else {
            "::std::fs::write(\"litter\", \"\").unwrap();\n    n"
        }
    }

    fn solution_of_double(&self) -> String {
        let up = self.path_to_package();
        let preparation = match self.combination.data {
            _ if self.combination.flaw == Some(Flaw::BrokenSolution) => "undefined();".to_owned(),
            Data::SolutionOnly => format!("let _ = include_str!(\"{up}data/table.txt\");"),
            Data::BuildScript => {
                "let _ = include_str!(concat!(env!(\"OUT_DIR\"), \"/table.txt\"));".to_owned()
            }
            _ => String::new(),
        };

        // As a message, the sentinel is also in everything that is compiled from the solution.
        let sentinel = sentinels::private(self.combination, &self.logic_file());
        format!("{preparation}\n    n.checked_mul(2).expect(\"{sentinel}\")")
    }

    fn square(&self) -> String {
        if self.is_unsolved() {
            return self.function("square", 9, "todo!()");
        }

        let mut body = String::new();
        if self.role == Role::Upload(Work::Disruptive) {
            body += SENSITIVE;
        }
        body += match self.combination.feature {
            Feature::None => "",
            Feature::Default => "assert!(cfg!(feature = \"extra\"));\n    ",
            Feature::Off | Feature::Required => "assert!(!cfg!(feature = \"extra\"));\n    ",
        };
        body += match self.combination.config {
            Config::None => "",
            Config::Cfg => "assert!(cfg!(simulated));\n    ",
            Config::Env => "assert_eq!(option_env!(\"LAB_MODE\"), Some(\"exam\"));\n    ",
        };
        body += match self.change() {
            Change::TestsModule => "tests::multiply(n, n)",
            _ => "n * n",
        };
        if self.combination.layout == Layout::PathCrate {
            body += &format!(" * ::{}::ONE", self.support());
        }
        self.function("square", 9, &body)
    }

    /// Returns a function that should map 3 to `result`.
    fn function(&self, name: &str, result: u32, body: &str) -> String {
        let mut text = "\n".to_owned();
        if self.combination.kind == Kind::Doctest && self.has_inline_tests() {
            let library = self.library();
            let sentinel = sentinels::public(self.combination);
            text += &format!(
                "/// ```\n/// assert_eq!({library}::{name}(3), {result}, \"{sentinel}\");\n/// ```\n"
            );
        }
        text + &format!("pub fn {name}(n: u32) -> u32 {{\n    {body}\n}}\n")
    }
}
