//! Shortens the backtraces in a runner's output to the frames of the student's own files.

use moulinette_submission::sources::Sources;

const HEADING: &str = "stack backtrace:";

/// Shortens the backtraces in `output`. Each frame in `sources` or in the public tests becomes one
/// line, and all other frames are dropped.
///
/// The two lines `3: stack::pop` and `at ./src/lib.rs:9:5` become `src/lib.rs:9:5 in stack::pop`.
pub(super) fn shorten(output: &str, sources: &Sources) -> String {
    let mut kept = Vec::new();
    let mut lines = output.lines().peekable();
    while let Some(line) = lines.next() {
        kept.push(line.to_owned());
        if line != HEADING {
            continue;
        }

        // The frames are indented. Each has a line with its function, and perhaps a location.
        let mut function = "";
        while let Some(frame) = lines.next_if(|line| line.starts_with(' ')) {
            match frame.trim_start().strip_prefix("at ") {
                None => function = frame.split_once(": ").map_or(frame, |(_, name)| name),
                Some(location) => kept.extend(own_frame(function, location, sources)),
            }
        }
        lines.next_if(|line| line.starts_with("note: Some details are omitted"));

        // A backtrace without a frame of the student's needs no heading.
        kept.pop_if(|last| last == HEADING);
    }
    kept.join("\n")
}

/// Formats a frame on one line, if its `location` is in `sources` or the public tests.
fn own_frame(function: &str, location: &str, sources: &Sources) -> Option<String> {
    let location = location.trim_start_matches("./");
    let file = location.split(':').next().unwrap_or_default();
    let is_own = file.starts_with("tests/") || sources.find_file(file).is_some();
    if !is_own {
        return None;
    }

    let function = function.trim_start_matches("runner::");
    Some(format!("  {location} in {function}"))
}
