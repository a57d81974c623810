//! Builds the part of a student's work that compiles.
//!
//! The compiler reports its errors in phases, so the broken code is removed in rounds. See
//! [`moulinette_compile::deferral`] for the edits.

use super::build::{findings_of, shorten_errors};
use super::{Build, BuildMode, BuildPhase};
use crate::run::RunError;
use moulinette_compile::deferral::remove_broken_code;
use moulinette_compile::diagnostics::MAX_SHOWN_ERRORS;
use moulinette_compile::program_stand_in;
use moulinette_compile::programs::Built;
use moulinette_host::scheduler::Phase;
use moulinette_model::crates::CrateRequest;
use moulinette_model::locale::msg;
use moulinette_model::run_results::{CompileError, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::{Finding, FindingKind, REMOVED_ITEM, REPLACED_FUNCTION};
use moulinette_submission::policy::{Admitted, RemovedCode, RemovedPart};

/// The most times that work is edited and compiled again.
const MAX_ROUNDS: usize = 16;

impl BuildPhase<'_> {
    /// Like [`Self::compile`], but removes the functions, imports and `mod` lines that do not
    /// compile, if this phase defers errors. Also returns the sources that the result belongs to.
    pub(super) async fn compile_deferring_errors(
        &self,
        submitted: Admitted,
        scope: &Scope,
    ) -> Result<(Built<Build>, Admitted), RunError> {
        let mode = BuildMode::Clean(scope);
        let mut result = self
            .compile_with_all_errors(submitted.clone(), mode)
            .await?;
        let mut errors = list_errors(&result);
        shorten_errors(&mut result);
        if errors.is_empty() || !self.may_defer(&errors) {
            return Ok((result, submitted));
        }

        // `result` stays the best build so far. A program may remain broken after its library builds.
        let mut result_sources = submitted.clone();
        let mut edited = submitted;
        let mut requests = list_requests(&mut result);
        let mut deferred = Vec::new();
        for _round in 0..MAX_ROUNDS {
            let Some(next) = self.edit(edited, errors.clone()).await else {
                break;
            };
            edited = next;
            add_new_errors(&mut deferred, errors);

            let mut built = self.compile_with_all_errors(edited.clone(), mode).await?;
            errors = list_errors(&built);
            requests.extend(list_requests(&mut built));
            match built {
                Err(RunResults::Refused { .. }) => return Ok((built, edited)),
                Ok(mut build) if builds_more(&build, &result) => {
                    build
                        .programs
                        .findings
                        .extend(edited.removed.iter().map(note_removal));
                    build.programs.deferred_errors.clone_from(&deferred);
                    result = Ok(build);
                    result_sources = edited.clone();
                }
                _ => {}
            }
            if errors.is_empty() {
                break;
            }
        }

        let has_failed = result.is_err();
        if let Some(findings) = findings_of(&mut result) {
            // Without its imports, the work no longer shows which crates it lacks.
            findings.extend(requests);
            if has_failed {
                findings.extend(errors.first().map(note_remaining_error));
            }
        }
        Ok((result, result_sources))
    }

    /// Returns whether work with these `errors` may be graded in part.
    fn may_defer(&self, errors: &[CompileError]) -> bool {
        // Work that contradicts the declarations of `[completion]` gets a provisional mark instead.
        let completion = self.package.exercise.completion.as_ref();
        let lacks_completion =
            completion.is_some_and(|it| errors.iter().any(|error| it.is_contradicted_by(error)));
        self.defers_errors && !lacks_completion
    }

    /// Returns `admitted` without the code that has `errors`, or `None` if no code can be removed.
    async fn edit(&self, mut admitted: Admitted, errors: Vec<CompileError>) -> Option<Admitted> {
        let job = move || remove_broken_code(&mut admitted, &errors).then_some(admitted);
        self.queue.run(Phase::Build, job).await
    }
}

/// Returns the errors in the library and the programs of a submission.
fn list_errors(built: &Built<Build>) -> Vec<CompileError> {
    match built {
        Ok(build) => program_stand_in::list_errors(&build.programs.unavailable),
        Err(rejected) => rejected.errors().to_vec(),
    }
}

/// Returns the findings that ask for a crate.
fn list_requests(built: &mut Built<Build>) -> Vec<Finding> {
    let mut findings = findings_of(built).cloned().unwrap_or_default();
    findings.retain(|it| CrateRequest::from_finding(it).is_some());
    findings
}

/// Returns whether more of the submission's crates compile in `build` than in the `earlier` build.
fn builds_more(build: &Build, earlier: &Built<Build>) -> bool {
    match earlier {
        Ok(earlier) => build.programs.unavailable.len() < earlier.programs.unavailable.len(),
        Err(_) => true,
    }
}

/// Adds the `errors` that earlier rounds have not reported, as far as a report shows them.
fn add_new_errors(shown: &mut Vec<CompileError>, mut errors: Vec<CompileError>) {
    errors.retain(|new| {
        !shown
            .iter()
            .any(|old| old.file == new.file && old.line == new.line)
    });
    shown.extend(errors);
    shown.truncate(MAX_SHOWN_ERRORS);
}

fn note_removal(code: &RemovedCode) -> Finding {
    let left_out = |name: &str| (REMOVED_ITEM, msg!("compile-removed-item", name = name));
    let (rule, message) = match &code.part {
        RemovedPart::Body(name) => (
            REPLACED_FUNCTION,
            msg!("compile-replaced-function", name = name.as_str()),
        ),
        RemovedPart::Function(name) => left_out(name),
        RemovedPart::Module(name) => left_out(&format!("mod {name}")),
        RemovedPart::Import => ("removed-import", msg!("compile-removed-import")),
    };
    Finding {
        kind: FindingKind::CompileError,
        rule: rule.to_owned(),
        file: code.file.clone(),
        line: *code.lines.start(),
        column: 0,
        message,
        reached_from: Vec::new(),
    }
}

/// Returns the finding that nothing was graded because of `error`.
fn note_remaining_error(error: &CompileError) -> Finding {
    Finding {
        kind: FindingKind::CompileError,
        rule: "remaining-error".to_owned(),
        file: error.file.clone(),
        line: error.line,
        column: 0,
        message: msg!("compile-remaining-error"),
        reached_from: Vec::new(),
    }
}
