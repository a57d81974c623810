//! Answers the calls of the page, for all markers of one class.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{SystemTime, UNIX_EPOCH};

use hyper::StatusCode;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::commands::{CommandError, Commands, Request};
use crate::marker::{Marker, Role};
use crate::next::{Choice, Search};
use crate::roster::{self, Keys};
use crate::{overview, summary, views};
use moulinette_cohort::class::folder;
use moulinette_cohort::decisions::marking::{DeductionEdit, Edit, MarkerName, Marking};
use moulinette_cohort::decisions::marking::{MarkersByStudent, Presence, RequestNumber};
use moulinette_cohort::{AdjustmentEdit, CohortError, term};
use moulinette_model::locale::{self, Language, tr};

/// The settings of the server.
#[derive(Clone)]
pub struct Options {
    /// Whether the names of students are withheld from the page.
    pub hides_names: bool,
}

/// A class that is being marked. The session reads the class again whenever it has been graded or
/// scored again.
pub(crate) struct Session {
    options: Options,
    /// The canonical path of the class directory.
    dir: PathBuf,
    commands: Arc<dyn Commands>,
    current: Mutex<Arc<OpenClass>>,
}

/// The class as it was last read.
struct OpenClass {
    marking: Marking,
    keys: Keys,
    /// The time at which the class was read, in microseconds since 1970. When this number changes,
    /// as it also does with a restart, the page reloads its data.
    version: u64,
}

/// The body of a request from the page.
#[derive(Deserialize)]
struct Body {
    /// The position of the request among the page's requests. A request that only reads needs none.
    number: Option<RequestNumber>,
    #[serde(flatten)]
    call: Call,
}

/// The subject of a request. `student` is a student's key, and `upload` is the version of the work
/// that the page shows. `id` identifies an edit, so that an edit that is sent twice is saved once.
#[derive(Deserialize)]
#[serde(tag = "call", rename_all = "snake_case")]
enum Call {
    Class,
    Student {
        student: String,
    },
    Next(Search),
    Review {
        student: String,
        upload: Option<String>,
    },
    /// The page shows no student, or is being closed.
    Leave,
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
        upload: Option<String>,
        edit: DeductionEdit,
        /// The keys of the students in the preview, if the marker confirmed a preview.
        previewed: Option<Vec<String>>,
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
    Decide {
        owner: String,
        request: Request,
    },
    /// The differences between two versions of some work.
    Compare {
        old: String,
        new: String,
    },
}

/// The reason why a call failed. The page drops an edit only if the edit is invalid, and otherwise
/// sends it again.
#[derive(Debug, thiserror::Error)]
pub(crate) enum CallError {
    #[error("{}", tr!("marking-error-no-class"))]
    UnknownClass,
    #[error("{}", tr!("deciding-no-file"))]
    UnknownFile,
    #[error("{}", tr!("marking-error-malformed", reason = .0))]
    Malformed(#[from] serde_json::Error),
    #[error("{}", tr!("marking-error-other-owner"))]
    OtherOwner,
    #[error("{}", tr!("marking-error-not-instructor"))]
    NotInstructor,
    #[error("{}", tr!("marking-error-out-of-order"))]
    OutOfOrder,
    #[error("{0}")]
    Reopening(CommandError),
    #[error("{0}")]
    Rescoring(CommandError),
    #[error("{0}")]
    Class(#[from] CohortError),
}

impl CallError {
    /// Returns the message for `marker`. An error about a file may quote that file, so only the
    /// instructor gets the details.
    pub(crate) fn describe_for(&self, marker: &Marker) -> String {
        let is_about_files = match self {
            Self::Class(error) => !matches!(error, CohortError::Marking(_)),
            other => other.status().is_server_error(),
        };
        if is_about_files && marker.role == Role::Assistant {
            return tr!("marking-error-file");
        }
        self.to_string()
    }

    pub(crate) fn status(&self) -> StatusCode {
        match self {
            Self::Malformed(_) | Self::Rescoring(_) => StatusCode::BAD_REQUEST,
            Self::Class(error) if error.is_invalid_input() => StatusCode::BAD_REQUEST,
            Self::OtherOwner | Self::OutOfOrder => StatusCode::CONFLICT,
            Self::UnknownClass | Self::UnknownFile => StatusCode::NOT_FOUND,
            Self::NotInstructor => StatusCode::FORBIDDEN,
            Self::Reopening(_) | Self::Class(_) => StatusCode::INTERNAL_SERVER_ERROR,
        }
    }
}

impl Session {
    /// Creates a session for the class that `marking` has opened. The session uses `commands` to
    /// read the class again whenever the class has changed.
    pub(crate) fn new(
        marking: Marking,
        commands: Arc<dyn Commands>,
        options: Options,
    ) -> Result<Self, CohortError> {
        Ok(Self {
            dir: fs_err::canonicalize(&marking.class().dir)?,
            commands,
            current: Mutex::new(Arc::new(OpenClass::new(marking)?)),
            options,
        })
    }

    /// Returns the language of the class, or `None` if the class cannot be read.
    pub(crate) fn language(&self) -> Option<Language> {
        let class = self.refresh().ok()?;
        Some(class.marking.class().state.language)
    }

    /// Returns the row of the class on the first page of its folder.
    pub(crate) fn summarize(&self) -> Result<Value, CallError> {
        let class = self.refresh().map_err(CallError::Reopening)?;
        Ok(overview::summarize(
            &class.marking,
            self.options.hides_names,
        )?)
    }

    /// Carries out one API call of the marking page, whose JSON is in `body`, and returns the JSON
    /// of the reply. In a call, `student` is the key by which the page knows a student or team.
    /// Most calls return the *review*: that student's current hand marks and comments. The reply to
    /// a numbered request also has `others`: the students whom other markers have open.
    pub(crate) fn answer(&self, sender: &Marker, body: &[u8]) -> Result<Value, CallError> {
        let Body { number, call } = serde_json::from_slice(body)?;

        let is_for_instructor = matches!(
            call,
            Call::PreviewAdjustment { .. }
                | Call::SaveAdjustment { .. }
                | Call::Decide { .. }
                | Call::Compare { .. }
        );
        if is_for_instructor && sender.role != Role::Instructor {
            return Err(CallError::NotInstructor);
        }

        // Refuse an edit from a browser tab that was opened for another class or marker.
        if let Call::Save { owner, .. }
        | Call::SaveDeduction { owner, .. }
        | Call::SaveAdjustment { owner, .. }
        | Call::Decide { owner, .. } = &call
            && *owner != self.class_and_marker_digest(sender)
        {
            return Err(CallError::OtherOwner);
        }

        // Read the class again if it has been graded or scored since the last call.
        let class = self.refresh().map_err(CallError::Reopening)?;
        let OpenClass { marking, keys, .. } = &*class;
        let marker = &sender.name;

        let (choice, others) = class.record_presence(marker, number, &call)?;

        let mut reply = match call {
            // The page loads the assignment, the criteria and the list of students first.
            Call::Class => self.describe(&class, sender)?,
            Call::Student { student } => class.open_student(&student)?,
            Call::Next(_) => match choice.student {
                Some(student) => class.open_student(&student)?,
                None => json!({ "skipped": choice.skipped }),
            },
            Call::Review { student, upload } => class.review(&student, upload.as_deref())?,
            Call::Leave => json!({}),
            Call::Save {
                id,
                student,
                upload,
                edit,
                ..
            } => {
                marking.save(marker, &id, keys.id(&student)?, &upload, edit)?;
                class.review(&student, Some(&upload))?
            }
            Call::SaveDeduction {
                id,
                student,
                upload,
                edit,
                previewed,
                ..
            } => {
                let previewed = previewed.map(|keys| class.list_ids(&keys));
                marking.save_deduction(marker, &id, edit, previewed.as_deref())?;
                class.review(&student, upload.as_deref())?
            }
            Call::PreviewDeduction { edit } => json!({ "effects": class.preview(&edit)? }),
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
                marking.save_adjustment(keys.id(&student)?, &edit)?;
                class.review(&student, None)?
            }
            Call::Decide { request, .. } => {
                let prospect = self.commands.rescore(&self.dir, &request);
                // Hidden names stay hidden only if no ID is tied to its key.
                let keys = (!self.options.hides_names).then(|| keys.by_id());
                json!({ "prospect": prospect.map_err(CallError::Rescoring)?, "keys": keys })
            }
            Call::Compare { old, new } => {
                let mut changes = marking.compare(&old, &new)?;
                changes.iter_mut().for_each(views::escape_change);
                json!({ "changes": changes })
            }
        };

        if number.is_some() {
            reply["others"] = json!(others);
        }
        Ok(reply)
    }

    /// Returns a digest of the class's path and the marker's name. The page sends the digest with
    /// each edit, so that a tab that was opened for another class or marker cannot write here.
    fn class_and_marker_digest(&self, marker: &Marker) -> String {
        let identity = format!("{} {}", marker.name, self.dir.display());
        blake3::hash(identity.as_bytes()).to_string()
    }

    /// Returns the class, after reading it again if it has changed.
    fn refresh(&self) -> Result<Arc<OpenClass>, CommandError> {
        let mut current = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        if current.marking.is_outdated() {
            let class = OpenClass::new(self.commands.open(&self.dir)?)?;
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
            "language": locale::current().code(),
            "version": class.version,
            "owner": self.class_and_marker_digest(marker),
            "marker": marker.name,
            "role": marker.role,
            "hides_names": hides_names,
            "folder": folder::name_of(&self.dir),
            "has_gradebook": term::find_around(&self.dir).is_some(),
            "has_questions": marking.has_questions(),
            "exercises": exercises,
            "criteria": marking.criteria(),
            "students": roster::list(marking.overview()?, hides_names),
        }))
    }
}

impl OpenClass {
    fn new(marking: Marking) -> Result<Self, CohortError> {
        let now = SystemTime::now().duration_since(UNIX_EPOCH);
        let version = now.unwrap_or_default().as_micros() as u64;

        Ok(Self {
            keys: Keys::new(&marking.overview()?),
            marking,
            version,
        })
    }

    /// Records which student the page of `marker` shows after `call`. Returns the student whom
    /// [`Call::Next`] opens, and the students whom other markers have open.
    ///
    /// Fails if the request was repeated, or was overtaken by a later request of the page.
    fn record_presence(
        &self,
        marker: &MarkerName,
        number: Option<RequestNumber>,
        call: &Call,
    ) -> Result<(Choice, MarkersByStudent), CallError> {
        let mut presence = Presence::lock(&self.marking.class().dir, marker);
        if number.is_some_and(|number| !presence.admit(number)) {
            return Err(CallError::OutOfOrder);
        }

        // The lock is held from the choice until the student is recorded, so two markers who ask at
        // the same moment get different students.
        let others = presence.others();
        let mut choice = Choice::default();
        let shown = match call {
            Call::Next(search) => {
                choice = search.run(&self.marking, &self.keys, &others)?;
                choice.student.as_deref()
            }
            Call::Student { student } | Call::Review { student, .. } => {
                self.keys.members(student)?;
                Some(student.as_str())
            }
            Call::Leave => None,
            _ => return Ok((choice, others)),
        };

        if let Some(number) = number {
            presence.show(number, shown);
        }
        Ok((choice, others))
    }

    /// Returns the files, the results and the hand marks of the student or team with `key`.
    fn open_student(&self, key: &str) -> Result<Value, CohortError> {
        let work = self.marking.work(self.keys.id(key)?)?;
        let review = self.review(key, None)?;
        Ok(json!({ "work": views::work(key, &work), "review": review }))
    }

    /// Returns the hand marks and comments of the student or team with `key`. The marks are those
    /// on `upload`, which defaults to the upload that counts.
    fn review(&self, key: &str, upload: Option<&str>) -> Result<Value, CohortError> {
        let members = self.keys.members(key)?;
        let first = &members[0];
        let on_replaced_upload = match upload {
            Some(upload) => self.marking.marks_on_replaced_upload(first, upload)?,
            None => None,
        };
        let is_replaced = on_replaced_upload.is_some();

        let mut marks = Vec::new();
        if let Some(old_marks) = on_replaced_upload {
            marks.push(old_marks);
        } else {
            for member in members {
                marks.push(self.marking.marks(member)?);
            }
        }

        let deductions = self.marking.deductions()?;
        let mut review = views::review(key, self.version, &marks, &deductions, &self.marking);
        review["is_replaced"] = is_replaced.into();
        Ok(review)
    }

    /// Returns the IDs of the students and team members with these `keys`, skipping unknown keys.
    fn list_ids(&self, keys: &[String]) -> Vec<&str> {
        let mut ids = Vec::new();
        for key in keys {
            if let Ok(members) = self.keys.members(key) {
                ids.extend(members.iter().map(String::as_str));
            }
        }
        ids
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
