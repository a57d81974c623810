//! Edits the settings of generated scripts, which are shell variable assignments.

/// The settings file of a course repository.
pub const PATH: &str = ".moulinette/settings.sh";

/// Returns whether `text` gives the variable `name` a value that is not empty.
pub fn is_set(text: &str, name: &str) -> bool {
    text.lines().any(|line| {
        let Some((key, value)) = line.split_once('=') else {
            return false;
        };
        let unquoted = value.trim_matches(['\'', '"', ' ']);
        key == name && !unquoted.is_empty()
    })
}

/// Returns `text` with the variable `name` set to `value`. Other lines are unchanged.
pub fn set(text: &str, name: &str, value: &str) -> String {
    let prefix = format!("{name}=");
    let assignment = format!("{prefix}'{}'", value.replace('\'', r"'\''"));

    // The shell takes the last assignment, so that is the one to replace.
    let mut lines: Vec<&str> = text.lines().collect();
    match lines.iter().rposition(|line| line.starts_with(&prefix)) {
        Some(index) => lines[index] = &assignment,
        None => lines.push(&assignment),
    }
    lines.join("\n") + "\n"
}
