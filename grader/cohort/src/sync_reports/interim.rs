//! Removes from the results of an upload all that an interim report must not show: the secret
//! checks, and whatever may quote an input that was drawn from the private seed.

use moulinette_course::catalog::{Catalog, Package};
use moulinette_engine::grade::Grading;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::locale::msg;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::verdict::Verdict;

/// Returns `catalog` without its secret checks. An exercise whose other checks carry no points
/// keeps its rubric, but has no checks.
pub(super) fn without_secret_checks(catalog: &Catalog) -> Catalog {
    let mut public = catalog.clone();
    for package in public.packages.values_mut() {
        let secret = package.checks.extract_if(.., |check| check.is_secret);
        let secret_ids: Vec<CheckId> = secret.map(|check| check.id).collect();
        if secret_ids.is_empty() {
            continue;
        }

        match package.rubric.without(&secret_ids) {
            Some(rubric) => package.rubric = rubric,
            None => package.checks.clear(),
        }
    }
    public
}

/// Reduces `grading` to what students may see while they can still upload. `public` is `catalog`
/// without its secret checks.
pub(super) fn remove_private_results(grading: &mut Grading, catalog: &Catalog, public: &Catalog) {
    let mut hides_inputs = false;
    for (id, run) in &mut grading.exercises {
        run.wall_ms = 0.0;
        let Some(package) = public.packages.get(id) else {
            continue;
        };
        let RunResults::Graded { checks, .. } = &mut run.results else {
            continue;
        };

        let has_only_secret_points =
            package.checks.is_empty() && !catalog.packages[id].checks.is_empty();
        if has_only_secret_points {
            let reason = msg!("reason-withheld");
            run.results = RunResults::Unfinished { reason };
            continue;
        }

        let is_shown = |id: &CheckId| package.checks.iter().any(|check| check.id == *id);
        checks.retain(|record| is_shown(&record.id));
        for record in checks {
            // A budget that a secret check blocks would reveal the result of that check.
            record.retain_blockers(is_shown);

            if may_quote_private_input(record, package) {
                hides_inputs |= record.verdict != Verdict::Passed;
                *record = keep_verdict(record);
            }

            // A submission can encode what it sees in the time that it takes.
            record.wall_ms = 0.0;
            record.cpu_ms = 0.0;
            record.repetitions.clear();
        }
    }

    let session = &mut grading.session;
    session.wall_ms = 0.0;
    session.stages_ms.clear();
    session.notes.push(msg!("note-interim"));
    if hides_inputs {
        session.notes.push(msg!("note-private-inputs"));
    }
}

/// Returns whether the details of `record` may hold an input that was drawn from the class's seed.
fn may_quote_private_input(record: &CheckRecord, package: &Package) -> bool {
    if record.verdict == Verdict::NotCompiled {
        return false;
    }

    match record.id.kind() {
        CheckKind::Hidden => true,
        // The figures of a budget quote nothing, but the panic of a workload may.
        CheckKind::Budget => record.measurement.is_none() && record.blocked.is_none(),
        CheckKind::Lint => false,
        // proptest is the only crate that gets a seed, which follows from the class's seed.
        _ => package
            .exercise
            .crates
            .iter()
            .any(|name| name == "proptest"),
    }
}

/// Returns a record that has nothing but the verdict of `record`. All fields are listed, so that a
/// new field needs a decision here.
fn keep_verdict(record: &CheckRecord) -> CheckRecord {
    CheckRecord {
        id: record.id.clone(),
        verdict: record.verdict,
        is_stand_in: record.is_stand_in,
        resource: record.resource,
        detail: String::new(),
        reason: None,
        printed: String::new(),
        transcript: None,
        counterexample: None,
        findings: Vec::new(),
        was_refused_a_thread: false,
        measurement: None,
        blocked: None,
        repetitions: Vec::new(),
        wall_ms: 0.0,
        cpu_ms: 0.0,
    }
}
