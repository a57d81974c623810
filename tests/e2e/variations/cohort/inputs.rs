//! LMS downloads, rosters and teams. A fixed seed lets these tests share cached results.

use std::fs;
use std::io::{self, Cursor, Write};

use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use super::{Site, broken, source};

const LIB: &str = "ex26/src/lib.rs";
const GRADE: &str = "cohort in -o out -e ex26 --seed 0";

pub(super) fn zip(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    for (name, bytes) in files {
        writer.start_file(*name, options).expect("the name is new");
        writer.write_all(bytes).expect("memory can be written");
    }
    writer
        .finish()
        .expect("the archive is complete")
        .into_inner()
}

#[test]
fn damage_in_a_moodle_download_affects_one_student() {
    let site = Site::new();
    let work = zip(&[(LIB, source("perfect").as_bytes())]);
    let mut download = zip(&[
        (
            "Zoé Exemple_11_assignsubmission_file/tp.zip",
            &zip(&[("inner.zip", &work)]),
        ),
        (
            "Zoé Exemple_11_assignsubmission_onlinetext/text.html",
            b"Bonjour",
        ),
        ("Bob Exemple_12_assignsubmission_file_/tp.zip", &work[..100]),
        ("Eve Exemple_13_assignsubmission_file/tp.zip", b"DAMAGE"),
        // The group's number is also that of a participant.
        ("Équipe A_16_assignsubmission_file_tp.zip", &work),
        ("=1+1_99_assignsubmission_file/tp.zip", &work),
    ]);
    let at = download
        .windows(6)
        .position(|bytes| bytes == b"DAMAGE")
        .unwrap();
    download[at] ^= 1;
    site.write("in", download);
    site.write(
        "sheet.csv",
        "\u{feff}Identifiant,\"Nom complet\",Groupe\r\n\
         Participant11,Zoé Exemple,\r\nParticipant12,Bob Exemple,\r\nParticipant13,Eve Exemple,\r\n\
         Participant14,Léa Exemple,Équipe A\r\nParticipant15,Max Exemple,Équipe A\r\n\
         Participant16,Noé Exemple,\r\n",
    );
    let summary = site
        .run(&format!("{GRADE} --roster sheet.csv"))
        .expect(70)
        .stdout;
    assert_eq!(
        site.grades("out", "id name status mark"),
        [
            "11|Zoé Exemple|graded|100.00",
            "12|Bob Exemple|held|",
            "13|Eve Exemple|failed|",
            "14|Léa Exemple|graded|100.00",
            "15|Max Exemple|graded|100.00",
            "16|Noé Exemple|absent|",
            "99|'=1+1|graded|100.00",
        ]
    );
    for text in [
        "absent: no upload, and no 0 yet",
        "- 16 (Noé Exemple): 0 if nothing was handed in",
        "unmatched: 99 (=1+1)",
        "download it again",
        "cannot extract `tp.zip`",
    ] {
        assert!(summary.contains(text), "{summary}");
    }
    let report = site.read("out/reports/99.html");
    assert!(!report.contains("Exemple") && !report.contains("Équipe"));
    let grades = site.read("out/grades.csv");
    site.run(GRADE).expect(70);
    assert_eq!(
        site.read("out/grades.csv"),
        grades,
        "the roster is remembered"
    );
}

#[test]
fn a_moodle_number_under_another_name_matches_nobody() {
    let site = Site::new();
    site.submit("Red_12_assignsubmission_file", &broken(0));
    site.write("roster.csv", "id,name,lms_id\nbob,Bob Example,12\n");
    site.run(&format!("{GRADE} --roster roster.csv")).expect(0);
    assert_eq!(site.grades("out", "id status"), ["12|graded", "bob|absent"]);
}

#[test]
fn a_canvas_gradebook_serves_as_the_roster() {
    let site = Site::new();
    site.write(
        "in/exampleada_LATE_101_9001_hw-1.zip",
        zip(&[(LIB, source("perfect").as_bytes())]),
    );
    site.write("in/exampleada_LATE_101_9002_notes.txt", "Sorry");
    site.write("in/examplebob_102_link.html", "");
    site.write(
        "book.csv",
        "Student;ID;Section\n Points Possible;;\nExample, Ada;101;A\nExample, Bob;102;A\nExample, Ada;103;A\n",
    );
    site.run(&format!("{GRADE} --roster book.csv")).expect(70);
    assert_eq!(
        site.grades("out", "id status mark"),
        ["101|graded|100.00", "102|failed|", "103|absent|"]
    );
    assert!(site.grades("out", "notes")[0].contains("late according to the LMS"));
}

#[test]
fn gradescope_times_and_personal_extensions_decide_lateness() {
    let metadata = "---
submission_5:
  :submitters:
  - :name: Ada Example
    :sid: '007'
  - :name: Bob Example
    :sid:
    :email: BOB@example.org
  - :name: Zoé Example
  :results:
    output: |
      :created_at: never
  :created_at: 2026-12-05 12:00:00.000000000 -08:00
";
    let site = Site::new();
    site.write(
        "in",
        zip(&[
            (
                "assignment_1_export/submission_metadata.yml",
                metadata.as_bytes(),
            ),
            (
                "assignment_1_export/submission_5/src/lib.rs",
                source("perfect").as_bytes(),
            ),
        ]),
    );
    let rules = include_str!("../../../../rubrics/course.toml");
    site.write(
        "rubrics/course.toml",
        rules.replace("[late]\n", "[late]\ndue = 2026-12-03\n"),
    );
    site.write(
        "roster.csv",
        "id,name,email,extension_days,due\n007\nbob,,bob@example.org,1\nzoe,Zoé Example,,,2026-12-05\n",
    );
    site.run(&format!("{GRADE} --roster roster.csv --rubrics rubrics"))
        .expect(0);
    assert_eq!(
        site.grades("out", "id days_late mark"),
        ["007|2|80.00", "bob|1|90.00", "zoe|0|100.00"]
    );
}

#[test]
fn doubtful_uploads_count_once_the_roster_confirms_them() {
    let site = Site::new();
    for folder in ["hw-ann", "bob", "Sam Example"] {
        site.submit(folder, &broken(0));
    }
    site.write(
        "roster.csv",
        "id,name,team\nann,,red\nbob,Bob Example\ncy,,red\ns1,Sam Example\ns2,Sam Example\n",
    );
    site.run(&format!("{GRADE} --roster roster.csv")).expect(0);
    assert_eq!(
        site.grades("out", "id upload"),
        [
            "Sam_Example|Sam Example",
            "ann|",
            "bob|bob",
            "cy|",
            "hw-ann|hw-ann",
            "s1|",
            "s2|"
        ]
    );
    assert!(!site.path("out/reports/ann.html").exists());

    site.write("roster.csv", site.read("out/suggested-roster.csv"));
    site.run(&format!("{GRADE} --roster roster.csv")).expect(0);
    assert_eq!(
        site.grades("out", "id upload"),
        [
            "Sam_Example|Sam Example",
            "ann|hw-ann",
            "bob|bob",
            "cy|hw-ann",
            "s1|",
            "s2|"
        ]
    );
}

#[test]
fn a_moodle_group_gets_its_extension_its_grades_and_one_report() {
    let site = Site::new();
    site.submit("Qamp;A_7_assignsubmission_file", &source("perfect"));
    let line = |number: u32, name: &str| {
        format!(
            "\"Participant {number}\",{name} Example,\"Submitted for grading - Extension granted until: Tuesday, \
             9 March 2027, 6:00 PM -  - \",Q&A,,20.00,\"Monday, 8 March 2027, 9:00 AM\",-,Well done\n"
        )
    };
    let heading = "Identifier,Full name,Status,Group,Grade,Maximum grade,Last modified (submission),\
        Last modified (grade),Feedback comments\n";
    site.write(
        "sheet.csv",
        [heading, &line(21, "Ada"), &line(22, "Bob")].concat(),
    );
    let rules = include_str!("../../../../rubrics/course.toml");
    site.write(
        "rubrics/course.toml",
        rules.replace("[late]\n", "[late]\ndue = 2027-03-05\n"),
    );
    let options = "--rubrics rubrics --moodle-worksheet sheet.csv --moodle-feedback";
    let summary = site.run(&format!("{GRADE} {options}")).expect(0).stdout;
    assert!(summary.contains("Upload the worksheet first"), "{summary}");
    let filled = site.read("out/moodle-worksheet.csv");
    assert_eq!(filled.matches("Q&A,20.00,20.00").count(), 2, "{filled}");
    assert!(!filled.contains("Well done"));

    let mut zip =
        zip::ZipArchive::new(fs::File::open(site.path("out/moodle-feedback.zip")).unwrap())
            .unwrap();
    assert_eq!(zip.len(), 1);
    let shared = io::read_to_string(
        zip.by_name("Q A_7_assignsubmission_file_feedback.html")
            .unwrap(),
    )
    .unwrap();
    let own = site.read("out/reports/21.html");
    for text in [
        "Ada Example (21)",
        "<dd>ex26</dd>",
        "Qamp;A_7_assign",
        "2027-03-08 09:00 CET",
    ] {
        assert!(shared.contains(text) && own.contains(text), "{text}");
    }
    assert!(shared.contains("Bob Example") && !own.contains("Bob Example"));
}

#[test]
fn bad_input_is_refused_before_grading() {
    let site = Site::new();
    site.submit("ada", "");
    site.write("twice.csv", "id\nada\nAda\n");
    site.write("date.csv", "id,due\nada,01/02/2027\n");
    site.write("mine/grades.csv", "kept");
    for (arguments, message) in [
        (
            "in -o out --roster twice.csv",
            "line 3: `Ada` is listed twice",
        ),
        (
            "in -o out --roster date.csv",
            "line 2: `01/02/2027` in the column `due` may start with the day or the month",
        ),
        ("in -o out --sbatch=--time=30", "--tasks"),
        ("in -o out --moodle-feedback", "needs `--moodle-worksheet`"),
        ("in -o mine", "would be overwritten"),
        ("in/ada -o out", "looks like one submission"),
        ("mine -o out", "no uploads"),
    ] {
        let stderr = site
            .run(&format!("cohort -e ex26 {arguments}"))
            .expect(2)
            .stderr;
        assert!(stderr.contains(message), "{stderr}");
    }
}

#[test]
fn classroom50_download_is_its_own_roster_and_its_times_are_flagged() {
    let site = Site::new();
    site.submit("ds-hw-1-ada-l", &broken(1));
    site.write(
        "in/scores.csv",
        "username,first_name,last_name,email,section,score,max_score,datetime,submission_tag,submitted_by,\
         review_url,late,override\nAda-L,Ada,Example,,A,9,9,2027-01-31T12:00:00Z,submit/2,,,,\n\
         Ada-L,Ada,Example,,A,1,9,2027-01-30T12:00:00Z,submit/1,,,,\nbob,Bob,Example,,B,,,,,,,,\n",
    );
    let listed = site.run("cohort in -o class -e ex26").expect(0).stdout;
    assert!(
        listed.contains("commit dates, which students can set"),
        "{listed}"
    );
    assert_eq!(
        site.grades("class", "id name status mark submitted_at"),
        [
            "Ada-L|Ada Example|graded|0.00|2027-01-31T13:00:00+01:00",
            "bob|Bob Example|absent||"
        ]
    );

    // The clone lacks Ada's first submission, which matters only if her best attempt counts.
    let remark = "the download lacks the files of an earlier attempt";
    assert!(!listed.contains(remark), "{listed}");
    site.write(
        "best/course.toml",
        "attempts = 'best'\npass_mark = 50\nletter = [{ letter = 'A', from = 0 }]\n",
    );
    let listed = site
        .run("rescore class --rubrics best --apply")
        .expect(0)
        .stdout;
    assert!(listed.contains(remark), "{listed}");
}

#[test]
fn work_beside_src_needs_attention() {
    let site = Site::new();
    site.submit("ada", &broken(1));
    site.write("in/ada/ex26/lib.rs", source("perfect"));
    let listed = site.run(GRADE).expect(0).stdout;
    assert!(
        listed.contains("`src/lib.rs` was graded, and `lib.rs` was not"),
        "{listed}"
    );
    assert_eq!(
        site.grades("out", "id mark attention"),
        ["ada|0.00|uncompiled ignored"]
    );
    let report = site.run("grade in/ada -e ex26").expect(0).stdout;
    assert!(report.contains("`lib.rs` was not"), "{report}");
}

#[test]
fn work_that_no_folder_names_needs_attention() {
    let site = Site::new();
    for student in ["archive", "folder", "loose", "none"] {
        site.submit(student, &broken(1));
    }
    site.write("in/archive/ex00.7z", "not extracted");
    site.write("in/folder/clocks/src/lib.rs", broken(2));
    site.write("in/loose/ex00.rs", broken(2));
    site.write("in/none/notes/plan.md", "ex00 comes next.");

    let command = "cohort in -o out -e ex00 -e ex26";
    let listed = site.run(command).expect(0).stdout;

    for name in ["`ex00.7z`", "`clocks/src/lib.rs`", "`ex00.rs`"] {
        assert!(listed.contains(name), "{listed}");
    }
    assert_eq!(
        site.grades("out", "id attention"),
        [
            "archive|held unread uncompiled",
            "folder|held unread uncompiled",
            "loose|held unread uncompiled",
            "none|uncompiled"
        ]
    );
}
