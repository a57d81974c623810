//! Checks of `TraceContext::new_root` and `TraceContext::child`.

use ex07_protocol::{FixedContext, Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::Index};

use crate::judge::generators::{UNSAMPLED, VALID_STATES, any_context, longest_state, one_of, scripts_of, slot};
use crate::judge::model::{Rule, obeys};
use crate::judge::{CTX_A, CTX_B};

/// The way in which a script creates a context.
#[derive(Debug, Clone)]
enum Creation {
    Root,
    Fixed(FixedContext),
    /// A child of one of the earlier contexts.
    Child(Index),
}

/// Returns a script that creates each context in a slot of its own, and reads the context's IDs.
fn create_contexts(creations: Vec<Creation>) -> Vec<Step> {
    let mut script = Vec::new();
    for (number, creation) in creations.into_iter().enumerate() {
        let context = number as Slot;
        script.push(match creation {
            Creation::Child(parent) if number > 0 => child(context, parent.index(number) as Slot),
            Creation::Fixed(fields) => set_context(context, fields),
            _ => new_root(context),
        });
        script.push(ids(context));
    }
    script
}

/// R2: `new_root` starts a new trace. `child` keeps the trace ID, records its parent's span ID and
/// gets a new span ID.
pub fn child_context_has_the_trace_and_id_of_its_parent(property: &mut PropertyRunner<Script>) -> Verdict {
    let creation = prop_oneof![
        1 => Just(Creation::Root),
        1 => any_context().prop_map(Creation::Fixed),
        4 => any::<Index>().prop_map(Creation::Child),
    ];
    let scripts = vec(creation, 1..8).prop_map(create_contexts);

    property.cases(96).forall(scripts, obeys(&[Rule::Lineage]))
}

/// R2: a child keeps the flags and the `tracestate` of its parent.
pub fn child_context_inherits_flags_and_tracestate(property: &mut PropertyRunner<Script>) -> Verdict {
    let fields = any::<bool>().prop_map(|sampled| FixedContext { sampled, ..UNSAMPLED });
    let step = prop_oneof![
        2 => (slot(), fields).prop_map(|(context, fields)| set_context(context, fields)),
        2 => (slot(), one_of(&VALID_STATES)).prop_map(|(context, list)| set_state(context, list)),
        4 => (slot(), slot()).prop_map(|(context, parent)| child(context, parent)),
        3 => slot().prop_map(sampled),
        3 => slot().prop_map(state),
    ];
    let long_state_is_truncated = [set_state(CTX_A, longest_state()), child(CTX_B, CTX_A), state(CTX_B)];

    property
        .cases(96)
        .forall(scripts_of(step, 16), matches_reference)
        .and_then(|| property.every(shrink::never([&long_state_is_truncated]), matches_reference))
}
