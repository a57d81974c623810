//! Runs the lints of an exercise: clippy, rustfmt, and the rules that forbid items and loops.
//!
//! One run of [`clippy`] serves all lints, since clippy also finds the uses of forbidden paths. The
//! tools get a [`copy`] of the submission in which attributes such as `#[allow]` are disabled. A
//! finding counts if it is in the student's own [`code`], and in the [`scope`] of its lint.

use sandbox::{Outcome, Resource, Termination};

use crate::context::{Context, PrepareError};
use crate::diagnostics::{self, Message};
use crate::reference::is_reference;
use crate::rustc::Builder;
use moulinette_course::listing::TargetKind;
use moulinette_model::ids::CheckId;
use moulinette_model::lint::{Lint, LintFinding};
use moulinette_model::locale::msg;
use moulinette_model::text::plain;
use moulinette_model::verdict::Verdict;
use moulinette_submission::outline::OtherBuild;
use moulinette_submission::policy::Admitted;

mod calls;
mod clippy;
mod code;
mod copy;
mod files;
mod helpers;
mod names;
mod rustfmt;
mod scope;
mod starter;
mod suggestion;
mod validate;

use calls::Call;
use clippy::Report;
use code::Code;
use scope::Scope;

/// The most findings that are kept for one lint. A lint with more findings earns no points, however
/// little each finding would cost.
const MAX_FINDINGS: usize = 500;

/// The most characters of a tool's error that a message quotes.
const MAX_QUOTED_CHARS: usize = 300;

/// The result of one lint.
#[derive(Debug)]
pub struct Linted {
    /// The ID of the lint's check.
    pub id: CheckId,
    /// The verdict, which is `Failed` if the code was checked and has findings.
    pub verdict: Verdict,
    /// The explanation of a verdict that findings do not explain, such as a failure of the tool.
    /// May be empty.
    pub detail: String,
    /// The limit that the tool has reached, if the verdict is `Exhausted`.
    pub resource: Option<Resource>,
    /// The lint's findings, sorted by file and line.
    pub findings: Vec<LintFinding>,
}

/// A submission that is being linted in one working directory.
struct Linter<'a> {
    context: &'a Context,
    builder: Builder<'a>,
    admitted: &'a Admitted,
    code: Code,
}

/// Runs `lints` on the submission `admitted`, which has passed the policy and compiles. Returns one
/// result for each lint, in the order of `lints`.
///
/// # Errors
///
/// Fails on a fault of the host. If the submission is the reference, also fails if a lint names
/// something that does not exist.
pub fn run(
    context: &Context,
    admitted: &Admitted,
    lints: &[Lint],
) -> Result<Vec<Linted>, PrepareError> {
    let workdir = context.build_dir()?;
    let builder = context.builder(&workdir);
    let linter = Linter {
        // `Code` holds the submission's files, and knows which parts of them the starter supplied.
        code: Code::read(context, admitted, &builder.cfg_of(admitted)),
        context,
        builder,
        admitted,
    };
    if is_reference(context, admitted) {
        linter.validate(lints)?;
    }

    // The lints that students may suppress run separately, on a copy of the submission that keeps
    // attributes such as `#[allow]`.
    let mut results = Vec::new();
    for may_suppress in [false, true] {
        let mut group = lints.to_vec();
        group.retain(|lint| lint.may_suppress == may_suppress);
        if !group.is_empty() {
            results.extend(linter.run_group(&group, may_suppress)?);
        }
    }

    results.sort_by_key(|linted| lints.iter().position(|lint| lint.id == linted.id.name()));
    Ok(results)
}

impl Linter<'_> {
    /// Runs `lints` with one shared run of clippy, and returns their results. `may_suppress` says
    /// whether students may silence findings with attributes such as `#[allow]`, and must be the
    /// same for all `lints`.
    fn run_group(&self, lints: &[Lint], may_suppress: bool) -> Result<Vec<Linted>, PrepareError> {
        // Even without clippy, only the compiler can tell which files are part of the crates.
        let report = self.run_clippy(lints, may_suppress)?;
        if let Some(failure) = &report.checked.failure {
            return Ok(lints.iter().map(|lint| unchecked(lint, failure)).collect());
        }
        // A lint that is limited to some functions also covers the functions that the student has
        // added and that are called from there. Ask the compiler for these calls. If that fails,
        // only such limited lints go unchecked.
        let mut calls = Ok(Vec::new());
        if lints.iter().any(|lint| !lint.functions.is_empty()) {
            calls = self.find_calls()?;
        }

        let mut results = Vec::new();
        for lint in lints {
            results.push(match &calls {
                Ok(calls) => self.run_lint(lint, &report, calls)?,
                Err(_) if lint.functions.is_empty() => self.run_lint(lint, &report, &[])?,
                Err(failure) => unchecked(lint, failure),
            });
        }
        Ok(results)
    }

    /// Returns the result of one lint. `report` comes from the run of clippy that all lints share,
    /// and `calls` are the uses of the functions that the student has added.
    fn run_lint(
        &self,
        lint: &Lint,
        report: &Report,
        calls: &[Call<'_>],
    ) -> Result<Linted, PrepareError> {
        let compiled = &report.checked.files;

        // The scope is the code that the lint applies to: all compiled files, or the lint's
        // `functions` and the added code that they use. If the student wrote none of that code, the
        // lint is not run.
        let scope = Scope::of(lint, &self.code, compiled, calls);
        if !scope.has_work() {
            return Ok(self.untouched(lint));
        }

        let findings = if lint.rustfmt {
            match self.run_rustfmt(lint, &scope, compiled)? {
                Ok(findings) => findings,
                // rustfmt itself failed, so the verdict describes that failure.
                Err(failure) => return Ok(unchecked(lint, &failure)),
            }
        } else {
            let mut findings = self.select_findings(lint, &scope, report);
            findings.extend(scope.forbidden_loops(lint));
            findings
        };

        // Even without findings, a lint is inconclusive if a `cfg` may hide a forbidden call.
        if findings.is_empty() {
            Ok(self.pass_unless_hidden(lint, &scope))
        } else {
            Ok(fail(lint, findings))
        }
    }

    /// Returns the result of a lint without findings: `Passed`, or `Inconclusive` if a `cfg` may
    /// hide a forbidden call. `scope` is the code that the lint applies to.
    ///
    /// Like `cargo clippy`, the lint has seen the code of only one build. Unit tests and budgets
    /// are built with other conditions, so a forbidden call under `#[cfg(test)]`, for example,
    /// would earn their points unnoticed.
    fn pass_unless_hidden(&self, lint: &Lint, scope: &Scope<'_>) -> Linted {
        if lint.forbid.is_empty() {
            return Linted::new(lint, Verdict::Passed);
        }

        // Unit tests are the tests of any target other than integration tests and doctests.
        let mut programs = self.builder.suite.listing.programs.iter();
        let has_unit_tests = programs.any(|program| {
            !matches!(program.kind, TargetKind::Test | TargetKind::Doc) && !program.tests.is_empty()
        });
        let has_work_files = !self.builder.suite.work_files.is_empty();
        let has_unit_tests = has_unit_tests || has_work_files;
        let has_budgets = !self.context.package.exercise.budgets.is_empty();

        let builds = [
            (OtherBuild::UnitTests, has_unit_tests, "unit tests"),
            (OtherBuild::Budgets, has_budgets, "budgets"),
        ];

        // `find_switch` finds a `cfg` that the student has added, and under which `build` compiles
        // different code from the code that the lint has seen. Such a `cfg` matters only if the
        // exercise grades that build.
        for (build, is_graded, checks) in builds {
            if is_graded && let Some((path, line)) = scope.find_switch(build) {
                let detail = format!(
                    "{path}:{line}: the {checks} run other code than was checked; remove this `cfg`"
                );
                let undecided = Linted::new(lint, Verdict::Inconclusive);
                return Linted {
                    detail,
                    ..undecided
                };
            }
        }
        Linted::new(lint, Verdict::Passed)
    }

    /// Returns the result of a lint whose scope has no code that the student wrote. The verdict is
    /// `NotRun`, with a finding that says why.
    fn untouched(&self, lint: &Lint) -> Linted {
        let entry = self.admitted.targets().entry.as_deref().unwrap_or_default();
        let finding = self
            .code
            .finding(entry, &(0..0), "untouched", msg!("lint-untouched"));
        Linted {
            findings: vec![finding],
            ..Linted::new(lint, Verdict::NotRun)
        }
    }
}

impl Linted {
    fn new(lint: &Lint, verdict: Verdict) -> Self {
        Self {
            id: lint.check_id(),
            verdict,
            detail: String::new(),
            resource: None,
            findings: Vec::new(),
        }
    }
}

/// Returns the result of a lint that has `findings`.
fn fail(lint: &Lint, mut findings: Vec<LintFinding>) -> Linted {
    // A module may be part of several crates, and a macro is reported for each call.
    findings.sort();
    findings.dedup();

    let mut linted = Linted::new(lint, Verdict::Failed);
    if findings.len() > MAX_FINDINGS {
        findings.truncate(MAX_FINDINGS);
        linted.verdict = Verdict::Exhausted;
        linted.resource = Some(Resource::Output);
    }
    Linted { findings, ..linted }
}

/// Returns the result of a lint whose tool, such as clippy or rustfmt, could not check the code.
/// `failure` says how the tool ended. The tool has failed repeatedly although the control passed,
/// so the host is not at fault.
fn unchecked(lint: &Lint, failure: &Outcome) -> Linted {
    let (verdict, resource) = match failure.termination {
        Termination::TimedOut(_) => (Verdict::TimedOut, None),
        Termination::Exhausted(resource) => (Verdict::Exhausted, Some(resource)),
        // The code compiles, so this may be a fault of the tool.
        _ => (Verdict::Inconclusive, None),
    };

    let mut detail = format!(
        "the code could not be checked: the tool {}",
        failure.termination
    );

    // Quote the first error that has an error code, such as `E0308`.
    let messages = diagnostics::read(&failure.stderr);
    let is_coded_error = |message: &&Message| message.is_error() && !message.code.is_empty();
    if let Some(error) = messages.iter().find(is_coded_error) {
        detail += &format!(": {}", plain(&error.text, MAX_QUOTED_CHARS));
    }

    Linted {
        detail,
        resource,
        ..Linted::new(lint, verdict)
    }
}
