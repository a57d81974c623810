//! Fixed scripts for inputs that the random ones lack: similar names, many nodes and large
//! counters.

use ex00_protocol::{Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, generators::related_names, matches_reference};

use crate::judge::{FIRST, SECOND};

/// Compares `script` with the reference for each of the [`name_pairs`].
pub fn check_names(property: &mut PropertyRunner<Script>, script: impl Fn(&str, &str) -> Vec<Step>) -> Verdict {
    property.every(name_pairs(script), matches_reference)
}

/// Returns `script` for pairs of distinct names that are easily confused or ordered inconsistently.
pub fn name_pairs(script: impl Fn(&str, &str) -> Vec<Step>) -> Vec<Vec<Step>> {
    let related = related_names("n1");
    let long = [1, 2].map(|last| format!("{last:é>150}"));
    let mut pairs = vec![
        ("", " "),
        ("a", "B"),
        ("n2", "n10"),
        ("1", "01"),
        ("a:1", "a:2"),
        ("a", "a\0"),
        ("a\n", "a\r\n"),
        ("a", "\u{feff}a"),
        ("é", "e\u{301}"),
        ("🦀", "🦁"),
        ("🦀", "\u{fffd}"),
        ("Aa", "BB"),
        (&long[0], &long[1]),
    ];
    pairs.extend(related[1..].iter().map(|name| ("n1", name.as_str())));
    pairs
        .into_iter()
        .flat_map(|(a, b)| [script(a, b), script(b, a)])
        .collect()
}

/// Returns a script for each pair of clocks over two nodes with counters below 3. Each builds the
/// clocks in slots 0 and 1, then runs `steps`.
pub fn small_pairs(steps: &[Step]) -> Vec<Vec<Step>> {
    let build = |c: Slot, digits: usize| {
        [
            vec![tick(c, "A".into()); digits % 3],
            vec![tick(c, "B".into()); digits / 3],
        ]
        .concat()
    };
    (0..81)
        .map(|pair| [&build(0, pair % 9), &build(1, pair / 9), steps].concat())
        .collect()
}

/// Returns a script that runs `queries` while clocks 0 and 1 are in turn equal, ordered, concurrent
/// and equal again. Both start with `rounds` events of each of `nodes` nodes.
pub fn diverging(nodes: u16, rounds: u32, [a, b]: [&str; 2], queries: &[Step]) -> Vec<Step> {
    let mut script = vec![tick_all(FIRST, nodes, rounds)];
    for step in [
        tick_all(SECOND, nodes, rounds),
        tick(FIRST, a.into()),
        tick(SECOND, b.into()),
        tick(SECOND, a.into()),
        tick(FIRST, b.into()),
    ] {
        script.push(step);
        script.extend_from_slice(queries);
    }
    script
}

/// Compares `queries` about clocks 0 and 1 with the reference, on small, large and similar clocks.
pub fn check_order(property: &mut PropertyRunner<Script>, queries: &[Step]) -> Verdict {
    property.every(order_cases(queries), matches_reference)
}

/// Returns scripts that run `queries` on small, large and similar clocks in slots 0 and 1.
pub fn order_cases(queries: &[Step]) -> Vec<Vec<Step>> {
    let mut scripts = small_pairs(queries);
    scripts.push(diverging(2, 255, ["n0", "n1"], queries));
    scripts.push(diverging(260, 1, ["n99", "z"], queries));
    scripts.push([&[tick_all(FIRST, 70, 1), tick_all(SECOND, 1, 300)], queries].concat());
    scripts.extend(name_pairs(|a, b| diverging(1, 1, [a, b], queries)));
    scripts
}
