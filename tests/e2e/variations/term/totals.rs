//! Compares the gradebook with an independent model, after each step of seeded histories.

use std::collections::BTreeSet;

use super::{ago, due, site, submit, write_rules};
use crate::support::Site;
use moulinette_model::testing::seeds;

const STUDENTS: [&str; 4] = ["ada", "bob", "cy", "di"];
/// The hours since each week was due: the first is over, late work on the second still counts, and the
/// third is not due yet.
const AGES: [i64; 3] = [20 * 24 + 6, 3 * 24 + 6, -5 * 24];
const STEPS: usize = 14;

struct Dice(u64);

impl Dice {
    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        choices[(self.0 >> 33) as usize % choices.len()]
    }
}

#[derive(Clone, Copy, Default, PartialEq)]
enum Work {
    #[default]
    None,
    /// An archive that cannot be opened.
    Unread,
    Done {
        percent: u32,
        days_late: i64,
    },
}

/// All that concerns one student in one week.
#[derive(Clone, Default)]
struct Case {
    work: Work,
    is_excused: bool,
    extension: i64,
    set_percent: Option<u32>,
    is_unread_accepted: bool,
    /// The extensions with which the absence was accepted.
    accepted_absences: BTreeSet<i64>,
}

enum Part {
    Percent(f64),
    LeftOut,
    Unknown,
}

impl Case {
    fn part(&self, age: i64) -> Part {
        let hours_past_due = age - 24 * self.extension;
        let has_no_work =
            self.work == Work::None || (self.work == Work::Unread && self.is_unread_accepted);
        let is_awaited = hours_past_due < 0 && has_no_work && self.set_percent.is_none();
        if self.is_excused || age < 0 || is_awaited {
            return Part::LeftOut;
        }

        match (self.set_percent, self.work) {
            (Some(percent), _) => Part::Percent(percent.into()),
            (_, Work::Done { percent, days_late }) => {
                let days = (days_late - self.extension).max(0);
                Part::Percent(f64::from(percent) * (10 - days) as f64 / 10.0)
            }
            (_, Work::Unread) if self.is_unread_accepted => Part::Percent(0.0),
            (_, Work::None)
                if hours_past_due > 7 * 24 || self.accepted_absences.contains(&self.extension) =>
            {
                Part::Percent(0.0)
            }
            _ => Part::Unknown,
        }
    }
}

struct Term {
    site: Site,
    dates: [String; 3],
    scale: u32,
    weights: [f64; 3],
    weeks: [Option<Vec<Case>>; 3],
}

impl Term {
    fn expect_total(&self, student: usize) -> Option<f64> {
        let (mut sum, mut weights) = (0.0, 0.0);
        for (week, cases) in self.weeks.iter().enumerate() {
            let part = match cases {
                Some(cases) => cases[student].part(AGES[week]),
                None if AGES[week] < 0 => Part::LeftOut,
                None => Part::Unknown,
            };
            match part {
                Part::Percent(percent) => {
                    sum += percent * self.weights[week];
                    weights += self.weights[week];
                }
                Part::LeftOut => {}
                Part::Unknown => return None,
            }
        }
        (weights > 0.0).then(|| sum / weights * f64::from(self.scale) / 100.0)
    }

    fn write_course(&self) {
        let weeks =
            [0, 1, 2].map(|week| format!("{}\nweight = {}", self.dates[week], self.weights[week]));
        write_rules(&self.site, &format!("scale = {}", self.scale), &weeks);
    }

    fn grade(&mut self, week: usize, dice: &mut Dice) {
        let number = week + 1;
        let mut roster = "id,submitted_at\n".to_owned();
        let mut cases = Vec::new();
        for student in STUDENTS {
            let percent = dice.pick(&[0, 50, 100]);
            let days_late = if AGES[week] > 0 {
                dice.pick(&[0, 0, 1, 3])
            } else {
                0
            };
            let done = Work::Done { percent, days_late };
            let work = match student {
                "ada" => done,
                _ => dice.pick(&[done, done, Work::None, Work::Unread]),
            };

            match work {
                Work::None => {}
                Work::Unread => self
                    .site
                    .write(&format!("in-{number}/{student}/work.7z"), "Example"),
                Work::Done { .. } => submit(&self.site, number, student, percent),
            }
            let time = ago(AGES[week].max(0) - 24 * days_late + 1);
            let time = if work == Work::None {
                String::new()
            } else {
                time.to_string()
            };
            roster += &format!("{student},{time}\n");
            cases.push(Case {
                work,
                ..Case::default()
            });
        }

        self.site.write(&format!("{number}.csv"), roster);
        let options = format!("--assignment week-{number} --roster {number}.csv");
        self.site
            .run(&format!("cohort in-{number} --term term {options}"))
            .expect(0);
        self.weeks[week] = Some(cases);
    }

    /// Takes one decision in the graded `week`, and rescores that week alone.
    fn decide(&mut self, week: usize, dice: &mut Dice) {
        let cases = self.weeks[week].as_mut().expect("the week is graded");
        let student = dice.pick(&[0, 1, 2, 3]);
        let case = &mut cases[student];
        let mut accept = String::new();
        match dice.pick(&["excuse", "extend", "set", "accept", "accept"]) {
            "excuse" => case.is_excused ^= true,
            "extend" => case.extension = dice.pick(&[0, 1, 5, 15, 30]),
            "set" => case.set_percent = dice.pick(&[None, Some(25), Some(75)]),
            _ if case.is_excused || case.set_percent.is_some() => {}
            _ if case.work == Work::None => {
                case.accepted_absences.insert(case.extension);
                accept = format!(" --accept absent:{}", STUDENTS[student]);
            }
            _ => {
                case.is_unread_accepted = true;
                accept = format!(" --accept unread:{}", STUDENTS[student]);
            }
        }

        let mut text = String::new();
        for (case, id) in cases.iter().zip(STUDENTS) {
            let mut add = |table: &str, keys: String| {
                text += &format!("[[{table}]]\nstudent = '{id}'\nreason = 'An example.'\n{keys}\n");
            };
            if case.is_excused {
                add("excuse", String::new());
            }
            if case.extension > 0 {
                add("extension", format!("days = {}", case.extension));
            }
            if let Some(percent) = case.set_percent {
                add(
                    "adjustment",
                    format!("mark = {}", percent * self.scale / 100),
                );
            }
        }

        let name = format!("week-{}", week + 1);
        self.site
            .write(&format!("term/{name}/adjustments.toml"), text);
        self.site
            .run(&format!(
                "rescore term --assignment {name} --apply --confirm{accept}"
            ))
            .expect(0);
    }
}

#[test]
fn totals_are_those_of_a_model() {
    let mut compared = 0;
    for seed in seeds(40) {
        let mut dice = Dice(seed);
        let mut term = Term {
            site: site(),
            dates: AGES.map(|hours| due(ago(hours))),
            scale: 100,
            weights: [1.0; 3],
            weeks: Default::default(),
        };
        term.write_course();
        term.site
            .run("cohort --term term --course course")
            .expect(0);

        for step in 0..STEPS {
            // The classes that a step leaves alone keep their earlier scale.
            let week = dice.pick(&[0, 0, 1, 1, 2]);
            term.scale = dice.pick(&[term.scale, term.scale, 20, 100]);
            term.weights[dice.pick(&[0, 1, 2])] = dice.pick(&[1.0, 0.5, 3.0]);
            term.write_course();
            match term.weeks[week] {
                None => term.grade(week, &mut dice),
                Some(_) => term.decide(week, &mut dice),
            }

            let totals = term.site.grades("term", "total");
            assert_eq!(totals.len(), STUDENTS.len());
            for (student, total) in totals.iter().enumerate() {
                let agrees = match (total.parse::<f64>().ok(), term.expect_total(student)) {
                    (Some(total), Some(expected)) => (total - expected).abs() < 0.005_001,
                    (total, expected) => total == expected,
                };
                let expected = term.expect_total(student);
                let table = term.site.read("term/grades.csv");
                assert!(
                    agrees,
                    "seed {seed}, step {step}, student {student}: {expected:?}\n{table}"
                );
                compared += usize::from(expected.is_some());
            }
        }
    }
    assert!(compared > 0);
}
