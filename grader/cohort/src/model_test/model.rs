//! The model: who should have which mark. It shares no code with the class.

use std::collections::{BTreeMap, BTreeSet};

/// Example students. With a roster, the last two form the team `red`.
pub const STUDENTS: [&str; 4] = ["ada", "bob", "cy", "di"];

/// The mark of each student in the class, with the ID of the work that earned it.
pub type Marks = BTreeMap<&'static str, Option<(u32, u32)>>;

/// A piece of work. Its ID also says when it was handed in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Work {
    pub id: u32,
    /// One bit for each of the four checks. The bit after them makes failures inconclusive.
    pub passes: u8,
}

/// The rubrics: two criteria of two checks each, and the course's rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Policy {
    /// The points of the first criterion. The second has the rest.
    pub points: u32,
    /// Whether the first check of each criterion is void.
    pub voids: [bool; 2],
    /// The day of the month. Each later day costs a tenth of the mark, down to half.
    pub due: Option<u32>,
    pub best: bool,
}

/// The part that a student or team has in a download and its roster.
#[derive(Debug, Clone, Copy)]
pub enum Handed {
    Upload(&'static str, Work),
    /// The roster has the time of this work, but the download lacks it.
    Listed(&'static str, Work),
}

/// A command line.
#[derive(Debug, Clone, Default)]
pub struct Command {
    pub name: &'static str,
    pub handed: Vec<Handed>,
    pub has_roster: bool,
    /// The text of a roster, in place of the one that `handed` implies.
    pub roster: Option<String>,
    /// The rubrics of `--rubrics`. [`Policy::COURSE`] stands for `--rubrics none`.
    pub policy: Option<Policy>,
    /// A student, and the verdicts that come out differently this time.
    pub regrade: Option<(&'static str, u8)>,
    pub remove: Option<&'static str>,
    pub reinstate: Option<&'static str>,
    pub restore: Option<u32>,
    pub confirm: bool,
}

impl Command {
    pub fn named(name: &'static str) -> Self {
        Self {
            name,
            ..Self::default()
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Adjustment {
    Mark(u32),
    Points(u32),
}

/// The contents of `adjustments.toml`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Decisions {
    pub adjustments: BTreeMap<&'static str, Adjustment>,
    pub choices: BTreeMap<&'static str, usize>,
}

/// Everything that marks depend on.
#[derive(Debug, Clone)]
pub struct State {
    pub policy: Policy,
    pub decisions: Decisions,
    pub removed: BTreeSet<&'static str>,
    enrolled: BTreeSet<&'static str>,
    /// The attempts of each student or team, in order of arrival.
    attempts: BTreeMap<&'static str, Vec<Work>>,
    /// The students and teams whose last download had an earlier attempt, with that attempt.
    returned: BTreeMap<&'static str, Work>,
    /// The latest work whose time a roster gave, for each student or team.
    listed: BTreeMap<&'static str, Work>,
    /// The number of attempts that each choice was made among.
    options: BTreeMap<(&'static str, usize), usize>,
}

#[derive(Debug, Clone)]
pub struct Model {
    pub state: State,
    /// The instructor's file, which the next command applies.
    pub file: Decisions,
    /// The rubrics that the class remembers, which a restore leaves alone.
    pub rubrics: Policy,
    /// The recorded marks.
    pub marks: Marks,
    pub history: BTreeMap<u32, (State, Marks)>,
    /// Whether the state has changed since the marks were recorded.
    pub is_unfinished: bool,
    has_roster: bool,
    /// The ID of a work, and the day that an answer supposes for it.
    new_day: Option<(u32, u32)>,
    /// The works that each adjustment was made for, including those that were withdrawn.
    adjusted: BTreeMap<(&'static str, Adjustment), Vec<u32>>,
    /// The number of attempts that each student had when the marks were recorded.
    recorded_attempts: BTreeMap<&'static str, usize>,
}

impl Work {
    /// Returns the day of the month on which it was handed in.
    pub fn day(self) -> u32 {
        1 + self.id / 3
    }
}

impl Policy {
    pub const COURSE: Self = Self {
        points: 40,
        voids: [false; 2],
        due: None,
        best: false,
    };
}

impl Decisions {
    pub fn text(&self) -> String {
        let mut text = String::new();
        for (id, adjustment) in &self.adjustments {
            let change = match adjustment {
                Adjustment::Mark(mark) => format!("mark = {mark}"),
                Adjustment::Points(points) => format!("points = -{points}"),
            };
            text += &format!("[[adjustment]]\nstudent = '{id}'\n{change}\nreason = 'Example'\n");
        }
        for (id, number) in &self.choices {
            text += &format!("[[choice]]\nstudent = '{id}'\nattempt = {number}\n");
        }
        text
    }
}

impl Model {
    pub fn new(has_roster: bool) -> Self {
        Self {
            state: State {
                policy: Policy::COURSE,
                decisions: Decisions::default(),
                removed: BTreeSet::new(),
                enrolled: BTreeSet::new(),
                attempts: BTreeMap::new(),
                returned: BTreeMap::new(),
                listed: BTreeMap::new(),
                options: BTreeMap::new(),
            },
            file: Decisions::default(),
            rubrics: Policy::COURSE,
            marks: Marks::new(),
            history: BTreeMap::new(),
            is_unfinished: false,
            has_roster,
            new_day: None,
            adjusted: BTreeMap::new(),
            recorded_attempts: BTreeMap::new(),
        }
    }

    pub fn attempts(&self, student: &str) -> &[Work] {
        self.state
            .attempts
            .get(self.owner(student))
            .map_or(&[], Vec::as_slice)
    }

    /// Returns the checks that each work passes when it is graded now.
    pub fn verdicts(&self) -> BTreeMap<u32, u8> {
        let all = self.state.attempts.values().flatten();
        all.map(|work| (work.id, work.passes)).collect()
    }

    /// Returns the model after `command`, or `None` if it must be refused.
    pub fn apply(&self, command: &Command) -> Option<Self> {
        let mut next = self.clone();
        if let Some(number) = command.restore {
            next.state = self.history[&number].0.clone();
            next.file = next.state.decisions.clone();
        } else {
            next.change(command)?;
        }

        let may_move = command.confirm || command.name != "cohort";
        let is_moved = |id: &&str| self.is_moved_by_edit(&next, id, command);
        (may_move || !STUDENTS.iter().any(is_moved)).then_some(next)
    }

    /// Returns whether `student` has a mark, which `next` changes although the student has no new work.
    fn is_moved_by_edit(&self, next: &Self, student: &str, command: &Command) -> bool {
        let Some(mark) = mark_in(&self.marks, student) else {
            return false;
        };
        let recorded = self.recorded_attempts.get(student).copied().unwrap_or(0);
        let is_regraded = command
            .regrade
            .is_some_and(|(id, _)| self.owner(id) == self.owner(student));
        let has_new_work = next.attempts(student).len() > recorded || is_regraded;
        if has_new_work || next.state.removed.contains(student) {
            return false;
        }

        let counted = next.find_counted(student);
        counted.map(|work| next.score(student, work)) != Some(mark)
    }

    /// Computes the marks, records them as state `number`, and returns the students whose mark
    /// moved.
    pub fn record(&mut self, number: u32) -> BTreeSet<&'static str> {
        let students = self.state.enrolled.difference(&self.state.removed);
        let marks: Marks = students.map(|&id| (id, self.mark(id))).collect();

        let mut moved = BTreeSet::from(STUDENTS);
        moved.retain(|id| mark_in(&marks, id) != mark_in(&self.marks, id));

        self.history
            .insert(number, (self.state.clone(), marks.clone()));
        self.marks = marks;
        self.recorded_attempts = STUDENTS.map(|id| (id, self.attempts(id).len())).into();
        self.is_unfinished = false;
        moved
    }

    /// Applies any command but a restore. Returns `None` if it must be refused.
    fn change(&mut self, command: &Command) -> Option<()> {
        self.rubrics = command.policy.unwrap_or(self.rubrics);
        self.state.policy = self.rubrics;

        for (&id, &adjustment) in &self.file.adjustments {
            if self.adjusted.contains_key(&(id, adjustment)) {
                continue;
            }
            let (_, counted) = self.marks[id].expect("it is written for a mark");
            let works = match adjustment {
                Adjustment::Mark(_) => vec![counted],
                Adjustment::Points(_) => self.attempts(id).iter().map(|work| work.id).collect(),
            };
            self.adjusted.insert((id, adjustment), works);
        }

        let mut options = BTreeMap::new();
        for (&id, &number) in &self.file.choices {
            let earlier = self.state.options.get(&(id, number)).copied();
            options.insert((id, number), earlier.unwrap_or(self.attempts(id).len()));
        }
        self.state.options = options;

        for &handed in &command.handed {
            self.receive(handed);
        }
        if let Some((student, flipped)) = command.regrade {
            let owner = self.owner(student);
            for work in self.state.attempts.get_mut(owner)? {
                work.passes ^= flipped;
            }
        }

        if let Some(id) = command.remove {
            self.state.removed.insert(id);
        }
        if let Some(id) = command.reinstate {
            self.state.removed.remove(id);
        }

        self.state.decisions = self.file.clone();
        Some(())
    }

    /// Enrols the students whom `handed` makes known, and adds an upload that is new.
    fn receive(&mut self, handed: Handed) {
        let (Handed::Upload(owner, work) | Handed::Listed(owner, work)) = handed;
        let is_upload = matches!(handed, Handed::Upload(..));
        for id in STUDENTS {
            if self.owner(id) == owner && (is_upload || self.has_roster) {
                self.state.enrolled.insert(id);
            }
        }

        let listed = self.state.listed.get(owner);
        if self.has_roster && listed.is_none_or(|listed| listed.id < work.id) {
            self.state.listed.insert(owner, work);
        }
        let attempts = self.state.attempts.entry(owner).or_default();
        if is_upload && attempts.iter().all(|known| known.id != work.id) {
            attempts.push(work);
        }

        let is_last = attempts.last().is_some_and(|last| last.id == work.id);
        if is_upload && is_last {
            self.state.returned.remove(owner);
        } else if is_upload {
            self.state.returned.insert(owner, work);
        }
    }

    fn owner<'a>(&self, student: &'a str) -> &'a str {
        if self.has_roster && ["cy", "di"].contains(&student) {
            "red"
        } else {
            student
        }
    }

    fn find_counted(&self, student: &str) -> Option<Work> {
        let attempts = self.attempts(student);
        let counted = match self.state.decisions.choices.get(student) {
            Some(number) => attempts.get(number - 1),
            None if self.state.policy.best => attempts
                .iter()
                .max_by_key(|work| self.score(student, **work)),
            None if self.has_roster => attempts.iter().max_by_key(|work| work.id),
            None => attempts.last(),
        };
        counted.copied()
    }

    /// Returns the mark of `student`, unless a question has an answer with another mark.
    fn mark(&self, student: &str) -> Option<(u32, u32)> {
        let work = self.find_counted(student)?;
        let mark = self.score(student, work);
        let others = self.list_other_answers(student, work);
        others
            .iter()
            .all(|&other| other == Some(mark))
            .then_some((mark, work.id))
    }

    /// Returns the marks of the other answers to all questions about `student`, whose `counted` work
    /// counts so far. `None` is an unknown mark.
    fn list_other_answers(&self, student: &str, counted: Work) -> Vec<Option<u32>> {
        let decisions = &self.state.decisions;
        let attempts = self.attempts(student);
        let mut marks = Vec::new();

        // An adjustment that was made for other work may still be meant.
        let adjustment = decisions.adjustments.get_key_value(student);
        let applies =
            adjustment.is_some_and(|(&id, &it)| self.adjusted[&(id, it)].contains(&counted.id));
        match adjustment {
            Some((_, &Adjustment::Mark(mark))) if !applies => marks.push(Some(mark)),
            Some((_, &Adjustment::Points(points))) if !applies => {
                marks.push(Some(self.score(student, counted).saturating_sub(points)));
            }
            _ => {}
        }

        let choice = decisions.choices.get_key_value(student);
        if choice.is_some_and(|(&id, &number)| attempts.len() > self.state.options[&(id, number)]) {
            marks.extend(attempts.last().map(|&last| Some(self.score(student, last))));
        }
        if applies && matches!(adjustment, Some((_, Adjustment::Mark(_)))) {
            return marks;
        }

        let listed = self.state.listed.get(self.owner(student));
        if let Some(listed) = listed.filter(|listed| attempts.iter().all(|it| it.id < listed.id)) {
            marks.extend(self.list_answers_on_missing_work(student, counted, *listed));
        }

        // Without times, an old download cannot be told from a return to earlier work.
        let counts_by_arrival = choice.is_none() && !self.has_roster && !self.state.policy.best;
        let returned = self
            .state
            .returned
            .get(student)
            .filter(|_| counts_by_arrival);
        marks.extend(returned.map(|&work| Some(self.score(student, work))));
        marks
    }

    /// Returns the marks of the answers if the roster has the time of `missing` work: it is other work,
    /// or it is the last attempt, whose time was wrong.
    fn list_answers_on_missing_work(
        &self,
        student: &str,
        counted: Work,
        missing: Work,
    ) -> Vec<Option<u32>> {
        let is_full = self.earn(counted) == 100 && self.count_days_late(counted) == 0;
        let of_other_work = is_full.then(|| self.score(student, counted));

        let mut later = self.clone();
        let last = self.attempts(student).last().unwrap();
        later.new_day = Some((last.id, missing.day()));
        let with_later_time = later
            .find_counted(student)
            .map(|it| later.score(student, it));
        vec![of_other_work, with_later_time]
    }

    /// Returns the points of `work` before any deduction.
    fn earn(&self, work: Work) -> u32 {
        let policy = self.state.policy;
        let mut earned = 0;
        for (criterion, points) in [policy.points, 100 - policy.points].into_iter().enumerate() {
            let first = u32::from(work.passes >> (2 * criterion) & 1);
            let second = u32::from(work.passes >> (2 * criterion + 1) & 1);
            if policy.voids[criterion] {
                earned += points * second;
            } else {
                earned += points * (first + second) / 2;
            }
        }
        earned
    }

    fn count_days_late(&self, work: Work) -> u32 {
        let day = match self.new_day {
            Some((id, day)) if id == work.id => day,
            _ => work.day(),
        };

        // Only a roster gives submission times.
        match self.state.policy.due {
            Some(due) if self.has_roster => day.saturating_sub(due),
            _ => 0,
        }
    }

    fn score(&self, student: &str, work: Work) -> u32 {
        let mark = self.earn(work) * (10 - self.count_days_late(work).min(5)) / 10;

        let Some((&id, &adjustment)) = self.state.decisions.adjustments.get_key_value(student)
        else {
            return mark;
        };
        let applies = self.adjusted[&(id, adjustment)].contains(&work.id);
        match adjustment {
            Adjustment::Mark(manual) if applies => manual,
            Adjustment::Points(points) if applies => mark.saturating_sub(points),
            _ => mark,
        }
    }
}

fn mark_in(marks: &Marks, student: &str) -> Option<u32> {
    let (mark, _) = (*marks.get(student)?)?;
    Some(mark)
}

/// Returns the marks as the lines `ID MARK`, with two decimals.
pub fn describe(marks: &Marks) -> Vec<String> {
    let mut lines = Vec::new();
    for (id, mark) in marks {
        lines.push(match mark {
            Some((mark, _)) => format!("{id} {mark}.00"),
            None => format!("{id} "),
        });
    }
    lines
}
