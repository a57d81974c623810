//! Parses the requirement IDs and summary that start a check's doc comment.

use syn::{Attribute, Expr, Lit, Meta};

/// A parsed doc comment such as `/// R1, R3: every tick counts.`
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Header {
    /// The requirements, `R1`, `R3`, in the order given.
    pub(crate) requirements: Vec<String>,
    /// The first paragraph without the requirements, on one line.
    pub(crate) summary: String,
}

/// The reason why a doc comment lacks the form `R1: summary`, which is called a header. The message
/// is meant to follow the function's name.
#[derive(Debug, thiserror::Error)]
pub(crate) enum HeaderError {
    #[error("names no requirement: start its documentation with `/// R1: what it checks`")]
    NoRequirement,
    #[error(
        "names `{0}` where a requirement is expected: start its documentation with `/// R1: what it checks`"
    )]
    InvalidRequirement(String),
    #[error("does not say what it checks: write a sentence after the requirement")]
    NoSummary,
}

impl Header {
    /// Parses a doc comment that need not name a requirement. Without a requirement, the whole
    /// first paragraph is the summary.
    pub(super) fn optional(attributes: &[Attribute]) -> Self {
        Self::of_text(&first_paragraph(attributes))
    }

    /// Parses the first `paragraph` of a comment, given as one line. If the paragraph does not
    /// start with requirements, as in `R1, R3: every tick counts.`, the whole paragraph becomes the
    /// summary.
    pub(crate) fn of_text(paragraph: &str) -> Self {
        Self::parse(paragraph).unwrap_or_else(|_| Self {
            requirements: Vec::new(),
            summary: paragraph.to_owned(),
        })
    }

    /// Parses a function's doc comment. Fails unless the comment starts with requirements and a
    /// summary, as in `R1, R3: every tick counts.`
    pub(crate) fn of(attributes: &[Attribute]) -> Result<Self, HeaderError> {
        Self::parse(&first_paragraph(attributes))
    }

    fn parse(paragraph: &str) -> Result<Self, HeaderError> {
        let (ids, summary) = paragraph
            .split_once(':')
            .ok_or(HeaderError::NoRequirement)?;

        let mut requirements = Vec::new();
        for id in ids.split(',').map(str::trim) {
            if !is_requirement(id) {
                return Err(HeaderError::InvalidRequirement(id.to_owned()));
            }
            requirements.push(id.to_owned());
        }

        let summary = summary.trim().to_owned();
        if summary.is_empty() {
            return Err(HeaderError::NoSummary);
        }
        Ok(Self {
            requirements,
            summary,
        })
    }
}

/// Returns whether the `text` of a doc comment starts with `R` and a digit, and so is meant to name
/// a requirement.
pub(super) fn starts_with_requirement(text: &str) -> bool {
    let rest = text.trim_start().strip_prefix('R');
    rest.is_some_and(|rest| rest.starts_with(|first: char| first.is_ascii_digit()))
}

/// Returns whether `id` is `R` followed by a number without leading zeros.
fn is_requirement(id: &str) -> bool {
    let Some(number) = id.strip_prefix('R') else {
        return false;
    };
    !number.is_empty() && !number.starts_with('0') && number.bytes().all(|c| c.is_ascii_digit())
}

/// Returns the first paragraph of the doc comment, on one line.
pub(super) fn first_paragraph(attributes: &[Attribute]) -> String {
    // A `/** .. */` comment is one attribute with several lines.
    let comments: Vec<String> = attributes.iter().filter_map(doc_text).collect();
    let text = comments.join("\n");

    let lines: Vec<&str> = text
        .split('\n')
        .map(str::trim)
        .take_while(|line| !line.is_empty())
        .collect();
    lines.join(" ")
}

/// Returns the text of a doc comment.
fn doc_text(attribute: &Attribute) -> Option<String> {
    if let Meta::NameValue(pair) = &attribute.meta
        && pair.path.is_ident("doc")
        && let Expr::Lit(literal) = &pair.value
        && let Lit::Str(text) = &literal.lit
    {
        return Some(text.value());
    }
    None
}
