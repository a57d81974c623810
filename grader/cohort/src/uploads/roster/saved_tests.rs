//! Reads rosters of example students as spreadsheets and other programs save them.

use super::*;

const CLEAN: &str = "Identifiant,Nom,Prénom,Équipe,Rendu le,Prolongation,Échéance
00123,Exemple,Léa,A,2027-01-02 18:20,2,2027-02-01
00456,Exemple,Zoé,A,2027-01-03 00:00,,
220000000001,Exemple,Noël,,,,
";

fn read(bytes: impl AsRef<[u8]>) -> Roster {
    Roster::parse(bytes.as_ref(), &TimeZone::UTC).unwrap()
}

fn refusal(bytes: impl AsRef<[u8]>) -> String {
    let error = Roster::parse(bytes.as_ref(), &TimeZone::UTC).unwrap_err();
    error.to_string()
}

fn in_utf16(text: &str) -> Vec<u8> {
    let units = "\u{feff}".encode_utf16().chain(text.encode_utf16());
    units.flat_map(u16::to_le_bytes).collect()
}

fn in_windows_1252(text: &str) -> Vec<u8> {
    text.chars().map(|it| u8::try_from(it).unwrap()).collect()
}

/// Returns the ID, the name and the further identifiers of the only student.
fn identity(text: &str) -> String {
    let [line] = &read(text).lines[..] else {
        panic!("{text}");
    };
    let student = &line.student;
    format!(
        "{}|{}|{}",
        student.id,
        student.name,
        student.identifiers.join(" ")
    )
}

#[test]
fn every_way_to_save_a_csv_file_gives_the_clean_roster() {
    let clean = read(CLEAN);
    let encodings: [fn(&str) -> Vec<u8>; 3] = [|text| text.into(), in_utf16, in_windows_1252];

    for title in [
        "",
        "sep=,\n",
        "\n,,\nListe des inscrits; M1,,\nNom,Systèmes répartis\n\n",
    ] {
        for separator in [",", ";", "\t"] {
            for line_end in ["\n", "\r\n", "\r"] {
                let text = format!("{title}{CLEAN},,\n");
                let text = text.replace(',', separator).replace('\n', line_end);
                for encode in encodings {
                    assert_eq!(read(encode(&text)), clean, "{text}");
                }
            }
        }
    }
    assert_eq!(read(CLEAN.replace('é', "e\u{301}")), clean);
    assert_eq!(read(CLEAN.replace("00123", "=\"00123\"")), clean);
    assert_eq!(read(CLEAN.replace(",2,", ",\"2,00\",")), clean);
}

#[test]
fn a_single_accent_in_windows_1252_is_read() {
    for letter in "àâäçéèêëîïôöùûüÿñáíóúãøåÀÇÉÈ".chars() {
        for name in [
            format!("L{letter}a"),
            format!("Ren{letter}"),
            format!("{letter}lise"),
        ] {
            let roster = read(in_windows_1252(&format!("id;name\n1;{name} Example\n")));
            assert_eq!(roster.lines[0].student.name, format!("{name} Example"));
        }
    }
}

/// LibreOffice 7.4 has saved these workbooks. They have a second sheet, a title, a merged team, and
/// the number 456 with the format `00000`.
#[test]
fn a_workbook_gives_the_clean_roster() {
    assert_eq!(read(include_bytes!("workbooks/class.xlsx")), read(CLEAN));
    assert_eq!(read(include_bytes!("workbooks/class.ods")), read(CLEAN));
    assert_eq!(read(include_bytes!("workbooks/class.xls")), read(CLEAN));
}

#[test]
fn an_unclosed_quote_is_refused_with_its_line() {
    for lines in [
        "ada,\"Ada\nbob,Bob\n",
        "ada,\"Ada\nbob,\"Bob\"\n",
        "ada,\"Ada\nbob,\"Bob\n",
        "ada,\"Ada,3",
        "ada,\"Ada,3\nbob,Bob\",2",
    ] {
        let error = refusal(format!(
            "id,name,extension_days\r\n\r\ncy,Cy\r\n\r\n{lines}"
        ));
        assert!(error.starts_with("line 5: a quote"), "{error}");
    }
    assert_eq!(
        identity("id,name\nada,\"Ada, \"\"A\"\" B\""),
        "ada|Ada, \"A\" B|ada"
    );
}

#[test]
fn the_lists_of_other_programs_give_ids_and_names() {
    for (text, expected) in [
        (
            "\"First name\",\"Last name\",Username,\"ID number\",\"Email address\"\n\
             Ada,Example,ada,00123,a@example.org",
            "00123|Ada Example|00123 ada",
        ),
        (
            "Prénom,\"Nom de famille\",\"Numéro d’identification\",\"Adresse de courriel\",Groupes\n\
             Ada,Example,,a@example.org,TD1",
            "a@example.org|Ada Example|",
        ),
        (
            "Civ.;Nom;Prénom;Mail;etudid;code_nip;code_ine\nMme;EXAMPLE;Ada;a@example.org;7;00123;1A",
            "00123|Ada EXAMPLE|00123 7 1A",
        ),
        (
            "LastName,FirstName,ID,SIS Login ID,Section,Lab (5)\n Points Possible,,,,,20\n\
             Example,Ada,101,ada,A,",
            "101|Ada Example|ada",
        ),
    ] {
        assert_eq!(identity(text), expected);
    }
}

#[test]
fn the_due_date_of_an_older_french_worksheet_is_no_submission_time() {
    let roster = read(
        "Identifiant,Statut,Date de remise,Date limite,Note,Dernière modification (travail remis)\n\
         Participant1,Remis - 3 jours en retard,2027-01-01 12:00,2027-01-09 12:00,,2027-01-04 12:00",
    );

    let student = roster.lines[0].to_student();
    assert_eq!(student.due, "2027-01-01T12:00Z".parse().ok());
    assert_eq!(student.submitted_at, "2027-01-04T12:00Z".parse().ok());
    assert!(roster.lines[0].is_late_in_moodle());
}

#[test]
fn a_cell_that_does_not_fit_its_column_is_refused() {
    for (text, cause) in [
        (
            "nom;date de remise\nAda;02/01/2027",
            "due dates or submission times",
        ),
        ("nom;dépôt\nAda;02/01/2027", "is a date"),
        ("id;nom\n2,2E+11;Ada", "rounded the ID"),
        ("email,name\nAda Example,a@example.org", "is no address"),
        (
            "id,name\n1,Ada\n2,Bob\nTotal : 2,",
            "line 4: `Total : 2` looks like a title",
        ),
        (
            "id,name,prolongation\n1,Ada,2\nTotal,,2",
            "`Total` looks like a title",
        ),
        (
            "nom;rendu le\nAda;1/2/2027 18:00",
            "may start with the month",
        ),
        (
            "nom;rendu le\nAda;01/02/2027 06:00 PM",
            "may start with the month",
        ),
        (
            "nom;rendu le\nAda;01/02/2027\nBob;12/30/2026",
            "may start with the month, as `12/30/2026` does",
        ),
        (
            "id;due\n1;12/30/2026\n2;01/02/2027",
            "line 3: `01/02/2027` in the column `due` may start with the day or the month",
        ),
        (
            "nom;binôme\nAda;non\nBob;Oui",
            "line 3: `Oui` in the column",
        ),
        ("id,due\n1,26/12/30", "may start with the day or the year"),
        ("id,team\n1,red\n2,TRUE", "a yes or a no"),
        ("id,team\n1,✔️", "a yes or a no"),
        ("id,team\n1,\"Yes, with Ada\"", "a yes or a no"),
        ("id,binôme\n1,en binôme\n2,seul", "a yes or a no"),
        ("<?xml version='1.0'?>\n<table/>", "plain XML"),
        ("id,team\n1,oui avec Bob", "a yes or a no"),
        ("id,team\n1,✅ yes", "a yes or a no"),
        ("id,team\n1,T\n2,T\n3,F", "a yes or a no"),
        ("id,team\n1,x\n2,X\n3,", "a yes or a no"),
        ("id,team\n1,Y\n2,N", "a yes or a no"),
        ("id,team\n1,1\n2,1\n3,0", "a yes or a no"),
        ("nom;dépôt\nAda;oui", "write the name of the upload"),
        ("id,name\n1,\"Ada\nExample\"", "control character"),
        ("id,name\n1,HŽl\u{8f}ne", "CSV UTF-8"),
        ("id,team\n1,#N/A", "the cell B2 has the error value `#N/A`"),
        ("id;nom\n1;#NOM ?", "the cell B2 has the error value"),
        ("id,#REF!\n1,2", "the cell B1 has the error value"),
        ("id;prolongation\n1;1,5", "invalid number of days"),
        ("id;prolongation\n1;46419", "invalid number of days"),
        ("id\0,\0name", "neither a workbook nor text"),
        ("PK\x03\x04", "cannot read it as a workbook"),
    ] {
        let error = refusal(text);
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
fn a_short_name_of_a_team_is_no_answer() {
    for teams in [
        ["X", "X", "Y"],
        ["1", "1", ""],
        ["0", "1", "2"],
        ["#1", "N", "O"],
    ] {
        let [ada, bob, cy] = teams;
        let roster = read(format!("id,team\nada,{ada}\nbob,{bob}\ncy,{cy}"));

        let read = Vec::from_iter(roster.lines.iter().map(|it| it.student.team.as_str()));
        assert_eq!(read, teams);
    }
}

#[test]
fn a_no_is_no_extension() {
    let student = &read("id,due,extension_days\nada,N/A,No").lines[0].student;

    assert_eq!((student.due, student.extension_days), (None, 0));
}

#[test]
fn a_no_with_a_remark_is_no_team() {
    for text in ["non (seul)", "❌", "à définir"] {
        assert!(
            crate::uploads::matching::spellings::is_placeholder(text),
            "{text}"
        );
    }
}

#[test]
fn a_note_below_no_heading_is_no_student() {
    assert_eq!(identity("id,name,\nada,Ada,\n,,to check"), "ada|Ada|ada");
}

#[test]
fn a_suggested_roster_keeps_formulas_as_text() {
    let student = Student {
        id: crate::StudentId::new("ada"),
        suggestion: ["hw".to_owned()].into(),
        ..Student::default()
    };

    let sheet = suggestions::fill(b"id,name,=A1\nada,=1+1,-2", &[student]).unwrap();

    let copy = sheet.unwrap().render().unwrap();
    assert_eq!(copy, b"id,name,'=A1,upload\nada,'=1+1,-2,hw\n");

    let sheet = Sheet::parse(&copy, count_headings).unwrap();
    let lines = parse_lines(&sheet, &TimeZone::UTC).unwrap();
    assert_eq!(lines[0].1.student.name, "=1+1");
}

#[test]
fn the_manual_has_every_heading() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/class-reference.md");
    let manual = std::fs::read_to_string(path).unwrap().to_lowercase();

    let own = headings::list_own_headings()
        .into_iter()
        .map(|(title, _)| title.to_owned());
    for title in own.chain(headings::GROUP.map(|title| title.replace('_', " "))) {
        assert!(
            manual.contains(&format!("`{}`", title.to_lowercase())),
            "{title}"
        );
    }
}
