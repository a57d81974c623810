//! Plots the cost of a submission against the reference's, for a budget.

use std::error::Error;
use std::ops::Range;

use maud::{Markup, PreEscaped, html};
use plotters::prelude::*;

use crate::escape;
use moulinette_model::locale::tr;
use moulinette_model::run_results::{MeasuredPoint, Measurement};

/// The colours of the submission, the limit and the reference, legible on light and dark pages.
const COLORS: [RGBColor; 3] = [RGBColor(224, 104, 48), GREY, RGBColor(56, 132, 214)];
const GREY: RGBColor = RGBColor(128, 128, 128);
/// The lowest cost that is plotted, since logarithmic axes need positive values.
const MIN_COST: f64 = 1e-3;
const MAX_COST: f64 = 1e15;
/// The factor by which an axis extends beyond its values at each end.
const AXIS_MARGIN: f64 = 1.4;

/// Plots the costs that a budget measured: as bars for one input size, or as curves and a table for
/// several sizes.
pub(super) fn render(measurement: &Measurement) -> Markup {
    match measurement.points.as_slice() {
        [] => html! {},
        [point] => one_size(measurement, point),
        _ => growth(measurement),
    }
}

/// Renders three bars for a budget that was measured at one input size, `point`: the submission's
/// cost, the limit and the reference's cost. The largest value takes the full width.
fn one_size(measurement: &Measurement, point: &MeasuredPoint) -> Markup {
    // The names and the costs are in the same order.
    let names = series_names();
    let costs = costs(measurement, point);
    let largest = costs.into_iter().fold(MIN_COST, f64::max);
    let unit = if measurement.is_of_time() {
        tr!("plot-time")
    } else {
        escape::line(&measurement.unit)
    };

    html! {
        figure.plot {
            table.bars {
                @for (series, cost) in costs.into_iter().enumerate() {
                    @let percent = cost * 100.0 / largest;
                    tr {
                        th { (names[series]) }
                        td.number { (format_cost(measurement, cost)) }
                        td { span style=(format!("{};width:{percent:.1}%", fill(series))) {} }
                    }
                }
            }
            figcaption { (tr!("plot-one-size", unit = unit, size = point.size)) }
        }
    }
}

/// Renders the costs that a budget measured at several input sizes, as curves and as a table. There
/// are three *series*: the submission's cost, the limit and the reference's cost. The coloured
/// headings of the table are also the legend of the curves.
fn growth(measurement: &Measurement) -> Markup {
    html! {
        figure.plot {
            @if let Ok(svg) = curves(measurement) {
                div role="img" aria-label=(tr!("plot-time")) { (PreEscaped(svg)) }
            }
            table {
                tr {
                    th.number { (tr!("plot-size")) }
                    @for (series, name) in series_names().iter().enumerate() {
                        th.number { span style=(fill(series)) {} (name) }
                    }
                }
                @for point in &measurement.points {
                    tr {
                        td.number { (point.size) }
                        @for cost in costs(measurement, point) {
                            td.number { (format_cost(measurement, cost)) }
                        }
                    }
                }
            }
            figcaption { (tr!("plot-growth")) }
        }
    }
}

/// Returns the names of the three plotted series (submission, limit and reference), in the order of
/// [`COLORS`].
fn series_names() -> [String; 3] {
    [
        tr!("plot-submission"),
        tr!("plot-limit"),
        tr!("plot-reference"),
    ]
}

/// Returns the CSS that gives an element the colour of the plotted series with the index `series`.
fn fill(series: usize) -> String {
    let RGBColor(red, green, blue) = COLORS[series];
    format!("background:rgb({red},{green},{blue})")
}

fn format_cost(measurement: &Measurement, cost: f64) -> String {
    if measurement.is_of_time() {
        duration(cost)
    } else {
        tr!("number", value = cost)
    }
}

/// Returns the submission's cost, the highest allowed cost and the reference's cost at the input
/// size of `point`.
fn costs(measurement: &Measurement, point: &MeasuredPoint) -> [f64; 3] {
    let first = measurement.points.first().unwrap_or(point);
    let limit = match measurement.unit.as_str() {
        "ratio" => point.reference * measurement.limit,
        // The steepest allowed curve that starts at the submission's first point.
        "exponent" => {
            first.submission
                * (point.size as f64 / first.size.max(1) as f64).powf(measurement.limit)
        }
        _ => measurement.limit,
    };
    [point.submission, limit, point.reference]
}

/// Draws three curves against the input size as SVG, with logarithmic axes: the submission's cost,
/// the limit and the reference's cost.
fn curves(measurement: &Measurement) -> Result<String, Box<dyn Error>> {
    let mut curves: [Vec<(f64, f64)>; 3] = Default::default();
    for point in &measurement.points {
        let size = point.size.max(1) as f64;
        for (curve, cost) in curves.iter_mut().zip(costs(measurement, point)) {
            // A logarithmic axis needs positive, finite values. Unlike `clamp`, `max` also replaces
            // NaN.
            let positive = cost.max(MIN_COST);
            curve.push((size, positive.min(MAX_COST)));
        }
    }
    let size_axis = axis_range(curves.iter().flatten().map(|&(size, _)| size));
    let cost_axis = axis_range(curves.iter().flatten().map(|&(_, cost)| cost));

    let mut svg = String::new();
    {
        let area = SVGBackend::with_string(&mut svg, (440, 280)).into_drawing_area();
        let mut chart = ChartBuilder::on(&area)
            .margin(12)
            .x_label_area_size(40)
            .y_label_area_size(56)
            .build_cartesian_2d(size_axis.log_scale(), cost_axis.log_scale())?;
        chart
            .configure_mesh()
            .max_light_lines(0)
            .light_line_style(TRANSPARENT)
            .bold_line_style(GREY.mix(0.25))
            .axis_style(GREY)
            .label_style(("sans-serif", 16))
            .x_labels(6)
            .y_labels(8)
            .x_label_formatter(&|size| format!("{size:.0}"))
            .y_label_formatter(&|nanos| duration(*nanos))
            .x_desc(tr!("plot-size"))
            .draw()?;

        for (curve, color) in curves.iter().zip(COLORS) {
            // Every line is drawn solid, and `report.css` then dashes the line of the limit. The
            // `plotters` crate can draw dashes, but that would make the binary require glibc 2.35
            // for `hypotf`.
            chart.draw_series([PathElement::new(curve.clone(), color.stroke_width(2))])?;

            // Only measured values get dots. The limit, whose curve is the grey one, is computed.
            let is_limit = color == GREY;
            if !is_limit {
                chart.draw_series(
                    curve
                        .iter()
                        .map(|point| Circle::new(*point, 4, color.filled())),
                )?;
            }
        }
        area.present()?;
    }
    Ok(svg)
}

fn duration(nanos: f64) -> String {
    let units = [(1e9, "s"), (1e6, "ms"), (1e3, "µs")];
    let (scale, unit) = units
        .into_iter()
        .find(|(scale, _)| nanos.round() >= *scale)
        .unwrap_or((1.0, "ns"));
    format!(
        "{} {unit}",
        tr!("number", value = (nanos / scale * 10.0).round() / 10.0)
    )
}

/// Returns a range that holds all `values`, with a margin.
fn axis_range(values: impl Iterator<Item = f64>) -> Range<f64> {
    let mut lowest = MAX_COST;
    let mut highest = MIN_COST;
    for value in values {
        lowest = lowest.min(value);
        highest = highest.max(value);
    }
    lowest / AXIS_MARGIN..highest * AXIS_MARGIN
}
