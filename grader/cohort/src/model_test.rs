//! Compares a class with a simple model, over random sequences of commands and kills.
//!
//! Grading is stubbed out; matching, scoring and the files are real. [`fresh`] has the changes of
//! teams, exercises and hand marks, and [`slips`] has the mistakes of instructors and students.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::io;

use super::CohortError;

mod figures;
mod fixture;
mod fresh;
mod marking;
mod model;
mod partial;
mod repositories;
mod scenarios;
pub(crate) mod slips;
mod stops;

use fixture::Fixture;
use model::{Adjustment, Command, Handed, Marks, Model, Policy, STUDENTS, Work};

/// The number of commands in a sequence, after the first download.
const STEPS: usize = 6;
/// A file of the instructor's, in a folder of outputs.
const OWN_FILE: &str = "class/reports/notes.html";

thread_local! {
    /// The number of file operations that succeed before a simulated kill.
    static OPERATIONS_LEFT: Cell<Option<usize>> = const { Cell::new(None) };
}

/// Fails once the process counts as killed. Every later operation then fails too.
pub(super) fn count_operation() -> io::Result<()> {
    match OPERATIONS_LEFT.get() {
        Some(0) => return Err(io::Error::other("killed")),
        left => OPERATIONS_LEFT.set(left.map(|left| left - 1)),
    }
    Ok(())
}

/// A source of choices that depend only on a seed.
struct Dice(blake3::OutputReader);

impl Dice {
    fn new(seed: u64) -> Self {
        let mut hasher = blake3::Hasher::new();
        Self(hasher.update(&seed.to_le_bytes()).finalize_xof())
    }

    fn below(&mut self, limit: usize) -> usize {
        let mut bytes = [0; 2];
        self.0.fill(&mut bytes);
        usize::from(u16::from_le_bytes(bytes)) % limit
    }

    fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())]
    }
}

/// One sequence: the class, its model, and the uploads that the LMS holds.
struct Sequence {
    fixture: Fixture,
    model: Model,
    dice: Dice,
    /// Whether there is a roster, with a team and submission times.
    has_roster: bool,
    lms: BTreeMap<&'static str, Vec<Work>>,
    clock: u32,
    /// The marks that `grades.csv` may show. After a kill the file may be missing.
    shown: Vec<Marks>,
    log: Vec<String>,
}

/// The kinds of commands that a sequence draws.
#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Download,
    EditRubrics,
    EditAdjustments,
    Regrade,
    Restore,
    RemoveOrReinstate,
}

/// Counts what the sequences did, to show that none of it is dead code.
type Tally = BTreeMap<&'static str, usize>;

impl Sequence {
    fn new(seed: u64) -> Self {
        let has_roster = !seed.is_multiple_of(4);
        Self {
            fixture: Fixture::new(),
            model: Model::new(has_roster),
            dice: Dice::new(seed),
            has_roster,
            lms: BTreeMap::new(),
            clock: 0,
            shown: vec![Marks::new()],
            log: vec![format!("seed {seed}")],
        }
    }

    /// Returns an edit of the rubrics in force, or of a stale copy.
    fn policy(&mut self) -> Policy {
        let current = self.model.state.policy;
        let mut policy = self.dice.pick(&[current, current, current, Policy::COURSE]);
        match self.dice.below(5) {
            0 => policy.points = self.dice.pick(&[20, 40, 60]),
            1 | 2 => policy.voids[self.dice.below(2)] ^= true,
            3 => policy.due = self.dice.pick(&[None, Some(1), Some(3)]),
            _ => policy.best ^= true,
        }
        policy
    }

    /// Lets some students hand in, and downloads some uploads: mostly the newest.
    fn download(&mut self) -> Command {
        let owners: &[_] = if self.has_roster {
            &["ada", "bob", "red"]
        } else {
            &STUDENTS
        };
        let certain = self.dice.pick(owners);

        let mut handed = Vec::new();
        for &owner in owners {
            if !self.lms.contains_key(owner) || self.dice.below(2) == 0 {
                self.clock += 1;
                let work = Work {
                    id: self.clock,
                    passes: self.dice.below(16) as u8,
                };
                self.lms.entry(owner).or_default().push(work);
            }

            let all = self.lms[owner].clone();
            let newest = all[all.len() - 1];
            let any = self.dice.pick(&all);
            let work = self.dice.pick(&[newest, newest, any]);
            if owner == certain || self.dice.below(2) == 0 {
                handed.push(Handed::Upload(owner, work));
            } else if self.dice.below(3) > 0 {
                handed.push(Handed::Listed(owner, newest));
            }
        }
        Command {
            handed,
            has_roster: self.has_roster,
            ..Command::named("cohort")
        }
    }

    fn kind(&mut self) -> Kind {
        match self.dice.below(14) {
            0..=5 => Kind::Download,
            6 | 7 => Kind::EditRubrics,
            8 | 9 => Kind::EditAdjustments,
            10 => Kind::Regrade,
            11 | 12 => Kind::Restore,
            _ => Kind::RemoveOrReinstate,
        }
    }

    fn marked_students(&self) -> Vec<&'static str> {
        let marked = self.model.marks.iter().filter(|(_, mark)| mark.is_some());
        marked.map(|(id, _)| *id).collect()
    }

    /// Draws the next command, and may edit `adjustments.toml` for it.
    fn command(&mut self) -> Command {
        let marked = self.marked_students();
        // A user whose run was killed while grading runs `cohort` next.
        let is_grading = self.model.is_unfinished || marked.is_empty();
        let kind = if is_grading {
            Kind::Download
        } else {
            self.kind()
        };
        let student = if is_grading {
            ""
        } else {
            self.dice.pick(&marked)
        };

        let mut command = match kind {
            Kind::Download => self.download(),
            Kind::Regrade => Command {
                regrade: Some((student, 1 + self.dice.below(15) as u8)),
                ..Command::named("cohort")
            },
            Kind::Restore => {
                let states = Vec::from_iter(self.model.history.keys().copied());
                return Command {
                    restore: Some(self.dice.pick(&states)),
                    ..Command::named("history")
                };
            }
            Kind::EditRubrics | Kind::EditAdjustments | Kind::RemoveOrReinstate => {
                Command::named("rescore")
            }
        };

        // Other kinds of commands sometimes come with edits too.
        if kind == Kind::EditRubrics || self.dice.below(5) == 0 {
            command.policy = Some(self.policy());
        }
        if !is_grading && (kind == Kind::EditAdjustments || self.dice.below(6) == 0) {
            self.edit_adjustments(student);
        }
        if kind == Kind::RemoveOrReinstate {
            match self.model.state.removed.first() {
                Some(removed) => command.reinstate = Some(removed),
                None => command.remove = Some(student),
            }
        }
        command.confirm = self.dice.below(3) == 0;
        command
    }

    fn edit_adjustments(&mut self, student: &'static str) {
        let kind = self.dice.below(6);
        let value = self.dice.pick(&[15, 55]);
        let count = self.model.attempts(student).len();
        let attempt = 1 + self.dice.below(count);

        let file = &mut self.model.file;
        match kind {
            0 | 1 => drop(file.adjustments.insert(student, Adjustment::Mark(value))),
            2 => drop(file.adjustments.insert(student, Adjustment::Points(value))),
            3 => drop(file.choices.insert(student, attempt)),
            4 => drop(file.adjustments.pop_first()),
            _ => drop(file.choices.pop_first()),
        }

        self.log.push(format!("write {file:?}"));
        self.fixture.write("class/adjustments.toml", &file.text());
    }

    /// Runs `command` on the class and on the model, and compares them. Returns whether it was
    /// killed.
    fn run(&mut self, command: &Command, kill_after: Option<usize>, tally: &mut Tally) -> bool {
        self.log
            .push(format!("{command:?}, killed after {kill_after:?}"));
        let expected = self.model.apply(command);
        let before = self.fixture.read("class/class.json");
        let link_before = self.fixture.read("class/.rubrics.json");
        let revision = self.fixture.revision();

        let verdicts = expected.as_ref().map(Model::verdicts).unwrap_or_default();
        let (result, announced) = self.fixture.run(command, &verdicts, kill_after);
        let is_killed = matches!(&result, Err(CohortError::Host(error)) if error.to_string().ends_with("killed"));
        let is_saved = self.fixture.read("class/class.json") != before;
        let has_new_link = self.fixture.read("class/.rubrics.json") != link_before;

        let Some(next) = expected else {
            assert!(
                is_killed
                    || matches!(&result, Err(error) if error.to_string().starts_with(fixture::WAITS)),
                "{result:?}"
            );
            assert!(
                !is_saved && !has_new_link,
                "a refused command changed the class"
            );
            *tally.entry("refused").or_default() += 1;
            self.check_files();
            return false;
        };

        assert!(is_killed || result.is_ok(), "{result:?}");
        *tally
            .entry(if is_killed { "killed" } else { command.name })
            .or_default() += 1;

        // A kill can come after the class has remembered the rubrics, and before it applies them.
        if has_new_link {
            self.model.rubrics = next.rubrics;
        }
        if is_saved || !is_killed {
            self.model = next;
            self.model.is_unfinished = true;
        }
        if !is_killed || self.fixture.revision() != revision {
            let moved = self.model.record(self.fixture.revision());
            let lines = announced.lines().filter(|line| line.contains("because: "));
            let named: BTreeSet<_> = lines.filter_map(|line| line.split(' ').next()).collect();
            // An adjustment can hide a change of the exercise's percentage, which is announced too.
            assert!(
                revision == 0 || named.is_superset(&moved),
                "moved: {moved:?}\n{announced}"
            );
            *tally.entry("moved marks").or_default() += moved.len();

            self.shown = vec![self.model.marks.clone()];
        }
        if is_killed {
            self.shown.push(Marks::new());
        }

        self.check_files();
        if !is_killed {
            self.fixture.check_reports(&self.model.marks);
        }
        is_killed
    }

    fn check_files(&self) {
        let shown = self.fixture.grades();
        let agrees = |marks: &Marks| shown == model::describe(marks);
        assert!(
            self.shown.iter().any(agrees),
            "{shown:?} is none of {:?}",
            self.shown
        );
        assert_eq!(
            self.fixture.read(OWN_FILE).is_empty(),
            self.model.history.is_empty()
        );
    }

    /// Empties or deletes the results of a student, which must change no grade.
    fn damage(&mut self, tally: &mut Tally) {
        let Some(&student) = self.marked_students().first() else {
            return;
        };
        let deletes = self.dice.below(2) == 0;
        self.log.push(format!(
            "damage the results of {student}, deleting: {deletes}"
        ));
        self.fixture.damage(student, deletes);

        let (result, _) = self
            .fixture
            .run(&Command::named("rescore"), &BTreeMap::new(), None);
        assert!(
            matches!(
                result,
                Err(CohortError::Storage(_) | CohortError::Results(_))
            ),
            "{result:?}"
        );
        self.check_files();
        self.fixture.check_reports(&self.model.marks);

        self.run(&Command::named("cohort"), None, tally);
        *tally.entry("damaged").or_default() += 1;
    }

    /// Runs random commands, a quarter of them with a kill, and then checks the whole history.
    fn play(&mut self, tally: &mut Tally) {
        for _ in 0..=STEPS {
            let command = self.command();
            let kill_after = (self.dice.below(4) == 0).then(|| self.dice.below(30));
            // After a kill, a user repeats the command or goes on with another download.
            if self.run(&command, kill_after, tally)
                && (command.name != "cohort"
                    || command.regrade.is_some()
                    || self.dice.below(2) == 0)
            {
                self.run(&command, None, tally);
            }

            let is_settled = !self.model.is_unfinished
                && self.shown.len() == 1
                && self.model.rubrics == self.model.state.policy
                && self.model.file == self.model.state.decisions;
            if is_settled && self.dice.below(25) == 0 {
                self.damage(tally);
            }
        }

        for (number, (_, marks)) in &self.model.history {
            assert_eq!(
                self.fixture.recorded(*number),
                model::describe(marks),
                "state {number}"
            );
        }
    }
}

impl Drop for Sequence {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.log.join("\n"));
        }
    }
}

#[test]
fn random_sequences_lose_and_misplace_no_grade() {
    let mut tally = Tally::new();
    for seed in moulinette_model::testing::seeds(60) {
        Sequence::new(seed).play(&mut tally);
        *tally.entry("sequences").or_default() += 1;
    }
    eprintln!("{tally:?}");
    assert!(
        tally["sequences"] < 60 || tally.len() == 8,
        "a kind of step never ran"
    );
}
