//! Work is done once and never lost: kills, host faults and late uploads.

use std::collections::BTreeMap;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::process::Stdio;
use std::time::Instant;
use std::{fs, thread};

use moulinette_cohort::random_seed;

use super::{Site, broken, source};
use crate::support::{self, finish, names};

/// Returns the stored results of `out`. They contain timings, so grading again changes them.
fn results(site: &Site) -> BTreeMap<String, String> {
    let folder = site.path("out/results");
    let files = folder
        .exists()
        .then(|| names(&folder))
        .into_iter()
        .flatten();
    files
        .filter(|name| name.ends_with(".json"))
        .map(|name| (name.clone(), site.read(&format!("out/results/{name}"))))
        .collect()
}

#[test]
#[ignore = "grades many times"]
fn kills_at_random_moments_change_nothing() {
    let site = Site::new();
    site.submit("example-3-half", &source("half-finished"));
    (0..8).for_each(|number| site.submit(&format!("example-{number}"), &broken(number)));
    site.run("kit build ex26").expect(0);
    let seed = random_seed().unwrap();
    let started = Instant::now();
    site.run(&format!("cohort in -o undisturbed -e ex26 --seed {seed}"))
        .expect(0);
    let mut limit = started.elapsed() / 50;

    // Share the kit, but not the results that were just cached.
    let cache = tempfile::tempdir_in(support::cache()).unwrap();
    fs::set_permissions(&cache, fs::Permissions::from_mode(0o755)).unwrap();
    symlink(support::cache().join("kit"), cache.path().join("kit")).unwrap();
    let mut kills = 0;
    let mut finished = BTreeMap::new();
    loop {
        let mut command = site.command(&format!("cohort in -o out -e ex26 --seed {seed} --quiet"));
        let mut child = command
            .env("MOULINETTE_CACHE", cache.path())
            .stdout(Stdio::null())
            .spawn()
            .unwrap();
        let delay = limit.mul_f64((500 + random_seed().unwrap() % 500) as f64 / 1e3);
        let started = Instant::now();
        while started.elapsed() < delay && child.try_wait().unwrap().is_none() {
            thread::sleep(delay / 50);
        }
        child.kill().unwrap();
        let status = child.wait().unwrap();
        let now = results(&site);
        assert!(
            finished
                .iter()
                .all(|(name, text)| now.get(name) == Some(text)),
            "finished work was repeated or lost"
        );
        finished = now;
        if let Some(code) = status.code() {
            assert_eq!(code, 0);
            break;
        }
        eprintln!(
            "seed {seed}: killed after {delay:?} with {} results",
            finished.len()
        );
        kills += 1;
        limit = limit.mul_f64(1.5);
    }
    assert!(kills > 0, "no run was killed");
    site.assert_same(["undisturbed", "out"]);
}

#[test]
fn only_missing_work_is_done() {
    let site = Site::new();
    // The uploads differ in a folder's name, and are in flight together.
    for student in ["ada", "bob", "cy"] {
        site.write(
            &format!("in/{student}/ex26_{student}/src/lib.rs"),
            broken(0),
        );
    }
    site.run("cohort in -o out -e ex26").expect(0);
    let card = |student| site.json(&format!("out/scorecards/{student}.json"));
    let cached = ["ada", "bob", "cy"]
        .map(|student| card(student)["timing"]["exercises"]["ex26"]["cached"].take());
    assert_eq!(cached.iter().filter(|cached| **cached == false).count(), 1);
    let seed = card("ada")["seed"].take();
    assert!(
        !site
            .read("out/reports/ada.html")
            .contains(&seed.to_string())
    );

    // A late upload and a replaced one arrive while the host has no room for temporary files.
    site.submit("di", &broken(1));
    site.write("in/cy/ex26_cy/src/lib.rs", broken(2));
    let mut command = site.command("cohort in -o out");
    command.env("TMPDIR", site.path("missing"));
    finish(command).expect(70);
    assert_eq!(
        site.grades("out", "id mark"),
        ["ada|0.00", "bob|0.00", "cy|", "di|"]
    );
    assert!(site.grades("out", "notes")[3].contains("TMPDIR"));
    assert_eq!(names(&site.path("out/reports")), ["ada.html", "bob.html"]);

    let key = site.json("out/class.json")["marks"]["ada"]["results"].take();
    site.write(
        &format!("out/results/{}.json", key.as_str().unwrap()),
        "{\"gra",
    );
    assert!(
        site.run("rescore out --apply")
            .expect(70)
            .stderr
            .contains("is damaged")
    );
    assert_eq!(names(&site.path("out/reports")), ["ada.html", "bob.html"]);
    assert!(
        site.run("cohort in -o out")
            .expect(0)
            .stderr
            .contains("to grade: 3\n")
    );
    assert_eq!(card("di")["seed"], seed);
    assert!(
        !site
            .run("cohort in -o out")
            .expect(0)
            .stderr
            .contains("to grade")
    );
    assert!(
        site.run("cohort in -o out --seed 1")
            .expect(2)
            .stderr
            .contains("another seed")
    );
}
