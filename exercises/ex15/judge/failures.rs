//! The manager's detection of silent members.

use std::ops::RangeInclusive;

use ex15_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use crate::judge::histories::{OTHERS, bully_manager, life_cycle, other_members};
use crate::judge::members::reports_the_expected_states;
use crate::judge::{BEATS, EXTREME_IDS, LONG_SILENCE, check_fixed};

// Thresholds, in tenths, that are far enough apart to give different detection times.
const LOW_THRESHOLDS: RangeInclusive<u16> = 10..=20;
const HIGH_THRESHOLDS: RangeInclusive<u16> = 60..=120;

/// Generates regular heartbeats, a long pause, heartbeats from only some of the members, and one or
/// two checks.
fn partial_outages() -> impl Strategy<Value = Vec<Step>> {
    let members_and_survivors = other_members(1).prop_flat_map(|ids| {
        let survivors = subsequence(ids.clone(), 0..=ids.len());
        (Just(ids), survivors)
    });

    (members_and_survivors, any::<bool>(), 1..=2).prop_map(|((ids, survivors), has_joined, checks)| {
        let mut script = vec![bully_manager()];
        script.extend(has_joined.then(join));
        script.extend([beat_regularly(ids, BEATS), check()]);

        script.extend([pass(LONG_SILENCE), beat_regularly(survivors, 1)]);
        for _ in 0..checks {
            script.extend([check(), members()]);
        }
        script
    })
}

/// Returns a script in which the members `ids` stay silent while the local node leaves and returns.
fn outage_across_leave(ids: Vec<u64>) -> Vec<Step> {
    let mut script = vec![bully_manager(), join(), beat_regularly(ids, BEATS)];
    script.extend([pass(LONG_SILENCE), check(), members()]);
    script.extend([leave(), check(), members()]);
    script.extend([pass(u32::MAX), check(), check(), members()]);
    script.extend([join(), members()]);
    script
}

/// R10: a silent member is `Suspected` at the first check, and `Unreachable` from the next on.
pub fn silent_member_becomes_suspected_then_unreachable(property: &mut PropertyRunner<Script>) -> Verdict {
    let ids_are_narrowed = outage_across_leave(EXTREME_IDS.to_vec());
    let only_some_members_are_checked = outage_across_leave((6..46).collect());
    let fixed = [ids_are_narrowed, only_some_members_are_checked];

    property
        .cases(48)
        .forall(partial_outages(), reports_the_expected_states)
        .and_then(|| check_fixed(property, &fixed, reports_the_expected_states))
}

/// R10: a heartbeat makes a `Suspected` or `Unreachable` member `Healthy`, until it is silent
/// again.
pub fn heartbeat_makes_a_suspected_member_healthy(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (partial_outages(), select(&OTHERS)).prop_map(|(mut script, sender)| {
        script.extend([beat(sender), members(), check(), members()]);
        script
    });
    let only_first_recovery_works = life_cycle(members());

    property
        .cases(48)
        .forall(scripts, reports_the_expected_states)
        .and_then(|| check_fixed(property, &[only_first_recovery_works], reports_the_expected_states))
}

/// R10: each member is judged on its own heartbeat intervals.
pub fn each_member_has_its_own_failure_detector(property: &mut PropertyRunner<Script>) -> Verdict {
    /// The member that is slow or silent.
    const QUIET: u64 = 1;
    /// The member that is heard every second.
    const BUSY: u64 = 2;

    let slow_member = (10..25_u8, any::<bool>()).prop_map(|(interval_secs, reads_members)| {
        let mut script = vec![bully_manager(), beat(QUIET)];
        for _ in 0..BEATS {
            script.extend([beat_regularly(vec![BUSY], interval_secs), beat(QUIET)]);
            script.extend(reads_members.then(members));
        }

        // The check comes a second before the slow member's next heartbeat is due.
        script.extend([beat_regularly(vec![BUSY], interval_secs - 1), check(), members()]);
        script
    });

    let silent_member = (60..120_u8).prop_map(|silence_secs| {
        let mut script = vec![bully_manager(), beat_regularly(vec![QUIET, BUSY], BEATS)];
        script.extend([beat_regularly(vec![BUSY], silence_secs), check(), members()]);
        script
    });

    let scripts = prop_oneof![slow_member, silent_member];
    property.cases(24).forall(scripts, reports_the_expected_states)
}

/// The property that a high threshold takes longer to suspect a member than an earlier low one.
fn higher_threshold_suspects_later(case: &Case<'_, Script>) -> Result<(), Violation> {
    /// The delay for a member that is never suspected.
    const NEVER: u32 = u32::MAX;

    let mut low_threshold_delay_ms = None;
    for (at, step, response) in case.steps() {
        let (Step::detection_delay { tenths }, Response::detection_delay(delay_ms)) = (step, response) else {
            continue;
        };
        let delay_ms = delay_ms.unwrap_or(NEVER);

        if LOW_THRESHOLDS.contains(tenths) {
            low_threshold_delay_ms = Some(delay_ms);
        }

        if HIGH_THRESHOLDS.contains(tenths)
            && let Some(low_delay_ms) = low_threshold_delay_ms
            && delay_ms <= low_delay_ms
        {
            let actual = match delay_ms {
                NEVER => "no suspicion within 20 s with either".to_owned(),
                _ => format!("{delay_ms} ms, against {low_delay_ms} ms"),
            };
            return Err(Violation::new(
                at,
                "a longer silence than with the lower threshold",
                actual,
            ));
        }
    }
    Ok(())
}

/// R10: `phi_threshold` decides how long a member may be silent.
pub fn check_members_uses_the_configured_phi_threshold(property: &mut PropertyRunner<Script>) -> Verdict {
    let thresholds = (LOW_THRESHOLDS, HIGH_THRESHOLDS);
    let scripts = thresholds.prop_map(|(low, high)| vec![detection_delay(low), detection_delay(high)]);
    property.cases(8).forall(scripts, higher_threshold_suspects_later)
}

/// R10: `check_members` checks the members at `Instant::now()`.
pub fn check_members_uses_the_current_time(property: &mut PropertyRunner<Script>) -> Verdict {
    // The script's clock is minutes behind the real clock, so these members are overdue at once.
    let scripts = other_members(1).prop_map(|ids| {
        let mut script = vec![bully_manager(), beat_regularly(ids, BEATS)];
        script.extend([check_now(), members(), check_now(), members()]);
        script
    });
    property.cases(8).forall(scripts, reports_the_expected_states)
}
