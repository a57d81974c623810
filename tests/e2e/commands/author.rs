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

    let path = "course/reference/example/src/lib.rs";
    site.write(path, site.read(path).replace("seen.insert", "!seen.insert"));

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

#[test]
fn a_record_outlasts_prose_and_another_rust_but_hides_no_fault_of_the_prose() {
    let site = Site::new();
    site.run("new course course").expect(0);
    let valid = site.run("verify --course course").expect(0);
    assert!(!valid.stdout.contains("workflow"), "{}", valid.stdout);

    let gate = "verify --changed --course course";
    let path = "course/exercises/example/statement.md";
    let statement = site.read(path);
    site.write(path, statement.clone() + "\nSee R7.\n");
    for command in [gate, "verify --course course"] {
        let invalid = site.run(command).expect(1);
        assert_contains(&invalid.stdout, "unknown requirement `R7`");
        assert_contains(&invalid.stdout, "example NOT VALID");
    }

    site.write(path, statement + "\nSee R1.\n");
    site.write("course/.gitlab-ci.yml", "verify:\n  image: rust:1.2.3\n");
    let skipped = site.run(gate).expect(0);
    assert_contains(&skipped.stdout, "example skipped");
    assert_contains(&skipped.stdout, ".gitlab-ci.yml names 1.2.3");
}

#[test]
fn a_new_test_takes_one_run_and_one_command() {
    let site = Site::new();
    site.run("new course course").expect(0);
    let solution = site.read("course/reference/example/src/lib.rs");
    let does_nothing = "pub fn unique(_: &[u32]) -> Vec<u32> { Vec::new() }";
    for (name, code, default) in [
        ("perfect", solution.as_str(), "passed"),
        ("half-finished", does_nothing, "failed"),
        ("does-not-compile", "}", "not_compiled"),
    ] {
        let folder = format!("course/tests/submissions/example/{name}");
        let expected = format!("about = ''\n\n[verdicts] # Kept.\ndefault = '{default}'\n");
        site.write(&format!("{folder}/expected.toml"), expected);
        site.write(&format!("{folder}/src/lib.rs"), code);
    }
    let rubric = "course/rubrics/example.toml";
    site.write(rubric, site.read(rubric).replace("\"*\"", "\"R1\""));
    site.run("verify --course course").expect(0);

    let spec = "course/exercises/example/spec.rs";
    let old_tests = site.read(spec);
    let test = "#[test]\nfn test_empty() { assert!(unique(&[]).is_empty()); }\n";
    site.write(spec, format!("{old_tests}{test}"));
    let first = site.run("verify --course course").expect(3);
    let line = "\"spec/test_empty\" = \"passed\"";
    assert_contains(&first.stderr, "add `\"spec/test_empty\"` to the `checks`");
    for advice in ["`/// R1: ", line, "example --accept spec/test_empty"] {
        assert_contains(&first.stdout, advice);
    }

    // A test that correct work fails is not accepted.
    let accept = "verify example --accept spec/test_empty --course course";
    let path = "course/tests/submissions/example/half-finished/expected.toml";
    let expected = site.read(path);
    let wrong = test.replace("&[]", "&[1]");
    site.write(spec, format!("{old_tests}/// R1: nothing.\n{wrong}"));
    let refused = site.run(accept).expect(1);
    assert_contains(&refused.stdout, "the reference must pass everything");
    assert!(!refused.stdout.contains("by hand"), "{}", refused.stdout);
    assert_eq!(site.read(path), expected);

    site.write(spec, format!("{old_tests}/// R1: nothing.\n{test}"));
    let perfect = "course/tests/submissions/example/perfect/src/lib.rs";
    site.write(perfect, does_nothing.replace("Vec::new()", "vec![0]"));
    let refused = site.run(accept).expect(1);
    assert_contains(&refused.stdout, "the sample is correct work");
    assert_eq!(site.read(path), expected);

    site.write(perfect, &solution);
    let accepted = site.run(accept).expect(0);
    assert_contains(&accepted.stdout, line);
    assert_contains(&accepted.stdout, "3/3 samples as expected");
    assert_eq!(site.read(path), format!("{expected}{line}\n"));

    let gate = site.run("verify --changed --course course").expect(0);
    assert_contains(&gate.stdout, "example skipped");
    site.run("verify --accept spec/none --course course")
        .expect(2);
}

#[test]
fn verify_names_a_signature_of_the_starter_that_does_not_fit_the_tests() {
    let site = Site::new();
    site.run("new course course").expect(0);

    // Without requirements, the tests need not compile with the starter.
    let spec = "course/exercises/example/spec.rs";
    let test = "#[test]\nfn test_type() { assert_eq!(unique(&[1_u32]), [1]); }\n";
    site.write(spec, site.read(spec) + test);

    let path = "course/templates/example/src/lib.rs";
    site.write(path, site.read(path).replace("u32", "u8"));
    let output = site.run("verify --case template --course course").expect(0);
    assert_contains(&output.stdout, "warning \"signature/unique\"");
    assert_contains(&output.stdout, "Vec<u8>`, and the reference has");
}
