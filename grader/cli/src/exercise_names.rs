//! Finds an exercise by the name that a user types: its ID, its number or its title.

use std::collections::BTreeMap;

use super::CliError;
use moulinette_course::Course;
use moulinette_course::catalog::read_titles;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::{Language, Text};
use moulinette_model::locale::{self, tr};
use moulinette_report::id_and_title;
use moulinette_score::scorecard::Scorecard;

/// The exercises that a name may refer to, with their titles.
pub(super) struct Names(BTreeMap<ExerciseId, Text>);

impl Names {
    pub(super) fn of_course(course: &Course) -> Self {
        Self(read_titles(course))
    }

    pub(super) fn of_card(card: &Scorecard) -> Self {
        let mut titles = BTreeMap::new();
        for exercise in &card.exercises {
            let title = Text::from_fn(|language| {
                let translation = exercise.title_translations.get(&language);
                translation.unwrap_or(&exercise.title).clone()
            });
            titles.insert(exercise.id.clone(), title);
        }
        Self(titles)
    }

    /// Returns the exercise that `name` refers to, or `None` if no exercise resembles the name.
    ///
    /// # Errors
    ///
    /// Fails with the candidates if `name` fits several exercises, or is only a part of a name.
    pub(super) fn find(&self, name: &str) -> Result<Option<ExerciseId>, CliError> {
        // An exercise is often a folder too, which a shell completes with a slash.
        let name = name.trim_end_matches('/');
        if let Ok(id) = name.parse()
            && self.0.contains_key(&id)
        {
            return Ok(Some(id));
        }

        let wanted = simplify(name);
        if wanted.is_empty() {
            return Ok(None);
        }

        let mut whole = Vec::new();
        let mut partial = Vec::new();
        for (id, title) in &self.0 {
            let mut spellings = vec![simplify(id.as_str())];
            spellings.extend(Language::ALL.map(|language| simplify(title.get(language))));

            if spellings.contains(&wanted) || has_number(id, name) {
                whole.push(id);
            } else if spellings.iter().any(|it| it.contains(&wanted)) {
                partial.push(id);
            }
        }

        match (whole.as_slice(), partial.as_slice()) {
            ([], []) => Ok(None),
            ([only], _) => Ok(Some(ExerciseId::clone(only))),
            ([], candidates) | (candidates, _) => Err(self.ask_to_choose(name, candidates)),
        }
    }

    /// Like [`Self::find`] for the exercises of `card`, but fails if no exercise resembles `name`.
    pub(super) fn require_in_card(card: &Scorecard, name: &str) -> Result<ExerciseId, CliError> {
        let found = Self::of_card(card).find(name)?;
        found.ok_or_else(|| CliError::Usage(tr!("exercise-not-in-card", name = name)))
    }

    fn ask_to_choose(&self, name: &str, candidates: &[&ExerciseId]) -> CliError {
        let mut message = tr!("exercise-candidates", name = name);
        for &id in candidates {
            let title = self.0[id].get(locale::current());
            message += &format!("\n  {}", id_and_title(id, title));
        }
        CliError::Usage(message)
    }
}

/// Returns the letters and digits of `name`, in lower case.
fn simplify(name: &str) -> String {
    let mut simple = name.to_lowercase();
    simple.retain(char::is_alphanumeric);
    simple
}

/// Returns whether `name` is the number at the end of `id`, alone or after the ID's own prefix. So
/// `2`, `02` and `ex2` are names of `ex02`.
fn has_number(id: &ExerciseId, name: &str) -> bool {
    let prefix = id.as_str().trim_end_matches(|c: char| c.is_ascii_digit());
    let Ok(number) = id.as_str()[prefix.len()..].parse::<u32>() else {
        return false;
    };

    let name = name.to_lowercase();
    name.strip_prefix(prefix).unwrap_or(&name).parse() == Ok(number)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the ID that `name` refers to, or else the candidates, or else nothing.
    fn find(name: &str) -> String {
        let exercises = [
            ("ex00", "VectorClock"),
            ("ex02", "RaftCore"),
            ("ex12", "Paxos"),
            ("ex27", "Raft, étape par étape"),
            ("lab-12", "Paxos made live"),
            ("raftcore2", "ex00"),
        ];
        let titles = exercises.map(|(id, it)| (id.parse().unwrap(), Text::Plain(it.to_owned())));

        match Names(titles.into()).find(name) {
            Ok(found) => found.map(String::from).unwrap_or_default(),
            Err(error) => String::from_iter(error.message().lines().skip(1)),
        }
    }

    #[test]
    fn exercise_is_found_by_id_number_or_title() {
        for (name, id) in [
            ("ex00", "ex00"),
            ("EX02/", "ex02"),
            ("0", "ex00"),
            ("027", "ex27"),
            ("ex2", "ex02"),
            ("raftcore", "ex02"),
            ("vector-clock", "ex00"),
            ("Raft Étape par étape", "ex27"),
            ("paxos", "ex12"),
            ("ex99", ""),
            (".", ""),
        ] {
            assert_eq!(find(name), id, "{name}");
        }
    }

    #[test]
    fn partial_or_ambiguous_name_gets_the_candidates() {
        assert_eq!(find("vector"), "  ex00 VectorClock");
        assert_eq!(find("12"), "  ex12 Paxos  lab-12 Paxos made live");
    }
}
