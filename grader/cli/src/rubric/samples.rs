//! Tells which marks a rubric gives to the samples of its exercise.

use crate::{CliError, Common, selection};
use moulinette_authoring::verify::samples::marks::{self, SampleMark, SampleMarks};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_model::ids::ExerciseId;
use moulinette_model::scale::Scale;
use moulinette_report as report;

/// Returns the lines of one table for each exercise of `catalog` that has samples.
pub(super) fn tables(
    course: &Course,
    catalog: &Catalog,
    common: &Common,
) -> Result<Vec<String>, CliError> {
    let ids = Vec::from_iter(catalog.packages.keys().cloned());
    let mut lines = Vec::new();
    for (id, samples) in score(course, catalog, &ids, common)? {
        lines.extend(table(&id, &samples, catalog.rules.scale));
    }
    Ok(lines.iter().map(|line| report::sanitize(line)).collect())
}

/// Scores the samples of the exercises `ids` of `catalog`. Only a course in a folder has samples.
pub(super) fn score(
    course: &Course,
    catalog: &Catalog,
    ids: &[ExerciseId],
    common: &Common,
) -> Result<Vec<(ExerciseId, SampleMarks)>, CliError> {
    let Some(root) = &common.course else {
        return Ok(Vec::new());
    };
    let course = course.clone().with_samples(root).map_err(CliError::usage)?;
    if !course.has_samples() {
        return Ok(Vec::new());
    }

    // An expected.toml also lists the checks that `catalog` leaves out.
    let (course, _) = selection::with_listings(&course, ids, common)?;
    let whole = Catalog::read_with_extensions(&course, ids)?;

    let mut scored = Vec::new();
    for id in ids {
        let package = &catalog.packages[id];
        let samples = marks::score_all(&course, package, &whole.packages[id], &catalog.rules);
        scored.push((id.clone(), samples));
    }
    Ok(scored)
}

/// Returns a heading and a line for each of the `samples`, or nothing if there are no samples.
fn table(id: &ExerciseId, samples: &SampleMarks, scale: Scale) -> Vec<String> {
    let SampleMarks { marks, left_out } = samples;
    if marks.is_empty() && left_out.is_empty() {
        return Vec::new();
    }

    let ranges = Vec::from_iter(marks.iter().map(show_range));
    let range_width = ranges.iter().map(String::len).max().unwrap_or_default();
    let names = marks.iter().map(|sample| sample.name.chars().count());
    let name_width = names.max().unwrap_or_default();

    let heading = format!("Marks of the samples of {id}, out of {scale}, without penalties:");
    let mut lines = vec![String::new(), heading];
    for (sample, range) in marks.iter().zip(ranges) {
        let SampleMark { name, about, .. } = sample;
        let about = Vec::from_iter(about.split_whitespace()).join(" ");
        let tag = if sample.is_capped { " (capped)" } else { "" };
        lines.push(format!(
            "  {range:>range_width$}  {name:name_width$}  {about}{tag}"
        ));
    }

    for (name, reason) in left_out {
        lines.push(format!("  Left out: {name} {reason}"));
    }
    lines
}

/// Formats the mark of `sample`, and says whether it is capped.
pub(super) fn show_mark(sample: &SampleMark) -> String {
    let tag = if sample.is_capped { " (capped)" } else { "" };
    show_range(sample) + tag
}

/// Formats the mark of `sample`, with its upper bound if that bound is higher.
fn show_range(sample: &SampleMark) -> String {
    let mark = sample.mark.number();
    match sample.at_most.filter(|at_most| *at_most > sample.mark) {
        Some(at_most) => format!("{mark:.2} to {:.2}", at_most.number()),
        None => format!("{mark:.2}"),
    }
}
