//! Matches the uploads of example students.

use jiff::tz::TimeZone;

use super::*;
use crate::uploads::input;
use crate::uploads::roster::suggestions;
use crate::{Found, Platform, RemarkKind};

pub(crate) fn roster(text: &str) -> Roster {
    Roster::parse(text.as_bytes(), &TimeZone::UTC).unwrap()
}

/// Returns the upload with this entry. For Gradescope, that is
/// `NAME=name,sid,email;name,sid,email`.
pub(crate) fn upload(platform: Platform, entry: &str) -> Upload {
    let found = match (platform, entry.split_once('=')) {
        (Platform::Gradescope, Some((name, authors))) => Found {
            name: name.to_owned(),
            authors: authors.split(';').map(gradescope_author).collect(),
            ..Found::default()
        },
        (Platform::Moodle, _) => {
            input::parse_name(platform, &format!("{entry}_assignsubmission_file"), true).unwrap()
        }
        _ => input::parse_name(platform, entry, platform != Platform::Canvas).unwrap(),
    };
    Upload {
        name: found.name.clone(),
        found: Found { platform, ..found },
        ..Upload::default()
    }
}

/// Parses `name,sid,email`.
fn gradescope_author(text: &str) -> Author {
    let fields: Vec<&str> = text.split(',').collect();
    Author {
        name: fields[0].to_owned(),
        lms_id: fields[1].to_owned(),
        email: fields[2].to_owned(),
        ..Author::default()
    }
}

/// Lists the uploads of each student on the roster by index, with `?` if one is doubtful.
fn outcome(platform: Platform, text: &str, entries: &[&str]) -> String {
    let uploads: Vec<Upload> = entries
        .iter()
        .map(|entry| upload(platform, entry))
        .collect();

    let mut descriptions = Vec::new();
    for student in students(&uploads, Some(&roster(text))) {
        if student.is_unmatched_author {
            continue;
        }
        let mut description = format!("{}:", student.id);
        for attempt in &student.attempts {
            description += &attempt.upload.to_string();
        }
        if student
            .attention
            .iter()
            .any(|item| item.concern == RemarkKind::Unmatched)
        {
            description += "?";
        }
        descriptions.push(description);
    }
    descriptions.join(" ")
}

/// Checks cases of a roster, the entries of a download, and the expected [`outcome`].
fn check(platform: Platform, cases: &[(&str, &[&str], &str)]) {
    for (text, entries, expected) in cases {
        assert_eq!(
            outcome(platform, text, entries),
            *expected,
            "{text:?} {entries:?}"
        );
    }
}

#[test]
fn folders_match_only_by_exact_and_unique_names() {
    check(
        Platform::Folders,
        &[
            (
                "id,email\nada,\nbob,b@example.org",
                &["ada", "B@example.org"],
                "ada:0 bob:1",
            ),
            ("id,name\nada,Ada Example", &["Ada Example"], "ada:0"),
            ("id,name\n1,Léa Example", &["léa EXAMPLE"], "1:0"),
            ("id,name\n1,Jo\u{a0}O’Ex", &["Jo O'Ex"], "1:0"),
            ("id,name\n1,Max", &["max"], "1:?"),
            ("name\nAda Example", &["Ada EXAMPLE"], "Ada_Example:0"),
            ("id,name\n1,Jo Ex\n2,JO EX", &["Jo EX"], "1:? 2:?"),
            ("id,name\nada,Ada Example", &["example_ada"], "ada:?"),
            (
                "id,name\ns1,Sam Example\ns2,Sam Example",
                &["Sam Example"],
                "s1:? s2:?",
            ),
            ("id\nada", &["ADA"], "ada:?"),
            ("id\no'neil", &["o_neil"], "o_neil:?"),
            ("id\nann\nmary-ann", &["hw-mary-ann"], "ann: mary-ann:?"),
            ("id,lms_id\n12,\nbob,12", &["12"], "12:? bob:?"),
            ("id,team\nada,1.12\nbob,11.2", &["1.12"], "ada:0 bob:"),
            ("id,team\nada,C++\nbob,C#", &["C#"], "ada: bob:0"),
            ("id,team\nbob,11.2", &["1.12"], "bob:?"),
            (
                "id,team\nmax,\nbob,Max\ncy,Max",
                &["max", "bob"],
                "bob:1? cy:1? max:?",
            ),
            ("id,team\nmax,\nbob,max", &["max"], "bob:? max:?"),
            ("id,team\nmax,max\nbob,max", &["max"], "bob:0 max:0"),
            (
                "id,team\nada,red\nbob,red\ncy,Red",
                &["ada", "bob"],
                "ada:01 bob:01 cy:",
            ),
        ],
    );
}

#[test]
fn placeholders_are_no_teams() {
    for team in [
        "N/A",
        "no",
        "Non",
        "FAUX",
        "none",
        "?",
        "--",
        "0",
        "TBD",
        "No team",
        "sans groupe",
        "Pas d'équipe",
    ] {
        let text = format!("id,team\nada,{team}\nbob,{team}");
        assert_eq!(
            outcome(Platform::Folders, &text, &["ada"]),
            "ada:0 bob:",
            "{team}"
        );
    }
    for team in ["No 3", "Nova", "Non-blocking", "C#"] {
        assert!(!spellings::is_placeholder(team), "{team}");
    }
    assert_eq!(
        outcome(Platform::Folders, "id,team\nada,none", &["none"]),
        "ada:?"
    );
}

#[test]
fn the_upload_column_settles_doubts() {
    check(
        Platform::Folders,
        &[
            ("id,team,upload\nmax,,max\nbob,Max,", &["max"], "bob: max:0"),
            (
                "id,team,upload\nada,red,Team Red\nbob,red,",
                &["Team Red"],
                "ada:0 bob:0",
            ),
            (
                "id,upload\nada,bob\nbob,ada",
                &["ada", "bob"],
                "ada:1 bob:0",
            ),
            (
                "id,upload\nada,a-ada | b-ada",
                &["a-ada", "b-ada"],
                "ada:01",
            ),
            ("id,upload\nada,first", &["first", "ada"], "ada:0?"),
            ("id,upload\nada,'=1", &["=1"], "ada:0"),
            (
                "id,team,upload\nada,red,\nbob,red,none",
                &["ada", "hw-bob"],
                "ada:0 bob:",
            ),
            (
                "id,name,upload\ns1,Sam,\ns2,Samuel,Sam",
                &["Sam"],
                "s1: s2:0",
            ),
        ],
    );
    let all = students(&[], Some(&roster("id,upload\nada,typo")));
    assert_eq!(all[0].attention[0].concern, RemarkKind::Roster);
}

#[test]
fn the_suggested_roster_confirms_single_candidates() {
    let text = "id;team\nada;\nbob;Team 1\ncy;Team 1\nmax;\ndi;Max\n";
    let uploads = ["ada", "hw-ada", "team-1", "max"].map(|name| upload(Platform::Folders, name));
    let sheet = suggestions::fill(text.as_bytes(), &students(&uploads, Some(&roster(text))));
    let text = String::from_utf8(sheet.unwrap().unwrap().render().unwrap()).unwrap();
    assert_eq!(
        text,
        "id;team;upload\nada;;ada | hw-ada\nbob;Team 1;team-1\ncy;Team 1;team-1\nmax;;\ndi;Max;\n"
    );
    assert_eq!(
        outcome(
            Platform::Folders,
            &text,
            &["ada", "hw-ada", "team-1", "max"]
        ),
        "ada:01 bob:2 cy:2 di:? max:?"
    );
}

#[test]
fn moodle_numbers_need_a_name_that_agrees() {
    let sams = "id,name,lms_id\ns1,Sam Example,4\ns2,Sam Example,5";
    check(
        Platform::Moodle,
        &[
            (sams, &["Sam Example_5"], "s1: s2:0"),
            (sams, &["Example Sam_4", "Participant_5"], "s1:0 s2:1"),
            (sams, &["Red-Sam Example_4"], "s1:0 s2:"),
            (sams, &["Sam Example_6"], "s1:? s2:?"),
            (sams, &["Red_4"], "s1:? s2:"),
            (
                "id,name\nlea,Léa d'Exemple_B",
                &["Léa dExemple B_9"],
                "lea:0",
            ),
            (
                "id,name\nsam,Sam Example",
                &["Sam Example_4", "Sam Example_5"],
                "sam:?",
            ),
            ("id,lms_id,team\nada,4,Blue", &["Red_4"], "ada:?"),
        ],
    );
}

#[test]
fn moodle_groups_match_by_a_unique_rewriting() {
    check(
        Platform::Moodle,
        &[
            (
                "id,team\nada,Q&A\nbob,Green_1",
                &["Qamp;A_3", "Green 1_4"],
                "ada:0 bob:1",
            ),
            (
                "id,team\nada,Lab 2.1\nbob,Lab 21",
                &["Lab 21_3"],
                "ada: bob:0",
            ),
            (
                "id,team\nada,Green_1\nbob,Green 1",
                &["Green 1_4"],
                "ada:? bob:?",
            ),
            ("id,team\nada,Red", &["Red_1", "Red_2"], "ada:?"),
            (
                "id,name,lms_id,team\nada,Ada,7,Blue\nbob,Bob,8,Red",
                &["Red_7"],
                "ada: bob:0",
            ),
            (
                "id,team\nada,Default group\nbob,Default group",
                &["Groupe par défaut"],
                "ada:? bob:?",
            ),
        ],
    );
}

#[test]
fn canvas_numbers_are_users() {
    let text = "id,name,lms_id,team\nada,Ada Example,100,\nbob,Bob Example,101,Team_100\ncy,Cy Example,7,Team_100";
    check(
        Platform::Canvas,
        &[
            (text, &["exampleada_100_9001_hw.zip"], "ada:0 bob: cy:"),
            (text, &["unlistedgroup_100_9001_hw.zip"], "ada:0 bob: cy:"),
            (text, &["team_100_101_9001_hw.zip"], "ada: bob:0 cy:0"),
            (text, &["examplecy_7_100_2027_hw.zip"], "ada: bob:0 cy:0"),
            (text, &["exampleada_555_9001_hw.zip"], "ada:? bob: cy:"),
            (text, &["examplebob_100_9001_hw.zip"], "ada:? bob: cy:"),
            (text, &["anon_100_9001_hw.zip"], "ada: bob: cy:"),
            (
                "id,name\nada,Ada Example",
                &["exampleada_100_9001_hw.zip"],
                "ada:0",
            ),
            (
                "id,team\nada,1.12\nbob,11.2",
                &["112_100_9001_hw.zip"],
                "ada:? bob:?",
            ),
        ],
    );
}

#[test]
fn gradescope_names_count_only_if_nothing_disagrees() {
    let text = "id,name,email\n111,Sam Example,sam@example.org\n222,Bob Example,bob@example.org";
    check(
        Platform::Gradescope,
        &[
            (
                text,
                &["s=Sammy,,SAM@example.org;Bob Example,222,home@example.org"],
                "111:0 222:0",
            ),
            (text, &["s=Sam Example,,"], "111:0 222:"),
            (text, &["s=Sam Example,222,"], "111: 222:?"),
            (text, &["s=Sam Example,333,"], "111:? 222:"),
            (text, &["s=Sam Example,,other@example.org"], "111:? 222:"),
            (text, &["s=Sam Example,222,sam@example.org"], "111:? 222:?"),
            (text, &["s=Eve Example,222,eve@example.org"], "111: 222:?"),
        ],
    );
}

#[test]
fn later_uploads_change_no_id_and_join_only_their_author() {
    let uploads = ["a b", "a_b", "A_B", "a b"].map(|name| upload(Platform::Folders, name));
    let all = students(&uploads, None);
    let show = |student: &Student| format!("{}:{}", student.id, student.attempts.len());
    assert_eq!(
        Vec::from_iter(all.iter().map(show)),
        ["A_B-3:1", "a_b:2", "a_b-2:1"]
    );
}

#[test]
fn separate_uploads_of_a_team_keep_their_authors_times() {
    let uploads = ["ada", "bob"].map(|name| upload(Platform::Folders, name));
    let text = "id,team,submitted_at\nada,red,2027-01-02 10:00\nbob,red,2027-01-01 10:00\ncy,red,";
    for student in students(&uploads, Some(&roster(text))) {
        let times = student
            .attempts
            .iter()
            .map(|attempt| attempt.submitted_at.unwrap().to_string());
        assert_eq!(
            Vec::from_iter(times),
            ["2027-01-02T10:00:00Z", "2027-01-01T10:00:00Z"]
        );
    }
}

#[test]
fn one_number_with_two_names_is_a_doubt_about_both() {
    let entries = ["Ada Example_7", "Ada Sample_7", "Bob Example_8"];
    let uploads = entries.map(|entry| upload(Platform::Moodle, entry));

    let students = students(&uploads, None);
    let doubts = Vec::from_iter(
        students
            .iter()
            .map(|it| it.has_concern(RemarkKind::Identity)),
    );
    assert_eq!(doubts, [true, true, false]);
}

/// Returns the IDs of the students in doubt, if only `ada` has an upload. `lines` have an ID, a name
/// and a team.
fn list_doubted(lines: &str) -> String {
    let roster = roster(&format!("id,name,team\n{lines}"));
    let mut students = students(&[upload(Platform::Folders, "ada")], Some(&roster));

    students.retain(|it| it.has_concern(RemarkKind::Identity));
    Vec::from_iter(students.iter().map(|it| it.id.as_str())).join(" ")
}

#[test]
fn a_team_that_may_be_none_lends_its_work_only_after_a_question() {
    let large = |count| String::from_iter((1..count).map(|number| format!("s{number},,tak\n")));

    assert_eq!(list_doubted(&format!("ada,,tak\n{}", large(6))), "");
    assert_eq!(
        list_doubted(&format!("ada,,tak\n{}", large(7))),
        "s1 s2 s3 s4 s5 s6"
    );
    assert_eq!(list_doubted("ada,,NC\nbob,,NC\ncy,,T1\ndan,,T2"), "bob");
    assert_eq!(list_doubted("ada,,red\nbob,,red\ncy,,blue\ndan,,R2"), "");
}

#[test]
fn a_possible_partner_is_no_absentee() {
    for (lines, expected) in [
        ("ada,Ada Example,Cy Roy\ncy,Cy Roy,Ada Example", "cy"),
        ("ada,Ada Example,ROY Cy\ncy,Cy Roy,\nbob,Bob Example,", "cy"),
        ("ada,Adèle Example,\ncy,Cy Roy,Adele", "cy"),
        ("ada,,cy\ncy,,", "cy"),
        ("ada,,Team A\nbob,,Team A\ncy,,team a", "cy"),
        ("ada,,Team 03\ncy,,T3\nbob,,Team 4", "cy"),
        ("ada,,Les Crabes\ncy,,Crabes\nbob,,Les Borrow", "cy"),
        ("ada,,avec Joe Brun\ncy,Joe Brun,", "cy"),
        ("ada,,Team A\ncy,,Team B", ""),
        ("ada,,2\n2,,3", ""),
        ("ada,,ada\nbob,,ada\ncy,,cy", ""),
        ("ada,,none\ncy,,None", ""),
    ] {
        assert_eq!(list_doubted(lines), expected, "{lines}");
    }
}
