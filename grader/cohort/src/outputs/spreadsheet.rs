//! `grades.ods`: the table of `grades.csv` as an OpenDocument spreadsheet (ODF 1.2, parts 1 and 3).
//!
//! No CSV file opens rightly in a French LibreOffice (7.4): `7.47` stays text, and the ID `00123`
//! becomes 123, even in quotes. A spreadsheet states the type of each cell.

use std::io::{self, Cursor, Write};

use csv::StringRecord;
use jiff::tz::TimeZone;
use maud::{Markup, PreEscaped, html};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, DateTime, ZipWriter};

use super::grades::{CellType, exercise_columns, list_cell_types, tabulate};
use crate::Row;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{tr, translate_stored};

const MEDIA_TYPE: &str = "application/vnd.oasis.opendocument.spreadsheet";
const DECLARATION: PreEscaped<&str> = PreEscaped(r#"<?xml version="1.0" encoding="UTF-8"?>"#);
/// The most characters that a column is made wide enough for.
const MAX_COLUMN_CHARS: usize = 40;

/// The cells of the spreadsheet.
pub(crate) struct Sheet {
    pub(crate) header: StringRecord,
    pub(crate) types: Vec<CellType>,
    pub(crate) lines: Vec<StringRecord>,
}

impl Sheet {
    fn new(rows: &[Row<'_>], exercises: &[ExerciseId], zone: &TimeZone) -> Self {
        let (header, english_lines) = tabulate(rows, exercises, zone);
        let types = list_cell_types(&header, exercises.len());

        let mut lines = Vec::new();
        for (row, line) in rows.iter().zip(&english_lines) {
            lines.push(translate_line(row, line, &header, &types));
        }
        Self {
            header: translate_header(&header, exercises.len()),
            types,
            lines,
        }
    }
}

/// Returns the spreadsheet in the current language, with a column for each of `exercises` and times
/// in `zone`. The same rows give the same bytes.
pub(super) fn render(
    rows: &[Row<'_>],
    exercises: &[ExerciseId],
    zone: &TimeZone,
) -> io::Result<Vec<u8>> {
    pack(&Sheet::new(rows, exercises, zone))
}

/// Returns the contents of the file. The same sheet gives the same bytes.
pub(crate) fn pack(sheet: &Sheet) -> io::Result<Vec<u8>> {
    // The media type must come first, and must not be compressed.
    let files = [
        ("mimetype", MEDIA_TYPE.to_owned()),
        ("META-INF/manifest.xml", manifest().into_string()),
        (
            "content.xml",
            content(&sheet.header, &sheet.lines, &sheet.types).into_string(),
        ),
    ];
    let options = SimpleFileOptions::default()
        .compression_method(CompressionMethod::Stored)
        .last_modified_time(DateTime::default());

    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in files {
        zip.start_file(name, options)?;
        zip.write_all(text.as_bytes())?;
    }
    Ok(zip.finish()?.into_inner())
}

fn translate_header(header: &StringRecord, exercises: usize) -> StringRecord {
    let mut translated = StringRecord::new();
    for (column, title) in header.iter().enumerate() {
        if exercise_columns(exercises).contains(&column) {
            translated.push_field(title);
        } else {
            translated.push_field(&tr!("grades-heading", name = title));
        }
    }
    translated
}

/// Translates the cells that hold the program's own words. `line` is the English line of `row`,
/// and `header` is that of `grades.csv`.
fn translate_line(
    row: &Row<'_>,
    line: &StringRecord,
    header: &StringRecord,
    types: &[CellType],
) -> StringRecord {
    let mut translated = StringRecord::new();
    for ((text, title), kind) in line.iter().zip(header).zip(types) {
        let text = match (kind, title) {
            (CellType::Text, "status" | "passed") => tr!("grades-value", value = text),
            (CellType::Text, "attention") => {
                let concerns = text.split_whitespace();
                Vec::from_iter(concerns.map(|it| tr!("class-concern", kind = it))).join(", ")
            }
            (CellType::Text, "notes") => {
                let notes = row.attention.iter().map(|it| translate_stored(&it.text));
                let joined =
                    notes.reduce(|first, second| tr!("joined", first = first, second = second));
                joined.unwrap_or_default()
            }
            _ => text.to_owned(),
        };
        translated.push_field(&text);
    }
    translated
}

fn namespace(name: &str) -> String {
    format!("urn:oasis:names:tc:opendocument:xmlns:{name}:1.0")
}

fn manifest() -> Markup {
    html! {
        (DECLARATION)
        manifest:manifest xmlns:manifest=(namespace("manifest")) manifest:version="1.2" {
            manifest:file-entry manifest:full-path="/" manifest:media-type=(MEDIA_TYPE) {}
            manifest:file-entry manifest:full-path="content.xml" manifest:media-type="text/xml" {}
        }
    }
}

fn content(header: &StringRecord, lines: &[StringRecord], types: &[CellType]) -> Markup {
    html! {
        (DECLARATION)
        office:document-content
            xmlns:office=(namespace("office"))
            xmlns:style=(namespace("style"))
            xmlns:number=(namespace("datastyle"))
            xmlns:table=(namespace("table"))
            xmlns:text=(namespace("text"))
            office:version="1.2"
        {
            office:automatic-styles { (styles(header, lines)) }
            office:body { office:spreadsheet { table:table table:name="grades" {
                @for column in 0..header.len() {
                    table:table-column table:style-name={ "column" (column) } {}
                }
                table:table-row { @for title in header { (cell(title, CellType::Text)) } }
                @for line in lines {
                    table:table-row { @for (text, kind) in line.iter().zip(types) { (cell(text, *kind)) } }
                }
            } } }
        }
    }
}

/// Defines the style `mark`, which has two decimals, and a style with the width of each column.
fn styles(header: &StringRecord, lines: &[StringRecord]) -> Markup {
    let millimetres = |column: usize| {
        let cells = lines.iter().chain([header]).map(|line| &line[column]);
        let longest = cells.map(|text| text.chars().count()).max().unwrap_or(0);
        longest.min(MAX_COLUMN_CHARS) * 2 + 4
    };

    html! {
        number:number-style style:name="decimals" {
            number:number number:decimal-places="2" number:min-integer-digits="1" {}
        }
        style:style style:name="mark" style:family="table-cell" style:data-style-name="decimals" {}
        @for column in 0..header.len() {
            style:style style:name={ "column" (column) } style:family="table-column" {
                style:table-column-properties style:column-width={ (millimetres(column)) "mm" } {}
            }
        }
    }
}

fn cell(text: &str, kind: CellType) -> Markup {
    // XML has no way to write these two characters, nor most control characters.
    let text = text.replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}");
    let text = text.replace(char::is_control, " ");
    let is_number = kind != CellType::Text && text.starts_with(|it: char| it.is_ascii_digit());
    let style = (kind == CellType::Mark).then_some("mark");

    html! {
        @if text.is_empty() {
            table:table-cell {}
        } @else if !is_number {
            table:table-cell office:value-type="string" { text:p { (text) } }
        } @else {
            table:table-cell table:style-name=[style] office:value-type="float" office:value=(text) {
                text:p { (text) }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Remark, RemarkKind, Status, Student, StudentId};
    use moulinette_model::locale::{self, Language, msg};
    use moulinette_model::message::Message;
    use moulinette_model::points::Points;
    use zip::ZipArchive;

    /// Returns the header and the lines of a file that [`pack`] has written.
    fn unpack(bytes: &[u8]) -> Option<(StringRecord, Vec<StringRecord>)> {
        let mut archive = ZipArchive::new(Cursor::new(bytes)).ok()?;
        let xml = io::read_to_string(archive.by_name("content.xml").ok()?).ok()?;

        let mut lines = xml.split("<table:table-row>").skip(1).map(|row| {
            let cells = row.split("<table:table-cell").skip(1);
            StringRecord::from_iter(cells.map(read_cell))
        });
        Some((lines.next()?, lines.collect()))
    }

    /// Returns the text in the `xml` of a [`cell`].
    fn read_cell(xml: &str) -> String {
        let paragraph = xml.split("<text:p>").nth(1).unwrap_or_default();
        let text = paragraph.split('<').next().unwrap_or_default();
        text.replace("&lt;", "<")
            .replace("&gt;", ">")
            .replace("&quot;", "\"")
            .replace("&amp;", "&")
    }

    /// The only exercise is named like another column.
    fn exercises() -> [ExerciseId; 1] {
        ["notes".parse().unwrap()]
    }

    fn student(id: &str) -> Student {
        Student {
            id: StudentId::new(id),
            name: "Zoé <Example> \"&lt;\"".to_owned(),
            team: "-A".to_owned(),
            ..Student::default()
        }
    }

    fn graded(student: &Student) -> Row<'_> {
        Row {
            mark: Some(Points::FULL),
            passed: Some(false),
            exercises: exercises().map(|id| (id, Points::ZERO)).into(),
            attempt: Some(1),
            ..Row::unmarked(student, Status::Graded, Message::default())
        }
    }

    fn in_french(rows: &[Row<'_>]) -> Vec<u8> {
        locale::with(Language::French, || {
            render(rows, &exercises(), &TimeZone::UTC)
        })
        .unwrap()
    }

    #[test]
    fn marks_are_numbers_and_ids_are_text() {
        let student = student("00123");
        let bytes = in_french(&[graded(&student)]);

        let mut archive = ZipArchive::new(Cursor::new(&bytes)).unwrap();
        let xml = io::read_to_string(archive.by_name("content.xml").unwrap()).unwrap();
        let numbers = xml.split("office:value=\"").skip(1);
        let numbers = Vec::from_iter(numbers.map(|it| it.split('"').next().unwrap()));
        assert_eq!(numbers, ["100.00", "0.00", "1", "0"]);
        assert!(xml.contains(">00123<") && xml.contains(">Zoé &lt;Example&gt; "));
        assert_eq!(bytes, in_french(&[graded(&student)]));
    }

    #[test]
    fn only_the_programs_words_are_translated_and_no_cell_is_escaped() {
        let student = student("empty");
        let mut row = graded(&student);
        row.attention = vec![
            Remark::new(RemarkKind::Capped, Message::from("no\u{1}upload")),
            Remark::new(RemarkKind::Time, msg!("remark-absent")),
        ];

        let (header, lines) = unpack(&in_french(&[row])).unwrap();

        assert_eq!(
            Vec::from_iter(&header).join("|"),
            "identifiant|nom|courriel|équipe|état|note|note au plus|lettre|validé|notes|rendu le|\
             jours de retard|tentative|tentatives|dépôt|à examiner|remarques"
        );
        assert_eq!(
            Vec::from_iter(&lines[0]).join("|"),
            "empty|Zoé <Example> \"&lt;\"||-A|noté|100.00|||non|0.00|||1|0||plafonné, date|\
             no upload ; aucun dépôt"
        );
    }
}
