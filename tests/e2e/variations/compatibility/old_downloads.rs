//! Work that this version finds in an old download does not replace a resubmission.

use super::*;

/// Returns the row of `example-late` in `grades.csv`.
fn read_row(site: &TempDir) -> Value {
    let rows = read_rows(&site.path().join("class/grades.csv"));
    let mut rows = rows.as_array().expect("the rows are an array").iter();
    let row = rows.find(|row| row["id"] == "example-late");
    row.expect("the student has a row").clone()
}

/// Returns a class of 5.1 in which the upload of `example-late` came with a second download. The
/// folder `uploads` is the first download, whose lone Rust file that version passed over.
fn prepare_first_download() -> TempDir {
    let site = unpack("5.1.0.tar.gz");
    write_download(
        &site,
        &Class::open(&site.path().join("class")).expect("the class opens"),
    );
    let uploads = site.path().join("uploads");
    fs::remove_dir_all(uploads.join("example-late")).expect("the site is writable");
    let source = uploads.join("example-wrong/example/src/lib.rs");
    fs::copy(source, uploads.join("example-late.rs")).expect("the site is writable");

    let ignored = r#""ignored": ["example-late.rs"]"#;
    replace(
        &site,
        "class/history/0001.json",
        r#""ignored": []"#,
        ignored,
    );

    let path = site.path().join("class/class.json");
    let bytes = fs::read(&path).expect("the state is readable");
    let mut state: Value = serde_json::from_slice(&bytes).expect("the state is JSON");
    for upload in state["uploads"].as_array_mut().expect("a list") {
        if upload["name"] == "example-late" {
            upload["download"] = 2.into();
        }
    }
    fs::write(path, state.to_string()).expect("the site is writable");
    site
}

#[test]
fn a_file_that_was_passed_over_holds_its_author() {
    let site = unpack("5.1.0.tar.gz");
    let ignored = r#""ignored": ["example-absent.rs", "example-late.rs", "example-right.pdf"]"#;
    replace(&site, "class/class.json", r#""ignored": []"#, ignored);

    let preview = try_run(&site, "rescore class --course course").expect(0);
    assert_contains(&preview.stdout, "passed over `example-late.rs`");
    assert_contains(&preview.stdout, "Changed: 1 of");
    assert_eq!(read_row(&site)["mark"], "88.20");

    let output = run(&site, "rescore class --course course --apply");
    assert_contains(&output, "passed over `example-absent.rs`");
    assert_eq!(read_row(&site)["status"], "held");
}

#[test]
#[ignore = "grades a recorded class again"]
fn work_that_may_be_older_is_a_conflict_until_a_roster_dates_it() {
    let site = prepare_first_download();
    let cohort = "cohort uploads --course course --output class";
    let printed = try_run(&site, cohort).expect(70).stdout;
    assert_contains(&printed, "conflict: example-late");
    assert_contains(&printed, "the latest upload is not known");
    assert_eq!(read_row(&site)["status"], "conflict");

    try_run(&site, &format!("{cohort} --confirm")).expect(70);
    assert_eq!(read_row(&site)["status"], "conflict");
    assert_eq!(read_row(&site)["mark"], "");

    let roster = "id,submitted_at\nexample-late,2026-11-30T12:00:00Z\n";
    fs::write(site.path().join("first.csv"), roster).unwrap();
    run(&site, "cohort --output class --roster first.csv --confirm");
    assert_eq!(read_row(&site)["attempt"], "1");
    assert_eq!(read_row(&site)["mark"], "88.20");
}
