//! Gives the course's copy of a solution the names of its starter's package, library and programs.
//!
//! Students' code and manifests have the starter's names. Students also get the tests, so the tests
//! must use the starter's names too.

use std::collections::BTreeSet;
use std::ops::Range;

use super::Files;
use super::crate_copy::CrateCopy;
use super::crates::{Crate, Pair};
use super::differences::rust_texts;
use moulinette_course::manifest::{DependencyKind, Manifest, TargetList};
use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::source_edit::patch;
use moulinette_submission::modules;
use moulinette_submission::tokens::{Kind, Tokens, with_lexer};

/// The ways in which a test names a program. Each pair is the text before the name and the text
/// after it.
const PROGRAM_CONTEXTS: [(&str, &str); 8] = [
    ("target/debug/", "\""),
    ("target/release/", "\""),
    ("\"--bin\", \"", "\""),
    ("\"-p\", \"", "\""),
    ("\"CARGO_BIN_EXE_", "\""),
    ("cargo_bin(\"", "\")"),
    ("cargo_bin!(\"", "\")"),
    ("cargo_bin_cmd!(\"", "\")"),
];

/// Returns the name by which students import the library of an exercise.
pub(super) fn library_name(pair: &Pair) -> String {
    if let Some(library) = pair.starter.library() {
        return library.name.clone();
    }

    // Students must add the library themselves. It is named after their package, unless the
    // solution's manifest chooses a name under `[lib]`.
    match pair.solution.library() {
        Some(library) if library.name != pair.solution.import_name() => library.name.clone(),
        _ => pair.starter.import_name(),
    }
}

/// Gives `reference`, the copy of the solution of `pair`, the starter's names for its Cargo
/// package, its library and its programs.
pub(super) fn to_starter(reference: &mut CrateCopy<'_>, pair: &Pair) {
    use_starter_package_name(&mut reference.manifest, pair);
    use_starter_library_name(reference, pair);
    use_starter_program_names(reference, pair);
}

/// Changes paths such as `../../target/debug` in a crate to `target/debug`, if they lead to the
/// `target` of the solution's workspace. Students get the crate without that workspace.
pub(super) fn use_own_target(copy: &mut CrateCopy<'_>, pair: &Pair) {
    let Crate { dir, workspace, .. } = &pair.solution;
    let workspace = workspace.canonicalize().unwrap_or(workspace.clone());
    let Ok(below_workspace) = dir.strip_prefix(workspace) else {
        return;
    };
    let depth = below_workspace.components().count();

    // `../target` also exists for a member of the workspace that `init` writes.
    let can_be_member = !copy.manifest.has_root_tables();
    if depth == 1 && can_be_member {
        return;
    }

    let shared_target = "../".repeat(depth) + "target/";
    edit_texts(&mut copy.files, |_, text| {
        text.replace(&shared_target, "target/")
    });
}

fn use_starter_package_name(manifest: &mut Manifest, pair: &Pair) {
    let old_name = pair.solution.package.name.as_str();
    let new_name = pair.starter.package.name.as_str();
    let package = manifest.section("package");
    package.insert("name".to_owned(), new_name.into());

    // A crate may depend on itself, to give its tests a feature.
    let dev_dependencies = manifest.dependencies_of(DependencyKind::Dev);
    if dev_dependencies.iter().any(|entry| entry.name == old_name) {
        let entries = manifest.section("dev-dependencies");
        if let Some(entry) = entries.remove(old_name) {
            entries.insert(new_name.to_owned(), entry);
        }
    }
}

/// Renames the solution's library in the manifest, and in the code that imports the library.
fn use_starter_library_name(reference: &mut CrateCopy<'_>, pair: &Pair) {
    let Some(library) = pair.solution.library() else {
        return;
    };
    let new_name = library_name(pair);

    // Without a name under `[lib]`, cargo names the library after the package.
    let has_explicit_name = reference.manifest.declared_library_name().is_some();
    if has_explicit_name || new_name != pair.starter.import_name() {
        let lib_table = reference.manifest.section("lib");
        lib_table.insert("name".to_owned(), new_name.as_str().into());
    }

    let root = pair.solution.root(library);
    rename_library(&mut reference.files, &root, &library.name, &new_name);
}

/// Gives each program of the solution the name of the starter's program with the same root file.
/// If the starter has no such program, only a program that is named after the package is renamed.
fn use_starter_program_names(reference: &mut CrateCopy<'_>, pair: &Pair) {
    let Pair {
        starter, solution, ..
    } = pair;

    for program in solution.programs() {
        let root = solution.root(program);
        let of_starter = starter.programs().find(|other| starter.root(other) == root);
        let new_name = match of_starter {
            Some(of_starter) => of_starter.name.as_str(),
            None if program.name == solution.package.name.as_str() => starter.package.name.as_str(),
            None => continue,
        };

        name_program(&mut reference.manifest, &root, &program.name, new_name);
        rename_program(&mut reference.files, &program.name, new_name);
    }
}

/// Changes the name of a program in the `manifest` from `old` to `new`. `root` is the program's
/// root file. The Cargo package must already have its new name.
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

/// Changes the name of a program from `old` to `new` wherever the tests among `files` start that
/// program.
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

/// Changes the name of the crate's own library from `old` to `new` wherever `files` import it.
/// `root` is the library's root file.
fn rename_library(files: &mut Files, root: &str, old: &str, new: &str) {
    if old == new {
        return;
    }
    let modules = modules::read(&rust_texts(files), root, Cfg::host());
    let own_files: BTreeSet<String> = modules.into_iter().map(|module| module.file).collect();

    edit_texts(files, |path, text| {
        let mut imports = find_imports(text, old);
        // A library imports itself only in its doctests. In its code, the same name is a module.
        if own_files.contains(path) {
            let literals = literals(text);
            imports.retain(|import| literals.iter().any(|bytes| bytes.contains(&import.start)));
        }
        replace(text, imports, new)
    });
}

/// Changes the name of a crate from `old` to `new` wherever `files` import that crate.
pub(super) fn rename_imports(files: &mut Files, old: &str, new: &str) {
    edit_texts(files, |_, text| replace(text, find_imports(text, old), new));
}

/// Replaces the text of each Rust or Markdown file with the result of `edit(path, text)`. Markdown
/// files are included because they may hold doctests.
pub(super) fn edit_texts(files: &mut Files, edit: impl Fn(&str, &str) -> String) {
    for (path, bytes) in files {
        let may_have_code = path.ends_with(".rs") || path.ends_with(".md");
        if may_have_code && let Ok(text) = str::from_utf8(bytes) {
            *bytes = edit(path, text).into_bytes();
        }
    }
}

/// Returns `text` with each of the byte ranges in `places` replaced by `new`.
fn replace(text: &str, places: Vec<Range<usize>>, new: &str) -> String {
    let patches: Vec<_> = places
        .into_iter()
        .map(|bytes| (bytes, new.to_owned()))
        .collect();
    patch(text, patches)
}

/// Returns the byte ranges in `text` at which `name` refers to a crate, as in `name::f()`, `use
/// name` and `extern crate name`. Comments are searched too, because they may hold doctests.
pub(super) fn find_imports(text: &str, name: &str) -> Vec<Range<usize>> {
    let mut imports = Vec::new();
    for (start, _) in text.match_indices(name) {
        let end = start + name.len();
        let before = &text[..start];
        let after = &text[end..];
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

/// Returns whether a name that follows the text `before` continues a path, as in `a::name` and
/// `a::{b, name}`. Such a name cannot be a crate.
fn continues_path(before: &str) -> bool {
    if let Some(parent) = before.strip_suffix("::") {
        return parent.ends_with(is_in_word) || parent.ends_with('>');
    }

    // Search backwards, within the statement, for an unclosed `{` that follows `::`.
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
