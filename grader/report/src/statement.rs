//! A student's statement for a term: a self-contained HTML page that shows the arithmetic.

use maud::{DOCTYPE, Markup, PreEscaped, html};

use super::{escape, view};
use moulinette_model::adjustment::{Adjustment, Change};
use moulinette_model::dates;
use moulinette_model::locale::{self, tr};
use moulinette_model::points::{Points, Weight};
use moulinette_model::rules::CourseRules;
use moulinette_model::term::{Statement, TermEntry, TermRules, Work};

const STYLE: &str = concat!(
    include_str!("page.css"),
    ":root { color-scheme: light dark; } .scroll { overflow-x: auto; } td { vertical-align: top; }\n",
    "td:not(:last-child) { white-space: nowrap; } td:last-child { min-width: 16rem; }\n"
);

/// Renders the statement of `student` in the current language: the total, a table of the
/// assignments by due date, and the calculation with the rules that it follows.
pub fn render(student: &str, statement: &Statement, rules: &CourseRules) -> String {
    let mut entries = Vec::from_iter(&statement.entries);
    entries.sort_by_key(|entry| entry.due_order());
    // Free late days are days of lateness that a student may use in a term without a deduction.
    let has_free_days = rules.term.free_late_days > 0;
    let page = html! {
        (DOCTYPE)
        html lang=(locale::current().code()) {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (tr!("term-title")) }
                style { (PreEscaped(STYLE)) }
            }
            body {
                h1 { (headline(statement, rules)) }
                p { (tr!("labelled", label = tr!("term-title"), text = escape::line(student))) }
                div.scroll { table {
                    tr {
                        th { (tr!("html-assignment")) }
                        @if !rules.term.categories.is_empty() { th { (tr!("term-column-category")) } }
                        th { (tr!("term-column-due")) }
                        th.number { (tr!("term-column-late")) }
                        @if has_free_days { th.number { (tr!("term-column-free")) } }
                        th.number { (tr!("column-mark")) }
                        th.number { (tr!("term-column-weight")) }
                        th {}
                    }
                    @for entry in &entries { (row(entry, rules)) }
                } }
                @if let Some(total) = statement.total {
                    h2 { (tr!("term-calculation")) }
                    @for line in calculation(&entries, statement, total, &rules.term) { p { (line) } }
                    ul.faint { @for rule in explain_rules(statement, &rules.term) { li { (rule) } } }
                } @else if statement.is_pending() {
                    p.warning { (tr!("term-rule-pending")) }
                }
            }
        }
    };
    page.into_string() + "\n"
}

fn headline(statement: &Statement, rules: &CourseRules) -> String {
    let Some(total) = statement.total else {
        return tr!(if statement.is_pending() {
            "term-no-total"
        } else {
            "term-all-excused"
        });
    };
    let threshold = rules.scale.threshold(rules.pass_mark);
    let outcome = if total >= threshold {
        "mark-passed"
    } else {
        "mark-not-passed"
    };
    let parts = [
        tr!("term-total", mark = decimal(total), scale = rules.scale),
        tr!("mark-letter", letter = escape::line(rules.letter(total))),
        tr!(outcome, threshold = threshold),
    ];
    parts.join(", ")
}

/// Renders the table row of one assignment in a student's statement for the term.
fn row(entry: &TermEntry, rules: &CourseRules) -> Markup {
    let days_late = match entry.work {
        Work::Marked { days_late, .. } => days_late,
        _ => 0,
    };
    let mark = match entry.work.mark() {
        Some(mark) => decimal(mark),
        None => "–".to_owned(),
    };

    html! {
        tr.faint[entry.is_dropped] {
            td { (escape::line(&entry.assignment)) }
            @if !rules.term.categories.is_empty() { td { (escape::line(&entry.category)) } }
            td { @if let Some(due) = entry.due { (dates::show(due, &rules.time_zone)) } }
            (days_cell(days_late))
            @if rules.term.free_late_days > 0 { (days_cell(entry.work.free_days())) }
            td.number { (mark) }
            td.number { (weight(entry.weight)) }
            td { (view::join_phrases(remarks(entry, rules))) }
        }
    }
}

/// Renders a table cell with a number of days, or an empty cell for 0 days.
fn days_cell(days: u32) -> Markup {
    html! { td.number { @if days > 0 { (days) } } }
}

/// Returns the phrases that explain a student's mark in one assignment of a term, or say why there
/// is no mark or why the mark does not count.
fn remarks(entry: &TermEntry, rules: &CourseRules) -> Vec<String> {
    let mut remarks = Vec::new();
    match &entry.work {
        Work::Marked {
            before,
            mark,
            days_late,
            kept_percent,
            adjustments,
            ..
        } => {
            // The share of the mark that the late policy leaves. Free days can keep it full.
            if *kept_percent < Points::FULL {
                remarks.push(tr!("term-kept", percent = *kept_percent));
            }
            if before != mark {
                remarks.push(tr!("term-without-free-days", mark = decimal(*before)));
            }

            // Mention the limit on free late days per assignment if the work was later than that,
            // and if the limit is below the allowance for the whole term.
            let limit = rules.free_day_limit(&entry.assignment);
            if *days_late > limit && limit < rules.term.free_late_days {
                remarks.push(tr!("term-free-limit", count = limit));
            }
            remarks.extend(adjustments.iter().map(describe));
        }

        // A mark from outside moulinette, such as an exam's, is shown as it was given.
        Work::External { given, out_of, .. } => {
            remarks.push(tr!("part-of", part = *given, total = *out_of));
        }
        Work::Missing => remarks.push(tr!("state-missing")),
        Work::Excused(reason) if reason.is_empty() => remarks.push(tr!("term-excused-plainly")),
        Work::Excused(reason) => remarks.push(tr!("term-excused", reason = escape::line(reason))),
        Work::Pending => remarks.push(tr!("term-pending")),
    }

    if entry.is_dropped {
        remarks.push(tr!("term-dropped"));
    }
    remarks
}

fn describe(adjustment: &Adjustment) -> String {
    let reason = escape::line(&adjustment.reason);
    let text = match adjustment.change {
        Change::Set(_) => tr!("term-replaced", reason = reason),
        Change::Add(_) | Change::Subtract(_) => tr!("term-adjusted", reason = reason),
    };
    match &adjustment.exercise {
        Some(id) => tr!("labelled", label = id.to_string(), text = text),
        None => text,
    }
}

/// Returns the lines that show how a student's `total` for the term is calculated: the formula for
/// the mean of each category, and then the formula for the total. `entries` has the student's mark
/// in each assignment, and `statement` has the means of the categories.
fn calculation(
    entries: &[&TermEntry],
    statement: &Statement,
    total: Points,
    rules: &TermRules,
) -> Vec<String> {
    // In a term without categories, every assignment has the empty category name.
    let marks_in = |category: &str| -> Vec<(Points, Weight)> {
        let members = entries.iter().filter(|entry| entry.category == category);
        members.filter_map(|entry| entry.counted()).collect()
    };
    if rules.categories.is_empty() {
        return vec![formula(&marks_in(""), total)];
    }

    let mut lines = Vec::new();
    let mut means = Vec::new();
    for category in &rules.categories {
        let Some(&mean) = statement.means.get(&category.name) else {
            continue;
        };
        let text = formula(&marks_in(&category.name), mean);
        lines.push(tr!(
            "labelled",
            label = escape::line(&category.name),
            text = text
        ));
        means.push((mean, category.weight));
    }
    lines.push(tr!("term-total-formula", formula = formula(&means, total)));
    lines
}

/// Returns a sentence for each rule that the calculation of a student's total for the term follows.
fn explain_rules(statement: &Statement, rules: &TermRules) -> Vec<String> {
    let mut sentences = Vec::new();
    if rules.free_late_days > 0 {
        sentences.push(tr!(
            "term-rule-free",
            used = statement.free_days(),
            budget = rules.free_late_days
        ));
    }
    if rules.drop_lowest > 0 {
        sentences.push(tr!("term-rule-drop", count = rules.drop_lowest));
    }
    for category in &rules.categories {
        if category.drop_lowest > 0 {
            let text = tr!("term-rule-drop", count = category.drop_lowest);
            sentences.push(tr!(
                "labelled",
                label = escape::line(&category.name),
                text = text
            ));
        }
    }

    if rules.categories.is_empty() {
        sentences.push(tr!("term-rule-mean"));
    } else {
        sentences.push(tr!("term-rule-categories"));
    }
    sentences
}

/// Returns the formula for the weighted mean of `marks`, which is `total`, such as `(2 × 15.00 + 1
/// × 12.00) ÷ (2 + 1) = 14.00`.
fn formula(marks: &[(Points, Weight)], total: Points) -> String {
    let mut products = Vec::new();
    let mut weights = Vec::new();
    for &(mark, factor) in marks {
        products.push(format!("{} × {}", weight(factor), decimal(mark)));
        weights.push(weight(factor));
    }

    let numerator = products.join(" + ");
    let denominator = weights.join(" + ");
    format!("({numerator}) ÷ ({denominator}) = {}", decimal(total))
}

fn decimal(mark: Points) -> String {
    locale::decimal(mark.number())
}

fn weight(weight: Weight) -> String {
    tr!("number", value = weight.number())
}
