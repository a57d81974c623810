//! Lets students use real git with ordinary habits, and compares their marks with the server's own
//! timeline.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use super::Dice;
use super::slips::runs::{Directory, Run};
use moulinette_model::testing::seeds;

mod habits;
mod hand_marks;
mod scenarios;
mod truth;

use habits::{Habit, Student};
use truth::Truth;

/// The number of students in a class.
const STUDENTS: usize = 10;
/// The number of minutes in a day.
const DAY: i64 = 24 * 60;
/// The days of the collections, counted from the due day. The last is after the late period.
const DAYS: std::ops::RangeInclusive<i64> = -2..=6;

/// Returns the time that is these `minutes` after the due time of `week-2`.
fn at(minutes: i64) -> Timestamp {
    let due: Timestamp = "2024-01-14T17:00:00Z".parse().unwrap();
    due + SignedDuration::from_mins(minutes)
}

/// Returns a roster that gives each of the `students` their server.
fn write_roster<'a>(students: impl IntoIterator<Item = (&'a str, &'a Student)>) -> String {
    let mut roster = "id,repository\n".to_owned();
    for (id, student) in students {
        roster += &format!("{id},{}\n", student.server().display());
    }
    roster
}

/// Returns the run that cron starts these `minutes` after the due time.
fn collection(roster: &str, minutes: i64) -> Run {
    Run {
        collects_at: Some(at(minutes) + SignedDuration::from_secs(2)),
        roster: Some(roster.to_owned()),
        assignment: Some("week-2"),
        ..Run::default()
    }
}

/// Runs `run`, and confirms it if most of the class really is late.
fn collect(class: &mut Directory, mut run: Run) {
    if let Err(error) = class.cohort(&run) {
        assert!(error.starts_with("most uploads"), "{error}");
        run.confirms = true;
        class.cohort(&run).unwrap();
    }
}

/// Returns what one student does, in order, with the minutes after the due time.
fn draw_plan(dice: &mut Dice) -> Vec<(i64, Habit)> {
    let habits = [(); 4].map(|()| dice.pick(&Habit::ALL));

    let mut plan = Vec::new();
    for _ in 0..4 + dice.below(6) {
        // Nobody pushes in the second of a collection, and most do around the due time.
        let day = dice.pick(&[-3, -2, -1, -1, -1, -1, 0, 0, 0, 1, 2, 4, 5]);
        let minute = 1 + i64::try_from(dice.below(24 * 60 - 2)).unwrap();
        let habit = match dice.below(3) {
            0 => Habit::Push,
            _ => dice.pick(&habits),
        };
        plan.push((day * DAY + minute, habit));
    }
    plan.sort_by_key(|(minutes, _)| *minutes);
    plan
}

/// Returns the days on which cron runs: all, about half of them, or only the last.
fn draw_days(seed: u64, dice: &mut Dice) -> Vec<i64> {
    let mut days = Vec::from_iter(DAYS);
    match seed % 4 {
        0 | 2 => {}
        1 => days.retain(|day| day == DAYS.end() || (*day != 0 && dice.below(2) == 0)),
        _ => days.retain(|day| day == DAYS.end() || dice.below(3) == 0),
    }
    days
}

/// Returns each student's final mark, which is `None` for a student who is held.
fn read_marks(class: &Directory) -> BTreeMap<String, Option<u32>> {
    let statuses = class.column("status");
    let mut marks = BTreeMap::new();
    for (id, mark) in class.column("mark") {
        let mark = match statuses[&id].as_str() {
            "held" => None,
            "absent" => Some(0),
            "graded" => Some(mark.trim_end_matches(".00").parse().unwrap()),
            other => panic!("{id} is {other}: {}", class.column("notes")[&id]),
        };
        marks.insert(id, mark);
    }
    marks
}

/// Plays one week of a class. Returns the number of students with each outcome, and the faults.
fn play(seed: u64, counts: &mut BTreeMap<&'static str, usize>) -> Vec<String> {
    let mut dice = Dice::new(seed);
    let mut class = Directory::new();
    let days = draw_days(seed, &mut dice);

    let mut students = BTreeMap::new();
    for index in 0..STUDENTS {
        let id = format!("example-{index}");
        let student = Student::new(class.fixture.path(&id));
        students.insert(id, (student, draw_plan(&mut dice)));
    }
    let roster = write_roster(students.iter().map(|(id, (it, _))| (id.as_str(), it)));

    let mut previous = i64::MIN;
    for now in days.iter().map(|day| day * DAY) {
        for (student, plan) in students.values_mut() {
            for &(minutes, habit) in plan.iter().filter(|it| (previous..now).contains(&it.0)) {
                student.act(habit, minutes, &mut dice);
            }
        }
        collect(&mut class, collection(&roster, now));
        previous = now;
    }

    let marks = read_marks(&class);
    class.accept("unread");
    let marks_without_branches = read_marks(&class);

    let mut faults = Vec::new();
    for (id, (student, plan)) in &students {
        let truth = Truth::new(student, &days);
        match truth.judge(marks[id], marks_without_branches[id]) {
            Ok(outcome) => *counts.entry(outcome).or_default() += 1,
            Err(fault) => faults.push(format!(
                "seed {seed}, {id}, days {days:?}: {fault}; {plan:?}"
            )),
        }
    }
    faults
}

#[test]
fn no_habit_gives_a_wrong_mark_or_a_needless_hold() {
    let mut counts = BTreeMap::new();
    let mut faults = Vec::new();
    for seed in seeds(4) {
        faults.extend(play(seed, &mut counts));
    }

    println!("{counts:?}");
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}
