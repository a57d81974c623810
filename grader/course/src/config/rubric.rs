//! Parses `rubrics/exNN.toml` and assigns each check to a criterion.
//!
//! A *criterion* is a group of checks that share a number of points. Unless every *critical* check
//! passes, the exercise is marked out of a *cap*. A *voided* check counts for nobody.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::Deserialize;

use super::percentages::PercentageReader;
use super::source::{Source, parse};
use crate::diagnostic::Diagnostic;
use moulinette_model::budget::Limit;
use moulinette_model::check::CheckInfo;
use moulinette_model::exact::Exact;
use moulinette_model::ids::{CheckId, CheckKind, CriterionId, ExerciseId};
use moulinette_model::language::{Language, Text};
use moulinette_model::locale::{self, tr};
use moulinette_model::percentage::Percentage;
use moulinette_model::points::Points;
use moulinette_model::rubric::{
    Criterion, Critical, Penalties, Penalty, PreparedDeduction, Rubric, RubricError, Rule,
};
use moulinette_model::rules::CourseRules;
use moulinette_model::verdict_rules::VerdictRules;

mod budgets;
mod course_lints;
mod selectors;
mod void;

pub use budgets::explain_limits;
pub(crate) use selectors::selects;
use selectors::{CheckWeight, Known, assign_checks, assign_weights, validate_selectors};
pub use selectors::{left_to_star, list_critical};

/// The advice that is shown when a rubric names a test that exercise.toml skips.
pub(crate) const SKIPPED_REMEDY: &str = "`[tests.skip]` leaves that test out; remove it here";

/// The marking scheme of one exercise: `rubrics/exNN.toml`.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct RubricFile {
    /// The exercise ID, which is also the file name.
    exercise: ExerciseId,
    /// Selectors of the critical checks, usually invariants such as `I1`. Unless they all pass, the exercise is capped.
    #[serde(default)]
    critical: Vec<String>,
    /// The mark out of which the exercise is marked if a critical check fails, such as "60%" or
    /// "12/20". Defaults to the value in course.toml.
    critical_cap: Option<Percentage>,
    /// The criteria. The points of those without `bonus` may have any sum, which is scaled to 100.
    criterion: Vec<CriterionTable>,
    /// Penalties that differ from the defaults in course.toml.
    #[serde(default)]
    penalties: PenaltyOverrides,
    /// Checks that count for nobody: the reason, which students see, by selector, such as a check's
    /// ID or `R5`.
    #[serde(default)]
    void: BTreeMap<String, Text>,
    /// The limit of each budget, by check ID: a growth exponent, a multiple of the reference's time,
    /// or a count.
    #[serde(default)]
    budget_limits: BTreeMap<CheckId, Limit>,
    /// Selectors of the checks that must pass for a budget to count, by the budget's check ID. The
    /// default is the critical checks, or else all tests and hidden checks outside bonuses.
    #[serde(default)]
    budget_needs: BTreeMap<CheckId, Vec<String>>,
    /// The checks of weight 0. The command `handout` writes this key, since it lists these checks
    /// in no criterion.
    #[serde(default)]
    #[schemars(skip)]
    weightless: BTreeSet<CheckId>,
}

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
struct PenaltyOverrides {
    warning: Option<Penalty>,
    missing_docs: Option<Penalty>,
    docs_of_functions_only: Option<bool>,
    policy: Option<Penalty>,
    compile_error: Option<Points>,
}

/// A group of checks that share points, or points that are given by hand.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
struct CriterionTable {
    /// A name that is unique in the rubric.
    id: CriterionId,
    /// The heading in statements and reports.
    title: Text,
    /// The points of all its checks together, with at most two decimals. 0 switches the criterion
    /// off: its checks run, but do not count.
    points: Points,
    /// Selectors: check IDs, patterns such as `budget/*`, or requirement IDs such as `R3`.
    #[serde(default)]
    checks: Vec<String>,
    /// Whether the criterion is marked by hand, in place of `checks`.
    #[serde(default)]
    manual: bool,
    /// Advice for the markers of a manual criterion, in Markdown. Students never see the note.
    note: Option<String>,
    /// The deductions that the markers of a manual criterion can apply.
    #[serde(default)]
    deduction: Vec<PreparedDeduction>,
    /// The rule that turns passed checks into points.
    #[serde(default)]
    rule: Rule,
    /// The points that each finding costs, down to 0. Only for a criterion of lints.
    #[schemars(extend("minimum" = 0.01))]
    per_finding: Option<Points>,
    /// Weights by selector. Other checks weigh 1. A check of weight 0 runs, but does not count.
    #[serde(default)]
    weights: BTreeMap<String, CheckWeight>,
    /// The factor by which the criterion's points are multiplied. The command `handout` writes this
    /// key in place of rescaled points, which could need more than two decimals.
    #[schemars(skip)]
    factor: Option<Exact>,
    /// Whether its points come on top of the 100.
    #[serde(default)]
    bonus: bool,
}

impl PenaltyOverrides {
    /// Returns the course's `defaults` with these overrides.
    fn apply(&self, defaults: &Penalties) -> Penalties {
        Penalties {
            warning: self.warning.unwrap_or(defaults.warning),
            missing_docs: self.missing_docs.unwrap_or(defaults.missing_docs),
            docs_of_functions_only: self
                .docs_of_functions_only
                .unwrap_or(defaults.docs_of_functions_only),
            policy: self.policy.unwrap_or(defaults.policy),
            compile_error: self.compile_error.or(defaults.compile_error),
        }
    }
}

/// Parses the rubric of `exercise` from `text`. `path` names the file in error messages.
///
/// Each of `checks` must end up in exactly one criterion. `rules` supply the default penalties and
/// cap.
pub fn rubric(
    path: &str,
    text: &str,
    exercise: &ExerciseId,
    checks: &[CheckInfo],
    rules: &CourseRules,
) -> Result<Rubric, Vec<Diagnostic>> {
    rubric_with_skipped(path, text, exercise, checks, &[], rules, false)
}

/// Parses and validates the rubric of `exercise`, like [`rubric`]. `text` is the TOML, and `path`
/// names the file in error messages.
///
/// `checks` are the exercise's checks, which the rubric must assign to criteria. `skipped` are the
/// tests that `[tests.skip]` in exercise.toml leaves out. If the rubric names such a test, the
/// error says why the test is not among the `checks`. `is_recorded` says whether `text` is a
/// class's record.
pub(crate) fn rubric_with_skipped(
    path: &str,
    text: &str,
    exercise: &ExerciseId,
    checks: &[CheckInfo],
    skipped: &[CheckId],
    rules: &CourseRules,
    is_recorded: bool,
) -> Result<Rubric, Vec<Diagnostic>> {
    let known = Known { checks, skipped };
    let percentages = PercentageReader {
        scale: rules.scale,
        is_recorded,
    };

    parse(path, text, |file: RubricFile, source| {
        if file.exercise != *exercise {
            let remedy = format!("write `{exercise}`, or rename the file");
            source.report("exercise", "the ID differs from the file name", &remedy);
        }
        for (index, table) in file.criterion.iter().enumerate() {
            // The points of a manual criterion are given by hand, not by checks.
            if table.manual {
                validate_manual(index, table, source);
                validate_prepared_deductions(index, table, source);
            } else {
                validate_automatic(index, table, source);
            }
        }

        let mut tables = file.criterion;
        let lint_tables = course_lints::to_tables(&rules.lints, &tables, known);
        let lint_criteria = Vec::from_iter(lint_tables.iter().map(|table| table.id.clone()));
        tables.extend(lint_tables);

        let mut voided = void::select(file.void, known, source);
        let mut weightless = file.weightless;
        let mut criteria = build_criteria(tables, known, &voided, &mut weightless, source);
        for id in &weightless {
            let reason = Text::from_fn(|language| locale::with(language, || tr!("weight-zero")));
            voided.entry(id.clone()).or_insert(reason);
        }

        // The rubric's own penalties and cap override the defaults of the course.
        let penalties = file.penalties.apply(&rules.penalties);
        let own_cap = file
            .critical_cap
            .and_then(|cap| percentages.read_threshold("critical_cap", cap, source));
        let critical = Critical {
            checks: select_critical(&file.critical, known, source),
            cap: own_cap.unwrap_or(rules.critical_cap),
        };

        budgets::validate_keys("budget_limits", file.budget_limits.keys(), known, source);
        let budget_needs = budgets::select_needs(&file.budget_needs, known, source);

        // Errors are located by the positions of the criteria, so validate before any is removed.
        assemble(file.exercise.clone(), criteria.clone(), penalties, source)?;

        criteria.retain(|it| it.points > Points::ZERO);

        // A criterion whose checks all weigh 0 must not dilute the points of hand marks and bonuses.
        criteria.retain(|it| it.manual || it.checks.iter().any(|(id, _)| !weightless.contains(id)));
        course_lints::keep_points(&mut criteria, |it| lint_criteria.contains(&it.id));
        let Ok(rubric) = Rubric::new(file.exercise, criteria, penalties) else {
            source.report("", "no points remain", "give some check a weight above 0");
            return None;
        };

        let rubric = rubric
            .with_critical(critical)
            .with_budget_needs(budget_needs);
        let rubric = void::apply(rubric, voided, source)?;
        Some(rubric.with_verdict_rules(VerdictRules {
            limits: file.budget_limits,
            weightless,
            defers_errors: penalties.for_deferred_errors().is_some(),
        }))
    })
}

/// Reports the keys of a manual criterion that make sense only with checks. `index` is the position
/// of the criterion in the file.
fn validate_manual(index: usize, table: &CriterionTable, source: &mut Source<'_>) {
    let keys = [
        ("checks", !table.checks.is_empty()),
        ("weights", !table.weights.is_empty()),
        ("rule", table.rule != Rule::default()),
        ("per_finding", table.per_finding.is_some()),
    ];
    for (key, is_given) in keys {
        if is_given {
            let path = format!("criterion.{index}.{key}");
            let message = format!("a criterion that is marked by hand has no `{key}`");
            let remedy = format!("remove `{key}`, or remove `manual`");
            source.report(&path, message, &remedy);
        }
    }
}

/// Reports the keys of a criterion with checks that make sense only for markers. `index` is the
/// position of the criterion in the file.
fn validate_automatic(index: usize, table: &CriterionTable, source: &mut Source<'_>) {
    let keys = [
        ("note", table.note.is_some()),
        ("deduction", !table.deduction.is_empty()),
    ];
    for (key, is_given) in keys {
        if is_given {
            let path = format!("criterion.{index}.{key}");
            let message = format!("only a criterion that is marked by hand has a `{key}`");
            let remedy = "move it to a criterion with `manual = true`";
            source.report(&path, message, remedy);
        }
    }
}

/// Validates the `[[criterion.deduction]]` tables of the criterion with this index.
fn validate_prepared_deductions(index: usize, table: &CriterionTable, source: &mut Source<'_>) {
    let ids = table.deduction.iter().map(|deduction| &deduction.id);
    source.require_unique(&format!("criterion.{index}.deduction.*.id"), ids);

    for (position, deduction) in table.deduction.iter().enumerate() {
        let path = |key: &str| format!("criterion.{index}.deduction.{position}.{key}");

        // The IDs of deductions have the same form as the IDs of criteria.
        if deduction.id.parse::<CriterionId>().is_err() {
            let message = format!("invalid deduction ID `{}`", deduction.id);
            let remedy = "write lower-case letters, digits and `-`, as in `unclear-names`";
            source.report(&path("id"), message, remedy);
        }

        // A criterion that is switched off keeps its deductions for later.
        if table.points > Points::ZERO {
            let valid_points = Points::ZERO..=table.points;
            source.require_range(&path("points"), deduction.points, valid_points);
        }

        let wordings = Language::ALL.map(|language| deduction.text.get(language));
        if wordings.iter().any(|wording| wording.trim().is_empty()) {
            let remedy = "write the explanation that the student reads";
            source.report(&path("text"), "the text is empty", remedy);
        }
    }
}

/// Turns the `[[criterion]]` tables of a rubric file into criteria, each with the checks that it
/// selects and their weights.
///
/// `known` lists the exercise's checks. The `voided` checks count for nobody, so they need no
/// criterion. The checks of weight 0 are added to `weightless`. Mistakes are reported to `source`,
/// the file being validated.
fn build_criteria(
    tables: Vec<CriterionTable>,
    known: Known<'_>,
    voided: &BTreeMap<CheckId, Text>,
    weightless: &mut BTreeSet<CheckId>,
    source: &mut Source<'_>,
) -> Vec<Criterion> {
    let checks_by_criterion = assign_checks(&tables, known, voided, source);

    let mut criteria = Vec::new();
    for (index, table) in tables.into_iter().enumerate() {
        source.require_text(&format!("criterion.{index}.title"), &table.title);
        let members = &checks_by_criterion[index];

        validate_per_finding(index, &table, members, source);
        criteria.push(Criterion {
            checks: assign_weights(index, &table, members, known, weightless, source),
            id: table.id,
            title: table.title,
            points: table.points,
            // Only the rubric files of handouts have the key `factor`. In every rubric,
            // `Rubric::new` later rescales the factors so that the points add up to 100.
            factor: table.factor.unwrap_or(Exact::ONE),
            bonus: table.bonus,
            manual: table.manual,
            rule: table.rule,
            per_finding: table.per_finding,
            note: table.note,
            deductions: table.deduction,
        });
    }
    criteria
}

/// Validates `per_finding`, the points that each finding costs, of the criterion with this index.
/// The key is allowed only if all the criterion's checks, the `members`, are lints.
fn validate_per_finding(
    index: usize,
    table: &CriterionTable,
    members: &[&CheckInfo],
    source: &mut Source<'_>,
) {
    let Some(cost) = table.per_finding else {
        return;
    };

    let path = format!("criterion.{index}.per_finding");
    source.require_range(&path, cost, Points::from_hundredths(1)..=Points::FULL);
    if table.rule == Rule::AllOrNothing {
        let message = "with `all-or-nothing`, the first finding costs all points";
        source.report(&path, message, "remove `per_finding`, or remove `rule`");
    }

    let mut ids = members.iter().map(|check| &check.id);
    if let Some(other) = ids.find(|id| id.kind() != CheckKind::Lint) {
        let message = format!("`{other}` is not a lint, so it has no findings");
        source.report(&path, message, "give the lints a criterion of their own");
    }
}

/// Validates the list `critical`, and returns the checks that any of its `selectors` matches.
fn select_critical(
    selectors: &[String],
    known: Known<'_>,
    source: &mut Source<'_>,
) -> BTreeSet<CheckId> {
    validate_selectors("critical", selectors, known, source);

    let mut critical = BTreeSet::new();
    for check in known.checks {
        if selectors.iter().any(|selector| selects(selector, check)) {
            critical.insert(check.id.clone());
        }
    }
    critical
}

/// Builds the rubric from its parts. If the criteria are inconsistent, as when two share an ID,
/// reports each error to `source`, the file being validated, and returns `None`.
fn assemble(
    exercise: ExerciseId,
    criteria: Vec<Criterion>,
    penalties: Penalties,
    source: &mut Source<'_>,
) -> Option<Rubric> {
    // An error about the total of the points is shown at the last criterion that is no bonus.
    let last_regular = criteria
        .iter()
        .rposition(|criterion| !criterion.bonus)
        .unwrap_or(0);

    match Rubric::new(exercise, criteria, penalties) {
        Ok(rubric) => Some(rubric),
        Err(errors) => {
            for error in errors {
                // Find the TOML key at which the error is shown, such as `criterion.2.points`.
                let path = path_of(&error, last_regular);

                // A mistyped entry in a criterion's `checks` has already been reported. Do not also
                // report that the criterion has no checks.
                let is_empty = matches!(error, RubricError::NoChecks { .. });
                let is_repetition = is_empty && source.has_problem_at(&path);
                if !is_repetition {
                    source.report(&path, &error, remedy_for(&error));
                }
            }
            None
        }
    }
}

/// Returns the path of the TOML key at which `error` is shown. An error about the total of the points
/// is shown at the criterion `last_regular`, which is the last criterion that is no bonus.
fn path_of(error: &RubricError, last_regular: usize) -> String {
    let (index, key) = match *error {
        RubricError::NoAutomaticPoints => (last_regular, "points"),
        RubricError::DuplicateCriterion { criterion, .. } => (criterion, "id"),
        RubricError::NoChecks { criterion } => (criterion, "checks"),
        RubricError::OwnedTwice { criterion, .. } => (criterion, "checks"),
    };
    format!("criterion.{index}.{key}")
}

fn remedy_for(error: &RubricError) -> &'static str {
    match error {
        RubricError::NoAutomaticPoints => "leave some points to criteria with checks",
        RubricError::DuplicateCriterion { .. } => "rename one of them",
        RubricError::NoChecks { .. } => {
            "select checks, write `manual = true`, or remove the criterion"
        }
        RubricError::OwnedTwice { .. } => "list its ID in exactly one criterion",
    }
}
