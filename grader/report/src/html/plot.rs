//! Plots the cost of a submission against the reference's, for a failed budget.

use std::error::Error;

use maud::{Markup, PreEscaped, html};
use plotters::prelude::*;

use crate::escape;
use moulinette_model::locale::tr;
use moulinette_model::run_results::{MeasuredPoint, Measurement};

/// The colours of the submission, the limit and the reference, legible on light and dark pages.
const COLORS: [RGBColor; 3] = [RGBColor(224, 104, 48), GREY, RGBColor(56, 132, 214)];
const GREY: RGBColor = RGBColor(128, 128, 128);
/// Logarithmic axes need positive, finite values.
const COST_RANGE: (f64, f64) = (1e-3, 1e15);

/// Renders bars for one input size, or curves and a table for several.
pub fn render(measurement: &Measurement) -> Markup {
    let names = [
        tr!("plot-submission"),
        tr!("plot-limit"),
        tr!("plot-reference"),
    ];
    let fill = |series: usize| {
        let RGBColor(red, green, blue) = COLORS[series];
        format!("background:rgb({red},{green},{blue})")
    };
    let is_time = ["ratio", "exponent"].contains(&measurement.unit.as_str());
    let show = |cost: f64| {
        if is_time {
            duration(cost)
        } else {
            tr!("number", value = cost)
        }
    };
    let unit = if is_time {
        tr!("plot-time")
    } else {
        escape::line(&measurement.unit)
    };
    html! {
        @match measurement.points.as_slice() {
            [] => {},
            [point] => figure.plot {
                @let costs = costs(measurement, point);
                @let most = costs.into_iter().fold(COST_RANGE.0, f64::max);
                table.bars {
                    @for (series, cost) in costs.into_iter().enumerate() {
                        tr {
                            th { (names[series]) }
                            td.number { (show(cost)) }
                            td { span style=(format!("{};width:{:.1}%", fill(series), cost * 100.0 / most)) {} }
                        }
                    }
                }
                figcaption { (tr!("plot-one-size", unit = unit, size = point.size)) }
            },
            points => figure.plot {
                @if let Ok(svg) = curves(measurement) {
                    div role="img" aria-label=(tr!("plot-time")) { (PreEscaped(svg)) }
                }
                table {
                    tr {
                        th.number { (tr!("plot-size")) }
                        @for (series, name) in names.iter().enumerate() { th.number { span style=(fill(series)) {} (name) } }
                    }
                    @for point in points {
                        tr {
                            td.number { (point.size) }
                            @for cost in costs(measurement, point) { td.number { (show(cost)) } }
                        }
                    }
                }
                figcaption { (tr!("plot-growth")) }
            },
        }
    }
}

/// Returns the submission's cost, the limit and the reference's cost at `point`.
fn costs(measurement: &Measurement, point: &MeasuredPoint) -> [f64; 3] {
    let first = measurement.points.first().unwrap_or(point);
    let limit = match measurement.unit.as_str() {
        "ratio" => point.reference * measurement.limit,
        "exponent" => {
            first.submission
                * (point.size as f64 / first.size.max(1) as f64).powf(measurement.limit)
        }
        _ => measurement.limit,
    };
    [point.submission, limit, point.reference]
}

fn curves(measurement: &Measurement) -> Result<String, Box<dyn Error>> {
    let (least, most) = COST_RANGE;
    let curves = [0, 1, 2].map(|series| {
        let cost = |point| costs(measurement, point)[series].max(least).min(most);
        let points = measurement
            .points
            .iter()
            .map(|point| (point.size.max(1) as f64, cost(point)));
        points.collect::<Vec<_>>()
    });
    let range = |coordinate: fn(&(f64, f64)) -> f64| {
        let values = || curves.iter().flatten().map(coordinate);
        values().fold(most, f64::min) / 1.4..values().fold(least, f64::max) * 1.4
    };
    let mut svg = String::new();
    {
        let area = SVGBackend::with_string(&mut svg, (440, 280)).into_drawing_area();
        let mut chart = ChartBuilder::on(&area)
            .margin(12)
            .x_label_area_size(40)
            .y_label_area_size(56)
            .build_cartesian_2d(
                range(|point| point.0).log_scale(),
                range(|point| point.1).log_scale(),
            )?;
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
            chart.draw_series([PathElement::new(curve.clone(), color.stroke_width(2))])?;
            // `report.css` dashes the limit. The dashes of plotters call `hypotf`, which needs glibc 2.35.
            if color != GREY {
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
