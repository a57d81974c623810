//! The rules that a check can enforce, and the first violation of these rules.

use std::fmt::Display;

use ex06_protocol::Refusal;
use judge::Violation;

/// A rule that a check can enforce.
///
/// The first three are the invariants. They accept any batch size, any error, silence and gaps in
/// offsets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rule {
    /// No group skips a message, or receives one that it has consumed. No member receives a message
    /// that another member holds.
    Delivery,
    /// A key keeps its partition.
    Key,
    /// The offsets of a partition increase.
    OffsetOrder,

    /// [`Rule::Delivery`] also forbids a message that the same member still holds, or that a new
    /// member's first poll takes from another. `AtLeastOnce` permits duplicates, so this is no
    /// invariant.
    NoDuplicate,
    /// [`Rule::Delivery`] demands the messages of an accepted `nack` again. Without this rule, a
    /// `nack` may do nothing.
    Rejection,
    /// A drain delivers all remaining messages, unless the broker may be waiting for an
    /// acknowledgement.
    Drain,
    /// At the end of the script, each message of a subscribed topic is held or acknowledged.
    Completion,
    /// A partition is delivered exactly from the group's position, with the right offsets. This
    /// needs a group with one member at a time, and a script without `nack`.
    Position,
    /// A poll returns a message if one is pending.
    Progress,
    /// A poll returns at most `max_messages` messages.
    BatchSize,
    /// A consumer can hold `max_unacked_messages` messages, and no more.
    Limit,

    /// The offsets of a partition are 0, 1, 2 and so on.
    Numbering,
    /// Publishing returns the ID and the location of each message, or `TopicNotFound`.
    Receipt,
    /// A cleanup counts only expired messages. Other calls may have removed some of them before.
    Retention,

    /// `get_committed_offsets` returns the last commit in each partition.
    Commit,

    /// A new topic can be created, and accepts each message.
    Storage,
    /// A join succeeds, and so do a member's polls and acknowledgements.
    Acceptance,
    /// The calls of a non-member fail with the specified error.
    Caller,
    /// A seek succeeds if its position exists, and otherwise fails with the specified error.
    Seek,
}

impl Rule {
    /// Returns the sentence that a failure shows, unless the check's own sentence covers the rule.
    fn sentence(self) -> Option<&'static str> {
        match self {
            Self::Key => Some("R2: `publish` and `publish_batch` always put a key into the same partition."),
            Self::OffsetOrder => Some("R2: the offsets of a partition increase, and are never reused."),
            Self::Numbering => {
                Some("R2: in each partition the offsets are 0, 1, 2 and so on, in the order of publication.")
            }
            Self::Retention => {
                Some("R12: `cleanup_expired` deletes and counts only messages that are past their retention.")
            }
            Self::Storage | Self::Acceptance => Some("A valid call succeeds."),
            Self::Caller => Some("R5: a call that names an unknown group or consumer fails with the matching error."),
            Self::Seek => Some("R11: a seek succeeds if its position exists, and otherwise gives the matching error."),
            _ => None,
        }
    }
}

/// The rules that only harm breaks, and never silence.
pub const SAFE: &[Rule] = &[Rule::Delivery, Rule::Key, Rule::OffsetOrder];

/// The rules of [`SAFE`], for scripts whose drains must also deliver.
pub const DRAINED_SAFELY: &[Rule] = &[Rule::Delivery, Rule::Key, Rule::OffsetOrder, Rule::Drain];

/// The rules for groups with several members, in a script that ends with a poll by each member.
pub const NOTHING_LOST: &[Rule] = &[Rule::Delivery, Rule::NoDuplicate, Rule::Completion];

/// The rules for groups with one member at a time, whose polls may return short batches.
pub const IN_ORDER: &[Rule] = &[Rule::Position, Rule::Progress, Rule::Acceptance];

/// The rules of [`IN_ORDER`], for scripts that seek.
pub const SEEKING: &[Rule] = &[Rule::Position, Rule::Progress, Rule::Acceptance, Rule::Seek];

/// A rule, and how a case breaks it.
pub struct BrokenRule {
    pub rule: Rule,
    pub violation: Violation,
}

/// Collects the first violation of the rules that a check enforces.
#[derive(Default)]
pub(super) struct Report {
    rules: Vec<Rule>,
    /// The index of the current step.
    pub at: usize,
    pub first_broken: Option<BrokenRule>,
}

impl Report {
    pub fn new(rules: &[Rule]) -> Self {
        Self {
            rules: rules.to_vec(),
            ..Self::default()
        }
    }

    /// Returns whether the check enforces `rule`.
    pub fn enforces(&self, rule: Rule) -> bool {
        self.rules.contains(&rule)
    }

    /// Records that the current step breaks `rule`, if the check enforces that rule.
    pub fn fail(&mut self, rule: Rule, expected: impl Display, actual: impl Display) {
        if self.enforces(rule) && self.first_broken.is_none() {
            let mut violation = Violation::new(self.at, expected, actual);
            if let Some(sentence) = rule.sentence() {
                violation = violation.rule(sentence);
            }
            self.first_broken = Some(BrokenRule { rule, violation });
        }
    }

    /// Records that a call which must succeed has returned `refusal`.
    pub fn fail_acceptance(&mut self, refusal: &Refusal) {
        self.fail(Rule::Acceptance, "Ok", format!("Err({refusal:?})"));
    }

    /// Records a call whose effect on messages is unspecified. From now on, only the rules that do
    /// not depend on the states of messages are enforced.
    pub fn give_up(&mut self) {
        self.rules
            .retain(|rule| matches!(rule, Rule::Caller | Rule::Commit | Rule::Receipt));
    }
}
