//! Tells what the edits since the last commit do to the settings, the points and the samples' marks.

use std::collections::{BTreeMap, BTreeSet};

use super::{last_commit, samples};
use crate::{CliError, Common, selection, session};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_course::config::flat::{self, Values};
use moulinette_model::ids::{CheckId, CheckKind, ExerciseId};
use moulinette_model::points::Points;
use moulinette_model::text::list_first;
use moulinette_score as score;

/// The folders of a course whose edits can move points.
const PARTS: [&str; 4] = ["rubrics", "exercises", "reference", "templates"];

/// An edit of course.toml can affect every exercise. This many of those get details.
const MAX_AFFECTED: usize = 2;
/// Maximum number of other exercises that are named.
const MAX_NAMES: usize = 5;

/// A course at one time.
struct Version<'a> {
    course: &'a Course,
    catalog: &'a Catalog,
    common: &'a Common,
}

/// Returns the lines that compare `course` and its `catalog` with the last commit. There are none
/// outside a git checkout, or if no setting and no points have changed.
pub(super) fn describe(course: &Course, catalog: &Catalog, common: &Common) -> Vec<String> {
    let of_course = common.course.as_deref();
    let of_course = of_course.and_then(|root| last_commit::read_if_changed(root, &PARTS));
    let of_rubrics = common.rubrics.as_deref();
    let of_rubrics = of_rubrics.and_then(|folder| last_commit::read_if_changed(folder, &["."]));
    if of_course.is_none() && of_rubrics.is_none() {
        return Vec::new();
    }

    let mut committed = common.clone();
    committed.quiet = true;
    if let Some(copy) = &of_course {
        committed.course = Some(copy.path.clone());
    }
    if let Some(copy) = &of_rubrics {
        committed.rubrics = Some(copy.path.clone());
    }

    let present = Version {
        course,
        catalog,
        common,
    };
    match compare_with(&committed, &present) {
        Ok(lines) if lines.is_empty() => lines,
        Ok(lines) => [vec!["Changes since the last commit:".to_owned()], lines].concat(),
        Err(error) => {
            let heading = "The changes since the last commit cannot be shown:";
            let details = error.message().lines().map(|line| format!("  {line}"));
            Vec::from_iter(std::iter::once(heading.to_owned()).chain(details))
        }
    }
}

/// Returns the lines that compare the course which `committed` names with the `present` course.
fn compare_with(committed: &Common, present: &Version<'_>) -> Result<Vec<String>, CliError> {
    let course = session::course(committed)?;
    let (course, _) = selection::with_listings(&course, selection::ALL_EXERCISES, committed)?;
    let catalog = Catalog::read(&course, selection::ALL_EXERCISES)?;
    let earlier = Version {
        course: &course,
        catalog: &catalog,
        common: committed,
    };

    let mut lines = Vec::new();
    let settings = compare(
        &earlier.read_settings("course"),
        &present.read_settings("course"),
    );
    append_section(&mut lines, "course.toml", settings);

    let mut affected = Vec::new();
    let has_new_scale = catalog.rules.scale != present.catalog.rules.scale;
    let has_new_rounding = catalog.rules.rounding != present.catalog.rules.rounding;
    for (id, package) in &present.catalog.packages {
        let Some(before) = catalog.packages.get(id) else {
            lines.push(format!("  {id} is new"));
            continue;
        };

        let name = id.as_str();
        let has_new_settings = earlier.read_settings(name) != present.read_settings(name);
        let is_edited = has_new_settings || list_own_checks(before) != list_own_checks(package);
        let moves_marks = before.rubric != package.rubric || has_new_scale || has_new_rounding;
        if is_edited {
            lines.extend(describe_exercise(id, &earlier, present)?);
        } else if moves_marks {
            affected.push(id);
        }
    }
    for id in catalog.packages.keys() {
        if !present.catalog.packages.contains_key(id) {
            lines.push(format!("  {id} is removed"));
        }
    }

    let others = affected.split_off(affected.len().min(MAX_AFFECTED));
    for id in affected {
        lines.extend(describe_exercise(id, &earlier, present)?);
    }
    if !others.is_empty() {
        let names = Vec::from_iter(others.iter().map(ToString::to_string));
        let names = list_first(names, MAX_NAMES);
        lines.push(format!("  The edit also affects {names}"));
    }
    Ok(lines)
}

/// Returns the checks of `package` without the lints, which may come from course.toml.
fn list_own_checks(package: &Package) -> Vec<&CheckId> {
    let ids = package.checks.iter().map(|check| &check.id);
    ids.filter(|id| id.kind() != CheckKind::Lint).collect()
}

/// Returns the lines about the settings, the checks and the samples of the exercise `id`.
fn describe_exercise(
    id: &ExerciseId,
    earlier: &Version<'_>,
    present: &Version<'_>,
) -> Result<Vec<String>, CliError> {
    let mut lines = Vec::new();
    let name = id.as_str();
    let settings = compare(&earlier.read_settings(name), &present.read_settings(name));
    append_section(&mut lines, &format!("{id}.toml"), settings);

    // Both versions are shown on the present scale, so that a new scale alone moves no check.
    let scale = present.catalog.rules.scale;
    let show = |version: &Version<'_>| {
        let shares = list_shares(&version.catalog.packages[id]).into_iter();
        let points = shares.map(|(check, share)| (check, scale.points(share).number()));
        Values::from_iter(points.map(|(check, points)| (check, format!("{points:.2}"))))
    };
    let points = compare(&show(earlier), &show(present));
    append_section(&mut lines, &format!("Points of the checks of {id}"), points);

    let marks = compare(&earlier.mark_samples(id)?, &present.mark_samples(id)?);
    append_section(&mut lines, &format!("Marks of the samples of {id}"), marks);
    Ok(lines)
}

/// Returns the points of each check that counts, out of 100.
fn list_shares(package: &Package) -> BTreeMap<String, Points> {
    let mut shares = BTreeMap::new();
    for criterion in package.rubric.criteria() {
        let ids = criterion.checks.iter().map(|(id, _)| id.to_string());
        shares.extend(ids.zip(score::rounded_check_points(criterion)));
    }
    shares
}

impl Version<'_> {
    /// Returns the settings of the file `rubrics/NAME.toml`.
    fn read_settings(&self, name: &str) -> Values {
        let text = self.course.text(&format!("rubrics/{name}.toml"));
        flat::read(&text.unwrap_or_default())
    }

    /// Returns the mark of each sample of the exercise `id`, as text.
    fn mark_samples(&self, id: &ExerciseId) -> Result<Values, CliError> {
        let ids = std::slice::from_ref(id);
        let scored = samples::score(self.course, self.catalog, ids, self.common)?;

        let mut marks = Values::new();
        for (_, samples) in scored {
            for sample in &samples.marks {
                marks.insert(sample.name.clone(), samples::show_mark(sample));
            }
            for (name, reason) in samples.left_out {
                marks.insert(name, format!("unknown, since it {reason}"));
            }
        }
        Ok(marks)
    }
}

/// Returns a line such as `late.floor: 30 -> 20` for each key whose value differs.
fn compare(earlier: &Values, present: &Values) -> Vec<String> {
    let mut lines = Vec::new();
    for key in BTreeSet::from_iter(earlier.keys().chain(present.keys())) {
        let [old, new] = [earlier, present].map(|values| values.get(key));
        if old != new {
            let [old, new] = [old, new].map(|value| value.map_or("none", String::as_str));
            lines.push(format!("{key}: {old} -> {new}"));
        }
    }
    lines
}

/// Appends a `heading` and its `details` to `lines`, unless there are no details.
fn append_section(lines: &mut Vec<String>, heading: &str, details: Vec<String>) {
    if !details.is_empty() {
        lines.push(format!("  {heading}"));
        lines.extend(details.iter().map(|detail| format!("    {detail}")));
    }
}
