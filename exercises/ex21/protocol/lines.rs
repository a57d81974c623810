//! Renders steps as the lines of code that a report shows.

use crate::{Conflictable, LeaderCall, Mode, QuorumCall, Quorums, Resolver, Round, Start, Step, Timing, variable};

/// Returns the line that explains the variables, unless `script` has none.
pub fn setup(script: &[Step]) -> Vec<String> {
    if let [Step::accepts_quorums { .. }] = script {
        return Vec::new();
    }
    vec!["// The node n1, the key k1 and the value v1 are each the string `1`.".to_owned()]
}

/// Renders the creation of a single-leader cluster.
pub fn single_leader(mode: Mode) -> String {
    let mode = match mode {
        Mode::SemiSynchronous(min_acks) => format!("SemiSynchronous {{ min_acks: {min_acks} }}"),
        Mode::Synchronous | Mode::Asynchronous => format!("{mode:?}"),
    };
    format!("let cluster = SingleLeaderCluster::new({mode});")
}

/// Renders a write to the leader, with its circumstances.
pub fn put(key: u8, value: u16, timing: Timing) -> String {
    let call = format!("cluster.write(k{key}, v{value}).await");
    match timing {
        Timing::Normal | Timing::SlowFollowers { mask: 0, .. } => call,
        Timing::TasksStartLate => format!("{call} /* any tasks that it spawns start late */"),
        Timing::OverlapsWrite(ms) => format!("{call} /* {ms} ms after a write of another key starts */"),
        Timing::RepeatsWrite(ms) => {
            format!("{call} /* just after an equal write starts, with `data` locked for {ms} ms on all followers */")
        }
        Timing::SlowFollowers { mask, ms } => {
            let bits = (0..u8::BITS).filter(|&bit| mask & (1_u8 << bit) != 0);
            let ranks = Vec::from_iter(bits.map(|bit| format!("#{}", bit + 1))).join(", ");
            format!("{call} /* `data` locked for {ms} ms on follower {ranks} */")
        }
        Timing::SlowLastFollowers { count, ms } => {
            format!("{call} /* `data` locked for {ms} ms on the last {count} of the followers */")
        }
    }
}

/// Renders `count` writes under `keys` keys.
pub fn write_many(count: u16, keys: u16, is_slow: bool) -> String {
    let calls = format!("for i in 0..{count} {{ cluster.write(format!(\"busy{{}}\", i % {keys}), i).await; }}");
    if is_slow {
        return format!("{calls} /* `data` locked on follower #1 */");
    }
    calls
}

/// Renders a call of a race on a single-leader cluster.
pub fn leader_call(call: LeaderCall) -> String {
    match call {
        LeaderCall::Write(value) => format!("cluster.write(k0, v{value})"),
        LeaderCall::Elect => "_ = cluster.elect_leader()".to_owned(),
    }
}

/// Renders the creation of a leaderless cluster and of its nodes.
pub fn leaderless(Quorums { n, r, w }: Quorums, start: &Start) -> String {
    let last = n.saturating_sub(1);
    let mut line = format!("let cluster = LeaderlessCluster::new({n}, {r}, {w});");
    if !start.unavailable.is_empty() {
        let nodes = Vec::from_iter(start.unavailable.iter().map(|node| format!("n{node}")));
        line += &format!(" /* `available: false`: {} */", nodes.join(", "));
    }
    if start.has_skewed_clocks {
        line += " /* greater versions have earlier timestamps */";
    }
    format!("{line} // `add_node`: n0 to n{last}")
}

/// Renders a call on a leaderless cluster.
pub fn quorum_call(call: QuorumCall) -> String {
    match call {
        QuorumCall::Write(key, value) => format!("cluster.write(k{key}, v{value})"),
        QuorumCall::Read(key) => format!("cluster.read(k{key})"),
        QuorumCall::SetAvailable(node, available) => format!("cluster.set_available(n{node}, {available})"),
        QuorumCall::AntiEntropy => "cluster.anti_entropy()".to_owned(),
    }
}

fn multi_leader(resolver: Resolver) -> &'static str {
    match resolver {
        Resolver::LastWrite => "let cluster = MultiLeaderCluster::new(LastWriteWins);",
        Resolver::Sum => "let cluster = MultiLeaderCluster::new(Merge(sum /* v1 + v2 = v3 */));",
        Resolver::Join => "let cluster = MultiLeaderCluster::new(Merge(|a, b| format!(\"{a}+{b}\")));",
    }
}

fn conflictable(written: &Conflictable) -> String {
    let (value, origin) = (variable('v', &written.value), variable('n', &written.origin));
    let (version, (seconds, nanos)) = (written.version, written.timestamp);
    let timestamp = format!("{seconds} s + {nanos} ns");
    format!("ConflictableValue {{ value: {value}, version: {version}, timestamp: {timestamp}, origin: {origin} }}")
}

/// Renders the resolution of a conflict by a new cluster.
pub fn resolve(resolver: Resolver, left: &Conflictable, right: &Conflictable) -> String {
    let create = multi_leader(resolver);
    let [left, right] = [left, right].map(conflictable);
    format!("{create} let a = {left}; let b = {right}; cluster.resolve_conflict(&a, &b)")
}

/// Renders the creation of a cluster with three leaders, followed by `calls`.
pub fn with_three_leaders(resolver: Resolver, calls: &str) -> String {
    let create = multi_leader(resolver);
    format!("{create} for id in [n0, n1, n2] {{ cluster.add_leader(LeaderNode {{ id, .. }}).await }}; {calls}")
}

/// Renders the writes and the replication of each round.
pub fn replicate(resolver: Resolver, rounds: &[Round]) -> String {
    let mut calls = String::new();
    for round in rounds {
        for (leader, key, value) in round {
            calls += &format!("cluster.write(n{leader}, k{key}, v{value}).await; ");
        }
        calls += "cluster.replicate().await; ";
    }

    calls += "// k0 on the leaders (before, after) each `replicate`";
    with_three_leaders(resolver, &calls)
}
