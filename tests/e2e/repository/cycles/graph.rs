//! The dependencies between sibling modules, and the cycles that they form.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use super::resolve::used_modules;
use super::tree::{ModulePath, Tree};

/// The number of uses that a report lists for each dependency.
const LISTED_USES: usize = 6;

/// A module and a sibling that it uses.
type Edge = (ModulePath, ModulePath);

/// For each item that causes a dependency, the first place that uses it, as `file:line: path`.
type Uses = BTreeMap<String, String>;

/// Sibling modules that all depend on each other: a strongly connected component of the graph.
pub struct Cycle {
    /// The modules, such as `a::b`, in alphabetical order.
    pub modules: Vec<String>,
    edges: Vec<(Edge, Uses)>,
}

/// Returns the cycles of a crate.
pub fn cycles(tree: &Tree) -> Vec<Cycle> {
    let graph = dependencies(tree);
    let reachable: BTreeMap<_, _> = tree
        .modules
        .keys()
        .map(|module| (module, reachable_from(&graph, module)))
        .collect();

    let mut components = BTreeSet::new();
    for (module, successors) in &reachable {
        let mut component = successors.clone();
        component.retain(|successor| reachable[successor].contains(module));
        if !component.is_empty() {
            components.insert(component);
        }
    }

    let mut cycles = Vec::new();
    for component in components {
        let mut edges = Vec::from_iter(graph.clone());
        edges.retain(|((user, used), _)| component.contains(user) && component.contains(used));
        cycles.push(Cycle {
            modules: component.iter().map(|path| path.join("::")).collect(),
            edges,
        });
    }
    cycles
}

fn dependencies(tree: &Tree) -> BTreeMap<Edge, Uses> {
    let mut graph = BTreeMap::<Edge, Uses>::new();

    for (user, module) in &tree.modules {
        for mention in &module.mentions {
            for used in used_modules(tree, user, mention) {
                let Some(edge) = edge_between_siblings(user, &used) else {
                    continue;
                };

                let item = mention.path.last().cloned().unwrap_or_default();
                let file = module.file.display();
                let place = format!("{file}:{}: {}", mention.line, mention.path.join("::"));
                graph.entry(edge).or_default().entry(item).or_insert(place);
            }
        }
    }
    graph
}

/// Returns the two siblings that contain `user` and `used`, or `None` if one module contains the
/// other.
fn edge_between_siblings(user: &ModulePath, used: &ModulePath) -> Option<Edge> {
    let first_difference = user.iter().zip(used).position(|(a, b)| a != b)?;
    Some((
        user[..=first_difference].to_vec(),
        used[..=first_difference].to_vec(),
    ))
}

/// Returns the modules that `start` depends on, directly or not.
fn reachable_from<'a>(
    graph: &'a BTreeMap<Edge, Uses>,
    start: &'a ModulePath,
) -> BTreeSet<&'a ModulePath> {
    let mut reached = BTreeSet::new();
    let mut pending = vec![start];

    while let Some(module) = pending.pop() {
        for (user, used) in graph.keys() {
            if user == module && reached.insert(used) {
                pending.push(used);
            }
        }
    }
    reached
}

impl fmt::Display for Cycle {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(out, "cycle between {}", self.modules.join(", "))?;

        for ((user, used), uses) in &self.edges {
            writeln!(out, "  {} uses {}", user.join("::"), used.join("::"))?;
            for place in uses.values().take(LISTED_USES) {
                writeln!(out, "    {place}")?;
            }
            if uses.len() > LISTED_USES {
                writeln!(out, "    and {} more", uses.len() - LISTED_USES)?;
            }
        }
        Ok(())
    }
}
