//! Answers the calls of the page, for all markers of one class.

use std::io;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use hyper::StatusCode;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::http::{Server, describe_failure};
use crate::marker::{Marker, Role};
use crate::roster::{self, Keys};
use crate::{summary, views};
use moulinette_cohort::marking::{DeductionEdit, Edit, Marking};
use moulinette_cohort::{AdjustmentEdit, CohortError};

/// The settings of a [`Session`].
pub struct Options {
    /// Whether the names of students are withheld from the page.
    pub hides_names: bool,
}

type Open = dyn Fn() -> Result<Marking, OpenError> + Send + Sync;

/// The reason why the class or its course cannot be read again.
type OpenError = Box<dyn std::error::Error + Send + Sync>;

/// A class that is being marked. The session reads the class again whenever it has been graded or
/// scored again.
pub struct Session {
    options: Options,
    /// The canonical path of the class directory.
    dir: PathBuf,
    open: Box<Open>,
    current: Mutex<Arc<OpenClass>>,
}

/// The class as it was last read.
struct OpenClass {
    marking: Marking,
    keys: Keys,
    /// The number of times that the class has been read again. When this number changes, the page
    /// reloads all its data.
    version: u64,
}

/// The body of a request from the page. `student` is a student's key. `id` identifies an edit, so
/// that an edit that is sent twice is saved once.
#[derive(Deserialize)]
#[serde(tag = "call", rename_all = "snake_case")]
enum Call {
    Class,
    Student {
        student: String,
    },
    Review {
        student: String,
    },
    Save {
        owner: String,
        id: String,
        student: String,
        upload: String,
        edit: Edit,
    },
    SaveDeduction {
        owner: String,
        id: String,
        student: String,
        edit: DeductionEdit,
    },
    PreviewDeduction {
        edit: DeductionEdit,
    },
    Statements,
    MarkSoFar {
        student: String,
        upload: String,
    },
    PreviewAdjustment {
        student: String,
        edit: AdjustmentEdit,
    },
    SaveAdjustment {
        owner: String,
        student: String,
        edit: AdjustmentEdit,
    },
}

/// The reason why a call failed. The page drops an edit only if the edit is invalid, and otherwise
/// sends it again.
#[derive(Debug, thiserror::Error)]
enum CallError {
    #[error("the request is invalid: {0}")]
    Malformed(#[from] serde_json::Error),
    #[error("this server is for another class or marker than the one that this tab was opened for")]
    OtherOwner,
    #[error("only the instructor can make adjustments")]
    NotInstructor,
    #[error("{0}")]
    Reopening(OpenError),
    #[error("{0}")]
    Class(#[from] CohortError),
}

impl CallError {
    /// Returns the message for `marker`. An error about a file may quote that file, so only the
    /// instructor gets the details.
    fn describe_for(&self, marker: &Marker) -> String {
        let is_about_files = match self {
            Self::Class(error) => !matches!(error, CohortError::Marking(_)),
            other => other.status().is_server_error(),
        };
        if is_about_files && marker.role == Role::Assistant {
            return "the server cannot use a file of the class; tell the instructor".to_owned();
        }
        self.to_string()
    }

    fn status(&self) -> StatusCode {
        match self {
            Self::Malformed(_) => StatusCode::BAD_REQUEST,
            Self::Class(error) if error.is_invalid_input() => StatusCode::BAD_REQUEST,
            Self::OtherOwner => StatusCode::CONFLICT,
            Self::NotInstructor => StatusCode::FORBIDDEN,
            Self::Reopening(_) | Self::Class(_) => StatusCode::INTERNAL_SERVER_ERROR,
        }
    }
}

impl Session {
    /// Creates a session for the class that `marking` has opened. The session calls `open` to read
    /// the class again whenever the class has changed.
    pub fn new(
        marking: Marking,
        open: impl Fn() -> Result<Marking, OpenError> + Send + Sync + 'static,
        options: Options,
    ) -> Result<Self, CohortError> {
        Ok(Self {
            dir: fs_err::canonicalize(&marking.class().dir)?,
            open: Box::new(open),
            current: Mutex::new(Arc::new(OpenClass::new(marking, 0, &options)?)),
            options,
        })
    }

    /// Serves the page until the future is dropped. Needs a tokio runtime.
    pub async fn serve(self, server: Server) -> io::Result<()> {
        let dir = self.dir.clone();
        let handler = move |sender: &Marker, body: &[u8]| match self.answer(sender, body) {
            Ok(reply) => (StatusCode::OK, reply.to_string()),
            Err(error) => (error.status(), describe_failure(error.describe_for(sender))),
        };
        server.accept(&dir, Box::new(handler)).await
    }

    /// Carries out one API call of the marking page, whose JSON is in `body`, and returns the JSON
    /// of the reply. In a call, `student` is the key by which the page knows a student or team.
    /// Most calls return the *review*: that student's current hand marks and comments.
    fn answer(&self, sender: &Marker, body: &[u8]) -> Result<Value, CallError> {
        let call = serde_json::from_slice(body)?;

        let is_adjustment = matches!(
            call,
            Call::PreviewAdjustment { .. } | Call::SaveAdjustment { .. }
        );
        if is_adjustment && sender.role != Role::Instructor {
            return Err(CallError::NotInstructor);
        }

        // Here, `owner` is a digest of the class's path and the marker's name, which the page sends
        // with each edit. Refuse an edit from a browser tab that was opened for another class or
        // marker.
        if let Call::Save { owner, .. }
        | Call::SaveDeduction { owner, .. }
        | Call::SaveAdjustment { owner, .. } = &call
            && *owner != self.owner(sender)
        {
            return Err(CallError::OtherOwner);
        }

        // Read the class again if it has been graded or scored since the last call.
        let class = self.refresh().map_err(CallError::Reopening)?;
        let OpenClass { marking, keys, .. } = &*class;
        let marker = &sender.name;

        let reply = match call {
            // The page loads the assignment, the criteria and the list of students first.
            Call::Class => self.describe(&class, sender)?,
            Call::Student { student } => {
                let work = marking.work(keys.id(&student)?)?;
                json!({ "work": views::work(&student, &work), "review": class.review(&student)? })
            }
            Call::Review { student } => class.review(&student)?,
            Call::Save {
                id,
                student,
                upload,
                edit,
                ..
            } => {
                // `id` identifies the edit, so that an edit that is sent twice is saved once.
                // `upload` is the version of the work that the marker saw.
                marking.save(marker, &id, keys.id(&student)?, &upload, edit)?;
                class.review(&student)?
            }
            Call::SaveDeduction {
                id, student, edit, ..
            } => {
                marking.save_deduction(marker, &id, edit)?;
                class.review(&student)?
            }
            Call::PreviewDeduction { edit } => class.preview(&edit)?,
            Call::Statements => summary::statements(marking),
            Call::MarkSoFar { student, upload } => {
                let mark = marking.mark_so_far(keys.id(&student)?, &upload)?;
                summary::mark_so_far(mark, sender.role)
            }
            Call::PreviewAdjustment { student, edit } => {
                let mark = marking.preview_adjustment(keys.id(&student)?, &edit)?;
                summary::mark_so_far(mark, sender.role)
            }
            Call::SaveAdjustment { student, edit, .. } => {
                let mark = marking.save_adjustment(keys.id(&student)?, &edit)?;
                summary::mark_so_far(mark, sender.role)
            }
        };
        Ok(reply)
    }

    /// Returns a digest of the class's path and the marker's name. The page sends the digest with
    /// each edit, so that a tab that was opened for another class or marker cannot write here.
    fn owner(&self, marker: &Marker) -> String {
        let identity = format!("{} {}", marker.name, self.dir.display());
        blake3::hash(identity.as_bytes()).to_string()
    }

    /// Returns the class, after reading it again if it has changed.
    fn refresh(&self) -> Result<Arc<OpenClass>, OpenError> {
        let mut current = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        if current.marking.is_outdated() {
            let class = OpenClass::new((self.open)()?, current.version + 1, &self.options)?;
            *current = Arc::new(class);
        }
        Ok(Arc::clone(&current))
    }

    /// Returns the data that the page loads first: the assignment, the criteria and the students.
    fn describe(&self, class: &OpenClass, marker: &Marker) -> Result<Value, CohortError> {
        let marking = &class.marking;
        let exercises = Vec::from_iter(marking.class().exercises().iter().map(ToString::to_string));
        let assignment = marking.class().state.assignment.clone();
        let hides_names = self.options.hides_names;

        Ok(json!({
            "assignment": assignment.unwrap_or_else(|| exercises.join(", ")),
            "version": class.version,
            "owner": self.owner(marker),
            "marker": marker.name,
            "role": marker.role,
            "hides_names": hides_names,
            "exercises": exercises,
            "criteria": marking.criteria(),
            "students": roster::list(marking.overview()?, hides_names),
        }))
    }
}

impl OpenClass {
    fn new(marking: Marking, version: u64, options: &Options) -> Result<Self, CohortError> {
        Ok(Self {
            keys: Keys::new(&marking.overview()?, options.hides_names),
            marking,
            version,
        })
    }

    /// Returns the current hand marks and comments of the student or team with `key`.
    fn review(&self, key: &str) -> Result<Value, CohortError> {
        let mut marks = Vec::new();
        for member in self.keys.members(key)? {
            marks.push((member, self.marking.marks(&member.id)?));
        }
        let deductions = self.marking.deductions()?;
        Ok(views::review(key, self.version, &marks, &deductions))
    }

    /// Returns each student's points before and after `edit`, without saving the edit.
    fn preview(&self, edit: &DeductionEdit) -> Result<Value, CohortError> {
        let mut effects = Vec::new();
        for effect in self.marking.preview_deduction(edit)? {
            if let Some(key) = self.keys.key(effect.student.as_str()) {
                effects.push(
                    json!({ "student": key, "before": effect.before, "after": effect.after }),
                );
            }
        }
        Ok(effects.into())
    }
}
