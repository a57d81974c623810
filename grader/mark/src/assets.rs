//! The files of the page, which are compiled into the program.

use std::sync::LazyLock;

use serde_json::json;

use moulinette_model::locale::{self, Language};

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
    "decide-apply.js",
    "decide-calls.js",
    "decide-dialog.js",
    "decide-questions.js",
    "decide-students.js",
    "decide-texts.js",
    "decide.css",
    "decide.html",
    "decide.js",
    "deduction-list.js",
    "deductions.js",
    "diff.js",
    "dom.js",
    "earlier.js",
    "editor.js",
    "edits.js",
    "file.js",
    "first-exercise.js",
    "icon.svg",
    "index.html",
    "keyboard.js",
    "keys.js",
    "link.js",
    "listing.js",
    "locale.js",
    "main.js",
    "mark-so-far.js",
    "navigation.js",
    "outbox.js",
    "overview.css",
    "overview.html",
    "overview.js",
    "page.css",
    "pages.js",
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

/// The module `messages.js`, which has the page's messages in every language.
static MESSAGES: LazyLock<String> = LazyLock::new(|| {
    let mut by_language = json!({});
    for language in Language::ALL {
        let mut templates = locale::list_templates("marking-", language);
        templates.extend(locale::list_templates("decide-", language));
        by_language[language.code()] = json!(templates);
    }
    format!("export default {by_language};\n")
});

/// Returns the media type and the text of the file at the URL `path`.
pub(crate) fn find(path: &str) -> Option<(&'static str, &'static str)> {
    let wanted = match path.strip_prefix('/')? {
        "" => "index.html",
        name => name,
    };
    let text = match wanted {
        "messages.js" => MESSAGES.as_str(),
        _ => FILES.iter().find(|(name, _)| *name == wanted)?.1,
    };

    let media_type = match wanted.rsplit_once('.')?.1 {
        "css" => "text/css; charset=utf-8",
        "js" => "text/javascript; charset=utf-8",
        "svg" => "image/svg+xml",
        _ => "text/html; charset=utf-8",
    };
    Some((media_type, text))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the lines of the files whose names end with `suffix`, without comments.
    fn lines_of(suffix: &str) -> Vec<&'static str> {
        let files = FILES.iter().filter(|(name, _)| name.ends_with(suffix));
        let lines = files.flat_map(|(_, text)| text.lines()).map(str::trim);
        lines.filter(|line| !line.starts_with(['/', '*'])).collect()
    }

    #[test]
    fn every_message_that_the_page_names_is_served_in_every_language() {
        let lines = lines_of("");
        let quoted = lines.iter().flat_map(|line| line.split('"'));
        let ids = Vec::from_iter(quoted.filter(|text| text.starts_with("marking-")));
        assert!(ids.contains(&"marking-next-unmarked"));

        for language in Language::ALL {
            let templates = locale::list_templates("marking-", language);
            for id in &ids {
                assert!(templates.contains_key(id), "`{id}` is not in {language}");
            }
        }
    }

    /// Text that is written into the page would be English in every class.
    #[test]
    fn the_page_has_no_wording_of_its_own() {
        let mut found = Vec::new();
        for line in lines_of(".html") {
            let mut tags = line.split('<').filter_map(|rest| rest.split_once('>'));
            let has_word = tags.any(|(_, text)| text.trim().chars().count() > 1);
            if has_word && !line.starts_with("<noscript>") {
                found.push(line);
            }
        }

        // A key such as "Enter" is one word, and a sentence starts with a capital.
        let is_sentence = |text: &str| text.starts_with(char::is_uppercase) && text.contains(' ');
        for line in lines_of(".js") {
            let mut texts = line.split(['"', '`']).skip(1);
            if texts.any(is_sentence) && !line.contains("Bearer") {
                found.push(line);
            }
        }
        assert_eq!(found, [""; 0]);
    }
}
