//! Lists the files of an exercise that students get, and the private files that students must not
//! get.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::path::Path;

use super::passages::{Passages, strip_whitespace};
use moulinette_compile::crate_code::CrateCode;
use moulinette_compile::kit::ExerciseKit;
use moulinette_course::catalog::Package;
use moulinette_course::starters::portable_manifest::PortableManifest;
use moulinette_course::{Course, cases};

/// The prefixes of the names of the files in `exercises/ID/` that are shown to students or compiled
/// with their work.
const PUBLIC_SOURCES: [&str; 6] = [
    "exercise.toml",
    "statement",
    "protocol",
    "driver",
    "shims",
    "workload",
];

/// A published file or doctest that must be searched for the solution.
pub(super) struct File<'a> {
    /// The file's path in the course, or below `OUT_DIR`.
    pub(super) location: String,
    /// The name by which `may_publish` refers to the file: its path in the student's crate, the
    /// check ID of a doctest, or else its location.
    pub(super) name: String,
    pub(super) bytes: Cow<'a, [u8]>,
    /// Whether the reference's build script wrote the file.
    pub(super) is_generated: bool,
    /// Whether the file is Rust code of a path crate, or Rust code that the build script wrote.
    pub(super) is_library_code: bool,
}

/// Everything that students get of one exercise, apart from compiled files.
#[derive(Default)]
pub(super) struct Published<'a> {
    /// The texts that the instructor wrote for students: the starter's code, the tests and the
    /// statement. These texts are not searched, and any part of the solution that they contain
    /// counts as public.
    pub(super) for_students: Vec<Cow<'a, [u8]>>,
    /// All other published files, which are searched for the solution.
    pub(super) files_to_search: Vec<File<'a>>,
    /// The paths of the Rust files in `src/` that the starter and the reference have with the same
    /// contents, and that neither crate compiles.
    stray_code: BTreeSet<String>,
}

impl<'a> Published<'a> {
    /// Lists the files that students get of the exercise `package`. `solution` is the code of its
    /// reference. The build script's `outputs` are listed if they are given.
    pub(super) fn collect(
        course: &'a Course,
        package: &'a Package,
        solution: &CrateCode,
        outputs: Option<&ScriptOutputs>,
    ) -> Self {
        let mut published = Self::default();
        published.add_starter(course, package, solution);
        published.add_tests(course, package, solution);
        published.add_path_crates(course, package);
        if let Some(outputs) = outputs {
            published.add_script_outputs(outputs);
        }

        let folder = format!("exercises/{}/", package.exercise.id);
        for (path, bytes) in course.below(&folder) {
            let name = &path[folder.len()..];
            if PUBLIC_SOURCES.iter().any(|start| name.starts_with(start)) {
                published.for_students.push(bytes.into());
            }
        }
        published
    }

    /// Returns whether `path` is a Rust file in `src/` that neither the reference nor the starter
    /// compiles, and that has the same contents in both. Such a file is no part of the solution.
    pub(super) fn is_stray_code(&self, path: &str) -> bool {
        self.stray_code.contains(path)
    }

    /// Sorts the files of the exercise's starter for the search for leaked solutions. Its modules
    /// and tests were written for students, and go into `self.for_students`. All other files go
    /// into `self.files_to_search`, to be searched for the code of `solution`.
    fn add_starter(&mut self, course: &'a Course, package: &Package, solution: &CrateCode) {
        let id = &package.exercise.id;
        let folder = format!("templates/{id}");
        let starter = CrateCode::read(course, &folder, &package.suite);

        for (location, bytes) in course.below(&folder) {
            let path = &location[folder.len() + 1..];
            let is_module = starter.modules.contains(path) || solution.modules.contains(path);
            // A Rust file that the solution changes is the student's task. That also covers a file
            // that `is_module` misses, because only a feature or a macro makes the file a module.
            let of_reference = course.bytes(&format!("reference/{id}/{path}"));
            let is_task = solution.code.contains_key(path) && of_reference != Some(bytes);
            let is_test = path.starts_with("tests/") && is_test_code(path, bytes, solution);

            if is_module || is_task || is_test {
                // Add the file also without `///` and `//!`, so that the starter's doctests match
                // the same doctests of the reference.
                let text = String::from_utf8_lossy(bytes);
                let uncommented = text.replace("///", "").replace("//!", "");
                self.for_students.push(uncommented.into_bytes().into());
                self.for_students.push(bytes.into());
                continue;
            }

            // The solution has an identical Rust file at this path, and the file is a module of
            // neither crate. Record that such a file is no part of the solution.
            if solution.code.contains_key(path) {
                self.stray_code.insert(path.to_owned());
            }
            self.files_to_search.push(File::new(location, path, bytes));
        }
    }

    /// Divides the files of the public tests into two groups for the search for leaks. The tests'
    /// code was written for students, and goes into `self.for_students`. Their data, the cases and
    /// the doctests go into `self.files_to_search`, to be searched for the code of `solution`.
    fn add_tests(&mut self, course: &Course, package: &'a Package, solution: &CrateCode) {
        let id = &package.exercise.id;
        let suite = &package.suite;

        // The solution's work in one test file is easily copied along into another.
        let mut work = Passages::default();
        for (path, file) in &suite.test_work.files {
            work.add_code(path, &file.code);
        }

        let with_secrets = false;
        for (path, bytes) in suite.files_for(with_secrets) {
            // `add_starter` has added the files that the starter has too.
            if course.bytes(&format!("templates/{id}/{path}")) == Some(bytes) {
                continue;
            }

            // A file is compiled if it is the root file of a test program, or if a test includes
            // it.
            let is_root = suite.targets.iter().any(|target| target.path == path);
            let is_compiled = is_root || suite.listing.files.included.contains(path);
            let has_namesake = suite.test_work.namesakes.contains_key(path);
            let has_work = has_namesake || !work.find(&strip_whitespace(bytes)).is_empty();
            if is_compiled && !has_work && is_test_code(path, bytes, solution) {
                self.for_students.push(bytes.into());
            } else {
                let location = format!("reference/{id}/{path}");
                self.files_to_search.push(File::new(&location, path, bytes));
            }
        }

        for (path, bytes) in suite.public_case_files() {
            let location = format!("exercises/{id}/{path}");
            self.files_to_search
                .push(File::new(&location, &path, bytes));
        }

        // The unit tests inside the solution's source files were written for students too.
        for text in &solution.tests {
            self.for_students.push(text.clone().into_bytes().into());
        }
        // Any code in the solution's documentation is a doctest, even if it explains the answer. So
        // the doctests are searched.
        for example in suite.graded_examples() {
            let location = format!("reference/{id}/{}", example.rustdoc_name);
            let name = format!("spec/{}", example.name);
            self.files_to_search
                .push(File::new(&location, &name, example.code.as_bytes()));
        }
    }

    /// Adds the files of the starter's path crates to the files that are searched for the solution.
    fn add_path_crates(&mut self, course: &'a Course, package: &Package) {
        let manifest = PortableManifest::starter(course, &package.exercise.id, &package.suite);
        for folder in manifest.path_crates(course).keys() {
            for (path, bytes) in course.below(folder) {
                self.files_to_search.push(File {
                    is_library_code: path.ends_with(".rs"),
                    ..File::new(path, path, bytes)
                });
            }
        }
    }

    /// Adds the files that the reference's build script has generated to the files that are
    /// searched for the solution.
    fn add_script_outputs(&mut self, outputs: &ScriptOutputs) {
        for (name, bytes) in outputs {
            self.files_to_search.push(File {
                is_generated: true,
                is_library_code: name.ends_with(".rs"),
                bytes: bytes.clone().into(),
                ..File::new(name, name, &[])
            });
        }
    }
}

impl<'a> File<'a> {
    fn new(location: &str, name: &str, bytes: &'a [u8]) -> Self {
        Self {
            location: location.to_owned(),
            name: name.to_owned(),
            bytes: bytes.into(),
            is_generated: false,
            is_library_code: false,
        }
    }
}

/// Returns whether a file among the tests is Rust code that was written as a test. A file that
/// starts with the whole code of a file of the `solution` is a copy instead.
fn is_test_code(path: &str, bytes: &[u8], solution: &CrateCode) -> bool {
    if !path.ends_with(".rs") {
        return false;
    }

    let text = strip_whitespace(bytes);
    for code in solution.code.values() {
        let code = strip_whitespace(code.as_bytes());
        if !code.is_empty() && text.starts_with(&code) {
            return false;
        }
    }
    true
}

/// Returns the exercise's private files other than the solution's code: the secret tests, the
/// secret cases, and the reference's files that no test uses. Each file comes with its path in the
/// course.
pub(super) fn private_files<'a>(course: &'a Course, package: &Package) -> Vec<(&'a str, &'a [u8])> {
    let suite = &package.suite;
    let used = suite.listing.files.of_tests();
    let folder = format!("reference/{}/", package.exercise.id);

    let mut files = Vec::new();
    for (location, bytes) in course.below(&folder) {
        let path = &location[folder.len()..];

        let is_unused = suite.undecided.contains(path) && !used.contains(path);
        if is_unused || suite.secret.contains(path) {
            files.push((location, bytes));
        }
    }

    let cases_folder = cases::folder(&package.exercise.id);
    for (location, bytes) in course.below(&cases_folder) {
        let path = &location[cases_folder.len() + 1..];
        let mut secret_cases = suite.cases.values().filter(|case| case.is_secret);
        if secret_cases.any(|case| case.files.contains_key(path)) {
            files.push((location, bytes));
        }
    }
    files
}

/// The names, such as `OUT_DIR/api.rs`, and the contents of the files of a build script.
pub(crate) type ScriptOutputs = Vec<(String, Vec<u8>)>;

/// Reads the files that the reference's build script has generated, and that a handout would have.
pub(crate) fn read_script_outputs(whole_kit: &ExerciseKit, package: &Package) -> ScriptOutputs {
    let of_path_crates = whole_kit.rebuilt.iter().flat_map(|it| &it.generated);
    let out_dirs = Vec::from_iter(of_path_crates.chain(&whole_kit.generated));
    let mut kit = whole_kit.clone();
    withhold_script_outputs(&mut kit, package);

    let mut outputs = Vec::new();
    for path in kit.digests.keys() {
        // The kit was checked against its digests when it was prepared.
        if let Some(inside) = out_dirs.iter().find_map(|it| path.strip_prefix(it).ok())
            && let Ok(bytes) = fs_err::read(path)
        {
            let name = kit.generated_name(path);
            let name = name.unwrap_or_else(|| inside.display().to_string());
            outputs.push((format!("OUT_DIR/{name}"), bytes));
        }
    }
    outputs
}

/// Removes from `kit` the generated files and the environment variables of the build script that
/// students do not need, because neither the starter nor a public test uses them. A file that
/// `may_publish` lists stays.
pub(crate) fn withhold_script_outputs(kit: &mut ExerciseKit, package: &Package) {
    let used = &package.suite.listing.files;
    let allowed = &package.exercise.may_publish;
    kit.retain_variables(&used.variables);

    let mut digests = std::mem::take(&mut kit.digests);
    digests.retain(|path, _| {
        let Some(name) = kit.generated_name(path) else {
            return true;
        };
        let shown = Path::new("OUT_DIR").join(&name);
        let is_allowed = allowed.iter().any(|place| shown.starts_with(place));
        is_allowed || used.generated.contains(&name)
    });
    kit.digests = digests;
}
