//! The balance of hash partitioning and consistent hashing, for any hash function.

use std::collections::BTreeMap;

use ex23_protocol::{Keys, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};

use crate::judge::each_alone;

/// Returns the tolerance on a share that a number of independent `draws` determine, as a fraction
/// of the whole.
///
/// By Hoeffding's inequality, a deviation of `t` has probability below `2 exp(-2 n t²)`. With
/// `2 n t² = 27`, fewer than one hash function in 10^9 fails any share checked here.
fn share_tolerance(draws: f64) -> f64 {
    (27.0 / (2.0 * draws.max(1.0))).sqrt()
}

/// R3: with `Hash`, `partition_for_key` spreads keys evenly, even if the keys follow a pattern.
pub fn hash_partitioning_spreads_keys_evenly(property: &mut PropertyRunner<Script>) -> Verdict {
    // The arguments are the number of partitions, the family of keys, and the number of keys.
    let key_is_its_own_hash = hashed(7, Keys::Spaced(7), 4000);
    let consecutive_keys_cluster = hashed(5, Keys::Spaced(1), 4000);
    let names_cluster = hashed(7, Keys::Names, 4000);
    let only_an_end_is_hashed = hashed(5, Keys::LongUrls, 1000);
    let low_bits_are_constant = hashed(4, Keys::Spaced(1), 1000);

    let scripts = each_alone([
        key_is_its_own_hash,
        consecutive_keys_cluster,
        names_cluster,
        only_an_end_is_hashed,
        low_bits_are_constant,
    ]);
    property.every(scripts, spreads_evenly)
}

/// R4: with many virtual nodes, `partition_for_key` spreads keys evenly over the partitions.
pub fn consistent_hashing_spreads_keys_evenly(property: &mut PropertyRunner<Script>) -> Verdict {
    const VIRTUAL_NODES: u16 = 500;
    const KEYS: u16 = 2000;

    // As a burst, the script accepts a design that is slow because it builds the ring for each key.
    let script = [4, 5].map(|partitions| ring_partitions(partitions, VIRTUAL_NODES, Keys::Names, KEYS));
    property.burst(&script, spreads_evenly)
}

/// Requires that each step that places many keys gives each partition about the same number.
fn spreads_evenly(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let Some(spread) = Spread::of(step, response) {
            spread.check(at)?;
        }
    }
    Ok(())
}

/// The distribution of some keys over the partitions.
struct Spread {
    partitions: u32,
    /// The number of keys in each partition that has any.
    counts: BTreeMap<u32, u16>,
    /// The number of keys.
    keys: f64,
    /// The number of independent draws that would give shares with the same variance.
    draws: f64,
}

impl Spread {
    /// Returns the distribution in the response to a step that places many keys.
    fn of(step: &Step, response: &Response) -> Option<Self> {
        match (step, response) {
            (&Step::hashed { partitions, count, .. }, Response::hashed(counts)) => Some(Self {
                partitions,
                counts: counts.clone(),
                keys: count.into(),
                draws: count.into(),
            }),
            (
                &Step::ring_partitions {
                    partitions,
                    virtual_nodes,
                    count,
                    ..
                },
                Response::ring_partitions(placement),
            ) => {
                let mut counts = BTreeMap::new();
                for &partition in placement {
                    *counts.entry(partition).or_default() += 1;
                }

                // Arc lengths deviate no more than independent draws do (Marchal and Arbel, 2017),
                // and the variances due to points and keys add up.
                let points = f64::from(partitions) * f64::from(virtual_nodes);
                let keys = f64::from(count);
                let draws = points * keys / (points + keys);
                Some(Self {
                    partitions,
                    counts,
                    keys,
                    draws,
                })
            }
            _ => None,
        }
    }

    /// Requires that all keys are in existing partitions, and that each partition has about its
    /// share.
    fn check(&self, at: usize) -> Result<(), Violation> {
        let partitions = self.partitions;
        if let Some((unknown, _)) = self.counts.range(partitions.max(1)..).next() {
            return Err(Violation::new(at, format!("a partition below {partitions}"), unknown));
        }

        let share = self.keys / f64::from(partitions);
        let slack = self.keys * share_tolerance(self.draws);
        for partition in 0..partitions {
            let actual = self.counts.get(&partition).copied().unwrap_or(0);
            if (f64::from(actual) - share).abs() > slack {
                let expected = format!("{share:.0} ± {slack:.0} of {} keys in partition {partition}", self.keys);
                return Err(Violation::new(
                    at,
                    expected,
                    format!("keys per partition: {:?}", self.counts),
                ));
            }
        }
        Ok(())
    }
}
