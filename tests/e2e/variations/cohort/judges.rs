//! The size of a class decides whether its judges are optimised, and changes no verdict.

use std::fs;
use std::path::PathBuf;

use serde_json::Value;

use super::{Site, broken, source};
use crate::cli::small_course;
use crate::support::{cache, copy, finish};
use moulinette_compile::kit::Kit;
use moulinette_course::Course;
use moulinette_host::cache::digest;
use moulinette_host::toolchain::Toolchain;

/// Writes into `course/` a version of ex26 whose kit no other test uses, and marks that kit as not
/// built. Returns the path of the kit's description.
fn write_course(site: &Site) -> PathBuf {
    copy(small_course("ex26").path(), &site.path("course"));
    let judge = "course/exercises/ex26/judge.rs";
    site.write(judge, site.read(judge) + "// Another version.\n");

    let course = Course::read(&site.path("course"), crate::support::embedded().runtimes)
        .expect("it is readable");
    let toolchain = Toolchain::locate("rustc".as_ref(), cache()).expect("rustc is installed");
    let kit = Kit::locate(cache(), &course, &toolchain);
    let id = "ex26".parse().expect("the ID is valid");
    let stamp = kit.folder(&course, &id).with_extension("json");

    // There is none in an empty cache.
    let _ = fs::remove_file(&stamp);
    stamp
}

#[test]
#[ignore = "optimises a judge"]
fn judge_is_optimised_from_40_uploads_and_gives_the_same_verdicts() {
    let site = Site::new();
    let stamp = write_course(&site);
    let read_kit = || serde_json::from_slice::<Value>(&fs::read(&stamp).unwrap()).unwrap();
    let judge_build = || read_kit()["judge_build"].clone();
    let cohort = |class| site.command(&format!("cohort in --course course --seed 1 -o {class}"));
    let hidden_checks = || {
        let grading = site.run("grade in/ada --course course --no-cache --format json");
        let card = grading.expect(0).json();
        let mut checks = card["exercises"][0]["checks"].as_array().unwrap().clone();
        checks.retain(|check| check["id"].to_string().contains("hidden/"));
        checks
    };

    site.submit("ada", &source("hollow"));
    for number in 2..40 {
        site.submit(&format!("example-{number}"), &broken(number));
    }
    finish(cohort("small")).expect(0);
    let unoptimised_checks = hidden_checks();
    assert!(
        unoptimised_checks
            .iter()
            .any(|check| check["verdict"] == "failed")
    );
    assert_eq!(judge_build(), "unoptimised");

    // A kit that was built in advance serves any class, even if it cannot be optimised.
    site.submit("example-40", &broken(40));
    let mut without_cargo = cohort("offline");
    without_cargo.env("CARGO", "/nonexistent");
    finish(without_cargo).expect(0);
    assert_eq!(judge_build(), "unoptimised");

    let earlier_kit = read_kit();
    finish(cohort("large")).expect(0);
    assert_eq!(hidden_checks(), unoptimised_checks);
    assert_eq!(judge_build(), "optimised");

    // Another grader may still be using the files of the earlier kit.
    for (path, expected) in earlier_kit["digests"].as_object().unwrap() {
        let actual = digest(path.as_ref()).unwrap();
        assert_eq!(serde_json::json!(actual), *expected, "{path}");
    }
}
