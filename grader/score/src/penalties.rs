//! Deducts points for findings, such as compiler warnings.

use crate::count;
use crate::scorecard::{CheckScore, PenaltyScore};
use moulinette_model::crates::{CrateRequest, RequestKind};
use moulinette_model::lint::Tool;
use moulinette_model::points::Points;
use moulinette_model::rubric::{Penalties, Penalty};
use moulinette_model::run_results::RunResults;
use moulinette_model::verdict::{Finding, FindingKind, MISPLACED_ENTRY};

/// Returns the findings of one exercise that the scorecard shows, sorted by file and line, without
/// duplicates. `prices` has the rubric's penalty for each kind of finding.
pub(crate) fn list_findings(results: &RunResults, prices: &Penalties) -> Vec<Finding> {
    let mut findings = match results {
        RunResults::Missing | RunResults::Unfinished { .. } => Vec::new(),
        RunResults::Refused { findings }
        | RunResults::BuildFailed { findings, .. }
        | RunResults::Graded { findings, .. } => findings.clone(),
    };
    findings.sort_by(|a, b| (&a.file, a.line, a).cmp(&(&b.file, b.line, b)));
    findings.dedup();

    // Nearly all work asks for a later release, which rarely is the cause of an error.
    let is_later_release = |it: CrateRequest| it.kind() == RequestKind::LaterRelease;
    findings.retain(|it| !CrateRequest::from_finding(it).is_some_and(is_later_release));

    // If every check passes, the right copy of each file was evidently graded, so the warning about
    // another copy is dropped.
    if let RunResults::Graded { checks, .. } = results
        && checks.iter().all(|check| check.verdict.is_pass())
    {
        findings.retain(|finding| finding.rule != MISPLACED_ENTRY);
    }

    // If missing documentation costs no points, the course does not ask for documentation.
    let docs_price = prices.missing_docs;
    let asks_for_docs = docs_price.each > Points::ZERO && docs_price.cap > Points::ZERO;
    if !asks_for_docs {
        findings.retain(|finding| finding.kind != FindingKind::MissingDocs);
    }
    if prices.docs_of_functions_only {
        findings.retain(|it| it.kind != FindingKind::MissingDocs || is_about_function(it));
    }
    findings
}

/// Returns whether a finding of missing documentation is about a function. The compiler names the
/// kind of item only in its message, as in `missing documentation for a method`.
fn is_about_function(finding: &Finding) -> bool {
    let problem = finding.message.text.split(':').next().unwrap_or_default();
    problem.ends_with(" function") || problem.ends_with(" method")
}

/// Removes from `findings` each compiler warning for which a lint among `checks` has a finding at
/// the same place, so that one mistake does not cost points twice.
pub(crate) fn remove_linted(findings: &mut Vec<Finding>, checks: &[CheckScore]) {
    for linted in checks.iter().flat_map(|check| &check.findings) {
        // The layout of a line has nothing to do with a warning about it.
        if linted.rule == Tool::Rustfmt.name() {
            continue;
        }

        let place = (&linted.file, linted.line, linted.column);
        findings.retain(|finding| {
            let is_same_place = (&finding.file, finding.line, finding.column) == place;
            finding.kind != FindingKind::Warning || !is_same_place
        });
    }
}

/// Returns the points lost for each kind of finding that costs points. `prices` has, for each kind,
/// the cost of one finding and the most that all such findings can cost.
pub(crate) fn charge(prices: &Penalties, findings: &[Finding]) -> Vec<PenaltyScore> {
    let once = prices.for_deferred_errors().unwrap_or(Points::FULL);
    let price_by_kind = [
        (
            FindingKind::CompileError,
            Penalty {
                each: once,
                cap: once,
            },
        ),
        (FindingKind::Policy, prices.policy),
        (FindingKind::Warning, prices.warning),
        (FindingKind::MissingDocs, prices.missing_docs),
    ];

    let mut penalties = Vec::new();
    for (kind, price) in price_by_kind {
        let count = count(findings.iter().filter(|finding| finding.kind == kind));
        let uncapped = price.each.times(u64::from(count));
        let lost = uncapped.min(price.cap);
        if lost > Points::ZERO {
            penalties.push(PenaltyScore {
                kind,
                count,
                lost,
                capped: uncapped >= price.cap && kind != FindingKind::CompileError,
            });
        }
    }
    penalties
}
