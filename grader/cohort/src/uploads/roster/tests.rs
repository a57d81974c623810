//! Reads rosters of example students. The worksheets have the form that Moodle 5.0.2 writes.

use jiff::Timestamp;

use super::*;
use crate::uploads::matching;
use crate::uploads::matching::tests::upload;
use crate::{Platform, RemarkKind, RosterFiles};
use moulinette_model::rules::CourseRules;

const ENGLISH: &str = "\u{feff}Identifier,\"Full name\",\"Email address\",Status,\"Allow submissions from\",\
\"Due date\",\"Cut-off date\",Grade,\"Maximum grade\",\"Grade can be changed\",\"Last modified (submission)\",\
\"Online text\",\"Last modified (grade)\",\"Feedback comments\"";
const FRENCH: &str = "\u{feff}Identifiant,\"Nom complet\",\"Adresse de courriel\",Statut,\
\"Autoriser la remise dès le\",\"Date limite\",\"Date butoir\",Note,\"Note maximale\",\"La note peut être modifiée\",\
\"Dernière modification (travail remis)\",\"Texte en ligne\",\"Dernière modification (note)\",\
\"Feedback par commentaires\"";

/// Writes a worksheet from each student's status, due date and submission time.
fn worksheet(heading: &str, lines: &[[&str; 3]]) -> String {
    let space = if heading == FRENCH { "" } else { " " };
    let mut text = heading.to_owned();
    for (number, [status, due, time]) in (1..).zip(lines) {
        text += &format!(
            "\n\"Participant{space}{number}\",\"Example {number}\",s{number}@example.org,\"{status} -  - \",,\
             \"{due}\",,,20.00,Yes,\"{time}\",,-,"
        );
    }
    text
}

/// The work is due on 5 March 2027 at 18:00 in Paris.
fn rules() -> CourseRules {
    let mut rules = CourseRules {
        time_zone: TimeZone::fixed(jiff::tz::offset(1)),
        ..CourseRules::default()
    };
    rules.late.due = time("05T17:00");
    rules
}

fn read(
    roster: Option<&str>,
    worksheet: Option<&str>,
    time_zone: Option<&str>,
    earlier: Option<&Roster>,
) -> Roster {
    let dir = tempfile::tempdir().unwrap();
    let write = |name: &str, text: Option<&str>| {
        let path = dir.path().join(name);
        fs_err::write(&path, text?).unwrap();
        Some(path)
    };
    let roster = write("roster.csv", roster);
    let worksheet = write("worksheet.csv", worksheet);

    let files = RosterFiles {
        roster: roster.as_deref(),
        worksheet: worksheet.as_deref(),
        time_zone,
        is_followed: true,
    };
    let class = crate::ClassState {
        roster: earlier.cloned(),
        ..Default::default()
    };
    let roster = files.read(&class, &rules(), &["ex00".parse().unwrap()]);
    Roster {
        worksheet_time: None,
        ..roster.unwrap().unwrap()
    }
}

fn time(day_and_hour: &str) -> Option<Timestamp> {
    Some(format!("2027-03-{day_and_hour}Z").parse().unwrap())
}

fn concerns(student: &Student) -> Vec<RemarkKind> {
    student.attention.iter().map(|item| item.concern).collect()
}

#[test]
fn extensions_overrides_and_unsubmitted_uploads_are_read_in_both_languages() {
    let due = "Friday, 5 March 2027, 6:00 PM";
    let early = "Friday, 5 March 2027, 9:00 AM";
    let after = "Monday, 8 March 2027, 9:00 AM";
    let english = [
        ["Submitted for grading", due, early],
        [
            "Submitted for grading - Extension granted until: Tuesday, 9 March 2027, 6:00 PM",
            due,
            after,
        ],
        [
            "Submitted for grading",
            "Wednesday, 10 March 2027, 6:00 PM",
            after,
        ],
        ["Submitted for grading - 2 days 15 hours late", due, after],
        ["Draft (not submitted)", due, early],
        ["Reopened", due, after],
        [
            "No submission - Assignment is overdue by: 9 days 2 hours",
            due,
            "-",
        ],
    ];

    let due = "vendredi 5 mars 2027, 18:00";
    let early = "vendredi 5 mars 2027, 09:00";
    let after = "lundi 8 mars 2027, 09:00";
    let french = [
        ["Remis pour évaluation", due, early],
        [
            "Remis pour évaluation - Prolongation accordée jusqu’au\u{a0}: mardi 9 mars 2027, 18:00",
            due,
            after,
        ],
        [
            "Remis pour évaluation",
            "mercredi 10 mars 2027, 18:00",
            after,
        ],
        [
            "Remis pour évaluation - En retard de 2 jours 15 heures",
            due,
            after,
        ],
        ["Brouillon (non remis)", due, early],
        ["Rouvert", due, after],
        [
            "Pas de travail remis - Le devoir est en retard de 9 jours 2 heures",
            due,
            "-",
        ],
    ];
    let uploads = [1, 2, 3, 4, 5]
        .map(|number| upload(Platform::Moodle, &format!("Example {number}_{number}")));
    for text in [worksheet(ENGLISH, &english), worksheet(FRENCH, &french)] {
        let roster = read(Some(&text), None, None, None);
        assert_eq!(roster.warnings, []);
        let students = matching::students(&uploads, Some(&roster));
        let facts = students
            .iter()
            .map(|student| (student.submitted_at, student.due, concerns(student)));
        let expected = [
            (time("05T08:00"), None, vec![]),
            (time("08T08:00"), time("09T17:00"), vec![]),
            (time("08T08:00"), time("10T17:00"), vec![]),
            (time("08T08:00"), None, vec![]),
            (time("05T08:00"), None, vec![RemarkKind::Unsubmitted]),
            (None, None, vec![RemarkKind::Attempts]),
            (None, None, vec![]),
        ];
        assert_eq!(Vec::from_iter(facts), expected);
    }
}

#[test]
fn a_time_without_an_offset_needs_a_time_zone_if_work_is_due() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let read = |submitted_at: &str, time_zone, due| {
        fs_err::write(
            &file,
            format!("id,submitted_at\nada,\nbob,{submitted_at}\n"),
        )
        .unwrap();
        let mut rules = CourseRules {
            lacks_time_zone: true,
            ..CourseRules::default()
        };
        rules.late.due = due;
        let files = RosterFiles {
            roster: Some(file.path()),
            worksheet: None,
            time_zone,
            is_followed: true,
        };
        let roster = files.read(&Default::default(), &rules, &["ex00".parse().unwrap()]);
        roster.map(|roster| roster.unwrap().lines[1].student.submitted_at)
    };
    let due = time("05T17:00");
    let error = read("2027-03-05 17:30", None, due).unwrap_err().to_string();
    assert!(error.contains("without a UTC offset for `bob`"), "{error}");
    assert_eq!(
        read("2027-03-05 17:30", Some("Europe/Paris"), due).unwrap(),
        time("05T16:30")
    );
    assert_eq!(
        read("2027-03-05T17:30:00+01:00", None, due).unwrap(),
        time("05T16:30")
    );
    assert!(read("2027-03-05 17:30", None, None).is_ok());
}

#[test]
fn a_time_zone_that_contradicts_the_statuses_is_reported() {
    for (zone, punctual, late, flagged) in [
        (
            "Asia/Tokyo",
            "Friday, 5 March 2027, 11:00 PM",
            "Saturday, 6 March 2027, 5:00 AM",
            [true, true],
        ),
        (
            "America/New_York",
            "Friday, 5 March 2027, 9:00 AM",
            "Friday, 5 March 2027, 3:00 PM",
            [false, true],
        ),
    ] {
        let lines = [
            ["Submitted for grading", "", punctual],
            ["Submitted for grading - 3 hours late", "", late],
        ];
        let text = worksheet(ENGLISH, &lines);
        let roster = read(Some(&text), None, None, None);
        assert!(roster.warnings[0].text.contains("`--time-zone`"), "{zone}");
        let rules = rules();
        let due = rules.late.due.unwrap();
        let is_flagged = |line: &Line| line.compare_delays(due, &rules).is_some();
        assert_eq!(
            Vec::from_iter(roster.lines.iter().map(is_flagged)),
            flagged,
            "{zone}"
        );

        let corrected = read(Some(&text), None, Some(zone), None);
        assert!(corrected.warnings.is_empty() && !corrected.lines.iter().any(is_flagged));
        assert_eq!(
            corrected.lines[0].to_student().submitted_at,
            time("05T14:00")
        );
        assert_eq!(read(Some(&text), None, None, Some(&corrected)), corrected);
    }
}

#[test]
fn a_worksheet_completes_a_roster() {
    let status = "Submitted for grading - Extension granted until: Tuesday, 9 March 2027, 6:00 PM";
    let text = worksheet(ENGLISH, &[[status, "", "Monday, 8 March 2027, 9:00 AM"]; 2]);
    let own = "id,name,email,upload\nada,,s1@example.org,mine\nbob,Example 2,bob@example.org,";
    let stored = read(Some(own), None, None, None);
    for roster in [
        read(Some(own), Some(&text), None, None),
        read(None, Some(&text), None, Some(&stored)),
    ] {
        let ada = roster.lines[0].to_student();
        let bob = roster.lines[1].to_student();
        assert_eq!((ada.lms_id.as_str(), ada.due), ("1", time("09T17:00")));
        assert_eq!((bob.lms_id.as_str(), bob.due), ("", None));
        assert!(roster.warnings[0].text.contains("that of bob"));
    }
    let confirmed = read(
        Some("Identifier,upload\nParticipant 2,mine"),
        None,
        None,
        None,
    );
    assert_eq!(
        read(None, Some(&text), None, Some(&confirmed)).lines[1].upload,
        "mine"
    );
}

#[test]
fn unknown_columns_are_named_in_every_layout() {
    let canvas = "Student,ID,SIS User ID,SIS Login ID,Section,Lab (12),Labs Current Score,Unposted Final Grade";
    for (heading, start) in [
        ("id,name", "ada"),
        (ENGLISH, "Participant 1"),
        (FRENCH, "Participant1"),
        (canvas, "Ada,1"),
    ] {
        let commas = ",".repeat(heading.matches(',').count() - start.matches(',').count());
        let roster = read(
            Some(&format!(
                "{heading},Extension days,Extra time,\n{start}{commas},3,2,1"
            )),
            None,
            None,
            None,
        );
        assert_eq!(roster.lines[0].student.extension_days, 3);
        let column = heading.matches(',').count() + 4;
        let names = format!("columns: `Extra time`, column {column} (no heading);");
        assert!(
            roster.warnings[0].text.contains(&names),
            "{:?}",
            roster.warnings
        );
    }
}

#[test]
fn french_headings_name_the_columns_and_put_the_day_first() {
    let text = "Identifiant;NOM;Prenom;Équipe;Date de dépôt;Échéance;Prolongation\n\
                zoe;Exemple;Zoé;rouge;05/03/2027 18:00;06/03/27 18:00;2";

    let roster = read(Some(text), None, None, None);

    let student = &roster.lines[0].student;
    assert_eq!(roster.warnings, []);
    assert!(!roster.has_worksheet());
    assert_eq!(
        [student.id.as_str(), &student.name, &student.team],
        ["zoe", "Zoé Exemple", "rouge"]
    );
    assert_eq!(student.submitted_at, time("05T17:00"));
    assert_eq!((student.due, student.extension_days), (time("06T17:00"), 2));
}

#[test]
fn a_student_number_or_a_name_serves_as_the_id() {
    for (text, id) in [
        ("N° étudiant;nom\n00123;Exemple", "00123"),
        ("id;matricule\nzoe;00123", "zoe"),
        ("nom;prénom\nExemple;Ada", "Ada Exemple"),
    ] {
        let roster = read(Some(text), None, None, None);
        assert_eq!(roster.lines[0].student.id, crate::StudentId::new(id));
    }
}

#[test]
fn doubtful_french_rosters_are_refused() {
    for (text, expected) in [
        (
            "id;submitted_at\nada;02/01/2027 18:00",
            "the day or the month",
        ),
        (
            "nom;Rendu le\nada;31/31/2027 17:00",
            "column `Rendu le`; write it like `31/01/2027 23:59`, with the day first",
        ),
        ("nom;remis le\nada;31-01-27 17:00", "column `remis le`"),
        ("nom;prolongation\nada;deux", "column `prolongation`"),
        ("email;courriel\na@example.org;", "mean the same"),
    ] {
        let error = Roster::parse(text.as_bytes(), &TimeZone::UTC).unwrap_err();
        assert!(error.to_string().contains(expected), "{error}");
    }
}

#[test]
fn a_tutorial_group_is_no_team() {
    let roster = read(Some("nom;groupe\nada;TD1"), None, None, None);

    assert_eq!(roster.lines[0].student.team, "");
    assert!(roster.warnings[0].text.contains("`groupe`"));
    assert!(roster.warnings[0].text.contains("rendu le"));
}

#[test]
fn dates_are_printed_as_they_were_read() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let files = RosterFiles {
        roster: Some(file.path()),
        ..RosterFiles::default()
    };
    let describe = |text: &str| {
        fs_err::write(file.path(), text).unwrap();
        files.describe_dates(&TimeZone::UTC)
    };

    let text = describe("nom;remis le\na;02/01/2027 19:00\nb;02/01/2027 18:00").unwrap();
    let line = "`02/01/2027 18:00` is Saturday 2 January 2027, 18:00 UTC (and 1 more on that day)";
    assert!(text.ends_with(line), "{text}");
    assert_eq!(describe("nom;remis le\na;2027-01-02 18:00"), None);
}

#[test]
fn a_repeated_column_is_refused() {
    let error = Roster::parse(b"id,due,Due\nada,,2027-01-01", &TimeZone::UTC).unwrap_err();
    assert!(error.to_string().contains("two columns are headed `due`"));
}

#[test]
fn roster_is_outdated_by_another_zone_or_an_earlier_due_date() {
    let rules = CourseRules {
        time_zone: dates::find_zone("Asia/Tokyo").unwrap(),
        ..CourseRules::default()
    };
    let due = time("05T17:00").unwrap();
    for (submitted_at, expected) in [("17:30", Some("time zone")), ("17:30Z", None)] {
        let text = format!("id,submitted_at\nada,2027-03-05T{submitted_at}");
        let roster = read(Some(&text), None, None, None);
        assert_eq!(
            roster.changed_time_setting(&rules, due),
            expected.map(Into::into)
        );
    }

    let line = ["No submission", "Friday, 5 March 2027, 6:00 PM", "-"];
    let text = worksheet(ENGLISH, &[line]);
    let roster = read(None, Some(&text), Some("Europe/Paris"), None);
    assert_eq!(roster.changed_time_setting(&rules, due), None);
    let earlier = time("04T17:00").unwrap();
    assert_eq!(
        roster.changed_time_setting(&rules, earlier),
        Some("due date".into())
    );
}

#[test]
fn a_near_miss_of_a_heading_is_refused() {
    let parse = |heading: &str, cell: &str| {
        let text = format!("id,{heading}\nada,{cell}");
        Roster::parse(text.as_bytes(), &TimeZone::UTC)
    };
    for (heading, cell, meant) in [
        ("extension", "2", "extension_days"),
        ("Days of extension", "2", "extension_days"),
        ("extesnion", "2", "extension_days"),
        ("Prolongation (jours)", "2", "prolongation"),
        ("Délai", "2", "prolongation"),
        ("Submitted", "", "submitted_at"),
        ("handed in", "2027-01-02 12:00", "submitted_at"),
        ("Due date", "", "due"),
        ("tema", "red", "team"),
        ("emails", "", "email"),
    ] {
        let error = parse(heading, cell).unwrap_err();
        assert!(
            matches!(error, RosterError::NearMiss { known, .. } if known == meant),
            "{heading}: {error}"
        );
    }

    for (heading, cell) in [
        ("term", "autumn"),
        ("date of birth", "2007-01-02"),
        ("comment", ""),
        ("extension_days,extension reason", "2,ill"),
    ] {
        assert_eq!(parse(heading, cell).unwrap().warnings.len(), 1, "{heading}");
    }
}
