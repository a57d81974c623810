//! Writes `index.html`, the class page.

use std::io;

use maud::html;

use super::{Class, Entry};
use crate::report::class::{ClassPage, Student, layout};

/// The folder of the similarity report, relative to the class directory.
pub const SIMILARITY_FOLDER: &str = "similarity";

pub(super) fn add(page: &mut ClassPage, entry: &Entry<'_>) {
    let student = entry.row.student;
    let notes = [&entry.row.reason]
        .into_iter()
        .chain(student.attention.iter().map(|item| &item.text));
    let notes: Vec<&str> = notes.map(String::as_str).filter(|note| !note.is_empty()).collect();
    let name = if student.name.is_empty() {
        student.id.as_str()
    } else {
        &student.name
    };
    let listed = Student {
        id: student.id.to_string(),
        name: name.to_owned(),
        report: student.report_path(),
        note: notes.join("; "),
    };
    page.add(listed, entry.card.as_ref());
}

pub(super) fn write(class: &Class, page: &ClassPage) -> io::Result<()> {
    // The link always has a target, so that comparing need not score the class again.
    let similarity = format!("{SIMILARITY_FOLDER}/index.html");
    if !class.dir.join(&similarity).exists() {
        let hint = html! {
            nav { a href="../index.html" { "Class results" } }
            p { "The submissions have not been compared. Run " code { "moulinette similarity DIR" } " on the class directory." }
        };
        class.write(&similarity, layout::document("Similarity", &hint).as_bytes())?;
    }
    class.write("index.html", page.render(&similarity).as_bytes())
}
