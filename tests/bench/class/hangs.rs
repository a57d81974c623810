//! Makes a submission hang, by inserting one statement into a central function of a reference.

/// An exercise, a source file, and the function that receives the fault.
pub const SITES: [(&str, &str, &str); 3] = [
    ("ex00", "src/clock.rs", "pub fn tick("),
    ("ex02", "src/election.rs", "pub fn on_election_timeout("),
    ("ex09", "src/registry.rs", "pub async fn put("),
];

/// A fault's name and its code.
const FAULTS: [(&str, &str); 3] = [
    (
        "deadlock",
        "let m = std::sync::Mutex::new(0); let _a = m.lock(); let _b = m.lock();",
    ),
    (
        "lost-wake-up",
        "tokio::sync::Notify::new().notified().await;",
    ),
    ("loop", "while std::hint::black_box(true) {}"),
];

/// Returns the faults that compile in `function`.
pub fn faults(function: &str) -> impl Iterator<Item = (&'static str, &'static str)> + Clone {
    let is_async = function.contains("async");
    FAULTS
        .into_iter()
        .filter(move |fault| is_async || !fault.1.contains(".await"))
}

/// Returns `source` with `code` at the start of the body of `function`, if it has that function.
pub fn insert(source: &str, function: &str, code: &str) -> Option<String> {
    let start = source.find(function)?;
    let (head, tail) = source.split_at(start + source[start..].find('{')? + 1);
    Some([head, code, tail].concat())
}
