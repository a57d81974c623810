//! Measures the peak memory of one `sync --every` that answers an upload of every student in every
//! week, and counts the requests of its polls.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::thread;
use std::time::Duration;

use super::{Service, Sync, source, upload, write_crates};
use crate::program::Program;
use crate::{Result, clock};
use moulinette_moodle::testing::{Site, StandIn, TOKEN};

/// The greatest ratio between the peak memory for a term and for a single class.
const MAX_RATIO: f64 = 2.0;

/// The number of intervals, of one second each, in which requests are counted.
const QUIET_SECONDS: u64 = 10;

impl Sync {
    pub(super) fn measure_term(&self, program: &Program, weeks: u16) -> Result<()> {
        let single = match &self.against[..] {
            [path, cache] => self.measure_peak(&Program::new(path, cache)?, 1)?,
            _ => self.measure_peak(program, 1)?,
        };
        let ratio = self.measure_peak(program, weeks)? / single;

        println!("the term takes {ratio:.2} times the memory of a single class");
        if ratio > MAX_RATIO {
            return Err(format!("the limit is {MAX_RATIO} times").into());
        }
        Ok(())
    }

    /// Returns the peak resident memory in MiB. One week is synced as a single class.
    fn measure_peak(&self, program: &Program, weeks: u16) -> Result<f64> {
        let home = tempfile::tempdir_in(crate::work()?)?;
        fs::set_permissions(&home, Permissions::from_mode(0o755))?;
        let command = |arguments: &str| {
            let mut command = program.command(&Vec::from_iter(arguments.split(' ')));
            command
                .current_dir(&home)
                .env("MOULINETTE_MOODLE_TOKEN", TOKEN);
            command
        };

        let mut moodle = vec![StandIn::start(Site::new(self.students))];
        for _ in 1..weeks {
            moodle.push(moodle[0].add(Site::new(self.students)));
        }

        let mut tables = String::new();
        for (week, assignment) in moodle.iter().enumerate() {
            let name = format!("lab{week}");
            write_crates(home.path(), &name)?;
            let address = assignment.address();
            tables += &format!(
                "[[assignment]]\nname = '{name}'\nexercises = ['{name}']\nmoodle = '{address}'\n"
            );
        }
        clock::run(&mut command(
            "new course course --starters starters --solutions solutions",
        ))?;

        let mut address = moodle[0].address();
        if weeks > 1 {
            let path = home.path().join("course/rubrics/course.toml");
            fs::write(&path, fs::read_to_string(&path)? + &tables)?;
            address = moodle[0].base();
        }
        clock::run(&mut command(&format!(
            "sync out --course course --sandbox auto --moodle {address}"
        )))?;

        let mut service = Service::start(command("sync out --sandbox auto --every 1s"))?;
        for (week, assignment) in moodle.iter().enumerate() {
            let mut site = assignment.site();
            for user in 11..11 + self.students {
                upload(
                    &mut site,
                    user,
                    &format!("lab{week}"),
                    &source(&(user % 3).to_string()),
                );
            }
            drop(site);

            for _ in 0..self.students {
                service.wait_for_report()?;
            }
            eprintln!(
                "week {}: {:.1} MiB",
                week + 1,
                read_memory(&service, "VmHWM:")?
            );
        }

        // The first wait lets the last round end.
        let count_requests = || -> usize { moodle.iter().map(|it| it.site().requests.len()).sum() };
        thread::sleep(Duration::from_secs(QUIET_SECONDS));
        let before = count_requests();
        thread::sleep(Duration::from_secs(QUIET_SECONDS));
        let requests = count_requests() - before;

        let peak = read_memory(&service, "VmHWM:")?;
        let data = read_memory(&service, "RssAnon:")?;
        println!(
            "weeks: {weeks}; peak: {peak:.1} MiB; data at the end: {data:.1} MiB; \
             requests in {QUIET_SECONDS} quiet intervals: {requests}"
        );
        Ok(peak)
    }
}

/// Returns a `field` of proc_pid_status(5), in MiB.
fn read_memory(service: &Service, field: &str) -> Result<f64> {
    let status = fs::read_to_string(format!("/proc/{}/status", service.process.id()))?;
    let value = status.lines().find_map(|line| line.strip_prefix(field));
    let kibibytes: f64 = value
        .ok_or("`sync` has ended")?
        .trim_end_matches("kB")
        .trim()
        .parse()?;
    Ok(kibibytes / 1024.0)
}
