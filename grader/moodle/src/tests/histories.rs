//! Random histories of a term, with uploads, teachers' edits, edits of the course, faults and kills.
//! This module has the events and the checks of one week.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::fixture::{DUE, Fixture, PRIVATE_INPUT, upload};
use super::safety::assert_entries_are_intact;
use crate::testing::{Entered, Fault, Site};

mod attempts;
mod term;

const USERS: [u64; 3] = [11, 12, 13];

/// A source of random numbers (SplitMix64).
#[derive(Default)]
struct Dice(u64);

impl Dice {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) % bound
    }

    fn one_in(&mut self, count: u64) -> bool {
        self.below(count) == 0
    }

    fn pick<T: Copy>(&mut self, values: &[T]) -> T {
        values[self.below(values.len() as u64) as usize]
    }
}

/// The people, and the troubles of the current run. The stand-in's thread shares them.
#[derive(Default)]
struct World {
    dice: Dice,
    /// The number of works and teachers' entries so far.
    count: u32,
    /// The requests left until the process is killed.
    kill_in: Option<u64>,
    /// Whether the process is dead, which holds for all weeks.
    is_killed: Arc<AtomicBool>,
    /// The number of corrections of `spec/a` that the instructor has applied to this week.
    corrections: u8,
    has_faults: bool,
    /// The attempts after the last request, if only people may have opened one since.
    attempts: Option<[u32; 3]>,
    /// The students who, at some request, were past their due date, as were all teammates.
    past_due: BTreeSet<u64>,
    /// For each student, the latest attempt from which an upload was removed.
    emptied_attempts: BTreeMap<u64, u32>,
    /// How often each kind of event has happened.
    events: BTreeMap<&'static str, u32>,
}

impl World {
    fn note(&mut self, event: &'static str) {
        *self.events.entry(event).or_default() += 1;
    }

    /// Lets a student or a teacher do something.
    fn act(&mut self, site: &mut Site) {
        self.count += 1;
        let count = self.count;
        let user = self.dice.pick(&USERS);
        site.now += self.dice.pick(&[0, 0, 1, 100, 30_000]);

        match self.dice.below(21) {
            0..=7 if site.can_upload(user) => {
                upload(site, user, count, self.dice.below(16) as u8);
                if site.has_drafts && !self.dice.one_in(4) {
                    site.submit(user);
                }
            }
            8..=10 => {
                let file = (
                    format!("/notes-{}.txt", count % 2),
                    count.to_string().into(),
                );
                let entered = Entered {
                    grade: self.dice.one_in(2).then(|| self.dice.below(5) as f64 * 5.0),
                    comment: self
                        .dice
                        .one_in(2)
                        .then(|| format!("<p>Comment {count}</p>")),
                    files: self.dice.one_in(2).then_some(file).into_iter().collect(),
                };
                site.enter(user, entered);
            }
            11 => site.reopen(user),
            12 if site.can_upload(user) => self.remove_upload(site, user),
            13 => site.users.get_mut(&user).unwrap().extension = site.now + 50_000,
            14 => site.override_grade(user, 13.0),
            15 => {
                let cutoff = self.dice.pick(&[0, site.now + 50_000]);
                site.users.get_mut(&user).unwrap().overridden_cutoff = Some(cutoff);
            }
            16 => site.users.get_mut(&user).unwrap().is_locked ^= true,
            17 if site.can_upload(user) && site.status(user) == "submitted" => site.submit(user),
            18 => {
                // The grade may now be sent again, perhaps by way of a teammate.
                site.enrol_again(user);
                site.writes.clear();
            }
            _ if site.has_workflow => site.release(user),
            _ if site.has_groups => {
                site.users.get_mut(&user).unwrap().group = 1 + self.dice.below(2)
            }
            _ => {}
        }
    }

    /// Removes the upload of `user`, which may be that of a group.
    fn remove_upload(&mut self, site: &mut Site, user: u64) {
        let last_attempt = |site: &Site, user| site.last_upload(user).map(|(attempt, _)| attempt);
        let before = USERS.map(|user| last_attempt(site, user));
        site.remove_upload(user);

        for (user, attempt) in USERS.into_iter().zip(before) {
            if let Some(attempt) = attempt
                && last_attempt(site, user) != Some(attempt)
            {
                self.emptied_attempts.insert(user, attempt);
            }
        }
    }

    /// Decides the fate of `request`. A kill copies the class in `root`, to be put back later.
    fn intercept(&mut self, site: &mut Site, request: &str, root: &Path) -> Option<Fault> {
        if self.is_killed.load(Ordering::SeqCst) {
            return Some(Fault::Overloaded);
        }
        self.check_attempts(site);
        self.note_past_due(site);

        // People act at any time but between the last read and the write.
        if matches!(request, "upload" | "download" | "mod_assign_get_user_flags")
            && self.has_faults
            && self.dice.one_in(8)
        {
            self.note("act during a round");
            self.act(site);
        }
        let may_reopen = request == "mod_assign_submit_grading_form";
        self.attempts = (!may_reopen).then(|| USERS.map(|user| site.attempt(user)));

        let is_write = request == "mod_assign_save_grade" || may_reopen;
        self.kill_in = self
            .kill_in
            .map(|left| left.saturating_sub(if is_write { 15 } else { 1 }));
        if self.kill_in == Some(0) {
            self.note(if is_write { "kill at a write" } else { "kill" });
            self.is_killed.store(true, Ordering::SeqCst);
            copy(&root.join("class"), &root.join("killed"));
            return Some(self.dice.pick(&[Fault::NoAnswer, Fault::Overloaded]));
        }

        if !self.has_faults || !self.dice.one_in(if is_write { 6 } else { 60 }) {
            return None;
        }
        self.note(if is_write {
            "fault at a write"
        } else {
            "fault"
        });
        Some(self.dice.pick(&[
            Fault::Maintenance,
            Fault::Overloaded,
            Fault::NoAnswer,
            Fault::HalfAnswer,
        ]))
    }

    fn note_past_due(&mut self, site: &Site) {
        for user in USERS {
            let is_teammate = |other: &u64| {
                let shares_group = site.users[other].group == site.users[&user].group;
                *other == user || (site.has_groups && shares_group)
            };
            let mut team = USERS.into_iter().filter(is_teammate);
            if team.all(|member| site.now > DUE.max(site.users[&member].extension)) {
                self.past_due.insert(user);
            }
        }
    }

    fn check_attempts(&mut self, site: &Site) {
        if self
            .attempts
            .take()
            .is_some_and(|it| it != USERS.map(|user| site.attempt(user)))
        {
            self.note("VIOLATION: a report used up an attempt");
        }
    }
}

fn copy(from: &Path, to: &Path) {
    for entry in walkdir::WalkDir::new(from).into_iter().flatten() {
        let target = to.join(entry.path().strip_prefix(from).unwrap());
        match entry.file_type().is_dir() {
            true => fs::create_dir_all(target).unwrap(),
            false => drop(fs::copy(entry.path(), target).unwrap()),
        }
    }
}

fn draw_site(dice: &mut Dice) -> Site {
    let mut site = Site::new(3);
    site.now = DUE - dice.pick(&[100, 20_000, 80_000]);
    site.has_groups = dice.one_in(3);
    site.has_drafts = dice.one_in(4);
    site.is_blind = dice.one_in(4);
    site.has_workflow = dice.one_in(8);
    site.cutoff = dice.pick(&[0, 0, DUE, site.now + 20_000]);
    site.reopen_method = dice.pick(&["manual", "automatic", "untilpass"]);
    for (user, group) in site.users.values_mut().zip([1, 1, 2]) {
        user.group = group;
    }
    site
}

/// Asserts what must hold at any time. Grades may have been sent only if `was_told`.
fn check_safety(fixture: &Fixture, world: &World, was_told: bool) {
    let site = fixture.moodle.site().clone();
    assert_entries_are_intact(&site);
    assert!(was_told || !site.writes.iter().any(|it| it.starts_with("grade")));

    for (user, _) in site.sent_shares.keys() {
        assert!(
            world.past_due.contains(user),
            "user {user} has a grade too early"
        );
    }

    // No write repeats the last write of its kind, unless a group's grade came between them.
    let mut last = BTreeMap::new();
    for write in &site.writes {
        let (subject, _) = write.rsplit_once(' ').unwrap();
        assert_ne!(last.insert(subject, write), Some(write), "sent twice");
        if site.has_groups && write.starts_with("grade") {
            last.retain(|subject, _| subject.starts_with("grade"));
        }
    }

    for &(user, attempt) in site.grades.keys() {
        let report = fixture.report(user, attempt);
        let is_final = report.contains("spec/c") || report.contains(PRIVATE_INPUT);
        let may_be_final = was_told && world.past_due.contains(&user);
        assert!(may_be_final || !is_final, "user {user} has a final report");
    }
}

/// Asserts that each student has the report on their last upload, unless Moodle rules that out.
fn check_reports(fixture: &Fixture, world: &mut World) {
    let site = fixture.moodle.site().clone();
    for (&id, user) in &site.users {
        let Some((attempt, files)) = site.last_upload(id) else {
            continue;
        };
        let is_unreleased = site.has_workflow && user.workflow_state != "released";
        let could_reopen = user.is_overridden && site.reopen_method != "manual";
        // Removing the last upload does not make an earlier attempt's upload the last one again.
        let was_replaced = world
            .emptied_attempts
            .get(&id)
            .is_some_and(|it| *it > attempt);
        if is_unreleased || could_reopen || was_replaced {
            continue;
        }

        let source = String::from_utf8_lossy(&files["/ex/src/lib.rs"].1).into_owned();

        // A final report goes to the attempt that has the grade, which can be another attempt.
        let mut reports = fixture.visible_reports(id);
        reports.push(fixture.report(id, attempt));
        reports.retain(|report| !report.is_empty());

        // The final report on earlier work stays while a late upload waits for a decision.
        let notes = &fixture.column("notes")[(id - USERS[0]) as usize];
        if notes.contains("after the first final report") && !reports.is_empty() {
            world.note("unaccepted upload");
            continue;
        }
        let Some(report) = reports.iter().find(|it| it.contains(source.trim())) else {
            let log = fixture.log.borrow();
            panic!("user {id} lacks the report on {source}: {notes}\n{log:#?}");
        };
        if report.contains("interim report") {
            let passes: u8 = source.trim().rsplit(' ').next().unwrap().parse().unwrap();
            let fails = (passes + world.corrections).is_multiple_of(2);
            assert_eq!(
                report.contains("the message of spec/a"),
                fails,
                "user {id} has the verdict of a test that is not applied"
            );
        }
        world.note(if report.contains("interim report") {
            "interim report"
        } else {
            "final report"
        });
    }
}

/// Sends the grades once all work is due. Asserts that each mark is the grade in the gradebook,
/// and that this grade has the report that explains it.
fn check_grades(fixture: &Fixture, world: &mut World) {
    fixture.moodle.site().now += 200_000;
    let maximum = world.dice.pick(&[20.0, 20.0, 100.0]);
    fixture.moodle.site().rescale(maximum);
    let result = fixture.grades(true, &[]);

    let site = fixture.moodle.site().clone();
    assert_entries_are_intact(&site);

    // These settings can keep a grade from the gradebook, or a report from its student.
    let is_joint = site.has_groups && site.reopen_method != "manual";
    if site.is_blind || site.has_workflow || is_joint {
        return;
    }

    let printed = result.unwrap();
    for (mark, (&id, user)) in fixture.settled_marks().into_iter().zip(&site.users) {
        let Some(mark) = mark else { continue };
        let says = |words| printed.contains(&format!("(Example {id}): {words}"));
        if says("no grade") || says("no new grade") {
            continue;
        }

        let Some(grade) = user.gradebook else {
            let is_told = printed.contains("its gradebook has not");
            assert!(is_told, "user {id}: {printed}");
            continue;
        };

        // A mark is out of 20, and has two decimals.
        let difference = (grade * 20.0 / maximum - mark).abs();
        assert!(
            difference < 0.01,
            "user {id} has {grade} for {mark}: {printed}"
        );

        if user.is_overridden && site.reopen_method != "manual" {
            continue;
        }
        let report = fixture.final_report(id);
        let has_report = fixture.visible_reports(id).contains(&report);
        assert!(has_report, "user {id} lacks the final report: {printed}");
        if report.contains("A teacher entered") {
            world.note("teacher's grade");
        }
    }
}

#[test]
fn random_histories_do_no_damage_and_end_with_all_reports() {
    let seeds = moulinette_model::testing::seeds(50);

    let mut events = BTreeMap::new();
    for seed in seeds.clone() {
        println!("seed {seed}");
        term::run_history(seed, &mut events);
    }
    println!("{events:?}");

    if seeds.count() >= 50 {
        let kinds = BTreeSet::from_iter(events.into_keys());
        assert_eq!(
            kinds.len(),
            16,
            "some kind of event never happened: {kinds:?}"
        );
    }
}
