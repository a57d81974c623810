//! Puts files on the [`REPORT_BRANCH`] of a student's repository.
//!
//! Each change is a commit on top of whatever the branch has, and no push is forced. So the files of
//! other assignments stay, and a branch that the student has deleted or rewritten needs no special rule.

use std::collections::BTreeSet;
use std::io::{self, Seek, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;

use jiff::Timestamp;

use super::command::GitError;
use super::visibility::find_public_address;
use super::{Address, Git, REPORT_BRANCH, Store};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The time that one call of git may take.
const LIMIT: Duration = Duration::from_secs(60);
/// The most tips of a repository that a [`Receipt`] has.
const MAX_TIPS: usize = 100;
/// The references of the scratch repository with the server's commit, and with the new one.
const OLD: &str = "refs/reports/old";
const NEW: &str = "refs/reports/new";
/// The receiving end of a push to a path. It runs as the user, so it must run no program that the
/// student's repository names.
const LOCAL_RECEIVER: &str = "--receive-pack=git -c core.hooksPath=/dev/null \
    -c core.fsmonitor=false -c core.alternateRefsCommand=true -c receive.autogc=false \
    -c receive.denyCurrentBranch=refuse receive-pack";

/// The files to put on the branch.
pub(crate) struct Parcel {
    /// The name and the text of each file. A name has no slash, quote or line break.
    pub(crate) files: Vec<(String, String)>,
    /// The message of the commit.
    pub(crate) subject: String,
}

/// The result of offering a [`Parcel`] to a repository.
pub(crate) enum Receipt {
    /// The files were pushed, or would be. Just before `time`, the repository had these `tips`.
    Pushed {
        time: Timestamp,
        tips: BTreeSet<String>,
    },
    /// The branch has had the files since this time, at the latest.
    Unchanged(Timestamp),
    /// The repository did not get the files, for this reason.
    Failed(Message),
}

/// Pushes parcels to the repositories of a class.
pub(crate) struct Courier {
    pub(crate) store: Store,
    /// The folder in which a relative address starts.
    pub(crate) folder: PathBuf,
    /// Whether to do everything but the push.
    pub(crate) is_preview: bool,
}

/// The work on one repository.
struct Trip<'a> {
    courier: &'a Courier,
    address: &'a Address,
    /// A bare repository that lasts only for this trip.
    git_dir: &'a Path,
}

impl Courier {
    /// Pushes `parcel` to the repository at `address`, unless its branch has these files, or anybody
    /// can read the repository.
    ///
    /// # Errors
    ///
    /// Fails if the host is at fault. Any other failure is part of the result.
    pub(crate) fn deliver(&self, address: &Address, parcel: &Parcel) -> io::Result<Receipt> {
        // The user's `includeIf` must select the same keys as for a collection.
        let scratch = tempfile::tempdir_in(&self.store.dir).or_else(|_| tempfile::tempdir())?;
        let trip = Trip {
            courier: self,
            address,
            git_dir: scratch.path(),
        };

        trip.deliver(parcel).or_else(|error| {
            let reason = error.describe(|text| address.hide_secrets(text))?;
            Ok(Receipt::Failed(reason))
        })
    }
}

impl Trip<'_> {
    fn remote(&self, arguments: &[&str]) -> Result<String, GitError> {
        Git::remote(self.git_dir, &self.courier.folder, self.address).read(arguments, LIMIT)
    }

    fn local(&self, arguments: &[&str]) -> Result<String, GitError> {
        Git::local(self.git_dir).read(arguments, LIMIT)
    }

    fn deliver(&self, parcel: &Parcel) -> Result<Receipt, GitError> {
        let url = self.address.public.as_str();
        let branch = format!("refs/heads/{REPORT_BRANCH}");

        let time = Timestamp::now();
        let listing = self.remote(&["ls-remote", "--heads", "--tags", "--", url])?;
        let references = listing.lines().filter_map(|line| line.split_once('\t'));
        let (ours, theirs): (Vec<_>, Vec<_>) = references.partition(|(_, name)| *name == branch);

        // A hosting service makes the first branch of a repository its default branch.
        let Some((hash, _)) = theirs.first() else {
            return Ok(Receipt::Failed(msg!("return-empty-repository")));
        };
        let format = match hash.len() {
            64 => "--object-format=sha256",
            _ => "--object-format=sha1",
        };
        self.local(&["init", "--quiet", "--bare", "--template=", format])?;

        let has_branch = !ours.is_empty();
        if has_branch {
            let options = [
                "--quiet",
                "--depth=1",
                "--no-tags",
                "--no-recurse-submodules",
            ];
            let refspec = format!("{branch}:{OLD}");
            self.remote(&[&["fetch"], &options[..], &["--", url, &refspec]].concat())?;
        }
        self.commit(parcel, has_branch)?;
        if has_branch && self.local(&["diff-tree", OLD, NEW])?.is_empty() {
            return Ok(Receipt::Unchanged(self.read_old_date()?.min(time)));
        }

        if let Some(reason) = self.find_obstacle()? {
            return Ok(Receipt::Failed(reason));
        }
        if !self.courier.is_preview {
            let refspec = format!("{NEW}:{branch}");
            let mut arguments = vec!["push", "--quiet", "--no-recurse-submodules"];
            arguments.extend(self.locate_on_disk().map(|_| LOCAL_RECEIVER));
            arguments.extend(["--", url, &refspec]);
            self.remote(&arguments)?;
        }

        let hashes = theirs.iter().map(|(hash, _)| (*hash).to_owned());
        let tips = hashes.take(MAX_TIPS).collect();
        Ok(Receipt::Pushed { time, tips })
    }

    /// Commits `parcel` as [`NEW`], on top of [`OLD`] if it `has_parent`.
    fn commit(&self, parcel: &Parcel, has_parent: bool) -> Result<(), GitError> {
        // Some servers take only the commits of the user who pushes.
        let identity = self.remote(&["var", "GIT_COMMITTER_IDENT"]);
        let now = Timestamp::now().as_second();
        let committer =
            identity.unwrap_or(format!("moulinette <moulinette@localhost> {now} +0000"));

        let mut script = tempfile::tempfile()?;
        let subject = &parcel.subject;
        writeln!(script, "commit {NEW}\ncommitter {}", committer.trim_end())?;
        writeln!(script, "data {}\n{subject}", subject.len() + 1)?;
        if has_parent {
            writeln!(script, "from {OLD}")?;
        }
        for (name, text) in &parcel.files {
            writeln!(
                script,
                "M 100644 inline {name}\ndata {}\n{text}",
                text.len()
            )?;
        }
        script.rewind()?;

        let git = Git::local(self.git_dir).with_input(script);
        git.run(&["fast-import", "--quiet"], LIMIT).map(drop)
    }

    /// Returns the date of the commit [`OLD`].
    fn read_old_date(&self) -> Result<Timestamp, GitError> {
        let text = self.local(&["log", "-1", "--format=%ct", OLD])?;
        let seconds = text.trim_end().parse().ok();
        let date = seconds.and_then(|seconds| Timestamp::from_second(seconds).ok());
        Ok(date.unwrap_or(Timestamp::MAX))
    }

    /// Returns the reason why the repository must get no push, if there is one.
    fn find_obstacle(&self) -> Result<Option<Message>, GitError> {
        // A hook that may refuse the push must be neither run nor bypassed.
        if let Some(path) = self.locate_on_disk() {
            let has_hook = |name: &str| {
                let places = ["", ".git", "/.git"].map(|end| format!("{path}{end}/hooks/{name}"));
                places
                    .iter()
                    .any(|it| self.courier.folder.join(it).exists())
            };
            let hook = ["pre-receive", "update"]
                .into_iter()
                .find(|it| has_hook(it));
            return Ok(hook.map(|name| msg!("return-hook", name = name)));
        }

        match find_public_address(self.git_dir, &self.courier.folder, self.address) {
            Ok(public) => Ok(public.map(|url| msg!("return-public", name = url))),
            Err(error) => {
                let reason = error.describe(|text| self.address.hide_secrets(text))?;
                Ok(Some(msg!("return-maybe-public", reason = reason)))
            }
        }
    }

    /// Returns the path of the repository, if its address is a path.
    fn locate_on_disk(&self) -> Option<&str> {
        let url = self.address.public.as_str();
        let names_server = url.split('/').next().is_some_and(|it| it.contains(':'));
        url.strip_prefix("file://")
            .or((!names_server).then_some(url))
    }
}
