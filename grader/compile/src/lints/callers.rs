//! Knows which functions of the standard library call a trait's methods without naming the trait.
//!
//! The `impl` of an operator may run wherever its type is used. The `impl` of a conversion runs only
//! below a few functions, so a loop in an unused `impl FromIterator` must cost nothing.

use super::dump::{Item, last_segment};

/// The traits that run only if some code formats a value.
const FORMATTING_TRAITS: [&str; 2] = ["Debug", "Display"];

/// The traits for conversions, each with the functions that can call the trait's methods. The
/// operator `?` calls `from_residual`.
const CONVERSIONS: [(&str, &[&str]); 5] = [
    (
        "Extend",
        &["collect", "extend", "from_iter", "partition", "unzip"],
    ),
    (
        "From",
        &["from", "from_residual", "into", "try_from", "try_into"],
    ),
    ("FromIterator", &["collect", "from_iter"]),
    ("FromStr", &["from_str", "parse"]),
    ("TryFrom", &["try_from", "try_into"]),
];

/// The starts of the paths of items in the standard library.
const STANDARD_CRATES: [&str; 3] = ["alloc[", "core[", "std["];

/// Returns whether the methods of the trait `name` run only below the functions that this module
/// knows.
pub(super) fn are_known(name: &str) -> bool {
    FORMATTING_TRAITS.contains(&name) || CONVERSIONS.iter().any(|(known, _)| *known == name)
}

/// Returns the known traits whose methods the body of `item` can call. `is_own` says whether a path
/// names an item of the submission.
pub(super) fn find_traits(item: &Item<'_>, is_own: impl Fn(&str) -> bool) -> Vec<&'static str> {
    let mut traits = Vec::new();
    if item.formats {
        traits.extend(FORMATTING_TRAITS);
    }

    for path in item.body.iter().filter(|path| !is_own(path)) {
        // A function of any other crate may convert its arguments.
        let is_standard = STANDARD_CRATES.iter().any(|start| path.starts_with(start));
        for (name, callers) in CONVERSIONS {
            if !is_standard || callers.contains(&last_segment(path)) {
                traits.push(name);
            }
        }
    }
    traits
}
