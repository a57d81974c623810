//! The reasons why a path cannot be forbidden: clippy would miss the usual uses of its item.

use moulinette_course::config::lint_tools::DISALLOWING_LINTS;

/// The traits outside `std::ops` whose methods the language calls, and those methods.
const IMPLICIT_METHODS: [(&str, &[&str]); 2] = [
    ("PartialEq", &["eq", "ne"]),
    ("PartialOrd", &["lt", "le", "gt", "ge"]),
];

/// The macros whose calls clippy 1.95 never reports.
const UNREPORTED_MACROS: [&str; 3] = ["column", "file", "line"];

/// The reason why a ban would not do what the statement says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum BanProblem {
    /// The path names nothing that clippy can forbid.
    Unknown,
    /// Clippy finds the name of a trait, but no calls of its methods.
    Trait,
    /// Clippy finds `a.mul(b)`, but not `a * b`.
    Operator,
    /// `clippy.toml` has the path in the list for another kind of item.
    WrongList,
    /// The path names one of the [`UNREPORTED_MACROS`].
    UnreportedMacro,
}

impl BanProblem {
    /// Returns the reason why `path` cannot be forbidden, if there is one.
    ///
    /// Clippy was given `path` in its lists of disallowed methods, types and macros. `warnings` has
    /// one message for each list that refused the path, such as "expected a function, found a
    /// macro". `chosen_list` is the list in which the course has the path, or `None` for all lists.
    pub(super) fn from_warnings(
        path: &str,
        chosen_list: Option<&str>,
        warnings: &[String],
    ) -> Option<Self> {
        let clippy_found = |kind: &str| warnings.iter().any(|text| text.ends_with(kind));
        let has_warning = |start: &str| warnings.iter().any(|text| text.starts_with(start));

        let fits_no_list = warnings.len() == DISALLOWING_LINTS.len();
        if fits_no_list || clippy_found("an associated type") {
            return Some(Self::Unknown);
        }

        let is_in_wrong_list = match chosen_list {
            Some("disallowed_methods") => has_warning("expected a function"),
            Some("disallowed_types") => has_warning("expected a type"),
            Some("disallowed_macros") => has_warning("expected a macro"),
            _ => false,
        };

        // A derive macro that is also accepted as a type has a trait of the same name.
        let is_derivable = clippy_found("a derive macro") && warnings.len() == 1;
        let is_trait = clippy_found("a trait") || is_derivable;
        // In the list of macros, `std::clone::Clone` forbids `#[derive(Clone)]`.
        let forbids_macro = chosen_list == Some("disallowed_macros") && !is_in_wrong_list;
        if is_trait && !forbids_macro {
            return Some(Self::Trait);
        }

        if is_in_wrong_list {
            return Some(Self::WrongList);
        }
        if is_unreported_macro(path) {
            return Some(Self::UnreportedMacro);
        }
        is_operator(path).then_some(Self::Operator)
    }

    /// Returns the problem with `path` in the exercise `id`, and the remedy.
    pub(super) fn describe(self, path: &str, id: &str) -> (String, String) {
        match self {
            Self::Unknown => (
                format!("`{path}` names no function, method, type or macro in {id}"),
                "write its full path, as in `std::vec::Vec::push`, `std::iter::Iterator::sum`, \
                 `std::println` or `slice::sort`"
                    .to_owned(),
            ),
            Self::Trait => (
                format!("`{path}` is a trait, and calls of its methods would not be found"),
                format!("list each method, as `{path}::METHOD`; operators cannot be forbidden"),
            ),
            Self::WrongList => (
                format!("`{path}` is in the list for another kind of item, and would not be found"),
                "put functions into `disallowed-methods`, types into `disallowed-types`, and \
                 macros into `disallowed-macros`"
                    .to_owned(),
            ),
            Self::UnreportedMacro => (
                format!("clippy finds no calls of `{path}`"),
                "remove the path".to_owned(),
            ),
            Self::Operator => (
                format!("Rust calls `{path}` implicitly, and such calls would not be found"),
                "remove it; clippy has lints for some operators, such as `indexing_slicing` and \
                 `arithmetic_side_effects`"
                    .to_owned(),
            ),
        }
    }
}

fn is_unreported_macro(path: &str) -> bool {
    matches!(path.split_once("::"), Some(("std" | "core", name)) if UNREPORTED_MACROS.contains(&name))
}

/// Returns whether `path` is a method of the standard library that code calls without naming it.
fn is_operator(path: &str) -> bool {
    let segments = Vec::from_iter(path.split("::"));
    let ["std" | "core", module, .., owner, method] = segments[..] else {
        return false;
    };

    // The method of an operator has the name of its trait, as in `AddAssign::add_assign`.
    let is_named_after_trait = owner.eq_ignore_ascii_case(&method.replace('_', ""));
    let is_call = ["Fn", "FnMut", "FnOnce"].contains(&owner);
    let mut others = IMPLICIT_METHODS.iter();
    (module == "ops" && (is_named_after_trait || is_call))
        || others.any(|(name, methods)| *name == owner && methods.contains(&method))
}

#[cfg(test)]
mod tests {
    use super::{BanProblem, is_operator};

    #[test]
    fn a_path_must_be_in_the_list_for_its_kind() {
        let (methods, macros) = (Some("disallowed_methods"), Some("disallowed_macros"));

        let warnings = ["function", "type"].map(|kind| format!("expected a {kind}, found a macro"));
        assert_eq!(
            BanProblem::from_warnings("std::println", methods, &warnings),
            Some(BanProblem::WrongList)
        );
        assert_eq!(
            BanProblem::from_warnings("std::println", macros, &warnings),
            None
        );

        let warnings = ["expected a function, found a trait".to_owned()];
        assert_eq!(
            BanProblem::from_warnings("std::clone::Clone", macros, &warnings),
            None
        );
        assert_eq!(
            BanProblem::from_warnings("std::clone::Clone", None, &warnings),
            Some(BanProblem::Trait)
        );
    }

    #[test]
    fn operators_are_told_from_ordinary_methods() {
        for (path, expected) in [
            ("core::ops::BitXorAssign::bitxor_assign", true),
            ("std::ops::Drop::drop", true),
            ("std::cmp::PartialOrd::lt", true),
            ("std::cmp::PartialOrd::partial_cmp", false),
            ("std::ops::Range::contains", false),
            ("std::clone::Clone::clone", false),
            ("lab::ops::Add::add", false),
        ] {
            assert_eq!(is_operator(path), expected, "{path}");
        }
    }
}
