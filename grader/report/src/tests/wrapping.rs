//! Property tests of the wrapping of text: it fits the terminal, and nothing is lost.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use textwrap::core::display_width;

use crate::page::{self, MIN_WIDTH};
use crate::{Options, document, escape};

/// Pieces of prose that have no meaning in Markdown, with wide and combining characters.
const PROSE: &[&str] = &[
    "a",
    "word",
    "réplica",
    "e\u{301}",
    "日本",
    "🦀",
    "well-known",
    "std",
    "::",
    " ",
    " ",
    " ",
    " :",
    " ?",
    "« ",
    " »",
];

/// Pieces that only a submission would print.
const HOSTILE: &[&str] = &["\n", "\t", "\x1b[31m", "\u{202e}", "##[", " ::", "::"];

/// Pieces of a line of Rust, each of which is complete.
const CODE: &[&str] = &[
    "let x",
    "=",
    "f(a, b);",
    "'\"'",
    "\"two  spaces\"",
    "\"a // b\"",
    "\"\\\" é\"",
    "\"a\u{a0}b\"",
    "a_name_that_is_long",
];

fn texts(pieces: Vec<&'static str>) -> impl Strategy<Value = String> {
    vec(select(pieces), 0..60).prop_map(|pieces| pieces.concat())
}

fn without_spaces(text: &str) -> String {
    text.split_whitespace().collect()
}

fn render(markdown: &str, width: usize, colors: bool) -> String {
    let options = Options {
        width,
        colors,
        ..Options::default()
    };
    document::render(markdown, &options)
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 500,
        rng_seed: RngSeed::Fixed(0),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn wrapped_text_fits_and_is_complete_and_harmless(
        text in texts([PROSE, HOSTILE].concat()),
        width in 10..60_usize,
    ) {
        let lines = page::wrap(&text, width, "  ");
        prop_assert_eq!(without_spaces(&lines.concat()), without_spaces(&escape::line(&text)));

        for (index, line) in lines.iter().enumerate() {
            prop_assert!(display_width(line) <= width, "{line:?}");
            prop_assert!(index == 0 || line.starts_with("  "), "{line:?}");
            prop_assert_eq!(&escape::disarm(&escape::line(line)), line);
        }
    }

    #[test]
    fn only_a_word_that_is_wider_than_a_line_is_split(
        words in vec("[a-zé-]{1,8}", 0..30),
        width in 10..60_usize,
    ) {
        let lines = page::wrap(&words.join(" "), width, "  ");
        let shown = Vec::from_iter(lines.iter().flat_map(|line| line.split_whitespace()));
        prop_assert_eq!(shown, words);
    }

    #[test]
    fn clipped_text_fits_and_marks_its_cut(text in texts(PROSE.to_vec()), width in 3..60_usize) {
        let whole = escape::disarm(&text);
        let clipped = page::clip(&text, width);
        prop_assert!(display_width(&clipped) <= width);

        if display_width(&whole) <= width {
            prop_assert_eq!(clipped, whole);
        } else {
            prop_assert!(whole.starts_with(clipped.strip_suffix("...").unwrap()));
        }
    }

    #[test]
    fn a_statement_fits_and_is_complete(
        text in texts(PROSE.to_vec()),
        frame in select(&["x{}", "- x{}", "1. > x{}", "| a | b |\n|---|--:|\n| c | x{} |"]),
        width in MIN_WIDTH..80,
        colors in any::<bool>(),
    ) {
        let shown = render(&frame.replace("{}", &text), width, colors);
        for line in shown.lines() {
            prop_assert!(display_width(line) <= width, "{line:?}");
        }

        if !colors {
            let body = without_spaces(&shown).replace('>', "");
            prop_assert!(body.ends_with(&without_spaces(&text)), "{shown}");
        }
    }

    #[test]
    fn french_punctuation_stays_beside_its_word(
        words in vec(("[a-zé]{1,8}", select(&["{}", "{} :", "{} ;", "{} ?", "« {} »"])), 1..30),
        width in MIN_WIDTH..80,
    ) {
        let phrases = words.iter().map(|(word, frame)| frame.replace("{}", word));
        let text = Vec::from_iter(phrases).join(" ");

        let report = page::wrap(&text, width, "  ").join("\n");
        for shown in [render(&text, width, false), report] {
            for line in shown.lines().map(str::trim) {
                prop_assert!(!line.starts_with([':', ';', '?', '»']), "{shown}");
                prop_assert!(!line.ends_with('«'), "{shown}");
            }
        }
    }

    #[test]
    fn wrapped_code_keeps_its_strings_and_its_comment(
        pieces in vec(select(CODE), 1..10),
        comment in vec("[a-z\"]{1,8}", 1..12),
        width in MIN_WIDTH..80,
    ) {
        let line = format!("{} // {}", pieces.join(" "), comment.join(" "));
        let shown = render(&format!("```rust\n{line}\n```"), width, false);

        for string in pieces.iter().filter(|piece| piece.starts_with('"')) {
            prop_assert!(shown.contains(string), "{string:?}: {shown}");
        }

        // This is the only marker within a string.
        let shown = shown.replace("a // b", "");
        let mut commented = Vec::new();
        for line in shown.lines() {
            prop_assert!(display_width(line) <= width, "{line:?}");
            let (_, text) = line.split_once("//").unwrap_or_default();
            commented.extend(text.split_whitespace());
        }
        prop_assert_eq!(commented, comment);
    }
}
