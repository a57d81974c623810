//! The stand-in's data, and what students and teachers do with it.

use std::collections::BTreeMap;

/// The token that the stand-in accepts.
pub const TOKEN: &str = "0123456789abcdef0123456789abcdef";

/// The user whose token that is, a non-editing teacher.
pub const ACCOUNT: u64 = 3;

/// A teacher who works in the browser.
pub const TEACHER: u64 = 2;

/// The course's limit on the size of a file, in bytes.
pub const MAX_FILE_SIZE: usize = 1 << 20;

/// The time and the contents of each file, by its path from `/`.
pub type Files = BTreeMap<String, (i64, Vec<u8>)>;

/// One assignment with its students. Times are in seconds since 1970, and 0 means none.
#[derive(Debug, Clone, Default)]
pub struct Site {
    pub now: i64,
    /// The position of the assignment among those of its stand-in.
    pub(super) index: usize,
    pub is_deleted: bool,
    pub maximum: f64,
    /// The number of decimals with which grades are shown, also in the grading form.
    pub decimals: usize,
    pub due: i64,
    pub cutoff: i64,
    /// The cut-off dates that overrides give to groups.
    pub group_cutoffs: BTreeMap<u64, i64>,
    /// The time from which submissions are allowed.
    pub opens: i64,
    pub has_groups: bool,
    pub has_drafts: bool,
    pub is_blind: bool,
    pub has_workflow: bool,
    pub has_rubric: bool,
    /// Whether the assignment's whole column is locked in the gradebook.
    pub is_column_locked: bool,
    /// Whether late work loses a tenth of the maximum in the gradebook.
    pub has_penalty: bool,
    pub takes_feedback_files: bool,
    /// `manual`, `automatic` or `untilpass`. Half of the maximum passes.
    pub reopen_method: &'static str,
    pub max_attempts: u32,
    pub is_token_expired: bool,
    /// Whether the token's owner is a student, who may not list the participants.
    pub is_token_of_student: bool,
    /// Whether the token's owner has a filter on the page of submissions.
    pub has_filter: bool,
    /// Whether this is a future Moodle that stores an invalid grade as "no grade".
    pub stores_invalid_grades: bool,
    pub users: BTreeMap<u64, User>,
    pub(super) submissions: Vec<Submission>,
    /// The grades and the feedback, by user and attempt.
    pub grades: BTreeMap<(u64, u32), GradeRow>,
    /// The entries of teachers, by user and attempt. The services never change this field.
    pub entered: BTreeMap<(u64, u32), Entered>,
    /// The last grade from the services, as a fraction of the maximum, by user and attempt.
    pub sent_shares: BTreeMap<(u64, u32), f64>,
    /// The name of each request so far.
    pub requests: Vec<String>,
    /// A line for each report and each grade that the services have stored.
    pub writes: Vec<String>,
}

#[derive(Debug, Clone, Default)]
pub struct User {
    /// The group in which the student hands in, or 0 for none.
    pub group: u64,
    /// Whether the student joined the group after its upload, and so has no entry of their own.
    pub is_latecomer: bool,
    /// Whether the student was ever listed under blind marking, which gives them their number.
    pub has_number: bool,
    /// Whether the student is suspended, unenrolled, or barred by a condition on groups.
    pub is_suspended: bool,
    pub extension: i64,
    pub overridden_due: i64,
    pub overridden_cutoff: Option<i64>,
    /// Whether a teacher prevents changes to the submission.
    pub is_locked: bool,
    pub workflow_state: String,
    pub gradebook: Option<f64>,
    pub is_overridden: bool,
    pub is_hidden: bool,
    /// The time of the override in the gradebook.
    pub overridden_at: Option<i64>,
}

#[derive(Debug, Clone)]
pub(super) struct Submission {
    pub(super) user: u64,
    pub(super) group: u64,
    pub(super) attempt: u32,
    pub(super) time: i64,
    pub(super) status: &'static str,
    pub(super) files: Files,
}

#[derive(Debug, Clone, PartialEq)]
pub struct GradeRow {
    /// The grade, or -1.
    pub grade: f64,
    pub grader: i64,
    pub time: i64,
    pub comment: String,
    pub files: Files,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Entered {
    pub grade: Option<f64>,
    pub comment: Option<String>,
    pub files: BTreeMap<String, Vec<u8>>,
}

/// The fields of one grading. `None` leaves a field as it is.
#[derive(Clone, Default)]
pub(super) struct Grading {
    pub(super) grade: Option<f64>,
    pub(super) comment: Option<String>,
    pub(super) files: Option<Files>,
    pub(super) workflow_state: Option<String>,
}

impl Site {
    /// Returns Moodle's ID of the assignment.
    pub(super) fn id(&self) -> usize {
        7 + self.index
    }

    /// Returns a site with `count` students, whose IDs start at 11. The work is out of 20.
    pub fn new(count: u64) -> Self {
        Self {
            now: 1_800_000_000,
            maximum: 20.0,
            decimals: 2,
            takes_feedback_files: true,
            reopen_method: "manual",
            max_attempts: 3,
            users: (11..11 + count).map(|id| (id, User::default())).collect(),
            ..Self::default()
        }
    }

    /// Returns the user and the group under which the work of `user` is filed.
    fn owner(&self, user: u64) -> (u64, u64) {
        match self.has_groups {
            true => (0, self.users.get(&user).map_or(0, |it| it.group)),
            false => (user, 0),
        }
    }

    /// Returns the indices of the attempts of `user`, oldest first.
    pub(super) fn attempts(&self, user: u64) -> Vec<usize> {
        let owner = self.owner(user);
        let indices = 0..self.submissions.len();
        let is_theirs = |&index: &usize| {
            let submission = &self.submissions[index];
            (submission.user, submission.group) == owner
        };
        indices.filter(is_theirs).collect()
    }

    /// Returns the number of the latest attempt of `user`, from 0.
    pub fn attempt(&self, user: u64) -> u32 {
        let latest = self.attempts(user).pop();
        latest.map_or(0, |index| self.submissions[index].attempt)
    }

    /// Returns the attempt and the files of the last upload of `user` that is submitted.
    pub fn last_upload(&self, user: u64) -> Option<(u32, &Files)> {
        let mut attempts = self
            .attempts(user)
            .into_iter()
            .map(|it| &self.submissions[it]);
        let last = attempts.rfind(|it| it.status == "submitted")?;
        Some((last.attempt, &last.files))
    }

    /// Returns the status of the latest attempt of `user`.
    pub fn status(&self, user: u64) -> &'static str {
        let latest = self.attempts(user).pop();
        latest.map_or("new", |index| self.submissions[index].status)
    }

    /// Returns the attempt of `user` with this number, and creates it if need be.
    pub(super) fn submission(&mut self, user: u64, attempt: u32) -> &mut Submission {
        let mut indices = self.attempts(user).into_iter();
        let found = indices.find(|&index| self.submissions[index].attempt == attempt);
        let index = found.unwrap_or_else(|| {
            let (user, group) = self.owner(user);
            self.submissions.push(Submission {
                user,
                group,
                attempt,
                time: self.now,
                status: "new",
                files: Files::new(),
            });
            self.submissions.len() - 1
        });
        &mut self.submissions[index]
    }

    /// Returns the cut-off date of `user`, with overrides but without an extension.
    pub(super) fn cutoff_of(&self, user: u64) -> i64 {
        let student = &self.users[&user];
        let of_group = self.group_cutoffs.get(&student.group).copied();
        student
            .overridden_cutoff
            .or(of_group)
            .unwrap_or(self.cutoff)
    }

    pub fn can_upload(&self, user: u64) -> bool {
        self.is_open(user, self.cutoff_of(user))
    }

    /// Returns whether `user` could upload now with this `cutoff` date.
    pub(super) fn is_open(&self, user: u64, cutoff: i64) -> bool {
        let student = &self.users[&user];
        let is_cut_off = cutoff != 0 && self.now > cutoff.max(student.extension);
        let is_final = self.has_drafts && self.status(user) == "submitted";
        self.opens <= self.now && !is_cut_off && !is_final && !student.is_locked
    }

    /// Replaces the files of the latest attempt of `user`. The clock does not move. Online text
    /// alone is an upload without files.
    pub fn upload(&mut self, user: u64, files: &[(&str, &str)]) {
        let now = self.now;
        let status = if self.has_drafts {
            "draft"
        } else {
            "submitted"
        };
        let submission = self.submission(user, self.attempt(user));

        submission.files.clear();
        for (path, text) in files {
            let file = (now, text.as_bytes().to_vec());
            submission.files.insert(format!("/{path}"), file);
        }
        submission.time = now;
        submission.status = status;
    }

    /// Submits the draft of `user`, or saves submitted work again. The files keep their times.
    pub fn submit(&mut self, user: u64) {
        let now = self.now;
        let submission = self.submission(user, self.attempt(user));
        submission.time = now;
        submission.status = "submitted";
    }

    /// Removes the upload of `user`, which does not change the attempt's time.
    pub fn remove_upload(&mut self, user: u64) {
        let submission = self.submission(user, self.attempt(user));
        submission.files.clear();
        submission.status = if submission.attempt == 0 {
            "new"
        } else {
            "reopened"
        };
    }

    /// Opens the next attempt of `user`, if there is one. That removes the student's lock.
    pub fn reopen(&mut self, user: u64) {
        let next = self.attempt(user) + 1;
        if next < self.max_attempts && !self.attempts(user).is_empty() {
            self.submission(user, next).status = "reopened";
            if let Some(student) = self.users.get_mut(&user) {
                student.is_locked = false;
            }
        }
    }

    /// Lets a teacher save the grading form for the latest attempt of `user`.
    pub fn enter(&mut self, user: u64, entered: Entered) {
        self.now += 1;
        let attempt = self.attempt(user);
        let mut files = self.row(user, attempt).files.clone();
        for (path, contents) in &entered.files {
            files.insert(path.clone(), (self.now, contents.clone()));
        }

        // The form has no field for a grade that the gradebook overrides.
        let grade = entered.grade.filter(|_| !self.users[&user].is_overridden);
        let is_ours = grade.is_some_and(|grade| self.was_sent((user, attempt), grade));
        let known = self.entered.entry((user, attempt)).or_default();
        known.grade = grade.or(known.grade).filter(|_| !is_ours);
        known.comment = entered.comment.clone().or(known.comment.take());
        known.files.extend(entered.files);

        // The form is filled with the rounded grade, so even a comment alone saves that number.
        let stored = self.row(user, attempt).grade;
        let in_form = format!("{stored:.*}", self.decimals).parse().ok();
        let grading = Grading {
            grade: grade.or(in_form),
            comment: entered.comment,
            files: Some(files),
            workflow_state: None,
        };
        self.apply(TEACHER, user, attempt, attempt, grading);
    }

    /// Returns whether the services have last stored `grade` for this user and attempt. A teacher who
    /// enters that grade again decides nothing.
    fn was_sent(&self, key: (u64, u32), grade: f64) -> bool {
        let share = self.sent_shares.get(&key);
        share.is_some_and(|share| (share * self.maximum - grade).abs() < 0.006)
    }

    /// Lets a teacher enter `grade` for `user` in the gradebook.
    pub fn override_grade(&mut self, user: u64, grade: f64) {
        let student = self.users.entry(user).or_default();
        student.is_overridden = true;
        student.overridden_at = Some(self.now);
        student.gradebook = Some(grade);
    }

    /// Releases the grade of `user` in bulk, which leaves the grader as it is.
    pub fn release(&mut self, user: u64) {
        let row = self.grades.get(&(user, self.attempt(user)));
        let student = self.users.entry(user).or_default();
        student.workflow_state = "released".to_owned();
        if !self.is_blind && !student.is_overridden {
            student.gradebook = row.map(|row| row.grade).filter(|grade| *grade >= 0.0);
        }
    }

    /// Unenrols `user`, and enrols the student again. Only the gradebook loses its entry.
    pub fn enrol_again(&mut self, user: u64) {
        let student = self.users.entry(user).or_default();
        student.gradebook = None;
        student.is_overridden = false;
    }

    /// Sets a new `maximum`, and rescales the grades. Their graders and times stay, and so do
    /// overrides.
    pub fn rescale(&mut self, maximum: f64) {
        let stored = self.grades.values_mut().map(|row| &mut row.grade);
        let entered = self.entered.values_mut().flat_map(|it| &mut it.grade);
        let not_overridden = self.users.values_mut().filter(|it| !it.is_overridden);
        let in_gradebook = not_overridden.flat_map(|it| &mut it.gradebook);
        for grade in stored.chain(entered).chain(in_gradebook) {
            if *grade > 0.0 {
                *grade *= maximum / self.maximum;
            }
        }
        self.maximum = maximum;
    }

    /// Resets the course, which keeps the assignment's ID and settings.
    pub fn reset(&mut self) {
        self.submissions.clear();
        self.grades.clear();
        self.entered.clear();
        for student in self.users.values_mut() {
            student.extension = 0;
            student.gradebook = None;
        }
    }

    /// Returns the grade and the feedback of an attempt, and creates both if need be.
    pub(super) fn row(&mut self, user: u64, attempt: u32) -> &mut GradeRow {
        let time = self.submission(user, attempt).time;
        self.grades.entry((user, attempt)).or_insert(GradeRow {
            grade: -1.0,
            grader: -1,
            time,
            comment: String::new(),
            files: Files::new(),
        })
    }

    /// Stores `grading` for an `attempt` of `user`, with all side effects. `latest` was the latest
    /// attempt when the request began.
    pub(super) fn apply(
        &mut self,
        grader: u64,
        user: u64,
        attempt: u32,
        latest: u32,
        grading: Grading,
    ) {
        let old = self.row(user, attempt).clone();
        let is_overridden = self.users.get(&user).is_some_and(|it| it.is_overridden);
        let mut grade = match grading.grade {
            _ if is_overridden || self.is_column_locked => old.grade,
            _ if self.has_rubric => -1.0,
            Some(grade) => grade,
            None => old.grade,
        };
        if self.stores_invalid_grades {
            grade = grade.max(-1.0);
        }
        if let (Some(state), Some(student), false) = (
            grading.workflow_state,
            self.users.get_mut(&user),
            is_overridden,
        ) {
            student.workflow_state = state;
        }

        // The feedback is stored first, whatever becomes of the grade.
        let now = self.now;
        let maximum = self.maximum;
        let row = self.row(user, attempt);
        row.comment = grading.comment.unwrap_or(old.comment.clone());
        row.files = grading.files.unwrap_or(old.files.clone());

        let is_valid = grade == -1.0 || (0.0..=maximum).contains(&grade);
        if !is_valid || (grade == -1.0 && old.grade == -1.0 && *row == old) {
            return;
        }
        row.grade = grade;
        row.grader = grader as i64;
        row.time = now;
        if grader == ACCOUNT && grading.grade == Some(grade) {
            self.sent_shares.insert((user, attempt), grade / maximum);
        }
        if attempt == latest {
            self.pass_to_gradebook(user, attempt, grade);
        }
    }

    /// Puts `grade` into the gradebook, and reopens the `attempt` if the settings say so.
    fn pass_to_gradebook(&mut self, user: u64, attempt: u32, grade: f64) {
        let saved_at = self.submission(user, attempt).time;
        let Some(student) = self.users.get_mut(&user) else {
            return;
        };

        let due = match student.overridden_due {
            0 => self.due,
            due => due,
        };
        let is_late = saved_at > due.max(student.extension);
        let grade = match self.has_penalty && is_late && grade > 0.0 {
            true => (grade - self.maximum / 10.0).max(0.0),
            false => grade,
        };

        let is_released = !self.has_workflow || student.workflow_state == "released";
        if !self.is_blind && !student.is_overridden {
            student.gradebook = Some(grade).filter(|grade| *grade >= 0.0 && is_released);
        }

        let reopens = match self.reopen_method {
            "automatic" => true,
            "untilpass" => student.gradebook.is_some_and(|it| it < self.maximum / 2.0),
            _ => false,
        };
        if reopens && self.attempt(user) == attempt {
            self.reopen(user);
        }
    }
}
