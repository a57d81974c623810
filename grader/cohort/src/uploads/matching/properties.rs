//! Checks who gets which upload in random classes.

use moulinette_model::testing::case_count;
use proptest::prelude::*;

use super::fit::{self, Claim, Fit};
use super::shortlist::Index;
use crate::export::tests::{column, files, rows, students};
use crate::{Platform, Student};

mod world;

use world::{Person, group_number, worlds};

fn is_among(id: &str, authors: &[&Person]) -> bool {
    authors.iter().any(|author| author.id == id)
}

fn held(student: &Student) -> Vec<usize> {
    student
        .attempts
        .iter()
        .map(|attempt| attempt.upload)
        .collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(case_count(4000)))]

    #[test]
    fn no_student_gets_the_upload_of_another(world in worlds()) {
        let (uploads, authors) = world.download();
        let all = students(&uploads, Some(&world.roster(|_| String::new())));

        for student in all.iter().filter(|student| !student.is_unmatched_author) {
            for at in held(student) {
                prop_assert!(is_among(student.id.as_str(), &authors[at]), "{} has {}", student.id, uploads[at].name);
            }
        }

        for (at, upload) in uploads.iter().enumerate() {
            let holder = all.iter().find(|student| held(student).contains(&at));
            let is_accounted_for = holder.is_some_and(|holder| !holder.is_unmatched_author || !holder.attention.is_empty());
            prop_assert!(is_accounted_for, "{} is lost", upload.name);
        }
    }

    #[test]
    fn the_shortlist_has_every_line_that_fits(world in worlds(), has_groups: bool) {
        let (uploads, _) = world.download();
        let roster = crate::Roster::parse(world.roster(|_| String::new()).as_bytes(), &jiff::tz::TimeZone::UTC).unwrap();
        let candidates = super::candidates(&roster.lines);
        let index = Index::new(&candidates);

        let all = super::students(&uploads, None);
        let listed = roster.lines.iter().map(|line| &line.student);
        let mut claims = Vec::from_iter(all.iter().chain(listed).map(Claim::Student));
        for upload in &uploads {
            claims.extend(upload.found.authors.iter().map(|it| Claim::Author(upload.found.platform, it)));
        }

        for claim in claims {
            let lines = index.find(claim);
            let shortlist = Vec::from_iter(lines.iter().map(|&line| &candidates[line]));
            let mut fits = vec![Fit::default(); candidates.len()];
            for (&line, fit) in lines.iter().zip(fit::weigh(claim, &shortlist, has_groups)) {
                fits[line] = fit;
            }
            prop_assert_eq!(fits, fit::weigh(claim, &Vec::from_iter(&candidates), has_groups), "{:?}", claim);
        }
    }

    #[test]
    fn exact_identifiers_match(mut world in worlds()) {
        world.columns = [true; 3].into();
        world.by_groups = false;
        for person in &mut world.people {
            let habit = [0, 1, 0, 4][world.platform as usize];
            person.team = "";
            person.habit = person.habit.map(|_| habit);
        }

        let (uploads, authors) = world.download();
        let all = students(&uploads, Some(&world.roster(|_| String::new())));

        for student in all.iter().filter(|student| !student.is_unmatched_author) {
            let own = (0..uploads.len()).filter(|at| is_among(student.id.as_str(), &authors[*at]));
            prop_assert_eq!(held(student), Vec::from_iter(own), "{}", student.id);
        }
    }

    #[test]
    fn the_upload_column_assigns_every_upload(world in worlds()) {
        let (uploads, authors) = world.download();
        let own = |id: &str| Vec::from_iter((0..uploads.len()).filter(|at| is_among(id, &authors[*at])));
        let cell = |person: &Person| Vec::from_iter(own(person.id).iter().map(|at| &*uploads[*at].name)).join("|");
        for student in students(&uploads, Some(&world.roster(cell))).iter().filter(|student| !student.is_unmatched_author) {
            prop_assert_eq!(held(student), own(student.id.as_str()), "{}", student.id);
        }
    }

    #[test]
    fn no_export_has_the_mark_or_report_of_another(world in worlds(), has_roster: bool) {
        let (uploads, authors) = world.download();
        let has_roster = has_roster || matches!(world.platform, Platform::Folders | Platform::Gradescope);
        let all = students(&uploads, has_roster.then(|| world.roster(|_| String::new())).as_deref());
        // The mark of an upload is its index.
        let rows = rows(&all, &[0.0, 1.0, 2.0, 3.0, 4.0, 5.0, 6.0]);
        let worksheet = world.worksheet();
        let grades = if world.platform == Platform::Canvas {
            column(&world.gradebook().fill(&rows, &[]).unwrap(), "Lab (5)").split_off(1)
        } else {
            column(&worksheet.fill(&rows, &[]).unwrap(), "Grade")
        };

        for (person, grade) in world.people.iter().zip(grades) {
            if let Some(at) = grade.split_once('.').map(|(at, _)| at.parse::<usize>().unwrap()) {
                prop_assert!(is_among(person.id, &authors[at]), "{} has the mark of {}", person.id, uploads[at].name);
            }
        }

        for (number, subjects) in files(&rows, &worksheet).into_iter().filter(|_| world.platform == Platform::Moodle) {
            let gets_file = |person: &&Person| match world.by_groups {
                true => person.has_team() && group_number(person.team).to_string() == number,
                false => person.number.to_string() == number,
            };
            let at = subjects[0].attempts.last().unwrap().upload;
            let recipients: Vec<&Person> = world.people.iter().filter(gets_file).collect();
            prop_assert!(!recipients.is_empty(), "file {number} reaches nobody");
            prop_assert!(recipients.iter().all(|person| is_among(person.id, &authors[at])), "file {number}");
        }
    }
}
