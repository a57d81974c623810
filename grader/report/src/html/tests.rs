//! Tests of the layout of figures. `tests/browser/report.py` tests them in a browser.

use super::rows::Run;
use super::{plot, space_time};
use moulinette_model::diagram::{Event, SpaceTime, Step};
use moulinette_model::run_results::{MeasuredPoint, Measurement};

fn diagram(steps: Vec<Vec<Event>>) -> SpaceTime {
    let step = |(number, events)| Step {
        number,
        call: "call".into(),
        events,
    };
    SpaceTime {
        nodes: vec!["a".into(), "b".into()],
        truncated: false,
        earlier: Vec::new(),
        steps: (1..).zip(steps).map(step).collect(),
    }
}

fn send(id: u32, from: usize, to: usize) -> Event {
    Event::Send {
        id,
        from,
        to,
        label: "<i>\u{202e}".into(),
    }
}

#[test]
fn a_reply_leaves_in_the_row_of_its_request() {
    let diagram = diagram(vec![
        vec![send(1, 0, 1), Event::Deliver { id: 1 }, send(2, 1, 0)],
        vec![Event::Lose { id: 2 }],
    ]);
    let run = Run::new(&diagram, 10);
    let rows: Vec<_> = run
        .rows
        .iter()
        .map(|row| (row.node, row.violates_property))
        .collect();

    assert_eq!(rows, [(None, false), (Some(1), false), (None, true)]);
    assert_eq!(
        (run.messages[&2].row, run.messages[&2].in_flight),
        (1, false)
    );
}

#[test]
fn omitted_rows_keep_their_effects() {
    let diagram = diagram(vec![vec![
        send(1, 0, 1),
        Event::Crash { node: 0 },
        Event::Deliver { id: 1 },
    ]]);
    let run = Run::new(&diagram, 1);

    assert!(run.truncated && run.rows[0].states_after.crashed.contains(&0));
    assert_eq!((run.rows.len(), run.messages[&1].row), (2, 0));
    assert_eq!(run.rows[1].step.map(|step| step.number), Some(1));
}

#[test]
fn unknown_indices_are_tolerated_and_labels_escaped() {
    let events = vec![
        Event::Lose { id: 9 },
        send(1, 7, usize::MAX),
        Event::Deliver { id: 1 },
    ];
    let html = space_time::render(&diagram(vec![events]), &maud::html! {}, 10).into_string();

    assert!(
        html.contains("? → ? &lt;i&gt;") && !html.contains("<i>") && !html.contains('\u{202e}')
    );
}

#[test]
fn the_limit_is_plotted_in_the_unit_of_the_costs() {
    for (unit, sizes, limit) in [
        ("ratio", &[10][..], "600 ns"),
        ("exponent", &[10, 100], "100 µs"),
        ("messages", &[10], "2"),
    ] {
        let point = |&size| MeasuredPoint {
            size,
            submission: size.pow(3) as f64,
            reference: 300.0,
        };
        let points = sizes.iter().map(point).collect();
        let measurement = Measurement {
            unit: unit.into(),
            value: 3.0,
            low: 3.0,
            high: 3.0,
            limit: 2.0,
            reference: None,
            samples: 1,
            points,
        };
        let html = plot::render(&measurement).into_string();
        assert!(html.contains(&format!(">{limit}</td>")), "{html}");
        assert_eq!(html.contains("<svg"), sizes.len() > 1);
    }
}
