//! The files that the course staff write, and what each author really saw.

use std::collections::BTreeMap;

use super::lms::{Lms, STUDENTS};
use super::runs::{Directory, Plan};
use crate::disk::sheet::Sheet;
use crate::model_test::Dice;

const SHEET: &str = "class/hand-marks.csv";
const ADJUSTMENTS: &str = "class/adjustments.toml";
/// The columns of the sheet that moulinette writes.
const ID: usize = 0;
const TEAM: usize = 1;
const ATTEMPT: usize = 3;
const POINTS: usize = 4;
/// The ID of no work that is ever handed in.
const UNSEEN: u32 = 0;

/// A student's line in the outputs of the last run.
#[derive(Debug, Clone, Default)]
struct Shown {
    team: String,
    /// The IDs of the works, in the order of the attempts.
    attempts: Vec<u32>,
    /// The number of the attempt that counts.
    counted: Option<usize>,
}

#[derive(Debug, Clone, Copy)]
struct Cell {
    hundredths: u32,
    maximum: u32,
    /// The work that was marked. There is none for an absentee.
    work: Option<u32>,
}

/// A copy of the sheet, with the outputs that its holder has.
#[derive(Clone, Default)]
struct Copy {
    text: String,
    /// By the column and the text that name the owner of the row.
    cells: BTreeMap<(usize, String), Cell>,
    shown: BTreeMap<String, Shown>,
    maximum: u32,
}

#[derive(Debug)]
struct Adjustment {
    /// `student` or `team`, and its name.
    subject: (&'static str, String),
    /// `mark` or `points`, and its number in percent.
    change: (&'static str, i64),
    works: Vec<u32>,
}

impl Adjustment {
    /// Returns its entry for the student or team `name`, with its number converted to `scale`.
    fn entry(&self, key: &str, name: &str, scale: u32) -> String {
        let (field, percent) = self.change;
        let number = percent * i64::from(scale) / 100;
        format!("[[adjustment]]\n{key} = '{name}'\n{field} = {number}\nreason = 'Example'\n")
    }
}

#[derive(Default)]
pub struct Desk {
    current: Copy,
    kept: Option<Copy>,
    /// The cells of the last run.
    applied: BTreeMap<(usize, String), Cell>,
    adjustments: Vec<Adjustment>,
    /// The owner of the row that was marked last.
    last_owner: (usize, String),
    /// Makes all points differ.
    counter: u32,
}

impl Shown {
    fn counted_work(&self) -> Option<u32> {
        match self.counted {
            Some(number) => Some(self.attempts[number - 1]),
            None => self.attempts.last().copied(),
        }
    }
}

impl Desk {
    /// Reads the outputs of a run, in which the criterion has this `maximum`.
    pub fn look_at(&mut self, class: &Directory, maximum: u32) {
        let state = &class.state;
        self.current.text = class.fixture.read(SHEET);
        self.current.maximum = maximum;
        self.applied.clone_from(&self.current.cells);

        for student in &state.students {
            let uploads = student.attempts.iter().map(|it| state.upload_of(it));
            let shown = Shown {
                team: student.team.clone(),
                attempts: uploads
                    .map(|upload| class.works[&upload.version()])
                    .collect(),
                counted: state.marks[&student.id].attempt,
            };
            self.current.shown.insert(student.id.to_string(), shown);
        }
    }

    pub fn save(&self, class: &Directory, scale: u32) {
        if !self.current.text.is_empty() {
            class.fixture.write(SHEET, &self.current.text);
        }

        let mut text = String::new();
        for adjustment in &self.adjustments {
            let (key, name) = &adjustment.subject;
            text += &adjustment.entry(key, name, scale);
        }
        class.fixture.write(ADJUSTMENTS, &text);
    }

    pub fn keep_copy(&mut self) {
        // Bringing back the number of an attempt that exists by then would confirm it.
        let mut cells = self.current.cells.values();
        if cells.all(|cell| cell.work != Some(UNSEEN)) {
            self.kept = Some(self.current.clone());
        }
    }

    /// Goes on with the copy that was kept, if there is one. Without one, keeps one.
    pub fn bring_back_copy(&mut self) -> bool {
        let Some(kept) = self.kept.clone() else {
            self.keep_copy();
            return false;
        };
        self.current = kept;
        true
    }

    /// Gives points to `student` or to their team. A careful marker never repeats a value.
    pub fn mark(&mut self, student: &str, is_careful: bool, dice: &mut Dice) -> String {
        let copy = &mut self.current;
        let mut sheet = copy.sheet();
        let mut shown = &copy.shown[student];

        let mut owner = (ID, student.to_owned());
        let is_for_team = !copy.cells.contains_key(&owner) && dice.below(4) > 0;
        if is_for_team && !shown.team.is_empty() {
            owner = (TEAM, shown.team.clone());
            let mut members = copy.shown.values().filter(|other| other.team == shown.team);
            let first = members.find(|member| !member.attempts.is_empty());
            shown = first.unwrap_or(shown);
        }

        // The points stay whole hundredths, and distinct, when they are doubled or halved.
        let maximum = stated_maximum(&sheet).unwrap_or(copy.maximum);
        self.counter += 1;
        let mut hundredths = (20 * self.counter + 1) * maximum / 10;
        if !is_careful && dice.below(6) == 0 {
            hundredths = 0;
        }
        let mut cell = Cell {
            hundredths,
            maximum,
            work: shown.counted_work(),
        };

        // Writing the value that a cell has already changes nothing.
        let old = copy.cells.get(&owner);
        if old.is_some_and(|old| old.hundredths == hundredths) {
            return String::new();
        }

        let row = find_row(&mut sheet, &owner);
        row[POINTS] = show(hundredths);
        if !row[ATTEMPT].is_empty() || dice.below(6) == 0 {
            row[ATTEMPT] = shown.counted.map(|it| it.to_string()).unwrap_or_default();
        }

        // A stale copy that repeats the applied points leaves that decision as it is.
        if let Some(applied) = self.applied.get(&owner)
            && applied.hundredths == hundredths
            && row[ATTEMPT].is_empty()
        {
            cell.work = applied.work;
        }
        let description = format!("{row:?}: {cell:?}");

        copy.cells.insert(owner.clone(), cell);
        copy.replace(&sheet);
        self.last_owner = owner;
        description
    }

    /// Marks `student`, but types more points than there are.
    pub fn mistype_points(&mut self, student: &str, dice: &mut Dice) -> String {
        let description = self.mark(student, true, dice);
        let mut sheet = self.current.sheet();
        find_row(&mut sheet, &self.last_owner)[POINTS].insert_str(0, "99");
        self.current.replace(&sheet);
        description
    }

    /// Writes the points that were meant, without looking at the work again.
    pub fn correct_points(&mut self) {
        let mut sheet = self.current.sheet();
        for (owner, cell) in &self.current.cells {
            find_row(&mut sheet, owner)[POINTS] = show(cell.hundredths);
        }
        self.current.replace(&sheet);
    }

    /// Marks `student`, and names an attempt that nobody in their team has yet.
    pub fn name_next_attempt(&mut self, student: &str, dice: &mut Dice) -> String {
        let description = self.mark(student, true, dice);
        let copy = &mut self.current;
        let team = &copy.shown[student].team;
        let members = copy.shown.values().filter(|other| other.team == *team);
        let attempts = members.map(|member| member.attempts.len()).max().unwrap();

        let mut sheet = copy.sheet();
        find_row(&mut sheet, &self.last_owner)[ATTEMPT] = (attempts + 1).to_string();
        copy.cells.get_mut(&self.last_owner).unwrap().work = Some(UNSEEN);
        copy.replace(&sheet);
        description
    }

    /// Converts all points to a new `maximum`, and says so in their heading.
    pub fn convert(&mut self, maximum: u32) {
        let copy = &mut self.current;
        let mut sheet = copy.sheet();
        sheet.header[POINTS] = format!("alpha/design (max {maximum})");
        for (owner, cell) in &mut copy.cells {
            cell.hundredths = cell.hundredths * maximum / cell.maximum;
            cell.maximum = maximum;
            find_row(&mut sheet, owner)[POINTS] = show(cell.hundredths);
        }
        copy.replace(&sheet);
    }

    /// Saves the sheet as another spreadsheet might: in reverse order, and without needless zeros.
    pub fn respell(&mut self) {
        let mut sheet = self.current.sheet();
        sheet.lines.reverse();
        for line in &mut sheet.lines {
            if let Some(whole) = line[POINTS].strip_suffix(".00") {
                line[POINTS] = whole.to_owned();
            }
        }
        self.current.replace(&sheet);
    }

    /// Takes the rubric's `maximum` out of the heading of the points.
    pub fn strip_maximum(&mut self, maximum: u32) {
        let text = &mut self.current.text;
        *text = text.replace(&format!(" (max {maximum})"), "");
    }

    /// Sets the mark of `student`, or takes points from them or from their team.
    pub fn adjust(&mut self, student: &str, has_teams: bool, dice: &mut Dice) -> String {
        self.counter += 1;
        let shown = &self.current.shown[student];

        // Odd numbers stay distinct from doubled ones.
        let percent = i64::from(2 * self.counter + 1);
        let mut adjustment = Adjustment {
            subject: ("student", student.to_owned()),
            change: ("points", -percent),
            works: shown.attempts.clone(),
        };
        match dice.below(3) {
            0 => {
                adjustment.change = ("mark", percent);
                adjustment.works = Vec::from_iter(shown.counted_work());
            }
            1 if has_teams => adjustment.subject = ("team", shown.team.clone()),
            _ => {}
        }

        let description = format!("{adjustment:?}");
        self.adjustments.push(adjustment);
        description
    }

    /// Writes the decisions for a `new` class. Each names a student, and the attempt that its author
    /// saw. Those for other work, or for another maximum, are left out.
    pub fn write_anew(&self, new: &Directory, lms: &Lms, plan: Plan) {
        let mut sheet = "id,attempt,alpha/design\n".to_owned();
        let mut adjustments = String::new();

        for (student, id) in STUDENTS.into_iter().enumerate() {
            let attempts = lms.attempts_of(student);
            // A team of joint authors has whatever name the class gives it.
            let team = lms.team_of(student).unwrap_or(&self.current.shown[id].team);

            let cells = &self.current.cells;
            let own = cells.get(&(ID, id.to_owned()));
            if let Some(cell) = own.or(cells.get(&(TEAM, team.to_owned())))
                && (cell.maximum == plan.maximum || cell.hundredths == 0)
            {
                for number in numbers(cell.work.as_slice(), &attempts) {
                    let attempt = number.map(|it| it.to_string()).unwrap_or_default();
                    sheet += &format!("{id},{attempt},{}\n", show(cell.hundredths));
                }
            }

            for adjustment in &self.adjustments {
                if ![id, team].contains(&adjustment.subject.1.as_str()) {
                    continue;
                }
                for number in numbers(&adjustment.works, &attempts) {
                    adjustments += &adjustment.entry("student", id, plan.scale);
                    adjustments.extend(number.map(|it| format!("attempt = {it}\n")));
                }
            }
        }

        new.fixture.write(SHEET, &sheet);
        new.fixture.write(ADJUSTMENTS, &adjustments);
    }
}

impl Copy {
    fn sheet(&self) -> Sheet {
        Sheet::parse(self.text.as_bytes()).unwrap()
    }

    fn replace(&mut self, sheet: &Sheet) {
        self.text = String::from_utf8(sheet.render().unwrap()).unwrap();
    }
}

/// Returns the numbers of the `judged` works among `attempts`. A decision on somebody who is still
/// absent needs no number.
fn numbers(judged: &[u32], attempts: &[u32]) -> Vec<Option<usize>> {
    if judged.is_empty() && attempts.is_empty() {
        return vec![None];
    }
    let numbered = (1..).zip(attempts);
    let kept = numbered.filter(|(_, work)| judged.contains(work));
    kept.map(|(number, _)| Some(number)).collect()
}

/// Returns the row of `owner`, which is added if need be.
fn find_row<'a>(sheet: &'a mut Sheet, (column, name): &(usize, String)) -> &'a mut Vec<String> {
    if let Some(index) = sheet.lines.iter().position(|line| line[*column] == *name) {
        return &mut sheet.lines[index];
    }
    let mut line = vec![String::new(); sheet.header.len()];
    line[*column].clone_from(name);
    sheet.lines.push(line);
    sheet.lines.last_mut().unwrap()
}

fn stated_maximum(sheet: &Sheet) -> Option<u32> {
    let (_, rest) = sheet.header[POINTS].split_once("(max ")?;
    rest.trim_end_matches(')').parse().ok()
}

fn show(hundredths: u32) -> String {
    format!("{}.{:02}", hundredths / 100, hundredths % 100)
}
