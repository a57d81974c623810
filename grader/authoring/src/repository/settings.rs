//! Edits the settings of generated scripts, which are shell variable assignments.

/// The settings file of a course repository.
pub const PATH: &str = ".moulinette/settings.sh";

/// Returns whether `text` gives the variable `name` a value that is not empty.
pub fn is_set(text: &str, name: &str) -> bool {
    let mut assignments = text.lines().filter_map(|line| line.split_once('='));
    assignments.any(|(key, value)| key == name && !value.trim_matches(['\'', '"', ' ']).is_empty())
}

/// Returns `text` with the variable `name` set to `value`. Other lines are unchanged.
pub fn set(text: &str, name: &str, value: &str) -> String {
    let prefix = format!("{name}=");
    let assignment = format!("{prefix}'{}'", value.replace('\'', r"'\''"));
    let mut lines: Vec<&str> = text.lines().collect();
    match lines.iter().rposition(|line| line.starts_with(&prefix)) {
        Some(index) => lines[index] = &assignment,
        None => lines.push(&assignment),
    }
    lines.join("\n") + "\n"
}
