//! The compiler flags that do not depend on the crate.

/// The flags of every compiler call, which later flags can override. As under `cargo test`, the
/// code is not optimised, and has overflow checks and debug assertions.
pub(super) const COMMON: &[&str] = &[
    "-Cdebug-assertions=on",
    "-Coverflow-checks=on",
    "-Cdebuginfo=0",
    "-Cembed-bitcode=no",
    "-Cstrip=debuginfo",
    "--error-format=json",
    "--diagnostic-width=110",
];

/// The flag for code that budgets measure. The flag turns off debug assertions, which may take
/// longer than the operation that they check.
pub(super) const MEASURED: &str = "-Cdebug-assertions=off";

/// The flag for the crates of an exercise with `optimised = true`.
pub(super) const OPTIMISED: &str = "-Copt-level=1";

/// The flags that replace [`OPTIMISED`] in an exercise with cases. They are those of a contest's
/// judge, and of `cargo build --release`.
pub(super) const RELEASE: &[&str] = &[
    "-Copt-level=3",
    "-Cdebug-assertions=off",
    "-Coverflow-checks=off",
];

/// The flag for a library with `async fn`. Without this flag, rustc generates each such function,
/// and all generic code that the function calls, again in every program that polls the function's
/// future.
pub(super) const EAGER_CODEGEN: &str = "-Clink-dead-code";

/// The flag that reports missing documentation in the crates of a submission.
pub(super) const MISSING_DOCS: &str = "--force-warn=missing_docs";

/// The flags that give backtraces line numbers.
pub(super) const DEBUG_INFO: &[&str] = &["-Cdebuginfo=1", "-Cstrip=none"];

/// Returns a short digest of the compiler flags, which is part of the file names of the reference's
/// stored programs.
pub(crate) fn digest() -> String {
    let flags = [COMMON, RELEASE, &[MEASURED, OPTIMISED]].concat().join(" ");
    blake3::hash(flags.as_bytes()).to_hex()[..8].to_owned()
}
