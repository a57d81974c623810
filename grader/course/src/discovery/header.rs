//! Parses the requirement IDs and summary that start a check's doc comment.

use syn::{Attribute, Expr, ExprLit, Lit, Meta};

/// A parsed doc comment such as `/// R1, R3: every tick counts.`
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Header {
    /// The requirements, `R1`, `R3`, in the order given.
    pub requirements: Vec<String>,
    /// The first paragraph without the requirements, on one line.
    pub summary: String,
}

impl Header {
    /// Like [`Self::of`], but a comment without requirements is all summary.
    pub(super) fn optional(attributes: &[Attribute]) -> Self {
        Self::of(attributes).unwrap_or_else(|_| Self {
            requirements: Vec::new(),
            summary: first_paragraph(attributes),
        })
    }

    /// Parses a function's doc comment. The error message is meant to follow the function's name.
    pub(super) fn of(attributes: &[Attribute]) -> Result<Self, String> {
        let paragraph = first_paragraph(attributes);
        let (ids, summary) = paragraph
            .split_once(':')
            .ok_or("names no requirement: start its documentation with `/// R1: what it checks`")?;
        let requirements: Vec<_> = ids.split(',').map(|id| id.trim().to_owned()).collect();
        if let Some(wrong) = requirements.iter().find(|id| !is_requirement(id)) {
            return Err(format!(
                "names `{wrong}` where a requirement is expected: start its documentation with `/// R1: what it checks`"
            ));
        }
        let summary = summary.trim();
        if summary.is_empty() {
            return Err(
                "does not say what it checks: write a sentence after the requirement".to_owned(),
            );
        }
        Ok(Self {
            requirements,
            summary: summary.to_owned(),
        })
    }
}

/// Returns whether a doc comment is meant as a header: it starts with `R` and a digit.
pub(super) fn starts_with_requirement(text: &str) -> bool {
    let rest = text.trim_start().strip_prefix('R');
    rest.is_some_and(|rest| rest.starts_with(|first: char| first.is_ascii_digit()))
}

/// Returns whether `id` is `R` followed by a number without leading zeros.
fn is_requirement(id: &str) -> bool {
    id.strip_prefix('R').is_some_and(|number| {
        !number.is_empty() && !number.starts_with('0') && number.bytes().all(|c| c.is_ascii_digit())
    })
}

/// Returns the first paragraph of the doc comment, on one line.
pub(super) fn first_paragraph(attributes: &[Attribute]) -> String {
    let lines = attributes.iter().filter_map(doc_line);
    let lines = lines.flat_map(|line| {
        line.split('\n')
            .map(|line| line.trim().to_owned())
            .collect::<Vec<_>>()
    });
    lines
        .take_while(|line| !line.is_empty())
        .collect::<Vec<_>>()
        .join(" ")
}

/// Returns the text of a `///` comment.
fn doc_line(attribute: &Attribute) -> Option<String> {
    match &attribute.meta {
        Meta::NameValue(pair) if pair.path.is_ident("doc") => match &pair.value {
            Expr::Lit(ExprLit {
                lit: Lit::Str(text),
                ..
            }) => Some(text.value()),
            _ => None,
        },
        _ => None,
    }
}
