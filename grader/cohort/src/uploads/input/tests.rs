//! Finds the uploads and attempts of example students.

use std::fs;
use std::io::{Cursor, Write};

use zip::write::SimpleFileOptions;

use super::*;
use crate::uploads::matching;
use crate::{RemarkKind, Upload};
use moulinette_submission::load::LoadOutcome;

/// Returns a zip whose entries are each a minute later than the one before.
pub(super) fn zip(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for ((name, bytes), minute) in files.iter().zip(0..) {
        let time = zip::DateTime::from_date_and_time(2027, 1, 31, 12, minute, 0).unwrap();
        writer
            .start_file(*name, SimpleFileOptions::default().last_modified_time(time))
            .unwrap();
        writer.write_all(bytes).unwrap();
    }
    writer.finish().unwrap().into_inner()
}

pub(super) fn work(exercise: &str, code: &str) -> Vec<u8> {
    zip(&[(&format!("{exercise}/src/lib.rs"), code.as_bytes())])
}

/// Writes `files` into a folder and opens it, or its file `download.zip` if there is one.
pub(super) fn open(files: &[(&str, &[u8])]) -> (tempfile::TempDir, Input) {
    let dir = tempfile::tempdir().unwrap();
    for (name, bytes) in files {
        let path = dir.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, bytes).unwrap();
    }

    let download = dir.path().join("download.zip");
    let path = if download.exists() {
        &download
    } else {
        dir.path()
    };
    let input = Input::open(path, None, &[], &dir.path().join("class")).unwrap();
    (dir, input)
}

/// Returns the attempts of the only upload, and the code of each with `+` between exercises.
pub(super) fn attempts(files: &[(&str, &[u8])]) -> (Vec<Found>, Vec<String>) {
    let (_dir, input) = open(files);
    assert_eq!(input.uploads.len(), 1);
    let exercises = ["ex00", "ex01"].map(exercise).into();

    let mut found = Vec::new();
    let mut codes = Vec::new();
    for (attempt, submission) in input.load(&input.uploads[0], &exercises, &[]).unwrap() {
        let sources: Vec<String> = submission.unwrap().exercises.values().map(code).collect();
        found.push(attempt);
        codes.push(sources.join("+"));
    }

    let is_ordered = found.is_sorted_by(|a, b| a.sequence < b.sequence);
    assert_eq!(
        is_ordered,
        !concerns(&found[0]).contains(&RemarkKind::Conflict)
    );
    (found, codes)
}

pub(super) fn exercise(id: &str) -> (ExerciseId, Exercise) {
    let text =
        format!("id = '{id}'\ntitle = 'T'\nsummary = 'S'\nentry = 'src/lib.rs'\nrequirement = []");
    (id.parse().unwrap(), toml::from_str(&text).unwrap())
}

pub(super) fn code(outcome: &LoadOutcome) -> String {
    match outcome {
        LoadOutcome::Received(sources) => sources.files.values().cloned().collect(),
        LoadOutcome::Malformed(_) => "malformed".to_owned(),
    }
}

fn concerns(found: &Found) -> Vec<RemarkKind> {
    found.notes.iter().map(|note| note.concern).collect()
}

#[test]
fn canvas_files_are_attempts_in_the_order_of_their_ids() {
    for names in [
        ["ex00.zip", "ex00-1.zip"],
        ["z.zip", "a.zip"],
        ["hw.zip", "hw.zip"],
    ] {
        let (found, codes) = attempts(&[
            (
                &format!("exampleada_101_999_{}", names[0]),
                &work("ex00", "first"),
            ),
            (
                &format!("exampleada_LATE_101_1000_{}", names[1]),
                &work("ex00", "second"),
            ),
        ]);
        assert_eq!(codes, ["first", "second"], "{names:?}");
        assert_eq!([found[0].late, found[1].late], [false, true], "{names:?}");
        assert_eq!(concerns(&found[1]), [RemarkKind::Attempts]);
    }
}

#[test]
fn archives_of_different_exercises_are_one_attempt() {
    let first = work("ex00", "a");
    let other = work("ex01", "b");
    let fix = work("ex00", "c");
    let mut files = vec![
        ("ada_101_901_hw-1.zip", &first[..]),
        ("ada_101_902_hw-2.zip", &other),
    ];
    let (found, codes) = attempts(&files);
    assert_eq!(
        (codes, concerns(&found[0])),
        (vec!["a+b".to_owned()], vec![])
    );
    files.push(("ada_101_950_fix.zip", &fix));
    assert_eq!(attempts(&files).1, ["a+b", "c+b"]);
}

#[test]
fn a_renamed_canvas_file_replaces_the_original() {
    let manifest = b"[package]\nname = 'ex00'";
    let (_, codes) = attempts(&[
        ("ada_101_901_Cargo.toml", manifest),
        ("ada_101_902_lib.rs", b"first"),
        ("ada_101_950_lib-1.rs", b"second"),
    ]);
    assert_eq!(codes, ["first", "second"]);
}

#[test]
fn moodle_archives_are_attempts_in_the_order_of_their_times() {
    for separator in ['/', '_'] {
        let name = |file: &str| format!("Ada Example_5_assignsubmission_file{separator}{file}");
        let download = zip(&[
            (&name("ex00-final.zip"), &work("ex00", "first")),
            (&name("ex00.zip"), &work("ex00", "second")),
        ]);
        let (found, codes) = attempts(&[("download.zip", &download)]);
        assert_eq!(codes, ["first", "second"]);
        assert_eq!(concerns(&found[1]), [RemarkKind::Attempts]);
    }
}

#[test]
fn archives_that_differ_only_in_a_text_are_attempts() {
    for answer in ["ex00/ANSWER.md", "ANSWER.md", "docs/ANSWER.md"] {
        let archive = |text: &[u8]| zip(&[("ex00/src/lib.rs", b"same"), (answer, text)]);
        let first = archive(b"first");
        let second = archive(b"second");
        let moodle = zip(&[
            ("Ada Example_5_assignsubmission_file/hw.zip", &first),
            ("Ada Example_5_assignsubmission_file/hw-1.zip", &second),
        ]);
        let pair = |one, other| vec![(one, &first[..]), (other, &second[..])];

        for (files, concern) in [
            (
                pair("ada_1_901_hw.zip", "ada_1_902_hw-1.zip"),
                RemarkKind::Attempts,
            ),
            (
                pair("ada_1_901_hw.zip", "ada_1_902_hw.zip"),
                RemarkKind::Attempts,
            ),
            (pair("ada/hw.zip", "ada/hw-1.zip"), RemarkKind::Conflict),
            (vec![("download.zip", &moodle[..])], RemarkKind::Attempts),
        ] {
            let (found, codes) = attempts(&files);
            assert_eq!(codes, ["same", "same"], "{answer} in {}", files[0].0);
            assert_eq!(concerns(&found[1]), [concern]);
        }

        let (found, _) = attempts(&[("ada/hw.zip", &first), ("ada/hw-1.zip", &first)]);
        assert_eq!(found.len(), 1);
    }
}

#[test]
fn versions_without_times_are_a_conflict() {
    let archive = work("ex00", "other");
    for (files, expected) in [
        (
            [
                ("ada/v1/ex00/src/lib.rs", &b"one"[..]),
                ("ada/v2/ex00/src/lib.rs", b"two"),
            ],
            ["one", "two"],
        ),
        (
            [("ada/ex00/src/lib.rs", b"main"), ("ada/new.zip", &archive)],
            ["other", "main"],
        ),
    ] {
        let (found, codes) = attempts(&files);
        assert_eq!(codes, expected);
        assert_eq!(concerns(&found[1]), [RemarkKind::Conflict]);
    }
}

#[test]
fn backups_and_identical_copies_are_no_attempts() {
    let (found, codes) = attempts(&[
        ("ada/ex00/src/lib.rs", b"new"),
        ("ada/ex00-old/src/lib.rs", b"old"),
    ]);
    assert_eq!(
        (codes, concerns(&found[0])),
        (vec!["new".to_owned()], vec![RemarkKind::Attempts])
    );
    let (found, codes) = attempts(&[
        ("ada/a/ex00/src/lib.rs", b"same"),
        ("ada/b/ex00/src/lib.rs", b"same"),
    ]);
    assert_eq!(
        (codes, concerns(&found[0])),
        (vec!["same".to_owned()], vec![])
    );
}

#[test]
fn other_gradescope_attempts_are_recorded_as_unexported() {
    for day in [4, 6] {
        let metadata = format!(
            "---
submission_5:
  :submitters:
  - :name: Ada Example
  :created_at: 2027-01-05 12:00:00.000000000 -08:00
  :history:
  - :submitters:
    - :name: Ada Example
    :created_at: 2027-01-0{day} 12:00:00.000000000 -08:00
    :results:
      output: |
        :created_at: 2030-01-01 00:00:00 Z
"
        );
        let (found, _) = attempts(&[
            ("submission_metadata.yml", metadata.as_bytes()),
            ("submission_5/ex00/src/lib.rs", b""),
        ]);
        assert_eq!(
            found[0].unexported_times,
            [format!("2027-01-0{day}T20:00Z").parse().unwrap()]
        );
    }
}

#[test]
fn only_the_output_directory_is_skipped_without_a_word() {
    let (_dir, input) = open(&[
        ("ada/.moulinette-class.lock", b""),
        ("class/.moulinette-class.lock", b""),
        (".bob/ex00/src/lib.rs", b""),
        (".git/HEAD", b""),
    ]);
    assert_eq!(
        Vec::from_iter(input.uploads.iter().map(|found| &found.name)),
        ["ada"]
    );
    assert_eq!(input.ignored, [".bob"]);
    let (_dir, input) = open(&[
        (".NET_3_assignsubmission_file/a", b""),
        ("Red_4_assignsubmission_file/a", b""),
    ]);
    assert_eq!(input.uploads.len(), 2);
}

const SCORES: &str = "username,first_name,last_name,email,section,score,max_score,datetime,submission_tag,\
    submitted_by,review_url,late,override\n";

/// Returns a line of Classroom 50's `scores.csv` for a commit made on this `day` of January.
fn score(username: &str, owner: &str, day: u8, commit: &str) -> String {
    format!(
        "{username},{username},Example,{username}@example.org,A,1,2,2027-01-{day}T12:00:00Z,submit/x-{commit},,\
         https://example.org/org/ds-2027-hw-1-{owner}/compare/0000000...{commit},false,\n"
    )
}

/// Describes each student of a Classroom 50 download, which must read the same as a folder and as
/// a zip.
fn classroom(files: &[(&str, &str)], roster: Option<&str>) -> Vec<String> {
    let files = Vec::from_iter(files.iter().map(|(name, text)| (*name, text.as_bytes())));
    let from_folder = describe_class(&files, roster);
    let from_zip = describe_class(&[("download.zip", &zip(&files))], roster);
    assert_eq!(from_folder, from_zip);
    from_folder
}

fn describe_class(files: &[(&str, &[u8])], roster: Option<&str>) -> Vec<String> {
    let (_dir, input) = open(files);
    assert_eq!(
        (input.platform, input.ignored.len()),
        (Platform::Classroom50, 0)
    );

    let mut uploads = Vec::new();
    for found in &input.uploads {
        uploads.push(Upload {
            name: found.name.clone(),
            found: found.clone(),
            ..Upload::default()
        });
    }
    let given_roster = roster.map(matching::tests::roster);
    let roster = given_roster.or(input.roster().unwrap()).unwrap();
    assert_eq!(roster.warnings, []);

    let students = matching::students(&uploads, Some(&roster));
    students
        .iter()
        .map(|student| describe_student(student, &uploads))
        .collect()
}

/// Returns `ID|name|team|upload|day of submission|concerns`, with `*` for the clones' prefix.
fn describe_student(student: &Student, uploads: &[Upload]) -> String {
    let mut upload = "-";
    let mut day = String::new();
    if let Some(attempt) = student.attempts.first() {
        let found = &uploads[attempt.upload].found;
        upload = if found.parts.is_empty() {
            "lost"
        } else {
            &found.name
        };
        if let Some(time) = found.submitted_at {
            day = time.strftime("%d").to_string();
        }
    }
    let concerns: String = student
        .attention
        .iter()
        .map(|item| item.concern.to_string())
        .collect();

    let fields = [
        student.id.as_str(),
        &student.name,
        &student.team,
        upload,
        &day,
        &concerns,
    ];
    fields.join("|").replace("ds-2027-hw-1-", "*")
}

#[test]
fn classroom50_clones_get_their_owners_and_the_time_of_their_commit() {
    let scores = [
        SCORES.to_owned(),
        score("Ada", "ada", 20, "aaaaaa2"),
        score("Ada", "ada", 10, "aaaaaa1"),
        score("x-ada", "x-ada", 21, "bbbbbb2"),
        score("x-ada", "x-ada", 11, "bbbbbb1"),
        score("cy", "cy", 12, "cccccc1"),
        score("dee", "dee", 13, "dddddd1"),
        "eve,eve,Example,,,,,,,,,,\n".to_owned(),
    ];
    let files = [
        ("scores.csv", &*scores.concat()),
        ("ds-2027-hw-1-ada/.git/HEAD", "ref: refs/heads/main\n"),
        ("ds-2027-hw-1-ada/.git/refs/heads/main", "aaaaaa2000\n"),
        ("ds-2027-hw-1-x-ada/.git/HEAD", "ref: refs/heads/main\n"),
        (
            "ds-2027-hw-1-x-ada/.git/packed-refs",
            "bbbbbb1000 refs/heads/main\n",
        ),
        ("ds-2027-hw-1-cy/.git/HEAD", "cccccc2000\n"),
    ];
    assert_eq!(
        classroom(&files, None),
        [
            "Ada|Ada Example||*ada|20|",
            "cy|cy Example||*cy|12|undated",
            "dee|dee Example||lost|13|",
            "eve|eve Example||-||",
            "x-ada|x-ada Example||*x-ada|11|",
        ]
    );
    // An `id` that equals a username is not enough if the address differs.
    let own = classroom(
        &files,
        Some("id,email\ns1,ADA@example.org\ncy,other@example.org"),
    );
    assert!(
        own.contains(&"s1|||*ada|20|".to_owned()) && own.contains(&"cy|||-||unmatched".to_owned()),
        "{own:?}"
    );
}

#[test]
fn other_classroom50_submissions_are_recorded_as_unexported() {
    let mut scores = SCORES.to_owned();
    for member in ["ada", "bob"] {
        for (day, commit) in [(30, "aaaaaa3"), (20, "aaaaaa2"), (10, "aaaaaa1")] {
            scores += &score(member, "group-1", day, commit);
        }
    }

    // Without a `.git` folder, the clone is taken to be at the newest submission.
    for (file, expected_days) in [(".git/HEAD", ["10", "30"]), ("README.md", ["10", "20"])] {
        let (_dir, input) = open(&[
            ("scores.csv", scores.as_bytes()),
            (&format!("ds-2027-hw-1-group-1/{file}"), b"aaaaaa2000\n"),
        ]);
        let times = input.uploads[0].unexported_times.iter();
        let days: Vec<String> = times.map(|time| time.strftime("%d").to_string()).collect();
        assert_eq!(days, expected_days);
    }
}

#[test]
fn classroom50_teams_follow_from_the_scores_and_staff_are_left_out() {
    let lines = [
        ("ada", "group-1"),
        ("bob", "group-1"),
        ("cy", "cy"),
        ("dee", "cy"),
    ];
    let scores = SCORES.to_owned()
        + &lines
            .map(|(user, owner)| score(user, owner, 10, "aaaaaa1"))
            .concat();
    let files = [
        ("scores.csv", scores.as_str()),
        ("ds-2027-hw-1-group-1/README.md", ""),
        ("ds-2027-hw-1-group-2/README.md", ""),
        ("ds-2027-hw-1-cy/README.md", ""),
    ];
    let roster = "username,first_name,last_name,email,section,github_id,role,team\nADA,A,Example,,,1,student\n\
        bob,,,,,2,\ncy,,,,,3,student\ndee,,,,,4,student\neve,,,,,5,student,group-2\nprof,,,,,6,teacher";
    assert_eq!(
        classroom(&files, Some(roster)),
        [
            "ADA|A Example|*group-1|*group-1|10|",
            "bob||*group-1|*group-1|10|",
            "cy||*cy|*cy|10|",
            "dee||*cy|*cy|10|",
            "eve||group-2|*group-2||",
        ]
    );
}

#[test]
fn classroom50_prefix_is_never_guessed() {
    let dir = tempfile::tempdir().unwrap();
    let owner = |folder: &str| {
        let path = dir.path().join(folder);
        fs::create_dir_all(path.join("ds-hw-x-ada")).unwrap();
        fs::write(path.join("scores.csv"), format!("{SCORES}ada\nx-ada")).unwrap();
        let input = Input::open(&path, None, &[], dir.path()).ok()?;
        Some(input.uploads[0].authors[0].name.clone())
    };
    assert_eq!(owner("renamed"), None);
    assert_eq!(owner("ds-hw_submissions_2027").as_deref(), Some("x-ada"));
    assert_eq!(owner("ds-hw-x_submissions_2027").as_deref(), Some("ada"));
    let (_dir, other) = open(&[("scores.csv", b"id,mark"), ("ada/README.md", b"")]);
    assert_eq!(other.platform, Platform::Folders);
}

#[test]
fn fingerprint_follows_the_code_of_exercises_that_are_not_read() {
    let fingerprint = |code: &str, output: &str| {
        let (found, _) = attempts(&[
            ("ada/ex00/src/lib.rs", b"a"),
            ("ada/later/src/lib.rs", code.as_bytes()),
            ("ada/later/target/generated.rs", output.as_bytes()),
            ("ada/notes.txt", output.as_bytes()),
        ]);
        found[0].fingerprint.clone()
    };
    assert_eq!(fingerprint("b", "x"), fingerprint("b", "y"));
    assert_ne!(fingerprint("b", "x"), fingerprint("c", "x"));
}
