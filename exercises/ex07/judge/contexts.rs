//! Checks of `TraceContext::new_root` and `TraceContext::child`.

use ex07_protocol::{FixedContext, Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*, sample::Index};

use crate::judge::generators::any_context;
use crate::judge::model::{Rule, obeys};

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

/// R2: `new_root` starts a new trace; `child` keeps the trace, names its parent and has a new span
/// ID.
pub fn child_context_has_the_trace_and_id_of_its_parent(property: &mut PropertyRunner<Script>) -> Verdict {
    let creation = prop_oneof![
        1 => Just(Creation::Root),
        1 => any_context().prop_map(Creation::Fixed),
        4 => any::<Index>().prop_map(Creation::Child),
    ];
    let scripts = vec(creation, 1..8).prop_map(create_contexts);

    property.cases(96).forall(scripts, obeys(&[Rule::Lineage]))
}
