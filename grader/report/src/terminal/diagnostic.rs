//! Lays out one failure for a terminal, in full or in a given number of rows.
//!
//! ```text
//! | let mut stack = Stack::new();
//! | stack.push(7);
//! | stack.pop() => Some(7)
//! > stack.len()
//! expected: 0
//! actual:   1
//! rule:     `pop` removes the value that it returns.
//! ```

use moulinette_model::lint::LintFinding;
use moulinette_model::locale::tr;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::text::contrast;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::CheckScore;

use super::trace::Trace;
use crate::excerpts::{self, Excerpt};
use crate::page::{self, BOLD, DIM, FAILED, PASSED, PLAIN, Page, WARNING};
use crate::reason::{Label, Row};
use crate::{lints, values};

/// The columns of a label, such as `expected:`, with the gap after the label.
const LABEL_COLUMNS: usize = 10;
/// The most rows of a field, such as the expected value, if there is room for all calls.
const MAX_FIELD_ROWS: usize = 8;
/// The most rows of a field if calls are left out.
const SHORT_FIELD_ROWS: usize = 3;
/// The smallest width that [`contrast`] accepts.
const MIN_VALUE_CHARS: usize = 32;
/// The most findings of a lint that a shortened diagnostic shows.
const MAX_FINDINGS: usize = 3;

/// The parts of a failure, in the order in which a terminal shows them.
pub(crate) struct Diagnostic<'c> {
    pub(crate) trace: Trace,
    fields: Vec<Field>,
    findings: &'c [LintFinding],
    excerpts: Vec<Excerpt>,
    verdict: Verdict,
}

/// The lines that share a label.
#[derive(Clone)]
struct Field {
    label: Label,
    /// The escaped lines; never empty.
    lines: Vec<String>,
}

impl<'c> Diagnostic<'c> {
    /// Describes a check of a scorecard, whose outcome `rows` tell.
    pub(crate) fn of_score(check: &'c CheckScore, rows: &[Row]) -> Self {
        Self {
            trace: Trace::new(check.counterexample.as_ref(), check.reason.as_deref(), rows),
            fields: list_fields(rows),
            findings: &check.findings,
            excerpts: excerpts::of(check.transcript.as_deref(), &check.printed),
            verdict: check.verdict,
        }
    }

    /// Describes a check that has just run, without the output that the check printed.
    pub(crate) fn of_record(record: &'c CheckRecord, rows: &[Row]) -> Self {
        Self {
            trace: Trace::new(
                record.counterexample.as_ref(),
                record.reason.as_deref(),
                rows,
            ),
            fields: list_fields(rows),
            findings: &record.findings,
            excerpts: excerpts::of(record.transcript.as_deref(), ""),
            verdict: record.verdict,
        }
    }

    /// Like [`Self::of_record`], with the output that the check printed.
    pub(crate) fn of_record_with_output(record: &'c CheckRecord, rows: &[Row]) -> Self {
        Self {
            excerpts: excerpts::of(record.transcript.as_deref(), &record.printed),
            ..Self::of_record(record, rows)
        }
    }

    /// Writes everything, including the differences from the reference at each step.
    pub(crate) fn write_all(&self, page: &mut Page, indent: usize) {
        self.trace.write_all(page, indent);
        self.write_outcome(page, indent);
    }

    /// Writes the last calls in `max_call_rows` rows, and all other parts in full. This is the form
    /// of `explain`, whose last lines give the command that shows all calls.
    pub(crate) fn write(&self, page: &mut Page, indent: usize, max_call_rows: usize) {
        let remark = tr!("earlier-steps-omitted");
        self.trace.write_end(page, indent, max_call_rows, &remark);
        self.write_outcome(page, indent);
    }

    fn write_outcome(&self, page: &mut Page, indent: usize) {
        for field in &self.fields {
            self.write_field(page, indent, field, usize::MAX);
        }
        lints::write(page, indent, self.findings, usize::MAX);
        excerpts::write(page, indent, &self.excerpts);
    }

    /// Writes the failure in at most `max_rows` rows. Long fields are shortened first, and then the
    /// oldest calls are left out. Quoted text gets the rows that remain.
    pub(crate) fn write_within(&self, page: &mut Page, indent: usize, max_rows: usize) {
        let remark = tr!("earlier-steps");
        let mut context = page.draft();
        self.trace
            .write_end(&mut context, indent, usize::MAX, &remark);
        self.write_quotes(&mut context, indent, max_rows);

        let mut fields = self.draft_fields(page, indent, MAX_FIELD_ROWS);
        let mut reserved = context.height();
        for field_rows in (1..=SHORT_FIELD_ROWS).rev() {
            if fields.height() + reserved <= max_rows {
                break;
            }
            fields = self.draft_fields(page, indent, field_rows);
            reserved = reserved.min(max_rows / 3);
        }

        let mut draft = page.draft();
        self.trace.write_end(
            &mut draft,
            indent,
            max_rows.saturating_sub(fields.height()),
            &remark,
        );
        draft.append(&fields);
        let room = max_rows.saturating_sub(draft.height());
        self.write_quotes(&mut draft, indent, room);
        page.append_start(&draft, max_rows);
    }

    /// Lays out the fields with `rows` rows for each value, and a few more for other text.
    fn draft_fields(&self, page: &Page, indent: usize, rows: usize) -> Page {
        let mut fields = self.fields.clone();
        shorten_values(&mut fields, page.width - indent - LABEL_COLUMNS, rows);

        // The remark on a race is general advice, which matters less than the calls.
        let has_turns = fields.iter().any(|field| field.label == Label::Turn);
        if has_turns && rows < MAX_FIELD_ROWS {
            fields.retain(|field| field.label != Label::Remark);
        }

        let mut draft = page.draft();
        for field in &fields {
            let max_rows = match field.label {
                Label::Turn | Label::Remark | Label::Warning => rows + 2,
                Label::Rule => rows + 1,
                _ => rows,
            };
            self.write_field(&mut draft, indent, field, max_rows);
        }
        draft
    }

    fn write_field(&self, page: &mut Page, indent: usize, field: &Field, max_rows: usize) {
        let mut label = field.label.text();
        let label_columns = if label.is_empty() { 0 } else { LABEL_COLUMNS };
        let columns = page.width - indent - label_columns;

        let mut lines = Vec::new();
        for line in &field.lines {
            lines.extend(page::wrap(line, columns, ""));
        }
        page::keep_start(&mut lines, max_rows, columns);

        let style = match (field.label, self.verdict) {
            (_, Verdict::Passed) => PLAIN,
            (Label::Expected, _) => PASSED,
            (Label::Actual, Verdict::Inconclusive) | (Label::Warning, _) => WARNING,
            (Label::Actual | Label::Left | Label::Right, _) => FAILED,
            _ => PLAIN,
        };
        for line in &lines {
            let margin = format!("{:indent$}{label:label_columns$}", "");
            page.row(&[(BOLD, &margin), (style, line)]);
            label.clear();
        }
    }

    /// Writes the findings of a lint and the excerpts, such as a test's output, in `max_rows` rows.
    fn write_quotes(&self, page: &mut Page, indent: usize, max_rows: usize) {
        let longest = self.excerpts.iter().map(|it| it.lines.len()).max();
        let mut lines_each = longest.unwrap_or(0).min(max_rows);

        let mut draft = self.draft_quotes(page, indent, lines_each);
        while draft.height() > max_rows && lines_each > 1 {
            lines_each -= 1;
            draft = self.draft_quotes(page, indent, lines_each);
        }
        page.append_start(&draft, max_rows);
    }

    fn draft_quotes(&self, page: &Page, indent: usize, lines_each: usize) -> Page {
        let mut draft = page.draft();
        lints::write(&mut draft, indent, self.findings, MAX_FINDINGS);

        for excerpt in &self.excerpts {
            draft.text(indent, PLAIN, &excerpt.heading);
            let mut lines =
                Vec::from_iter(excerpt.shorten(lines_each).into_iter().map(str::to_owned));
            values::fit(&mut lines, page.width - indent - 2);
            for line in &lines {
                draft.clipped(indent + 2, DIM, line);
            }
        }
        draft
    }
}

/// Groups `rows` by label. The call is left to the trace, which the turns of a race follow.
fn list_fields(rows: &[Row]) -> Vec<Field> {
    let continues =
        |row: &Row, next: &Row| next.label == Label::Continued || next.label == row.label;

    let mut fields = Vec::new();
    for group in rows.chunk_by(continues) {
        fields.push(Field {
            label: group[0].label,
            lines: group.iter().map(|row| row.text.clone()).collect(),
        });
    }
    fields.retain(|field| field.label != Label::Call);
    fields.sort_by_key(|field| field.label != Label::Turn);
    fields
}

/// Shortens each pair of compared values that exceeds `rows` rows of `columns` columns, and keeps
/// the place where the values differ.
fn shorten_values(fields: &mut [Field], columns: usize, rows: usize) {
    // Wrapping at spaces leaves the end of a row empty.
    let max_chars = columns + (rows - 1) * columns * 3 / 4;

    for second in 1..fields.len() {
        let first = second - 1;
        let is_pair = matches!(
            [fields[first].label, fields[second].label],
            [Label::Expected, Label::Actual] | [Label::Left, Label::Right]
        );
        let values = [first, second].map(|index| fields[index].lines[0].as_str());
        let is_too_long = |value: &&str| page::wrap(value, columns, "").len() > rows;

        if is_pair && values.iter().any(is_too_long) {
            [fields[first].lines[0], fields[second].lines[0]] =
                contrast(values, max_chars.max(MIN_VALUE_CHARS));
        }
    }
}
