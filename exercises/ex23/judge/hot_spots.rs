//! Hot spot detection.

use std::collections::BTreeMap;

use ex23_protocol::{Response, Script, Step, ratio, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

/// The ratios 1 and 1/2, in the sixteenths that steps use.
const ONE: u32 = 16;
const HALF: u32 = ONE / 2;

/// Generates a ratio from 1/2 up to 3, which is often a multiple of 1/2.
fn any_ratio() -> impl Strategy<Value = u32> {
    prop_oneof![(3..7_u32).prop_map(|halves| halves * HALF), HALF..3 * ONE]
}

/// Generates a script that creates a `detector`, accesses partitions 0 to 4, and asks for the hot
/// spots now and then, and at the end.
fn histories(detector: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let accesses = (0..5_u32, 1..30_u32).prop_map(|(partition, times)| access(partition, times));
    let steps = vec(prop_oneof![3 => accesses, 1 => Just(hot())], 0..12);

    (detector, steps).prop_map(|(detector, steps)| [vec![detector], steps, vec![hot()]].concat())
}

/// R5: `detect_hot_spots` lists exactly the partitions whose accesses exceed the ratio times the
/// mean.
pub fn hot_partitions_exceed_the_mean(property: &mut PropertyRunner<Script>) -> Verdict {
    let hot_at_the_threshold_or_for_ever = vec![
        detector(ONE + HALF),
        access(0, 3),
        access(1, 1),
        hot(),
        access(0, 1),
        hot(),
        access(1, 20),
        hot(),
    ];

    property
        .cases(96)
        .forall(histories(any_ratio().prop_map(detector)), lists_the_hot_partitions)
        .and_then(|| property.every([hot_at_the_threshold_or_for_ever], lists_the_hot_partitions))
}

/// Requires that a partition is listed exactly if its accesses exceed the ratio times the mean.
fn lists_the_hot_partitions(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = None;
    for (at, step, response) in case.steps() {
        match (step, response, &mut model) {
            (&Step::detector { sixteenths }, ..) => model = Some(Detector::new(sixteenths)),
            (&Step::access { partition, times }, _, Some(detector)) if times > 0 => {
                *detector.accesses.entry(partition).or_default() += u64::from(times);
            }
            (_, Response::hot(listed), Some(detector)) => detector.check(at, listed)?,
            _ => {}
        }
    }
    Ok(())
}

/// The model of a detector.
struct Detector {
    /// The ratio, in sixteenths.
    sixteenths: u32,
    /// The number of accesses to each partition that has had any.
    accesses: BTreeMap<u32, u64>,
}

impl Detector {
    fn new(sixteenths: u32) -> Self {
        Self {
            sixteenths,
            accesses: BTreeMap::new(),
        }
    }

    /// Checks `listed`, which is the sorted result of `detect_hot_spots`.
    fn check(&self, at: usize, listed: &[u32]) -> Result<(), Violation> {
        for (&partition, &accesses) in &self.accesses {
            self.check_partition(at, partition, accesses, listed)?;
        }

        let were_all_accessed = listed.iter().all(|partition| self.accesses.contains_key(partition));
        let has_duplicate = listed.windows(2).any(|pair| pair[0] == pair[1]);
        ensure!(
            were_all_accessed && !has_duplicate,
            Violation::new(at, "only accessed partitions, each once", format!("{listed:?}"))
        );
        Ok(())
    }

    /// Requires that `partition`, which has had this many `accesses`, is `listed` exactly if it is
    /// hot.
    fn check_partition(&self, at: usize, partition: u32, accesses: u64, listed: &[u32]) -> Result<(), Violation> {
        let partitions = self.accesses.len() as u64;
        let total: u64 = self.accesses.values().sum();

        // This is `accesses > ratio * total / partitions`, in whole numbers.
        let scaled_accesses = accesses * partitions * u64::from(ONE);
        let scaled_threshold = total * u64::from(self.sixteenths);
        let is_hot = scaled_accesses > scaled_threshold;

        // Exactly at the threshold, the rounding of a fractional mean may decide either way.
        let depends_on_rounding = scaled_accesses == scaled_threshold && !total.is_multiple_of(partitions);
        if listed.contains(&partition) == is_hot || depends_on_rounding {
            return Ok(());
        }

        let ratio = ratio(self.sixteenths);
        let mean = total as f64 / partitions as f64;
        let expected = if is_hot {
            format!("a list with {partition}: {accesses} accesses > {ratio} × the mean {mean:.2}")
        } else {
            format!("a list without {partition}: {accesses} accesses <= {ratio} × the mean {mean:.2}")
        };
        Err(Violation::new(at, expected, format!("{listed:?}")))
    }
}
