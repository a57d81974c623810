//! The partitions and loss rules that a script adds directly to the network.

use ex10_protocol::{Kind, Lifetime, Node, Op, Step};
use judge::{Violation, ensure};

use super::{is_certain, separates};

const PARTITION_RULE: &str = "R4: no message crosses an active partition.";
const HEALING_RULE: &str = "R4: `heal_all` removes every partition.";
const LOSS_RULE: &str = "R6: the base rate and each matching rule apply, and a rate of 1 loses every message.";

/// The shortest lifetime that no script outlasts, whatever the load.
const HOUR_MS: u64 = 3_600_000;

/// The way of a message.
#[derive(Clone, Copy)]
pub struct Link {
    pub from: Node,
    pub to: Node,
}

struct Partition {
    group_a: Vec<Node>,
    group_b: Vec<Node>,
    kind: Kind,
}

/// A rule that loses every matching message. `None` matches any node.
struct CertainLoss {
    from: Option<Node>,
    to: Option<Node>,
}

impl CertainLoss {
    fn matches(&self, link: Link) -> bool {
        self.from.is_none_or(|from| from == link.from) && self.to.is_none_or(|to| to == link.to)
    }
}

#[derive(Default)]
pub struct Network {
    /// The partitions that are certainly active.
    partitions: Vec<Partition>,
    losses: Vec<CertainLoss>,
    /// Whether there is a base loss or a loss rule, of any rate and for any link.
    may_lose: bool,
    /// Whether `heal_all` was called after the last partition.
    is_healed: bool,
}

impl Network {
    /// Records the change that `step` makes to the network, if any.
    pub fn apply(&mut self, step: &Step) {
        match step {
            Step::new_network { loss, .. } => {
                *self = Self::default();
                if *loss > 0 {
                    self.add_loss(None, None, *loss);
                }
            }
            Step::add_drop_rule { from, to, dropped, .. } => self.add_loss(*from, *to, *dropped),
            Step::partition { a, b, kind, life } => self.add_partition(a, b, *kind, *life),
            Step::heal_all {} => {
                self.partitions.clear();
                self.is_healed = true;
            }
            Step::race { a, b, .. } => {
                for call in [a, b] {
                    if let Op::Separate(node) = call {
                        self.add_partition(&[0], &[*node], Kind::Bidirectional, Lifetime::Forever);
                    }
                }
            }
            _ => {}
        }
    }

    fn add_loss(&mut self, from: Option<Node>, to: Option<Node>, percent: u8) {
        self.may_lose = true;
        if is_certain(percent) {
            self.losses.push(CertainLoss { from, to });
        }
    }

    /// Records a partition. Only a partition that outlasts the script must block messages.
    fn add_partition(&mut self, group_a: &[Node], group_b: &[Node], kind: Kind, life: Lifetime) {
        self.is_healed = false;

        let outlasts_the_script = match life {
            Lifetime::Forever | Lifetime::OneHour => true,
            Lifetime::Millis(millis) => millis >= HOUR_MS,
            Lifetime::Expired => false,
        };
        if outlasts_the_script {
            self.partitions.push(Partition {
                group_a: group_a.to_vec(),
                group_b: group_b.to_vec(),
                kind,
            });
        }
    }

    /// Requires that neither a partition nor a certain loss forbids an arrival over `link`.
    pub fn check_arrival(&self, at: usize, link: Link) -> Result<(), Violation> {
        for Partition { group_a, group_b, kind } in &self.partitions {
            ensure!(!separates(group_a, group_b, *kind, link), crossed_partition(at));
        }

        let is_lost = self.losses.iter().any(|loss| loss.matches(link));
        let expected = "an error, because a loss rate of 1 applies to this link";
        ensure!(
            !is_lost,
            Violation::new(at, expected, "a message arrives").rule(LOSS_RULE)
        );
        Ok(())
    }

    /// Accepts that a message has not arrived, unless the network is healed and has no losses.
    pub fn check_failure(&self, at: usize) -> Result<(), Violation> {
        let must_arrive = self.is_healed && !self.may_lose;
        let expected = "the message arrives after `heal_all`";
        ensure!(
            !must_arrive,
            Violation::new(at, expected, "an error").rule(HEALING_RULE)
        );
        Ok(())
    }
}

pub fn crossed_partition(at: usize) -> Violation {
    let expected = "an error, because an active partition blocks this link";
    Violation::new(at, expected, "the message arrives").rule(PARTITION_RULE)
}
