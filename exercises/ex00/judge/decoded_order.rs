//! Checks that a decoded clock has the same place in the causal order as its original.
//!
//! Two clocks get the same events, and only one goes through bytes. They must stay `Equal`, which
//! depends little on the mistakes that `merge` or `compare` may have.

use ex00_protocol::{Order, Response, Script, Slot, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::any_node;
use crate::judge::model::Model;
use crate::judge::scenarios::Size;
use crate::judge::{FIRST, SECOND, THIRD};

/// The clock that never goes through bytes.
const ORIGINAL: Slot = FIRST;
/// The clock that is replaced by its decoded copy after each event.
const DECODED: Slot = SECOND;
/// The clock that both other clocks receive.
const MESSAGE: Slot = THIRD;

/// An event that both clocks get.
#[derive(Debug, Clone)]
enum Event {
    /// A local event of this node.
    Tick(String),
    /// The node receives a message that has one more event of the sender.
    Receive { node: String, sender: String },
    /// Many local events.
    Grow(Size),
}

/// R5: a clock that went through `to_bytes` and `from_bytes` is `Equal` to its original, also after
/// both get the same events.
pub fn encoding_preserves_the_causal_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(any_event(), 1..10).prop_map(script_of);

    let verdict = property.cases(48).forall(scripts, decoded_clocks_are_equal);
    property.require_progress(verdict, some_difference())
}

fn any_event() -> impl Strategy<Value = Event> {
    prop_oneof![
        4 => any_node().prop_map(Event::Tick),
        3 => (any_node(), any_node()).prop_map(|(node, sender)| Event::Receive { node, sender }),
        1 => (1..12_u16, 1..12_u32).prop_map(|(nodes, ticks)| Event::Grow(Size { nodes, ticks })),
    ]
}

/// Returns a script that gives both clocks the `events`. Before the first event and after each
/// event, [`DECODED`] goes through bytes and is compared with [`ORIGINAL`].
fn script_of(events: impl IntoIterator<Item = Event>) -> Vec<Step> {
    let clocks = [ORIGINAL, DECODED];
    let comparison = [
        transport(DECODED, DECODED),
        compare(ORIGINAL, DECODED),
        compare(DECODED, ORIGINAL),
    ];

    let mut script = comparison.to_vec();
    for event in events {
        match event {
            Event::Tick(node) => script.extend(clocks.map(|clock| tick(clock, node.clone()))),
            Event::Receive { node, sender } => {
                script.push(tick(MESSAGE, sender));
                script.extend(clocks.map(|clock| merge(clock, MESSAGE, node.clone())));
            }
            Event::Grow(size) => script.extend(clocks.map(|clock| size.add_to(clock))),
        }
        script.extend_from_slice(&comparison);
    }
    script
}

/// Returns the requirement that `compare` notices a difference, without which all clocks are `Equal`.
fn some_difference() -> Progress<'static, Script> {
    let script = [
        tick(ORIGINAL, "A".into()),
        transport(DECODED, DECODED),
        compare(ORIGINAL, DECODED),
    ];
    let differs = |response: &Response| matches!(response, Response::compare(order) if *order != Order::Equal);
    Progress::new(&script, "all clocks are `Equal`", differs)
}

/// Requires that each encoding is decoded, and that clocks with the same events are `Equal`.
fn decoded_clocks_are_equal(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();

    for (at, step, response) in case.steps() {
        model.record(step);

        match (step, response) {
            (Step::compare { clock, other }, Response::compare(actual)) => {
                // Shrinking may remove an event from one clock only.
                let have_same_events = model.clock_order(*clock, *other) == Order::Equal;
                if have_same_events && *actual != Order::Equal {
                    return Err(Violation::wrong_value(at, Order::Equal, actual));
                }
            }
            (_, Response::transport(refusal @ Err(_))) => {
                return Err(Violation::new(at, "Ok(..)", format!("{refusal:?}")));
            }
            _ => {}
        }
    }
    Ok(())
}
