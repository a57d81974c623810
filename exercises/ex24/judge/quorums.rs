//! Checks of group sizes, quorums and message complexity.

use ex24_protocol::{Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};

/// The largest `f` for which `3f + 3` fits in `u32`.
const MAX_FAULTS: u32 = u32::MAX / 3 - 1;

/// Returns small numbers of faults, and boundary values up to [`MAX_FAULTS`].
fn fault_counts() -> Vec<u32> {
    let mut counts: Vec<u32> = (0..14).collect();
    for faults in boundary_values(33..=u64::from(MAX_FAULTS)) {
        counts.push(faults as u32);
    }
    counts
}

/// Makes a script of each step.
fn one_script_each(steps: Vec<Step>) -> Vec<Vec<Step>> {
    steps.into_iter().map(|step| vec![step]).collect()
}

/// R2: `n` replicas tolerate the largest `f` with `3f + 1 <= n`, and `f` faults need `3f + 1`
/// replicas.
pub fn tolerating_f_faults_needs_3f_plus_1_replicas(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut steps = Vec::new();
    for faults in fault_counts() {
        let group_sizes = 3 * faults + 1..=3 * faults + 3;
        steps.extend(group_sizes.map(max_faults));
        steps.push(minimum_nodes(faults));
    }

    property.every(one_script_each(steps), matches_reference)
}

/// R2: no group is said to tolerate faults in a third of its replicas or more.
pub fn fault_tolerance_is_never_overstated(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut steps = Vec::new();
    for count in (1..40).chain([300, 3000]) {
        steps.extend([max_faults(count), minimum_nodes(count)]);
    }

    // If the size is a multiple of 3, rounding up by one is enough to overstate the tolerance.
    for faults in fault_counts() {
        steps.push(max_faults(3 * faults + 3));
    }

    property.every(one_script_each(steps), overstates_no_tolerance)
}

fn overstates_no_tolerance(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::max_faults { total }, Response::max_faults(faults)) => {
                let tolerated = total.saturating_sub(1) / 3;
                ensure!(
                    *faults <= tolerated,
                    Violation::new(at, format!("at most {tolerated}"), faults)
                );
            }
            (Step::minimum_nodes { faults }, Response::minimum_nodes(total)) => {
                let needed = 3 * u64::from(*faults) + 1;
                ensure!(
                    u64::from(*total) >= needed,
                    Violation::new(at, format!("at least {needed}"), total)
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// R2: an empty group tolerates no fault, and a group of four tolerates one.
pub fn an_empty_group_tolerates_no_fault(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::never([[max_faults(0), max_faults(4)]]), matches_reference)
}

/// R3: the quorum of `3f + 1` replicas is `2f + 1`.
pub fn quorum_size_is_2f_plus_1(property: &mut PropertyRunner<Script>) -> Verdict {
    /// A replica may allocate memory for each member of its group.
    const TOO_MANY_FAULTS: u32 = 100_000;

    let mut steps = Vec::new();
    for faults in fault_counts() {
        if (1..TOO_MANY_FAULTS).contains(&faults) {
            steps.push(quorum(3 * faults + 1));
        }
    }

    property.every(shrink::never(one_script_each(steps)), matches_reference)
}

/// R3: replica 0 is the only primary of view 0.
pub fn replica_zero_is_the_only_primary_of_view_zero(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut steps = Vec::new();
    for total in [1, 4, 7, 10] {
        for id in 0..u64::from(total) {
            steps.push(is_primary(id, total));
        }
    }

    let id_is_truncated_to_a_byte = is_primary(256, 301);
    steps.push(id_is_truncated_to_a_byte);

    property.every(shrink::never(one_script_each(steps)), matches_reference)
}

/// R7: `message_complexity` contains `O(n^2)` and the square of the group size.
pub fn message_complexity_is_quadratic_in_group_size(property: &mut PropertyRunner<Script>) -> Verdict {
    let group_sizes = [1, 4, 7, 1000, 65_535, 65_536, 1_000_000, 100_000_001, u32::MAX];
    let steps = group_sizes.map(complexity).to_vec();

    property.every(one_script_each(steps), names_the_square)
}

/// The property that each description contains `O(n^2)`, and the square of the group size as a
/// whole number.
fn names_the_square(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::complexity { total }, Response::complexity(text)) = (step, response) else {
            continue;
        };

        let square = u64::from(*total).pow(2).to_string();
        let mut numbers = text.split(|letter: char| !letter.is_ascii_digit());
        let has_square = numbers.any(|number| number == square);
        ensure!(
            text.contains("O(n^2)") && has_square,
            Violation::new(at, format!("a text with O(n^2) and {square}"), format!("{text:?}"))
        );
    }
    Ok(())
}
