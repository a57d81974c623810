//! Tests of reading a module tree from tokens.

use super::*;
use crate::testing::module_layouts::LAYOUTS;

#[test]
fn tree_has_exactly_the_files_that_rustc_reads() {
    for layout in LAYOUTS {
        let modules = read(&layout.all_files(), layout.root(), Cfg::host());

        let files: BTreeSet<String> = modules.into_iter().map(|module| module.file).collect();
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
