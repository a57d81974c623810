//! The model of the network: its settings at each step, and the outcomes that they allow.

use crate::judge::{SLACK_MS, check_frequency};
use ex20_protocol::{Delivery, Response, Script, Step, Tally, steps::*};
use judge::{Case, Progress, Violation, ensure};

/// Enough draws to detect a rate that is off by 0.1.
pub const DRAWS: u16 = 2000;

/// The probabilities of the two faults of a network.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Rates {
    pub loss: f64,
    pub partition: f64,
}

pub const NO_FAULTS: Rates = Rates::of_loss(0.0);
pub const CERTAIN_LOSS: Rates = Rates::of_loss(1.0);
pub const CERTAIN_PARTITION: Rates = Rates::of_partition(1.0);

impl Rates {
    pub const fn new(loss: f64, partition: f64) -> Self {
        Self { loss, partition }
    }

    pub const fn of_loss(loss: f64) -> Self {
        Self::new(loss, 0.0)
    }

    pub const fn of_partition(partition: f64) -> Self {
        Self::new(0.0, partition)
    }

    /// Returns the step that gives the network these rates and these bounds of the latency.
    pub fn with_latency(self, min_ms: u64, max_ms: u64) -> Step {
        network(self.loss, self.partition, min_ms, max_ms)
    }

    /// Returns the step that gives the network these rates, and the shortest latency whose bounds
    /// differ. Equal bounds have checks of their own.
    pub fn with_short_latency(self) -> Step {
        self.with_latency(0, 1)
    }

    /// Returns the step that gives the network these rates and no latency.
    pub fn without_latency(self) -> Step {
        self.with_latency(0, 0)
    }

    /// Returns the probability that a message arrives.
    pub fn arrival(self) -> f64 {
        (1.0 - self.loss) * (1.0 - self.partition)
    }

    /// Returns the outcome of sending `content`, if only one outcome is possible.
    pub fn certain_outcome(self, content: u32) -> Option<Delivery> {
        match self {
            NO_FAULTS => Some(Delivery::Arrived(content)),
            CERTAIN_LOSS => Some(Delivery::PacketLost),
            CERTAIN_PARTITION => Some(Delivery::Partitioned),
            _ => None,
        }
    }

    /// Checks the outcomes of `sent` messages, for either order of the two draws.
    pub fn check_tally(self, at: usize, sent: u16, tally: &Tally) -> Result<(), Violation> {
        let expected = "only unchanged messages, PacketLost and Partitioned";
        let has_other_outcomes = tally.changed + tally.other > 0;
        ensure!(!has_other_outcomes, Violation::new(at, expected, format!("{tally:?}")));

        // If both faults can happen, the number of each error depends on the order of the draws.
        let sent = u32::from(sent);
        if self.loss == 0.0 || self.partition == 0.0 {
            check_frequency(at, "Err(PacketLost)", tally.lost, sent, self.loss)?;
            check_frequency(at, "Err(Partitioned)", tally.partitioned, sent, self.partition)?;
        }
        check_frequency(at, "messages that arrive", tally.arrived, sent, self.arrival())?;

        let what = "pairs of consecutive messages that both arrive";
        let both_arrive = self.arrival() * self.arrival();
        check_frequency(at, what, tally.arrived_pairs, sent / 2, both_arrive)
            .map_err(|violation| violation.rule("The random draws are made afresh for each message."))
    }
}

/// Returns the step that sets the bounds of the latency of a network without faults.
pub fn lossless(min_ms: u64, max_ms: u64) -> Step {
    NO_FAULTS.with_latency(min_ms, max_ms)
}

/// The settings of a network.
#[derive(Clone, Copy, Default)]
pub struct Network {
    pub rates: Rates,
    pub shortest_ms: u64,
    pub longest_ms: u64,
}

impl Network {
    /// Takes over the settings of `step`, if the step sets any.
    pub fn apply(&mut self, step: &Step) {
        if let Step::network {
            loss,
            partition,
            min_ms,
            max_ms,
        } = *step
        {
            self.rates = Rates { loss, partition };
            self.shortest_ms = min_ms;
            self.longest_ms = max_ms.max(min_ms);
        }
    }

    /// Checks that a latency is between the bounds.
    pub fn check_latency(self, at: usize, took_ms: u64) -> Result<(), Violation> {
        let allowed = self.shortest_ms..=self.longest_ms + SLACK_MS;
        let expected = format!("a latency of {} to {} ms", self.shortest_ms, self.longest_ms);
        ensure!(
            allowed.contains(&took_ms),
            Violation::new(at, expected, format!("{took_ms} ms"))
        );
        Ok(())
    }
}

/// A step and its response, with the settings that the network had during the step.
pub struct Observation<'a> {
    /// The index of the step.
    pub at: usize,
    pub network: Network,
    pub step: &'a Step,
    pub response: &'a Response,
}

/// Returns the steps of `case`, each with the network's settings.
pub fn observations<'a>(case: &'a Case<'_, Script>) -> Vec<Observation<'a>> {
    let mut network = Network::default();
    let mut observations = Vec::new();
    for (at, step, response) in case.steps() {
        network.apply(step);
        observations.push(Observation {
            at,
            network,
            step,
            response,
        });
    }
    observations
}

/// Returns the requirement that at least one of loss, partitions and delay affects a message.
pub fn affects_a_message() -> Progress<'static, Script> {
    const MESSAGES: u16 = 20;

    let script = [Rates::new(1.0, 1.0).with_latency(100, 300), latencies(MESSAGES)];
    Progress::checked_by(&script, |case| {
        let all_arrive_at_once = Response::latencies(vec![0; MESSAGES.into()]);
        for (at, _, response) in case.steps() {
            let violation = Violation::new(at, "lost or delayed messages", format!("all {MESSAGES} arrive at once"));
            let rule = "`send_message` applies the network's rates and latencies.";
            ensure!(*response != all_arrive_at_once, violation.rule(rule));
        }
        Ok(())
    })
}
