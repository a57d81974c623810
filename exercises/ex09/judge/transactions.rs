//! Checks of transactions: comparisons, operations and atomicity.

use ex09_protocol::Operation::{Delete, DeletePrefix, GetPrefix, Put, PutLeased};
use ex09_protocol::{Relation, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::{CASES, L0, ONE_HOUR, key, moment, one_of_two, operations, prefix, script, slot, value};

const RELATIONS: [Relation; 4] = [Relation::Equal, Relation::Greater, Relation::Less, Relation::NotEqual];

pub fn relation() -> impl Strategy<Value = Relation> {
    select(&RELATIONS[..])
}

fn putting() -> impl Strategy<Value = Step> {
    (one_of_two(), value()).prop_map(|(key, value)| put(key, value))
}

/// Generates reads of the keys that the branches write.
fn branch_read() -> impl Strategy<Value = Step> {
    select(vec!["/yes", "/no"]).prop_map(|key| get(key.to_owned()))
}

/// R7: a transaction runs `success` if all its version and value comparisons hold, and otherwise
/// `failure`.
pub fn transaction_comparisons_select_the_branch(property: &mut PropertyRunner<Script>) -> Verdict {
    let longer = prop_oneof![
        value().prop_map(|value| vec![value]),
        (value(), value()).prop_map(|(a, b)| vec![a, b])
    ];
    let steps = prop_oneof![
        4 => putting(),
        1 => one_of_two().prop_map(delete),
        2 => (one_of_two(), relation(), 0..4_u64).prop_map(|(key, relation, version)| if_version(key, relation, version)),
        2 => (one_of_two(), relation(), longer).prop_map(|(key, relation, value)| if_value(key, relation, value)),
        1 => vec((one_of_two(), 0..3_u8), 0..3).prop_map(if_all),
        2 => branch_read(),
    ];
    let examples = comparison_examples();
    property
        .cases(CASES)
        .forall(script(steps, 24), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// Returns scripts that compare values and versions near the limits of their representations.
pub fn comparison_examples() -> Vec<Vec<Step>> {
    let values = [
        vec![],
        vec![0],
        b"9".to_vec(),
        b"10".to_vec(),
        vec![65],
        vec![97],
        vec![254],
        vec![255],
        vec![7; 70],
        [vec![7; 69], vec![8]].concat(),
    ];
    let by_value = values.clone().map(|stored| {
        let comparisons = values
            .iter()
            .flat_map(|value| RELATIONS.map(|relation| if_value("/a".into(), relation, value.clone())));
        [put_bytes("/a".into(), stored)]
            .into_iter()
            .chain(comparisons)
            .collect()
    });
    let mut by_version = vec![rewrite("/a".into(), 10), version("/a".into())];
    for version in [9, 10, 266, (1 << 32) + 10, u64::MAX] {
        by_version.extend(RELATIONS.map(|relation| if_version("/a".into(), relation, version)));
    }
    let several = [0, 1, 129]
        .map(|wrong| if_all((0..130).map(|n| ("/a".into(), u8::from(n == wrong))).collect()))
        .to_vec();
    by_value.into_iter().chain([by_version, several]).collect()
}

/// R7: a transaction compares `create_revision` and `mod_revision`, which are 0 for an absent key.
pub fn transaction_compares_create_and_mod_revision(property: &mut PropertyRunner<Script>) -> Verdict {
    let moment = || prop_oneof![1 => Just(0), 4 => moment()];
    let steps = prop_oneof![
        3 => (one_of_two(), value()).prop_map(|(key, value)| write(key, value)),
        1 => one_of_two().prop_map(erase),
        1 => (one_of_two(), relation(), moment()).prop_map(|(key, relation, moment)| if_created(key, relation, moment)),
        1 => (one_of_two(), relation(), moment()).prop_map(|(key, relation, moment)| if_modified(key, relation, moment)),
    ];
    let examples = RELATIONS.map(|relation| {
        let compare = [0, 1, 2, 4]
            .map(|at| {
                [
                    if_created("/a".into(), relation, at),
                    if_modified("/a".into(), relation, at),
                ]
            })
            .concat();
        [rewrite("/a".into(), 2), erase("/a".into()), rewrite("/a".into(), 2)]
            .into_iter()
            .flat_map(|change| [vec![change], compare.clone()].concat())
            .collect()
    });
    property
        .cases(CASES)
        .forall(script(steps, 20), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R7: a transaction compares a key's lease, which is 0 for a permanent key.
pub fn transaction_compares_the_lease_of_a_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => slot().prop_map(|l| grant(l, ONE_HOUR)),
        3 => (one_of_two(), value(), slot()).prop_map(|(key, value, l)| put_leased(key, value, l)),
        1 => putting(),
        3 => (one_of_two(), slot()).prop_map(|(key, l)| if_lease(key, l)),
        1 => one_of_two().prop_map(if_permanent),
    ];
    property.cases(CASES).forall(script(steps, 20), matches_reference)
}

/// R7, R2: the operations of a transaction run in order, each with its own response, as one commit.
///
/// A read at a given revision does not see the earlier operations, as in etcd 3.4.16.
pub fn transaction_runs_operations_in_order_as_one_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => (key(), value()).prop_map(|(key, value)| write(key, value)),
        3 => operations().prop_map(commit),
        1 => (key(), any::<bool>()).prop_map(|(key, delete)| change_then_read_past(key, delete)),
        1 => prefix().prop_map(list),
        2 => key().prop_map(modified),
    ];
    let mixed = vec![
        GetPrefix("/".into()),
        Put("/b".into(), 7),
        GetPrefix("/".into()),
        Delete("/a0".into()),
        GetPrefix("/".into()),
        DeletePrefix("/a1".into()),
        Delete("/c".into()),
        GetPrefix("/".into()),
    ];
    let examples = [
        vec![
            change_then_read_past("/a".into(), false),
            change_then_read_past("/a".into(), true),
        ],
        vec![
            fill("/a".into(), 3),
            commit(mixed.clone()),
            modified("/b".into()),
            list("/".into()),
        ],
        vec![
            fill("/a".into(), 3),
            branch(false, Vec::new(), mixed),
            modified("/b".into()),
            list("/".into()),
        ],
        vec![
            commit((0..260).map(|n| Put(format!("/{n}"), 0)).collect()),
            modified("/0".into()),
            modified("/259".into()),
            count("/".into()),
        ],
    ];
    property
        .cases(CASES)
        .forall(script(steps, 20), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R7: a transaction fails and changes nothing if the chosen branch uses an unknown lease.
pub fn a_refused_transaction_changes_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => (key(), value()).prop_map(|(key, value)| put(key, value)),
        2 => operations().prop_map(commit_refused),
        2 => Just(list("/".to_owned())),
    ];
    let examples = [true, false].map(|holds| {
        let bad = vec![
            Put("/a0".into(), 9),
            Delete("/a1".into()),
            PutLeased("/b".into(), L0),
            Put("/c".into(), 9),
        ];
        vec![
            fill("/a".into(), 2),
            branch(holds, bad.clone(), vec![Put("/d".into(), 1)]),
            branch(holds, vec![Put("/d".into(), 1)], bad),
            put("/e".into(), 0),
            list("/".into()),
            version("/a0".into()),
        ]
    });
    property
        .cases(CASES)
        .forall(script(steps, 16), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}
