//! The quoted text below a failure: the output of a test, or the input and the output of a case.

use crate::escape;
use crate::page::{PLAIN, Page};
use moulinette_model::locale::tr;
use moulinette_model::run_results::Transcript;

/// The line that is shown in place of lines that were left out.
const OMISSION: &str = "[...]";

/// A block of text that is quoted below a failure, such as the output of a test.
pub(crate) struct Excerpt {
    /// The heading of the block, in the current language.
    pub(crate) heading: String,
    /// The escaped lines of the block; never empty.
    pub(crate) lines: Vec<String>,
    /// Whether the block is a log, whose last lines matter more than its first lines.
    is_log: bool,
}

impl Excerpt {
    fn new(heading: String, text: &str, is_log: bool) -> Self {
        Self {
            heading,
            lines: escape::lines(text).collect(),
            is_log,
        }
    }

    /// Returns at most `count` lines of the block: the last lines of a log, or the first lines of
    /// any other block. One more line, `[...]`, stands for the lines that were left out.
    pub(crate) fn shorten(&self, count: usize) -> Vec<&str> {
        let lines: Vec<&str> = self.lines.iter().map(String::as_str).collect();
        if lines.len() <= count {
            lines
        } else if self.is_log {
            [&[OMISSION], &lines[lines.len() - count..]].concat()
        } else {
            [&lines[..count], &[OMISSION]].concat()
        }
    }
}

/// Returns the blocks of text to quote below a failure: the output that a test `printed`, or the
/// `transcript` and the standard error of a case. Empty blocks are left out.
pub(crate) fn of(transcript: Option<&Transcript>, printed: &str) -> Vec<Excerpt> {
    let mut excerpts = match transcript {
        None => vec![Excerpt::new(tr!("test-printed"), printed, true)],
        Some(transcript) => vec![
            Excerpt::new(tr!("case-arguments"), &transcript.arguments, false),
            Excerpt::new(tr!("case-input"), &transcript.input, false),
            Excerpt::new(tr!("case-diff"), &diff(transcript), false),
            Excerpt::new(tr!("case-stderr"), printed, true),
        ],
    };
    excerpts.retain(|excerpt| !excerpt.lines.is_empty());
    excerpts
}

/// Writes `excerpts` in full to a terminal page.
pub(crate) fn write(page: &mut Page, indent: usize, excerpts: &[Excerpt]) {
    for excerpt in excerpts {
        page.text(indent, PLAIN, &excerpt.heading);
        for line in &excerpt.lines {
            page.code(indent + 2, PLAIN, line);
        }
    }
}

/// Returns a unified diff of a case's expected and actual output. The diff has no line numbers,
/// because the transcript holds only excerpts of the outputs.
fn diff(transcript: &Transcript) -> String {
    let Transcript {
        expected, actual, ..
    } = transcript;
    let diff = similar::TextDiff::from_lines(expected.as_str(), actual.as_str());
    let unified = diff.unified_diff().context_radius(2).to_string();

    let mut lines = Vec::new();
    for line in unified.lines().skip(1) {
        let starts_hunk = line.starts_with("@@");
        lines.push(if starts_hunk { OMISSION } else { line });
    }
    lines.join("\n")
}
