//! The reasons for which a marker's request is refused.

use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;
use moulinette_model::points::Points;

/// A marker's request is invalid, so nothing was saved. The page shows the message, which is
/// in the current language.
#[derive(Debug, thiserror::Error)]
#[expect(missing_docs, reason = "each message describes its variant")]
pub enum RequestError {
    #[error("{}", tr!("marking-unknown-student", id = id))]
    UnknownStudent { id: String },
    #[error("{}", tr!("marking-unknown-student-key"))]
    UnknownStudentKey,
    #[error("{}", tr!("marking-unknown-exercise"))]
    UnknownExercise,
    #[error("{}", tr!("marking-unknown-criterion", name = name))]
    UnknownCriterion { name: String },
    #[error("{}", tr!("marking-unknown-deduction"))]
    UnknownDeduction,
    #[error("{}", tr!("marking-unknown-lines"))]
    UnknownLines,
    #[error("{}", tr!("marking-foreign-upload"))]
    ForeignUpload,
    #[error("{}", tr!("marking-criterion-of-other-exercise"))]
    CriterionOfOtherExercise,
    #[error("{}", tr!("marking-moved-deduction"))]
    MovedDeduction,
    #[error("{}", tr!("marking-outdated-preview"))]
    OutdatedPreview,
    #[error("{}", tr!("marking-outdated-decision"))]
    OutdatedDecision,
    #[error("{}", tr!("marking-edit-of-foreign-comment"))]
    EditOfForeignComment,
    #[error("{}", tr!("marking-removal-of-foreign-comment"))]
    RemovalOfForeignComment,
    #[error("{}", tr!("marking-no-own-points"))]
    NoOwnPoints,
    #[error("{}", tr!("marking-no-earlier-marks"))]
    NoEarlierMarks,
    #[error("{}", tr!("marking-nothing-to-take-back"))]
    NothingToTakeBack,
    #[error("{}", tr!("marking-invalid-id", max_bytes = max_bytes))]
    InvalidId { max_bytes: usize },
    #[error("{}", tr!("marking-empty-text"))]
    EmptyText,
    #[error("{}", tr!("marking-long-text", max_bytes = max_bytes))]
    LongText { max_bytes: usize },
    #[error("{}", tr!("marking-too-many-points", maximum = maximum))]
    TooManyPoints { maximum: Points },
    #[error("{}", tr!("marking-invalid-adjustment-points", maximum = maximum))]
    InvalidAdjustmentPoints { maximum: Points },
    #[error("{}", tr!("marking-invalid-reason", max_bytes = max_bytes))]
    InvalidReason { max_bytes: usize },
    #[error("{}", tr!("marking-no-upload"))]
    NoUpload,
    #[error("{}", tr!("marking-ineffective-adjustment"))]
    IneffectiveAdjustment,
    #[error("{}", tr!("marking-repeated-adjustment"))]
    RepeatedAdjustment,
    #[error("{}", tr!("marking-no-mark-to-adjust"))]
    NoMarkToAdjust,
    #[error("{}", tr!("marking-lost-to-lateness", mark = mark))]
    LostToLateness { mark: Points },
    #[error("{}", tr!("marking-lost-to-rounding", mark = mark, step = step))]
    LostToRounding { mark: Points, step: Points },
    #[error("{}", tr!("marking-exercise-at-limit", exercise = exercise, mark = mark))]
    ExerciseAtLimit { exercise: ExerciseId, mark: Points },
    #[error("{}", tr!("marking-mark-at-limit", mark = mark))]
    MarkAtLimit { mark: Points },
    #[error("{}", tr!("marking-mark-is-set", mark = mark))]
    MarkIsSet { mark: Points },
}
