//! The compiler flags that do not depend on the crate.

/// Flags of every compiler call. Later flags override them. As under `cargo test`, the code is not
/// optimised, and has overflow checks and debug assertions.
pub(super) const COMMON: &[&str] = &[
    "-Cdebug-assertions=on",
    "-Coverflow-checks=on",
    "-Cdebuginfo=0",
    "-Cembed-bitcode=no",
    "-Cstrip=debuginfo",
    "--error-format=json",
    "--diagnostic-width=110",
];

/// For code that budgets measure. A debug assertion may take longer than the operation it checks.
pub(super) const MEASURED: &str = "-Cdebug-assertions=off";

/// For the library of an exercise with `optimised = true`.
pub(super) const OPTIMISED: &str = "-Copt-level=1";

/// For a library with `async fn`. Without it, rustc generates each such function, and all generic
/// code that it calls, again in every program that polls it.
pub(super) const EAGER_CODEGEN: &str = "-Clink-dead-code";

/// For the crates of a submission.
pub(super) const MISSING_DOCS: &str = "--force-warn=missing_docs";

/// For backtraces with line numbers.
pub(super) const DEBUG_INFO: &[&str] = &["-Cdebuginfo=1", "-Cstrip=none"];

/// Returns a digest of the flags, for the names of stored programs.
pub fn digest() -> String {
    let flags = [COMMON, &[MEASURED, OPTIMISED]].concat().join(" ");
    blake3::hash(flags.as_bytes()).to_hex()[..8].to_owned()
}
