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
    /// The students and teams whose last download had an earlier attempt.
    returned: BTreeSet<&'static str>,
    /// The work whose time the last roster gave, for each student or team.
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
    /// The works that each adjustment was made for, including those that were withdrawn.
    adjusted: BTreeMap<(&'static str, Adjustment), Vec<u32>>,
    /// The values that settings once had.
    earlier: BTreeSet<(String, String)>,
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

impl State {
    fn settings(&self) -> BTreeMap<String, String> {
        let policy = self.policy;
        let decisions = &self.decisions;

        let mut settings = BTreeMap::from([
            ("points".to_owned(), policy.points.to_string()),
            ("first void".to_owned(), policy.voids[0].to_string()),
            ("second void".to_owned(), policy.voids[1].to_string()),
            ("due".to_owned(), format!("{:?}", policy.due)),
            ("best".to_owned(), policy.best.to_string()),
        ]);
        for id in STUDENTS {
            settings.insert(
                format!("adjustment {id}"),
                format!("{:?}", decisions.adjustments.get(id)),
            );
            settings.insert(
                format!("choice {id}"),
                format!("{:?}", decisions.choices.get(id)),
            );
        }
        settings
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
                returned: BTreeSet::new(),
                listed: BTreeMap::new(),
                options: BTreeMap::new(),
            },
            file: Decisions::default(),
            rubrics: Policy::COURSE,
            marks: Marks::new(),
            history: BTreeMap::new(),
            is_unfinished: false,
            has_roster,
            adjusted: BTreeMap::new(),
            earlier: BTreeSet::new(),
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

        let old = self.state.settings();
        let may_undo = command.confirm || command.restore.is_some();
        for (name, value) in next.state.settings() {
            if old[&name] == value {
                continue;
            }
            if self.earlier.contains(&(name.clone(), value)) && !may_undo {
                return None;
            }
            next.earlier.insert((name.clone(), old[&name].clone()));
        }
        Some(next)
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

        if self.has_roster {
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
            self.state.returned.insert(owner);
        }
    }

    fn owner<'a>(&self, student: &'a str) -> &'a str {
        if self.has_roster && ["cy", "di"].contains(&student) {
            "red"
        } else {
            student
        }
    }

    fn mark(&self, student: &str) -> Option<(u32, u32)> {
        let attempts = self.attempts(student);
        let counted = match self.state.decisions.choices.get(student) {
            Some(number) => attempts.get(number - 1),
            None if self.state.policy.best => attempts
                .iter()
                .max_by_key(|work| self.score(student, **work)),
            None if self.has_roster => attempts.iter().max_by_key(|work| work.id),
            None => attempts.last(),
        };
        let work = *counted?;

        // An adjustment that was made for other work holds the mark.
        let adjustment = self.state.decisions.adjustments.get_key_value(student);
        let is_held =
            adjustment.is_some_and(|(&id, &it)| !self.adjusted[&(id, it)].contains(&work.id));
        (!is_held && !self.doubts_attempt(student)).then(|| (self.score(student, work), work.id))
    }

    /// Returns whether another attempt of `student` may be meant to count.
    fn doubts_attempt(&self, student: &str) -> bool {
        let decisions = &self.state.decisions;
        let attempts = self.attempts(student);
        let choice = decisions.choices.get_key_value(student);
        if choice.is_some_and(|(&id, &number)| attempts.len() > self.state.options[&(id, number)]) {
            return true;
        }
        if let Some(Adjustment::Mark(_)) = decisions.adjustments.get(student) {
            return false;
        }

        let listed = self.state.listed.get(self.owner(student));
        let lacks_newest = listed.is_some_and(|listed| attempts.iter().all(|it| it.id < listed.id));

        // Without times, an old download cannot be told from a return to earlier work.
        let counts_by_arrival = choice.is_none() && !self.has_roster && !self.state.policy.best;
        lacks_newest || (counts_by_arrival && self.state.returned.contains(student))
    }

    fn score(&self, student: &str, work: Work) -> u32 {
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

        // Only a roster gives submission times.
        let days_late = match policy.due {
            Some(due) if self.has_roster => work.day().saturating_sub(due),
            _ => 0,
        };
        let mark = earned * (10 - days_late.min(5)) / 10;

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
