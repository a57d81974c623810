//! Tests of markers' comments in the formats other than HTML.

use super::{Format, Options, Scorecard, render, student};
use moulinette_model::comment::{Comment, Place};

fn commented() -> Scorecard {
    let mut card = student();
    card.exercises[0].comments.push(Comment {
        criterion: None,
        place: Some(Place {
            file: "src/lib.rs".to_owned(),
            line: 3,
            end_line: 3,
        }),
        text: "Use **pop**:\n\n- one\n  - two".to_owned(),
        deducted: None,
        added: None,
    });
    card
}

#[test]
fn comment_keeps_its_lines_in_the_terminal() {
    let card = commented();
    let id = Some(&card.exercises[0].id);
    let explained = |id| crate::explain(&card, id, None, &Options::default()).unwrap();

    for text in [
        render(&card, Format::Terminal),
        explained(id),
        explained(None),
    ] {
        let expected = "/src/lib.rs:3:\n  Use **pop**:\n\n  - one\n    - two\n";
        assert_eq!(text.matches(expected).count(), 1, "{text}");
    }
}

#[test]
fn comment_stays_markdown_on_platforms() {
    for format in [Format::Markdown, Format::Gradescope] {
        let text = render(&commented(), format).replace("\\n", "\n");
        let expected = "/src/lib.rs:3:\n\n> Use **pop**:  \n>   \n> - one  \n>   - two";
        assert!(text.contains(expected), "{text}");
    }
}
