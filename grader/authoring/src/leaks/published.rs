//! Lists the files of an exercise that students get, and those that they do not.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::path::Path;

use super::passages::normalize;
use moulinette_compile::crate_code::CrateCode;
use moulinette_compile::kit::ExerciseKit;
use moulinette_course::catalog::Package;
use moulinette_course::portable_manifest::PortableManifest;
use moulinette_course::{Course, cases};

/// The files in `exercises/ID/` that are shown to students or compiled with their work, by the
/// start of their name.
const PUBLIC_SOURCES: [&str; 6] = [
    "exercise.toml",
    "statement",
    "protocol",
    "driver",
    "shims",
    "workload",
];

/// A published file or doctest that is searched.
pub(super) struct File<'a> {
    /// Its path in the course, or below `OUT_DIR`.
    pub location: String,
    /// Its path in the student's crate, the ID of its check, or else its location.
    pub name: String,
    pub bytes: Cow<'a, [u8]>,
    /// Whether the build script wrote it.
    pub is_generated: bool,
    /// Whether it is Rust code of a path crate or from the build script.
    pub is_library_code: bool,
}

/// Everything that students get of one exercise, apart from compiled files.
#[derive(Default)]
pub(super) struct Published<'a> {
    /// The starter's code, the tests and the statement.
    pub written: Vec<Cow<'a, [u8]>>,
    /// The other files.
    pub searched: Vec<File<'a>>,
    /// The Rust files that both crates have in `src/`, and that neither compiles.
    stray_code: BTreeSet<String>,
}

impl<'a> Published<'a> {
    /// Lists the files. `solution` is the code of the exercise's reference.
    pub(super) fn collect(
        course: &'a Course,
        package: &'a Package,
        solution: &CrateCode,
        kit: Option<&ExerciseKit>,
    ) -> Self {
        let mut published = Self::default();
        published.add_starter(course, package, solution);
        published.add_tests(course, package, solution);
        published.add_path_crates(course, package);
        if let Some(kit) = kit {
            published.add_script_outputs(kit, package);
        }

        let folder = format!("exercises/{}/", package.exercise.id);
        for (path, bytes) in course.below(&folder) {
            let name = &path[folder.len()..];
            if PUBLIC_SOURCES.iter().any(|start| name.starts_with(start)) {
                published.written.push(bytes.into());
            }
        }
        published
    }

    /// Returns whether the reference's file at `path` is only a copy of one that the starter has
    /// lying in `src/`.
    pub(super) fn is_stray_code(&self, path: &str) -> bool {
        self.stray_code.contains(path)
    }

    fn add_starter(&mut self, course: &'a Course, package: &Package, solution: &CrateCode) {
        let id = &package.exercise.id;
        let folder = format!("templates/{id}");
        let starter = CrateCode::read(course, &folder, &package.suite);

        for (location, bytes) in course.below(&folder) {
            let path = &location[folder.len() + 1..];
            let is_module = starter.modules.contains(path) || solution.modules.contains(path);
            let of_reference = course.bytes(&format!("reference/{id}/{path}"));
            // A feature or a macro may make a module of a file that the solution changes.
            let is_task = solution.code.contains_key(path) && of_reference != Some(bytes);
            let is_test = path.starts_with("tests/") && is_test_code(path, bytes, solution);

            if is_module || is_task || is_test {
                // Without the marks of doc comments, its examples read like the reference's.
                let text = String::from_utf8_lossy(bytes);
                let uncommented = text.replace("///", "").replace("//!", "");
                self.written.push(uncommented.into_bytes().into());
                self.written.push(bytes.into());
                continue;
            }
            if solution.code.contains_key(path) {
                self.stray_code.insert(path.to_owned());
            }
            self.searched.push(File::new(location, path, bytes));
        }
    }

    fn add_tests(&mut self, course: &Course, package: &'a Package, solution: &CrateCode) {
        let id = &package.exercise.id;
        let suite = &package.suite;
        let with_secrets = false;
        for (path, bytes) in suite.files_for(with_secrets) {
            if course.bytes(&format!("templates/{id}/{path}")) == Some(bytes) {
                continue;
            }

            let is_root = suite.targets.iter().any(|target| target.path == path);
            let is_compiled = is_root || suite.listing.files.included.contains(path);
            if is_compiled && is_test_code(path, bytes, solution) {
                self.written.push(bytes.into());
            } else {
                let location = format!("reference/{id}/{path}");
                self.searched.push(File::new(&location, path, bytes));
            }
        }

        for (path, bytes) in suite.public_case_files() {
            let location = format!("exercises/{id}/{path}");
            self.searched.push(File::new(&location, &path, bytes));
        }

        for text in &solution.tests {
            self.written.push(text.clone().into_bytes().into());
        }
        // Any code in the solution's documentation is a doctest, even if it explains the answer.
        for example in suite.graded_examples() {
            let location = format!("reference/{id}/{}", example.rustdoc_name);
            let name = format!("spec/{}", example.name);
            self.searched
                .push(File::new(&location, &name, example.code.as_bytes()));
        }
    }

    fn add_path_crates(&mut self, course: &'a Course, package: &Package) {
        let manifest = PortableManifest::starter(course, &package.exercise.id, &package.suite);
        for folder in manifest.path_crates(course).keys() {
            for (path, bytes) in course.below(folder) {
                self.searched.push(File {
                    is_library_code: path.ends_with(".rs"),
                    ..File::new(path, path, bytes)
                });
            }
        }
    }

    fn add_script_outputs(&mut self, whole_kit: &ExerciseKit, package: &Package) {
        let Some(out_dir) = &whole_kit.generated else {
            return;
        };
        let mut kit = whole_kit.clone();
        withhold_script_outputs(&mut kit, package);

        for path in kit.digests.keys() {
            // The kit was checked against its digests when it was prepared.
            if let Ok(inside) = path.strip_prefix(out_dir)
                && let Ok(bytes) = fs_err::read(path)
            {
                let name = format!("OUT_DIR/{}", inside.display());
                self.searched.push(File {
                    is_generated: true,
                    is_library_code: name.ends_with(".rs"),
                    bytes: bytes.into(),
                    ..File::new(&name, &name, &[])
                });
            }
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

/// Returns whether a file of the tests is Rust code, and not just a copy of a file of the solution.
fn is_test_code(path: &str, bytes: &[u8], solution: &CrateCode) -> bool {
    if !path.ends_with(".rs") {
        return false;
    }

    let text = normalize(bytes);
    !solution.code.values().any(|code| {
        let code = normalize(code.as_bytes());
        !code.is_empty() && text.starts_with(&code)
    })
}

/// Returns the secret tests and cases, and the reference's files besides code that students do not
/// get. Paths are relative to the course.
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

/// Removes from `kit` the files and variables of the build script that neither the starter
/// nor a public test uses, unless `may_publish` names them.
pub(crate) fn withhold_script_outputs(kit: &mut ExerciseKit, package: &Package) {
    let Some(out_dir) = kit.generated.clone() else {
        return;
    };

    let used = &package.suite.listing.files;
    let allowed = &package.exercise.may_publish;
    kit.script_env
        .retain(|(name, _)| used.variables.contains(name));
    kit.digests.retain(|path, _| {
        let Ok(inside) = path.strip_prefix(&out_dir) else {
            return true;
        };
        let name = Path::new("OUT_DIR").join(inside);
        let is_allowed = allowed.iter().any(|place| name.starts_with(place));
        is_allowed || used.generated.contains(&*inside.to_string_lossy())
    });
}
