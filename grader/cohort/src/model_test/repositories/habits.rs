//! An example student with a server, a laptop and a partner, who uses real git.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::{DAY, at};
use crate::model_test::Dice;
use crate::model_test::slips::runs::{SOLVED, STARTER};

/// The files of the exercise. Each earns half of the points.
pub const FILES: [&str; 2] = ["beta/src/lib.rs", "beta/src/part.rs"];

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Habit {
    Push,
    CommitWithoutPush,
    EditReadme,
    WorkOnAnotherWeek,
    PartnerPulls,
    PartnerRebases,
    Amend,
    Reset,
    Revert,
    WorkOnBranch,
    MergeBranch,
    SquashBranch,
    MergeBothWays,
    DeleteBranch,
    KeepBackupBranch,
    Tag,
    PushOnlyTag,
    FastClock,
    SlowClock,
    RenameDefaultBranch,
    StartHistoryAgain,
}

impl Habit {
    pub const ALL: [Self; 21] = [
        Self::Push,
        Self::CommitWithoutPush,
        Self::EditReadme,
        Self::WorkOnAnotherWeek,
        Self::PartnerPulls,
        Self::PartnerRebases,
        Self::Amend,
        Self::Reset,
        Self::Revert,
        Self::WorkOnBranch,
        Self::MergeBranch,
        Self::SquashBranch,
        Self::MergeBothWays,
        Self::DeleteBranch,
        Self::KeepBackupBranch,
        Self::Tag,
        Self::PushOnlyTag,
        Self::FastClock,
        Self::SlowClock,
        Self::RenameDefaultBranch,
        Self::StartHistoryAgain,
    ];
}

/// The hash of each reference on a server. The default branch is also listed as `HEAD`.
pub type References = BTreeMap<String, String>;

pub struct Student {
    folder: PathBuf,
    /// The name of the default branch on the server.
    default_branch: String,
    /// The time that the clocks show, in minutes after the due time.
    clock: i64,
    /// The number of actions so far, which makes each edit differ.
    count: usize,
    /// The references that the server has had from each time on.
    pub timeline: Vec<(i64, References)>,
}

impl Student {
    /// Creates the repositories in `folder`, with the starter.
    pub fn new(folder: PathBuf) -> Self {
        Self::with_options(folder, "--quiet")
    }

    /// Like [`Self::new`], with these `options` of `git init`.
    pub fn with_options(folder: PathBuf, options: &str) -> Self {
        fs::create_dir_all(&folder).unwrap();
        let mut student = Self {
            folder,
            default_branch: "main".to_owned(),
            clock: -30 * DAY,
            count: 0,
            timeline: Vec::new(),
        };

        student.git(".", &format!("init --template= -b main {options} laptop"));
        for file in FILES {
            student.write(file, STARTER);
        }
        student.commit("");
        student.git(".", "clone --template= --bare laptop server");
        student.git("laptop", "remote add origin ../server");
        student.look_at_server(student.clock);
        student
    }

    pub fn server(&self) -> PathBuf {
        self.folder.join("server")
    }

    /// Sets the clocks to these `minutes` after the due time.
    pub fn set_clock(&mut self, minutes: i64) {
        self.clock = minutes;
    }

    /// Runs git in the folder `place`, and returns its output. A command may fail, as a reset does that
    /// has no commit to go back to. The timeline shows what the server has got.
    pub fn git(&self, place: &str, arguments: &str) -> String {
        let date = format!("{} +0000", at(self.clock).as_second());
        let output = Command::new("git")
            .args([
                "-c",
                "user.name=Example",
                "-c",
                "user.email=student@example.org",
            ])
            .args(["-c", "maintenance.auto=false", "-c", "core.fsync=none"])
            .args(arguments.split_whitespace())
            .envs([("GIT_CONFIG_GLOBAL", "/dev/null"), ("GIT_EDITOR", ":")])
            .envs([("GIT_AUTHOR_DATE", &date), ("GIT_COMMITTER_DATE", &date)])
            .env("GIT_CEILING_DIRECTORIES", &self.folder)
            .current_dir(self.folder.join(place))
            .output()
            .unwrap();
        String::from_utf8(output.stdout).unwrap()
    }

    fn write(&self, file: impl AsRef<Path>, text: &str) {
        let path = self.folder.join("laptop").join(file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    fn commit(&self, options: &str) {
        self.git("laptop", "add --all");
        self.git("laptop", &format!("commit --message=Example {options}"));
    }

    /// Commits new code that earns `percent`, with these `options` of `git commit`.
    pub fn work(&mut self, percent: u32, options: &str) {
        self.count += 1;
        for (file, needed) in FILES.into_iter().zip([50, 100]) {
            let code = if percent >= needed { SOLVED } else { STARTER };
            self.write(
                file,
                &format!("{code}const VERSION: u32 = {};\n", self.count),
            );
        }
        self.commit(options);
    }

    /// Commits `text` as the written answer beside the code.
    pub fn answer(&self, text: &str) {
        self.add_beside_code("ANSWERS.md", text);
    }

    /// Commits `text` as the file at `path`, which starts in the exercise's folder.
    pub fn add_beside_code(&self, path: &str, text: &str) {
        let folder = Path::new(FILES[0]).ancestors().nth(2).unwrap();
        self.write(folder.join(path), text);
        self.commit("");
    }

    pub fn push(&self) {
        self.git(
            "laptop",
            &format!("push --force origin main:{}", self.default_branch),
        );
    }

    /// Does what `habit` says, these `minutes` after the due time.
    pub fn act(&mut self, habit: Habit, minutes: i64, dice: &mut Dice) {
        let percent = dice.pick(&[0, 50, 50, 100, 100]);
        self.count += 1;
        self.clock = match habit {
            Habit::FastClock => minutes + dice.pick(&[120, 30 * DAY]),
            Habit::SlowClock => minutes - dice.pick(&[120, 30 * DAY]),
            _ => minutes,
        };

        match habit {
            Habit::CommitWithoutPush => self.work(percent, ""),
            Habit::PartnerPulls => self.let_partner_push("--no-rebase --allow-unrelated-histories"),
            Habit::PartnerRebases => self.let_partner_push("--rebase"),
            Habit::WorkOnBranch => self.work_on_branch(percent),
            Habit::DeleteBranch => drop(self.git("laptop", "push origin :work")),
            Habit::KeepBackupBranch => {
                self.git(
                    "laptop",
                    &format!("push origin main:refs/heads/backup-{}", self.count),
                );
            }
            Habit::PushOnlyTag => {
                self.work(percent, "");
                self.push_tag();
            }
            Habit::RenameDefaultBranch => {
                let name = format!("trunk-{}", self.count);
                self.git(
                    "server",
                    &format!("branch --move {} {name}", self.default_branch),
                );
                self.default_branch = name;
            }
            _ => {
                self.change_main(habit, percent);
                self.push();
            }
        }
        self.look_at_server(minutes);
    }

    /// Changes the laptop's branch `main` as `habit` says. New code earns `percent`.
    fn change_main(&mut self, habit: Habit, percent: u32) {
        let commands: &[&str] = match habit {
            Habit::Reset => &["reset --hard HEAD~1"],
            Habit::Revert => &["revert --no-edit HEAD", "reset --hard"],
            Habit::MergeBranch => &["merge --no-ff -X theirs work"],
            Habit::SquashBranch => &["merge --squash -X theirs work", "commit --message=Example"],
            Habit::MergeBothWays => &[
                "switch work",
                "merge -X theirs main",
                "switch main",
                "merge work",
            ],
            Habit::StartHistoryAgain => &[
                "checkout --orphan again",
                "commit --message=Example",
                "branch -M main",
            ],
            _ => &[],
        };
        for command in commands {
            self.git("laptop", command);
        }

        match habit {
            Habit::Push | Habit::FastClock | Habit::SlowClock => self.work(percent, ""),
            Habit::Amend => self.work(percent, "--amend"),
            Habit::Tag => self.push_tag(),
            Habit::EditReadme => self.commit_file("README.md"),
            Habit::WorkOnAnotherWeek => self.commit_file("alpha/src/lib.rs"),
            _ => {}
        }
    }

    fn commit_file(&self, file: &str) {
        self.write(file, &format!("// {}\n", self.count));
        self.commit("");
    }

    pub fn work_on_branch(&mut self, percent: u32) {
        self.git("laptop", "branch work");
        self.git("laptop", "switch work");
        self.work(percent, "");
        self.git("laptop", "push --force origin work");
        self.git("laptop", "switch main");
    }

    fn push_tag(&self) {
        let name = format!("v{}", self.count);
        self.git(
            "laptop",
            &format!("tag --annotate --message=Example {name}"),
        );
        self.git("laptop", &format!("push origin {name}"));
    }

    /// Lets the partner commit a note in an outdated clone, pull with these `options`, and push. The
    /// student then pulls that.
    fn let_partner_push(&self, options: &str) {
        let partner = self.folder.join("partner");
        if !partner.exists() {
            let first_commit = &self.timeline[0].1["HEAD"];
            self.git(".", "clone --template= server partner");
            self.git("partner", &format!("reset --hard {first_commit}"));
        }

        fs::write(partner.join(format!("note-{}.md", self.count)), "Example").unwrap();
        let name = &self.default_branch;
        self.git("partner", "add --all");
        self.git("partner", "commit --message=Example");
        self.git(
            "partner",
            &format!("pull {options} -X theirs origin {name}"),
        );
        self.git("partner", &format!("push origin HEAD:{name}"));
        self.git("laptop", &format!("pull --no-rebase -X ours origin {name}"));
    }

    fn look_at_server(&mut self, minutes: i64) {
        let mut references = References::new();
        for line in self.git("server", "show-ref --head --dereference").lines() {
            let (hash, name) = line.split_once(' ').unwrap();
            references.insert(name.trim_end_matches("^{}").to_owned(), hash.to_owned());
        }
        self.timeline.push((minutes, references));
    }
}
