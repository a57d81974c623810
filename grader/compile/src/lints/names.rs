//! The lints and groups that the installed clippy has.

use std::collections::{BTreeMap, BTreeSet};

use moulinette_course::config::lint_tools::clippy_name;
use moulinette_model::lint::Lint;
use moulinette_submission::student_manifest::StudentManifest;

/// Maps the name of each group of clippy to the group's lints, and the name of each lint to itself.
/// Names lack the prefix `clippy::`.
#[derive(Debug, Default)]
pub(super) struct Names(BTreeMap<String, Vec<String>>);

impl Names {
    /// Reads the output of `clippy-driver -Whelp`. Each of its rows has a lint and its level, or a
    /// group and its lints.
    pub(super) fn parse(help: &str) -> Self {
        let mut names = BTreeMap::new();
        for line in help.lines() {
            let Some((name, rest)) = line.trim_start().split_once(' ') else {
                continue;
            };
            if !name.starts_with("clippy::") {
                continue;
            }

            let rest = rest.trim_start();
            let is_group = rest.starts_with("clippy::");
            let members = if is_group { rest } else { name };
            let lints = members.split(", ").map(clippy_name).collect();
            names.insert(clippy_name(name), lints);
        }
        Self(names)
    }

    /// Returns the lints of the group `name`, or the single lint `name`. The result is empty if
    /// clippy does not know the name.
    pub(super) fn expand(&self, name: &str) -> &[String] {
        self.0.get(&clippy_name(name)).map_or(&[], Vec::as_slice)
    }

    /// Returns the names of clippy's lints that the exercise's `lint` selects: its `clippy` list
    /// without its `except` list, with groups expanded.
    pub(super) fn selected_by(&self, lint: &Lint) -> BTreeSet<String> {
        let listed = self.expand_all(lint.clippy.iter().map(String::as_str));
        &listed - &self.expand_all(lint.except.iter().map(String::as_str))
    }

    /// Returns the lints of all `names`, each of which is a lint or a group.
    pub(super) fn expand_all<'n>(&self, names: impl Iterator<Item = &'n str>) -> BTreeSet<String> {
        names.flat_map(|name| self.expand(name)).cloned().collect()
    }

    /// Returns the lints that the table `[lints.clippy]` of `manifest` sets to `allow`.
    pub(super) fn allowed_by(&self, manifest: &StudentManifest) -> BTreeSet<String> {
        let mut allowed = BTreeSet::new();
        for (name, is_allowed) in manifest.clippy_lints() {
            for lint in self.expand(name) {
                if is_allowed {
                    allowed.insert(lint.clone());
                } else {
                    allowed.remove(lint);
                }
            }
        }
        allowed
    }

    /// Returns the names of all lints and groups.
    pub(super) fn all(&self) -> impl Iterator<Item = &String> {
        self.0.keys()
    }
}
