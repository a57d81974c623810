//! `verify` reuses the results of unchanged cases, tries starters, and tests the cap.

use std::fs;
use std::hash::{BuildHasher, RandomState};

use moulinette_authoring::verify::files::check_layout;
use moulinette_course::catalog::Catalog;

use crate::support::{Site, assert_contains, checkout, moulinette, short_course};

/// Returns a mutant whose merge adds the counters. `note` makes its source unique.
fn mutant(note: &str) -> String {
    format!(
        r#"
[[mutant]]
name = "merge-adds-counters-{note}"
mistake = "Merging adds the counters."
file = "src/clock.rs"
find = "Some(mine) => *mine = theirs.max(*mine),"
replace = "Some(mine) => {{ let _ = \"{note}\"; *mine = mine.saturating_add(theirs.get()) }}"
caught_by = ["hidden/merge_takes_the_maximum_then_ticks"]
"#
    )
}

#[test]
fn misnamed_file_gets_the_closest_known_name() {
    let mut course = checkout().clone();
    course.insert("exercises/ex00/check.rs".to_owned(), String::new());
    let id = "ex00".parse().expect("the ID is valid");
    let catalog = Catalog::read_with_extensions(checkout(), &[id]).expect("the course is valid");

    let package = catalog.packages.values().next().expect("ex00 exists");
    let problems = format!("{:?}", check_layout(&course, package));
    assert_contains(&problems, "is not used; did you mean `checks.rs`?");
}

/// Returns a folder with a new course, after adding a text to the end of each of the `files`.
fn extend_new_course(files: &[(&str, &str)]) -> Site {
    let site = Site::new();
    site.run("new course course").expect(0);
    for (path, text) in files {
        let path = format!("course/{path}");
        site.write(&path, site.read(&path) + text);
    }
    site
}

#[test]
fn a_misspelt_case_is_refused() {
    let site = extend_new_course(&[]);
    let outcome = site.run("verify --case tmplate --course course").expect(2);
    assert_contains(&outcome.stderr, "`--case` selects no case");
}

#[test]
fn a_new_exercise_gets_all_its_errors_in_one_run() {
    let requirement = "[[requirement]]\nid = 'R2'\ntext = 'More.'\nconcepts = ['5.4.f/g']\n";
    let site = extend_new_course(&[
        ("exercises/example/exercise.toml", requirement),
        ("exercises/example/spec.rs", "#[test]\nfn more() {}\n"),
        (
            "templates/example/Cargo.toml",
            "[build-dependencies]\nbase64 = '0.22'\n",
        ),
    ]);
    let verify = "verify example --case nothing --course course";

    let report = site.run(verify).expect(1).stdout;
    for error in ["`5.4.f/g`", "`/// R2:`", "`base64` differs"] {
        assert_contains(&report, error);
    }

    site.write("course/rubrics/example.toml", "pints = 3");
    let outcome = site.run(verify).expect(3);
    assert_contains(&outcome.stderr, "example.toml");
    assert_contains(&outcome.stdout, "`/// R2:`");

    let path = "course/exercises/example/exercise.toml";
    site.write(path, site.read(path) + "txet = 'More.'");
    assert_contains(&site.run(verify).expect(3).stdout, "`base64` differs");

    site.write(path, "[mistake");
    site.write("course/exercises/example/checks.rs", "fn");
    site.write("course/exercises/example/mutant.toml", "");
    let outcome = site.run(verify).expect(3);
    for file in ["exercise.toml", "checks.rs", "example.toml"] {
        assert_contains(&outcome.stderr, file);
    }
    assert_contains(&outcome.stdout, "did you mean `mutants.toml`?");
}

#[test]
fn a_reference_that_does_not_compile_hides_no_other_error() {
    let site = extend_new_course(&[
        ("reference/example/src/lib.rs", "const A: u8 = unknown;"),
        ("exercises/example/spec.rs", "#[test]\nfn more() {}\n"),
        ("rubrics/example.toml", "pints = 3"),
    ]);
    site.write("course/exercises/example/mutant.toml", "");

    let outcome = site.run("verify --course course").expect(3);
    assert_contains(&outcome.stderr, "`unknown`");
    assert_contains(&outcome.stdout, "pints");
    assert_contains(&outcome.stdout, "did you mean `mutants.toml`?");
    assert!(!outcome.stdout.contains("tests.lock"), "{}", outcome.stdout);
}

#[test]
fn init_tells_an_ungraded_test_from_a_graded_test_of_the_same_name() {
    let requirement = "[[requirement]]\nid = 'R2'\ntext = 'More.'\nextension = true\n";
    let tests = "/// R1: counts.\n#[test]\nfn same() {}
        mod more {\n/// R2: does not count.\n#[test]\nfn same() {}\n}";
    let site = extend_new_course(&[
        ("exercises/example/exercise.toml", requirement),
        ("exercises/example/spec.rs", tests),
    ]);
    site.run("init work --course course").expect(0);

    let written = site.read("work/example/tests/spec.rs");
    assert_eq!(written.matches("#[cfg(false)]").count(), 1);
    assert_contains(&written, "mod more {\n#[cfg(false)]");
}

#[test]
#[ignore = "verifies two versions of a course"]
fn only_tests_that_count_must_compile_with_the_starter() {
    let requirement = "[[requirement]]\nid = 'R2'\ntext = 'More.'\nextension = true\n";
    let test = "/// R2: there is more.\n#[test]\nfn more() { let _ = example::More; }\n";
    let site = extend_new_course(&[
        ("exercises/example/exercise.toml", requirement),
        ("exercises/example/spec.rs", test),
        (
            "reference/example/src/lib.rs",
            "/// More.\npub struct More;\n",
        ),
    ]);
    site.run("verify --course course").expect(0);

    let path = "course/exercises/example/exercise.toml";
    site.write(path, site.read(path).replace("extension = true", ""));
    let report = site.run("verify --course course").expect(1).stdout;
    assert_contains(&report, "does not compile after `init`");
}

#[test]
#[ignore = "builds another kit"]
fn unchanged_cases_come_from_the_cache() {
    let course = short_course::create(false);
    let mutants = course.path().join("exercises/ex00/mutants.toml");
    let verify = || {
        let arguments = ["verify", "--quiet", "ex00", "--course"].map(AsRef::as_ref);
        let answer = moulinette(arguments.into_iter().chain([course.path().as_os_str()])).stdout;
        assert!(answer.contains("no samples were checked"), "{answer}");
        let summary = answer.lines().find(|line| line.contains("mutants caught"));
        summary.unwrap_or_default().to_owned()
    };
    let six: String = (0..6).map(|note| mutant(&note.to_string())).collect();
    fs::write(&mutants, &six).expect("written");
    verify();
    let again = verify();
    // The reference, the template, the three stages that still have a test, and the mutants.
    assert!(again.contains("6/6 mutants caught"), "{again}");
    assert!(again.ends_with("11 results from the cache"), "{again}");

    // No earlier run has cached this mutant. A process ID would repeat after a reboot.
    let unique = RandomState::new().hash_one(0).to_string();
    fs::write(&mutants, six + &mutant(&unique)).expect("written");
    let more = verify();
    assert!(more.contains("7/7 mutants caught"), "{more}");
    assert!(more.ends_with("11 results from the cache"), "{more}");

    // Without the reference no test can be proven, so a count of 0 would mislead.
    let arguments = ["verify", "--quiet", "ex00", "--case", &unique, "--course"].map(AsRef::as_ref);
    let selected = moulinette(arguments.into_iter().chain([course.path().as_os_str()])).stdout;
    assert!(selected.contains("1/1 mutants caught"), "{selected}");
    assert!(!selected.contains("proven"), "{selected}");
    assert!(!selected.contains("complete test"), "{selected}");
}

#[test]
#[ignore = "builds another kit"]
fn both_sides_of_the_cap_are_verified() {
    let course = short_course::create(false);
    let edit = |path: &str, change: &dyn Fn(String) -> String| {
        let path = course.path().join(path);
        fs::write(&path, change(fs::read_to_string(&path).expect("read"))).expect("written");
    };
    let problems = |cases: &str| {
        let arguments =
            ["verify", "--quiet", "ex00", "--case", cases, "--course"].map(AsRef::as_ref);
        let answer = moulinette(arguments.into_iter().chain([course.path().as_os_str()])).stdout;
        // The shortened course leaves some requirements and steps unused.
        let is_about_cap = |line: &&str| ["core", "mutant"].iter().any(|word| line.contains(word));
        answer
            .lines()
            .filter(|line| line.starts_with(' '))
            .filter(is_about_cap)
            .collect::<Vec<_>>()
            .join("\n")
    };
    edit("exercises/ex00/exercise.toml", &|text| {
        text + "[[invariant]]\nid = \"I1\"\ntext = \"Ticks count.\"\nchecks = [\"hidden/tick_increments_only_its_node\"]\n"
    });
    let slip = |note: &str| mutant(note) + "harmless = true\n";
    let tick = "Some(counter) => *counter = counter.saturating_add(1),";
    let harm = format!(
        "[[mutant]]\nname = \"ticks-twice\"\nmistake = \"A tick adds 2.\"\nfile = \"src/clock.rs\"\nfind = \"{tick}\"\n\
         replace = \"{}\"\ncaught_by = [\"hidden/merge_takes_the_maximum_then_ticks\"]\nharmless = true\n",
        tick.replace('1', "2")
    );
    edit("exercises/ex00/mutants.toml", &|_| slip("a") + &harm);

    let found = problems("mutant");
    assert!(found.contains("declare at least 3 mutants"), "{found}");
    assert!(
        found.contains("`ticks-twice`: a harmless mutant must not be capped"),
        "{found}"
    );
    assert!(!found.contains("merge-adds"), "{found}");
    let found = problems("core");
    assert!(found.contains("`VectorClock::get` is unwritten"), "{found}");

    // The invariant's check also believes a side function `get` that always answers 0.
    let side_get = "[side.'VectorClock::get']\nsteps = ['get']\nneeded_by = ['spec/test_merge']\n";
    edit("exercises/ex00/exercise.toml", &|text| text + side_get);
    let arguments = ["verify", "ex00", "--case", "lazy", "--course"].map(AsRef::as_ref);
    let lazy = moulinette(arguments.into_iter().chain([course.path().as_os_str()])).stdout;
    assert!(lazy.contains("side-cap/VectorClock::get"), "{lazy}");

    edit("exercises/ex00/exercise.toml", &|text| {
        text.replace(side_get, "").replace(
            "core = [",
            "core = [\"VectorClock::get\", \"VectorClock::gone\",",
        )
    });
    let found = problems("core");
    assert!(
        found.contains("`VectorClock::gone`, which is not in the API"),
        "{found}"
    );
    assert!(!found.contains("a check must pass without"), "{found}");

    edit("exercises/ex00/exercise.toml", &|text| {
        let entry = "steps = []\nneeded_by = ['hidden/tick_increments_only_its_node']";
        format!("{text}[side.'VectorClock::to_bytes']\n{entry}\n")
    });
    let found = problems("core");
    assert!(found.contains("needs the side function"), "{found}");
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
    let output = site.run("verify --case template --course course").expect(1);
    assert_contains(&output.stdout, "error \"signature/unique\"");
    assert_contains(&output.stdout, "Vec<u8>`, and reference/example has");
}
