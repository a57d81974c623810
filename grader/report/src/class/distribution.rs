//! The distribution of marks: summary figures and a histogram.

use std::error::Error;

use maud::{Markup, PreEscaped, html};
use plotters::prelude::*;

use super::ClassPage;
use moulinette_model::points::Points;

/// The number of bins of the histogram. The last bin also holds the maximum mark and marks above
/// it.
const BINS: usize = 20;
const PASSED: RGBColor = RGBColor(67, 131, 195);
const FAILED: RGBColor = RGBColor(224, 130, 60);
const GREY: RGBColor = RGBColor(128, 128, 128);

/// Renders the numbers of students by outcome, the mean and median mark, and the histogram.
///
/// In the mean, the median and the histogram, a student who awaits hand marks counts with the
/// automatic part of the mark. The labels then say so.
pub(super) fn render(page: &ClassPage) -> Markup {
    let mut marks: Vec<f64> = page
        .rows
        .iter()
        .filter_map(|row| Some(row.mark.or(row.automatic_part)?.number()))
        .collect();
    marks.sort_by(f64::total_cmp);

    let mark_count = marks.len();
    let awaiting = page
        .rows
        .iter()
        .filter(|row| row.automatic_part.is_some())
        .count();
    let (suffix, axis) = if awaiting > 0 {
        (" (automatic part)", "Mark, or automatic part")
    } else {
        ("", "Mark")
    };
    let passed = page
        .rows
        .iter()
        .filter(|row| row.mark.is_some() && row.passed)
        .count();

    // A student is undecided if their mark is provisional and may still end up passing or failing.
    let undecided = page.rows.iter().filter(|row| row.is_undecided).count();

    html! {
        dl.figures {
            div { dt { "Students" } dd { (page.rows.len()) } }
            div { dt { "Passed" } dd { (passed) } }
            div { dt { "Not passed" } dd { (mark_count - awaiting - passed - undecided) } }
            @if undecided > 0 { div { dt { "Undecided" } dd { (undecided) } } }
            @if awaiting > 0 { div { dt { "Awaiting hand marks" } dd { (awaiting) } } }
            div { dt { "No mark" } dd { (page.rows.len() - mark_count) } }
            @if mark_count > 0 {
                @let mean = marks.iter().sum::<f64>() / mark_count as f64;
                @let median = marks[(mark_count - 1) / 2].midpoint(marks[mark_count / 2]);
                div { dt { "Mean" (suffix) } dd { (format!("{mean:.1}")) } }
                div { dt { "Median" (suffix) } dd { (format!("{median:.1}")) } }
            }
        }
        @if mark_count > 0 {
            @match histogram(&marks, page.pass_mark.number(), page.scale.into(), axis) {
                Ok(svg) => figure {
                    div role="img" aria-label="Histogram of the marks" { (PreEscaped(svg)) }
                    figcaption.faint {
                        "The vertical line is the pass mark, " (page.pass_mark) "."
                        @if awaiting > 0 { " Students who await hand marks count with their automatic part, rescaled to the maximum." }
                    }
                },
                Err(error) => p.warning { "Cannot draw the histogram: " (error) },
            }
        }
    }
}

/// Draws the number of students per range of marks as SVG, with a line at the pass mark.
///
/// The range from zero to `maximum`, the highest mark of the scale, is divided into `BINS` bins.
/// `axis` is the label of the horizontal axis.
fn histogram(
    marks: &[f64],
    pass_mark: f64,
    maximum: f64,
    axis: &str,
) -> Result<String, Box<dyn Error>> {
    let bin_width = maximum / BINS as f64;
    let mut all = [0u32; BINS];
    let mut failed = [0u32; BINS];
    for &mark in marks {
        let bin = ((mark * BINS as f64 / maximum) as usize).min(BINS - 1);
        all[bin] += 1;
        failed[bin] += u32::from(mark < pass_mark);
    }
    let y_axis_end = all.into_iter().max().unwrap_or_default() + 1;

    let mut svg = String::new();
    {
        let area = SVGBackend::with_string(&mut svg, (860, 280)).into_drawing_area();
        let mut chart = ChartBuilder::on(&area)
            .margin(14)
            .x_label_area_size(42)
            .y_label_area_size(52)
            .build_cartesian_2d(0.0..maximum, 0..y_axis_end)?;
        chart
            .configure_mesh()
            .disable_x_mesh()
            .max_light_lines(1)
            .light_line_style(TRANSPARENT)
            .bold_line_style(GREY.mix(0.25))
            .axis_style(GREY)
            .label_style(("sans-serif", 16))
            .x_label_formatter(&|mark: &f64| Points::rounded(*mark).to_string())
            .y_labels(7)
            .x_desc(axis)
            .y_desc("Students")
            .draw()?;

        // Failures are drawn over the totals, which splits a bin that contains the pass mark.
        for (counts, color) in [(all, PASSED), (failed, FAILED)] {
            chart.draw_series(bars(counts, bin_width, color))?;
        }

        chart.draw_series([PathElement::new(
            [(pass_mark, 0), (pass_mark, y_axis_end)],
            GREY.stroke_width(2),
        )])?;
        area.present()?;
    }
    Ok(svg)
}

/// Returns the bars of a histogram, given the number of students in each bin. Empty bins get no
/// bar, and each bar is a little narrower than the bin's `width`.
fn bars(counts: [u32; BINS], width: f64, color: RGBColor) -> Vec<Rectangle<(f64, u32)>> {
    let mut bars = Vec::new();
    for (bin, count) in counts.into_iter().enumerate() {
        if count > 0 {
            let left = bin as f64 * width;
            let corners = [(left + 0.04 * width, 0), (left + 0.96 * width, count)];
            bars.push(Rectangle::new(corners, color.filled()));
        }
    }
    bars
}
