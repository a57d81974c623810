//! Reads a download of Classroom 50: clones named `CLASSROOM-ASSIGNMENT-OWNER`, and `scores.csv`.
//!
//! `scores.csv` has a line per submission and student, newest first. It is only as recent as the
//! last collection of scores, so a line dates a clone only if both name the same commit. Students
//! write the clones' `result.json` files, which are therefore not read.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, BufRead};

use jiff::Timestamp;

use super::tree::{Entries, Tree};
use super::{Author, Found, Part};
use crate::sheet::Sheet;
use crate::{Attention, Concern, time};

pub(super) const SCORES: &str = "scores.csv";

/// A line of `scores.csv`.
struct Score {
    author: Author,
    /// The graded repository in lower case, or empty if the student has no submission.
    repository: String,
    /// The first digits of the graded commit's ID, or empty.
    commit: String,
    time: Option<Timestamp>,
    is_late: bool,
    is_overridden: bool,
}

/// Returns the text of `scores.csv`, if Classroom 50 wrote it.
pub(super) fn read_scores(tree: &Tree) -> Option<String> {
    let text = tree.read(SCORES, read_text).ok()?;
    text.lines()
        .next()?
        .contains("submission_tag")
        .then_some(text)
}

/// Takes the clones out of `entries`, and returns them by name. `folder` is the download's name.
pub(super) fn take_uploads(
    tree: &Tree,
    entries: &mut Entries,
    scores: Option<&str>,
    folder: &str,
) -> Result<BTreeMap<String, Found>, String> {
    let scores = scores.map_or(Ok(Vec::new()), parse);
    let scores = scores.map_err(|reason| format!("{SCORES}: {reason}; download it again"))?;
    entries.remove(SCORES);
    let clones = entries.iter().filter(|(_, is_dir)| **is_dir);
    let clones: BTreeSet<String> = clones.map(|(name, _)| name.to_lowercase()).collect();
    if clones.is_empty() {
        return Ok(BTreeMap::new());
    }
    let prefix = find_prefix(&clones, &scores, folder).ok_or(
        "the clones' names do not tell the classroom and the assignment from the usernames; keep the folder's name \
         and the scores.csv from `gh teacher download`, or name each clone after its student and use `--from folders`",
    )?;
    // A team's members are known only from the repository that their lines link to.
    let own_clone = |score: &Score| format!("{prefix}{}", score.author.name.to_lowercase());
    let mut by_clone: BTreeMap<String, Vec<&Score>> = BTreeMap::new();
    for score in &scores {
        let own = Some(own_clone(score)).filter(|own| clones.contains(own));
        let clone = own.unwrap_or_else(|| score.repository.clone());
        by_clone.entry(clone).or_default().push(score);
    }
    let mut uploads = BTreeMap::new();
    for (name, _) in entries.extract_if(.., |name, is_dir| {
        *is_dir && name.to_lowercase().starts_with(&prefix)
    }) {
        let key = name.to_lowercase();
        let lines = by_clone.remove(&key).unwrap_or_default();
        let mut found = describe(&name, &key[prefix.len()..], &lines, head(tree, &name));
        let other = lines.iter().map(|line| &line.repository);
        if let Some(other) = other
            .into_iter()
            .find(|other| **other != key && clones.contains(*other))
        {
            let text = format!(
                "Classroom 50 has scores from `{other}`, but `{name}` is graded; to change that, fill in the roster's \
                 `upload` column"
            );
            found.notes.push(Attention::new(Concern::Conflict, text));
        }
        uploads.insert(name, found);
    }
    // A clone that failed must not make its authors look absent.
    for (name, lines) in by_clone
        .into_iter()
        .filter(|(name, _)| name.starts_with(&prefix))
    {
        let mut found = describe(&name, &name[prefix.len()..], &lines, None);
        found.parts.clear();
        uploads.insert(name, found);
    }
    Ok(uploads)
}

fn parse(text: &str) -> Result<Vec<Score>, String> {
    let sheet = Sheet::parse(text.as_bytes())?;
    let parse_line = |(line, number): (&Vec<String>, &u64)| {
        let cell = |title| sheet.cell(line, &[title]);
        let time = time::parse_instant(cell("datetime"));
        if time.is_none() && !cell("datetime").is_empty() {
            return Err(format!(
                "line {number}: invalid datetime `{}`",
                cell("datetime")
            ));
        }
        // `https://HOST/ORGANIZATION/REPOSITORY/commit/ID`, or `.../compare/BASE...ID`.
        let link = cell("review_url");
        let mut ids = [link, cell("submission_tag")]
            .into_iter()
            .filter_map(|text| text.rsplit(['/', '.', '-']).next());
        let commit =
            ids.find(|id| id.len() >= 7 && id.bytes().all(|byte| byte.is_ascii_hexdigit()));
        Ok(Score {
            author: Author {
                name: cell("username").to_owned(),
                lms_id: cell("username").to_owned(),
                email: cell("email").to_owned(),
                ..Author::default()
            },
            repository: link.split('/').nth(4).unwrap_or_default().to_lowercase(),
            commit: commit.unwrap_or_default().to_lowercase(),
            time,
            is_late: cell("late") == "true",
            is_overridden: cell("override") == "true",
        })
    };
    sheet
        .lines
        .iter()
        .zip(&sheet.line_numbers)
        .map(parse_line)
        .collect()
}

/// Returns `CLASSROOM-ASSIGNMENT-`. Every part of a clone's name can contain dashes, so this is the
/// one prefix that leaves the most known owners, unless the `folder` is still named after it.
fn find_prefix(clones: &BTreeSet<String>, scores: &[Score], folder: &str) -> Option<String> {
    let named = folder.rsplit_once("_submissions_");
    let named = named.map(|(start, _)| format!("{}-", start.to_lowercase()));
    if let Some(prefix) =
        named.filter(|prefix| clones.iter().any(|clone| clone.starts_with(prefix)))
    {
        return Some(prefix);
    }
    let users: BTreeSet<String> = scores
        .iter()
        .map(|score| score.author.name.to_lowercase())
        .collect();
    let is_team = |owner: &str| {
        owner
            .strip_prefix("group-")
            .is_some_and(|n| n.parse::<u32>().is_ok())
    };
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for clone in clones {
        for (prefix, owner) in clone
            .match_indices('-')
            .skip(1)
            .map(|(at, _)| clone.split_at(at + 1))
        {
            if users.contains(owner) || is_team(owner) {
                *counts.entry(prefix).or_default() += 1;
            }
        }
    }
    let most = counts.values().copied().max()?;
    counts.retain(|_, count| *count == most);
    counts
        .keys()
        .next()
        .filter(|_| counts.len() == 1)
        .map(|prefix| (*prefix).to_owned())
}

/// Describes the clone `name`, which is at the commit `head`, from the `lines` of its authors.
fn describe(name: &str, owner: &str, lines: &[&Score], head: Option<String>) -> Found {
    let mut authors: Vec<Author> = lines.iter().map(|line| line.author.clone()).collect();
    authors.sort_by(|a, b| a.name.cmp(&b.name));
    authors.dedup();
    if authors.is_empty() {
        authors.push(Author {
            name: owner.to_owned(),
            ..Author::default()
        });
    }
    let newest = lines.iter().find(|line| line.time.is_some());
    let is_head = |line: &&&Score| {
        let head = head.as_ref().filter(|_| !line.commit.is_empty());
        head.is_some_and(|head| head.starts_with(&line.commit))
    };
    let graded = lines.iter().find(is_head);
    let mut notes = Vec::new();
    match (newest, graded) {
        (Some(newest), Some(graded)) if !is_head(&newest) && graded.time != newest.time => notes.push(Attention::new(
            Concern::Attempts,
            "Classroom 50 has a later submission than the clone; download into a new folder",
        )),
        (Some(_), None) if head.is_some() => notes.push(Attention::new(
            Concern::Time,
            "scores.csv lacks the clone's commit, which may be later than the time that is used; collect the scores \
             and download again, or give `submitted_at` in a roster",
        )),
        _ => {}
    }
    if lines.iter().any(|line| line.is_overridden) {
        let text = "the score is overridden in Classroom 50, which has no effect here; use adjustments.toml";
        notes.push(Attention::new(Concern::Ignored, text));
    }
    let line = graded.or(newest);
    Found {
        name: name.to_owned(),
        authors,
        submitted_at: line.and_then(|line| line.time),
        late: line.is_some_and(|line| line.is_late),
        notes,
        parts: vec![Part {
            entry: name.to_owned(),
            ..Part::default()
        }],
        ..Found::default()
    }
}

/// Returns the ID of the commit that is checked out, if the clone still has its `.git` folder.
fn head(tree: &Tree, clone: &str) -> Option<String> {
    let read = |file: &str| tree.read(&format!("{clone}/.git/{file}"), read_text).ok();
    let head = read("HEAD")?;
    let Some(branch) = head.trim().strip_prefix("ref: ") else {
        return Some(head);
    };
    read(branch).or_else(|| {
        let packed = read("packed-refs")?;
        let mut lines = packed.lines().filter_map(|line| line.split_once(' '));
        lines
            .find(|(_, name)| *name == branch)
            .map(|(id, _)| id.to_owned())
    })
}

fn read_text(reader: &mut dyn BufRead) -> io::Result<String> {
    io::read_to_string(reader)
}
