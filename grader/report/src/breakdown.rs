//! The table that explains an exercise's mark: its criteria, then the cap, the penalties, the
//! limits, lateness and adjustments. The lines add up exactly to the mark that is shown. The HTML
//! report and `explain` show the same lines, and [`total`] leads on to the overall mark.

use textwrap::core::display_width;

use moulinette_model::adjustment::AppliedAdjustment;
use moulinette_model::ids::CheckId;
use moulinette_model::locale::{decimal, tr};
use moulinette_model::points::Points;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{
    CriterionScore, ExerciseScore, Lateness, PenaltyScore, Score, Scorecard, State,
};

use super::page::{self, BOLD, DIM, FAILED, PASSED, PLAIN, Page};
use super::view::{self, Amount};

mod total;

pub(crate) use total::summarize;

/// The columns of a bar in a terminal.
const BAR_WIDTH: usize = 10;
/// The width below which a terminal gets no bars.
const MIN_WIDTH_FOR_BARS: usize = 60;
/// The most columns of a label in a terminal.
const MAX_LABEL_WIDTH: usize = 56;

/// Lines that add up to a mark.
pub(crate) struct Table<'c> {
    pub(crate) lines: Vec<Line<'c>>,
    /// The last line, with the mark.
    pub(crate) result: Line<'c>,
}

/// One line of the table. Its texts are not escaped.
#[derive(Default)]
pub(crate) struct Line<'c> {
    pub(crate) label: String,
    /// A remark below the label, or empty.
    pub(crate) detail: String,
    /// The points that the line adds to the mark.
    pub(crate) amount: Amount,
    /// The text of `amount`, with a sign unless the points are a criterion's. May be empty.
    pub(crate) value: String,
    /// The points of the criterion that the line is about.
    pub(crate) score: Option<Score>,
    /// A few words that name a cap, a penalty, lateness or an adjustment in a summary.
    pub(crate) summary: Option<String>,
    /// Whether the line takes points away.
    pub(crate) is_loss: bool,
    /// Whether the line only repeats the sum of the lines above it.
    pub(crate) is_subtotal: bool,
    /// The checks that did not pass, and cost the points of this line.
    pub(crate) checks: Vec<&'c CheckId>,
    /// The criterion that the line is about.
    pub(crate) criterion: Option<&'c CriterionScore>,
}

impl Line<'_> {
    /// Returns the share of its points that a criterion earned, from 0 to 1.
    pub(crate) fn share(&self) -> Option<f64> {
        let score = self.score.filter(|it| it.possible > Points::ZERO)?;
        Some((score.earned.number() / score.possible.number()).min(1.0))
    }

    /// Returns the text that follows the value of a criterion, such as `/ 20`.
    pub(crate) fn out_of(&self) -> String {
        match self.score {
            Some(score) => format!("/ {}", tr!("number", value = score.possible)),
            None => String::new(),
        }
    }
}

/// Returns the table of `exercise`, unless it has no lines. If the exercise is the only one, the table
/// ends in the overall mark.
pub(crate) fn table<'c>(card: &Scorecard, exercise: &'c ExerciseScore) -> Option<Table<'c>> {
    let mut lines = lines(card, exercise);
    if !total::continues_exercise(card) {
        let result = result(card, exercise);
        return (!lines.is_empty()).then_some(Table { lines, result });
    }

    lines.push(Line {
        is_subtotal: true,
        ..result(card, exercise)
    });
    lines.extend(total::list_steps(card));
    let result = total::result(card)?;
    Some(Table { lines, result })
}

/// Returns the table that leads to the overall mark, if that mark is not simply the mean and the
/// [`table`] of no exercise ends in it.
pub(crate) fn closing_table(card: &Scorecard) -> Option<Table<'static>> {
    let is_shown = total::continues_exercise(card) && view::listed(card).next().is_some();
    summarize(card).filter(|table| !is_shown && !table.lines.is_empty())
}

/// Returns the lines that lead to the mark of `exercise`, in the order of the computation. There
/// are none if the exercise's state is the whole explanation, as for work that does not compile.
pub(crate) fn lines<'c>(card: &Scorecard, exercise: &'c ExerciseScore) -> Vec<Line<'c>> {
    let adjustments = adjustments(card, exercise);
    let mut criteria = exercise.criteria.iter();
    let has_points = criteria.any(|it| it.points.earned > Points::ZERO);
    let is_explained_by_state = match exercise.state {
        State::Graded => false,
        State::Unfinished => true,
        _ => !has_points && adjustments.is_empty(),
    };
    if is_explained_by_state {
        return Vec::new();
    }

    let mut lines = Vec::from_iter(exercise.criteria.iter().map(|it| criterion(exercise, it)));
    lines.extend(rescaling(card, exercise));
    lines.extend(cap(exercise));
    lines.extend(exercise.penalties.iter().map(penalty));

    let subtotal = sum(&lines);
    lines.extend(floor(subtotal));
    lines.extend(bonus_limit(card, exercise, subtotal));
    let is_late_below = card.late_deduction.is_some() && total::continues_exercise(card);
    if !is_late_below {
        lines.extend(exercise.late.as_ref().map(|it| lateness(card, it)));
    }
    lines.extend(adjustments);

    // Each line is rounded, whereas the mark comes from the exact points.
    let (mark, _) = card.marks_of(exercise);
    let remainder = Amount::from(mark) - sum(&lines);
    if remainder != Amount::ZERO {
        lines.push(Line {
            is_loss: false,
            ..difference(tr!("breakdown-rounding"), remainder)
        });
    }
    lines
}

fn sum(lines: &[Line<'_>]) -> Amount {
    lines.iter().map(|line| line.amount).sum()
}

/// Returns the line with the mark of `exercise`. It says plainly "Mark" only if that is also the
/// overall mark.
pub(crate) fn result(card: &Scorecard, exercise: &ExerciseScore) -> Line<'static> {
    let (earned, _) = card.marks_of(exercise);
    let possible = card.scale.maximum();
    let is_overall_mark = total::is_one_exercise(card) && !total::continues_exercise(card);
    let label = match (is_overall_mark, exercise.provisional) {
        (true, true) => tr!("breakdown-provisional-mark"),
        (true, false) => tr!("column-mark"),
        (false, true) => tr!("breakdown-provisional-exercise-mark"),
        (false, false) => tr!("breakdown-exercise-mark"),
    };

    Line {
        label,
        value: view::short_mark(card, exercise),
        score: Some(Score { earned, possible }),
        ..Line::default()
    }
}

fn criterion<'c>(exercise: &'c ExerciseScore, criterion: &'c CriterionScore) -> Line<'c> {
    let mut open = Vec::from_iter(exercise.open());
    open.retain(|check| check.criterion.as_ref() == Some(&criterion.id));

    let mut details = Vec::new();
    if criterion.awaiting {
        details.push(tr!("breakdown-awaited"));
    } else if criterion.manual {
        details.push(tr!("breakdown-by-hand"));
    }
    if let Some(each) = criterion.per_finding {
        details.push(tr!("lint-deduction", points = view::points(each)));
    }
    if open.iter().any(|it| it.verdict == Verdict::Inconclusive) {
        details.push(tr!("breakdown-lower-bound"));
    }

    let bonus = if criterion.bonus { " (bonus)" } else { "" };
    let value = if criterion.awaiting {
        "–".to_owned()
    } else {
        decimal(criterion.points.earned.number())
    };
    Line {
        label: format!("{}{bonus}", criterion.title),
        detail: view::join_phrases(details),
        amount: criterion.points.earned.into(),
        value,
        score: Some(criterion.points),
        criterion: Some(criterion),
        checks: open.into_iter().map(|check| &check.id).collect(),
        ..Line::default()
    }
}

/// Returns the points that rescaling adds to the automatic criteria while hand marks are awaited.
fn rescaling(card: &Scorecard, exercise: &ExerciseScore) -> Option<Line<'static>> {
    let regular = Vec::from_iter(exercise.criteria.iter().filter(|it| !it.bonus));
    if !regular.iter().any(|it| it.awaiting) {
        return None;
    }

    let automatic = regular.iter().filter(|it| !it.awaiting);
    let earned: Points = automatic.clone().map(|it| it.points.earned).sum();
    let possible: Points = automatic.map(|it| it.points.possible).sum();
    if possible == Points::ZERO {
        return None;
    }

    let share = earned.number() / possible.number();
    let rescaled = Points::rounded(share * card.scale.maximum().number());
    Some(change(tr!("breakdown-rescaled"), earned, rescaled))
}

fn cap(exercise: &ExerciseScore) -> Option<Line<'_>> {
    let cap = exercise.cap.as_ref()?;
    Some(Line {
        summary: view::name_cap(exercise),
        checks: cap.checks.iter().collect(),
        ..change(view::cap(exercise)?, cap.uncapped, cap.scaled)
    })
}

fn penalty<'c>(penalty: &PenaltyScore) -> Line<'c> {
    let mut line = deduction(view::penalty_cause(penalty), penalty.lost);
    if penalty.capped {
        line.detail = tr!("breakdown-largest-penalty");
    }
    line
}

/// Returns the part of the penalties that is not charged, if they take `subtotal` below 0.
fn floor(subtotal: Amount) -> Option<Line<'static>> {
    let is_negative = subtotal < Amount::ZERO;
    is_negative.then(|| difference(tr!("breakdown-floor"), Amount::ZERO - subtotal))
}

/// Returns the part of a bonus that does not count, if the course has limited the exercise to the
/// maximum. `subtotal` has the points after the cap and the penalties.
fn bonus_limit(
    card: &Scorecard,
    exercise: &ExerciseScore,
    subtotal: Amount,
) -> Option<Line<'static>> {
    let maximum = Amount::from(card.scale.maximum());
    let excess = subtotal - maximum;
    if excess <= Amount::ZERO || excess.may_be_rounding(exercise.criteria.len(), card.scale) {
        return None;
    }

    // A scorecard does not store the course's limit, but the mark before lateness shows its effect.
    let unadjusted = match view::adjustments(card, exercise).next() {
        Some(first) => first.before,
        None => card.marks_of(exercise).0,
    };
    let late_loss = exercise.late.as_ref().map_or(Points::ZERO, |it| it.lost);
    let on_time = Amount::from(unadjusted.plus(late_loss));
    let is_limited = (on_time - maximum).size() < (on_time - subtotal).size();
    if !is_limited {
        return None;
    }

    let label = tr!("breakdown-bonus-limit", scale = card.scale);
    Some(difference(label, Amount::ZERO - excess))
}

fn lateness<'c>(card: &Scorecard, late: &Lateness) -> Line<'c> {
    let cause = tr!("breakdown-late", days = tr!("days", count = late.days));

    let mut details = Vec::new();
    if late.kept_percent < 100.0 {
        details.push(tr!("breakdown-kept", kept = late.kept_percent));
    }
    // These points are not the exercise's, so they stay out of the column that adds up to its mark.
    if let Some(overall) = card.late_deduction.filter(|it| it.after < it.before) {
        let lost = overall.before.saturating_sub(overall.after);
        details.push(tr!(
            "breakdown-late-overall",
            points = view::points(lost),
            before = overall.before,
            after = overall.after
        ));
    }
    let (kind, due) = view::describe_due_date(late);
    details.push(tr!("breakdown-due", due = due, kind = kind));

    Line {
        detail: view::join_phrases(details),
        ..deduction(cause, late.lost)
    }
}

fn adjustments(card: &Scorecard, exercise: &ExerciseScore) -> Vec<Line<'static>> {
    view::adjustments(card, exercise).map(adjustment).collect()
}

fn adjustment(applied: &AppliedAdjustment) -> Line<'static> {
    let cause = tr!("breakdown-adjusted");
    let line = change(capitalize(&cause), applied.before, applied.after);
    Line {
        detail: applied.reason.clone(),
        summary: Some(cause),
        ..line
    }
}

/// Returns a line for a `cause` that costs `lost` points.
fn deduction(cause: String, lost: Points) -> Line<'static> {
    let line = change(capitalize(&cause), lost, Points::ZERO);
    Line {
        summary: Some(cause),
        ..line
    }
}

/// Returns a line with the difference from `before` to `after`.
fn change(label: String, before: Points, after: Points) -> Line<'static> {
    difference(label, Amount::from(after) - Amount::from(before))
}

/// Returns a line that adds `amount` to the mark. For 0 the line has no value: an LMS may deduct a
/// penalty of its own, so a report never says that lateness was free.
fn difference(label: String, amount: Amount) -> Line<'static> {
    let value = if amount == Amount::ZERO {
        String::new()
    } else {
        format!("{}{}", amount.sign(), decimal(amount.size().number()))
    };

    Line {
        label,
        amount,
        value,
        is_loss: amount < Amount::ZERO,
        ..Line::default()
    }
}

fn capitalize(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(letters).collect()
}

/// The widths of the columns in a terminal.
struct Widths {
    label: usize,
    /// The bar with the space before it, or 0.
    bar: usize,
    value: usize,
    out_of: usize,
}

/// Writes a table as a paragraph of a terminal report.
pub(crate) fn write(page: &mut Page, Table { lines, result }: &Table<'_>) {
    let widths = measure(lines, result, page.width);
    let table_width = widths.label + widths.bar + widths.value + widths.out_of + 3;
    let rule = "─".repeat(table_width);

    page.blank();
    for (index, line) in lines.iter().enumerate() {
        if line.is_subtotal && index > 0 {
            page.code(2, DIM, &rule);
        }
        write_line(page, line, &widths, PLAIN);
    }
    page.code(2, DIM, &rule);
    write_line(page, result, &widths, BOLD);
    page.blank();
}

fn measure(lines: &[Line<'_>], result: &Line<'_>, page_width: usize) -> Widths {
    let widest = |text: fn(&Line<'_>) -> String| {
        let all = lines.iter().chain([result]);
        all.map(|it| display_width(&text(it))).max().unwrap_or(0)
    };
    let value = widest(|it| it.value.clone());
    let out_of = widest(|it| it.out_of());
    let bar = if page_width >= MIN_WIDTH_FOR_BARS {
        BAR_WIDTH + 2
    } else {
        0
    };

    // The indentation and the gaps around the value take five columns.
    let available = page_width.saturating_sub(bar + value + out_of + 5);
    let wanted = widest(|it| it.label.clone()).max(widest(|it| it.detail.clone()));
    Widths {
        label: wanted.min(available).clamp(BAR_WIDTH, MAX_LABEL_WIDTH),
        bar,
        value,
        out_of,
    }
}

/// Writes `line`, with its value at the end of its wrapped label.
fn write_line(page: &mut Page, line: &Line<'_>, widths: &Widths, style: anstyle::Style) {
    let (earned, lost) = match line.share() {
        Some(share) if widths.bar > 0 => draw_bar(share),
        _ => Default::default(),
    };

    // A line without a bar has more room for its label.
    let bar_width = display_width(&earned) + display_width(&lost);
    let gap = if bar_width > 0 { 2 } else { 0 };
    let label_width = widths.label + widths.bar - bar_width - gap;
    let mut rows = page::wrap(&line.label, label_width, "  ");
    let last_row = rows.pop().unwrap_or_default();
    for row in rows {
        page.code(2, style, &row);
    }

    let padding = (label_width + gap).saturating_sub(display_width(&last_row));
    let value = format!("  {:>width$}", line.value, width = widths.value);
    let value_style = if line.is_loss { FAILED } else { style };
    page.row(&[
        (PLAIN, "  "),
        (style, &last_row),
        (PLAIN, &" ".repeat(padding)),
        (PASSED, &earned),
        (DIM, &lost),
        (value_style, &value),
        (DIM, format!(" {}", line.out_of()).trim_end()),
    ]);

    if !line.detail.is_empty() {
        for row in page::wrap(&line.detail, widths.label + widths.bar - 2, "") {
            page.code(4, DIM, &row);
        }
    }
}

/// Returns the filled and the empty part of a bar. Only full points fill the bar.
fn draw_bar(share: f64) -> (String, String) {
    let filled = (share * BAR_WIDTH as f64) as usize;
    ("█".repeat(filled), "░".repeat(BAR_WIDTH - filled))
}
