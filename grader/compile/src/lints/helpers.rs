//! Finds the code that a lint with the setting `functions` applies to: those functions, and their
//! *helpers*. A helper is code that the student has added, and that the functions can use.
//!
//! Without the helpers, a student could get around the lint by moving a call into a new function.

use std::collections::{BTreeMap, BTreeSet};

use super::code::Code;
use super::dump::{Item, Kind, last_segment};
use super::graph::{Graph, Limits, parent};
use moulinette_model::lint::Lint;
use moulinette_submission::fragments::Definition;

/// Returns the items of `graph` that `lint` applies to.
pub(super) fn find(lint: &Lint, graph: &Graph<'_>, code: &Code<'_>) -> Vec<usize> {
    let of_starter = items_of_starter(graph, code);
    let mut named = BTreeSet::new();
    for name in &lint.functions {
        named.extend(find_named(name, graph, code, &of_starter));
    }

    let is_exempt = |index: usize| {
        let is_given = of_starter.contains(&index) && !lint.include_starter;
        !named.contains(&index) && (is_given || drops_starter_type(&graph.items[index], code))
    };
    let limits = Limits {
        skips_body: &is_exempt,
        needs_callers: true,
    };
    let mut covered = graph.reach(Vec::from_iter(named.iter().copied()), &limits);

    covered.retain(|index| {
        let has_code = matches!(graph.items[*index].kind, Kind::Code | Kind::Alias);
        has_code && !is_exempt(*index)
    });
    covered.into_iter().collect()
}

/// Returns the items that a caller may get by `name`, an element of the setting `functions`.
/// `of_starter` are the items that the starter has too.
fn find_named(
    name: &str,
    graph: &Graph<'_>,
    code: &Code<'_>,
    of_starter: &BTreeSet<usize>,
) -> Vec<usize> {
    let (owner, function) = name.split_once("::").unwrap_or(("", name));
    let owners = graph.types_named(owner);

    // For each `impl`, whether its header names the owner, and whether it names another type.
    let mut headers = BTreeMap::new();
    for item in graph.items.iter().filter(|item| item.kind == Kind::Impl) {
        let paths = || item.signature.iter().map(String::as_str);
        let has_owner = paths().any(|path| owners.contains(path) || last_segment(path) == owner);
        let mut types = paths().flat_map(|path| graph.find(path));
        let has_type = types.any(|index| graph.items[*index].kind == Kind::Type);
        headers.insert(item.path.as_str(), (has_owner, has_type));
    }
    let header_of = |item: &Item<'_>| headers.get(parent(&item.path)).copied();

    // With `Deref`, the methods of any other type may stand in for those of the owner.
    let may_forward = graph.items.iter().any(|item| {
        let is_deref = item.implements.is_some() && item.name == "deref";
        is_deref && header_of(item).is_some_and(|(has_owner, _)| has_owner)
    });

    let mut found = Vec::new();
    for (index, item) in graph.items.iter().enumerate() {
        if item.name != function {
            continue;
        }

        // The item is the function itself, according to the compiler or to the source text.
        let (has_owner, has_type) = header_of(item).unwrap_or_default();
        let is_written_so = definition_of(item, code).is_some_and(|it| it.is_named(name));
        let is_function = owner.is_empty() || has_owner || is_written_so;

        // A call of the function may also select a method that the student has put elsewhere: into
        // a trait, into an `impl` for all types, or behind `Deref`.
        let is_method = header_of(item).is_some() || is_in_trait(item, graph);
        let fits_owner = may_forward || !has_type;
        let may_stand_in = is_method && fits_owner && !of_starter.contains(&index);

        if is_function || may_stand_in {
            found.push(index);
        }
    }

    // An import gives the name to the item that it imports.
    let mut imported = Vec::new();
    for item in found.iter().map(|index| &graph.items[*index]) {
        if item.kind == Kind::Import {
            imported.extend(item.signature.iter().flat_map(|path| graph.find(path)));
        }
    }
    [found, imported].concat()
}

fn is_in_trait(item: &Item<'_>, graph: &Graph<'_>) -> bool {
    let mut parents = graph.find(parent(&item.path)).iter();
    parents.any(|index| graph.items[*index].kind == Kind::Trait)
}

/// Returns the items that the starter has too. If the submission has more items of one name than
/// the starter, none of them counts, since any of them may be the student's.
fn items_of_starter(graph: &Graph<'_>, code: &Code<'_>) -> BTreeSet<usize> {
    // Several builds have the same item, so the items of a name are grouped by their place.
    let mut by_name: BTreeMap<String, BTreeMap<_, Vec<usize>>> = BTreeMap::new();
    for (index, item) in graph.items.iter().enumerate() {
        if let Some(definition) = definition_of(item, code)
            && let Some(place) = &item.place
        {
            let by_place = by_name.entry(definition.path()).or_default();
            let key = (place.path, definition.bytes.start);
            by_place.entry(key).or_default().push(index);
        }
    }

    by_name.retain(|name, by_place| by_place.len() <= code.starter.count_definitions(name));
    let groups = by_name.into_values().flat_map(BTreeMap::into_values);
    groups.flatten().collect()
}

/// Returns whether `item` is the method `drop` of a type that the starter has. In a linked list
/// that method often needs a loop, which would otherwise count against every other method.
fn drops_starter_type(item: &Item<'_>, code: &Code<'_>) -> bool {
    let trait_item = item.implements.as_deref().unwrap_or_default();
    let owner = definition_of(item, code).and_then(|it| it.owner.as_deref());
    trait_item.ends_with("]::ops::drop::Drop::drop")
        && owner.is_some_and(|name| code.starter.has_type(name))
}

/// Returns the definition in the submitted text that `item` was compiled from. There is none if a
/// macro has put the item together, or if the item is inside a function.
fn definition_of<'c>(item: &Item<'_>, code: &'c Code<'_>) -> Option<&'c Definition> {
    let place = item.place.as_ref()?;
    let outline = &code.files.get(place.path)?.outline;
    let definition = outline.definition_at(&place.bytes)?;

    let is_same = definition.name == item.name && definition.bytes.end == place.bytes.end;
    is_same.then_some(definition)
}
