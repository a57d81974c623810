//! Critical checks of the stored tasks: no task or change is lost, duplicated or altered.

use ex08_protocol::State::{Completed, Failed, InProgress, Pending};
use ex08_protocol::{Script, Step, steps::*};
use judge::{Case, Epilogue, PropertyRunner, Verdict, Violation, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{after_creating, any_changes, any_create, any_list, any_title, task, titles};
use crate::judge::model::keeps_tasks;
use crate::judge::{T0, T1, T2, UNKNOWN_TASK};

/// After each history the server is left idle, and then each read and list is repeated.
const IDLE_SERVER: Epilogue<Step> = Epilogue {
    pass_time: |_| vec![idle()],
    is_query: |step| matches!(step, Step::get { .. } | Step::list { .. }),
};

/// R1, R2, R4: reads and lists show every acknowledged task once, with its fields and its last
/// acknowledged status.
pub fn tasks_keep_their_acknowledged_state(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => any_create(),
        1 => Just(task("")),
        3 => any_changes(T0..4).prop_map(update),
        1 => any_changes(T0..T2).prop_map(update_at_once),
        3 => (T0..6).prop_map(get),
        1 => any_list(),
    ];
    let histories = after_creating(2..5, step, 4..12);
    let reads = [get(T0), get(T1), list(None)];

    property
        .every(shrink::if_short(fixed_histories()), keeps_created_tasks)
        .and_then(|| {
            property.epilogue(IDLE_SERVER).cases(6);
            property.forall(with_suffix(histories, &reads), keeps_created_tasks)
        })
}

/// Returns histories that six generated ones may miss.
fn fixed_histories() -> Vec<Vec<Step>> {
    let mut large_metadata = vec![("K".to_owned(), String::new())];
    for key in titles(300) {
        large_metadata.push((key, "v".to_owned()));
    }
    let large_fields_are_cut = vec![
        create("é".repeat(1100), "d".repeat(70_000), large_metadata),
        get(T0),
        list(None),
    ];

    let equal_tasks_share_a_status = vec![
        task("a"),
        task("a"),
        task("b"),
        update(vec![(T1, InProgress), (T1, Completed), (T0, Failed), (T0, Pending)]),
        get(T0),
        get(T1),
        get(T2),
        list(Some(Pending)),
        list(Some(Completed)),
    ];
    let failed_stream_undoes_its_changes = vec![
        task("a"),
        update(vec![(T0, InProgress), (UNKNOWN_TASK, Failed)]),
        list(None),
    ];
    vec![
        equal_tasks_share_a_status,
        failed_stream_undoes_its_changes,
        large_fields_are_cut,
    ]
}

/// Checks [`keeps_tasks`] on a script without imports, and names the broken requirement.
fn keeps_created_tasks(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Err(violation) = keeps_tasks(case) else {
        return Ok(());
    };

    let steps: Vec<&Step> = case.steps().map(|(_, step, _)| step).collect();
    let is_update = |step: &&Step| matches!(step, Step::update { .. } | Step::update_at_once { .. });
    let follows_update = steps[..violation.step].iter().any(is_update);

    let rule = match steps[violation.step] {
        Step::get { .. } if follows_update => {
            "R4: an update stores the new status of its task, and changes nothing else."
        }
        Step::create { .. } | Step::get { .. } => {
            "R1: a task with a title is created, and `GetTask` returns its fields."
        }
        // A list also shows the mistakes of creations and updates, so no single rule applies.
        _ => return Err(violation),
    };
    Err(violation.rule(rule))
}

/// R3: an import that succeeds creates all its tasks, and one that fails creates none, whether a
/// title is empty or the stream breaks.
pub fn import_creates_all_or_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let last_title_is_not_checked_first = import_with_empty_title(1, 0);
    let first_error_is_skipped = import_with_empty_title(0, 1);
    let rollback_is_partial = import_with_empty_title(2, 2);
    let equal_titles_are_merged = import(vec!["a".into(), "b".into(), "b".into()]);
    let broken_stream_counts_as_ended = import_oversized(titles(2));
    let long_import_is_cut = import(titles(130));
    let full_batch_is_stored_early = import_with_empty_title(1025, 0);

    let imports = [
        last_title_is_not_checked_first,
        first_error_is_skipped,
        rollback_is_partial,
        equal_titles_are_merged,
        broken_stream_counts_as_ended,
        long_import_is_cut,
        full_batch_is_stored_early,
    ];
    let reads = [get(T0), get(T1), list(None)];

    property
        .every(shrink::if_short(imports.map(among_other_tasks)), keeps_tasks)
        .and_then(|| {
            property.epilogue(IDLE_SERVER).cases(4);
            property.forall(with_suffix(import_histories(), &reads), keeps_tasks)
        })
}

/// Returns an import whose empty title has this many valid titles `before` and `after` it.
fn import_with_empty_title(before: u16, after: u16) -> Step {
    import([titles(before), vec![String::new()], titles(after)].concat())
}

/// Returns a script that adds tasks before and after `first_import`, and then reads them.
fn among_other_tasks(first_import: Step) -> Vec<Step> {
    let second_import = import(vec!["c".into()]);
    vec![
        task("a"),
        first_import,
        task("b"),
        second_import,
        get(T0),
        get(T1),
        list(None),
    ]
}

/// Generates histories in which valid and invalid imports mix with creations and reads.
fn import_histories() -> impl Strategy<Value = Vec<Step>> {
    let invalid_import = (0..4_u16, 0..3_u16).prop_map(|(before, after)| import_with_empty_title(before, after));
    let step = prop_oneof![
        3 => vec(any_title(), 0..5).prop_map(import),
        2 => invalid_import,
        1 => any_create(),
        2 => (T0..10).prop_map(get),
        1 => any_list(),
    ];
    after_creating(0..3, step, 5..10)
}
