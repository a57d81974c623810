//! The critical check of the stored tasks: no task or change is lost, duplicated or altered.

use ex08_protocol::State::{Completed, Failed, InProgress, Pending};
use ex08_protocol::{Script, Slot, Step, steps::*};
use judge::generators::{Alphabet, texts};
use judge::{Epilogue, PropertyRunner, Verdict, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{after_creating, any_changes, any_create, any_title, task, task_of, titles};
use crate::judge::model::keeps_tasks;
use crate::judge::{Property, T0, T1, T2, UNKNOWN_TASK};

/// After each history the server is left idle, and then each read and list is repeated.
const IDLE_SERVER: Epilogue<Step> = Epilogue {
    pass_time: |_| vec![idle(3600)],
    is_query: |step| matches!(step, Step::get { .. } | Step::list { .. }),
};

/// R1, R2, R3, R4: reads and lists show each acknowledged task once, with its fields and its last
/// status.
pub fn tasks_keep_their_acknowledged_state(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => any_create(),
        2 => vec(any_title(), 1..5).prop_map(import),
        3 => any_changes(T0..4).prop_map(update),
        1 => any_changes(T0..T2).prop_map(update_at_once),
        3 => (T0..6).prop_map(get),
        1 => Just(list()),
    ];
    let histories = after_creating(2..5, step, 4..12);
    let reads = [get(T0), get(T1), list()];

    // A server may cut long fields if its answer shows that, which the answer to an import cannot.
    let texts_are_changed = [
        fields_are_changed(&texts(Alphabet::Unicode, 1025)),
        imports_change_fields(&texts(Alphabet::Unicode, 17)),
    ];

    property
        .every(fixed_histories(), keeps_tasks)
        .and_then(|| property.corners(|property| property.every(texts_are_changed, keeps_tasks)))
        .and_then(|| property.sizes(1025, keys_are_dropped, keeps_tasks))
        .and_then(|| check_long_streams(property, keeps_tasks))
        .and_then(|| {
            property.epilogue(IDLE_SERVER).cases(10);
            property.forall(with_suffix(histories, &reads), keeps_tasks)
        })
}

/// Returns a script that creates a task of each of `texts`, and then reads each task.
pub(super) fn fields_are_changed(texts: &[String]) -> Vec<Step> {
    let mut script = Vec::from_iter(texts.iter().map(|text| task_of(text)));
    script.extend((0..).take(texts.len()).map(get));
    script
}

/// Returns a script that imports a task of each of `texts`, and then lists the tasks.
pub(super) fn imports_change_fields(texts: &[String]) -> Vec<Step> {
    let mut script = Vec::from_iter(texts.chunks(2).map(|pair| import(pair.to_vec())));
    script.push(list());
    script
}

/// Returns a script that creates and reads a task whose metadata have `count` keys.
pub(super) fn keys_are_dropped(count: u16) -> Vec<Step> {
    let metadata = (0..count).map(|number| (format!("key{number}"), format!("value{number}")));
    vec![create("learn".into(), String::new(), metadata.collect()), get(T0)]
}

/// Helper: checks imports, updates and lists with many tasks.
pub fn check_long_streams(property: &mut PropertyRunner<Script>, holds: Property) -> Verdict {
    let long_stream_is_cut = |count: Slot| {
        vec![
            task("learn"),
            import(titles(count)),
            task("teach"),
            update_at_once((T2..=count).step_by(3).map(|slot| (slot, Completed)).collect()),
            get(T0),
            get(T1),
            get(count),
            get(count + 1),
            list(),
        ]
    };
    property.burst(257, 1025, long_stream_is_cut, holds)
}

/// Returns histories that ten generated ones may miss.
fn fixed_histories() -> Vec<Vec<Step>> {
    let equal_titles_are_merged = vec![import(vec!["learn".into(); 2]), import(vec!["learn".into()]), list()];

    let equal_tasks_share_a_status = vec![
        task("learn"),
        task("learn"),
        task("teach"),
        update(vec![(T1, InProgress), (T1, Completed), (T0, Failed), (T0, Pending)]),
        get(T0),
        get(T1),
        get(T2),
        list(),
    ];
    let failed_stream_undoes_its_changes = vec![
        task("learn"),
        update(vec![(T0, InProgress), (UNKNOWN_TASK, Failed)]),
        list(),
    ];
    let completion_drops_other_fields = vec![
        create(
            "learn".into(),
            "the first chapter".into(),
            vec![("k".into(), "v".into())],
        ),
        update(vec![(T0, InProgress), (T0, Failed), (T0, Completed)]),
        get(T0),
        list(),
    ];
    vec![
        completion_drops_other_fields,
        equal_tasks_share_a_status,
        failed_stream_undoes_its_changes,
        equal_titles_are_merged,
    ]
}
