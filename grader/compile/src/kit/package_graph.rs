//! Follows the dependencies between Cargo packages in the output of `cargo metadata`.

use std::collections::BTreeSet;

use cargo_metadata::{DependencyKind, Metadata, NodeDep, PackageId};

/// Returns the direct dependencies of the Cargo package `id`.
pub(super) fn dependencies<'m>(metadata: &'m Metadata, id: &PackageId) -> &'m [NodeDep] {
    let mut nodes = metadata.resolve.iter().flat_map(|resolve| &resolve.nodes);
    nodes
        .find(|node| node.id == *id)
        .map_or(&[], |node| &node.deps)
}

/// Returns the Cargo packages in `pending` and their transitive dependencies.
pub(super) fn with_dependencies<'m>(
    metadata: &'m Metadata,
    mut pending: Vec<&'m PackageId>,
) -> BTreeSet<&'m PackageId> {
    let mut reached = BTreeSet::new();
    while let Some(package) = pending.pop() {
        if reached.insert(package) {
            let direct = dependencies(metadata, package);
            pending.extend(direct.iter().map(|dependency| &dependency.pkg));
        }
    }
    reached
}

/// Returns the direct dependencies of one `kind` of the Cargo package `id`.
pub(super) fn dependencies_of_kind(
    metadata: &Metadata,
    id: &PackageId,
    kind: DependencyKind,
) -> Vec<NodeDep> {
    let mut direct = dependencies(metadata, id).to_vec();
    direct.retain(|it| it.dep_kinds.iter().any(|info| info.kind == kind));
    direct
}

/// Returns those of the `candidates` that `is_root` accepts or that cannot be built without such a
/// package. Each package comes after its dependencies.
pub(super) fn with_dependents<'m>(
    metadata: &Metadata,
    candidates: &BTreeSet<&'m PackageId>,
    is_root: impl Fn(&PackageId) -> bool,
) -> Vec<&'m PackageId> {
    let mut found = Vec::from_iter(candidates.iter().copied().filter(|id| is_root(id)));

    // A package moves to the end whenever one of its dependencies is visited.
    let mut visited = 0;
    while let Some(&current) = found.get(visited) {
        visited += 1;
        let is_needed = |it: &NodeDep| {
            it.pkg == *current
                && it
                    .dep_kinds
                    .iter()
                    .any(|info| info.kind != DependencyKind::Development)
        };
        found.extend(
            candidates
                .iter()
                .filter(|id| dependencies(metadata, id).iter().any(is_needed)),
        );
    }

    let mut ordered = Vec::new();
    for id in found {
        ordered.retain(|other| *other != id);
        ordered.push(id);
    }
    ordered
}
