//! The critical checks of keys, transactions, watches and leases. Each first requires that its
//! operations succeed in a simple case, then compares histories with the model.

use ex09_protocol::Operation::{self, Delete, GetPrefix, GetPrefixAt, Put, PutLeased};
use ex09_protocol::{End, Moment, Relation, Response, Script, Step, Wanted, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::Protocol;

use crate::judge::keys::on_related_keys;
use crate::judge::model::is_safe;
use crate::judge::transactions::{comparison_examples, relation};
use crate::judge::{
    CASES, L0, L1, L2, MANY_COMMITS, MANY_KEYS, ONE_HOUR, PAST_U8, W0, W1, W2, key, moment, one_of_two, operations,
    prefix, related_keys, script, slot, value,
};

/// The property that a script is safe and that none of its calls is refused.
pub fn makes_progress(case: &Case<'_, Script>, rule: &str) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let is_refused = match response {
            Response::write(is_ok) | Response::grant(is_ok) => !is_ok,
            Response::put_leased(result)
            | Response::revoke(result)
            | Response::watch(result)
            | Response::watch_from(result) => result.is_err(),
            Response::commit(result) => result.is_err(),
            Response::if_modified(result) | Response::keep_alive(result) => result.is_err(),
            Response::read_at(result) => result.is_none(),
            Response::drain(delivery) => delivery.end != End::Complete,
            _ => false,
        };
        if is_refused {
            let expected = "success, because nothing stands in the way of this call";
            return Err(Violation::new(at, expected, Script::show(response)).rule(rule));
        }
    }
    is_safe(case, rule)
}

/// Returns scripts whose last call must be refused, changes nothing or has an unspecified result.
/// A panic there does no harm.
pub fn refusals() -> Vec<Vec<Step>> {
    let a = || "/a".to_owned();
    let ended = [grant(L0, ONE_HOUR), revoke(L0)];
    let compacted = [rewrite(a(), 3), compact_to(2)];
    let mut scripts = vec![vec![delete(a())], vec![delete_prefix(a())]];
    for call in [
        revoke(L0),
        keep_alive(L0),
        put_leased(a(), 0, L0),
        commit(vec![PutLeased(a(), L0)]),
    ] {
        scripts.push([&ended[..], &[call]].concat());
    }
    for moment in [1, 2] {
        for call in [
            read_at(a(), false, moment),
            watch_from(W0, a(), moment),
            commit(vec![GetPrefixAt(a(), moment)]),
        ] {
            scripts.push([&compacted[..], &[call]].concat());
        }
    }
    scripts
}

/// Requires progress on `simple`, then safety on `scripts`, each followed by `suffix`, and on
/// `examples`.
fn check(
    property: &mut PropertyRunner<Script>,
    rule: &str,
    simple: &[Step],
    scripts: impl Strategy<Value = Vec<Step>>,
    suffix: &[Step],
    examples: Vec<Vec<Step>>,
) -> Verdict {
    let scripts = scripts.prop_map(|script| [script, suffix.to_vec()].concat());
    property
        .every(shrink::never([simple]), |case| makes_progress(case, rule))
        .and_then(|| {
            property.tolerating_panics(&refusals(), |property| {
                property
                    .cases(CASES)
                    .forall(scripts, |case| is_safe(case, rule))
                    .and_then(|| property.every(shrink::if_short(examples), |case| is_safe(case, rule)))
            })
        })
}

/// The number of `sleep` steps of 30 ms that outlast a compaction interval of one second.
const SLEEPS_PER_COMPACTION: usize = 36;

/// More commits or keys than a history, a table or a channel of 10,000 or 16,384 holds.
const BURST: u16 = 17_000;

/// Generates operations of which one may be impossible: a write with a lease that has ended, or a
/// read at a compacted revision.
fn fallible_operations() -> impl Strategy<Value = Vec<Operation>> {
    let fallible = prop_oneof![
        (key(), slot()).prop_map(|(key, l)| PutLeased(key, l)),
        moment().prop_map(|moment| GetPrefixAt("/a".into(), moment)),
    ];
    (operations(), prop::option::weighted(0.6, (fallible, 0..5_usize))).prop_map(|(mut operations, fallible)| {
        if let Some((operation, at)) = fallible {
            operations.insert(at.min(operations.len()), operation);
        }
        operations
    })
}

/// Generates changes of every kind. Leases are revoked, replaced and used after their end.
fn change() -> impl Strategy<Value = Step> {
    prop_oneof![
        5 => (key(), any::<u8>()).prop_map(|(key, value)| write(key, value)),
        2 => key().prop_map(erase),
        1 => prefix().prop_map(erase_prefix),
        1 => fallible_operations().prop_map(commit),
        1 => (any::<bool>(), fallible_operations(), fallible_operations())
            .prop_map(|(holds, success, failure)| branch(holds, success, failure)),
        2 => (key(), value(), slot()).prop_map(|(key, value, l)| put_leased(key, value, l)),
        1 => prop_oneof![2 => slot().prop_map(revoke), 1 => slot().prop_map(|l| grant(l, ONE_HOUR))],
        1 => moment().prop_map(compact_to),
    ]
    .boxed()
}

fn with_leases(script: Vec<Step>) -> Vec<Step> {
    [vec![grant(L0, ONE_HOUR), grant(L1, ONE_HOUR)], script].concat()
}

/// R1, R6: a read returns the values of the last acknowledged writes, and a deletion removes
/// exactly its key or prefix.
pub fn reads_return_the_committed_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let values = [
        vec![],
        vec![1],
        vec![1, 0],
        vec![1, 2],
        vec![65],
        vec![97],
        vec![7; 70],
        vec![7; 65_537],
    ];
    let steps = prop_oneof![
        4 => (key(), value()).prop_map(|(key, value)| put(key, value)),
        1 => (key(), value()).prop_map(|(key, value)| put_if_changed(key, vec![value])),
        1 => key().prop_map(delete),
        1 => prefix().prop_map(delete_prefix),
        2 => key().prop_map(get),
        1 => prefix().prop_map(list),
    ];
    let all = || list(String::new());
    let mut examples = vec![
        on_related_keys(get),
        on_related_keys(list),
        vec![fill("/a".into(), MANY_KEYS), all(), delete_prefix("/a".into()), all()],
    ];
    for write in [put_bytes, put_if_changed] {
        examples.push(
            values
                .clone()
                .map(|value| [write("/a".into(), value), get("/a".into())])
                .concat(),
        );
    }
    for deletion in [
        delete("/a".into()),
        delete_prefix("/a".into()),
        delete_prefix("/a/".into()),
    ] {
        let puts = related_keys().into_iter().chain(["/a/é".into()]).map(|key| put(key, 0));
        examples.push(puts.chain([deletion, all()]).collect());
    }
    let simple = [write("/a".into(), 1), get("/a".into())];
    let burst = [fill("/a".into(), BURST), all(), delete_prefix("/a".into()), all()];
    let rule = "R1: a read returns the last acknowledged writes, and a deletion removes exactly its key or prefix.";
    check(property, rule, &simple, script(steps, 24), &[all()], examples)
        .and_then(|| property.burst(&burst, |case| is_safe(case, rule)))
}

/// R4, R2, R5: revisions increase, and a read at a revision returns the state after that commit or
/// is refused, before and after a compaction.
pub fn past_reads_return_the_state_of_their_revision(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        6 => change(),
        1 => (key(), moment()).prop_map(|(key, moment)| read_at(key, false, moment)),
        2 => (prefix(), moment()).prop_map(|(prefix, moment)| read_at(prefix, true, moment)),
    ];
    let at = |moment| read_at("/".into(), true, moment);
    let history = [
        rewrite("/a".into(), 2),
        write("/b".into(), 1),
        erase("/b".into()),
        write("/c".into(), 3),
        write("/b".into(), 2),
        erase_prefix("/".into()),
    ];
    let compacted = |to: Moment| {
        let reads = (1..=7).flat_map(|moment| [at(moment), read_at("/b".into(), false, moment)]);
        let end = [list("/".into()), write("/a".into(), 9), revisions()];
        history
            .iter()
            .cloned()
            .chain([compact_to(to)])
            .chain(reads)
            .chain(end)
            .collect()
    };
    let mut examples: Vec<Vec<Step>> = (1..=7).map(compacted).collect();
    examples.push(vec![
        rewrite("/a".into(), MANY_COMMITS),
        at(1),
        at(PAST_U8),
        at(MANY_COMMITS - 1),
        revisions(),
    ]);
    examples.extend([false, true].map(|delete| vec![change_then_read_past("/a".into(), delete)]));
    let simple = [write("/a".into(), 1), write("/a".into(), 2), at(1)];
    let scripts = script(steps, 30).prop_map(with_leases);
    let rewrites = [rewrite("/a".into(), BURST), at(1)];
    let deletions = [
        fill("/a".into(), BURST),
        erase_prefix("/a".into()),
        at(BURST),
        at(BURST + 1),
    ];

    // The last write of `/a` and the deletion of `/b` become older than the retention.
    let mut aging = vec![
        compact_each_second(),
        put("/a".into(), 1),
        put("/b".into(), 1),
        delete("/b".into()),
    ];
    aging.extend((0..SLEEPS_PER_COMPACTION).flat_map(|_| [sleep(), put("/c".into(), 0)]));
    aging.push(list("/".into()));

    let rule = "R4: a read returns the state after the commit that it asks for, or after the last one.";
    let aging_rule = "R5: automatic compaction does not change the present.";
    check(
        property,
        rule,
        &simple,
        scripts,
        &[list("/".into()), revisions()],
        examples,
    )
    .and_then(|| property.burst(&rewrites, |case| is_safe(case, rule)))
    .and_then(|| property.burst(&deletions, |case| is_safe(case, rule)))
    .and_then(|| property.every_unless_panic([aging], |case| is_safe(case, aging_rule)))
}

/// R7: a transaction runs the branch that its comparisons select, entirely or not at all.
pub fn transactions_apply_the_right_branch_or_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let moment = || prop_oneof![1 => Just(0), 4 => moment()];
    let comparison =
        (one_of_two(), relation(), 0..7_u8, value(), moment()).prop_map(|(key, relation, kind, n, at)| match kind {
            0 => vec![version(key.clone()), if_version(key, relation, u64::from(n))],
            1 => vec![created(key.clone()), if_created(key, relation, at)],
            2 => vec![if_modified(key, relation, at)],
            3 => vec![if_value(key, relation, vec![n])],
            4 => vec![if_lease(key, n % 2)],
            5 => vec![if_permanent(key)],
            _ => {
                let versions = vec![("/a".into(), n % 2), ("/b".into(), n / 2)];
                vec![version("/a".into()), version("/b".into()), if_all(versions)]
            }
        });
    let change = prop_oneof![
        3 => (one_of_two(), value()).prop_map(|(key, value)| write(key, value)),
        1 => (one_of_two(), value(), 0..2_u8).prop_map(|(key, value, l)| put_leased(key, value, l)),
        1 => one_of_two().prop_map(erase),
        1 => moment().prop_map(compact_to),
        1 => fallible_operations().prop_map(commit),
        1 => (any::<bool>(), fallible_operations(), fallible_operations())
            .prop_map(|(holds, success, failure)| branch(holds, success, failure)),
    ];
    // Comparisons write `/yes` or `/no`, which the model does not follow.
    let state = || vec![list("/a".into()), list("/b".into())];
    let steps = prop_oneof![4 => change.prop_map(|step| vec![step]), 4 => comparison, 1 => Just(state())];
    let scripts = vec(steps, 10..20).prop_map(|steps| with_leases(steps.concat()));
    let mut examples = comparison_examples();
    let mixed = vec![
        Put("/b".into(), 7),
        GetPrefix("/".into()),
        Delete("/a0".into()),
        GetPrefix("/".into()),
    ];
    let failing = [&mixed[..], &[PutLeased("/c".into(), L0), Put("/d".into(), 1)]].concat();
    let too_old = [&mixed[..], &[GetPrefixAt("/a".into(), 1)]].concat();
    let many = (0..PAST_U8).map(|n| Put(format!("/{n}"), 0)).collect();
    for operations in [mixed, failing, too_old, many] {
        examples.extend([true, false].map(|holds| {
            let transaction = branch(holds, operations.clone(), operations.clone());
            vec![fill("/a".into(), 3), compact_to(2), transaction, list("/".into())]
        }));
    }
    let simple = [
        commit(vec![Put("/a".into(), 1), Put("/b".into(), 1)]),
        get("/a".into()),
        if_modified("/a".into(), Relation::Equal, 1),
    ];
    let rule = "R7: a transaction runs the branch that its comparisons select, entirely or not at all.";
    check(property, rule, &simple, scripts, &state(), examples)
}

/// R8, R9: a watch delivers the events of its keys once each and in order, or ends. It never skips
/// an event, even if it lags or starts in the past.
pub fn watches_never_skip_or_repeat_events(property: &mut PropertyRunner<Script>) -> Verdict {
    let wanted = select(vec![Wanted::All, Wanted::All, Wanted::Puts, Wanted::Deletes]);
    let watching = prop_oneof![
        (slot(), key()).prop_map(|(w, key)| watch(w, key)),
        (slot(), prefix()).prop_map(|(w, prefix)| watch_prefix(w, prefix)),
        (slot(), key(), moment()).prop_map(|(w, key, moment)| watch_from(w, key, moment)),
        (slot(), prefix(), moment(), wanted).prop_map(|(w, prefix, at, wanted)| watch_with(w, prefix, at, wanted)),
    ];
    let steps = prop_oneof![12 => change(), 5 => watching, 2 => slot().prop_map(drain), 1 => slot().prop_map(abandon)];
    let buffer = select(vec![3, 1000, 1000]);
    let scripts = (buffer, key(), script(steps, 30)).prop_map(|(size, key, script)| {
        let start = vec![put_leased(key, 0, L0), watch_prefix(W2, "/".into())];
        [vec![limit_buffer(size)], with_leases(start), script, vec![revoke(L0)]].concat()
    });
    let a = || "/a".to_owned();
    let from = |moment| watch_with(W0, "/".into(), moment, Wanted::All);
    let mut examples = vec![
        vec![
            rewrite(a(), MANY_COMMITS),
            watch_from(W0, a(), 2),
            write(a(), 0),
            drain(W0),
        ],
        vec![
            fill(a(), PAST_U8),
            watch_prefix(W0, a()),
            watch(W1, "/a7".into()),
            delete_prefix(a()),
            drain(W0),
            drain(W1),
        ],
        vec![commit(vec![Put(a(), 1), Put("/b".into(), 2)]), from(1), drain(W0)],
        vec![
            write(a(), 0),
            write("/a0".into(), 0),
            watch_from(W0, a(), 1),
            write(a(), 0),
            drain(W0),
        ],
    ];
    let leased = [
        put_leased(a(), 1, L0),
        put_leased("/b".into(), 1, L0),
        watch(W0, a()),
        revoke(L0),
        drain(W0),
    ];
    examples.push(with_leases(leased.into()));
    for (size, count) in [(2, 10), (1000, MANY_COMMITS)] {
        let watches = [limit_buffer(size), watch(W0, a()), watch(W1, a())];
        examples.push([&watches[..], &[rewrite(a(), count), drain(W0), drain(W1)]].concat());
    }
    for start in [1, 2] {
        examples.push(vec![
            write(a(), 0),
            erase(a()),
            write(a(), 1),
            compact_to(2),
            from(start),
            drain(W0),
        ]);
    }
    let puts = related_keys().into_iter().map(|key| put(key, 0));
    examples.push(
        [watch_prefix(W0, a())]
            .into_iter()
            .chain(puts)
            .chain([drain(W0)])
            .collect(),
    );
    let simple = [
        write(a(), 1),
        watch(W0, a()),
        watch_from(W1, a(), 1),
        write(a(), 2),
        drain(W0),
        drain(W1),
    ];
    let burst = [
        watch(W0, a()),
        rewrite(a(), BURST),
        watch_from(W1, a(), 2),
        drain(W0),
        drain(W1),
    ];
    let beside_an_ended_watch = [abandon(W0), cancel(W0)].map(|end| {
        vec![
            watch(W0, a()),
            watch(W1, a()),
            end,
            write(a(), 1),
            write(a(), 2),
            drain(W1),
        ]
    });

    let rule = "R8: a watch delivers each event of its keys once and in order.";
    let lag_rule = "R9: a lagging watch delivers all its events or ends; it never skips one.";
    check(property, rule, &simple, scripts, &[W0, W1, W2].map(drain), examples)
        .and_then(|| property.every_unless_panic(beside_an_ended_watch, |case| makes_progress(case, rule)))
        .and_then(|| property.burst(&burst, |case| is_safe(case, lag_rule)))
}

/// R10: a key is deleted with its current lease and with no other, and a lease that has ended
/// cannot be used again.
pub fn keys_are_deleted_only_with_their_current_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => (key(), value(), slot()).prop_map(|(key, value, l)| put_leased(key, value, l)),
        5 => change(),
        2 => slot().prop_map(revoke),
        1 => slot().prop_map(|l| grant(l, ONE_HOUR)),
        1 => slot().prop_map(keep_alive),
        1 => Just(list("/".to_owned())),
    ];
    let all = || list("/".into());
    let attach = |key: &str, l| put_leased(key.into(), 0, l);
    let rewrites = [
        vec![put("/a".into(), 0)],
        vec![attach("/a", L1)],
        vec![put_if_changed("/a".into(), vec![1])],
        vec![commit(vec![Put("/a".into(), 1)])],
        vec![delete("/a".into()), put("/a".into(), 1)],
        vec![delete_prefix("/".into()), put("/a".into(), 1)],
        vec![commit(vec![Delete("/a".into())]), put("/a".into(), 1)],
        vec![
            revoke(L0),
            grant(L2, ONE_HOUR),
            attach("/a", L2),
            keep_alive(L0),
            attach("/b", L0),
        ],
        vec![unknown_lease(L2), attach("/a", L2)],
    ];
    let script = |steps| {
        with_leases(
            [
                vec![attach("/a", L0), attach("/a0", L0)],
                steps,
                vec![revoke(L0), all(), revoke(L1), all()],
            ]
            .concat(),
        )
    };
    let mut examples = Vec::from(rewrites.map(script));
    examples.push(with_leases(
        (0..MANY_KEYS)
            .map(|n| attach(&format!("/{n}"), L0))
            .chain([revoke(L0), all()])
            .collect(),
    ));
    examples.push(vec![expire(vec!["/a".into()]), keep_alive(L0), attach("/a", L0)]);
    let simple = [
        grant(L0, ONE_HOUR),
        attach("/a", L0),
        keep_alive(L0),
        all(),
        revoke(L0),
        all(),
    ];
    let scripts = crate::judge::script(steps, 24).prop_map(with_leases);
    let burst = [grant(L0, ONE_HOUR), fill_leased(BURST, L0), revoke(L0), all()];
    let rule = "R10: a key lives as long as its current lease, and an ended lease cannot be used again.";
    check(property, rule, &simple, scripts, &[revoke(L0), all()], examples).and_then(|| {
        property.burst(&burst, |case| {
            // The model cannot tell which writes came before a refusal.
            let is_refused = case
                .steps()
                .any(|(.., response)| matches!(response, Response::fill_leased(Err(_))));
            if is_refused { Ok(()) } else { is_safe(case, rule) }
        })
    })
}
