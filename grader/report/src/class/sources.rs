//! A page with the files of one upload, as they were graded.

use maud::html;

use super::layout::{document, text};

/// Renders `files`, each a path and a text, with line numbers.
pub fn render(files: &[(String, String)]) -> String {
    let body = html! {
        nav { a href="../index.html" { "Class results" } }
        @if files.is_empty() { p { "No exercise could be read from this upload." } }
        ul { @for (at, (path, _)) in files.iter().enumerate() { li { a href={ "#file-" (at) } { (text(path)) } } } }
        @for (at, (path, contents)) in files.iter().enumerate() {
            h2 id={ "file-" (at) } { (text(path)) }
            pre.source {
                @for (number, line) in (1..).zip(contents.lines()) {
                    span.faint { (format!("{number:4}  ")) } (text(line)) "\n"
                }
            }
        }
    };
    document("Graded sources", &body)
}
