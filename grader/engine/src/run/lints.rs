//! Runs the lints, and adds their records to those of the other checks.

use std::time::Instant;

use super::checks::record;
use super::{Reuse, RunError};
use moulinette_compile::context::Context;
use moulinette_compile::lints::{self, Linted};
use moulinette_compile::programs::Programs;
use moulinette_course::catalog::Package;
use moulinette_host::scheduler::Phase;
use moulinette_model::lint::{Lint, LintFinding, UNTOUCHED};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::reason::Reason;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::policy::Admitted;

/// Like [`run`], but only for the lints whose results `reuse` does not know.
pub(crate) async fn run_unknown(
    context: &Context,
    admitted: Admitted,
    programs: &Programs,
    scope: &Scope,
    reuse: &Reuse,
) -> Result<Vec<CheckRecord>, RunError> {
    let mut ids = Vec::from_iter(context.package.lints().map(Lint::check_id));
    ids.retain(|id| scope.contains(id));

    let run_some = async |ids| run(context, admitted, programs, &Scope::Only(ids)).await;
    reuse.or_run(&ids, programs, run_some).await
}

/// Runs the lints in `scope` on a submission that was compiled into `programs`, in one job.
pub async fn run(
    context: &Context,
    admitted: Admitted,
    programs: &Programs,
    scope: &Scope,
) -> Result<Vec<CheckRecord>, RunError> {
    let mut selected: Vec<Lint> = context.package.lints().cloned().collect();
    selected.retain(|lint| scope.contains(&lint.check_id()));
    if selected.is_empty() {
        return Ok(Vec::new());
    }

    // To lints, a program that does not compile is like a missing program.
    let admitted = admitted.without_programs(|name| programs.unavailable.contains_key(name));
    let compilations = programs.compilations.clone();
    let job = move |context: &Context| {
        let started = Instant::now();
        let results = lints::run(context, &admitted, &compilations, &selected)?;

        // One run of a tool serves several lints, so each lint gets an equal share of the time.
        let wall_ms = started.elapsed().as_secs_f64() * 1e3 / selected.len() as f64;
        let mut records = Vec::new();
        for mut linted in results {
            if let Some((name, _)) = admitted.added_crates().next() {
                note_unread_crate(&mut linted, name);
            }

            let lint = selected.iter().find(|lint| lint.check_id() == linted.id);
            let mut record = to_record(linted, wall_ms);
            if record.verdict == Verdict::Failed && !record.findings.is_empty() {
                record.reason = Some(Box::new(Reason {
                    expected: lint.map(Lint::rule),
                    ..Reason::default()
                }));
            }
            records.push(record);
        }
        Ok(records)
    };
    context.job(Phase::Build, job).await
}

/// Leaves a lint undecided, because the student has code in the path crate `name`. Lints read only
/// the exercise's own crate, and moving code elsewhere must neither avoid a rule nor cost points.
fn note_unread_crate(linted: &mut Linted, name: &str) {
    let message = msg!("lint-unread-crate", name = name);
    linted
        .findings
        .insert(0, note_on_file("Cargo.toml", "path-crate", message));
    linted.verdict = Verdict::Inconclusive;
}

fn note_on_file(file: &str, rule: &str, message: Message) -> LintFinding {
    LintFinding {
        file: file.to_owned(),
        line: 1,
        column: 1,
        end_line: 1,
        end_column: 1,
        rule: rule.to_owned(),
        message,
        help: String::new(),
        suggestion: Vec::new(),
    }
}

/// Gives all `lints` the verdict `NotCompiled` if none of `others`, the results of the exercise's
/// other checks, has compiled. The submission then lacks everything that the exercise asks for.
pub(crate) fn require_compiled(lints: &mut [CheckRecord], others: &[CheckRecord]) {
    let is_compiled = |other: &CheckRecord| !other.verdict.lacks_code();
    if others.is_empty() || others.iter().any(is_compiled) {
        return;
    }

    for lint in lints {
        let detail = "none of the other checks compiles with the submission";
        *lint = record(lint.id.clone(), Verdict::NotCompiled, detail);
    }
}

/// Returns whether a lint has examined code that the student wrote.
pub(crate) fn is_checked(lint: &CheckRecord) -> bool {
    !matches!(lint.verdict, Verdict::NotRun | Verdict::NotCompiled)
}

/// Takes away the points of `lints`. Each lint that examined any code gets the verdict `NotRun`,
/// and a finding that says that the submission has made no progress over the starter.
///
/// The caller decides this with `Grader::has_progress`, which compares the checks that the
/// submission and the starter pass. Their code is not compared.
pub(crate) fn withhold(lints: &mut [CheckRecord], package: &Package) {
    let finding = note_on_file(&package.exercise.entry, UNTOUCHED, msg!("lint-no-progress"));

    for lint in lints.iter_mut().filter(|lint| is_checked(lint)) {
        // The lint keeps its own findings, which decide whether it caps the points.
        let mut findings = vec![finding.clone()];
        findings.append(&mut lint.findings);

        let linted = Linted {
            id: lint.id.clone(),
            verdict: Verdict::NotRun,
            detail: String::new(),
            resource: None,
            findings,
        };
        *lint = to_record(linted, lint.wall_ms);
    }
}

/// Converts the result of a lint to the record of its check.
fn to_record(linted: Linted, wall_ms: f64) -> CheckRecord {
    // Some reports show only the detail of a check, so the detail repeats the first finding.
    let detail = match linted.findings.first() {
        Some(first) => format!("{}:{}: {}", first.file, first.line, first.message),
        None => linted.detail,
    };

    CheckRecord {
        findings: linted.findings,
        resource: linted.resource,
        wall_ms,
        ..record(linted.id, linted.verdict, &detail)
    }
}
