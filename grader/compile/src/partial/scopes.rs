//! Finds the uses of a removed name that the compiler might accept with another meaning.
//!
//! ```text
//! use demo::{LIMIT, drop};
//! #[test] fn drops() { drop(1); }
//! #[test] fn limits() { match 1 { LIMIT => {} _ => panic!() } }
//! ```
//!
//! Without the import, `drop` means the prelude's function, and `LIMIT` is a variable that matches
//! everything. Both tests would pass without testing the submission, so they must be disabled
//! although they compile.
//!
//! This is an approximation of name resolution, which knows the items and imports of each module
//! and follows glob imports. A use that cannot have another meaning is left to the compiler.

use std::collections::{BTreeMap, BTreeSet};

use super::identifiers::{Identifier, Usage, is_capitalized};
use super::parts::{Kind, Outline};
use super::{Loss, Module};

/// The functions of the standard prelude.
const PRELUDE: [&str; 5] = ["align_of", "align_of_val", "drop", "size_of", "size_of_val"];

/// The [`Removed::name`] of a glob import.
pub(super) const GLOB: &str = "*";

/// A name that was removed from a test program.
#[derive(Debug, Clone)]
pub(super) struct Removed {
    /// The identifier, or [`GLOB`].
    pub(super) name: String,
    /// The module that had the name. `None` for a macro, whose scope is textual.
    pub(super) module: Option<Module>,
    /// The compiler error for which the name was removed.
    pub(super) loss: Loss,
}

/// The names that the modules of a test program declare and import.
#[derive(Debug, Default)]
pub(super) struct Scopes {
    /// The modules that currently declare or import something.
    modules: BTreeMap<Module, Scope>,
    /// The names that were ever called as functions or used as path prefixes. An import of such a
    /// name is assumed not to be a macro.
    not_macros: BTreeSet<String>,
    /// The first segment of the path of every import that was seen so far, such as `std`.
    import_roots: BTreeSet<String>,
}

/// The names that one module of a test program declares and imports.
#[derive(Debug, Default)]
struct Scope {
    /// The names that the module declares, or imports by name.
    names: BTreeSet<String>,
    /// The paths of the module's glob imports, without `::*`.
    globs: Vec<String>,
}

/// The result of looking up a removed name from one module of a test program.
#[derive(Debug, Clone, Copy, Default)]
struct Lookup {
    /// Whether the removed item was in scope before its removal.
    was_visible: bool,
    /// Whether the module may also see another item that has the same name as the removed item.
    has_other: bool,
}

impl Scopes {
    /// Replaces the known modules with the modules in `outlines`. The facts about how names were
    /// used accumulate over all updates.
    pub(super) fn update<'o>(&mut self, outlines: impl IntoIterator<Item = &'o Outline>) {
        self.modules.clear();
        for outline in outlines {
            self.add_items(outline);
            self.add_imports(outline);

            for identifier in outline.identifiers.all() {
                let is_no_macro = matches!(identifier.usage, Usage::Call | Usage::Prefix);
                if identifier.starts_path && is_no_macro {
                    self.not_macros.insert(identifier.text.clone());
                }
            }
        }
    }

    fn add_items(&mut self, outline: &Outline) {
        for part in &outline.parts {
            if part.parent.is_some() {
                continue;
            }
            let scope = self.modules.entry(part.module.clone()).or_default();
            if part.kind != Kind::Macro {
                scope.names.insert(part.name.clone());
            }
        }
    }

    fn add_imports(&mut self, outline: &Outline) {
        for import in &outline.imports {
            let scope = self.modules.entry(import.module.clone()).or_default();
            for leaf in &import.imports {
                if let Some(path) = leaf.path.strip_suffix("::*") {
                    scope.globs.push(path.trim_start_matches("::").to_owned());
                }
                scope.names.insert(leaf.name.clone());
                self.import_roots.insert(leaf.root().to_owned());
            }
        }
    }

    /// Returns whether `identifier`, in the module `from` of a test program, may still compile but
    /// mean something else now that the `removed` name is gone. Such a test could pass without
    /// testing the submission, and must be disabled. For example, without `use demo::drop`,
    /// `drop(x)` calls the prelude's function.
    ///
    /// `is_variable` tells whether the item around the identifier declares a variable of that name.
    pub(crate) fn may_change(
        &self,
        removed: &Removed,
        identifier: &Identifier,
        from: &Module,
        is_variable: impl Fn() -> bool,
    ) -> bool {
        let name = identifier.text.as_str();
        let Some(removed_from) = &removed.module else {
            // Only a macro is recorded without a module, since any module may have called it.
            return name == removed.name && identifier.usage == Usage::Macro;
        };

        // A glob import was removed, such as `use Color::*`. A pattern such as `Red` may now be a
        // variable that matches everything.
        if removed.name == GLOB {
            return self.may_be_pattern_from_glob(identifier, from, removed_from);
        }
        if name != removed.name {
            return false;
        }

        // Find out whether the removed item was visible here, and whether another item of that name
        // may be visible.
        let lookup = self.lookup(from, name, removed_from);
        if !lookup.was_visible {
            return false;
        }

        // A capitalized name may now be a variable in a pattern, or name an item of the prelude.
        if is_capitalized(name) {
            return true;
        }

        // A call or a value still compiles only if another item of that name is in scope.
        let has_other = lookup.has_other || PRELUDE.contains(&name);
        match identifier.usage {
            Usage::Call => has_other,
            Usage::Value => has_other && !is_variable(),
            // `name!` may now call another macro. But if the tests also have `name()` or `name::x`,
            // the removed item is assumed to be that function or module, and not the macro.
            Usage::Macro => !self.not_macros.contains(name),
            // `name::x` may now lead to another item. But if an import starts with `name`, it is
            // assumed to be a crate, which the removal does not affect.
            Usage::Prefix => !self.import_roots.contains(name),
            // A lowercase name in a pattern declares a new variable, with or without the removal.
            Usage::Pattern => false,
        }
    }

    /// Returns whether `identifier`, in the module `from`, may be a pattern that changes its
    /// meaning because a glob import was removed from the module `removed_from`. For example,
    /// without `use Color::*`, the pattern `Red` becomes a variable and matches everything.
    fn may_be_pattern_from_glob(
        &self,
        identifier: &Identifier,
        from: &Module,
        removed_from: &Module,
    ) -> bool {
        let name = identifier.text.as_str();
        let is_constant_pattern =
            identifier.usage == Usage::Pattern && is_capitalized(name) && name != "None";
        is_constant_pattern
            && !self.has_name(from, name)
            && self.lookup(from, name, removed_from).was_visible
    }

    /// Returns whether `module` declares `name`, or imports it by name.
    fn has_name(&self, module: &Module, name: &str) -> bool {
        self.modules
            .get(module)
            .is_some_and(|scope| scope.names.contains(name))
    }

    /// Looks for `name` in the module `start` of a test program, and in the modules that `start`
    /// reaches through glob imports. Partial compilation has removed an item of that name from the
    /// module `removed_from`.
    ///
    /// The result tells whether the removed item was visible in `start`, and whether another item
    /// of that name may be visible there. If both are true, a use of the name may silently change
    /// its meaning.
    fn lookup(&self, start: &Module, name: &str, removed_from: &Module) -> Lookup {
        let mut lookup = Lookup::default();
        let mut visited = BTreeSet::new();
        let mut pending = vec![start.clone()];

        while let Some(module) = pending.pop() {
            if self.has_name(&module, name) {
                // This name shadows whatever the module's globs import.
                lookup.has_other = true;
                continue;
            }
            if !visited.insert(module.clone()) {
                continue;
            }

            lookup.was_visible |= module == *removed_from;

            // A test file that is pulled in by `include!` is part of one of the submission's
            // modules, which may define any name. Two included files may be part of the same
            // module. So an item that was removed from any included file counts as visible here.
            if is_included(&module) {
                lookup.has_other = true;
                lookup.was_visible |= is_included(removed_from);
            }

            let Some(scope) = self.modules.get(&module) else {
                continue;
            };
            for glob in &scope.globs {
                match self.resolve(&module, glob, removed_from) {
                    Some(target) => pending.push(target),
                    // A glob from outside the program, such as `std::cmp::*`, may import anything.
                    None => lookup.has_other = true,
                }
            }
        }
        lookup
    }

    /// Returns the module of the test program that the Rust `path` names. The path is tried
    /// relative to the module `from`, and then relative to the crate's root.
    ///
    /// `removed_from` is the module from which a name was removed. It counts as a module even if it
    /// has no items left.
    fn resolve(&self, from: &Module, path: &str, removed_from: &Module) -> Option<Module> {
        for start in [from.clone(), Module::new()] {
            let Some(module) = join(start, path) else {
                continue;
            };
            if self.modules.contains_key(&module) || module == *removed_from || is_included(&module)
            {
                return Some(module);
            }
        }
        None
    }
}

/// Returns the module that `path` leads to from `module`: `a::c` for `super::c` from `a::b`.
/// Returns `None` if the path leaves the crate.
fn join(mut module: Module, path: &str) -> Option<Module> {
    for segment in path.split("::") {
        match segment {
            "crate" => module.clear(),
            "self" => {}
            "super" => {
                module.pop()?;
            }
            _ => module.push(segment.trim_start_matches("r#").to_owned()),
        }
    }
    Some(module)
}

/// Returns whether `module` stands for the top level of a file that is pulled in by `include!`. The
/// real module of such a file is unknown, so the module is named after the file.
fn is_included(module: &Module) -> bool {
    matches!(&module[..], [file] if file.ends_with(".rs"))
}
