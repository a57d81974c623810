//! Tests of manifest settings.

use super::*;
use crate::fixtures::sources;

const TRIPLE: &str = "x86_64-unknown-linux-gnu";

fn read(text: &str) -> StudentManifest {
    StudentManifest::read(&sources(text, ""))
}

#[test]
fn edition_follows_cargo_and_falls_back_to_2024() {
    assert_eq!(read("edition = '2021'").edition(), Edition::E2021);
    assert_eq!(read("").edition(), Edition::E2015);
    assert_eq!(read("edition.workspace = true").edition(), Edition::E2024);
    assert_eq!(
        StudentManifest::read(&Sources::default()).edition(),
        Edition::E2024
    );
}

#[test]
fn default_features_and_the_target_select_dependencies() {
    let manifest = read(
        "[dependencies]
         json = { package = 'serde_json', version = '1', optional = true }
         serde = { version = '1', optional = true }
         rand = { version = '0.8', optional = true }
         [target.'cfg(unix)'.dependencies.tokio]
         version = '1'
         [target.'cfg(windows)'.dependencies]
         winapi = '0.3'
         [dev-dependencies]
         criterion = '0.5'
         [features]
         default = ['wire']
         wire = ['dep:json', 'serde/rc', 'rand?/std']
         off = ['rand']",
    );
    assert_eq!(manifest.features(), ["default", "serde", "wire"]);

    let active = manifest.dependencies(TRIPLE, &[]);
    let found: Vec<_> = active
        .iter()
        .map(|one| (&*one.name, &*one.package, manifest.line(&one.keys)))
        .collect();

    assert_eq!(
        found,
        [
            ("json", "serde_json", 4),
            ("serde", "serde", 5),
            ("tokio", "tokio", 7)
        ]
    );
    assert_eq!(active[1].features, ["rc"].into());
}

#[test]
fn dev_dependencies_are_found_in_every_table_that_cargo_reads() {
    let manifest = read(
        "edition = '2021'
         [dev_dependencies]
         rand = { version = '0.8', default_features = false }
         [target.'cfg(unix)'.dev_dependencies]
         hex = '0.4'
         [target.'cfg(windows)'.dev-dependencies]
         winapi = '0.3'
         [features]
         default = ['default_features']
         default_features = []",
    );

    let mut found = Vec::new();
    for one in manifest.dev_dependencies() {
        let line = manifest.line(&one.keys);
        found.push((one.has_default_features(), line, one.name));
    }
    assert_eq!(found, [(false, 5, "rand".into()), (true, 7, "hex".into())]);
    assert_eq!(manifest.features(), ["default", "default_features"]);
}

#[test]
fn values_are_inherited_from_the_workspace() {
    let mut sources = sources(
        "version.workspace = true\n[dependencies]\nrand.workspace = true",
        "",
    );
    sources.workspace =
        Some("[workspace]\npackage.version = '1.2.3'\ndependencies.rand = '0.9'".to_owned());
    let manifest = StudentManifest::read(&sources);
    let variables = manifest.environment("ex00");

    assert!(variables.contains(&("CARGO_PKG_VERSION_MINOR", "2".to_owned())));
    assert!(variables.contains(&("CARGO_CRATE_NAME", "my_clocks".to_owned())));

    let rand = &manifest.dependencies(TRIPLE, &[])[0];
    assert_eq!(
        (&*rand.entry.req().to_string(), manifest.line(&rand.keys)),
        ("^0.9", 5)
    );
}

#[test]
fn invalid_syntax_or_value_is_fatal_and_has_its_line() {
    for text in ["edition = ", "edition = '2022'", "version = '1'"] {
        assert_eq!(read(text).error.map(|error| error.line), Some(3), "{text}");
    }
}

#[test]
fn unknown_keys_are_no_error() {
    assert_eq!(read("colour = 'red'\n[extra]\nsize = 1").error, None);
}

#[test]
fn edition_of_a_target_applies_to_it_alone() {
    let manifest = read("edition = '2021'\n[lib]\nedition = '2018'");

    assert_eq!(manifest.edition_of(None), Some(Edition::E2018));
    assert_eq!(
        manifest.edition_of(Some("src/main.rs")),
        Some(Edition::E2021)
    );
}
