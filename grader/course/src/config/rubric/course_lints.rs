//! Gives each lint of course.toml that has `points` a criterion in every rubric.

use super::CriterionTable;
use super::selectors::{Known, selects};
use moulinette_model::exact::Exact;
use moulinette_model::language::Text;
use moulinette_model::lint::Lint;
use moulinette_model::locale::{self, tr};
use moulinette_model::rubric::Criterion;

/// Returns a criterion for each of the course's `lints` that has points, unless one of the rubric's
/// `own` criteria selects that lint by more than `*`.
pub(super) fn to_tables(
    lints: &[Lint],
    own: &[CriterionTable],
    known: Known<'_>,
) -> Vec<CriterionTable> {
    let mut selectors = Vec::from_iter(own.iter().flat_map(|table| &table.checks));
    selectors.retain(|selector| *selector != "*");

    let mut tables = Vec::new();
    for lint in lints {
        let id = lint.check_id();
        let check = known.checks.iter().find(|check| check.id == id);
        if let Some(check) = check
            && !selectors.iter().any(|selector| selects(selector, check))
        {
            tables.extend(to_table(lint));
        }
    }
    tables
}

fn to_table(lint: &Lint) -> Option<CriterionTable> {
    let name = lint.id.as_str();
    let title = |language| locale::with(language, || tr!("lint-criterion", name = name));
    Some(CriterionTable {
        id: lint.criterion_id()?,
        title: Text::from_fn(title),
        points: lint.points?,
        checks: vec![lint.check_id().to_string()],
        manual: false,
        note: None,
        deduction: Vec::new(),
        rule: Default::default(),
        per_finding: None,
        weights: Default::default(),
        factor: None,
        bonus: false,
    })
}

/// Sets the factor of the criteria that `is_added` selects, so that they keep their points when the
/// `criteria` are scaled to 100.
pub(super) fn keep_points(criteria: &mut [Criterion], is_added: impl Fn(&Criterion) -> bool) {
    let counted = criteria.iter().filter(|criterion| !criterion.bonus);
    let (added, own): (Vec<&Criterion>, Vec<&Criterion>) = counted.partition(|it| is_added(it));
    let added_points: Exact = added.into_iter().map(Criterion::max_points).sum();
    let own_points: Exact = own.into_iter().map(Criterion::max_points).sum();

    let factor = own_points.over(&Exact::hundred().saturating_sub(&added_points));
    for criterion in criteria.iter_mut().filter(|it| is_added(it)) {
        criterion.factor = factor.clone();
    }
}
