//! The protocol of EX28: counters, laws over types of the driver's own, fail points, and
//! descriptions of clusters.

use serde::{Deserialize, Serialize};

/// The number of a counter, or of a handle of a fail point.
pub type Slot = u8;

/// The nodes that count.
pub const NODES: u64 = 4;

/// A way to merge numbers or sets; each breaks the laws that [`Fusion::breaks`] says.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fusion {
    /// The larger number.
    Maximum,
    /// Everything that is in one of the sets.
    Union,
    /// The sum.
    Sum,
    /// One's own number, whatever the other is.
    KeepOwn,
    /// The other's number.
    TakeOther,
    /// The number half way.
    Average,
    /// The difference.
    Difference,
    /// One more than one's own number, if the other is larger.
    Step,
    /// The larger number, and beside it a note that stays one's own: what is shown is right, the state is not.
    Noted,
}

/// A law of merging.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Law {
    /// The order of two.
    Commutativity,
    /// The order of three.
    Associativity,
    /// Merging with itself.
    Idempotence,
    /// Merging again.
    Inflation,
}

impl Fusion {
    /// All of them.
    pub const ALL: [Self; 9] = [
        Self::Maximum,
        Self::Union,
        Self::Sum,
        Self::KeepOwn,
        Self::TakeOther,
        Self::Average,
        Self::Difference,
        Self::Step,
        Self::Noted,
    ];

    /// The laws that it breaks.
    pub fn breaks(self) -> &'static [Law] {
        use Law::{Associativity, Commutativity, Idempotence, Inflation};
        match self {
            Self::Maximum | Self::Union => &[],
            Self::Sum => &[Idempotence, Inflation],
            Self::KeepOwn | Self::Noted => &[Commutativity],
            // What was taken over first is lost: taking it in again changes the state.
            Self::TakeOther => &[Commutativity, Inflation],
            Self::Average => &[Associativity, Inflation],
            Self::Difference => &[Commutativity, Associativity, Idempotence, Inflation],
            // Only the larger number, taken in again, changes the state again.
            Self::Step => &[Commutativity, Associativity, Inflation],
        }
    }

    /// What `a + b` is, for those who read a counterexample.
    fn sum(self) -> &'static str {
        match self {
            Self::Maximum => "the larger number",
            Self::Union => "the union of two sets",
            Self::Sum => "the sum",
            Self::KeepOwn => "a",
            Self::TakeOther => "b",
            Self::Average => "the number half way",
            Self::Difference => "a minus b",
            Self::Step => "a, or one more if b is larger",
            Self::Noted => "the larger number, with the note of a",
        }
    }
}

/// A container: image, ports, environment in order.
pub type Container = (String, Vec<u16>, Vec<(String, String)>);

/// A cluster: its network and its containers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cluster {
    /// The network.
    pub network: String,
    /// The containers.
    pub nodes: Vec<Container>,
}

/// Why a cluster was refused.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Flaw {
    /// No node.
    NoNodes,
    /// No network.
    NoNetwork,
    /// No image, at this place.
    NoImage(usize),
    /// A port twice, or 0, at this place.
    BadPort(usize, u16),
    /// An identity twice.
    DuplicateId(String),
}

runner::protocol! {
    /// Testing of all kinds.
    pub trait Testing {
        /// The words of the challenges and of the strategies, in small letters.
        fn words() -> (Vec<String>, Vec<String>) => "TestingChallenges::challenges(); TestingChallenges::strategies();";

        /// A node counts.
        fn count(c: Slot, node: u64) => "c{c}.increment({node});";
        /// A copy.
        fn copy(from: Slot, to: Slot) => "let mut c{to} = c{from}.clone();";
        /// Takes in another counter.
        fn merge(c: Slot, other: Slot) => "c{c}.merge(&c{other}.clone());";
        /// The value of a counter.
        fn value(c: Slot) -> u64 => "c{c}.value();";
        /// The counts of all nodes.
        fn counts(c: Slot) -> Vec<u64> => { format!("(0..{NODES}).map(|node| c{c}.count(node));") };
        /// Whether two counters are equal.
        fn equal(c: Slot, other: Slot) -> bool => "c{c} == c{other};";

        /// The laws that are found broken over so many cases of numbers up to a bound, in order; whether one came twice.
        fn laws(fusion: Fusion, bound: u16, cases: u32) -> (Vec<Law>, bool) => { format!("broken_laws(/* numbers up to {bound}; a + b is {} */, {cases});", fusion.sum()) };
        /// The same of random counters of the exercise.
        fn laws_of_counters(cases: u32) -> Vec<Law> => "broken_laws(/* counters */, {cases});";

        /// Turns a point on or off.
        fn cfg(name: String, enabled: bool) => "registry.cfg({name:?}, {enabled});";
        /// Has it fire so many times.
        fn times(name: String, times: u32) => "registry.cfg_times({name:?}, {times});";
        /// Whether it is on, if it is known.
        fn enabled(name: String) -> Option<bool> => "registry.get({name:?}).map(|point| point.is_enabled());";
        /// Keeps a handle for later.
        fn hold(name: String, handle: Slot) => "let h{handle} = registry.get({name:?}).clone();";
        /// Whether the point of a handle is on, if there is one.
        fn held(handle: Slot) -> Option<bool> => "h{handle}.map(|point| point.is_enabled());";
        /// Whether it fires, if it is known.
        fn fires(name: String) -> Option<bool> => "registry.get({name:?}).map(|point| point.fires());";
        /// How often a point of a probability (in hundredths) fires out of so many times.
        fn chance(hundredths: i16, draws: u32) -> u32 => "registry.cfg_chance(\"p\", {hundredths} as f64 / 100.0); /* {draws} times: */ registry.get(\"p\").unwrap().fires();";
        /// How often a point that fires so many times fires, if so many threads ask it so often.
        fn shared(times: u32, threads: u8, each: u32) -> u32 => "registry.cfg_times(\"p\", {times}); /* {threads} threads, {each} times each: */ point.fires();";
        /// Whether a point that another thread turned on is on.
        fn across(name: String) -> bool => "thread::spawn(move || registry.cfg({name:?}, true)).join(); point.is_enabled();";
        /// What a function returns that has a fail point of this name, and 7 else.
        fn guarded(name: String) -> Result<u32, String> => "fn guarded(registry: &FailPointRegistry) -> Result<u32, FailPointError> {{ fail_point!(registry, {name:?}); Ok(7) }}";
        /// How often the action of a fail point is done, and what comes behind it.
        fn acted(name: String) -> (u32, u32) => "fail_point!(registry, {name:?}, actions += 1); after += 1;";

        /// A database whose registry knows these points already.
        fn database(points: Vec<(String, bool)>) => "let mut db = DatabaseService::new(/* a registry with {points:?} */);";
        /// A database whose registry has this point fire so many times.
        fn database_failing(name: String, times: u32) => "let mut db = DatabaseService::new(/* a registry whose {name:?} fires {times} times */);";
        /// Writes; the name of the point at which it failed.
        fn write(key: String, value: String) -> Result<(), String> => "db.write({key:?}, {value:?})?;";
        /// Reads.
        fn read(key: String) -> Result<String, String> => "db.read({key:?})?;";
        /// Turns a point of it on.
        fn enable(name: String) => "db.enable_fail({name:?});";
        /// Turns it off.
        fn disable(name: String) => "db.disable_fail({name:?});";
        /// Whether it knows a point, and whether that is on.
        fn knows(name: String) -> Option<bool> => "db.registry().get({name:?}).map(|point| point.is_enabled());";
        /// So many threads write so many keys each; how many keys can be read afterwards.
        fn crowd(threads: u8, each: u32) -> u32 => "/* {threads} threads: */ db.write(key, value)?; /* {each} keys each, then */ db.read(key)?;";

        /// The arguments that start a container.
        fn args(container: Container, network: String) -> Vec<String> => "TestContainerConfig {{ /* {container:?} */ }}.run_args({network:?});";
        /// The cluster of Raft.
        fn raft() -> Cluster => "MultiNodeSetup::three_node_raft();";
        /// The cluster of Kafka.
        fn kafka() -> Cluster => "MultiNodeSetup::kafka_cluster();";
        /// Whether a cluster can work.
        fn validate(cluster: Cluster) -> Result<(), Flaw> => "MultiNodeSetup {{ /* {cluster:?} */ }}.validate()?;";
    }
}
