//! Shortens the backtraces in a runner's output to the frames of the student's own files.

use moulinette_submission::sources::Sources;

/// Rewrites each frame in `sources` or the public tests on one line, and drops all other frames.
pub(super) fn shorten(output: &str, sources: &Sources) -> String {
    let (mut kept, mut lines) = (Vec::new(), output.lines().peekable());
    while let Some(line) = lines.next() {
        kept.push(line.to_owned());
        if line != "stack backtrace:" {
            continue;
        }
        let mut function = "";
        while let Some(frame) = lines.next_if(|line| line.starts_with(' ')) {
            let Some(location) = frame.trim_start().strip_prefix("at ") else {
                function = frame.split_once(": ").map_or(frame, |(_, name)| name);
                continue;
            };
            let location = location.trim_start_matches("./");
            let file = location.split(':').next().unwrap_or_default();
            if file.starts_with("tests/") || sources.files.contains_key(file) {
                kept.push(format!(
                    "  {location} in {}",
                    function.trim_start_matches("runner::")
                ));
            }
        }
        lines.next_if(|line| line.starts_with("note: Some details are omitted"));
        kept.pop_if(|last| last == line);
    }
    kept.join("\n")
}
