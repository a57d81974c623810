//! Returns the reports of a class to the students' repositories, and records that as facts.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};

use super::Update;
use crate::class::facts::{Fact, ReturnFact};
use crate::outputs::pushed_reports::Author;
use crate::scoring::entry::Scorer;
use crate::uploads::git::{Address, Courier, REPORT_BRANCH, Receipt, Store, visit_all};
use crate::uploads::matching::repositories::strip_ending;
use crate::uploads::roster_files::read_addresses;
use crate::{Class, CohortError, FolderLink, Student, Upload};
use moulinette_course::catalog::Catalog;
use moulinette_host::signals;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_report::escape;

/// The outcome of returning the reports of a class. It displays with a line for each repository.
pub struct Returns {
    heading: Message,
    lines: Vec<Line>,
}

/// The outcome for one repository.
struct Line {
    repository: String,
    /// The IDs of its students.
    ids: String,
    text: Message,
    is_failure: bool,
    fact: Option<ReturnFact>,
}

/// The students who can read each repository, by its public address.
type Readers<'a> = BTreeMap<String, Vec<&'a Student>>;

impl Update {
    /// Pushes each final report that has changed to its repository, and records the pushes in a new
    /// state. A preview only asks the servers. Call this after [`Self::finish`] or [`Self::preview`].
    ///
    /// # Errors
    ///
    /// Fails if the roster cannot be read, or if the class or the host is at fault. The pushes up to
    /// then are recorded. The failure of one repository is only part of the result.
    pub fn return_reports(&mut self, catalog: &Catalog) -> Result<Returns, CohortError> {
        let mut lines = Vec::new();
        let mut outcome = Ok(());
        for result in deliver_all(&self.class, catalog, self.is_preview())? {
            match result {
                Ok(line) => lines.push(line),
                Err(error) => outcome = outcome.and(Err(error)),
            }
        }
        lines.sort_by(|a, b| (&a.ids, &a.repository).cmp(&(&b.ids, &b.repository)));

        let facts = Vec::from_iter(lines.iter_mut().filter_map(|line| line.fact.take()));
        if !facts.is_empty() && !self.is_preview() {
            self.record_returns(facts, catalog)?;
        }

        let name = self.class.name_reports().to_string();
        let heading = msg!("return-heading", name = name, branch = REPORT_BRANCH);
        outcome.map(|()| Returns { heading, lines })
    }

    fn record_returns(
        &mut self,
        facts: Vec<ReturnFact>,
        catalog: &Catalog,
    ) -> Result<(), CohortError> {
        // The state that `finish` has recorded has announced these.
        self.changes.clear();
        for fact in facts {
            self.class.state.facts.add(Fact::Return(fact));
        }

        // A run that the user has interrupted records no marks, but must keep these facts.
        self.save()?;
        self.record_and_publish(catalog, "rescore --return-reports", |_| Ok(()), &[])?;
        Ok(())
    }
}

/// Offers each repository of `class` its report, several at a time.
fn deliver_all(
    class: &Class,
    catalog: &Catalog,
    is_preview: bool,
) -> Result<Vec<Result<Line, CohortError>>, CohortError> {
    let readers = list_readers(class);

    // The class stores no passwords.
    let roster = FolderLink::Roster.find(&class.dir)?;
    let written = roster.as_deref().map(read_addresses).transpose()?;
    let mut written = written.unwrap_or_default();
    let find_address = |public: &String| written.remove(public).or_else(|| Address::parse(public));
    let addresses = Vec::from_iter(readers.keys().filter_map(find_address));

    let folder = roster.as_deref().and_then(Path::parent);
    let courier = Courier {
        store: Store::of_class(&class.dir)?,
        folder: folder.map_or_else(|| PathBuf::from("."), Path::to_owned),
        is_preview,
    };

    let impersonal_class = class.without_personal_marks();
    let teams = Vec::from_iter(readers.values().map(Vec::as_slice));
    let author = Author {
        scorer: Scorer::new(class, catalog)?,
        team_scorer: Scorer::for_teams(&impersonal_class, catalog, &teams)?,
    };

    let results = visit_all(addresses, |address| {
        signals::check()?;
        deliver(&author, &courier, address, &readers[&address.public])
    });
    Ok(results.into_iter().map(|(_, result)| result).collect())
}

/// Returns the readers of each repository that has a student who was not removed.
fn list_readers(class: &Class) -> Readers<'_> {
    let repositories = class.state.list_repositories();

    // Two lines of the roster may spell one address differently.
    let mut by_place: BTreeMap<&str, (&String, Vec<&Student>)> = BTreeMap::new();
    for student in class.state.everyone() {
        for address in repositories.get(&student.id).into_iter().flatten() {
            let entry = by_place.entry(strip_ending(address));
            let (_, students) = entry.or_insert((address, Vec::new()));
            students.push(student);
            students.dedup_by_key(|student| &student.id);
        }
    }

    let mut readers = Readers::new();
    for (address, students) in by_place.into_values() {
        if !students.iter().all(|student| class.is_removed(student)) {
            readers.insert(address.clone(), students);
        }
    }
    readers
}

/// Offers the repository at `address` the report for its `readers`, if there is one.
fn deliver(
    author: &Author<'_>,
    courier: &Courier,
    address: &Address,
    readers: &[&Student],
) -> Result<Line, CohortError> {
    let state = &author.scorer.class.state;
    let ids = Vec::from_iter(readers.iter().map(|student| student.id.as_str()));
    let line = |text| Line {
        repository: address.public.clone(),
        ids: ids.join(", "),
        text,
        is_failure: false,
        fact: None,
    };

    let report = match author.write(readers)? {
        Ok(report) => report,
        Err(reason) => return Ok(line(msg!("return-waits", reason = reason))),
    };
    let fact = |time, earlier_commits| ReturnFact {
        repository: address.public.clone(),
        students: readers.iter().map(|student| student.id.clone()).collect(),
        time,
        reported: report.commit.clone(),
        earlier_commits,
    };

    let text = report.description.clone();
    Ok(match courier.deliver(address, &report.parcel)? {
        Receipt::Pushed { .. } if courier.is_preview => {
            line(msg!("return-would-push", text = text))
        }
        Receipt::Pushed { time, mut tips } => {
            let attempts = readers.iter().flat_map(|student| &student.attempts);
            let uploads = attempts.map(|attempt| state.upload_of(attempt));
            tips.extend(uploads.filter_map(Upload::commit).map(|it| it.hash.clone()));
            Line {
                fact: Some(fact(time, tips)),
                ..line(msg!("return-pushed", text = text))
            }
        }
        Receipt::Unchanged(time) => {
            // A run may have been killed between the push and its record.
            let is_recorded = state
                .facts
                .returns()
                .any(|it| it.repository == address.public);
            let reported = BTreeSet::from_iter(report.commit.clone());
            Line {
                fact: (!is_recorded).then(|| fact(time, reported)),
                ..line(msg!("return-unchanged", text = text))
            }
        }
        Receipt::Failed(reason) => Line {
            is_failure: true,
            ..line(msg!("return-failed", reason = reason))
        },
    })
}

impl Returns {
    /// Returns an error that counts the repositories which have not got their final reports, if there
    /// are any.
    pub fn describe_failures(&self) -> Option<Message> {
        let count = self.lines.iter().filter(|line| line.is_failure).count();
        (count > 0).then(|| msg!("return-failures", count = count.to_string()))
    }
}

impl fmt::Display for Returns {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}", self.heading)?;
        for line in &self.lines {
            let text = format!("{} ({}): {}", line.ids, line.repository, line.text);
            write!(out, "\n  {}", escape::line(&text))?;
        }
        Ok(())
    }
}
