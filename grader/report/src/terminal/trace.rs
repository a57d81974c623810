//! Lays out the calls that lead to a failure, with their responses. `>` marks the failing call.

use moulinette_model::locale::msg;
use moulinette_model::reason::Reason;
use moulinette_model::run_results::{Counterexample, CounterexampleStep};

use crate::page::{self, BOLD, DIM, FAILED, PLAIN, Page};
use crate::reason::{Label, Row};
use crate::view;

/// The columns that the margin before a call takes.
const MARGIN_COLUMNS: usize = 2;
/// The most rows of one step, if the whole trace does not fit.
const MAX_STEP_ROWS: usize = 4;

/// The calls of a failed check.
#[derive(Default)]
pub(crate) struct Trace {
    steps: Vec<CounterexampleStep>,
    /// The index of the failing step.
    failing: usize,
    /// The number of earlier steps that are marked too, because the fault may be in any of them.
    suspects: usize,
}

impl Trace {
    /// Collects the steps of `example`. A failing call that is no such step, such as the assertion
    /// of a test, is taken from `rows`, which tell the `reason`.
    pub(crate) fn new(
        example: Option<&Counterexample>,
        reason: Option<&Reason>,
        rows: &[Row],
    ) -> Self {
        let mut steps = example.map(|it| it.steps.clone()).unwrap_or_default();

        if let Some(reason) = reason
            && let Some(failing) = find_failing(&steps, reason)
        {
            // The rows below the trace have these values.
            let step = &mut steps[failing];
            if has_actual_outcome(step, reason) && !view::needs_diff(step) {
                step.actual.clear();
                step.expected = None;
            }

            let suspects = count_suspects(&steps[..=failing], reason);
            return Self {
                steps,
                failing,
                suspects,
            };
        }

        let mut fields = rows.chunk_by(|_, next| next.label == Label::Continued);
        if let Some(call) = fields.find(|field| field[0].label == Label::Call) {
            let lines: Vec<&str> = call.iter().map(|row| row.text.trim()).collect();
            steps.push(CounterexampleStep {
                call: lines.join(" "),
                actual: String::new(),
                expected: None,
            });
        }
        let failing = steps.len().saturating_sub(1);
        Self {
            steps,
            failing,
            suspects: 0,
        }
    }

    fn is_marked(&self, index: usize) -> bool {
        (self.failing - self.suspects..=self.failing).contains(&index)
    }

    /// Writes every step, and how its response differs from the reference's. No line is wrapped.
    pub(crate) fn write_all(&self, page: &mut Page, indent: usize) {
        for (index, step) in self.steps.iter().enumerate() {
            write_step(page, indent, &view::step(step), self.is_marked(index));
        }
    }

    /// Writes the steps up to the failing step in `max_rows` rows, but in no fewer than two rows.
    /// The oldest steps are left out first, and `remark` takes their place.
    pub(super) fn write_end(&self, page: &mut Page, indent: usize, max_rows: usize, remark: &str) {
        let columns = page.width - indent - MARGIN_COLUMNS;
        let mut steps = self.wrap(columns);
        let height = |steps: &[Vec<String>]| steps.iter().map(Vec::len).sum::<usize>();

        // The remark on the omitted steps takes a row itself.
        let room = max_rows.saturating_sub(1).max(1);
        if height(&steps) > max_rows {
            for lines in &mut steps {
                cut_middle(lines, MAX_STEP_ROWS.min(room), columns);
            }
        }

        let mut omitted = 0;
        if height(&steps) > max_rows {
            while height(&steps[omitted..]) > room {
                omitted += 1;
            }
        }
        if omitted > 0 {
            // A judge may have left out steps too, so their number is not known.
            page.clipped(indent, DIM, &format!("| ... {remark}"));
        }

        for (index, lines) in steps.iter().enumerate().skip(omitted) {
            write_step(page, indent, lines, self.is_marked(index));
        }
    }

    /// Returns the wrapped lines of each step up to the failing step.
    fn wrap(&self, columns: usize) -> Vec<Vec<String>> {
        let mut wrapped = Vec::new();
        for (index, step) in self.steps.iter().enumerate().take(self.failing + 1) {
            let mut shown = step.clone();
            if index == self.failing && view::needs_diff(step) {
                shown.actual.clear();
            }
            shown.expected = None;
            wrapped.push(wrap_step(&shown, columns));
        }
        wrapped
    }
}

/// Wraps a call and its response. The response starts a new row, unless that would cost a row.
fn wrap_step(step: &CounterexampleStep, columns: usize) -> Vec<String> {
    let together = page::wrap(&view::step(step).concat(), columns, "  ");

    let mut apart = page::wrap(&step.call, columns, "  ");
    apart.extend(page::wrap(&format!("  => {}", step.actual), columns, "  "));

    if apart.len() <= together.len() {
        apart
    } else {
        together
    }
}

/// Returns the index of the step at which the check failed. That is usually the last step, but a
/// script that was not shrunk can go on, and can repeat the failing call.
fn find_failing(steps: &[CounterexampleStep], reason: &Reason) -> Option<usize> {
    let call = view::on_one_line(&reason.call);
    let is_call = |index: &usize| {
        let step = view::on_one_line(&steps[*index].call);
        // A call may have several statements, and a judge cuts a very long call.
        let start = call.strip_suffix("...");
        let is_cut_off = |start: &str| {
            step.starts_with(start)
                || (!reason.is_panic && has_actual_outcome(&steps[*index], reason))
        };
        call.ends_with(&step) || start.is_some_and(is_cut_off)
    };

    let candidates = (0..steps.len()).filter(is_call);
    candidates.max_by_key(|&index| has_actual_outcome(&steps[index], reason))
}

/// Counts the statements of a hanging call that precede the last of `steps`. The judge does not know
/// which statement hangs, so the later statements may never have run.
fn count_suspects(steps: &[CounterexampleStep], reason: &Reason) -> usize {
    if reason.expected != Some(msg!("returns-normally")) {
        return 0;
    }

    let call = view::on_one_line(&reason.call);
    let mut rest = call.as_str();
    let mut statements: usize = 0;
    for step in steps.iter().rev() {
        let Some(earlier) = rest.strip_suffix(&view::on_one_line(&step.call)) else {
            break;
        };
        rest = earlier.trim_end();
        statements += 1;
    }
    statements.saturating_sub(1)
}

/// Returns whether the response of `step` is the actual outcome of `reason`.
fn has_actual_outcome(step: &CounterexampleStep, reason: &Reason) -> bool {
    // The steps after a panic have no response.
    if reason.is_panic {
        return !step.actual.is_empty();
    }
    reason
        .actual
        .as_ref()
        .is_some_and(|it| it.text == step.actual)
}

/// Shortens a step to `count` lines. The last line stays, since it has the response.
fn cut_middle(lines: &mut Vec<String>, count: usize, columns: usize) {
    if count == 1 {
        return page::keep_start(lines, count, columns);
    }

    let last = lines.pop();
    page::keep_start(lines, count - 1, columns);
    lines.extend(last);
}

fn write_step(page: &mut Page, indent: usize, lines: &[String], is_failing: bool) {
    let indent = " ".repeat(indent);
    let style = if is_failing { BOLD } else { PLAIN };

    for (index, line) in lines.iter().enumerate() {
        let margin = if is_failing && index == 0 {
            (FAILED.bold(), "> ")
        } else {
            (DIM, "| ")
        };
        page.row(&[(PLAIN, &indent), margin, (style, line)]);
    }
}
