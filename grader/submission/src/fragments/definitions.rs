//! Finds the functions, macros, constants and aliases of a file.

use std::collections::BTreeSet;
use std::ops::Range;

use moulinette_course::rust::items::{self, Item, shorten};

/// The keywords of the items that are definitions.
const KEYWORDS: [&str; 5] = ["const", "fn", "macro_rules", "static", "type"];

/// A function, macro, constant, static or type alias.
#[derive(Debug)]
pub struct Definition {
    /// The name of the item.
    pub name: String,
    /// The name of the type of the `impl` block around the item, or of the trait that declares the
    /// item.
    pub owner: Option<String>,
    /// The trait that declares the item, or that the `impl` block around the item implements.
    trait_name: Option<String>,
    /// The byte range of the item from its keyword on, without attributes and visibility.
    pub bytes: Range<usize>,
    /// Whether the item seems to be part of a build without tests.
    pub is_enabled: bool,
}

impl Definition {
    /// Returns the name of the definition, as `Type::name` if the definition is in an `impl` block
    /// or a trait.
    pub fn path(&self) -> String {
        match &self.owner {
            Some(owner) => format!("{owner}::{}", self.name),
            None => self.name.clone(),
        }
    }

    /// Returns whether `name` names the definition. A name has the form `push`, `Stack::push` or
    /// `Iterator::next`.
    pub fn is_named(&self, name: &str) -> bool {
        match name.split_once("::") {
            Some((owner, name)) => {
                let owners = [self.owner.as_deref(), self.trait_name.as_deref()];
                self.name == name && owners.contains(&Some(owner))
            }
            None => self.name == name,
        }
    }
}

/// Returns the definition that contains the byte at `offset`, if any. `definitions` must be in
/// source order.
pub(super) fn find(definitions: &[Definition], offset: usize) -> Option<&Definition> {
    let index = definitions.partition_point(|definition| definition.bytes.end <= offset);
    let candidate = definitions.get(index)?;
    candidate.bytes.contains(&offset).then_some(candidate)
}

/// Returns the definitions among the `items` of a file. `enabled` has the offset of each token that
/// is part of a build without tests.
pub(super) fn read(items: &[Item], enabled: &BTreeSet<usize>) -> Vec<Definition> {
    let mut definitions = Vec::new();
    let mut block: Option<&Item> = None;
    for (item, _) in items::walk(items) {
        // A macro call may stand between an `impl` and its members.
        block.take_if(|block| block.bytes.end <= item.bytes.start);
        if item.owner_name().is_some() {
            block = Some(item);
        }

        if KEYWORDS.contains(&item.keyword.as_str()) {
            definitions.push(Definition {
                name: shorten(&item.name),
                owner: block.and_then(Item::owner_name).map(str::to_owned),
                trait_name: block.and_then(|block| block.trait_name.clone()),
                bytes: item.keyword_start..item.bytes.end,
                is_enabled: enabled.contains(&item.keyword_start),
            });
        }
    }
    definitions
}
