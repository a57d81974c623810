//! The distribution of marks: summary figures and a histogram.

use maud::{Markup, html};

use super::{ClassPage, Unmarked};
use moulinette_model::locale::{decimal, tr};
use moulinette_model::points::Points;

/// The number of bins of the histogram. The last bin also holds the maximum mark and marks above
/// it.
const BINS: usize = 20;
/// The number of equal parts into which the labels divide the histogram's axis.
const AXIS_PARTS: u32 = 4;

/// Renders the numbers of students by outcome, the mean and median mark, and the histogram.
///
/// In the mean, the median and the histogram, a student who awaits hand marks counts with the
/// automatic part of the mark. The labels then say so.
pub(super) fn render(page: &ClassPage) -> Markup {
    let class = &page.figures;
    let awaiting = class.awaiting;

    let mut figures = Vec::new();
    let averages = [
        (tr!("class-mean"), class.mean()),
        (tr!("class-median"), class.median()),
    ];
    for (mut label, average) in averages {
        if awaiting > 0 {
            label = tr!("class-of-automatic-part", label = label);
        }
        figures.extend(average.map(|it| (label, decimal(it.number()))));
    }

    let zeros = page.count(|row| row.student.unmarked == Some(Unmarked::AbsentWithZero));
    let counts = [
        (tr!("class-students"), class.students()),
        (tr!("class-passed"), class.passed),
        (tr!("class-not-passed"), class.not_passed),
        (tr!("class-undecided"), class.undecided),
        (tr!("class-awaiting"), awaiting),
        (tr!("class-excused"), class.excused),
        (tr!("class-absent-with-zero"), zeros),
        (tr!("class-no-mark"), class.unmarked.saturating_sub(zeros)),
        (tr!("class-unmatched"), class.unmatched),
    ];
    for (label, count) in counts {
        if count > 0 {
            figures.push((label, count.to_string()));
        }
    }

    html! {
        div.distribution {
            dl.figures { @for (label, value) in figures { div { dt { (label) } dd { (value) } } } }
            @if !class.marks.is_empty() {
                figure {
                    (histogram(page, &class.marks))
                    figcaption.footnote {
                        (tr!("class-histogram", mark = page.pass_mark))
                        @if awaiting > 0 { " " (tr!("class-awaiting-note")) }
                    }
                }
            }
        }
    }
}

/// Draws the number of students in each range of marks, with a line at the pass mark.
fn histogram(page: &ClassPage, marks: &[Points]) -> Markup {
    let maximum = page.scale.maximum();
    let mut all = [0u32; BINS];
    let mut failed = [0u32; BINS];
    for &mark in marks {
        let bin = mark.hundredths() * BINS as u64 / maximum.hundredths();
        let bin = (bin as usize).min(BINS - 1);
        all[bin] += 1;
        failed[bin] += u32::from(mark < page.pass_mark);
    }

    let tallest = all.into_iter().max().unwrap_or_default();
    let percent = |part: u32, whole: u32| (part * 100).div_ceil(whole.max(1));
    let pass_percent = page.pass_mark.number() / maximum.number() * 100.0;

    html! {
        div.histogram style=(format!("--pass:{pass_percent:.1}%")) {
            @for (count, failed) in all.into_iter().zip(failed) {
                @let height = percent(count, tallest);
                div style={ "--height:" (height) "%;--failed:" (percent(failed, count)) "%" } {
                    @if count > 0 { span { (count) } }
                }
            }
        }
        div.axis.footnote {
            @for part in 0..=AXIS_PARTS {
                @let mark = maximum.number() * f64::from(part) / f64::from(AXIS_PARTS);
                span { (tr!("number", value = Points::rounded(mark))) }
            }
        }
    }
}
