//! The ways in which a stored file can be unusable, and the remedies.

use std::io;
use std::path::PathBuf;

use moulinette_model::advise;

/// A file of a class directory is damaged or missing. Nothing was deleted.
#[derive(Debug, thiserror::Error)]
pub enum StorageError {
    #[error("`{path}` is missing; {remedy}")]
    Missing { path: PathBuf, remedy: Remedy },
    #[error("{source}; {remedy}")]
    Unreadable { source: io::Error, remedy: Remedy },
    #[error("`{path}` is damaged ({source}); {remedy}")]
    Damaged {
        path: PathBuf,
        source: serde_json::Error,
        remedy: Remedy,
    },
    #[error("`{path}` is damaged (an attempt has no upload); {remedy}")]
    AttemptWithoutUpload { path: PathBuf, remedy: Remedy },
    #[error("`{path}` builds on an earlier state that is missing or damaged; choose another state")]
    BrokenHistory { path: PathBuf },
    #[error("`{path}` belongs to another upload; {remedy}")]
    Misplaced { path: PathBuf, remedy: Remedy },
    #[error(
        "`{path}` has a format that this version cannot read ({format}); use the version of \
         moulinette that wrote it"
    )]
    ForeignFormat { path: PathBuf, format: String },
}

/// The way to replace an unusable file. The remedy depends on the kind of file.
#[derive(Debug, Clone, derive_more::Display)]
pub enum Remedy {
    /// Restore an earlier state, because `class.json` is unusable.
    #[display("`{}` lists the states to restore", advise!("history {}", class.display()))]
    RestoreState { class: PathBuf },
    /// Choose another state, because the requested state of the history is unusable.
    #[display("choose another state")]
    ChooseAnotherState,
    /// Grade again, because the stored results of an upload are unusable.
    #[display(
        "no grade was changed, and `{}` grades it again",
        advise!("cohort --output {}", class.display())
    )]
    GradeAgain { class: PathBuf },
    /// Score the class again, because a file that every update writes is unusable.
    #[display("`{}` writes it again", advise!("rescore {} --apply", class.display()))]
    Rescore { class: PathBuf },
    /// Give the download again, because the stored copy of an upload is unusable.
    #[display("grade a download that has this upload into the class")]
    GiveDownloadAgain,
    /// Give `--course`, because the file that says where the course is cannot be used.
    #[display("give `--course`")]
    GiveCourse,
    /// Give `--rubrics`, because the file that says where the rubrics are cannot be used.
    #[display("rescore with `--rubrics` and `--apply`")]
    GiveRubrics,
    /// Give `--roster`, because the file that says where the roster is cannot be used.
    #[display("give `cohort` the option `--roster` again")]
    GiveRoster,
    /// Delete a record of collections, because the record is unusable.
    #[display("delete it; the next collection then knows only the commits' own dates")]
    CollectAgain,
    /// Delete the settings of a term, because the file is unusable.
    #[display("delete it, and give `--term` and `--lang` again")]
    StartTermAgain,
    /// Delete the file in which `sync` remembers its assignment, because the file is unusable.
    #[display("delete it, and give `--moodle` again")]
    GiveAddress,
    /// Delete the file with the assistants' links, because the file is unusable.
    #[display("delete it, and make new links with `--invite`")]
    InviteAgain,
    /// Delete the answers that wait to be applied, because their file is unusable.
    #[display("delete it, and give the answers again that are not applied yet")]
    AnswerAgain,
    /// Delete the list of exported grades, because the list is unusable.
    #[display("delete it, and the LMS's grades count as given by hand")]
    ForgetExports,
}
