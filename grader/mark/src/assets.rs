//! The files of the page, which are compiled into the program.

/// Pairs each name with the text of that file in `page/`.
macro_rules! embed {
    ($($name:literal,)*) => {
        &[$(($name, include_str!(concat!("page/", $name)))),*]
    };
}

const FILES: &[(&str, &str)] = embed![
    "adjustment.js",
    "alerts.js",
    "api.js",
    "code.css",
    "comments.js",
    "criteria.js",
    "deduction-list.js",
    "deductions.js",
    "dom.js",
    "earlier.js",
    "editor.js",
    "edits.js",
    "first-exercise.js",
    "icon.svg",
    "index.html",
    "keyboard.js",
    "keys.js",
    "link.js",
    "listing.js",
    "main.js",
    "mark-so-far.js",
    "navigation.js",
    "outbox.js",
    "overview.css",
    "overview.html",
    "overview.js",
    "page.css",
    "points.js",
    "refresh.js",
    "selection.js",
    "state.js",
    "statement.js",
    "storage.js",
    "students.js",
    "summary.css",
    "typeahead.js",
    "undo.js",
    "work.js",
];

/// Returns the media type and the text of the file at the URL `path`.
pub(crate) fn find(path: &str) -> Option<(&'static str, &'static str)> {
    let wanted = match path.strip_prefix('/')? {
        "" => "index.html",
        name => name,
    };
    let (name, text) = FILES.iter().find(|(name, _)| *name == wanted)?;

    let media_type = match name.rsplit_once('.')?.1 {
        "css" => "text/css; charset=utf-8",
        "js" => "text/javascript; charset=utf-8",
        "svg" => "image/svg+xml",
        _ => "text/html; charset=utf-8",
    };
    Some((media_type, text))
}
