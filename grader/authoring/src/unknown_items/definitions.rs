//! Lists the names that the author of a Rust file has chosen for its items.

use moulinette_course::rust::{cfg::Cfg, items};

/// The name of a function, type, field, variant, module, constant or macro.
pub(super) struct Definition {
    pub(super) name: String,
    /// The byte offset of the name in its file.
    pub(super) offset: usize,
}

/// Returns the definitions in the Rust file `code`, outside the bodies of functions.
pub(super) fn find(code: &str) -> Vec<Definition> {
    let mut definitions = Vec::new();
    let mut add = |name: &str, offset| {
        definitions.push(Definition {
            name: name.to_owned(),
            offset,
        })
    };

    for (item, parent) in items::walk(&items::read(code, Cfg::host())) {
        // A trait has chosen the names in its `impl`, and a macro's arguments may mean anything.
        let is_own = parent.is_none_or(|it| it.is_inherent_impl() || it.has_name());
        if !is_own || !item.has_name() || item.keyword == "crate" {
            continue;
        }

        add(&item.name, item.name_bytes.start);
        let of_variants = item.fields.iter().flat_map(|variant| &variant.fields);
        for field in item.fields.iter().chain(of_variants) {
            if !field.name.starts_with(char::is_numeric) {
                add(&field.name, field.start);
            }
        }
    }
    definitions
}
