//! An open question about one student, with its answers.

use serde::{Deserialize, Serialize};

use crate::decisions::adjustments::tables::Decision;
use moulinette_model::message::Message;
use moulinette_model::points::Points;

/// The remarks of one kind on one student, if the mark depends on the instructor's answer.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Question {
    /// The marks of all answers, and how to give each answer with an editor and a terminal.
    pub(crate) advice: Message,
    /// The answers other than that the mark stands.
    pub(crate) answers: Vec<Answer>,
    /// The mark that stands, or its automatic part while hand marks are awaited.
    pub(crate) own_mark: Option<Points>,
    /// Whether the student's team has the same question, so that one answer settles it for all.
    pub(crate) is_shared: bool,
}

/// One answer to a question.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Answer {
    /// The mark that follows from the answer, if it is known.
    pub(crate) mark: Option<Points>,
    /// The answer in a few words.
    pub(crate) label: Message,
    /// The mark, and the way to give the answer with an editor.
    pub(crate) advice: Message,
    /// The tables of `adjustments.toml` that give the answer. There are none if the instructor must
    /// first bring other files.
    pub(crate) decisions: Vec<Decision>,
}
