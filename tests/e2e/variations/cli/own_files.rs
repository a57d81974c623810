//! Commands that write leave a user's own files alone.
//!
//! The target `commands` tests the same for `mark`, `replay`, `sample`, `sync` and `verify`.

use std::fs;

use crate::support::{OwnFiles, Site, accessible_dir, copy};

#[test]
fn a_course_a_repository_and_a_class_keep_other_files() {
    let site = Site::new();
    site.run("new course course").expect(0);
    site.run("init work --course course").expect(0);
    copy(&site.path("work"), &site.path("all/ada"));
    site.run("cohort all --output class --course course")
        .expect(0);

    for (folder, command, status) in [
        ("work", "init work", 0),
        ("work", "grade work --output work/card.json", 0),
        (
            "work",
            "report work/card.json --report html=work/card.html",
            0,
        ),
        ("work", "handout work", 2),
        ("class", "cohort all --output class", 0),
        ("class", "rescore class", 0),
        ("course", "new exercise second", 0),
    ] {
        let files = OwnFiles::add(&site.path(folder));
        site.run(&format!("{command} --course course"))
            .expect(status);
        files.assert_intact(command);
    }
}

#[test]
fn a_second_adoption_removes_only_adopted_files() {
    let site = Site::new();
    for (folder, body) in [("starters", "todo!()"), ("solutions", "2")] {
        let manifest = "[package]\nname = 'lab'\nedition = '2024'";
        site.write(&format!("{folder}/lab/Cargo.toml"), manifest);
        let code = format!("pub fn two() -> u8 {{ {body} }}");
        site.write(&format!("{folder}/lab/src/lib.rs"), code);
    }
    let test = "#[test] fn two() { assert_eq!(lab::two(), 2); }";
    site.write("solutions/lab/tests/two.rs", test);
    site.write("starters/lab/data/old.txt", "old");

    let adopt = "new course course --starters starters --solutions solutions";
    site.run(adopt).expect(0);
    let adopted_file = site.path("course/templates/lab/data/old.txt");
    assert!(adopted_file.exists());

    let files = OwnFiles::add(&site.path("course"));
    fs::remove_dir_all(site.path("starters/lab/data")).unwrap();
    site.run(adopt).expect(0);

    files.assert_intact(adopt);
    assert!(!adopted_file.exists());
}

#[test]
fn a_cache_keeps_other_files() {
    let site = Site::new();
    let cache = accessible_dir();
    for folder in ["results/2025", "results/ab", "toolchain/arm", "kit/week-1"] {
        fs::create_dir_all(cache.path().join(folder)).unwrap();
    }
    let files = OwnFiles::add(cache.path());

    let old_kit = cache.path().join("kit/0123456789abcdef");
    for command in ["kit prune", "kit clean"] {
        fs::create_dir(&old_kit).unwrap();
        fs::write(old_kit.join("lock"), "").unwrap();

        let arguments = format!("{command} --cache-dir {}", cache.path().display());
        site.run(&arguments).expect(0);

        files.assert_intact(command);
        assert!(!old_kit.exists(), "{command}");
    }
}
