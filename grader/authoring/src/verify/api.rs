//! Finds public items of a reference that no check uses, which a submission could omit unnoticed.
//!
//! Types are exempt: using a field or a method already requires the type.

use std::collections::BTreeSet;

use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::items::{self, Item};
use moulinette_course::rust::tokens::words;

/// Returns the names of the reference's public items that occur in none of the `users`. `reference`
/// holds the texts of the reference's files, and `users` the texts of the files that should use its
/// API.
pub(super) fn unused(reference: &[String], users: &[String]) -> BTreeSet<String> {
    let mut public = BTreeSet::new();
    for source in reference {
        for item in &items::read(source, Cfg::host()) {
            public.extend(public_names(item).into_iter().cloned());
        }
    }

    let mut used = BTreeSet::new();
    for source in users {
        used.extend(words(source).map(str::to_owned));
    }
    public.difference(&used).cloned().collect()
}

/// Returns the names of the public functions, methods, fields and variants that `item` declares.
/// The names of types are left out, because using a field or a method already requires the type.
fn public_names(item: &Item) -> Vec<&String> {
    if item.is_inherent_impl() {
        return item.children.iter().flat_map(public_names).collect();
    }

    let named_fields = item
        .fields
        .iter()
        .filter(|it| !it.name.starts_with(char::is_numeric));
    let methods = item.children.iter().filter(|it| it.keyword == "fn");
    match item.keyword.as_str() {
        _ if item.visibility != "pub" => Vec::new(),
        "fn" => vec![&item.name],
        "struct" => named_fields
            .filter(|it| it.is_public)
            .map(|it| &it.name)
            .collect(),
        "enum" => named_fields.map(|it| &it.name).collect(),
        "trait" => methods.map(|it| &it.name).collect(),
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unused_public_names_are_reported() {
        let reference = "pub struct Clock { pub at: u64, own: u64 } impl Clock { pub fn tick(&mut self) {} fn hidden(&self) {} } pub enum Order { Before }";
        let checks = ["Clock::tick(); Order::Before".to_owned()];
        assert_eq!(
            unused(&[reference.to_owned()], &checks),
            BTreeSet::from(["at".to_owned()])
        );
    }
}
