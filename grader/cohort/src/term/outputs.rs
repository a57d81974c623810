//! Writes the gradebook of a term: `grades.csv`, `grades.ods` and `index.html`.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;

use csv::StringRecord;
use jiff::Timestamp;

use super::gradebook::{Gradebook, Row};
use super::standing::Standing;
use super::{Summary, Term};
use crate::disk::ledger::{Writer, describe_copy};
use crate::escape_cell;
use crate::outputs::grades::{self, CellType, mark_cell};
use crate::outputs::spreadsheet::{self, Sheet};
use crate::outputs::{GRADES, PAGE, SPREADSHEET};
use moulinette_model::dates;
use moulinette_model::language::Language;
use moulinette_model::locale::{self, tr, translate_stored};
use moulinette_model::points::Points;
use moulinette_report::term as page;

/// Replaces the gradebook's files in `dir`.
pub(super) fn write(
    dir: &Path,
    term: &Term,
    gradebook: &Gradebook,
    now: Timestamp,
) -> io::Result<Summary> {
    let english = locale::with(Language::English, || tabulate(term, gradebook));
    let mut files = vec![(GRADES, to_csv(&english)?)];
    if term.language != Language::English {
        let translated = locale::with(term.language, || tabulate(term, gradebook));
        files.push((SPREADSHEET, spreadsheet::pack(&translated)?));
    }
    let html = locale::with(term.language, || fill_page(term, gradebook, now).render());
    files.push((PAGE, html.into_bytes()));

    let planned = BTreeSet::from_iter(files.iter().map(|(name, _)| (*name).to_owned()));
    let writer = Writer::begin_except(dir, planned, |_, _| false, |_| false)?;
    for (name, bytes) in &files {
        writer.write(name, bytes)?;
    }
    let backups = writer.backups.iter();
    let kept = backups
        .map(|(file, copy)| describe_copy(file, copy))
        .collect();
    writer.finish()?;

    let rows = &gradebook.rows;
    Ok(Summary {
        files: files.into_iter().map(|(name, _)| name).collect(),
        students: rows.len(),
        totals: rows.iter().filter_map(|row| gradebook.total(row)).count(),
        kept,
    })
}

/// Returns the gradebook as a table in the current language.
fn tabulate(term: &Term, gradebook: &Gradebook) -> Sheet {
    let heading = |name: &str, kind| (tr!("grades-heading", name = name), kind);
    let mut columns = Vec::from(["id", "name", "email"].map(|name| heading(name, CellType::Text)));
    for column in &gradebook.columns {
        columns.push((column.name.clone(), CellType::Mark));
    }
    columns.push(heading("total", CellType::Mark));
    columns.push(heading("notes", CellType::Text));

    let mut lines = Vec::new();
    for row in &gradebook.rows {
        let student = &row.student;
        let mut cells = vec![
            student.id.to_string(),
            student.name.clone(),
            student.email.clone(),
        ];
        for index in 0..gradebook.columns.len() {
            let (_, standing) = gradebook.cell(row, index);
            cells.push(match find_mark(term, standing) {
                Some(mark) => mark_cell(Some(mark)),
                None => name_standing(standing),
            });
        }
        cells.push(mark_cell(find_total(term, gradebook, row)));
        let notes = [explain(gradebook, row), list_notices(gradebook)].concat();
        cells.push(notes.join("; "));
        lines.push(StringRecord::from(cells));
    }

    let (titles, types): (Vec<String>, Vec<CellType>) = columns.into_iter().unzip();
    Sheet {
        header: StringRecord::from(titles),
        types,
        lines,
    }
}

fn to_csv(sheet: &Sheet) -> io::Result<Vec<u8>> {
    let mut csv = grades::writer();
    for line in [&sheet.header].into_iter().chain(&sheet.lines) {
        csv.write_record(line.iter().map(escape_cell))?;
    }
    csv.into_inner().map_err(csv::IntoInnerError::into_error)
}

fn fill_page(term: &Term, gradebook: &Gradebook, now: Timestamp) -> page::TermPage {
    let mut assignments = Vec::new();
    for column in &gradebook.columns {
        let mean = column.standings.mean.as_ref();
        assignments.push(page::Assignment {
            name: column.name.clone(),
            folder: column.folder.clone(),
            weight: column.weight,
            mean: mean.map(|it| term.scale.mark(&it.percent)),
            awaits_hand_marks: mean.is_some_and(|it| it.awaits_hand_marks),
        });
    }

    let mut students = Vec::new();
    for row in &gradebook.rows {
        let mut cells = Vec::new();
        for index in 0..gradebook.columns.len() {
            let (student, standing) = gradebook.cell(row, index);
            let graded = student.filter(|_| matches!(standing, Standing::Final(_)));
            cells.push(page::Cell {
                mark: find_mark(term, standing),
                status: name_standing(standing),
                report: graded.map(|student| student.report_path()),
                is_open: matches!(standing, Standing::Open(..)),
            });
        }
        students.push(page::Student {
            id: row.student.id.to_string(),
            name: row.student.name_or_id().to_owned(),
            cells,
            total: find_total(term, gradebook, row),
            reasons: explain(gradebook, row),
        });
    }

    page::TermPage {
        scale: term.scale,
        time: dates::show(now, &term.time_zone()),
        notices: list_notices(gradebook),
        assignments,
        students,
    }
}

/// Returns the mark that counts for `standing`, on the term's scale.
fn find_mark(term: &Term, standing: &Standing) -> Option<Points> {
    match standing {
        Standing::Final(percent) => Some(term.scale.mark(percent)),
        Standing::Absent => Some(Points::ZERO),
        Standing::Excused | Standing::NotDue | Standing::Open(..) => None,
    }
}

fn find_total(term: &Term, gradebook: &Gradebook, row: &Row) -> Option<Points> {
    gradebook
        .total(row)
        .map(|percent| term.scale.mark(&percent))
}

/// Returns the word for `standing` in the current language. A final mark needs none.
fn name_standing(standing: &Standing) -> String {
    let word = match standing {
        Standing::Final(_) => return String::new(),
        Standing::Absent => "absent".to_owned(),
        Standing::Excused => "excused".to_owned(),
        Standing::NotDue => "not_due".to_owned(),
        Standing::Open(status, _) => status.to_string(),
    };
    tr!("grades-value", value = word)
}

/// Says what each class waits for, in the current language.
fn list_notices(gradebook: &Gradebook) -> Vec<String> {
    let mut notices = Vec::new();
    for column in &gradebook.columns {
        if let Some(notice) = &column.notice {
            let text = translate_stored(notice);
            notices.push(tr!("labelled", label = column.name, text = text));
        }
    }
    notices
}

/// Returns the reasons why `row` has no total, in the current language.
fn explain(gradebook: &Gradebook, row: &Row) -> Vec<String> {
    let mut reasons = Vec::new();
    for (index, column) in gradebook.columns.iter().enumerate() {
        if let (_, Standing::Open(_, reason)) = gradebook.cell(row, index) {
            reasons.push(tr!(
                "labelled",
                label = column.name,
                text = translate_stored(reason)
            ));
        }
    }

    if reasons.is_empty() && gradebook.total(row).is_none() {
        reasons.push(tr!("term-nothing-counts"));
    }
    reasons
}
