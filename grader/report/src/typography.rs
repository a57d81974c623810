//! Keeps the punctuation that French sets off with a space on the line of its word.

use moulinette_model::locale::{self, Language};

const NO_BREAK_SPACE: char = '\u{a0}';

/// The HTML elements whose contents are no prose, and may be copied. None is nested in itself.
const VERBATIM_ELEMENTS: [&str; 4] = ["code", "pre", "script", "style"];

/// Returns `text` with `fixed_space` in place of each space at which no line may end.
pub(crate) fn bind(text: &str, fixed_space: char) -> String {
    let mut bound = String::with_capacity(text.len());
    for (index, word) in text.split(' ').enumerate() {
        let sign = word.trim_end_matches([')', ',', '.', '\n']);
        let is_bound = bound.ends_with('«') || matches!(sign, ":" | ";" | "?" | "!" | "%" | "»");
        if index > 0 {
            bound.push(if is_bound { fixed_space } else { ' ' });
        }
        bound += word;
    }
    bound
}

/// Gives the prose of `html` no-break spaces, if the current language is French. Tags and code stay
/// as they are. The text and the attributes of `html` must have no unescaped `<` or `>`.
pub(crate) fn bind_in_html(html: String) -> String {
    if locale::current() != Language::French {
        return html;
    }

    let mut bound = String::with_capacity(html.len());
    let mut rest = html.as_str();
    while let Some(start) = rest.find('<') {
        let (prose, markup) = rest.split_at(start);
        let (verbatim, after) = markup.split_at(measure_verbatim(markup));
        bound += &bind(prose, NO_BREAK_SPACE);
        bound += verbatim;
        rest = after;
    }
    bound + &bind(rest, NO_BREAK_SPACE)
}

/// Returns the length in bytes of the tag at the start of `markup`, or of the whole element if that
/// is one of the [`VERBATIM_ELEMENTS`].
fn measure_verbatim(markup: &str) -> usize {
    let name = markup[1..].split([' ', '>']).next().unwrap_or_default();
    let end = if VERBATIM_ELEMENTS.contains(&name) {
        &format!("</{name}>")
    } else {
        ">"
    };
    markup.find(end).map_or(markup.len(), |at| at + end.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_french_prose_gets_no_break_spaces() {
        let html = "<p title=\"a : b\">« <b>a</b> » : 5 % ; <code>x : u8</code> !</p>\
                    <pre class=\"a\"><span>a ;</span> b ;</pre><script>a < b ? c : d</script>";

        let french = locale::with(Language::French, || bind_in_html(html.to_owned()));

        assert_eq!(
            french.replace(NO_BREAK_SPACE, "~"),
            "<p title=\"a : b\">«~<b>a</b>~»~: 5~%~; <code>x : u8</code>~!</p>\
             <pre class=\"a\"><span>a ;</span> b ;</pre><script>a < b ? c : d</script>"
        );
        assert_eq!(bind_in_html(html.to_owned()), html);
    }
}
