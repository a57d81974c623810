//! Rules for the pages of the manual.

use std::fs;

use crate::support::repository;

/// Returns the parts of a Markdown page that a translation must keep: the kind of each paragraph,
/// the rows of tables and the items of lists, and each command without its comment.
fn outline(path: &str) -> Vec<String> {
    let page = fs::read_to_string(repository().join(path)).expect("the page exists");
    let mut parts = Vec::new();

    for (index, section) in page.split("```").enumerate() {
        let is_code = index % 2 == 1;
        if !is_code {
            parts.extend(section.trim().split("\n\n").map(describe_paragraph));
        } else if let Some(commands) = section.strip_prefix("sh\n") {
            parts.extend(commands.lines().map(describe_command));
        }
    }
    parts
}

fn describe_paragraph(paragraph: &str) -> String {
    let level = paragraph.chars().take_while(|it| *it == '#').count();
    let rows = paragraph.lines().filter(|it| it.starts_with(['|', '-']));
    let code_spans = paragraph.matches('`').count() / 2;
    format!(
        "level {level}, {} rows, {code_spans} code spans",
        rows.count()
    )
}

/// Returns the program, the subcommand and the options of a command. Other words may be translated.
fn describe_command(line: &str) -> String {
    let command = line.split(" #").next().unwrap_or_default();
    let words = command.split_whitespace().enumerate();
    let kept = words.filter(|(index, word)| *index < 2 || word.starts_with('-'));
    Vec::from_iter(kept.map(|(_, word)| word)).join(" ")
}

#[test]
fn the_french_student_guide_follows_the_english_one() {
    let english = outline("docs/students.md");
    let french = outline("docs/students.fr.md");

    for (index, (original, translation)) in english.iter().zip(&french).enumerate() {
        assert_eq!(original, translation, "after {:?}", &english[..index]);
    }
    assert_eq!(english.len(), french.len());
}
