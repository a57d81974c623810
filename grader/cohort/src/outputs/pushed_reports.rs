//! Decides whether a repository gets a report, and renders that report for all who can read it.

use jiff::Timestamp;

use crate::class::collected::Period;
use crate::remark::{Separator, join};
use crate::scoring::entry::{Entry, Scorer};
use crate::scoring::review;
use crate::uploads::git::Parcel;
use crate::{Class, CohortError, Status, Student, StudentId};
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{self, msg, tr};
use moulinette_model::message::Message;
use moulinette_model::points::Points;
use moulinette_model::{advise, dates};
use moulinette_report::{self as report, Format};
use moulinette_score::late;
use moulinette_score::scorecard::Scorecard;

/// The report for one repository.
pub(crate) struct Report {
    pub(crate) parcel: Parcel,
    /// The mark in the report, and the members of the team who have another mark.
    pub(crate) description: Message,
    /// The hash of the commit that the report is about.
    pub(crate) commit: Option<String>,
}

/// Writes the reports of a class.
pub(crate) struct Author<'a> {
    pub(crate) scorer: Scorer<'a>,
    /// A scorer from [`Scorer::for_teams`].
    pub(crate) team_scorer: Scorer<'a>,
}

impl Author<'_> {
    /// Returns the report for the repository of the `readers`, or the reason why none may go out now.
    /// The readers include removed students, but are not only such students.
    ///
    /// # Errors
    ///
    /// Fails if stored results or files cannot be read.
    pub(crate) fn write(
        &self,
        readers: &[&Student],
    ) -> Result<Result<Report, Message>, CohortError> {
        let Scorer { class, catalog, .. } = self.scorer;

        let mut entries = Vec::new();
        for student in readers.iter().filter(|it| !class.is_removed(it)) {
            let entry = review::score(&self.scorer, student)?;
            if let Some(reason) = self.find_reason_to_wait(&entry) {
                return Ok(Err(reason));
            }
            entries.push(entry);
        }

        // The member with the least time has no extension that the others lack.
        let with_card = entries.iter().filter(|entry| entry.card.is_some());
        let Some(first) = with_card.min_by_key(|it| it.row.student.last_due_date(catalog)) else {
            return Ok(Err(msg!("return-no-report")));
        };
        let is_team = readers.len() > 1;
        let of_team = is_team.then(|| self.team_scorer.mark(first.row.student));
        let of_team = of_team.transpose()?;

        let Entry { row, card } = of_team.as_ref().unwrap_or(first);
        let Some(mut card) = card.clone() else {
            return Ok(Err(msg!("return-no-report")));
        };
        card.notes
            .retain(|it| it.id.as_deref() != Some("note-extension"));
        card.notes.extend(is_team.then(|| msg!("note-team-report")));

        let mut author = row.student.clone();
        author.select_attempt(row.attempt, &class.state.uploads);
        let upload = author.upload.as_ref().filter(|_| row.attempt.is_some());
        Ok(Ok(Report {
            description: describe(class, card.mark, &entries),
            commit: upload.and_then(|it| it.commit()).map(|it| it.hash.clone()),
            parcel: self.render(card, &author, &entries),
        }))
    }

    /// Returns the reason why no report may reach the student of `entry` yet, if there is one.
    fn find_reason_to_wait(&self, entry: &Entry<'_>) -> Option<Message> {
        let Scorer { class, catalog, .. } = self.scorer;
        let student = entry.row.student;
        let rules = &catalog.rules;

        if let Some(due) = student.last_due_date(catalog)
            && late::count_days(rules, due, Timestamp::now()) == 0
        {
            let date = dates::show(due, &rules.time_zone);
            return Some(msg!("return-not-due", date = date));
        }

        let status = entry.row.status;
        let is_final = matches!(
            status,
            Status::Graded | Status::Empty | Status::Absent | Status::Excused
        );
        let withholds_checks = entry
            .card
            .as_ref()
            .is_some_and(|it| it.before_due.is_some());
        if !is_final || withholds_checks {
            let id = student.id.as_str();
            return Some(msg!("return-not-final", id = id, text = status.to_string()));
        }

        let is_stale = class.state.period_of(student) == Some(Period::OnTime);
        let command = advise!("cohort --output {}", class.dir.display()).to_string();
        is_stale.then(|| msg!("return-collected-early", command = command))
    }

    /// Renders `card`, which is about the work of `author`, for the students of `entries`.
    fn render(&self, card: Scorecard, author: &Student, entries: &[Entry<'_>]) -> Parcel {
        let Scorer { class, catalog, .. } = self.scorer;
        let (card, mut options) = class.prepare_report(card, &[author], &catalog.rules);

        // An ID may be a student number, which teammates need not know.
        if let Some(heading) = &mut options.heading {
            let names = entries.iter().map(|entry| entry.row.student.name_or_id());
            heading.students = names.map(str::to_owned).collect();
        }

        let name = class.name_reports();
        locale::with(class.state.language, || {
            let render = |ending, format| {
                let text = report::render(&card, format, &options);
                (format!("{name}.{ending}"), text)
            };
            Parcel {
                files: vec![render("md", Format::Markdown), render("html", Format::Html)],
                subject: tr!("return-subject", name = name),
            }
        })
    }
}

impl Class {
    /// Returns the name of this class's files on the branch, which the classes of a term share.
    pub(crate) fn name_reports(&self) -> StudentId {
        let exercises = self.state.settings.exercises.keys();
        let ids = Vec::from_iter(exercises.map(ExerciseId::as_str));

        // An ID is safe as the name of a file.
        StudentId::new(self.state.assignment.as_ref().unwrap_or(&ids.join("-")))
    }

    /// Returns whether the instructor has taken `student` out of the grades.
    pub(crate) fn is_removed(&self, student: &Student) -> bool {
        self.state.removed.iter().any(|it| it.id == student.id)
    }
}

/// Tells the instructor the `mark` of a report, and the students of `entries` who have another.
fn describe(class: &Class, mark: Option<Points>, entries: &[Entry<'_>]) -> Message {
    let mut parts =
        Vec::from_iter(mark.map(|it| msg!("return-mark", mark = it.number().to_string())));
    for Entry { row, card } in entries {
        if card.is_some() && row.mark != mark {
            let path = class.dir.join(row.student.report_path());
            parts.push(msg!(
                "return-other-mark",
                id = row.student.id.as_str(),
                path = path.display().to_string()
            ));
        }
    }
    join(&parts, Separator::Semicolon)
}
