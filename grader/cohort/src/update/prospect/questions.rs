//! Words the open questions about a student for the page, where each answer is a button.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use crate::class::acceptance::Acceptance;
use crate::decisions::adjustments::tables::{Decision, Kind};
use crate::scoring::entry::Scorer;
use crate::scoring::question::{Answer, Question};
use crate::scoring::review;
use crate::{CohortError, RemarkKind, Row, Status, StudentId};
use moulinette_model::locale::{self, msg, tr, translate_stored};
use moulinette_model::message::Message;
use moulinette_model::points::Points;
use moulinette_report::escape;

/// The remarks whose remedy is a button on the page, each with the message that has only its cause.
const CAUSES: [(&str, &str); 15] = [
    ("remark-absent", "cause-absent"),
    ("remark-adjustment-of-other-attempt", "cause-other-attempt"),
    ("remark-adjustment-of-other-work", "cause-other-work"),
    ("remark-awaiting", "cause-awaiting"),
    ("remark-dropped-work", "cause-dropped-work"),
    ("remark-earlier-attempt", "cause-earlier-attempt"),
    ("remark-excess-points", "cause-excess-points"),
    ("remark-late-in-lms", "cause-late-in-lms"),
    ("remark-no-owner", "cause-no-owner"),
    ("remark-possible-owner", "cause-possible-owner"),
    ("remark-same-time", "cause-same-time"),
    ("remark-unaccepted", "cause-unaccepted"),
    ("remark-unknown-latest", "cause-unknown-latest"),
    ("remark-unknown-version", "cause-unknown-latest"),
    ("remark-unseen-attempt", "cause-unseen-attempt"),
];

/// A question about one student.
#[derive(Debug, Serialize)]
pub(super) struct OpenQuestion {
    kind: RemarkKind,
    title: String,
    /// The students whose questions have the same value can be answered together.
    group: String,
    causes: Vec<String>,
    is_about_time: bool,
    answers: Vec<Button>,
}

/// An answer, with what the page must save for it. An answer that saves nothing is only a hint.
#[derive(Debug, Serialize)]
struct Button {
    label: String,
    mark: Option<Points>,
    decisions: Vec<Decision>,
    accept: BTreeSet<Acceptance>,
}

impl From<Answer> for Button {
    fn from(answer: Answer) -> Self {
        Self {
            label: escape::line(&translate_stored(&answer.label)),
            mark: answer.mark,
            decisions: answer.decisions,
            accept: BTreeSet::new(),
        }
    }
}

/// Returns the questions about the student of `row`, which is one of the class's `rows`.
///
/// # Errors
///
/// Fails if the results of an attempt cannot be read.
pub(super) fn list(
    scorer: &Scorer<'_>,
    row: &Row<'_>,
    rows: &BTreeMap<&StudentId, Row<'_>>,
) -> Result<Vec<OpenQuestion>, CohortError> {
    // The other doubts on an unmatched upload matter only once it is a student's.
    if row.student.is_unmatched_author {
        return Ok(Vec::from_iter(ask_for_author(scorer, row)));
    }

    let mut questions = Vec::new();
    for (&kind, question) in &row.answers {
        let mut answers = vec![let_stand(scorer, row, rows, kind, question)];
        if kind == RemarkKind::Unmatched {
            answers.extend(offer_uploads(scorer, row).map(Button::from));
        } else {
            answers.extend(question.answers.iter().cloned().map(Button::from));
        }
        questions.push(compose(row, kind, answers));
    }

    // A conflict has no mark that could stand.
    if row.status == Status::Conflict {
        let answers = review::list_for_conflict(scorer, row)?;
        let buttons = answers.into_iter().map(Button::from).collect();
        questions.push(compose(row, RemarkKind::Conflict, buttons));
    }
    Ok(questions)
}

/// Returns the question whose upload `row` is for, unless the instructor has said that it is nobody's.
fn ask_for_author(scorer: &Scorer<'_>, row: &Row<'_>) -> Option<OpenQuestion> {
    let button = Button {
        label: tr!("answer-nobody"),
        mark: None,
        decisions: Vec::new(),
        accept: name_acceptances(scorer, row, RemarkKind::Unmatched),
    };
    let is_open = !button.accept.is_empty();
    is_open.then(|| compose(row, RemarkKind::Unmatched, vec![button]))
}

fn compose(row: &Row<'_>, kind: RemarkKind, answers: Vec<Button>) -> OpenQuestion {
    let remarks = row.attention.iter().filter(|it| it.concern == kind);
    let texts = Vec::from_iter(remarks.map(|remark| &remark.text));
    let ids = BTreeSet::from_iter(texts.iter().filter_map(|text| text.id.as_deref()));

    OpenQuestion {
        kind,
        title: tr!("deciding-title", kind = kind),
        group: format!("{kind} {ids:?} {}", row.student.is_unmatched_author),
        causes: texts.into_iter().map(describe_cause).collect(),
        is_about_time: kind.is_doubt_on_time(),
        answers,
    }
}

/// Returns the answer that the mark of `row` stands, despite the `question` of this `kind`.
fn let_stand(
    scorer: &Scorer<'_>,
    row: &Row<'_>,
    rows: &BTreeMap<&StudentId, Row<'_>>,
    kind: RemarkKind,
    question: &Question,
) -> Button {
    let mut accept = name_acceptances(scorer, row, kind);
    if question.is_shared {
        let team = scorer.classmates.team_of(row.student).iter();
        for member in team.filter_map(|member| rows.get(&member.id)) {
            accept.extend(name_acceptances(scorer, member, kind));
        }
    }

    let label = match kind {
        RemarkKind::Absent => tr!("answer-absent"),
        RemarkKind::Unmatched => tr!("answer-not-theirs"),
        RemarkKind::Unsubmitted if row.attempt.is_some() => tr!("answer-draft"),
        _ if question.own_mark.is_none() => tr!("answer-no-other-work"),
        _ if kind.is_doubt_on_time() && row.days_late == 0 => tr!("answer-on-time"),
        _ if kind.is_doubt_on_time() => tr!("answer-late", count = row.days_late),
        _ => tr!("answer-stands"),
    };
    Button {
        label,
        mark: question.own_mark,
        decisions: Vec::new(),
        accept,
    }
}

/// Returns an acceptance for each remark of this `kind` in `row`.
fn name_acceptances(scorer: &Scorer<'_>, row: &Row<'_>, kind: RemarkKind) -> BTreeSet<Acceptance> {
    let state = &scorer.class.state;
    let remarks = row.attention.iter().filter(|it| it.concern == kind);
    remarks
        .map(|remark| state.name_acceptance(Some(row.student), remark))
        .collect()
}

/// Returns an answer for each unmatched upload that may be the work of the student of `row`.
fn offer_uploads<'a>(
    scorer: &'a Scorer<'_>,
    row: &'a Row<'_>,
) -> impl Iterator<Item = Answer> + 'a {
    let remarks = row
        .attention
        .iter()
        .filter(|it| it.concern == RemarkKind::Unmatched);
    let mut names = Vec::from_iter(remarks.filter_map(|remark| remark.text.args.get("name")));
    names.retain(|_| !scorer.class.state.is_synced());

    names.into_iter().map(|name| Answer {
        label: msg!("answer-upload", name = name.clone()),
        decisions: vec![Decision {
            kind: Kind::Choice,
            student: Some(row.student.id.to_string()),
            upload: Some(name.text.clone()),
            ..Decision::default()
        }],
        ..Answer::default()
    })
}

/// Returns `text` in the current language, without a remedy that the page has a button for.
pub(super) fn describe_cause(text: &Message) -> String {
    let cause = CAUSES.iter().find(|(id, _)| text.id.as_deref() == Some(id));
    let Some((_, id)) = cause else {
        return escape::line(&translate_stored(text));
    };

    let arguments = text
        .args
        .iter()
        .map(|(name, it)| (name.as_str(), it.clone()));
    escape::line(&translate_stored(&locale::create_message(
        id,
        arguments.collect(),
    )))
}
