//! Lets a check run without timers if `handle_timer` is unwritten or panics.
//!
//! A correct design may gossip when a timer expires, so a check cannot simply leave timers out. The
//! check starts with the step `enable_timers`, which the judge drops if that step does not return.

use ex04_protocol::{Config, Step, steps::*};

/// Returns `script` with optional timers, preceded by the step that enables these timers.
pub fn with_optional_timers(mut script: Vec<Step>) -> Vec<Step> {
    let uses_default_member = !matches!(script.first(), Some(Step::configure { .. } | Step::cluster { .. }));
    if uses_default_member {
        script.insert(0, configure(Config::default()));
    }

    for step in &mut script {
        if let Step::configure { config } | Step::cluster { config, .. } = step {
            config.has_optional_timers = true;
        }
    }

    script.insert(0, enable_timers());
    script
}
