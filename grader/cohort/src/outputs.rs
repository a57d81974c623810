//! Writes everything that is derived from a recorded state.

use std::collections::BTreeSet;

use super::entry::{Entry, Marker, stream};
use super::ledger::{Writer, describe_copy};
use super::rubrics::APPLIED_RUBRICS;
use super::{
    Attention, AttentionList, Class, CohortError, Concern, Row, Status, Student, grades, page,
    review,
};
use moulinette_course::catalog::Catalog;
use moulinette_report::class::ClassPage;

pub(super) const GRADES: &str = "grades.csv";
pub(super) const PAGE: &str = "index.html";

/// A class whose outputs are up to date.
pub struct Published<'a> {
    /// The class.
    pub class: &'a Class,
    /// The lines of `grades.csv`.
    pub rows: Vec<Row<'a>>,
    /// The things that need attention.
    pub attention: AttentionList<'a>,
}

/// Scores the class with the rubrics of `catalog`, and replaces its outputs. `notes` are remarks on
/// this run.
pub(super) fn publish<'a>(
    class: &'a Class,
    catalog: &Catalog,
    notes: &[Attention],
) -> Result<Published<'a>, CohortError> {
    let marker = Marker::new(class, catalog)?;
    let writer = begin(class)?;
    let (mut rows, mut overview) = (Vec::new(), ClassPage::default());
    stream(
        &class.manifest.students,
        |student| write_student(&marker, &writer, student),
        |entry| {
            let entry = entry?;
            page::add(&mut overview, &marker, &entry);
            rows.push(entry.row);
            Ok::<_, CohortError>(())
        },
    )?;
    let kept = writer.kept.iter();
    let kept = kept.map(|(file, copy)| describe_copy(file, copy));
    let kept = kept.map(|text| Attention::new(Concern::Kept, text));
    let attention = review::list(
        &marker,
        &rows,
        &Vec::from_iter(notes.iter().cloned().chain(kept)),
    );
    writer.write(GRADES, &grades::render(&rows, &class.exercises())?)?;
    writer.write(PAGE, page::render(class, overview, &attention)?.as_bytes())?;
    for (name, text) in class.manifest.rubrics.files() {
        writer.write(&format!("{APPLIED_RUBRICS}/{name}"), text.as_bytes())?;
    }
    writer.finish()?;
    Ok(Published {
        class,
        rows,
        attention,
    })
}

impl Student {
    /// Returns the path of the instructor's scorecard, relative to the class directory.
    pub fn scorecard_path(&self) -> String {
        format!("scorecards/{}.json", self.id)
    }

    /// Returns the path of the student's report, relative to the class directory.
    pub fn report_path(&self) -> String {
        format!("reports/{}.html", self.id)
    }
}

fn begin(class: &Class) -> Result<Writer, CohortError> {
    let manifest = &class.manifest;
    let has_report = |student: &&Student| {
        manifest
            .marks
            .get(&student.id)
            .is_some_and(|mark| mark.status.has_mark() || mark.status == Status::Awaiting)
    };
    let marked = manifest.students.iter().filter(has_report);
    let mut planned = BTreeSet::from([GRADES, PAGE].map(str::to_owned));
    planned.extend(marked.flat_map(|student| [student.scorecard_path(), student.report_path()]));
    planned.extend(
        manifest
            .rubrics
            .files()
            .map(|(name, _)| format!("{APPLIED_RUBRICS}/{name}")),
    );
    // An edit in `applied-rubrics/` has been applied by now.
    let is_current = |file: &str, bytes: &[u8]| match file.split_once('/') {
        Some((APPLIED_RUBRICS, name)) => manifest.rubrics.text(name).as_bytes() == bytes,
        _ => false,
    };
    Ok(Writer::begin(&class.dir, planned, is_current)?)
}

fn write_student<'a>(
    marker: &Marker<'_>,
    writer: &Writer,
    student: &'a Student,
) -> Result<Entry<'a>, CohortError> {
    let class = marker.class;
    let mut entry = marker.mark(student)?;
    review::review(marker, &mut entry);
    page::write_sources(class, student)?;
    if let Some(card) = &entry.card {
        let json = serde_json::to_vec(card).map_err(std::io::Error::from)?;
        writer.write(&student.scorecard_path(), &json)?;
        let html = class.render_report(card, &[student], &marker.catalog.rules);
        writer.write(&student.report_path(), html.as_bytes())?;
    }
    Ok(entry)
}
