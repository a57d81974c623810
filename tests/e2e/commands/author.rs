//! The commands for course authors.

use crate::support::{OwnFiles, Site, assert_contains, finish, moulinette, repository};

#[test]
fn new_writes_a_course_that_verify_accepts_until_its_reference_breaks() {
    let site = Site::new();
    site.run("new course course").expect(0);
    let own_files = OwnFiles::add(&site.path("course/exercises/example"));

    let valid = site.run("verify --course course").expect(0);
    assert_contains(&valid.stdout, "example valid");
    assert!(!valid.stdout.contains("warning"), "{}", valid.stdout);

    let path = "course/rubrics/example.toml";
    site.write(path, site.read(path).replace("= 100", "= 40"));
    let gate = "verify --changed --course course";
    assert_contains(&site.run(gate).expect(0).stdout, "example skipped");
    let dry_run = || site.run(&format!("{gate} --dry-run")).expect(0).stdout;
    assert!(!dry_run().contains("would be verified"));

    let path = "course/reference/example/src/lib.rs";
    site.write(path, site.read(path).replace("seen.insert", "!seen.insert"));

    assert_contains(&dry_run(), "example would be verified");

    // Neither a partial run nor a failed run is recorded.
    site.run("verify --case template --course course").expect(0);
    for _ in 0..2 {
        let invalid = site.run(gate).expect(1);
        assert_contains(&invalid.stdout, "the reference must pass everything");
        assert_contains(&invalid.stdout, "changed since example was last valid");
    }
    own_files.assert_intact("verify");
}

#[test]
fn sample_is_exported_and_its_edit_becomes_a_patch() {
    let site = Site::new();
    let run = |arguments| {
        let mut command = site.command(arguments);
        command.arg("--course").arg(repository());
        finish(command)
    };
    run("sample export out ex00/perfect").expect(0);

    let path = "out/ex00/perfect/src/lib.rs";
    site.write(path, site.read(path) + "// An edit.\n");
    let patch = run("sample diff ex00/perfect out/ex00/perfect").expect(0);
    assert_contains(&patch.stdout, "+// An edit.");

    let own_files = OwnFiles::add(&site.path("out"));
    run("sample export out ex00/half-finished").expect(0);
    run("sample export out ex00/perfect").expect(2);
    own_files.assert_intact("sample export");
    assert_contains(&site.read(path), "// An edit.");
}

#[test]
fn schema_prints_json_schemas() {
    for kind in ["scorecard", "rubric", "exercise"] {
        let schema = moulinette(["schema", kind]).expect(0).json();
        assert!(
            schema["$schema"]
                .as_str()
                .is_some_and(|text| text.contains("json-schema.org")),
            "{kind}: {schema}"
        );
        assert!(
            schema["properties"]
                .as_object()
                .is_some_and(|all| !all.is_empty()),
            "{kind}: {schema}"
        );
    }
}
