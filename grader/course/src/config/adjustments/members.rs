//! Finds the students that a table of `adjustments.toml` is for.

use crate::config::source::{Source, suggest};

/// A student of the class, whom `adjustments.toml` may name.
#[derive(Debug, Clone, Copy)]
pub struct Member<'a> {
    /// The student's ID.
    pub id: &'a str,
    /// The team's name, or empty.
    pub team: &'a str,
    /// The number of attempts.
    pub attempts: usize,
}

/// The student or the team that a table of `adjustments.toml` names.
#[derive(Clone, Copy)]
pub(super) enum Subject<'a> {
    Student(&'a str),
    Team(&'a str),
}

impl<'a> Subject<'a> {
    /// Returns the student or the team that the TOML table at `path` names. Returns `None` after
    /// reporting a problem if the table has neither key, or both.
    pub(super) fn from_keys(
        student: Option<&'a str>,
        team: Option<&'a str>,
        path: &str,
        source: &mut Source<'_>,
    ) -> Option<Self> {
        match (student, team) {
            (Some(id), None) => Some(Self::Student(id)),
            (None, Some(name)) => Some(Self::Team(name)),
            _ => {
                let message = "expected exactly one of `student` and `team`";
                source.report(path, message, "say whom it is for");
                None
            }
        }
    }

    /// Returns the IDs of the students that `self`, the student or team named in a table of
    /// `adjustments.toml`, stands for. `members` has all students of the class.
    ///
    /// Reports a problem to `source` if no student matches, or if a student has no attempt with the
    /// number `attempt`. `path` is the table's dotted key, such as `choice.0`.
    pub(super) fn find<'m>(
        self,
        members: &[Member<'m>],
        attempt: Option<usize>,
        path: &str,
        source: &mut Source<'_>,
    ) -> Vec<&'m str> {
        // Compare each member's ID if `self` is a student, or the member's team if it is a team.
        let mut matching = members.to_vec();
        matching.retain(|member| self.name_of(member) == self.name());

        // An empty name would match every student who has no team, so it counts as unknown.
        if matching.is_empty() || self.name().is_empty() {
            self.report_unknown(members, path, source);
            return Vec::new();
        }

        if let Some(number) = attempt {
            // Leave out the members without uploads. If nobody has any, keep them all, so that the
            // missing attempt is reported.
            if matching.iter().any(|member| member.attempts > 0) {
                matching.retain(|member| member.attempts > 0);
            }
            self.require_attempt(&matching, number, path, source);
        }

        matching.iter().map(|member| member.id).collect()
    }

    fn name(self) -> &'a str {
        match self {
            Self::Student(name) | Self::Team(name) => name,
        }
    }

    /// Returns the ID of `member` if `self` names a student, and the name of the member's team if
    /// `self` names a team.
    fn name_of<'m>(self, member: &Member<'m>) -> &'m str {
        match self {
            Self::Student(_) => member.id,
            Self::Team(_) => member.team,
        }
    }

    fn report_unknown(self, members: &[Member<'_>], path: &str, source: &mut Source<'_>) {
        let key = match self {
            Self::Student(_) => "student",
            Self::Team(_) => "team",
        };

        let known = members.iter().map(|member| self.name_of(member));
        let remedy = suggest(self.name(), known, "write it as in grades.csv");
        let message = format!("the class has no {key} `{}`", self.name());
        source.report(&format!("{path}.{key}"), message, &remedy);
    }

    /// Reports a problem to `source` unless each of `members` has an attempt with this `number`,
    /// counted from 1. `self` is the student or team that the TOML table at `table_path` names.
    fn require_attempt(
        self,
        members: &[Member<'_>],
        number: usize,
        table_path: &str,
        source: &mut Source<'_>,
    ) {
        let name = self.name();
        let path = format!("{table_path}.attempt");
        let fewest = members
            .iter()
            .map(|member| member.attempts)
            .min()
            .unwrap_or(0);

        if fewest == 0 {
            source.report(&path, format!("`{name}` has no upload"), "remove this");
        } else if !(1..=fewest).contains(&number) {
            let remedy =
                format!("write a number from 1 to {fewest}; the class page lists the attempts");
            source.report(&path, format!("`{name}` has no attempt {number}"), &remedy);
        }
    }
}
