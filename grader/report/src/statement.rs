//! A student's statement for a term: a self-contained HTML page that shows the arithmetic.

use maud::{DOCTYPE, Markup, PreEscaped, html};

use super::{escape, view};
use moulinette_model::adjustment::{Adjustment, Change};
use moulinette_model::locale::{self, tr};
use moulinette_model::points::{Points, Weight};
use moulinette_model::rules::CourseRules;
use moulinette_model::term::{Statement, TermEntry, Work};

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
                    p { (formula(&entries, total)) }
                    ul.faint {
                        @if has_free_days {
                            li { (tr!("term-rule-free", used = statement.free_days(), budget = rules.term.free_late_days)) }
                        }
                        @if rules.term.drop_lowest > 0 { li { (tr!("term-rule-drop", count = rules.term.drop_lowest)) } }
                        li { (tr!("term-rule-mean")) }
                    }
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

/// Renders the table row of one assignment.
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
            td { @if let Some(due) = entry.due { (due.to_zoned(rules.time_zone.clone()).strftime("%F %R %Z")) } }
            (days_cell(days_late))
            @if rules.term.free_late_days > 0 { (days_cell(entry.work.free_days())) }
            td.number { (mark) }
            td.number { (weight(entry.weight)) }
            td { (view::join_phrases(remarks(entry))) }
        }
    }
}

/// Renders a number of days, or an empty cell for none.
fn days_cell(days: u32) -> Markup {
    html! { td.number { @if days > 0 { (days) } } }
}

/// Returns the phrases that explain an assignment's mark, or why it has none or does not count.
fn remarks(entry: &TermEntry) -> Vec<String> {
    let mut remarks = Vec::new();
    match &entry.work {
        Work::Marked {
            before,
            mark,
            kept_percent,
            adjustments,
            ..
        } => {
            // The share of the mark that the late policy leaves. Free days can keep it full.
            if *kept_percent < Points::FULL {
                remarks.push(tr!("term-kept", percent = *kept_percent));
            }
            // `before` is the mark without the student's free late days, which reduce the
            // deduction.
            if before != mark {
                remarks.push(tr!("term-without-free-days", mark = decimal(*before)));
            }
            remarks.extend(adjustments.iter().map(describe));
        }
        Work::Missing => remarks.push(tr!("state-missing")),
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

/// Returns a line such as `(2 × 15.00 + 1 × 12.00) ÷ (2 + 1) = 14.00`.
fn formula(entries: &[&TermEntry], total: Points) -> String {
    let mut products = Vec::new();
    let mut weights = Vec::new();
    for entry in entries {
        if let Some((mark, factor)) = entry.counted() {
            products.push(format!("{} × {}", weight(factor), decimal(mark)));
            weights.push(weight(factor));
        }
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
