//! Edits the settings of generated scripts, which are shell variable assignments.

/// The settings file of a course repository.
pub const PATH: &str = ".moulinette/settings.sh";

/// Returns the last value that `text` gives the variable `name`, without the quotes around it.
/// Returns `None` if that value is empty.
pub fn get<'t>(text: &'t str, name: &str) -> Option<&'t str> {
    let prefix = format!("{name}=");
    let value = text.lines().rev().find_map(|it| it.strip_prefix(&prefix))?;
    let unquoted = value.trim_matches(['\'', '"', ' ']);
    (!unquoted.is_empty()).then_some(unquoted)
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
