//! Gives the course's copy of a solution the names of its starter's package, library and programs.
//!
//! Students' code and manifests have the starter's names. The tests are published, so they must
//! import those too.

use std::collections::BTreeSet;
use std::ops::Range;

use super::Files;
use super::crates::Pair;
use super::differences::{host_cfg, rust_texts};
use super::draft::CrateCopy;
use moulinette_course::manifest::{DependencyKind, Manifest, TargetList};
use moulinette_course::source_edit::patch;
use moulinette_submission::modules;
use moulinette_submission::tokens::{Kind, Tokens, with_lexer};

/// The texts before the name of a program in a test, and after it.
const PROGRAM_CONTEXTS: [(&str, &str); 4] = [
    ("\"CARGO_BIN_EXE_", "\""),
    ("cargo_bin(\"", "\")"),
    ("cargo_bin!(\"", "\")"),
    ("cargo_bin_cmd!(\"", "\")"),
];

/// Returns the name by which students import the library of an exercise.
pub(super) fn library_name(pair: &Pair) -> String {
    match (pair.starter.library(), pair.solution.library()) {
        (Some(library), _) => library.name.clone(),
        (None, Some(library)) if library.name != pair.solution.import_name() => {
            library.name.clone()
        }
        (None, _) => pair.starter.import_name(),
    }
}

/// Changes the names in `reference`, which is the solution of `pair`, to those of the starter.
pub(super) fn to_starter(reference: &mut CrateCopy<'_>, pair: &Pair) {
    let Pair {
        starter, solution, ..
    } = pair;
    let package = starter.package.name.as_str();
    let manifest = &mut reference.manifest;
    manifest
        .section("package")
        .insert("name".to_owned(), package.into());

    // A crate may depend on itself, to give its tests a feature.
    let old_package = solution.package.name.as_str();
    let dev_dependencies = manifest.dependencies_of(DependencyKind::Dev);
    if dev_dependencies
        .iter()
        .any(|dependency| dependency.name == old_package)
        && let Some(entry) = manifest.section("dev-dependencies").remove(old_package)
    {
        manifest
            .section("dev-dependencies")
            .insert(package.to_owned(), entry);
    }

    if let Some(library) = solution.library() {
        let name = library_name(pair);
        let has_explicit_name = manifest.declared_library_name().is_some();
        if has_explicit_name || name != starter.import_name() {
            manifest
                .section("lib")
                .insert("name".to_owned(), name.as_str().into());
        }
        rename_library(
            &mut reference.files,
            &solution.root(library),
            &library.name,
            &name,
        );
    }

    for program in solution.programs() {
        let root = solution.root(program);
        let name = match starter.programs().find(|own| starter.root(own) == root) {
            Some(own) => own.name.as_str(),
            None if program.name == solution.package.name.as_str() => package,
            None => continue,
        };
        name_program(manifest, &root, &program.name, name);
        rename_program(&mut reference.files, &program.name, name);
    }
}

/// Makes `new` the name of the program with this `root` file, which was called `old`.
fn name_program(manifest: &mut Manifest, root: &str, old: &str, new: &str) {
    if manifest.default_program() == Some(old) {
        let package = manifest.section("package");
        package.insert("default-run".to_owned(), new.into());
    }

    // Cargo names an undeclared `src/main.rs` after the package, and any other after its file.
    let has_default_name = root != "src/main.rs" || manifest.package_name() == Some(new);
    let settings = toml::toml! { name = new path = root };
    match manifest.target_mut(TargetList::Programs, old) {
        Some(declared) if old != new => declared.extend(settings),
        None if !has_default_name => manifest.add_target(TargetList::Programs, settings),
        _ => {}
    }
}

/// Changes the name by which the tests among `files` ask for a program.
fn rename_program(files: &mut Files, old: &str, new: &str) {
    edit_texts(files, |_, text| {
        let mut edited = text.to_owned();
        for (before, after) in PROGRAM_CONTEXTS {
            edited = edited.replace(
                &format!("{before}{old}{after}"),
                &format!("{before}{new}{after}"),
            );
        }
        edited
    });
}

/// Changes the imports of the library whose root file among `files` is `root`.
fn rename_library(files: &mut Files, root: &str, old: &str, new: &str) {
    if old == new {
        return;
    }
    let modules = modules::read(&rust_texts(files), root, &host_cfg());
    let own_files: BTreeSet<String> = modules.into_iter().map(|module| module.file).collect();

    edit_texts(files, |path, text| {
        let mut imports = find_imports(text, old);
        // A library names itself only in its documentation. In its code, this is a module.
        if own_files.contains(path) {
            let literals = literals(text);
            imports.retain(|import| literals.iter().any(|bytes| bytes.contains(&import.start)));
        }
        replace(text, imports, new)
    });
}

/// Changes the imports of the crate `old` in `files`.
pub(super) fn rename_imports(files: &mut Files, old: &str, new: &str) {
    edit_texts(files, |_, text| replace(text, find_imports(text, old), new));
}

/// Replaces each Rust and Markdown file with the result of `edit` for its path and its text.
/// Markdown may hold doctests.
pub(super) fn edit_texts(files: &mut Files, edit: impl Fn(&str, &str) -> String) {
    for (path, bytes) in files {
        let may_have_code = path.ends_with(".rs") || path.ends_with(".md");
        if may_have_code && let Ok(text) = str::from_utf8(bytes) {
            *bytes = edit(path, text).into_bytes();
        }
    }
}

fn replace(text: &str, places: Vec<Range<usize>>, new: &str) -> String {
    let patches: Vec<_> = places
        .into_iter()
        .map(|bytes| (bytes, new.to_owned()))
        .collect();
    patch(text, patches)
}

/// Returns the places in `text` where `name` starts a path, or is imported on its own. Comments
/// count, because of doctests.
pub(super) fn find_imports(text: &str, name: &str) -> Vec<Range<usize>> {
    let mut imports = Vec::new();
    for (start, _) in text.match_indices(name) {
        let end = start + name.len();
        let (before, after) = text.split_at(start);
        let after = &after[name.len()..];
        if before.ends_with(is_in_word) || after.starts_with(is_in_word) {
            continue;
        }

        let previous_word = before.split_whitespace().next_back();
        let is_imported = matches!(previous_word, Some("use" | "crate"));
        // `name::<T>()` calls a function.
        let has_path = after.starts_with("::") && !after.starts_with("::<");
        if is_imported || (has_path && !continues_path(before)) {
            imports.push(start..end);
        }
    }
    imports
}

fn is_in_word(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

/// Returns whether a name after `before` is inside a path, as in `a::name` and `a::{b, name}`.
fn continues_path(before: &str) -> bool {
    if let Some(parent) = before.strip_suffix("::") {
        return parent.ends_with(is_in_word) || parent.ends_with('>');
    }

    let mut depth = 0;
    for (at, character) in before.char_indices().rev() {
        match character {
            ';' => return false,
            '}' => depth += 1,
            '{' if depth == 0 => return before[..at].ends_with("::"),
            '{' => depth -= 1,
            _ => {}
        }
    }
    false
}

/// Returns the byte ranges of the literals and doc comments of a Rust file.
pub(super) fn literals(text: &str) -> Vec<Range<usize>> {
    with_lexer(|| {
        let tokens = Tokens::read(text);
        (0..tokens.len())
            .filter(|at| matches!(tokens.kind(*at), Some(Kind::Literal(_))))
            .map(|at| tokens.span(at).byte_range())
            .collect()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_names_of_the_crate_are_replaced() {
        let text = "use @::{a, old::b}; use @ as x; extern crate @; use {@::c, d::{e}, @::f};
            fn t() { let old = ::@::old::g(bold::h(), old::<u8>(), old_2::i()); @::j(old) }";

        let mut files = Files::from([("tests/a.rs".to_owned(), text.replace('@', "old").into())]);
        rename_imports(&mut files, "old", "new");

        assert_eq!(
            str::from_utf8(&files["tests/a.rs"]),
            Ok(&*text.replace('@', "new"))
        );
    }

    #[test]
    fn a_library_changes_only_in_its_documentation() {
        let text = "/// ```\n/// # use @::f;\n/// ```\npub use old::f;\n/** @::f() */ mod old {}";

        let mut files = Files::from([("src/lib.rs".to_owned(), text.replace('@', "old").into())]);
        rename_library(&mut files, "src/lib.rs", "old", "new");

        assert_eq!(
            str::from_utf8(&files["src/lib.rs"]),
            Ok(&*text.replace('@', "new"))
        );
    }
}
