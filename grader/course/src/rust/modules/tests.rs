//! Tests of reading a module tree from tokens.

use std::process::Command;

use fs_err as fs;

use super::layouts::{LAYOUTS, Layout};
use super::*;
use crate::file_path::join;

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
fn tree_has_exactly_the_files_that_rustc_reads() {
    for layout in LAYOUTS {
        let modules = read(&layout.all_files(), layout.root(), Cfg::host());

        let files: BTreeSet<String> = modules.into_iter().map(|module| module.file).collect();
        assert_eq!(files, files_read_by_rustc(layout), "{}", layout.name);
        assert_eq!(files, layout.compiled_paths(), "{}", layout.name);
    }
}

#[test]
fn missing_files_follow_the_rules_and_stay_in_the_package() {
    let root = r#"#[path = "p"] mod a { mod b; #[path = "../../../x.rs"] mod c; }"#;
    let files = [("src/lib.rs".to_owned(), root.to_owned())];

    let modules = read(&files.into(), "src/lib.rs", Cfg::host());

    let items = &modules[1].items;
    assert_eq!(items[0].missing_files, ["src/p/b.rs", "src/p/b/mod.rs"]);
    assert_eq!(items[1].missing_files, [""; 0]);
}

#[test]
fn cycles_and_paths_that_leave_the_top_folder_lead_nowhere() {
    let root = r#"
        #[path = "lib.rs"] mod cycle;
        #[path = "../../a.rs"] mod above;
        #[path = "/src"] mod absolute { mod a; }"#;
    let files = [("src/lib.rs", root), ("a.rs", ""), ("src/a.rs", "")];
    let files = files.map(|(path, text)| (path.to_owned(), text.to_owned()));

    let modules = read_with_disabled(&files.into(), "src/lib.rs");

    assert!(modules.iter().all(|module| module.file == "src/lib.rs"));
}
