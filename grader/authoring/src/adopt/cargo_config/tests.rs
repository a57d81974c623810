//! Tests of the rules by which configuration files are found and merged.

use super::*;
use moulinette_host::permissions::write;

/// Reads the crate `course/lab`, with these files for `course` and for itself. The folder above
/// both has the user's own configuration.
fn read_with(outer: &str, inner: &str) -> AdoptedConfig {
    let place = tempfile::tempdir().unwrap();
    let home = place.path().canonicalize().unwrap();
    let personal = "build.rustflags = ['--cfg', 'personal']\nenv.PERSONAL = '1'";
    for (folder, text) in [("", personal), ("course", outer), ("course/lab", inner)] {
        write(&home.join(folder).join(cargo_config::FILE), text).unwrap();
    }

    // The temporary folder may itself be inside a project.
    let homes: Vec<_> = home.ancestors().map(|dir| dir.join(".cargo")).collect();
    read_crate(&home.join("course/lab"), &homes).unwrap()
}

#[test]
fn lists_of_flags_are_joined_and_strings_replace() {
    let joined = read_with(
        "build.rustflags = ['--cfg', 'a']",
        r#"build.rustflags = ['--cfg=b="1"', '--cfg', 'a']"#,
    );
    assert_eq!(joined.config.cfg, ["a", r#"b="1""#]);
    assert!(joined.config.env.is_empty() && joined.warnings.is_empty());

    let replaced = read_with("build.rustflags = '--cfg a'", "build.rustflags = '--cfg b'");
    assert_eq!(replaced.config.cfg, ["b"]);
}

#[test]
fn flags_of_matching_targets_replace_those_of_build() {
    let targets = format!(
        "target.'cfg(unix)'.rustflags = ['--cfg=a']
        target.{}.rustflags = ['--cfg=b']
        target.'cfg(windows)' = {{ rustflags = ['--cfg=c'], runner = 'wine' }}",
        host_triple()
    );

    let found = read_with(&targets, "build.rustflags = ['--cfg=d']");

    assert_eq!(found.config.cfg, ["a", "b"]);
    assert!(found.warnings.is_empty(), "{:?}", found.warnings);
}

#[test]
fn relative_variables_become_paths_in_the_crate() {
    let found = read_with(
        "[env]
        LEVEL = 'outer'
        ROOT = { value = '', relative = true }
        DATA = { value = 'other/../lab/data', relative = true }",
        "env.LEVEL = { value = 'inner', force = true }",
    );

    let path = |path: &str| Variable::Path { path: path.into() };
    assert_eq!(found.config.env["LEVEL"], Variable::Text("inner".into()));
    assert_eq!(found.config.env["ROOT"], path(""));
    assert_eq!(found.config.env["DATA"], path("data"));
}

#[test]
fn settings_that_are_not_applied_are_named() {
    let found = read_with(
        "alias.t = 'test'\nbuild.jobs = 1\nprofile.test.overflow-checks = false",
        "build.rustflags = ['-D', 'warnings', '--cfg', 'a']
        build.rustdocflags = ['--cfg', 'a', '--cfg', 'docs']
        env.RUSTC_BOOTSTRAP = '1'
        env.SHARED = { value = '../shared', relative = true }",
    );

    let named: Vec<_> = found
        .warnings
        .iter()
        .filter_map(|warning| warning.split('`').nth(1))
        .collect();
    let expected = [
        "--cfg docs",
        "-D warnings",
        "env.RUSTC_BOOTSTRAP",
        "env.SHARED",
        "profile.test",
    ];
    assert_eq!(named, expected);
    assert!(found.config.env.is_empty());
}

#[test]
fn variables_of_the_solution_are_applied_only_if_tests_need_them() {
    let mut found = read_with("", "env.KEY = 'to do'");
    let solution = read_with("", "env = { KEY = '42', ANSWER = '42', ROUNDS = '3' }");

    found.join(solution, |name| name != "ANSWER");

    assert_eq!(Vec::from_iter(found.config.env.keys()), ["KEY", "ROUNDS"]);
    assert_eq!(found.config.env["KEY"], Variable::Text("to do".into()));
    assert_eq!(found.warnings.len(), 3);
}
