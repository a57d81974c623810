//! Parses Classroom 50's `scores.csv`.

use jiff::Timestamp;

use crate::Author;
use crate::disk::sheet::{Sheet, SheetError};
use crate::disk::time;
use crate::uploads::roster::count_headings;

/// The least number of digits in an abbreviated commit ID.
const MIN_COMMIT_DIGITS: usize = 7;

/// The reason why `scores.csv` cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum ScoresError {
    #[error(transparent)]
    Sheet(#[from] SheetError),
    #[error("line {line}: invalid datetime `{text}`")]
    Time { line: u64, text: String },
}

/// A line of `scores.csv`: one submission of one student.
pub(super) struct Score {
    pub(super) author: Author,
    /// The graded repository in lower case, or empty if the student has no submission.
    pub(super) repository: String,
    /// The first digits of the graded commit's ID, or empty.
    commit: String,
    pub(super) time: Option<Timestamp>,
    pub(super) is_late: bool,
    pub(super) is_overridden: bool,
}

impl Score {
    /// Returns whether this is the score of `commit`, a full commit ID. Returns `false` if either
    /// commit is unknown.
    pub(crate) fn is_for(&self, commit: Option<&str>) -> bool {
        !self.commit.is_empty() && commit.is_some_and(|id| id.starts_with(&self.commit))
    }
}

/// Parses the `text` of Classroom 50's `scores.csv`. Returns a `Score` for each line, which is one
/// submission of one student, in the order of the file.
pub(super) fn parse(text: &str) -> Result<Vec<Score>, ScoresError> {
    let sheet = Sheet::parse(text.as_bytes(), count_headings)?;

    let mut scores = Vec::new();
    for (line, &line_number) in sheet.lines.iter().zip(&sheet.line_numbers) {
        let cell = |title| sheet.cell(line, &[title]);

        let datetime = cell("datetime");
        let time = time::parse_instant(datetime);
        if time.is_none() && !datetime.is_empty() {
            return Err(ScoresError::Time {
                line: line_number,
                text: datetime.to_owned(),
            });
        }

        // No column names the graded commit or repository. The commit's ID is at the end of the
        // review's URL or of the tag, and the repository's name is within that URL.
        let review_url = cell("review_url");
        let commit = commit_at_end(review_url).or(commit_at_end(cell("submission_tag")));
        scores.push(Score {
            author: Author {
                name: cell("username").to_owned(),
                lms_id: cell("username").to_owned(),
                email: cell("email").to_owned(),
                ..Author::default()
            },
            repository: repository_in(review_url).to_lowercase(),
            commit: commit.unwrap_or_default().to_lowercase(),
            time,
            is_late: cell("late") == "true",
            is_overridden: cell("override") == "true",
        });
    }
    Ok(scores)
}

/// Returns the `REPOSITORY` in `https://HOST/ORGANIZATION/REPOSITORY/...`, or an empty text.
fn repository_in(url: &str) -> &str {
    url.split('/').nth(4).unwrap_or_default()
}

/// Returns the `ID` at the end of `.../commit/ID`, of `.../compare/BASE...ID`, or of a tag
/// `...-ID`.
fn commit_at_end(text: &str) -> Option<&str> {
    let last_part = text.rsplit(['/', '.', '-']).next()?;
    let is_commit = last_part.len() >= MIN_COMMIT_DIGITS
        && last_part.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_commit.then_some(last_part)
}
