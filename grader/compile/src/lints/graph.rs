//! Finds the items that some items can use, directly or not.
//!
//! The compiler reports each use of a function, a type or a constant. It does not tell which `impl`
//! a call of a trait's method selects. So a call of a method of the student's own trait reaches
//! that method in every `impl`. The `impl` of another crate's trait is reached together with one of
//! its types, since operators and the standard library call such methods without naming them. For
//! some traits, one of their [`callers`] must be reached too.

use std::collections::{BTreeMap, BTreeSet};

use super::callers;
use super::dump::{Item, Kind, ancestors, last_segment};

/// The items of all builds, each identified by its index.
#[derive(Default)]
pub(super) struct Graph<'a> {
    pub(super) items: Vec<Item<'a>>,
    /// The index of the build that has each item.
    pub(super) builds: Vec<usize>,
    /// The items with each path. Several builds may have the same path.
    by_path: BTreeMap<String, Vec<usize>>,
    /// For the path of an item of a trait, the items that implement it.
    implementations: BTreeMap<String, Vec<usize>>,
    /// For the path of an `impl`, the items in it that belong to a trait.
    members: BTreeMap<String, Vec<usize>>,
    /// For the path of a type or a trait, the `impl` blocks and the aliases that name it.
    named_by: BTreeMap<String, Vec<usize>>,
}

/// The places at which a search stops.
pub(super) struct Limits<'f> {
    /// Says whether the body of the item with this index is left out.
    pub(super) skips_body: &'f dyn Fn(usize) -> bool,
    /// Whether the `impl` of a trait with known [`callers`] is left out until a caller is reached.
    pub(super) needs_callers: bool,
}

/// The state of one search.
struct Search<'g, 'a> {
    graph: &'g Graph<'a>,
    limits: &'g Limits<'g>,
    reached: BTreeSet<usize>,
    pending: Vec<usize>,
    /// The types, and the aliases of types, whose `impl` blocks have been visited.
    visited_types: BTreeSet<&'g str>,
    /// The names of the traits for which a caller has been reached.
    called_traits: BTreeSet<&'g str>,
    /// For the name of any other trait, the methods that are reached as soon as a caller is.
    waiting: BTreeMap<&'g str, Vec<usize>>,
}

impl<'a> Graph<'a> {
    /// Adds the `items` of the build with the index `build`.
    pub(super) fn add(&mut self, build: usize, items: Vec<Item<'a>>) {
        for item in items {
            let index = self.items.len();
            let link = |map: &mut BTreeMap<String, Vec<usize>>, path: &str| {
                map.entry(path.to_owned()).or_default().push(index);
            };

            link(&mut self.by_path, &item.path);
            if let Some(trait_item) = &item.implements {
                link(&mut self.implementations, trait_item);
                link(&mut self.members, parent(&item.path));
            }
            if matches!(item.kind, Kind::Impl | Kind::Alias) {
                for path in &item.signature {
                    link(&mut self.named_by, path);
                }
            }

            self.items.push(item);
            self.builds.push(build);
        }
    }

    /// Returns the items with this `path`. For a part of an item, such as a variant of an enum,
    /// returns that item. The result is empty for the items of other crates.
    pub(super) fn find(&self, path: &str) -> &[usize] {
        let found = ancestors(path).find_map(|path| self.by_path.get(path));
        found.map_or(&[], Vec::as_slice)
    }

    /// Returns `roots`, and the items that they can use within `limits`.
    pub(super) fn reach(&self, roots: Vec<usize>, limits: &Limits<'_>) -> BTreeSet<usize> {
        let mut search = Search {
            graph: self,
            limits,
            reached: BTreeSet::new(),
            pending: roots,
            visited_types: BTreeSet::new(),
            called_traits: BTreeSet::new(),
            waiting: BTreeMap::new(),
        };

        while let Some(index) = search.pending.pop() {
            if search.reached.insert(index) {
                search.visit(index);
            }
        }
        search.reached
    }

    /// Returns the paths of the types and traits that `name` may stand for: the items of that name,
    /// and the items behind the aliases and imports of that name. The result also has all aliases
    /// of these items.
    pub(super) fn types_named(&self, name: &str) -> BTreeSet<&str> {
        let mut pending = Vec::from_iter(self.items.iter().filter(|item| item.name == name));
        let mut paths = BTreeSet::new();
        while let Some(item) = pending.pop() {
            let is_link = matches!(item.kind, Kind::Alias | Kind::Import);
            let is_type = matches!(item.kind, Kind::Type | Kind::Trait);
            if !(is_link || is_type) || !paths.insert(item.path.as_str()) {
                continue;
            }

            let users = lookup(&self.named_by, &item.path).iter();
            pending.extend(users.map(|index| &self.items[*index]));
            if is_link {
                let targets = item.signature.iter().flat_map(|path| self.find(path));
                pending.extend(targets.map(|index| &self.items[*index]));
            }
        }
        paths
    }
}

impl<'g> Search<'g, '_> {
    /// Queues the items that the item `index` uses.
    fn visit(&mut self, index: usize) {
        let graph = self.graph;
        let item = &graph.items[index];

        // A method has the types of its `impl`.
        self.pending.extend(graph.find(parent(&item.path)));
        self.pending
            .extend(lookup(&graph.implementations, &item.path));
        for path in &item.signature {
            self.pending.extend(graph.find(path));
        }
        if matches!(item.kind, Kind::Type | Kind::Trait) {
            self.visit_impls(&item.path);
        }

        if (self.limits.skips_body)(index) {
            return;
        }

        for path in &item.body {
            self.pending.extend(graph.find(path));
        }
        for name in callers::find_traits(item, |path| !graph.find(path).is_empty()) {
            self.called_traits.insert(name);
            self.pending
                .extend(self.waiting.remove(name).unwrap_or_default());
        }
    }

    /// Queues the members of the `impl` blocks that name the type or trait `path`, or an alias of
    /// it.
    fn visit_impls(&mut self, path: &'g str) {
        let graph = self.graph;

        // The list grows by each alias and `impl` block that names one of its elements.
        let mut paths = vec![path];
        while let Some(path) = paths.pop() {
            if !self.visited_types.insert(path) {
                continue;
            }

            for index in lookup(&graph.named_by, path) {
                let user = &graph.items[*index];
                paths.push(&user.path);
                // An associated type is named by the item of its trait.
                paths.extend(user.implements.as_deref());
            }
            for member in lookup(&graph.members, path) {
                self.queue_member(*member);
            }
        }
    }

    /// Queues a member of an `impl` of a trait, if it can be used without its name.
    fn queue_member(&mut self, index: usize) {
        let graph = self.graph;
        let member = &graph.items[index];
        let trait_item = member.implements.as_deref().unwrap_or_default();
        let is_own_trait = !graph.find(trait_item).is_empty();

        let trait_name = last_segment(parent(trait_item));
        let needs_caller = self.limits.needs_callers && callers::are_known(trait_name);

        if member.kind == Kind::Alias {
            self.pending.push(index);
        } else if is_own_trait {
            // The compiler reports each call of such a method.
        } else if needs_caller && !self.called_traits.contains(trait_name) {
            self.waiting.entry(trait_name).or_default().push(index);
        } else {
            self.pending.push(index);
        }
    }
}

/// Returns the path of the module, `impl` or other item around the item `path`.
pub(super) fn parent(path: &str) -> &str {
    ancestors(path).nth(1).unwrap_or_default()
}

fn lookup<'m>(map: &'m BTreeMap<String, Vec<usize>>, path: &str) -> &'m [usize] {
    map.get(path).map_or(&[], Vec::as_slice)
}
