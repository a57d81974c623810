//! Tests of reading and editing manifests.

use std::collections::BTreeSet;
use std::process::Command;

use super::*;

const PACKAGE: &str = "[package]\nname = 'lab'\nedition = '2024'\n";

/// The files of the package in the tests of targets.
const FILES: [&str; 7] = [
    "src/main.rs",
    "src/bin/tool.rs",
    "tests/a.rs",
    "tests/b/main.rs",
    "tests/common/mod.rs",
    "tests/.hidden.rs",
    "other/c.rs",
];

fn parse(text: &str) -> Manifest {
    Manifest::parse(text).unwrap()
}

/// Returns `NAME PATH` for each target that `cargo metadata` lists for the manifest `text`.
fn targets_of_cargo(text: &str) -> BTreeSet<String> {
    let temporary = tempfile::tempdir().unwrap();
    let folder = temporary.path().canonicalize().unwrap();
    for path in FILES {
        fs_err::create_dir_all(folder.join(path).parent().unwrap()).unwrap();
        fs_err::write(folder.join(path), "").unwrap();
    }
    fs_err::write(folder.join(FILE), format!("{text}\n[workspace]")).unwrap();

    let output = Command::new(env!("CARGO"))
        .args(["metadata", "--no-deps", "--offline", "--format-version=1"])
        .current_dir(&folder)
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    let metadata: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();

    let mut targets = BTreeSet::new();
    for target in metadata["packages"][0]["targets"].as_array().unwrap() {
        let name = target["name"].as_str().unwrap();
        let root = Path::new(target["src_path"].as_str().unwrap());
        let path = root.strip_prefix(&folder).unwrap();
        targets.insert(format!("{name} {}", path.display()));
    }
    targets
}

/// `cargo_toml` 1.0.1 alone differs from cargo in each of these cases: it lists hidden files, finds
/// no file for a target if discovery is off, and lists a file or a name twice.
#[test]
fn targets_are_those_that_cargo_lists() {
    for declarations in [
        "",
        "autotests = false\n[[test]]\nname = 'b'",
        "autobins = false\n[[bin]]\nname = 'lab'",
        "[[test]]\nname = 'renamed'\npath = './tests/a.rs'",
        "[[test]]\nname = 'a'\npath = 'other/c.rs'",
        "[[bin]]\nname = 'lab'\npath = 'src/bin/tool.rs'",
    ] {
        let text = format!("{PACKAGE}{declarations}");
        let mut manifest = CargoManifest::parse(&text).unwrap();

        manifest.complete(None, &FILES).unwrap();

        let mut targets = BTreeSet::new();
        for target in manifest.bin.iter().chain(&manifest.test) {
            let name = target.name.as_ref().unwrap();
            targets.insert(format!("{name} {}", target.path.as_ref().unwrap()));
        }
        assert_eq!(targets, targets_of_cargo(&text), "{declarations}");
    }
}

#[test]
fn default_features_include_optional_dependencies_of_any_platform() {
    let manifest = CargoManifest::parse(
        "dependencies = { a = '1', b = { optional = true }, c = { optional = true } }
         target.'cfg(unix)'.dependencies.d.optional = true
         features = { default = ['on', 'a/x', 'b/x', 'c?/x'], on = ['d'], off = ['c'] }",
    );

    let expected = ["b", "d", "default", "on"];
    assert_eq!(manifest.unwrap().default_features(), expected);
}

#[test]
fn invalid_value_hides_no_other_fact() {
    let text = "package = { name = 'my-lab', edition = 2022 }\nbin = 3\ndependencies = 'a'";
    let manifest = parse(text);

    assert_eq!(manifest.library_name().as_deref(), Some("my_lab"));
    assert_eq!(manifest.targets(TargetList::Programs), []);
    assert!(manifest.dependencies().is_empty());
    assert!(CargoManifest::parse(text).is_err());
}

#[test]
fn dependencies_of_all_tables_are_listed() {
    let manifest = parse(
        "dependencies.a = '1'
         dev_dependencies.b = '1'
         target.'cfg(unix)'.build-dependencies.c = '1'
         patch.crates-io.d.path = 'd'
         workspace.dependencies.e = '1'",
    );

    let mut found = Vec::new();
    for dependency in manifest.dependencies() {
        found.push((dependency.name, dependency.kind, dependency.platform()));
    }
    found.sort_by_key(|(name, ..)| *name);

    let expected = [
        ("a", DependencyKind::Normal, None),
        ("b", DependencyKind::Dev, None),
        ("c", DependencyKind::Build, Some("cfg(unix)")),
        ("d", DependencyKind::Patch, None),
    ];
    assert_eq!(found, expected);
}

#[test]
fn inheriting_adds_features_and_moves_each_path_from_its_own_base() {
    let root = parse(
        "workspace.package.edition = '2021'
         workspace.dependencies.a = { path = 'a', features = ['x'] }",
    );
    let mut manifest = parse(
        "package = { edition.workspace = true, readme.workspace = true }
         dependencies.a = { workspace = true, features = ['y'], default-features = false }
         dependencies.b.path = 'b'",
    );

    let in_package = |path: &str| format!("package/{path}");
    manifest.inherit(&root, in_package, |path| format!("root/{path}"));

    let expected = parse(
        "package.edition = '2021'
         dependencies.a = { path = 'root/a', features = ['x', 'y'] }
         dependencies.b.path = 'package/b'",
    );
    assert_eq!(manifest.into_table(), expected.into_table());
}

#[test]
fn comments_survive_only_an_added_workspace() {
    let text = format!("# Note\n{PACKAGE}");
    let mut manifest = parse(&text);

    manifest.make_workspace();
    assert_eq!(manifest.clone().into_text(), text + "\n[workspace]\n");

    manifest.section("features");
    assert!(manifest.into_text().starts_with("[package]\n"));
}

#[test]
fn spaces_around_the_version_are_accepted() {
    assert!(CargoManifest::parse("package = { name = 'lab', version = '0.1.0 ' }").is_ok());
    assert!(CargoManifest::parse("package = { name = 'lab', version = '0. 1.0' }").is_err());
}
