//! Follows a path through imports, re-exports and globs to the module that defines its item.

use std::collections::BTreeSet;

use super::mentions::{GLOB, Mention};
use super::tree::{Binding, Meaning, ModulePath, Tree, child};

/// One meaning of a path. A path has several if, say, a module and a function share a name.
#[derive(Clone)]
struct Target {
    /// The module that the path names, or that defines the item that the path names.
    module: ModulePath,
    /// Whether the path names the module itself.
    is_module: bool,
    /// The modules whose imports were followed on the way.
    importers: Vec<ModulePath>,
}

impl Target {
    fn module(module: ModulePath) -> Self {
        Self {
            module,
            is_module: true,
            importers: Vec::new(),
        }
    }
}

/// Returns the modules that `mention`, a path in the module `user`, depends on: the module that
/// defines the item, and each module that re-exports the item on the way. The result is empty for
/// an item of another crate.
pub fn used_modules(tree: &Tree, user: &ModulePath, mention: &Mention) -> BTreeSet<ModulePath> {
    let mut resolver = Resolver {
        tree,
        open_lookups: Vec::new(),
    };

    let mut modules = BTreeSet::new();
    for target in resolver.resolve(user, &mention.path) {
        // Outside `use`, a name that equals a module's name is a variable or a field.
        if target.is_module && !mention.is_import {
            continue;
        }
        modules.insert(target.module);
        modules.extend(target.importers);
    }
    modules
}

struct Resolver<'a> {
    tree: &'a Tree,
    /// The lookups in progress, as module and name. Globs can import each other in a circle.
    open_lookups: Vec<(ModulePath, String)>,
}

impl Resolver<'_> {
    /// Returns the meanings of `path` in the module `user`.
    fn resolve(&mut self, user: &ModulePath, path: &[String]) -> Vec<Target> {
        let mut targets = vec![Target::module(user.clone())];

        for segment in path {
            // If no module is left, the rest of the path names a variant or an associated item.
            let Some(scope) = targets.iter().find(|target| target.is_module).cloned() else {
                break;
            };

            targets = match segment.as_str() {
                "crate" => vec![Target::module(Vec::new())],
                "self" => vec![Target::module(scope.module)],
                "super" => {
                    let mut parent = scope.module;
                    parent.pop();
                    vec![Target::module(parent)]
                }
                name => self.look_up(&scope.module, name, user),
            };
            for target in &mut targets {
                target.importers.extend(scope.importers.clone());
            }
        }
        targets
    }

    /// Returns the meanings of `name` in the module `scope` that the module `user` may see.
    fn look_up(&mut self, scope: &ModulePath, name: &str, user: &ModulePath) -> Vec<Target> {
        let lookup = (scope.clone(), name.to_owned());
        let sees_private_names = user.starts_with(scope);
        let bindings = &self.tree.modules[scope].bindings;
        let visible = bindings
            .iter()
            .filter(|binding| sees_private_names || !binding.is_private);
        let named: Vec<&Binding> = visible.clone().filter(|it| it.name == name).collect();

        // Definitions need no further lookup. In `mod a; use a::a;`, the import needs the module.
        let mut targets = Vec::new();
        for binding in &named {
            match &binding.meaning {
                Meaning::Submodule => targets.push(Target::module(child(scope, name))),
                Meaning::Item(module) => targets.push(Target {
                    is_module: false,
                    ..Target::module(module.clone())
                }),
                Meaning::Import(_) => {}
            }
        }
        if self.open_lookups.contains(&lookup) {
            return targets;
        }

        self.open_lookups.push(lookup);
        let mut imported = Vec::new();
        for binding in &named {
            if let Meaning::Import(path) = &binding.meaning {
                imported.extend(self.resolve(scope, path));
            }
        }

        // An explicit name hides the names from globs.
        if named.is_empty() {
            for glob in visible.filter(|binding| binding.name == GLOB) {
                imported.extend(self.look_up_in_glob(scope, glob, name));
            }
        }
        self.open_lookups.pop();

        for mut target in imported {
            target.importers.push(scope.clone());
            targets.push(target);
        }
        targets
    }

    /// Returns the meanings of `name` that a glob import brings into the module `scope`.
    fn look_up_in_glob(&mut self, scope: &ModulePath, glob: &Binding, name: &str) -> Vec<Target> {
        let Meaning::Import(path) = &glob.meaning else {
            return Vec::new();
        };

        // The glob's own path is resolved without the globs of `scope`, which keeps this fast.
        let lookup = (scope.clone(), GLOB.to_owned());
        if self.open_lookups.contains(&lookup) {
            return Vec::new();
        }
        self.open_lookups.push(lookup);
        let sources = self.resolve(scope, path);
        self.open_lookups.pop();

        match sources.iter().find(|source| source.is_module) {
            Some(source) => self.look_up(&source.module, name, scope),
            None => Vec::new(),
        }
    }
}
