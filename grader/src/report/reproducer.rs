//! Turns a counterexample into the outline of a Rust test.

use crate::model::run_results::CounterexampleStep;
use crate::model::scorecard::CheckScore;

use super::{escape, view};

/// Maximum number of steps in a reproducer.
const MAX_STEPS: usize = 16;

/// Returns the lines of a test outline, if the counterexample is short and consists of calls.
pub fn test(check: &CheckScore) -> Option<Vec<String>> {
    let example = check
        .story
        .as_ref()
        .filter(|example| example.lines.len() <= MAX_STEPS)?;
    // A step with a comment describes a setup that a plain call cannot reproduce.
    if example.lines.iter().any(|line| line.call.contains("// ")) {
        return None;
    }
    let mut lines: Vec<String> = example.lines.iter().map(statement).collect();
    if example.lines.iter().all(|line| line.expected.is_none()) {
        // A violated property has no single expected value to assert.
        lines.push(format!("// violated here: {}", escape::line(&example.violation)));
    }
    // The test function returns `()`, so it cannot use `?`.
    let lines: Vec<String> = lines
        .iter()
        .map(|line| line.replace(")?", ").unwrap()").replace(".await?", ".await.unwrap()"))
        .map(|line| format!("    {line}"))
        .collect();
    let is_async = lines.iter().any(|line| line.contains(".await"));
    let (attribute, function) = if is_async {
        ("#[tokio::test]", "async fn")
    } else {
        ("#[test]", "fn")
    };
    let name = check
        .id
        .name()
        .replace(|c: char| !c.is_ascii_alphanumeric(), "_")
        .to_ascii_lowercase();
    let mut test = vec![attribute.to_owned(), format!("{function} {name}() {{")];
    let missing = undeclared(&example.lines);
    if !missing.is_empty() {
        test.push(format!("    // create {} first", missing.join(", ")));
    }
    if lines.iter().any(|line| line.contains("/* ")) {
        test.push("    // replace each /* .. */ with a value".to_owned());
    }
    test.extend(lines);
    test.push("}".to_owned());
    Some(test)
}

/// Returns the variables that the steps use without declaring them.
fn undeclared(lines: &[CounterexampleStep]) -> Vec<&str> {
    let (mut undeclared, mut declared) = (Vec::new(), Vec::new());
    for line in lines {
        let call = line.call.trim_start();
        let (new, rest) = match call.strip_prefix("let ") {
            Some(rest) => rest.split_once('=').unwrap_or((rest, "")),
            None => ("", call),
        };
        // Method receivers and borrowed arguments.
        let users = rest.split('&').enumerate();
        let users = users.filter_map(|(at, part)| name(part.trim_start(), at == 0));
        for user in users.chain(cloned(rest)) {
            if !declared.contains(&user) && !undeclared.contains(&user) {
                undeclared.push(user);
            }
        }
        declared.extend(new.split(|c: char| !is_identifier_char(c)));
    }
    undeclared
}

/// Returns the variable at the start of `text`. A receiver must be followed by a method call.
fn name(text: &str, is_receiver: bool) -> Option<&str> {
    let end = text.find(|c| !is_identifier_char(c)).unwrap_or(text.len());
    let (name, rest) = text.split_at(end);
    let ends = if is_receiver {
        rest.starts_with('.')
    } else {
        rest.starts_with(['.', ',', ')'])
    };
    (name.starts_with(|c: char| c.is_ascii_lowercase()) && ends).then_some(name)
}

/// Returns the variables that are cloned in `text`.
fn cloned(text: &str) -> impl Iterator<Item = &str> {
    let before = text.match_indices(".clone()").map(|(at, _)| &text[..at]);
    let names = before.filter_map(|before| before.rsplit(|c| !is_identifier_char(c)).next());
    names.filter(|name| name.starts_with(|c: char| c.is_ascii_lowercase()))
}

fn is_identifier_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// Formats a step as an assertion if the expected value is a primitive, or else as a statement with
/// a comment.
fn statement(line: &CounterexampleStep) -> String {
    let call = escape::line(&line.call);
    let Some(expected) = &line.expected else {
        return terminate(call);
    };
    let expected = escape::line(expected);
    let value = expected == "true"
        || expected == "false"
        || !expected.is_empty() && expected.bytes().all(|b| b.is_ascii_digit());
    let expression = !call.ends_with(';') && !call.ends_with('}') && !call.contains("//");
    match (expression, value) {
        (true, true) => format!("assert_eq!({call}, {expected});"),
        (true, false) => format!(
            "dbg!({call}); // expected {}",
            view::value_or_unit(&escape::truncate(&expected, view::MAX_INLINE_CHARS))
        ),
        (false, _) => format!("{} // expected {}", terminate(call), view::value_or_unit(&expected)),
    }
}

fn terminate(call: String) -> String {
    if call.ends_with([';', '}']) || call.contains("//") {
        call
    } else {
        call + ";"
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(call: &str) -> CounterexampleStep {
        CounterexampleStep {
            call: call.to_owned(),
            actual: String::new(),
            expected: None,
        }
    }

    #[test]
    fn finds_undeclared_variables() {
        let lines = [
            "c4.merge(&c100, &\"P4\".into());",
            "let mut c101 = c4.clone();",
            "let seen = Clock::new(&c7).get(&format!(\"n\"));",
            "c101.compare(&seen)",
            "let shared = Group::new([c4.clone(), c9.clone()]);",
        ];
        assert_eq!(undeclared(&lines.map(line)), ["c4", "c100", "c7", "c9"]);
    }
}
