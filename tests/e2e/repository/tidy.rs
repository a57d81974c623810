//! Repository conventions that no lint checks.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use moulinette_authoring::samples;
use moulinette_authoring::verify::files::check_layout;
use moulinette_course::catalog::Catalog;
use proc_macro2::{TokenStream, TokenTree};
use syn::visit::{self, Visit};

use crate::support::{checkout, exercises_below, names, repository};

/// The maximum length of a source file.
const MAX_LINES: usize = 600;

/// Folders of student-style code, to which the conventions do not apply.
const DATA: [&str; 2] = ["templates/", "tests/submissions/"];

/// The entries allowed at the top level, besides hidden ones.
const TOP_LEVEL: &str = "CHANGELOG.md CONTRIBUTING.md Cargo.lock Cargo.toml Dockerfile LICENSE POLICY.md README.md \
    SECURITY.md clippy.toml docs exercises grader reference rubrics rustfmt.toml templates tests";

/// Returns whether a relative path lies in an entry that is allowed at the top level.
fn is_in_allowed_entry(path: &Path) -> bool {
    let is_hidden = path.to_string_lossy().starts_with('.');
    is_hidden || TOP_LEVEL.split(' ').any(|name| path.starts_with(name))
}

/// Returns the files that git tracks. If git cannot list them, returns those of [`walk`].
fn files() -> Vec<String> {
    let listed = Command::new("git")
        .args(["ls-files", "-z"])
        .current_dir(repository())
        .output();
    let tracked: Vec<String> = match listed {
        Ok(output) if output.status.success() => {
            let text = String::from_utf8(output.stdout).expect("names of files are UTF-8");
            text.split('\0')
                .filter(|name| !name.is_empty())
                .map(str::to_owned)
                .collect()
        }
        _ => Vec::new(),
    };
    let mut files = if tracked.is_empty() { walk() } else { tracked };
    files.retain(|file| repository().join(file).is_file());
    assert!(files.len() > 50, "{files:?}");
    files
}

/// Returns all files in the allowed entries. Without git, any other entry may be the user's own,
/// such as the `scorecard.json` that the README's first command writes.
fn walk() -> Vec<String> {
    let shown = |entry: &walkdir::DirEntry| {
        entry.depth() != 1 || is_in_allowed_entry(Path::new(entry.file_name()))
    };
    let entries = walkdir::WalkDir::new(repository())
        .follow_links(true)
        .into_iter()
        .filter_entry(shown)
        .filter_map(Result::ok);
    let relative = |path: &Path| {
        path.strip_prefix(repository())
            .map(Path::to_owned)
            .unwrap_or_default()
    };
    entries
        .filter(|entry| entry.file_type().is_file())
        .map(|entry| relative(entry.path()).to_string_lossy().into_owned())
        .collect()
}

/// Our own Rust sources, path and text.
fn sources() -> Vec<(String, String)> {
    let ours =
        |file: &String| file.ends_with(".rs") && !DATA.iter().any(|data| file.starts_with(data));
    let read = |file: String| {
        let text = fs::read_to_string(repository().join(&file)).expect("a source is UTF-8");
        (file, text)
    };
    files().into_iter().filter(ours).map(read).collect()
}

#[track_caller]
fn assert_none(found: &[String], rule: &str) {
    assert!(found.is_empty(), "{rule}:\n  {}", found.join("\n  "));
}

#[test]
fn no_file_is_too_long() {
    let long = sources()
        .into_iter()
        .filter(|(_, text)| text.lines().count() > MAX_LINES);
    let found: Vec<String> = long
        .map(|(file, text)| format!("{file} has {} lines", text.lines().count()))
        .collect();
    assert_none(&found, "split files of more than 600 lines");
}

#[test]
fn every_source_has_a_module_doc() {
    let begins = |text: &str| {
        text.lines()
            .find(|line| !line.trim().is_empty())
            .is_some_and(|line| line.starts_with("//!"))
    };
    let found: Vec<String> = sources()
        .into_iter()
        .filter(|(_, text)| !begins(text))
        .map(|(file, _)| file)
        .collect();
    assert_none(&found, "begin these with a `//!` comment");
}

#[test]
fn no_placeholder_macros_remain() {
    // Put together here, so that this file does not contain what it looks for.
    let words: Vec<String> = ["todo", "unimplemented", "dbg"]
        .iter()
        .map(|word| format!("{word}!("))
        .collect();
    let mut found = Vec::new();
    for (file, text) in sources() {
        for (at, line) in text.lines().enumerate() {
            let code = line.split("//").next().unwrap_or_default();
            let quoted = code.contains('"') || code.contains('`');
            found.extend(
                words
                    .iter()
                    .filter(|word| code.contains(*word) && !quoted)
                    .map(|word| format!("{file}:{}: {word}", at + 1)),
            );
        }
    }
    assert_none(&found, "finish these");
}

#[test]
fn every_exercise_has_its_folders() {
    let exercises = exercises_below("exercises");
    for folder in ["reference", "templates", "tests/submissions"] {
        assert_eq!(
            exercises_below(folder),
            exercises,
            "{folder}/ has a folder for each exercise"
        );
    }
    let rubrics = names(&repository().join("rubrics"));
    for id in &exercises {
        assert!(
            rubrics.contains(&format!("{id}.toml")),
            "{id} has no rubric"
        );
    }
    let catalog = Catalog::read(checkout(), &[]).expect("the course is valid");
    for package in catalog.packages.values() {
        assert_eq!(check_layout(checkout(), package), []);
        // These parts are optional in other courses.
        let id = &package.exercise.id;
        let requirements = &package.exercise.requirements;
        let mutants = checkout()
            .text(&format!("exercises/{id}/mutants.toml"))
            .unwrap_or_default();
        assert!(
            mutants.matches("[[mutant]]").count() >= 6,
            "{id} needs six mutants"
        );
        assert!(
            package.is_specified(),
            "every check of {id} needs a requirement"
        );
        assert!(checkout().has_hidden_checks(id), "{id} needs hidden checks");
        assert!(
            requirements.iter().all(|it| !it.concepts.is_empty()),
            "{id} has a requirement without a concept"
        );
    }
}

#[test]
fn the_tests_of_protocols_are_enabled() {
    let is_skipped = |(file, text): &(String, String)| {
        let Some((folder, _)) = file
            .split_once("/protocol")
            .filter(|_| file.starts_with("exercises/"))
        else {
            return false;
        };
        let manifest = checkout()
            .text(&format!("{folder}/Cargo.toml"))
            .unwrap_or_default();
        text.contains("#[test]") && manifest.lines().any(|line| line == "test = false")
    };
    let found: Vec<String> = sources()
        .into_iter()
        .filter(is_skipped)
        .map(|(file, _)| file)
        .collect();
    assert_none(&found, "remove `test = false` from the manifests of these");
}

#[test]
fn every_sample_is_complete() {
    for id in exercises_below("exercises") {
        let folder = repository().join(samples::FOLDER).join(&id);
        assert!(
            folder.join("perfect/src").is_dir(),
            "{id}/perfect must not be a patch"
        );
        assert!(
            names(&folder).len() > 3,
            "{id} has no sample of a typical mistake"
        );
        for name in names(&folder) {
            let files = samples::files(checkout(), &format!("{id}/{name}"));
            let files = files.unwrap_or_else(|error| panic!("{id}/{name}: {error}"));
            assert!(
                files.contains_key(samples::EXPECTED),
                "{id}/{name} has no expected.toml"
            );
        }
    }
}

#[test]
fn the_solutions_of_the_variants_apply_to_their_starters() {
    let folder = repository().join("tests/bugs/variants");
    let mut ids = names(&folder);
    ids.retain(|name| folder.join(name).is_dir());
    assert!(!ids.is_empty());
    for id in ids {
        samples::files_in(checkout(), &id, &folder.join(&id))
            .unwrap_or_else(|error| panic!("{error}"));
    }
}

#[test]
fn the_top_level_has_no_stray_entries() {
    let mut stray = files();
    stray.retain(|file| !is_in_allowed_entry(Path::new(file)));
    assert_none(&stray, "move these into an existing top-level folder");
}

/// The digest of the engine leaves out the crate `score`, so no stored result may depend on it.
#[test]
fn the_engine_calls_score_only_after_results_are_stored() {
    let mut users = Vec::new();
    for (file, text) in sources() {
        let mut code = text.lines().filter(|line| !line.trim().starts_with("//"));
        if file.starts_with("grader/engine/") && code.any(|line| line.contains("moulinette_score"))
        {
            users.push(file);
        }
    }
    assert_eq!(
        users,
        [
            "grader/engine/src/grade.rs",
            "grader/engine/src/grade/grading.rs",
            "grader/engine/src/grade/lone_exercise.rs"
        ]
    );
}

/// Returns whether a file belongs to the libraries that the exercises' own code uses.
fn is_runtime(file: &str) -> bool {
    file.starts_with("grader/judge/") || file.starts_with("grader/runner/")
}

#[test]
fn the_grader_names_no_exercise() {
    let files: Vec<(String, syn::File)> = sources()
        .into_iter()
        .filter(|(file, _)| file.starts_with("grader/") && !is_runtime(file))
        .map(|(file, text)| (file, syn::parse_file(&text).expect("the grader parses")))
        .collect();
    let tests: BTreeSet<String> = files
        .iter()
        .flat_map(|(file, parsed)| test_modules(file, parsed))
        .collect();
    let mut found = Vec::new();
    for (file, parsed) in files
        .iter()
        .filter(|(file, _)| !tests.contains(file) && !is_test_support(file))
    {
        let mut search = Search { found: Vec::new() };
        search.visit_file(parsed);
        found.extend(
            search
                .found
                .into_iter()
                .map(|name| format!("{file}: {name}")),
        );
    }
    assert_none(&found, "the grader must not hard-code exercise IDs");
}

fn is_test_support(file: &str) -> bool {
    file.contains("/tests/") || file.ends_with("/testing.rs")
}

/// The files of modules that exist in tests only.
fn test_modules(file: &str, parsed: &syn::File) -> Vec<String> {
    let folder = file.trim_end_matches("/lib.rs").trim_end_matches(".rs");
    let modules = parsed.items.iter().filter_map(|item| match item {
        syn::Item::Mod(item) if item.content.is_none() && in_tests(&item.attrs) => {
            Some(format!("{folder}/{}.rs", item.ident))
        }
        _ => None,
    });
    modules.collect()
}

fn in_tests(attributes: &[syn::Attribute]) -> bool {
    attributes.iter().any(|attribute| {
        attribute.path().is_ident("cfg")
            && attribute
                .parse_args::<syn::Ident>()
                .is_ok_and(|what| what == "test")
    })
}

/// Finds exercise IDs in identifiers and one-word literals. Docs, messages and tests are exempt.
struct Search {
    found: Vec<String>,
}

impl Search {
    fn look(&mut self, text: &str) {
        let bytes = text.as_bytes();
        let names = bytes
            .windows(4)
            .any(|four| four.starts_with(b"ex") && four[2..].iter().all(u8::is_ascii_digit));
        if names && !text.contains(' ') {
            self.found.push(text.to_owned());
        }
    }

    fn tokens(&mut self, tokens: TokenStream) {
        for token in tokens {
            match token {
                TokenTree::Group(group) => self.tokens(group.stream()),
                TokenTree::Punct(_) => {}
                other => self.look(&other.to_string()),
            }
        }
    }
}

impl<'ast> Visit<'ast> for Search {
    fn visit_item(&mut self, item: &'ast syn::Item) {
        let tests = matches!(item, syn::Item::Mod(item) if in_tests(&item.attrs));
        if !tests {
            visit::visit_item(self, item);
        }
    }

    fn visit_attribute(&mut self, _: &'ast syn::Attribute) {}

    fn visit_ident(&mut self, ident: &'ast syn::Ident) {
        self.look(&ident.to_string());
    }

    fn visit_lit_str(&mut self, literal: &'ast syn::LitStr) {
        self.look(&literal.value());
    }

    fn visit_macro(&mut self, node: &'ast syn::Macro) {
        self.tokens(node.tokens.clone());
    }
}
