//! Tells why a check failed, in the same labelled rows for every kind of check and every format.
//!
//! ```text
//! call:     any_list(&[])
//! expected: None
//! actual:   panicked: called `Option::unwrap()` on a `None` value
//! at:       src/lib.rs:3
//! rule:     any list is handled.
//! ```

use moulinette_model::locale::phrases::split_requirements;
use moulinette_model::locale::{tr, translate_phrase, translate_stored};
use moulinette_model::message::Message;
use moulinette_model::reason::{Compared, Reason};
use moulinette_model::run_results::{CalledFunction, CheckRecord, Measurement};
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::CheckScore;

use super::escape;

pub(crate) mod budget;

/// The meaning of a row.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Label {
    /// The author's sentence.
    Rule,
    Call,
    Expected,
    Actual,
    /// The left value of a failed assertion.
    Left,
    /// The right value of a failed assertion.
    Right,
    /// The figures of a budget.
    Measured,
    /// The line in the student's code.
    Location,
    /// The student's functions that the check has called.
    Code,
    /// The line in the test.
    Test,
    /// A warning of the compiler that may explain the failure.
    Warning,
    /// The row continues the previous row.
    Continued,
    /// The row describes a turn that a thread took in a race, and shows no label.
    Turn,
    /// The row is a remark that shows no label.
    Remark,
}

/// One line of the reason for a failure.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Row {
    pub(crate) label: Label,
    /// The escaped text.
    pub(crate) text: String,
}

/// The facts about one check from which its rows are made.
pub(crate) struct Facts<'c> {
    /// The sentence that states the rule, which may be empty.
    rule: &'c str,
    verdict: Verdict,
    /// The explanation as one text, which is shown if there is no `reason`.
    detail: &'c str,
    reason: Option<&'c Reason>,
    called: &'c [CalledFunction],
    /// The number of a lint's findings.
    findings: usize,
    measurement: Option<&'c Measurement>,
}

impl Label {
    /// Returns the label in the current language, with its colon. Some labels are empty.
    pub(crate) fn text(self) -> String {
        match self {
            Self::Rule => tr!("label-rule"),
            Self::Call => tr!("label-call"),
            Self::Expected => tr!("label-expected"),
            Self::Actual => tr!("label-actual"),
            Self::Left => tr!("label-left"),
            Self::Right => tr!("label-right"),
            Self::Measured => tr!("label-measured"),
            Self::Location => tr!("label-location"),
            Self::Code => tr!("label-code"),
            Self::Test => tr!("label-test"),
            Self::Warning => tr!("label-warning"),
            Self::Continued | Self::Turn | Self::Remark => String::new(),
        }
    }
}

impl Row {
    /// Returns the row as a line of plain text. The texts of labelled rows line up.
    pub(crate) fn line(&self) -> String {
        match self.label {
            Label::Turn | Label::Remark => self.text.clone(),
            label => format!("{:9} {}", label.text(), self.text),
        }
    }
}

impl<'c> Facts<'c> {
    /// Collects the facts about a check of a scorecard, whose timing block has the `measurement`.
    pub(crate) fn of_score(
        check: &'c CheckScore,
        rule: &'c str,
        measurement: Option<&'c Measurement>,
    ) -> Self {
        Self {
            rule,
            verdict: check.verdict,
            detail: message(check),
            reason: check.reason.as_deref(),
            called: &check.called,
            findings: check.findings.len(),
            measurement,
        }
    }

    /// Collects the facts about a check that has just run.
    pub(crate) fn of_record(record: &'c CheckRecord, rule: &'c str) -> Self {
        Self {
            rule,
            verdict: record.verdict,
            detail: &record.detail,
            reason: record.reason.as_deref(),
            called: &record.called,
            findings: record.findings.len(),
            measurement: record.measurement.as_ref(),
        }
    }

    /// Returns the rows that tell the outcome of the check, in the current language.
    pub(crate) fn rows(&self) -> Vec<Row> {
        let mut rows = Vec::new();
        let measurement = self
            .measurement
            .filter(|it| budget::explains(it, self.verdict));
        if let Some(reason) = self.reason {
            add_reason(&mut rows, reason);
        } else if let Some(measurement) = measurement {
            add(&mut rows, Label::Expected, &budget::expected(measurement));
            add(&mut rows, Label::Actual, &budget::actual(measurement));
            add(&mut rows, Label::Measured, &budget::figures(measurement));
        } else if self.findings == 0 {
            add_detail(&mut rows, self.verdict, self.detail);
        }

        let called = Vec::from_iter(self.called.iter().map(ToString::to_string));
        add(&mut rows, Label::Code, &called.join(", "));

        if self.findings > 0 && self.verdict == Verdict::Failed {
            let count = tr!("lint-findings", count = self.findings);
            add(&mut rows, Label::Actual, &count);
        }

        // A lint's rule would repeat the row `expected`, so it is left out.
        if self.findings == 0 {
            add(&mut rows, Label::Rule, &punctuate_rule(self.rule));
        }
        if let Some(reason) = self.reason {
            add_race(&mut rows, reason);
        }
        rows
    }
}

/// Writes a prefix of `rule`, such as `R4: `, with the punctuation of the current language.
fn punctuate_rule(rule: &str) -> String {
    let (prefix, sentence) = split_requirements(rule);
    match prefix.strip_suffix(": ") {
        Some(ids) => tr!("labelled", label = ids, text = sentence),
        None => rule.to_owned(),
    }
}

/// Returns the author's sentence on a failure: the rule that its `reason` names, or else the
/// `summary` of the check.
pub(crate) fn sentence<'c>(reason: Option<&'c Reason>, summary: &'c str) -> &'c str {
    reason.and_then(|it| it.rule.as_deref()).unwrap_or(summary)
}

/// Returns the explanation of `check` as one English text.
pub(crate) fn message(check: &CheckScore) -> &str {
    match &check.counterexample {
        Some(example) => &example.violation,
        None => &check.detail,
    }
}

/// Returns `rows` as lines of plain text.
pub(crate) fn lines(rows: &[Row]) -> Vec<String> {
    rows.iter().map(Row::line).collect()
}

/// Adds a row for each line of `text`, of which only the first shows `label`. Empty text adds
/// nothing.
pub(crate) fn add(rows: &mut Vec<Row>, mut label: Label, text: &str) {
    for text in escape::lines(text) {
        rows.push(Row { label, text });
        if !matches!(label, Label::Turn | Label::Remark) {
            label = Label::Continued;
        }
    }
}

/// Returns an expected or an actual outcome in the current language.
fn translate_outcome(outcome: &Message) -> String {
    match outcome.id.as_deref() {
        // These texts were translated with the scorecard; see `Reason::visit_texts`.
        None | Some("actual-panic") => outcome.text.clone(),
        Some(_) => translate_stored(outcome),
    }
}

fn add_reason(rows: &mut Vec<Row>, reason: &Reason) {
    add(rows, Label::Call, &reason.call);
    if let Some(expected) = &reason.expected {
        add(rows, Label::Expected, &translate_outcome(expected));
    }
    if let Some(actual) = &reason.actual {
        add(rows, Label::Actual, &translate_outcome(actual));
    }
    if let Some(Compared { left, right }) = &reason.compared {
        add(rows, Label::Left, left);
        add(rows, Label::Right, right);
    }

    if let Some(location) = &reason.location {
        add(rows, Label::Location, &location.to_string());
    }
    if let Some(location) = &reason.test_location {
        add(rows, Label::Test, &location.to_string());
    }
}

fn add_race(rows: &mut Vec<Row>, reason: &Reason) {
    for turn in &reason.turns {
        add(rows, Label::Turn, turn);
    }
    if reason.is_race {
        add(rows, Label::Remark, &tr!("hint-race"));
    }
}

/// Adds the rows of a check that has only a `detail`. The `verdict` then says what was expected.
fn add_detail(rows: &mut Vec<Row>, verdict: Verdict, detail: &str) {
    let detail = &translate_phrase(detail);
    let expected = match verdict {
        _ if detail.is_empty() => return,
        Verdict::TimedOut => tr!("expected-in-time"),
        Verdict::Crashed => tr!("expected-no-crash"),
        Verdict::Exhausted => tr!("expected-within-limits"),
        Verdict::NotCompiled => tr!("expected-compiles"),
        Verdict::Unwritten => tr!("expected-written"),
        Verdict::Passed | Verdict::Failed | Verdict::NotRun | Verdict::Inconclusive => {
            return add(rows, Label::Remark, detail);
        }
    };
    add(rows, Label::Expected, &expected);
    add(rows, Label::Actual, detail);
}
