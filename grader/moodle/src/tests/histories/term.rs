//! The processes of one history, and the instructor's edits of the course.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;
use std::{fs, io};

use super::attempts::check_unused_attempts;
use super::{Dice, World, check_grades, check_reports, check_safety, draw_site};
use crate::tests::fixture::Fixture;
use crate::{Sending, SyncError};

const MAX_WEEKS: usize = 3;

struct Week {
    fixture: Fixture,
    world: Arc<Mutex<World>>,
    /// The late penalty that the instructor has applied, in percent per day.
    penalty: Cell<u64>,
    /// Whether `sync` was told to send grades while the week had all edits of the course.
    was_told: Cell<bool>,
}

impl Week {
    fn world(&self) -> MutexGuard<'_, World> {
        self.world.lock().unwrap()
    }

    fn act(&self) {
        let mut site = self.fixture.moodle.site();
        self.world().check_attempts(&site);
        self.world().act(&mut site);
    }
}

#[derive(Default)]
struct Term {
    dice: RefCell<Dice>,
    is_folder: bool,
    weeks: RefCell<Vec<Rc<Week>>>,
    is_killed: Arc<AtomicBool>,
    /// The number of corrections of `spec/a` in the course's files.
    corrections: Cell<u8>,
    /// The late penalty in the course's files.
    penalty: Cell<u64>,
}

impl Term {
    fn below(&self, bound: u64) -> u64 {
        self.dice.borrow_mut().below(bound)
    }

    fn weeks(&self) -> Vec<Rc<Week>> {
        self.weeks.borrow().clone()
    }

    fn pick_week(&self) -> Rc<Week> {
        let weeks = self.weeks();
        Rc::clone(&weeks[self.below(weeks.len() as u64) as usize])
    }

    fn add_week(&self) {
        let mut dice = Dice(self.below(u64::MAX));
        let site = draw_site(&mut dice);
        let weeks = self.weeks();
        let fixture = match weeks.first() {
            Some(first) => first.fixture.add_week(weeks.len() + 1, site),
            None if self.is_folder => Fixture::first_week(site),
            None => Fixture::new(site),
        };
        let world = Arc::new(Mutex::new(World {
            dice,
            is_killed: Arc::clone(&self.is_killed),
            corrections: self.corrections.get(),
            ..World::default()
        }));

        let shared = Arc::clone(&world);
        let root = fixture.path("");
        fixture
            .moodle
            .intercept(Some(Box::new(move |site, request| {
                shared.lock().unwrap().intercept(site, request, &root)
            })));
        let week = Week {
            fixture,
            world,
            penalty: self.penalty.clone(),
            was_told: Cell::new(false),
        };
        self.weeks.borrow_mut().push(Rc::new(week));
    }

    fn has_applied_all(&self, week: &Week) -> bool {
        week.world().corrections == self.corrections.get() && week.penalty == self.penalty
    }

    fn apply(&self, week: &Week) {
        week.fixture.rescore();
        week.world().corrections = self.corrections.get();
        week.penalty.set(self.penalty.get());
    }

    /// Lets the instructor edit the course, or apply the edits to one week.
    fn edit_course(&self) {
        // The files are about to return to the moment of the kill.
        if self.is_killed.load(Ordering::SeqCst) {
            return;
        }

        let week = self.pick_week();
        let event = match self.below(12) {
            0 => {
                week.fixture.correct_test();
                self.corrections.update(|count| count + 1);
                "corrected test"
            }
            1 => {
                let old = self.penalty.replace(self.penalty.get() + 1);
                let [old, new] = [old, old + 1].map(|it| format!("percent_per_day = {it}"));
                week.fixture.edit_rules(|text| text.replace(&old, &new));
                "new penalty"
            }
            2 if self.is_folder && self.weeks().len() < MAX_WEEKS => {
                self.add_week();
                "new week"
            }
            _ if !self.has_applied_all(&week) => {
                self.apply(&week);
                "applied edit"
            }
            _ => return,
        };
        week.world().note(event);
    }

    /// Runs one process of `sync`, with its troubles.
    fn run_process(&self) {
        let weeks = self.weeks();
        let has_faults = self.below(2) == 0;
        let kind = self.below(3);
        let sends_grades = kind == 2;
        for week in &weeks {
            let is_told = sends_grades && self.has_applied_all(week);
            week.was_told.update(|was_told| was_told || is_told);
            week.world().has_faults = has_faults;
            week.world().kill_in = None;
        }
        self.pick_week().world().kill_in = (self.below(3) == 0).then(|| self.below(70) + 1);

        let first = &weeks[0].fixture;
        let mut rounds = 0;
        let mut stub = first.stub();
        stub.serves_folder = self.is_folder;
        stub.on_grade = Box::new(|| {
            if !sends_grades {
                self.edit_course();
            }
            match has_faults && self.below(10) == 0 {
                true => Err(io::ErrorKind::StorageFull.into()),
                false => Ok(()),
            }
        });
        stub.on_wait = Box::new(|| {
            self.pick_week().act();
            self.edit_course();
            rounds += 1;
            rounds < 3 && !self.is_killed.load(Ordering::SeqCst)
        });

        let result = first.run(&mut stub, |service| match kind {
            0 => service.run_once(),
            1 => service.run_every(Duration::from_secs(30)),
            _ => service.send_grades(&Sending {
                applies: true,
                allowed: Vec::new(),
            }),
        });
        if let Err(error) = result {
            self.check_error(&error, &weeks[0]);
        }

        if self.is_killed.swap(false, Ordering::SeqCst) {
            fs::remove_dir_all(first.path("class")).unwrap();
            fs::rename(first.path("killed"), first.path("class")).unwrap();
        }
    }

    /// Asserts that `error` comes from a fault, or from an edit that `week` has not applied.
    fn check_error(&self, error: &SyncError, week: &Week) {
        if let SyncError::Classes(errors) = error {
            let weeks = self.weeks();
            for (name, error) in errors {
                let week = weeks.iter().find(|it| it.fixture.dir().ends_with(name));
                self.check_error(error, week.unwrap());
            }
        } else if !error.may_pass() {
            assert!(
                !self.has_applied_all(week) && error.to_string().contains("your edit"),
                "{error}"
            );
            week.world().note("grades wait for an edit");
        }
    }

    fn check_safety(&self) {
        for week in self.weeks() {
            week.world().check_attempts(&week.fixture.moodle.site());
            week.world().note_past_due(&week.fixture.moodle.site());
            check_safety(&week.fixture, &week.world(), week.was_told.get());
        }
    }
}

/// Runs the history with this `seed`, and adds its `events`. One history in four has a single class.
pub(super) fn run_history(seed: u64, events: &mut BTreeMap<&'static str, u32>) {
    let term = Term {
        dice: RefCell::new(Dice(seed)),
        is_folder: !seed.is_multiple_of(4),
        penalty: Cell::new(10),
        ..Term::default()
    };
    term.add_week();
    if term.is_folder {
        term.add_week();
    }

    for _ in 0..3 {
        for _ in 0..4 {
            term.pick_week().act();
        }
        term.edit_course();
        term.run_process();
        term.check_safety();

        if term.below(2) == 0 {
            let week = term.pick_week();
            let mut site = week.fixture.moodle.site();
            week.world().reopen_submitted_work(&mut site);
        }
    }

    let weeks = term.weeks();
    weeks
        .iter()
        .for_each(|week| week.fixture.moodle.intercept(None));
    let mut stub = weeks[0].fixture.stub();
    stub.serves_folder = term.is_folder;
    weeks[0].fixture.run(&mut stub, |it| it.run_once()).unwrap();
    term.check_safety();

    for week in &weeks {
        check_reports(&week.fixture, &mut week.world());
        if !term.has_applied_all(week) {
            term.apply(week);
        }

        let before = week.fixture.moodle.site().clone();
        check_grades(&week.fixture, &mut week.world());
        check_unused_attempts(&week.fixture, &mut week.world(), &before);

        // The outputs are those of an ordinary class, whatever was interrupted.
        let marks = week.fixture.column("mark");
        week.fixture.rescore();
        assert_eq!(week.fixture.column("mark"), marks);

        for (&event, count) in &week.world().events {
            assert!(!event.starts_with("VIOLATION"), "{event}");
            *events.entry(event).or_default() += count;
        }
    }
}
