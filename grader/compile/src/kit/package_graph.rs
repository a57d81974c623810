//! Follows the dependencies between Cargo packages in the output of `cargo metadata`.

use std::collections::BTreeSet;

use cargo_metadata::{Metadata, NodeDep, PackageId};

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
