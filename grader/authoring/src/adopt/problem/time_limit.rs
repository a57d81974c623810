//! Chooses the time limit of a problem, from the package and from its accepted solutions.

use super::Problem;
use moulinette_compile::reference;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;

/// A stated limit is raised unless it is this many times the time of the slowest solution.
const MARGIN: f64 = 2.0;

/// A package's settings for the time limit. Times are in seconds.
#[derive(Debug, Clone, Copy)]
pub(in crate::adopt) struct TimeLimit {
    pub(super) stated: Option<f64>,
    /// The ratio of a derived limit to the time of the slowest accepted solution.
    pub(super) multiplier: f64,
    /// A derived limit is a multiple of this time.
    pub(super) resolution: f64,
}

impl TimeLimit {
    /// Returns the limit in milliseconds and a line for the summary. `slowest` is the longest time
    /// that an accepted solution needs for a case.
    pub(super) fn choose(self, slowest: f64) -> (u64, String) {
        let round_up = |time: f64| (time / self.resolution).ceil().max(1.0) * self.resolution;
        let (seconds, source) = match self.stated {
            Some(stated) if slowest * MARGIN <= stated => {
                (stated, "as the package states".to_owned())
            }
            Some(stated) => (
                round_up(slowest * MARGIN),
                format!("since an accepted solution needs over half of the stated {stated} s"),
            ),
            None => (
                round_up(slowest * self.multiplier),
                format!(
                    "since the package states none: {} times the slowest accepted solution in \
                     Rust, rounded up",
                    self.multiplier
                ),
            ),
        };

        let cpu_ms = ((seconds * 1000.0).round() as u64).clamp(10, 600_000);
        let shown = cpu_ms as f64 / 1000.0;
        (cpu_ms, format!("the time limit is {shown} s, {source}"))
    }
}

impl Problem {
    /// Grades the other accepted solutions, and returns the time limit in milliseconds with lines
    /// for the summary. `reference_checks` are the results of the first solution.
    pub(in crate::adopt) async fn find_time_limit(
        &self,
        grader: &Grader,
        course: &Course,
        package: &Package,
        reference_checks: &[CheckRecord],
    ) -> Result<(u64, Vec<String>), RunError> {
        let mut passed = reference_checks.to_vec();
        let mut remarks = Vec::new();
        for (path, files) in &self.other_solutions {
            let mut sources = reference::sources(course, package);
            sources.files.clear();
            for (name, bytes) in files.iter().filter(|(name, _)| name.ends_with(".rs")) {
                let text = String::from_utf8_lossy(bytes).into_owned();
                sources.files.insert(name.clone(), text);
            }

            match grader.check(package, sources, &Scope::All).await? {
                RunResults::Graded { checks, .. }
                    if checks.iter().all(|it| it.verdict.is_pass()) =>
                {
                    passed.extend(checks);
                }
                _ => remarks.push(format!(
                    "`{path}` does not pass every case, so its time does not count"
                )),
            }
        }

        let slowest_ms = passed.iter().map(|check| check.cpu_ms).fold(0.0, f64::max);
        let (cpu_ms, remark) = self.limits.time.choose(slowest_ms / 1000.0);
        remarks.push(remark);
        Ok((cpu_ms, remarks))
    }
}
