//! Checks that every concept of the course is covered by a requirement.

use std::collections::BTreeSet;
use std::fmt;

use moulinette_course::catalog::Catalog;
use moulinette_model::concepts::Concepts;

/// The coverage of the course's concepts by checks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Coverage {
    /// The number of concepts that some requirement lists. Each requirement has a check.
    checked: usize,
    /// The number of concepts.
    pub total: usize,
    unchecked: Vec<Unchecked>,
    /// A message for each disagreement between rubrics/concepts.toml and the requirements.
    pub problems: Vec<String>,
}

/// A concept that rubrics/concepts.toml declares as `unchecked`, with the reason why no check tests
/// the concept.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Unchecked {
    code: String,
    title: String,
    reason: String,
}

impl Coverage {
    /// Compares the course's concepts with those that its requirements list. [`super::files`]
    /// checks that each requirement has a check.
    pub fn of(catalog: &Catalog) -> Self {
        Self::between(&catalog.rules.concepts, &named_codes(catalog))
    }

    /// Like [`Self::of`], for a `catalog` of only some exercises, which need not cover all concepts.
    pub fn of_named_concepts(catalog: &Catalog) -> Self {
        let covered = named_codes(catalog);
        let mut concepts = catalog.rules.concepts.clone();
        concepts.retain(|code, _| covered.contains(code.as_str()));
        Self::between(&concepts, &covered)
    }

    /// Compares the `concepts` of the course, which are the items of its syllabus, with `covered`,
    /// the concept codes that requirements refer to. Each concept must be either covered or
    /// declared `unchecked`, but not both. Each covered code must be a concept.
    fn between(concepts: &Concepts, covered: &BTreeSet<&str>) -> Self {
        let mut coverage = Self {
            checked: 0,
            total: concepts.len(),
            unchecked: Vec::new(),
            problems: Vec::new(),
        };

        for (code, concept) in concepts {
            let is_covered = covered.contains(code.as_str());

            match &concept.unchecked {
                None if is_covered => coverage.checked += 1,
                None => coverage.report(
                    code,
                    "is not covered by any requirement; add one, or give a reason under `unchecked`",
                ),
                Some(_) if is_covered => {
                    coverage.report(code, "is marked `unchecked` but has checks; remove `unchecked`");
                }
                Some(reason) => coverage.unchecked.push(Unchecked {
                    code: code.clone(),
                    title: concept.title.default_wording().to_owned(),
                    reason: reason.clone(),
                }),
            }
        }

        for code in covered {
            if !concepts.contains_key(*code) {
                coverage.report(
                    code,
                    "is in a requirement, but not in this file; add it, or correct the code in exercise.toml",
                );
            }
        }
        coverage
    }

    fn report(&mut self, code: &str, message: &str) {
        self.problems
            .push(format!("rubrics/concepts.toml: `{code}` {message}"));
    }
}

/// Returns the concept codes that the requirements of `catalog` name.
fn named_codes(catalog: &Catalog) -> BTreeSet<&str> {
    let mut codes = BTreeSet::new();
    for package in catalog.packages.values() {
        for requirement in &package.exercise.requirements {
            codes.extend(requirement.concepts.iter().map(String::as_str));
        }
    }
    codes
}

impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "concepts: {} of {} have checks",
            self.checked, self.total
        )?;
        for Unchecked {
            code,
            title,
            reason,
        } in &self.unchecked
        {
            write!(f, "\n  {code} {title}: {reason}")?;
        }
        for problem in &self.problems {
            write!(f, "\n  {problem}")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_model::concepts::Concept;

    fn concept(unchecked: Option<&str>) -> Concept {
        Concept {
            title: "Quorum".into(),
            topic: "Replication".into(),
            unchecked: unchecked.map(str::to_owned),
        }
    }

    #[test]
    fn each_concept_has_a_check_or_a_reason() {
        let concepts = Concepts::from([
            ("5.4.1.a".to_owned(), concept(None)),
            ("5.4.1.b".to_owned(), concept(Some("a name"))),
            ("5.4.1.c".to_owned(), concept(None)),
            ("5.4.1.d".to_owned(), concept(Some("a name"))),
        ]);

        let coverage = Coverage::between(
            &concepts,
            &BTreeSet::from(["5.4.1.a", "5.4.1.d", "5.4.9.z"]),
        );

        assert_eq!((coverage.checked, coverage.total), (1, 4));
        assert_eq!(coverage.unchecked.len(), 1);
        let about: Vec<&str> = coverage
            .problems
            .iter()
            .filter_map(|text| text.split('`').nth(1))
            .collect();
        assert_eq!(about, ["5.4.1.c", "5.4.1.d", "5.4.9.z"]);
    }
}
