//! Properties of a class that hold after any history of downloads, rosters and answers.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::runs::{Directory, Run, SOLVED, STARTER};
use super::{Dice, Layout, NAMES, World};
use crate::{Class, RemarkFilter};
use moulinette_model::testing::seeds;

/// The number of events after the first download.
const EVENTS: usize = 5;

/// Something that happens to a class. The number is the index of a student.
#[derive(Debug, Clone, Copy)]
enum Event {
    /// The student hands in these files a day later. The download has everybody, or only them.
    Upload(usize, [&'static str; 2], bool),
    /// The roster has a later time for the student, and the download lacks them.
    TimeWithoutFiles(usize),
    /// The download has the same files, and the roster a later time.
    SecondTime(usize),
    /// The instructor moves the student's time, with a roster alone.
    Correction(usize),
    /// The instructor says that the student's mark stands.
    Accept(usize),
    /// The instructor gives the first download and its roster again.
    OldDownload,
}

impl Event {
    fn draw(dice: &mut Dice) -> Self {
        // The last student never changes, so that no download is empty.
        let student = dice.below(NAMES.len() - 1);
        let files = dice.pick(&[[SOLVED; 2], [SOLVED, STARTER], [STARTER, SOLVED]]);
        match dice.below(8) {
            0..=2 => Self::Upload(student, files, dice.below(2) == 0),
            3 => Self::TimeWithoutFiles(student),
            4 => Self::SecondTime(student),
            5 => Self::Correction(student),
            6 => Self::Accept(student),
            _ => Self::OldDownload,
        }
    }

    fn student(self) -> Option<usize> {
        match self {
            Self::Upload(student, ..)
            | Self::TimeWithoutFiles(student)
            | Self::SecondTime(student)
            | Self::Correction(student)
            | Self::Accept(student) => Some(student),
            Self::OldDownload => None,
        }
    }
}

/// A class, and the world whose downloads it gets.
struct History {
    world: World,
    first_run: Run,
    last_run: Run,
    class: Directory,
    /// The text that the rosters put before each ID.
    prefix: &'static str,
}

impl History {
    fn start(seed: u64) -> (Self, Vec<Event>) {
        let mut dice = Dice::new(seed);
        let mut world = World::draw(&mut dice);
        world.layout = dice.pick(&[Layout::Folders, Layout::Moodle]);

        let mut class = Directory::new();
        class.course = super::runs::course(dice.pick(&["", "attempts = 'best'"]));

        let first_run = world.run(0);
        let mut history = Self {
            world,
            last_run: first_run.clone(),
            first_run: first_run.clone(),
            class,
            prefix: "",
        };
        history.run(first_run);
        (
            history,
            (0..EVENTS).map(|_| Event::draw(&mut dice)).collect(),
        )
    }

    /// Runs `cohort` with `--confirm`, so that nothing keeps a wrong mark back.
    fn run(&mut self, mut run: Run) {
        self.last_run = run.clone();
        for name in NAMES {
            let [old, new] = ["", self.prefix].map(|prefix| format!("\n{prefix}{name},"));
            run.roster = run.roster.map(|text| text.replace(&old, &new));
        }
        run.confirms = true;
        self.class.cohort(&run).unwrap();
    }

    fn play(&mut self, event: Event) {
        if let Event::Upload(student, ..)
        | Event::TimeWithoutFiles(student)
        | Event::SecondTime(student)
        | Event::Correction(student) = event
        {
            self.world.works[student].day += 1;
        }
        if let Event::Upload(student, files, _) = event {
            self.world.works[student].files = files;
        }

        let mut run = self.world.run(0);
        match event {
            Event::Upload(_, _, true) | Event::SecondTime(_) => {}
            Event::Upload(student, _, false) => run.download = self.world.upload(student),
            Event::TimeWithoutFiles(_) => run.download = self.world.upload(NAMES.len() - 1),
            Event::Correction(_) => run.download.clear(),
            Event::OldDownload => run = self.first_run.clone(),
            Event::Accept(student) => return self.accept(NAMES[student]),
        }
        self.run(run);
    }

    fn accept(&self, name: &str) {
        let id = format!("{}{name}", self.prefix);
        let accept_both = |update: &mut crate::Update, catalog: &_| {
            for kind in ["undated", "unread"] {
                let remarks: RemarkFilter = format!("{kind}:{id}").parse().unwrap();
                update.accept(&remarks, catalog).unwrap();
            }
        };
        self.class.rescore(accept_both, |_| ());
    }

    /// Returns each student's status, mark and attempt, by name.
    fn results(&self) -> BTreeMap<String, String> {
        let mut results = BTreeMap::new();
        for line in self
            .class
            .fixture
            .columns(&["name", "status", "mark", "attempt"])
        {
            let (name, result) = line.split_once(" Example ").unwrap();
            results.insert(name.to_owned(), result.to_owned());
        }
        assert_eq!(results.len(), NAMES.len());
        results
    }

    fn read_state(&self) -> Value {
        serde_json::from_str(&self.class.fixture.read("class/class.json")).unwrap()
    }

    /// Rewrites `class.json` as version 5.2 would have stored it.
    fn downgrade(&self) {
        let state = Class::open(&self.class.fixture.path("class"))
            .unwrap()
            .state;
        let mut old = self.read_state();
        old["format"] = json!("moulinette.class/4");
        old.as_object_mut().unwrap().remove("facts");

        for student in &state.students {
            let id = student.id.as_str();
            let has_returned = student.attempts.last().is_some_and(|it| it.is_withdrawn);
            for attempt in &student.attempts {
                let upload = &mut old["uploads"][attempt.upload];
                upload["is_current"] = json!(state.facts.is_in_latest_download(attempt.upload));
                upload["has_returned"] = json!(has_returned && !attempt.is_withdrawn);
                upload["roster_times"] = json!({ id: attempt.submitted_at });

                if attempt.second_time.is_some() {
                    upload["first_times"] = json!({ id: attempt.submitted_at });
                    upload["roster_times"] = json!({ id: attempt.second_time });
                }
            }
        }
        self.class
            .fixture
            .write("class/class.json", &old.to_string());
    }
}

#[test]
fn facts_only_grow_and_repeating_a_run_changes_nothing() {
    for seed in seeds(50) {
        let (mut history, events) = History::start(seed);
        for &event in &events {
            let earlier = history.read_state()["facts"].as_array().unwrap().clone();
            history.play(event);

            let state = history.read_state();
            let facts = state["facts"].as_array().unwrap();
            assert!(facts.starts_with(&earlier), "seed {seed}: {events:?}");

            history.run(history.last_run.clone());
            assert_eq!(
                history.read_state(),
                state,
                "seed {seed}: {event:?} of {events:?}"
            );
        }
    }
}

#[test]
fn a_change_for_one_student_moves_no_other_mark() {
    for seed in seeds(50) {
        let (mut history, events) = History::start(seed);
        let mut has_old_roster = false;
        for &event in &events {
            let mut before = history.results();
            history.play(event);
            let mut after = history.results();

            // After an old roster, the next one changes the lines of other students too.
            if let Some(student) = event.student().filter(|_| !has_old_roster) {
                before.remove(NAMES[student]);
                after.remove(NAMES[student]);
                assert_eq!(before, after, "seed {seed}: {event:?} of {events:?}");
            }
            if !matches!(event, Event::Accept(_)) {
                has_old_roster = matches!(event, Event::OldDownload);
            }
        }
    }
}

#[test]
fn other_ids_change_no_mark() {
    for seed in seeds(50) {
        let (mut plain, events) = History::start(seed);
        let (mut renamed, _) = History::start(seed);
        for (index, &event) in events.iter().enumerate() {
            if index == seed as usize % EVENTS {
                renamed.prefix = "new-";
                renamed.run(renamed.last_run.clone());
                assert_eq!(
                    plain.results(),
                    renamed.results(),
                    "seed {seed}: {events:?}"
                );
            }
            plain.play(event);
            renamed.play(event);
            assert_eq!(
                plain.results(),
                renamed.results(),
                "seed {seed}: {events:?}"
            );
        }
    }
}

#[test]
fn an_upgrade_keeps_every_mark_hold_and_attempt() {
    for seed in seeds(50) {
        let (mut history, events) = History::start(seed);
        for (index, &event) in events.iter().enumerate() {
            history.play(event);

            // Version 5.2 kept only the latest roster, and accepted the second of two times.
            let differs_in_5_2 = |it: &Event| matches!(it, Event::OldDownload | Event::Accept(_));
            if !events[..=index].iter().any(differs_in_5_2) {
                let before = history.results();
                history.downgrade();
                history.class.rescore(|_, _| (), |_| ());

                assert_eq!(history.read_state()["format"], "moulinette.class/5");
                assert_eq!(
                    history.results(),
                    before,
                    "seed {seed}: {index} of {events:?}"
                );
            }
        }
    }
}
