//! A story as a test that a student can begin with: the calls, assertions where an answer is plain, and what has to be made first.

use crate::model::run_results::StoryLine;
use crate::model::scorecard::CheckScore;

use super::{escape, view};

/// Longer stories are not repeated as a test.
const LONGEST: usize = 16;

/// A story as a test to begin with, if it is short and consists of calls.
pub fn test(check: &CheckScore) -> Option<Vec<String>> {
    let story = check.story.as_ref().filter(|story| story.lines.len() <= LONGEST)?;
    // A step with a remark is a scene that no plain call makes.
    if story.lines.iter().any(|line| line.call.contains("// ")) {
        return None;
    }
    let mut lines: Vec<String> = story.lines.iter().map(statement).collect();
    if story.lines.iter().all(|line| line.expected.is_none()) {
        // A law was broken: there is no single answer to compare with.
        lines.push(format!("// wrong here: {}", escape::line(&story.violation)));
    }
    // The function that a test is returns nothing.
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
    let made = unmade(&story.lines);
    if !made.is_empty() {
        test.push(format!("    // first make {}", made.join(", ")));
    }
    if lines.iter().any(|line| line.contains("/* ")) {
        test.push("    // fill in what /* .. */ describes".to_owned());
    }
    test.extend(lines);
    test.push("}".to_owned());
    Some(test)
}

/// The values that steps use and none of them makes.
fn unmade(lines: &[StoryLine]) -> Vec<&str> {
    let (mut unmade, mut made) = (Vec::new(), Vec::new());
    for line in lines {
        let call = line.call.trim_start();
        let (new, rest) = match call.strip_prefix("let ") {
            Some(rest) => rest.split_once('=').unwrap_or((rest, "")),
            None => ("", call),
        };
        // Who is asked, and who is lent.
        let users = rest.split('&').enumerate();
        let users = users.filter_map(|(at, part)| name(part.trim_start(), at == 0));
        for user in users.chain(cloned(rest)) {
            if !made.contains(&user) && !unmade.contains(&user) {
                unmade.push(user);
            }
        }
        made.extend(new.split(|c: char| !is_part(c)));
    }
    unmade
}

/// The name of a value at the start of a text; one that is `asked` has a method called.
fn name(text: &str, asked: bool) -> Option<&str> {
    let end = text.find(|c| !is_part(c)).unwrap_or(text.len());
    let (name, rest) = text.split_at(end);
    let ends = if asked {
        rest.starts_with('.')
    } else {
        rest.starts_with(['.', ',', ')'])
    };
    (name.starts_with(|c: char| c.is_ascii_lowercase()) && ends).then_some(name)
}

/// The names of values that are cloned in a text, wherever.
fn cloned(text: &str) -> impl Iterator<Item = &str> {
    let before = text.match_indices(".clone()").map(|(at, _)| &text[..at]);
    let names = before.filter_map(|before| before.rsplit(|c| !is_part(c)).next());
    names.filter(|name| name.starts_with(|c: char| c.is_ascii_lowercase()))
}

fn is_part(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// A step as a statement: with an assertion where it needs no type of the exercise, else with a remark.
fn statement(line: &StoryLine) -> String {
    let call = escape::line(&line.call);
    let Some(expected) = &line.expected else {
        return ended(call);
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
            view::named(&escape::short(&expected, view::LONG))
        ),
        (false, _) => format!("{} // expected {}", ended(call), view::named(&expected)),
    }
}

fn ended(call: String) -> String {
    if call.ends_with([';', '}']) || call.contains("//") {
        call
    } else {
        call + ";"
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(call: &str) -> StoryLine {
        StoryLine {
            call: call.to_owned(),
            actual: String::new(),
            expected: None,
        }
    }

    #[test]
    fn what_no_step_makes_is_made_first() {
        let lines = [
            "c4.merge(&c100, &\"P4\".into());",
            "let mut c101 = c4.clone();",
            "let seen = Clock::new(&c7).get(&format!(\"n\"));",
            "c101.compare(&seen)",
            "let shared = Group::new([c4.clone(), c9.clone()]);",
        ];
        assert_eq!(unmade(&lines.map(line)), ["c4", "c100", "c7", "c9"]);
    }
}
