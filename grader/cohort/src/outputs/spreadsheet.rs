//! `grades.ods`: a copy of `grades.csv` as an OpenDocument spreadsheet (ODF 1.2, parts 1 and 3).
//!
//! No CSV file opens rightly in a French LibreOffice (7.4): `7.47` stays text, and the ID `00123`
//! becomes 123, even in quotes. A spreadsheet states the type of each cell.

use std::io::{self, Cursor, Write};

use csv::StringRecord;
use maud::{Markup, PreEscaped, html};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, DateTime, ZipWriter};

use super::grades::{CellType, exercise_columns, list_cell_types};
use moulinette_model::locale::{self, tr, translate_remark};

const MEDIA_TYPE: &str = "application/vnd.oasis.opendocument.spreadsheet";
const DECLARATION: PreEscaped<&str> = PreEscaped(r#"<?xml version="1.0" encoding="UTF-8"?>"#);
/// The most characters that a column is made wide enough for.
const MAX_COLUMN_CHARS: usize = 40;

/// Converts the contents of `grades.csv`, which has columns for this number of `exercises`. The
/// result is in the current language. The same contents give the same bytes.
pub(super) fn convert(grades: &[u8], exercises: usize) -> io::Result<Vec<u8>> {
    let mut reader = csv::Reader::from_reader(grades);
    let header = reader.headers()?.clone();
    let types = list_cell_types(&header, exercises);

    let mut lines = Vec::new();
    for line in reader.records() {
        lines.push(translate_line(&line?, &header, &types));
    }
    let header = translate_header(&header, exercises);

    // The media type must come first, and must not be compressed.
    let files = [
        ("mimetype", MEDIA_TYPE.to_owned()),
        ("META-INF/manifest.xml", manifest().into_string()),
        (
            "content.xml",
            content(&header, &lines, &types).into_string(),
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

/// Translates the cells that hold the program's own words. `header` is that of `grades.csv`.
fn translate_line(line: &StringRecord, header: &StringRecord, types: &[CellType]) -> StringRecord {
    let mut translated = StringRecord::new();
    for ((text, title), kind) in line.iter().zip(header).zip(types) {
        let text = match (kind, title) {
            (CellType::Text, "status" | "passed") => tr!("grades-value", value = text),
            (CellType::Text, "attention") => {
                let concerns = text.split_whitespace();
                Vec::from_iter(concerns.map(|it| tr!("class-concern", kind = it))).join(", ")
            }
            (CellType::Text, "notes") => translate_remark(text, locale::current()),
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
    // XML has no way to write these two characters, and `grades.csv` has no control characters.
    let text = text.replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}");
    let style = (kind == CellType::Mark).then_some("mark");

    html! {
        @if text.is_empty() {
            table:table-cell {}
        } @else if kind == CellType::Text {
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

    #[test]
    fn marks_are_numbers_and_ids_are_text() {
        let grades = "\u{feff}id,name,email,team,status,mark,mark_at_most,letter,passed,name,\
            submitted_at,days_late,attempt,attempts,upload,attention,notes\n\
            00123,Zoé <Example>,,7,graded,7.50,,F,false,7.47,,2,1,1,00123,,\n";

        let bytes = convert(grades.as_bytes(), 1).unwrap();

        let mut archive = zip::ZipArchive::new(Cursor::new(&bytes)).unwrap();
        let xml = io::read_to_string(archive.by_name("content.xml").unwrap()).unwrap();
        let numbers = xml.split("office:value=\"").skip(1);
        let numbers = Vec::from_iter(numbers.map(|it| it.split('"').next().unwrap()));
        assert_eq!(numbers, ["7.50", "7.47", "2", "1", "1"]);
        assert!(xml.contains(">00123<") && xml.contains(">Zoé &lt;Example&gt;<"));
        assert_eq!(bytes, convert(grades.as_bytes(), 1).unwrap());
    }

    #[test]
    fn only_the_programs_words_are_translated() {
        let grades = "id,name,email,team,status,mark,mark_at_most,letter,passed,notes,\
            submitted_at,days_late,attempt,attempts,upload,attention,notes\n\
            empty,,,,graded,7.50,,F,false,7.47,,,,1,,capped time,no upload\n";

        let french = locale::Language::French;
        let bytes = locale::with(french, || convert(grades.as_bytes(), 1)).unwrap();

        let mut archive = zip::ZipArchive::new(Cursor::new(&bytes)).unwrap();
        let xml = io::read_to_string(archive.by_name("content.xml").unwrap()).unwrap();
        let cells = xml.split("<text:p>").skip(1);
        let cells = Vec::from_iter(cells.map(|it| it.split('<').next().unwrap()));
        assert_eq!(
            cells.join("|"),
            "identifiant|nom|courriel|équipe|état|note|note au plus|lettre|validé|notes|rendu le|\
             jours de retard|tentative|tentatives|dépôt|à examiner|remarques|\
             empty|noté|7.50|F|non|7.47|1|plafonné, date|aucun dépôt"
        );
    }
}
