//! The findings of lints: their wording in all formats, and their layout in a terminal.

use moulinette_model::lint::LintFinding;
use moulinette_model::locale::{tr, translate_stored};

use super::escape;
use super::page::{DIM, FAILED, PASSED, PLAIN, Page};

/// Formats the position of a lint's finding as `file:line:column`.
pub(crate) fn location(finding: &LintFinding) -> String {
    format!("{}:{}:{}", finding.file, finding.line, finding.column)
}

/// Returns the finding's message. A finding of clippy also gets the name of the lint, in brackets.
pub(crate) fn problem(finding: &LintFinding) -> String {
    let message = translate_stored(&finding.message);
    if finding.rule.starts_with("clippy::") {
        format!("{message} [{}]", finding.rule)
    } else {
        message
    }
}

/// Returns the tool's advice with a label, if there is any.
pub(crate) fn help(finding: &LintFinding) -> Option<String> {
    let has_help = !finding.help.is_empty();
    has_help.then(|| tr!("lint-help", text = finding.help))
}

/// Returns the lines of the tool's advice on `finding`, and of the change that the tool suggests.
pub(crate) fn advice(finding: &LintFinding) -> impl Iterator<Item = String> {
    help(finding).into_iter().chain(finding.suggestion.clone())
}

/// Returns the escaped lines of all `findings`, for formats that have only text.
pub(crate) fn lines(findings: &[LintFinding]) -> Vec<String> {
    let mut lines = Vec::new();
    for finding in findings {
        lines.push(heading(finding));
        lines.extend(advice(finding));
    }
    lines.iter().map(|line| escape::line(line)).collect()
}

/// Writes the first `limit` findings to a terminal page, followed by the number of findings that
/// were left out.
pub(crate) fn write(page: &mut Page, indent: usize, findings: &[LintFinding], limit: usize) {
    for finding in findings.iter().take(limit) {
        page.text(indent, PLAIN, &heading(finding));
        if let Some(help) = help(finding) {
            page.text(indent + 2, DIM, &help);
        }

        for line in &finding.suggestion {
            let style = match line.chars().next() {
                Some('-') => FAILED,
                Some('+') => PASSED,
                _ => DIM,
            };
            page.code(indent + 2, style, line);
        }
    }

    if findings.len() > limit {
        let others = tr!("other-findings", count = findings.len() - limit);
        page.text(indent, DIM, &tr!("also", text = others));
    }
}

fn heading(finding: &LintFinding) -> String {
    format!("{}: {}", location(finding), problem(finding))
}
