//! Checks that every concept of the course is covered by a requirement.

use std::collections::BTreeSet;
use std::fmt;

use moulinette_course::catalog::Catalog;
use moulinette_model::concepts::Concepts;

/// The coverage of the course's concepts by checks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Coverage {
    /// The number of concepts that have a check.
    pub checked: usize,
    /// The number of concepts.
    pub total: usize,
    /// The code, title and reason of each concept that is marked `unchecked`.
    pub unchecked: Vec<(String, String, String)>,
    /// The problems found.
    pub problems: Vec<String>,
}

impl Coverage {
    /// Compares the course's concepts with those that its requirements list. [`super::files`]
    /// checks that each requirement has a check.
    pub fn of(catalog: &Catalog) -> Self {
        let requirements = catalog
            .packages
            .values()
            .flat_map(|package| &package.exercise.requirements);
        let named = requirements.flat_map(|requirement| &requirement.concepts);
        Self::between(
            &catalog.rules.concepts,
            &named.map(String::as_str).collect(),
        )
    }

    fn between(concepts: &Concepts, named: &BTreeSet<&str>) -> Self {
        let mut coverage = Self {
            checked: 0,
            total: concepts.len(),
            unchecked: Vec::new(),
            problems: Vec::new(),
        };
        for (code, concept) in concepts {
            match (named.contains(code.as_str()), &concept.unchecked) {
                (true, None) => coverage.checked += 1,
                (false, Some(reason)) => {
                    let unchecked = (code.clone(), concept.title.base().to_owned(), reason.clone());
                    coverage.unchecked.push(unchecked);
                }
                (true, Some(_)) => coverage.report(code, "is marked `unchecked` but has checks; remove `unchecked`"),
                (false, None) => coverage.report(
                    code,
                    "is not covered by any requirement; add one, or give a reason under `unchecked`",
                ),
            }
        }
        for code in named.iter().filter(|code| !concepts.contains_key(**code)) {
            coverage.report(
                code,
                "is in a requirement, but not in this file; add it, or correct the code in exercise.toml",
            );
        }
        coverage
    }

    fn report(&mut self, code: &str, message: &str) {
        self.problems
            .push(format!("rubrics/concepts.toml: `{code}` {message}"));
    }
}

impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "concepts: {} of {} have checks",
            self.checked, self.total
        )?;
        for (code, title, reason) in &self.unchecked {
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
