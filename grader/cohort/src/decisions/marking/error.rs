//! The reasons for which a marker's request is refused.

use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;

/// A marker's request is invalid, so nothing was saved. The page shows the message.
#[derive(Debug, thiserror::Error)]
#[expect(missing_docs, reason = "each message describes its variant")]
pub enum RequestError {
    #[error("the class has no student `{id}`")]
    UnknownStudent { id: String },
    #[error("the class has no such student")]
    UnknownStudentKey,
    #[error("the class has no such exercise")]
    UnknownExercise,
    #[error("`{name}` is not marked by hand")]
    UnknownCriterion { name: String },
    #[error("there is no such deduction")]
    UnknownDeduction,
    #[error("the upload has no such lines")]
    UnknownLines,
    #[error("this upload is no longer the student's; open them again")]
    ForeignUpload,
    #[error("the criterion is of another exercise")]
    CriterionOfOtherExercise,
    #[error("a deduction cannot move to another criterion")]
    MovedDeduction,
    #[error("another student has got the deduction since the preview; edit the deduction again")]
    OutdatedPreview,
    #[error("another marker wrote this comment")]
    EditOfForeignComment,
    #[error("only its author can remove a comment")]
    RemovalOfForeignComment,
    #[error("give points of your own first")]
    NoOwnPoints,
    #[error("there are no marks on earlier work")]
    NoEarlierMarks,
    #[error("there is nothing to take back")]
    NothingToTakeBack,
    #[error("an ID has 1 to {max_bytes} letters, digits, `-` and `_`")]
    InvalidId { max_bytes: usize },
    #[error("the text is empty")]
    EmptyText,
    #[error("the text is longer than {max_bytes} bytes; split it")]
    LongText { max_bytes: usize },
    #[error("give points from 0 to {maximum}")]
    TooManyPoints { maximum: Points },
    #[error("give points from −{maximum} to {maximum}, other than 0")]
    InvalidAdjustmentPoints { maximum: Points },
    #[error("give a reason on one line, of at most {max_bytes} bytes")]
    InvalidReason { max_bytes: usize },
    #[error("the student has no upload; write the adjustment in `adjustments.toml`")]
    NoUpload,
    #[error("an earlier adjustment with these points was made for other work; give other points")]
    IneffectiveAdjustment,
    #[error("the student has this adjustment already")]
    RepeatedAdjustment,
    #[error("the student has no mark now")]
    NoMarkToAdjust,
    #[error(
        "the mark would stay at {mark}, because late points are deducted from the overall mark, after the exercises; give an extension, or adjust the overall mark"
    )]
    LostToLateness { mark: Points },
    #[error(
        "the mark would stay at {mark}, because it is rounded to a multiple of {step}; give more points, or adjust the overall mark"
    )]
    LostToRounding { mark: Points, step: Points },
    #[error(
        "{exercise} already has {mark}, and can go no further; choose another exercise, or the overall mark"
    )]
    ExerciseAtLimit { exercise: ExerciseId, mark: Points },
    #[error("the mark is already {mark}, and can go no further; write a comment instead")]
    MarkAtLimit { mark: Points },
    #[error(
        "the mark would stay at {mark}, because another decision sets it; change that adjustment in `adjustments.toml`, or the grade in Moodle"
    )]
    MarkIsSet { mark: Points },
}
