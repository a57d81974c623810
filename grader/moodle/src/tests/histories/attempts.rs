//! New attempts that stay unused: the event, and the checks at the end of a week.

use super::{USERS, World};
use crate::testing::Site;
use crate::tests::fixture::Fixture;
use moulinette_cohort::{Class, Upload};

impl World {
    /// Lets a teacher open a new attempt for a student who has submitted work. Half of these students
    /// have just removed that work.
    pub(super) fn reopen_submitted_work(&mut self, site: &mut Site) {
        let mut users = USERS.to_vec();
        users.retain(|&user| site.status(user) == "submitted");
        if users.is_empty() {
            return;
        }

        let user = self.dice.pick(&users);
        if self.dice.one_in(2) {
            self.remove_upload(site, user);
        }
        site.reopen(user);
    }
}

/// Checks the students who had an unused attempt on the site `before` the last grades were sent.
///
/// Removed work must be listed, and must get no grade. Other work must have a grade or be listed.
/// No grade may use up the attempt.
pub(super) fn check_unused_attempts(fixture: &Fixture, world: &mut World, before: &Site) {
    let site = fixture.moodle.site().clone();
    for (id, attention) in USERS.into_iter().zip(fixture.column("attention")) {
        if before.status(id) != "reopened" {
            continue;
        }
        let attempt = before.attempt(id);
        assert_eq!(site.attempt(id), attempt, "user {id} has lost an attempt");

        // The grade of a teacher is the mark, whatever has become of the work.
        if attention.contains("teacher") {
            continue;
        }

        let last_kept = site.last_upload(id).map(|(attempt, _)| attempt);
        let is_removed = find_last_fetched(fixture, &site, id) > last_kept;
        if is_removed {
            let [old, new] = [before, &site].map(|site| site.sent_shares.get(&(id, attempt)));
            assert_eq!(old, new, "user {id} has a grade for removed work");
            assert!(
                attention.contains("conflict"),
                "the removed work of user {id} counts"
            );
            world.note("unused attempt after removed work");
        } else if attention.is_empty() {
            let mut rows = site.grades.range((id, 0)..=(id, attempt));
            let has_grade = rows.any(|(_, row)| row.grade >= 0.0);
            assert!(has_grade, "user {id} has no grade, and is not listed");
            world.note("unused attempt with a grade");
        }
    }
}

/// Returns the last attempt of `user` from which the class has an upload. An upload that came and
/// went between two polls concerns no mark.
fn find_last_fetched(fixture: &Fixture, site: &Site, user: u64) -> Option<u32> {
    let owner = if site.has_groups {
        format!("group-{}", site.users[&user].group)
    } else {
        format!("user-{user}")
    };

    let uploads = Class::open(&fixture.dir()).unwrap().state.uploads;
    let stamps = uploads.iter().filter_map(Upload::stamp);
    let own = stamps.filter(|stamp| stamp.owner == owner);
    own.map(|stamp| stamp.attempt).max()
}
