//! Checks of `Baggage`.

use ex07_protocol::{Script, Step, steps::*};
use judge::generators::{long_lengths, related_names};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::prelude::*;

use crate::judge::{BAG, long_text, one_of, script, slot};

fn key() -> impl Strategy<Value = String> {
    one_of(&["tenant", "user", "User", "", "clé"])
}

/// Generates an insertion or a removal.
fn changes() -> impl Strategy<Value = Step> {
    prop_oneof![
        3 => (slot(), key(), one_of(&["1", "2", "", "a=b, c"])).prop_map(|(b, key, value)| set_item(b, key, value)),
        1 => (slot(), key()).prop_map(|(b, key)| remove_item(b, key)),
    ]
}

/// R13: `get` returns the last value set, unless it was removed. Removing an absent key does
/// nothing.
pub fn baggage_keeps_the_last_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let query = (slot(), key()).prop_map(|(b, key)| item(b, key));
    let verdict = property
        .cases(128)
        .forall(script(prop_oneof![2 => changes(), 1 => query], 24), matches_reference);
    let keys = related_names("user");
    let related = keys.iter().map(|removed| {
        let sets = keys.iter().map(|key| set_item(BAG, key.clone(), key.clone()));
        let gets = keys.iter().map(|key| item(BAG, key.clone()));
        sets.chain([remove_item(BAG, removed.clone())]).chain(gets).collect()
    });
    verdict
        .and_then(|| property.every(related, matches_reference))
        .and_then(|| {
            let script = [
                set_item(BAG, long_text(), long_text()),
                set_item(BAG, "a".into(), "1".into()),
                item(BAG, long_text()),
                item(BAG, long_text() + "x"),
                item(BAG, "a".into()),
            ];
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R13: `iter` gives each item once.
pub fn baggage_iter_yields_each_item_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.cases(128).forall(
        script(prop_oneof![3 => changes(), 1 => slot().prop_map(items)], 24),
        matches_reference,
    );
    let large = long_lengths(257).map(|count| {
        (0..count)
            .map(|key| set_item(BAG, format!("k{key}"), "1".to_owned()))
            .chain([items(BAG)])
            .collect()
    });
    verdict.and_then(|| property.every(large, matches_reference))
}

/// R13: changing a clone of a `Baggage` does not change the original, or the reverse.
pub fn baggage_clone_is_independent(property: &mut PropertyRunner<Script>) -> Verdict {
    let copying = (slot(), slot()).prop_map(|(b, copy)| copy_baggage(b, copy));
    let query = (slot(), key()).prop_map(|(b, key)| item(b, key));
    property.cases(96).forall(
        script(prop_oneof![3 => changes(), 1 => copying, 2 => query], 24),
        matches_reference,
    )
}
