//! Notes on work with which no test compiles, for the instructor who must decide about that work.

use moulinette_course::catalog::Package;
use moulinette_model::crates::CrateRequest;
use moulinette_model::locale::msg;
use moulinette_model::run_results::RunResults;
use moulinette_model::verdict::{Finding, UNCHANGED_STARTER, Verdict};
use moulinette_submission::policy::Admitted;
use moulinette_submission::sources::note;

/// Adds a note to `results` if no test has compiled, and `admitted` is the starter or has another
/// edition than the course.
pub(super) fn add_notes(results: &mut RunResults, admitted: &Admitted, package: &Package) {
    match results {
        RunResults::BuildFailed { findings, .. } => findings.extend(note_starter(admitted)),
        RunResults::Graded {
            checks, findings, ..
        } => {
            let mut tests = checks.iter().filter(|it| it.id.kind().is_test()).peekable();
            if tests.peek().is_some() && tests.all(|it| it.verdict == Verdict::NotCompiled) {
                findings.extend(note_starter(admitted).or_else(|| note_edition(admitted, package)));
            }
        }
        RunResults::Missing | RunResults::Unfinished { .. } | RunResults::Refused { .. } => {}
    }
}

fn note_starter(admitted: &Admitted) -> Option<Finding> {
    let is_starter = admitted.sources().is_starter(admitted.exercise());
    is_starter.then(|| note(UNCHANGED_STARTER, "", msg!("files-unchanged-starter")))
}

/// Returns a request for the work's edition, if that is not the course's. Unit tests are compiled in
/// the work's edition, in which they may be invalid.
fn note_edition(admitted: &Admitted, package: &Package) -> Option<Finding> {
    let manifest = admitted.manifest();
    let edition = manifest.edition_of(None)?.to_string();
    if edition == package.suite.targets.first()?.edition {
        return None;
    }

    let request = CrateRequest::new(&edition, CrateRequest::EDITION);
    Some(request.to_finding(manifest.line(&["package", "edition"])))
}
