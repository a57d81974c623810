//! Compares the module trees of the [`LAYOUTS`] with the files that rustc reads.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use fs_err as fs;

use super::*;
use crate::file_path::join;
use crate::testing::module_layouts::{LAYOUTS, Layout};

/// Returns the file of each module of the crate whose root is `root`.
fn module_files(root: &str, files: &BTreeMap<String, String>) -> BTreeSet<String> {
    let parse_file = |path: &str| Some(syn::parse_file(files.get(path)?).ok()?.items);

    let mut found = BTreeSet::new();
    let mut pending = Vec::from_iter(Module::root(root, &parse_file));
    while let Some(module) = pending.pop() {
        pending.extend(module.submodules(&parse_file));
        found.insert(module.file);
    }
    found
}

/// Returns the files that rustc lists as the inputs of the crate.
fn files_read_by_rustc(layout: &Layout) -> BTreeSet<String> {
    let folder = tempfile::tempdir().unwrap();
    for (path, text) in layout.all_files() {
        let path = folder.path().join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    let output = Command::new("rustc")
        .args(["--edition=2024", "--test", "--emit=dep-info=-"])
        .arg(layout.root())
        .current_dir(folder.path())
        .output()
        .unwrap();
    assert!(output.status.success(), "{}: {output:?}", layout.name);

    // Each input has a line `PATH:` of its own.
    let rules = String::from_utf8(output.stdout).unwrap();
    let inputs = rules.lines().filter_map(|line| line.strip_suffix(':'));
    inputs.map(|path| join("", path)).collect()
}

#[test]
fn rustc_reads_exactly_the_compiled_files_of_each_layout() {
    for layout in LAYOUTS {
        let expected = layout.compiled_paths();
        assert_eq!(files_read_by_rustc(layout), expected, "{}", layout.name);
    }
}

#[test]
fn tree_has_the_files_of_every_configuration_and_no_others() {
    for layout in LAYOUTS {
        let mut expected = layout.compiled_paths();
        expected.extend(layout.configured_out.iter().map(ToString::to_string));

        let found = module_files(layout.root(), &layout.all_files());

        assert_eq!(found, expected, "{}", layout.name);
    }
}

#[test]
fn cycles_and_paths_that_leave_the_top_folder_lead_nowhere() {
    let root = r#"
        #[path = "lib.rs"] mod cycle;
        #[path = "../../a.rs"] mod above;
        #[path = "/src"] mod absolute { mod a; }"#;
    let files = [("src/lib.rs", root), ("a.rs", ""), ("src/a.rs", "")];
    let files = files.map(|(path, text)| (path.to_owned(), text.to_owned()));

    let found = module_files("src/lib.rs", &files.into());

    assert_eq!(Vec::from_iter(found), ["src/lib.rs"]);
}
