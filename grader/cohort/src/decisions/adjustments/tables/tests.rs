//! Tests that an edit changes one table of `adjustments.toml`, and loses no comment.

use proptest::prelude::*;

use super::*;

const FILE: &str = "\
# Week 1

# Agreed by mail
[[extension]]
student = 'ada'  # the exchange student
days = 2 # for now
reason = 'Example'

[[adjustment]]
# Ask the assistant
student = 'bob'
points = -1.5
reason = 'Example'
# The end
";

fn change(text: &str, old: Option<&Decision>, new: Option<&Decision>) -> String {
    let (old, new) = (old.cloned(), new.cloned());
    edit(text, &Edit { old, new }).unwrap()
}

fn comments(text: &str) -> Vec<&str> {
    let mut comments = Vec::from_iter(text.lines().filter_map(|it| Some(it.split_once("# ")?.1)));
    comments.sort_unstable();
    comments
}

#[test]
fn a_changed_value_keeps_its_place_and_its_comment() {
    let old = &list(FILE)[0];
    let new = Decision {
        days: Some(3),
        ..old.clone()
    };

    let changed = change(FILE, Some(old), Some(&new));
    assert_eq!(
        changed.replace('"', "'"),
        FILE.replace("days = 2", "days = 3")
    );
    assert_eq!(change(&changed, Some(old), Some(&new)), changed);
    assert_eq!(change(FILE, None, Some(&new)), changed);
}

#[test]
fn a_table_that_has_changed_meanwhile_is_not_overwritten() {
    let old = list(FILE).pop();
    let new = old.clone().map(|old| Decision {
        points: Some(1.0),
        ..old
    });
    assert!(edit(&FILE.replace("-1.5", "-2"), &Edit { old, new }).is_err());
}

#[test]
fn a_time_from_the_page_gets_the_offset_of_its_day() {
    let zone = moulinette_model::dates::find_zone("Europe/Paris").unwrap();
    for (typed, written) in [
        ("2024-01-14T18:00", "2024-01-14T18:00:00+01:00"),
        ("2024-07-14", "2024-07-14T23:59:00+02:00"),
        ("2024-01-14T17:00:00Z", "2024-01-14T18:00:00+01:00"),
    ] {
        let mut decision = list(FILE).remove(0);
        decision.due = Some(typed.to_owned());
        decision.add_offset(&zone);
        assert!(append("", &decision).contains(&format!("due = {written}\n")));
    }
}

proptest! {
    #[test]
    fn any_edits_give_the_tables_of_a_plain_list_and_keep_all_comments(
        steps in prop::collection::vec((0..3, 0..9_usize, "[a-z'\"\\\\é\\[\\]= ]{1,9}"), 1..12),
        has_crlf: bool,
    ) {
        let mut text = FILE.replace('\n', if has_crlf { "\r\n" } else { "\n" });
        let mut model = list(FILE);

        for (number, (action, place, reason)) in steps.into_iter().enumerate() {
            let index = place % model.len().max(1);
            let old = model.get(index).filter(|_| action > 0).cloned();
            let new = (action < 2 || old.is_none()).then(|| Decision {
                kind: old.as_ref().map_or(Kind::Adjustment, |it| it.kind),
                student: Some(format!("student-{number}")),
                mark: Some(place as f64 / 2.0),
                reason: Some(reason),
                ..Decision::default()
            });

            text = change(&text, old.as_ref(), new.as_ref());
            let replaced = if old.is_some() { index..index + 1 } else { model.len()..model.len() };
            model.splice(replaced, new);
            prop_assert_eq!(&list(&text), &model);
            prop_assert_eq!(comments(&text), comments(FILE));
        }
    }
}
