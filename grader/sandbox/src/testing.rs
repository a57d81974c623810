//! Support for tests that need a feature which not every host has.

use std::env;

/// The variable that lists, separated by spaces, the features that the host is expected to lack.
const EXPECTED: &str = "MOULINETTE_TESTS_LACKING";

/// Records that a test, or a part of it, is skipped because the host lacks `feature`.
///
/// # Panics
///
/// Panics if `MOULINETTE_TESTS_LACKING` is set and does not list the feature. CI sets it, so that
/// no test passes there by doing nothing.
#[track_caller]
pub fn skip(feature: &str) {
    assert_expected(feature, env::var(EXPECTED).ok().as_deref());
    eprintln!("skipped: this host lacks `{feature}`");
}

/// Returns whether the host lacks `feature`, and calls [`skip`] if so.
#[must_use]
#[track_caller]
pub fn lacks(feature: &str, is_present: bool) -> bool {
    if !is_present {
        skip(feature);
    }
    !is_present
}

#[track_caller]
fn assert_expected(feature: &str, expected: Option<&str>) {
    assert!(
        expected.is_none_or(|expected| expected.split_whitespace().any(|name| name == feature)),
        "this test needs `{feature}`, which the host lacks; if that is expected, add it to {EXPECTED}"
    );
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_skip_passes_if_it_is_listed_or_there_is_no_list() {
        assert_expected("cgroup", Some("user cgroup"));
        assert_expected("cgroup", None);
    }

    #[test]
    #[should_panic = "needs `user`"]
    fn an_unlisted_skip_fails() {
        assert_expected("user", Some("user-namespaces cgroup"));
    }
}
