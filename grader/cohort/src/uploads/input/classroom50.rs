//! Reads a download of Classroom 50: clones named `CLASSROOM-ASSIGNMENT-OWNER`, and `scores.csv`.
//!
//! `scores.csv` has a line per submission and student, newest first. It is only as recent as the
//! last collection of scores, so a line dates a clone only if both name the same commit. Students
//! write the clones' `result.json` files, which are therefore not read.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, BufRead};

use super::tree::{Entries, Tree};
use super::{Author, Found, Part};
use crate::{Remark, RemarkKind};
use moulinette_model::locale::msg;

mod scores;

use scores::{Score, ScoresError};

pub(super) const SCORES: &str = "scores.csv";

/// The reason why a download of Classroom 50 cannot be used, with its remedy.
#[derive(Debug, thiserror::Error)]
pub enum ClassroomError {
    #[error("{SCORES}: {0}; download it again")]
    Scores(#[from] ScoresError),
    #[error(
        "the clones' names do not tell the classroom and the assignment from the usernames; keep the folder's name \
         and the scores.csv from `gh teacher download`, or name each clone after its student and use `--from folders`"
    )]
    UnknownPrefix,
}

/// Returns the text of `scores.csv`, if Classroom 50 wrote it.
pub(super) fn read_scores(tree: &Tree) -> Option<String> {
    let text = tree.read(SCORES, read_text).ok()?;
    let headings = text.lines().next()?;
    headings.contains("submission_tag").then_some(text)
}

/// Returns the uploads in a download of Classroom 50, by name. Each upload is a *clone* of a
/// student's or a team's git repository. A *score* is a line of `scores.csv`, which records the
/// commit and the time of one submission.
///
/// `tree` gives access to the download's files. `entries` lists its top-level files and folders,
/// from which the clones and `scores.csv` are removed. `scores_text` is the text of `scores.csv`,
/// and `folder` is the download's name.
///
/// The clone `ds-2027-hw-1-ada` is an upload of `ada`, if `ds-2027-hw-1-` is the common prefix.
pub(super) fn take_uploads(
    tree: &Tree,
    entries: &mut Entries,
    scores_text: Option<&str>,
    folder: &str,
) -> Result<BTreeMap<String, Found>, ClassroomError> {
    let scores = match scores_text {
        Some(text) => scores::parse(text)?,
        None => Vec::new(),
    };
    entries.remove(SCORES);

    // Find the prefix `CLASSROOM-ASSIGNMENT-`, from the download's name or else from the usernames.
    let clones = lowercase_folders(entries);
    if clones.is_empty() {
        return Ok(BTreeMap::new());
    }
    let prefix = prefix_from_folder(folder, &clones)
        .or_else(|| prefix_from_owners(&clones, &scores))
        .ok_or(ClassroomError::UnknownPrefix)?;
    let mut scores_by_clone = group_by_clone(&scores, &prefix, &clones);

    let mut uploads = BTreeMap::new();
    let is_clone =
        |name: &String, is_dir: &mut bool| *is_dir && name.to_lowercase().starts_with(&prefix);
    for (name, _) in entries.extract_if(.., is_clone) {
        let lower_name = name.to_lowercase();
        let owner = &lower_name[prefix.len()..];
        let own_scores = scores_by_clone.remove(&lower_name).unwrap_or_default();

        let mut upload =
            describe_clone(&name, owner, &own_scores, read_head(tree, &name).as_deref());

        // Warn if the owner also has scores from another clone.
        if let Some(note) = check_repositories(&name, &own_scores, &clones) {
            upload.notes.push(note);
        }
        uploads.insert(name, upload);
    }

    // The remaining scores have no clone, perhaps because cloning failed. Their authors must not
    // look absent, so each gets an upload without files, which is later reported as failed.
    for (name, own_scores) in scores_by_clone {
        if let Some(owner) = name.strip_prefix(&prefix) {
            let mut upload = describe_clone(&name, owner, &own_scores, None);
            upload.parts.clear();
            uploads.insert(name, upload);
        }
    }
    Ok(uploads)
}

/// Returns the names of the folders in lower case, since GitHub ignores case.
fn lowercase_folders(entries: &Entries) -> BTreeSet<String> {
    let mut folders = BTreeSet::new();
    for (name, &is_dir) in entries {
        if is_dir {
            folders.insert(name.to_lowercase());
        }
    }
    folders
}

/// Returns the prefix `ds-hw-` for a download named `ds-hw_submissions_2027`, if a clone has it.
fn prefix_from_folder(folder: &str, clones: &BTreeSet<String>) -> Option<String> {
    let (assignment, _) = folder.rsplit_once("_submissions_")?;
    let prefix = format!("{}-", assignment.to_lowercase());
    let is_in_use = clones.iter().any(|clone| clone.starts_with(&prefix));
    is_in_use.then_some(prefix)
}

/// Guesses the prefix `CLASSROOM-ASSIGNMENT-` in the folder names of the `clones`, the students'
/// git repositories. `scores` are the lines of `scores.csv`, which give the usernames.
///
/// Returns the prefix after which the most names continue with a user or a team, or `None` if
/// several prefixes tie.
///
/// Every part of a clone's name can contain dashes. The prefix of `ds-hw-x-ada` is `ds-hw-` if
/// `scores` has the user `x-ada`, and `ds-hw-x-` if it has `ada`.
fn prefix_from_owners(clones: &BTreeSet<String>, scores: &[Score]) -> Option<String> {
    let usernames: BTreeSet<String> = scores
        .iter()
        .map(|score| score.author.name.to_lowercase())
        .collect();

    let mut owner_counts: BTreeMap<&str, usize> = BTreeMap::new();
    for clone in clones {
        // A prefix has two parts, so it cannot end at the first dash.
        for (dash, _) in clone.match_indices('-').skip(1) {
            let (prefix, owner) = clone.split_at(dash + 1);
            if usernames.contains(owner) || is_team(owner) {
                *owner_counts.entry(prefix).or_default() += 1;
            }
        }
    }

    // A tie would be a guess, which could give a clone to the wrong student.
    let highest_count = owner_counts.values().copied().max()?;
    owner_counts.retain(|_, count| *count == highest_count);
    if owner_counts.len() > 1 {
        return None;
    }
    owner_counts.into_keys().next().map(str::to_owned)
}

/// Returns whether `owner` is a team, such as `group-3`.
fn is_team(owner: &str) -> bool {
    owner
        .strip_prefix("group-")
        .is_some_and(|number| number.parse::<u32>().is_ok())
}

/// Groups the `scores`, the lines of `scores.csv`, by the lower-case name of the cloned repository
/// that they belong to.
///
/// A score belongs to the clone that is named after its student. If there is no such clone, the
/// score belongs to the repository that it links to. Only these links say who is in a team.
fn group_by_clone<'a>(
    scores: &'a [Score],
    prefix: &str,
    clones: &BTreeSet<String>,
) -> BTreeMap<String, Vec<&'a Score>> {
    let mut scores_by_clone: BTreeMap<String, Vec<&Score>> = BTreeMap::new();
    for score in scores {
        let own_clone = format!("{prefix}{}", score.author.name.to_lowercase());
        let clone = if clones.contains(&own_clone) {
            own_clone
        } else {
            score.repository.clone()
        };
        scores_by_clone.entry(clone).or_default().push(score);
    }
    scores_by_clone
}

/// Returns a remark if a student has work in two repositories. `name` is the repository that is
/// graded, and `scores` are Classroom 50's scores for it. The remark is made if one of the scores
/// comes from another repository among the downloaded `clones`.
fn check_repositories(name: &str, scores: &[&Score], clones: &BTreeSet<String>) -> Option<Remark> {
    let lower_name = name.to_lowercase();
    let other = scores
        .iter()
        .map(|score| &score.repository)
        .find(|&repository| *repository != lower_name && clones.contains(repository))?;
    let text = msg!(
        "remark-other-repository",
        other = other.as_str(),
        name = name
    );
    Some(Remark::new(RemarkKind::Conflict, text))
}

/// Returns the description of the upload in the folder `name`, a clone of a git repository from
/// Classroom 50. `scores` belong to the upload's authors, and come newest first.
///
/// A score is a line of `scores.csv`, which records the commit and the time of one submission.
/// `owner` is the user or group at the end of the clone's name.
///
/// The upload gets the time of the score for `head`, the commit that is checked out. If that commit
/// has no score, the upload gets the time of the newest score.
fn describe_clone(name: &str, owner: &str, scores: &[&Score], head: Option<&str>) -> Found {
    let newest = scores.iter().copied().find(|score| score.time.is_some());
    let head_score = scores.iter().copied().find(|score| score.is_for(head));

    let mut notes = Vec::new();

    let is_head_unlisted = head.is_some() && head_score.is_none();
    if is_head_unlisted && newest.is_some() {
        let text = msg!("remark-unlisted-commit");
        notes.push(Remark::new(RemarkKind::Undated, text));
    }
    if scores.iter().any(|score| score.is_overridden) {
        let text = msg!("remark-overridden-score");
        notes.push(Remark::new(RemarkKind::Ignored, text));
    }

    let mut upload = Found {
        name: name.to_owned(),
        authors: list_authors(owner, scores),
        notes,
        parts: vec![Part {
            entry: name.to_owned(),
            ..Part::default()
        }],
        ..Found::default()
    };
    if let Some(score) = head_score.or(newest) {
        upload.submitted_at = score.time;
        upload.late = score.is_late;
    }

    // Only the working tree is graded, so the other submissions have only a time. The set removes
    // duplicates, because each member of a team has a score for the same submission.
    let mut other_times: BTreeSet<_> = scores.iter().filter_map(|score| score.time).collect();
    other_times.retain(|&time| Some(time) != upload.submitted_at);
    upload.unexported_times = other_times.into_iter().collect();
    upload
}

/// Returns the students on these lines of `scores.csv`, sorted by username. If `scores` is empty,
/// the only author is `owner`, the user or group in the repository's name.
fn list_authors(owner: &str, scores: &[&Score]) -> Vec<Author> {
    if scores.is_empty() {
        return vec![Author {
            name: owner.to_owned(),
            ..Author::default()
        }];
    }
    let mut authors: Vec<Author> = scores.iter().map(|score| score.author.clone()).collect();
    authors.sort_by(|a, b| a.name.cmp(&b.name));
    authors.dedup();
    authors
}

/// Returns the ID of the commit that is checked out, if the clone still has its `.git` folder.
fn read_head(tree: &Tree, clone: &str) -> Option<String> {
    let read_git_file = |file: &str| tree.read(&format!("{clone}/.git/{file}"), read_text).ok();

    let head = read_git_file("HEAD")?;
    let Some(branch) = head.trim().strip_prefix("ref: ") else {
        // A detached `HEAD` holds the ID itself.
        return Some(head);
    };
    if let Some(commit) = read_git_file(branch) {
        return Some(commit);
    }

    // A branch without a file of its own has a line `ID NAME` here.
    for line in read_git_file("packed-refs")?.lines() {
        if let Some((commit, name)) = line.split_once(' ')
            && name == branch
        {
            return Some(commit.to_owned());
        }
    }
    None
}

fn read_text(reader: &mut dyn BufRead) -> io::Result<String> {
    io::read_to_string(reader)
}
