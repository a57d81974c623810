//! Finds the uses of a removed name that the compiler might accept with another meaning.
//!
//! Without `use demo::drop`, a call of `drop` means the prelude's. Without a constant, its name in
//! a pattern matches everything. Such code must be disabled although it compiles.

use std::collections::{BTreeMap, BTreeSet};

use super::Loss;
use super::names::{Module, Name, Usage, is_distinctive};
use super::outline::{Kind, Outline};

/// The functions of the standard prelude.
const PRELUDE: [&str; 5] = ["align_of", "align_of_val", "drop", "size_of", "size_of_val"];

/// A name that was removed from a test program.
#[derive(Debug, Clone)]
pub(super) struct Removed {
    /// The identifier, or `*` for a glob import.
    pub name: String,
    /// The module that had it. `None` for a macro whose scope is textual.
    pub module: Option<Module>,
    /// The reason.
    pub loss: Loss,
}

/// The names that the modules of a test program declare and import.
#[derive(Debug, Default)]
pub(super) struct Scopes {
    modules: BTreeMap<Module, Scope>,
    /// The names that were ever called or qualified. An import of one is taken not to be a macro.
    not_macros: BTreeSet<String>,
    /// The first segments of all imports, such as crates.
    roots: BTreeSet<String>,
}

#[derive(Debug, Default)]
struct Scope {
    names: BTreeSet<String>,
    /// The paths of its glob imports, without `::*`.
    globs: Vec<String>,
}

/// The result of looking for a removed name from one module.
#[derive(Debug, Clone, Copy, Default)]
struct Lookup {
    /// Whether the name was in scope.
    was_visible: bool,
    /// Whether another item of that name may be in scope.
    has_other: bool,
}

/// Returns whether `module` stands for the top level of a file whose module is unknown.
fn is_included(module: &Module) -> bool {
    matches!(&module[..], [file] if file.ends_with(".rs"))
}

impl Scopes {
    /// Reads the current declarations of all files.
    pub fn update<'o>(&mut self, outlines: impl Iterator<Item = &'o Outline>) {
        self.modules.clear();
        for outline in outlines {
            for part in outline.parts.iter().filter(|part| part.parent.is_none()) {
                let scope = self.modules.entry(part.module.clone()).or_default();
                scope
                    .names
                    .extend((part.kind != Kind::Macro).then(|| part.name.clone()));
            }
            for import in &outline.imports {
                let scope = self.modules.entry(import.module.clone()).or_default();
                for leaf in import.leaves() {
                    scope
                        .globs
                        .extend(leaf.path.strip_suffix("::*").map(str::to_owned));
                    scope.names.insert(leaf.name.clone());
                    self.roots
                        .extend(leaf.path.split("::").next().map(str::to_owned));
                }
            }
            let is_used = |name: &&Name| {
                name.starts_path && matches!(name.usage, Usage::Call | Usage::Prefix)
            };
            let used = outline.names.all().filter(is_used);
            self.not_macros.extend(used.map(|name| name.text.clone()));
        }
    }

    /// Follows the glob imports of `from`, in search of `name`, which `owner` has lost.
    fn lookup(&self, from: &Module, name: &str, owner: &Module) -> Lookup {
        let (mut found, mut seen, mut next) =
            (Lookup::default(), BTreeSet::new(), vec![from.clone()]);
        while let Some(module) = next.pop() {
            let scope = self.modules.get(&module);
            if scope.is_some_and(|scope| scope.names.contains(name)) {
                found.has_other = true;
            } else if seen.insert(module.clone()) {
                // An included file shares its scope with the submission, and perhaps with others.
                found.has_other |= is_included(&module);
                found.was_visible |=
                    module == *owner || (is_included(&module) && is_included(owner));
                for glob in scope.iter().flat_map(|scope| &scope.globs) {
                    let target = self.resolve(&module, glob, owner);
                    found.has_other |= target.is_none();
                    next.extend(target);
                }
            }
        }
        found
    }

    /// Returns the module of the program that `path` names in `from`. `owner` may be empty by now.
    fn resolve(&self, from: &Module, path: &str, owner: &Module) -> Option<Module> {
        let walk = |mut module: Module| {
            for segment in path.split("::") {
                match segment {
                    "crate" => module.clear(),
                    "super" => drop(module.pop()?),
                    "self" => {}
                    _ => module.push(segment.to_owned()),
                }
            }
            (self.modules.contains_key(&module) || module == *owner || is_included(&module))
                .then_some(module)
        };
        walk(from.clone()).or_else(|| walk(Module::new()))
    }

    /// Returns whether `found`, in the module `from`, may compile without the `removed` name that
    /// it stood for. `is_variable` tells whether the surrounding item binds the name itself.
    pub fn may_change(
        &self,
        removed: &Removed,
        found: &Name,
        from: &Module,
        is_variable: impl Fn() -> bool,
    ) -> bool {
        let name = found.text.as_str();
        let Some(owner) = &removed.module else {
            return name == removed.name && found.usage == Usage::Macro;
        };
        if removed.name == "*" {
            let is_named = |module| {
                self.modules
                    .get(module)
                    .is_some_and(|scope| scope.names.contains(name))
            };
            return found.usage == Usage::Pattern
                && is_distinctive(name)
                && name != "None"
                && !is_named(from)
                && self.lookup(from, name, owner).was_visible;
        }
        if name != removed.name {
            return false;
        }
        let lookup = self.lookup(from, name, owner);
        let has_other = lookup.has_other || PRELUDE.contains(&name);
        lookup.was_visible
            && match found.usage {
                _ if is_distinctive(name) => true,
                Usage::Call => has_other,
                Usage::Value => has_other && !is_variable(),
                Usage::Macro => !self.not_macros.contains(name),
                Usage::Prefix => !self.roots.contains(name),
                Usage::Pattern => false,
            }
    }
}
