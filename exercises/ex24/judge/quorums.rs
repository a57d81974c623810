//! Checks of group sizes, quorums and message complexity.

use ex24_protocol::{Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};

/// Returns numbers of faults up to the largest for which `3f + 1` fits in `u32`.
fn fault_counts() -> impl Iterator<Item = u32> {
    (0..14).chain(
        boundary_values(33..=u64::from(u32::MAX / 3 - 1))
            .into_iter()
            .map(|faults| faults as u32),
    )
}

/// R2: `n` replicas tolerate the largest `f` with `3f + 1 <= n`, and `f` faults need `3f + 1`
/// replicas.
pub fn tolerating_f_faults_needs_3f_plus_1_replicas(property: &mut PropertyRunner<Script>) -> Verdict {
    let totals = fault_counts()
        .flat_map(|faults| 3 * faults + 1..=3 * faults + 3)
        .map(max_faults);
    property.every(
        one_script_each(totals.chain(fault_counts().map(minimum_nodes))),
        matches_reference,
    )
}

/// R2: no group is said to tolerate faults in a third of its replicas or more.
pub fn fault_tolerance_is_never_overstated(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = (1..40)
        .chain([300, 3000])
        .flat_map(|count| [max_faults(count), minimum_nodes(count)]);
    // With 3f replicas, rounding up by one is enough to overstate the tolerance.
    let large = fault_counts().map(|faults| max_faults(3 * faults + 3));
    property.every(one_script_each(steps.chain(large)), |case| {
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::max_faults { total }, Response::max_faults(faults)) if *faults > total.saturating_sub(1) / 3 => {
                    return Err(Violation::new(
                        at,
                        format!("at most {}", total.saturating_sub(1) / 3),
                        faults,
                    ));
                }
                (Step::minimum_nodes { faults }, Response::minimum_nodes(total))
                    if u64::from(*total) <= 3 * u64::from(*faults) =>
                {
                    return Err(Violation::new(
                        at,
                        format!("at least {}", 3 * u64::from(*faults) + 1),
                        total,
                    ));
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// R2: an empty group tolerates no fault, and a group of four tolerates one.
pub fn an_empty_group_tolerates_no_fault(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::never([[max_faults(0), max_faults(4)]]), matches_reference)
}

/// R3: the quorum of `3f + 1` replicas is `2f + 1`.
pub fn quorum_size_is_2f_plus_1(property: &mut PropertyRunner<Script>) -> Verdict {
    let groups = fault_counts()
        .filter(|faults| (1..100_000).contains(faults))
        .map(|faults| quorum(3 * faults + 1));
    property.every(shrink::never(one_script_each(groups)), matches_reference)
}

/// R3: replica 0 is the only primary of view 0.
pub fn replica_zero_is_the_only_primary_of_view_zero(property: &mut PropertyRunner<Script>) -> Verdict {
    let all = [1, 4, 7, 10]
        .into_iter()
        .flat_map(|total| (0..u64::from(total)).map(move |id| is_primary(id, total)));
    property.every(
        shrink::never(one_script_each(all.chain([is_primary(256, 301)]))),
        matches_reference,
    )
}

/// R7: `message_complexity` contains `O(n^2)` and the square of the group size.
pub fn message_complexity_is_quadratic_in_group_size(property: &mut PropertyRunner<Script>) -> Verdict {
    let groups = [1, 4, 7, 1000, 65_535, 65_536, 1_000_000, 100_000_001, u32::MAX].map(complexity);
    property.every(one_script_each(groups.into_iter()), |case| {
        for (at, step, seen) in case.steps() {
            let (Step::complexity { total }, Response::complexity(text)) = (step, seen) else {
                continue;
            };
            let square = u64::from(*total).pow(2).to_string();
            let mut numbers = text.split(|letter: char| !letter.is_ascii_digit());
            ensure!(
                text.contains("O(n^2)") && numbers.any(|number| number == square),
                Violation::new(at, format!("a text with O(n^2) and {square}"), format!("{text:?}"))
            );
        }
        Ok(())
    })
}

/// Makes a script of each step.
fn one_script_each(steps: impl Iterator<Item = Step>) -> Vec<Vec<Step>> {
    steps.map(|step| vec![step]).collect()
}
