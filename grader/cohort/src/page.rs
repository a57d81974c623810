//! Fills in the class page, and writes the pages that it links to.

use std::io;

use maud::html;

use super::entry::{Entry, Marker};
use super::{AttentionList, Class, CohortError, Student, Upload};
use moulinette_report::class::{self, ClassPage, layout, sources};
use moulinette_submission::load::LoadOutcome;

/// The folder of the similarity report, relative to the class directory.
pub const SIMILARITY_FOLDER: &str = "similarity";

pub(super) fn add(page: &mut ClassPage, marker: &Marker<'_>, entry: &Entry<'_>) {
    let (row, student) = (&entry.row, entry.row.student);
    let zone = &marker.catalog.rules.time_zone;
    let attempts = student.attempts.iter().map(|attempt| {
        let upload = &marker.class.manifest.uploads[attempt.upload];
        let time = attempt.submitted_at.map(|time| time.to_zoned(zone.clone()));
        class::Attempt {
            upload: upload.label(),
            time: time
                .map(|time| time.strftime("%Y-%m-%d %H:%M %Z").to_string())
                .unwrap_or_default(),
            sources: sources_path(upload),
        }
    });
    let listed = class::Student {
        id: student.id.to_string(),
        name: display_name(student),
        report: student.report_path(),
        note: row.reason.clone(),
        team: student.team.clone(),
        days_late: row.days_late,
        mark_at_most: row.mark_at_most,
        attempts: attempts.collect(),
        counted: row.attempt,
    };
    page.add(listed, entry.card.as_ref());
}

/// Returns the text of `index.html`.
pub(super) fn render(
    class: &Class,
    mut page: ClassPage,
    attention: &AttentionList<'_>,
) -> io::Result<String> {
    // The link always has a target, so that comparing need not score the class again.
    let similarity = format!("{SIMILARITY_FOLDER}/index.html");
    if !class.dir.join(&similarity).exists() {
        let hint = html! {
            nav { a href="../index.html" { "Class results" } }
            p { "The submissions have not been compared. Run " code { "moulinette similarity DIR" } " on the class directory." }
        };
        class.write(
            &similarity,
            layout::document("Similarity", &hint).as_bytes(),
        )?;
    }
    page.attention = list_attention(attention);
    let exercises = Vec::from_iter(
        class
            .manifest
            .settings
            .exercises
            .keys()
            .map(|id| id.as_str()),
    );
    page.assignment = class
        .manifest
        .assignment
        .clone()
        .unwrap_or_else(|| exercises.join(", "));
    Ok(page.render(&similarity))
}

pub(super) fn list_attention(attention: &AttentionList<'_>) -> Vec<class::Attention> {
    let items = attention.iter().map(|(item, students)| class::Attention {
        kind: item.concern.to_string(),
        text: item.text.clone(),
        students: students
            .iter()
            .map(|student| student.id.to_string())
            .collect(),
    });
    items.collect()
}

/// Writes a page with the sources of each attempt. Such a page never changes.
pub(super) fn write_sources(class: &Class, student: &Student) -> Result<(), CohortError> {
    for attempt in &student.attempts {
        let upload = &class.manifest.uploads[attempt.upload];
        let path = sources_path(upload);
        if class.dir.join(&path).exists() {
            continue;
        }
        let mut files = Vec::new();
        for (id, outcome) in class.submission(&upload.key)?.exercises {
            if let LoadOutcome::Received(sources) = outcome {
                let manifest = sources.manifest.map(|text| ("Cargo.toml".to_owned(), text));
                let texts = sources.files.into_iter().chain(manifest);
                files.extend(texts.map(|(path, text)| (format!("{id}/{path}"), text)));
            }
        }
        class.write(path, sources::render(&files).as_bytes())?;
    }
    Ok(())
}

fn sources_path(upload: &Upload) -> String {
    format!("sources/{}.html", upload.key.replace('/', "_"))
}

pub(super) fn display_name(student: &Student) -> String {
    match student.name.is_empty() {
        true => student.id.to_string(),
        false => student.name.clone(),
    }
}
