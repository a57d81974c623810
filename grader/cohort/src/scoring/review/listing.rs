//! Gathers the remarks on all students into one list, in which a shared cause is one question.

use std::collections::BTreeMap;

use super::{branches, questions, review_class};
use crate::remark::{Separator, join};
use crate::{Class, Remark, RemarkKind, Row, Student};
use moulinette_course::catalog::Catalog;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The list of things that need attention, most urgent first.
pub type RemarkList<'a> = BTreeMap<Remark, Listing<'a>>;

/// The students whom one remark concerns. A remark without any concerns the whole class.
#[derive(Debug, Default)]
pub struct Listing<'a> {
    /// The students who are asked nothing.
    pub students: Vec<&'a Student>,
    /// The students about whom the remark is a question, each with the answers and their marks.
    pub questions: Vec<(&'a Student, Message)>,
    /// The way to say that all their marks stand, if there are several.
    pub for_all: Option<Message>,
}

/// Returns the list of things that need attention: the remarks on the whole class, the `notes` on
/// this run, and the remarks in `rows`. Students with the same remark share one item.
pub(crate) fn list<'a>(
    class: &Class,
    catalog: &Catalog,
    rows: &[Row<'a>],
    notes: &[Remark],
) -> RemarkList<'a> {
    let mut list = RemarkList::new();
    for item in review_class(&class.state, catalog) {
        if !class.state.is_accepted(None, &item) {
            list.insert(item, Listing::default());
        }
    }
    for note in notes.iter().chain(&branches::advise(&class.state, rows)) {
        list.insert(note.clone(), Listing::default());
    }

    for row in rows {
        for item in &row.attention {
            if item.concern != RemarkKind::Held && !row.answers.contains_key(&item.concern) {
                let listing = list.entry(item.clone()).or_default();
                listing.students.push(row.student);
            }
        }
        for (&concern, question) in &row.answers {
            let (cause, line) = describe_question(row, concern, &question.advice);
            let listing = list.entry(Remark::new(concern, cause)).or_default();
            listing.questions.push((row.student, line));
        }
    }

    for (item, listing) in list.iter_mut().filter(|(_, it)| it.questions.len() > 1) {
        let students = Vec::from_iter(listing.questions.iter().map(|(student, _)| *student));
        let command = questions::advise_accepting(class, item.concern, &students);
        listing.for_all = Some(match item.concern {
            RemarkKind::Absent => msg!("remark-zero-for-all", command = command),
            _ => msg!("remark-accept-all", command = command),
        });
    }
    list
}

/// Returns the cause of the question of the kind `concern` about `row`, which other students may
/// share, and the student's own line with the `answers`.
///
/// One command settles all of a student's remarks of one kind, so these are one question.
fn describe_question(row: &Row<'_>, concern: RemarkKind, answers: &Message) -> (Message, Message) {
    let remarks = row.attention.iter().filter(|it| it.concern == concern);
    let texts = Vec::from_iter(remarks.map(|remark| remark.text.clone()));
    let text = join(&texts, Separator::Semicolon);

    match concern {
        RemarkKind::Unverified => {
            let line = msg!("joined", first = text, second = answers.clone());
            (msg!("remark-missed-collection"), line)
        }
        RemarkKind::Absent => (msg!("remark-absence-unknown"), answers.clone()),
        _ => (text, answers.clone()),
    }
}
