//! Names the unwritten function that has kept a check from passing, and finds its line.

use moulinette_course::rust::placeholders::Todo;
use moulinette_model::locale::msg;
use moulinette_model::reason::Reason;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;

/// Completes the reason of each of `records` that reached or needs one of `todos`.
pub(super) fn identify(mut records: Vec<CheckRecord>, todos: &[Todo]) -> Vec<CheckRecord> {
    for record in &mut records {
        let Some(todo) = todos.iter().find(|todo| is_cause(todo, record)) else {
            continue;
        };

        let reason = record.reason.get_or_insert_with(|| {
            Box::new(Reason::new(
                msg!("expected-written"),
                record.detail.as_str().into(),
            ))
        });
        reason.unwritten = todo.names.first().cloned();
        reason.location = Some(todo.location.clone());
    }
    records
}

fn is_cause(todo: &Todo, record: &CheckRecord) -> bool {
    // A judge does not call an unwritten side function, but starts its message with the name.
    if record.verdict == Verdict::Unwritten {
        let is_named = |name| record.detail.starts_with(&format!("`{name}`"));
        return todo.names.iter().any(is_named);
    }

    // Other code on the line of a `todo!()` can panic too.
    record.reason.as_ref().is_some_and(|reason| {
        let is_placeholder = reason
            .actual
            .as_ref()
            .is_some_and(|it| it.text.contains("implemented"));
        is_placeholder && reason.location.as_ref() == Some(&todo.location)
    })
}

#[cfg(test)]
mod tests {
    use moulinette_course::rust::placeholders::locate;

    use super::*;
    use crate::run::{checks, reasons};

    #[test]
    fn a_panic_gets_its_function_and_a_side_function_gets_its_line() {
        let file = "src/lib.rs".to_owned();
        let code = "fn open() { todo!() }\nimpl Store for Log { fn cut() {\nunimplemented!() } }";
        let todos = locate(&[(file.clone(), code.to_owned())].into());

        let record = |verdict, detail| checks::record("hidden/a".parse().unwrap(), verdict, detail);
        let panic = |message| CheckRecord {
            reason: Some(reasons::of_panic(message, "src/lib.rs:1", &[file.clone()].into()).into()),
            ..record(Verdict::Failed, "")
        };
        let side = record(Verdict::Unwritten, "`Store::cut` is not written yet");

        for (record, name, line) in [
            (panic("not yet implemented"), Some("open"), 1),
            (panic("overflow"), None, 1),
            (side, Some("Log::cut"), 3),
        ] {
            let reason = identify(vec![record], &todos).remove(0).reason.unwrap();

            assert_eq!(reason.unwritten.as_deref(), name);
            assert_eq!(reason.location.unwrap().line, line);
        }
    }
}
