//! Computes the marks of an exercise's samples from their recorded verdicts, without a build.

use std::cmp::Reverse;

use super::{Expected, Sample, to_sources};
use crate::verify::Problem;
use crate::verify::results::{self, Verdicts};
use moulinette_compile::programs::list_placeholders;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::score_alone;
use moulinette_engine::run::checks::record;
use moulinette_model::ids::CheckId;
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::verdict::Verdict;

/// The samples of one exercise, by whether they have a mark.
#[derive(Debug, Default)]
pub struct SampleMarks {
    /// The marks, highest first, and then by name.
    pub marks: Vec<SampleMark>,
    /// The name of each sample without a mark, with the reason.
    pub left_out: Vec<(String, NoMark)>,
}

/// The mark that `grade` gives to a sample, before penalties.
#[derive(Debug)]
pub struct SampleMark {
    /// The name of the sample's folder.
    pub name: String,
    /// The description in expected.toml.
    pub about: String,
    /// The mark on the course's scale, or the lower bound of a provisional mark.
    pub mark: Points,
    /// The upper bound of a provisional mark.
    pub at_most: Option<Points>,
    /// Whether a cap has lowered the mark.
    pub is_capped: bool,
}

/// The reason why the recorded verdicts of a sample give no mark.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoMark {
    /// `grade` may replace the broken functions, and the verdicts after that are not recorded.
    #[error("does not compile")]
    NotCompiled,
    /// A check counts, but does not run on the sample in `verify`.
    #[error("has no verdict for `{0}`")]
    NoVerdict(CheckId),
    /// A lint that costs points per finding has failed.
    #[error("has no number of findings for `{0}`")]
    NoFindings(CheckId),
    /// A file of the sample is missing or wrong.
    #[error("is invalid: {0}")]
    Invalid(Problem),
}

/// Scores each sample of `package` under `rules`.
///
/// `package` has only the checks that are graded. `whole` is the same exercise with every check
/// that expected.toml may list, such as the checks of extensions.
pub fn score_all(
    course: &Course,
    package: &Package,
    whole: &Package,
    rules: &CourseRules,
) -> SampleMarks {
    let mut all = SampleMarks::default();
    for sample in Sample::all(course, &package.exercise.id) {
        match score(&sample, course, package, whole, rules) {
            Ok(mark) => all.marks.push(mark),
            Err(reason) => all.left_out.push((sample.short_name().to_owned(), reason)),
        }
    }

    all.marks.sort_by_key(|it| Reverse(it.mark));
    all
}

fn score(
    sample: &Sample,
    course: &Course,
    package: &Package,
    whole: &Package,
    rules: &CourseRules,
) -> Result<SampleMark, NoMark> {
    let invalid = |error| NoMark::Invalid(Problem::new(sample.expected_path(), error));
    let expected = sample.read_expected(course).map_err(invalid)?;
    let verdicts = expected.verdict_of_each_check(whole).map_err(invalid)?;
    let results = to_results(&expected, verdicts, package, rules)?;

    // The upper bound of a provisional mark depends on the unwritten functions.
    let files = sample
        .files(course)
        .map_err(|error| NoMark::Invalid(Problem::new(sample.folder(), error)))?;
    let sources = to_sources(files, &package.suite.test_work);
    let placeholders = list_placeholders(&package.exercise, &sources);

    let card = score_alone(package, rules, results, placeholders);
    Ok(SampleMark {
        name: sample.short_name().to_owned(),
        about: expected.about,
        mark: card.mark.expect("graded work has a mark"),
        at_most: card.mark_at_most,
        is_capped: card.exercises[0].cap.is_some(),
    })
}

/// Returns the results that the checks of `package` have with the recorded `verdicts`.
fn to_results(
    expected: &Expected,
    mut verdicts: Verdicts,
    package: &Package,
    rules: &CourseRules,
) -> Result<RunResults, NoMark> {
    // `default` does not cover the lints of course.toml.
    for lint in results::course_lints(rules) {
        if !expected.lists(&lint) {
            verdicts.remove(&lint);
        }
    }
    if !results::expects_build(&verdicts) {
        return Err(NoMark::NotCompiled);
    }

    let mut records = Vec::new();
    for id in package.checks.iter().map(|check| &check.id) {
        let counts = !package.rubric.voided().contains_key(id);
        match verdicts.get(id) {
            Some(Verdict::Failed) if deducts_per_finding(package, id) => {
                return Err(NoMark::NoFindings(id.clone()));
            }
            Some(&verdict) => records.push(record(id.clone(), verdict, "")),
            None if counts => return Err(NoMark::NoVerdict(id.clone())),
            None => {}
        }
    }
    Ok(RunResults::graded(records, Vec::new()))
}

/// Returns whether the criterion of the check `id` has `per_finding`.
fn deducts_per_finding(package: &Package, id: &CheckId) -> bool {
    let criteria = package.rubric.criteria().iter();
    let deducting = criteria.filter(|criterion| criterion.per_finding.is_some());
    let mut checks = deducting.flat_map(|criterion| &criterion.checks);
    checks.any(|(check, _)| check == id)
}
