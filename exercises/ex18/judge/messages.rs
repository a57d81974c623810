//! Checks of `Message`.

use ex18_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};

/// R1: `Message::new` never gives the same `id` twice, however quickly it is called.
pub fn message_ids_never_repeat(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::never([[message_ids(200)]]), matches_reference)
}

/// R1: `Message::new` sets `timestamp` to the current time, in milliseconds since 1970.
pub fn message_timestamp_is_its_creation_time(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![message_is_dated()]], matches_reference)
}
