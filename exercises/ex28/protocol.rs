//! The protocol of EX28: counters, laws of merging, fail points and descriptions of clusters.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The number of a counter, or of a handle of a fail point.
pub type Slot = u8;

/// The number of nodes that `counts` reads.
pub const NODES: u64 = 4;

/// A merge operation for `broken_laws` to examine.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Merge {
    /// The larger number.
    Maximum,
    /// The union of two sets.
    Union,
    /// The sum.
    Sum,
    /// The receiver's number, whatever the argument is.
    KeepOwn,
    /// The argument's number.
    TakeOther,
    /// The number half way.
    Average,
    /// The difference.
    Difference,
    /// The receiver's number, plus one if the argument is larger.
    Step,
    /// The larger number, with the receiver's note, which `==` compares but `Debug` omits.
    Noted,
    /// The larger number, with the receiver's note, which `Debug` shows but `==` ignores.
    IgnoredNote,
    /// Always 0.
    Zero,
    /// The winner of rock, paper, scissors.
    RockPaperScissors,
    /// The larger number, plus one if both numbers are equal and have this remainder modulo 3.
    GrowsForRemainder(u8),
}

/// A law of merging.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Law {
    /// a + b = b + a.
    Commutativity,
    /// (a + b) + c = a + (b + c).
    Associativity,
    /// a + a = a.
    Idempotence,
    /// (a + b) + a = (a + b) + b = a + b.
    Inflation,
}

impl Merge {
    /// Describes `a + b` in a counterexample.
    fn describe(self) -> String {
        let text = match self {
            Self::Maximum => "the larger number",
            Self::Union => "the union of two sets",
            Self::Sum => "the sum",
            Self::KeepOwn => "a",
            Self::TakeOther => "b",
            Self::Average => "the number half way",
            Self::Difference => "a minus b",
            Self::Step => "a, or one more if b is larger",
            Self::Noted => "the larger number, with the note of a, which == compares and Debug omits",
            Self::IgnoredNote => "the larger number, with the note of a, which == ignores",
            Self::Zero => "0",
            Self::RockPaperScissors => "the winner of rock, paper, scissors",
            Self::GrowsForRemainder(remainder) => {
                return format!("the larger number, plus one if a == b and a % 3 == {remainder}");
            }
        };
        text.to_owned()
    }
}

/// A call on the handle `h0` that runs concurrently with another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum PointOp {
    /// `fires`.
    Fires,
    /// `is_enabled`.
    IsEnabled,
}

impl fmt::Display for PointOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Fires => "h0.as_ref().map(FailPoint::fires)",
            Self::IsEnabled => "h0.as_ref().map(FailPoint::is_enabled)",
        })
    }
}

/// A call on the database that runs concurrently with another.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum DatabaseOp {
    /// Writes a key and a value.
    Write(String, String),
    /// Reads a key.
    Read(String),
}

impl fmt::Display for DatabaseOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Write(key, value) => write!(f, "db.write({key:?}, {value:?})"),
            Self::Read(key) => write!(f, "db.read({key:?})"),
        }
    }
}

/// The result of a [`DatabaseOp`]. A successful write gives `Ok(None)`, and an error is the name of
/// the point that fired.
pub type DatabaseResult = Result<Option<String>, String>;

/// The lists of `TestingChallenges`, in lower case.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Topics {
    /// The result of `challenges`.
    pub challenges: Vec<String>,
    /// The result of `strategies`.
    pub strategies: Vec<String>,
}

/// The statements that ran at a fail point with an action.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Runs {
    /// The number of runs of the action.
    pub actions: u32,
    /// The number of runs of the statement after the fail point.
    pub after: u32,
}

/// A `TestContainerConfig`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Container {
    /// The image.
    pub image: String,
    /// The exposed ports.
    pub ports: Vec<u16>,
    /// The environment variables.
    pub variables: BTreeMap<String, String>,
}

/// A cluster: its network and its containers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cluster {
    /// The network.
    pub network: String,
    /// The containers.
    pub nodes: Vec<Container>,
}

/// `SetupError`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Defect {
    /// No node.
    NoNodes,
    /// No network.
    NoNetwork,
    /// The node at this position has no image.
    NoImage(usize),
    /// The node at this position has port 0 or a repeated port.
    BadPort(usize, u16),
    /// Two nodes have this ID.
    DuplicateId(String),
}

/// Declares the counters, the registry and the database that a script uses without creating them.
fn declare_variables(script: &[Step]) -> Vec<String> {
    let calls: Vec<String> = script.iter().map(Step::to_string).collect();

    // A counter is named `c` and its slot, as in `c0`.
    let mut counters = BTreeSet::new();
    for word in calls.join(" ").split(|character: char| !character.is_alphanumeric()) {
        let is_counter = word.strip_prefix('c').is_some_and(|slot| slot.parse::<Slot>().is_ok());
        if is_counter {
            counters.insert(format!("let mut {word} = CRDTCounter::new();"));
        }
    }

    let mut declarations = vec![
        "let mut registry = FailPointRegistry::new();",
        "let mut db = DatabaseService::new(FailPointRegistry::new());",
    ];
    declarations.extend(counters.iter().map(String::as_str));
    runner::default_setup(&calls, &declarations)
}

runner::protocol! {
    /// The steps of a script.
    pub trait Testing {
        /// Returns the challenges and the strategies.
        fn topics() -> Topics => "(TestingChallenges::challenges(), TestingChallenges::strategies())";

        /// Increments a node's count.
        fn increment(counter: Slot, node: u64) => "c{counter}.increment({node});";
        /// Increments each of the first `nodes` nodes `times` times.
        fn increment_many(counter: Slot, nodes: u64, times: u32) =>
            "for node in 0..{nodes} {{ for _ in 0..{times} {{ c{counter}.increment(node); }} }}";
        /// Returns a node's count.
        fn count(counter: Slot, node: u64) -> u64 => "c{counter}.count({node});";
        /// Clones a counter.
        fn copy(from: Slot, to: Slot) => "let mut c{to} = c{from}.clone();";
        /// Merges the counter `other` into `counter`.
        fn merge(counter: Slot, other: Slot) => "c{counter}.merge(&c{other}.clone());";
        /// Merges through the trait `Mergeable`.
        fn merge_by_trait(counter: Slot, other: Slot) => "Mergeable::merge(&mut c{counter}, &c{other}.clone());";
        /// Returns the value of a counter.
        fn value(counter: Slot) -> u64 => "c{counter}.value();";
        /// Returns the counts of the first [`NODES`] nodes.
        fn counts(counter: Slot) -> Vec<u64> => { format!("(0..{NODES}).map(|node| c{counter}.count(node));") };
        /// Returns whether two counters are equal.
        fn equal(counter: Slot, other: Slot) -> bool => "c{counter} == c{other};";

        /// Returns the laws reported as broken, sorted. A repeated law appears twice.
        fn laws(kind: Merge, cases: u32) -> Vec<Law> => {
            format!("broken_laws(/* a + b is {} */, {cases});", kind.describe())
        };
        /// Like `laws`, for random counters.
        fn laws_of_counters(cases: u32) -> Vec<Law> => "broken_laws(/* counters */, {cases});";
        /// Counts the states that `broken_laws` draws for a correct merge.
        fn states_drawn(cases: u32) -> u32 =>
            "broken_laws(/* a + b is the larger number */, {cases}); /* states drawn */";

        /// Enables or disables a point.
        fn cfg(name: String, enabled: bool) => "registry.cfg({name:?}, {enabled});";
        /// Makes a point fire `times` times.
        fn cfg_times(name: String, times: u32) => "registry.cfg_times({name:?}, {times});";
        /// Makes a point fire at random.
        fn cfg_chance(name: String, probability: f64) => "registry.cfg_chance({name:?}, {probability:?});";
        /// Returns whether a point is enabled, or `None` if the point is unknown.
        fn is_enabled(name: String) -> Option<bool> => "registry.get({name:?}).map(|point| point.is_enabled());";
        /// Returns whether a point fires, or `None` if the point is unknown.
        fn fires(name: String) -> Option<bool> => "registry.get({name:?}).map(|point| point.fires());";
        /// Puts a handle of a point into a slot.
        fn keep_handle(name: String, handle: Slot) => "let h{handle} = registry.get({name:?}).clone();";
        /// Returns whether the point of a handle is enabled, or `None` if the slot has no handle.
        fn handle_is_enabled(handle: Slot) -> Option<bool> => "h{handle}.map(|point| point.is_enabled());";
        /// Counts the firings in `calls` calls on a handle.
        fn firings(handle: Slot, calls: u32) -> u32 =>
            "(0..{calls}).filter(|_| h{handle}.as_ref().is_some_and(FailPoint::fires)).count();";
        /// Counts the pairs of calls that both fire, with a new handle for each call.
        fn double_firings(name: String, pairs: u32) -> u32 =>
            "let fires = || registry.get({name:?}).is_some_and(|point| point.fires()); (0..{pairs}).filter(|_| fires() & fires()).count();";
        /// Runs two calls on two threads. The results are `None` if `h0` holds no point.
        fn race_point(first: PointOp, second: PointOp, schedule: Schedule) -> Raced<Option<bool>> =>
            "race(|| {first}, || {second})";
        /// Enables a point of a new registry on another thread. Returns whether an older handle is
        /// then enabled.
        fn enable_on_another_thread(name: String) -> bool =>
            "thread::spawn(move || registry.cfg({name:?}, true)).join(); point.is_enabled();";
        /// Calls a function that has this fail point and otherwise returns 7.
        fn macro_with_return(name: String) -> Result<u32, String> =>
            "fn guarded(registry: &FailPointRegistry) -> Result<u32, FailPointError> {{ fail_point!(registry, {name:?}); Ok(7) }} guarded(&registry)";
        /// Counts the runs of a fail point's action and of the statement after the fail point.
        fn macro_with_action(name: String) -> Runs => "fail_point!(registry, {name:?}, actions += 1); after += 1;";

        /// Moves the registry into a new database. Later steps get a new, empty registry.
        fn new_database() => "let mut db = DatabaseService::new(registry);";
        /// Writes a value. The error is the name of the point that fired.
        fn write(key: String, value: String) -> Result<(), String> => "db.write({key:?}, {value:?})?;";
        /// Reads a value. The error is the name of the point that fired.
        fn read(key: String) -> Result<String, String> => "db.read({key:?})?;";
        /// Enables a point of the database.
        fn enable_fail(name: String) => "db.enable_fail({name:?});";
        /// Disables a point of the database.
        fn disable_fail(name: String) => "db.disable_fail({name:?});";
        /// Returns whether a point of the database is enabled, or `None` if the point is unknown.
        fn is_enabled_in_database(name: String) -> Option<bool> =>
            "db.registry().get({name:?}).map(|point| point.is_enabled());";
        /// Runs two calls on two threads.
        fn race_database(first: DatabaseOp, second: DatabaseOp, schedule: Schedule) -> Raced<DatabaseResult> =>
            "race(|| {first}, || {second})";

        /// Returns the arguments that start a container.
        fn run_args(container: Container, network: String) -> Vec<String> =>
            "TestContainerConfig {{ /* {container:?} */ }}.run_args({network:?});";
        /// Returns the Raft cluster.
        fn raft_cluster() -> Cluster => "MultiNodeSetup::three_node_raft();";
        /// Returns the Kafka cluster.
        fn kafka_cluster() -> Cluster => "MultiNodeSetup::kafka_cluster();";
        /// Validates a cluster.
        fn validate(cluster: Cluster) -> Result<(), Defect> => "MultiNodeSetup {{ /* {cluster:?} */ }}.validate()?;";
    }
    setup = declare_variables;
}
