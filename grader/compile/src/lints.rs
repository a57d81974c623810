//! Runs the lints of an exercise: clippy, rustfmt, and the rules that forbid items and loops.
//!
//! Facts about the code come from the compiler and clippy, which repeat the [`graded`] builds.
//! Clippy's own lints also run on a [`copy`] that keeps the starter's attributes. A finding counts
//! if it is in the student's own [`code`], and in the [`scope`] of its lint.

use std::collections::BTreeSet;

use sandbox::Resource;

use crate::context::{Context, PrepareError};
use crate::programs::Compilations;
use crate::reference::is_reference;
use crate::rustc::{BuildError, Builder};
use moulinette_course::config::lint_tools;
use moulinette_model::ids::CheckId;
use moulinette_model::lint::{Lint, LintFinding, Tool, UNTOUCHED};
use moulinette_model::locale::msg;
use moulinette_model::verdict::Verdict;
use moulinette_submission::policy::{Admitted, RemovedPart};

mod alignment;
mod bans;
mod builds;
mod callers;
mod clippy;
mod code;
mod copy;
mod dump;
mod forbid;
mod graded;
mod graph;
mod helpers;
mod names;
mod rustfmt;
mod scope;
mod starter;
mod stop;
mod suggestion;
#[cfg(test)]
pub(crate) mod testing;
mod text;
mod validate;

use builds::Build;
use code::Code;
use copy::Report;
use graded::Graded;
use names::Names;
use scope::{Extent, Scope};
use starter::Starter;
use stop::{Memo, Stop, Unchecked};
pub use validate::validate_names;

/// The most findings that are kept for one lint. A lint with more findings earns no points, however
/// little each finding would cost.
const MAX_FINDINGS: usize = 500;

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
    builder: &'a Builder<'a>,
    admitted: &'a Admitted,
    lints: &'a [Lint],
    code: Code<'a>,
    graded: Graded<'a>,
    /// The lints and groups of the installed clippy.
    names: Memo<Names>,
    /// Clippy's report for each value of [`copy::Attributes`].
    reports: [Memo<Report<'a>>; 3],
}

/// Runs `lints` on the submission `admitted`, which the `compilations` have built for its checks.
/// Returns one result for each lint, in the order of `lints`.
///
/// # Errors
///
/// Fails on a fault of the host. If the submission is the reference, also fails if a lint names
/// something that does not exist.
pub fn run(
    context: &Context,
    admitted: &Admitted,
    compilations: &Compilations,
    lints: &[Lint],
) -> Result<Vec<Linted>, PrepareError> {
    let workdir = context.build_dir()?;
    let builder = context.builder(&workdir);
    let sources = admitted.sources();

    let copies = builds::copy_distinct(&compilations.calls, sources, workdir.path())?;
    let builds = Vec::from_iter(copies.iter().map(|it| Build::new(it, &copies, sources)));
    let has_functions = lints.iter().any(|lint| !lint.functions.is_empty());
    let graded = Graded::new(&builder, &builds, has_functions);

    let compiled = match find_compiled_files(&graded, admitted) {
        Ok(paths) => paths,
        Err(stop) => {
            let unchecked = stop.into_unchecked()?;
            return Ok(lints
                .iter()
                .map(|it| Linted::unchecked(it, &unchecked))
                .collect());
        }
    };
    let cfg = builder.cfg_of(admitted);
    let starter = Starter::read(context, &compiled, &cfg);
    let linter = Linter {
        context,
        builder: &builder,
        admitted,
        lints,
        code: Code::read(sources, compiled, starter, &cfg),
        graded,
        names: Memo::default(),
        reports: Default::default(),
    };
    if is_reference(context, admitted) {
        linter.validate()?;
    }

    let mut results = Vec::new();
    for lint in lints {
        results.push(match linter.run_lint(lint) {
            Ok(linted) => linted,
            Err(stop) => Linted::unchecked(lint, &stop.into_unchecked()?),
        });
    }
    Ok(results)
}

/// Returns the paths of the submitted files that are code of a crate.
fn find_compiled_files<'a>(
    graded: &Graded<'a>,
    admitted: &'a Admitted,
) -> Result<BTreeSet<&'a str>, Stop> {
    let work_files = &admitted.exercise().tests.work_files;
    let mut paths = BTreeSet::from_iter(work_files.iter().map(String::as_str));
    for build in graded.builds {
        paths.extend(build.compilation.own_files.values().map(String::as_str));
    }

    // The compiler reads other files as data too. Those that are code have parts of items.
    let is_rust_file = |path: &str| !admitted.sources().assets.contains_key(path);
    if !paths.iter().all(|path| is_rust_file(path)) {
        let starts = graded.graph()?.items.iter().flat_map(|item| &item.starts);
        let with_code = BTreeSet::from_iter(starts.map(|(path, _)| *path));
        paths.retain(|path| is_rust_file(path) || with_code.contains(path));
    }
    Ok(paths)
}

impl<'a> Linter<'a> {
    fn run_lint(&self, lint: &Lint) -> Result<Linted, Stop> {
        let scope = self.scope_of(lint)?;
        let has_work = scope.has_work(&self.code);
        if !has_work && !lint.include_starter {
            return Ok(self.untouched(lint));
        }

        let mut findings = if lint.rustfmt {
            self.run_rustfmt(lint, &scope)?
        } else if lint.forbid.is_empty() {
            self.find_with_clippy(lint, &scope)?
        } else {
            self.find_forbidden(lint, &scope)?
        };

        findings.retain(|finding| !self.is_due_to_removal(lint, finding));

        let unearned = if has_work {
            self.find_replaced_function(lint, &scope)
        } else {
            Some(self.untouched(lint))
        };
        if let Some(mut linted) = unearned {
            // Otherwise, rewriting none of the starter would avoid a cap that rewriting half gets.
            linted.findings.extend(fail(lint, findings).findings);
            Ok(linted)
        } else if findings.is_empty() {
            Ok(Linted::new(lint, Verdict::Passed))
        } else {
            Ok(fail(lint, findings))
        }
    }

    /// Returns whether `finding` is about a placeholder or an empty line that the grader has left in
    /// place of code that does not compile.
    fn is_due_to_removal(&self, lint: &Lint, finding: &LintFinding) -> bool {
        // An empty line can make the next or the previous empty line superfluous.
        let margin = u32::from(lint.rustfmt);
        let mut removed = self
            .admitted
            .removed
            .iter()
            .filter(|it| it.file == finding.file);
        let touches_removal = removed.any(|it| {
            finding.line <= it.lines.end() + margin
                && finding.end_line + margin >= *it.lines.start()
        });
        touches_removal && lint.forbid.is_empty()
    }

    /// Returns a result without points if `lint` applies to a function that was replaced by a
    /// placeholder. No tool has read that function's body, which may break the rule.
    fn find_replaced_function(&self, lint: &Lint, scope: &Scope<'a>) -> Option<Linted> {
        self.admitted.removed.iter().find_map(|removed| {
            let RemovedPart::Body(name) = &removed.part else {
                return None;
            };
            let (path, file) = self.code.files.get_key_value(removed.file.as_str())?;

            let mut fragments = file.outline.fragments.iter();
            let covered = fragments.find(|it| {
                let (line, _) = file.text.position(it.bytes.start);
                removed.lines.contains(&line) && scope.contains(path, &it.bytes)
            })?;

            let message = msg!("lint-replaced-function", name = name.as_str());
            Some(Linted {
                findings: vec![self.code.finding(path, &covered.bytes, UNTOUCHED, message)],
                ..Linted::new(lint, Verdict::NotRun)
            })
        })
    }

    /// Returns the code that `lint` applies to.
    fn scope_of(&self, lint: &Lint) -> Result<Scope<'a>, Stop> {
        let mut covered = None;
        if !lint.functions.is_empty() {
            let graph = self.graded.graph()?;
            let items = helpers::find(lint, graph, &self.code).into_iter();
            covered = Some(Extent::of(items.map(|index| &graph.items[index])));
        }
        Ok(Scope {
            covered,
            includes_starter: lint.include_starter,
        })
    }

    fn names(&self) -> Result<&Names, Stop> {
        self.names.get(|| {
            let help = self.builder.toolchain.clippy_help();
            Ok(Names::parse(&help.map_err(BuildError::from)?))
        })
    }

    /// Returns the text of the course's settings file for `tool`, which is empty if there is none.
    fn settings(&self, tool: Tool) -> String {
        lint_tools::settings(&self.context.env.course, self.builder.exercise, tool)
    }

    /// Returns the Rust paths of the items that the `lints` forbid, in the absolute form that
    /// clippy's settings need.
    fn forbidden_paths(&self, lints: &[Lint]) -> Vec<String> {
        let written = lints.iter().flat_map(Lint::forbidden_paths);
        let crate_name = &self.builder.suite.crate_name;
        let paths = written.map(|path| lint_tools::absolute_path(path, crate_name));
        Vec::from_iter(BTreeSet::from_iter(paths))
    }

    /// Returns the result of a lint whose scope has no code that the student wrote. The verdict is
    /// `NotRun`, with a finding that says why.
    fn untouched(&self, lint: &Lint) -> Linted {
        let entry = self
            .admitted
            .targets()
            .graded_root
            .as_deref()
            .unwrap_or_default();
        let finding = self
            .code
            .finding(entry, &(0..0), UNTOUCHED, msg!("lint-untouched"));
        Linted {
            findings: vec![finding],
            ..Linted::new(lint, Verdict::NotRun)
        }
    }
}

impl Linted {
    fn unchecked(lint: &Lint, unchecked: &Unchecked) -> Self {
        Self {
            detail: unchecked.detail.clone(),
            resource: unchecked.resource,
            ..Self::new(lint, unchecked.verdict)
        }
    }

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
    // A module may be part of several crates, and a macro is reported for each call. Only findings
    // in the copy have advice.
    let key = |it: &LintFinding| {
        let range = (it.line, it.column, it.end_line, it.end_column);
        (it.file.clone(), range, it.rule.clone(), it.message.clone())
    };
    findings.sort_by_cached_key(|it| (key(it), it.help.is_empty()));
    findings.dedup_by(|later, earlier| {
        later == earlier || (later.help.is_empty() && key(later) == key(earlier))
    });

    let mut linted = Linted::new(lint, Verdict::Failed);
    if findings.len() > MAX_FINDINGS {
        findings.truncate(MAX_FINDINGS);
        linted.verdict = Verdict::Exhausted;
        linted.resource = Some(Resource::Output);
    }
    Linted { findings, ..linted }
}
