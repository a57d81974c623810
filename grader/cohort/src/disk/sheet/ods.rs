//! Reads the sheets of an `.ods` file. calamine is not used, because it stores every empty cell
//! between the used ones, and gives neither merged cells nor the text that a cell shows.
//!
//! The elements are those of OpenDocument 1.3, part 3, section 9.1.

use std::collections::BTreeSet;
use std::io::{self, Read};
use std::ops::Range;

use calamine::{Data, Dimensions};
use quick_xml::escape::unescape;
use quick_xml::events::{BytesStart, Event};

use super::SheetError;
use super::cell::{Format, UNCOMPUTED, show, show_error};
use super::grid::Grid;

type Reader<'x> = quick_xml::Reader<&'x [u8]>;

/// The most spaces that one `text:s` stands for.
const MAX_SPACES: u32 = 1000;

impl From<quick_xml::Error> for SheetError {
    fn from(error: quick_xml::Error) -> Self {
        Self::workbook(error)
    }
}

/// Returns the visible sheets. `content` is the file `content.xml` of the zip.
pub(super) fn read(content: impl Read) -> Result<Vec<Grid>, SheetError> {
    let xml = io::read_to_string(content).map_err(SheetError::workbook)?;
    let mut reader = Reader::from_str(&xml);
    reader.config_mut().expand_empty_elements = true;

    let mut grids = Vec::new();
    let mut style = None;
    let mut hidden_styles = BTreeSet::new();
    while let Some(tag) = next_tag(&mut reader, "office:document-content")? {
        match tag.name().as_ref() {
            "style:style" => style = attribute(&tag, "style:name"),
            "style:table-properties" if has_value(&tag, "table:display", "false") => {
                hidden_styles.extend(style.clone());
            }
            "table:table" => {
                let own_style = attribute(&tag, "table:style-name").unwrap_or_default();
                if hidden_styles.contains(&own_style) {
                    reader.read_to_end(tag.name())?;
                } else {
                    grids.push(read_table(&mut reader, &tag)?);
                }
            }
            _ => {}
        }
    }
    Ok(grids)
}

/// Reads the sheet that starts with the tag `table`.
fn read_table(reader: &mut Reader<'_>, table: &BytesStart<'_>) -> Result<Grid, SheetError> {
    let mut grid = Grid::new(&attribute(table, "table:name").unwrap_or_default());
    let (mut rows, mut columns) = (0..0, 0..0);
    while let Some(tag) = next_tag(reader, "table:table")? {
        match tag.name().as_ref() {
            "table:table-row" => {
                rows = advance(&rows, count(&tag, "table:number-rows-repeated"));
                columns = 0..0;
            }
            "table:table-cell" | "table:covered-table-cell" => {
                columns = advance(&columns, count(&tag, "table:number-columns-repeated"));
                let text = show_cell(&tag, read_text(reader, &tag)?);
                add_cell(&mut grid, &tag, &text, (&rows, &columns))?;
            }
            _ => {}
        }
    }
    Ok(grid)
}

/// Adds the cell that starts with `tag` at each of the `rows` and `columns` in which it is repeated.
fn add_cell(
    grid: &mut Grid,
    tag: &BytesStart<'_>,
    text: &str,
    (rows, columns): (&Range<u32>, &Range<u32>),
) -> Result<(), SheetError> {
    let below = count(tag, "table:number-rows-spanned") - 1;
    let beside = count(tag, "table:number-columns-spanned") - 1;
    if below > 0 || beside > 0 {
        let start = (rows.start, columns.start);
        let end = (
            start.0.saturating_add(below),
            start.1.saturating_add(beside),
        );
        grid.merged.push(Dimensions { start, end });
    }

    // One blank cell may stand for the rest of the sheet.
    if text.trim().is_empty() {
        return Ok(());
    }
    for row in rows.clone() {
        for column in columns.clone() {
            grid.insert((row, column), text.to_owned())?;
        }
    }
    Ok(())
}

/// Returns the text of the cell that starts with `tag`. `shown` is the text of its paragraphs, if it
/// has any.
fn show_cell(tag: &BytesStart<'_>, shown: Option<String>) -> String {
    let kind = attribute(tag, "office:value-type");
    if kind.is_none() && shown.is_none() && attribute(tag, "table:formula").is_some() {
        return UNCOMPUTED.to_owned();
    }

    let shown = shown.unwrap_or_default();
    if kind.as_deref() == Some("error") || has_value(tag, "calcext:value-type", "error") {
        return show_error(shown);
    }

    let read = |name| attribute(tag, name);
    let is_word = !shown.is_empty() && shown.chars().all(char::is_alphabetic);
    let value = match kind.as_deref() {
        // LibreOffice may store `TRUE` as the number 1.
        Some("float") if is_word => None,
        Some("float" | "percentage" | "currency") => {
            let number = read("office:value").and_then(|it| it.parse().ok());
            number.map(Data::Float)
        }
        Some("date") => read("office:date-value").map(Data::DateTimeIso),
        Some("boolean") => Some(Data::Bool(has_value(tag, "office:boolean-value", "true"))),
        Some("time") if shown.is_empty() => read("office:time-value").map(Data::DurationIso),
        _ => read("office:string-value").map(Data::String),
    };
    match value {
        Some(value) => show(&value, &Format::of_text(&shown)),
        None => shown,
    }
}

/// Reads up to the end of `cell`, and returns the text of its paragraphs, if it has any.
fn read_text(reader: &mut Reader<'_>, cell: &BytesStart<'_>) -> Result<Option<String>, SheetError> {
    let mut paragraphs = Vec::new();
    while let Some(tag) = next_tag(reader, cell.name().as_ref())? {
        if tag.name().as_ref() == "text:p" {
            paragraphs.push(read_paragraph(reader)?);
        } else {
            // A comment or a drawing has paragraphs of its own.
            reader.read_to_end(tag.name())?;
        }
    }
    Ok((!paragraphs.is_empty()).then(|| paragraphs.join("\n")))
}

fn read_paragraph(reader: &mut Reader<'_>) -> Result<String, SheetError> {
    let mut text = String::new();
    loop {
        match reader.read_event()? {
            Event::Text(part) => text.push_str(&part.xml10_content()),
            Event::CData(part) => text.push_str(&part.xml10_content()),
            Event::GeneralRef(name) => {
                let reference = format!("&{};", name.xml10_content());
                text.push_str(&unescape(&reference).map_err(SheetError::workbook)?);
            }
            Event::Start(tag) => match tag.name().as_ref() {
                "text:s" => text += &" ".repeat(count(&tag, "text:c").min(MAX_SPACES) as usize),
                "text:tab" => text.push('\t'),
                "text:line-break" => text.push('\n'),
                _ => {}
            },
            Event::End(tag) if tag.name().as_ref() == "text:p" => return Ok(text),
            Event::Eof => return Err(SheetError::workbook("it is cut off")),
            _ => {}
        }
    }
}

/// Returns the next start tag, or `None` at the end of the element `parent`.
fn next_tag<'x>(
    reader: &mut Reader<'x>,
    parent: &str,
) -> Result<Option<BytesStart<'x>>, SheetError> {
    loop {
        match reader.read_event()? {
            Event::Start(tag) => return Ok(Some(tag)),
            Event::End(tag) if tag.name().as_ref() == parent => return Ok(None),
            Event::Eof => return Err(SheetError::workbook("it is cut off")),
            _ => {}
        }
    }
}

/// Returns the `length` rows or columns that follow `range`.
fn advance(range: &Range<u32>, length: u32) -> Range<u32> {
    range.end..range.end.saturating_add(length)
}

fn attribute(tag: &BytesStart<'_>, name: &str) -> Option<String> {
    let found = tag.try_get_attribute(name).ok()??;
    Some(unescape(&found.value).ok()?.into_owned())
}

fn has_value(tag: &BytesStart<'_>, name: &str, value: &str) -> bool {
    attribute(tag, name).is_some_and(|it| it.eq_ignore_ascii_case(value))
}

/// Returns the number in the attribute `name` of `tag`, which is at least 1.
fn count(tag: &BytesStart<'_>, name: &str) -> u32 {
    let number = attribute(tag, name).and_then(|it| it.parse().ok());
    number.unwrap_or(1).max(1)
}
