//! Finds the starts and the ends of the bodies of closures in the tokens of a file.

use crate::tokens::Tokens;

/// The punctuation after which a `|` starts a closure, and is no operator.
const OPENING_PUNCTUATION: [char; 5] = [',', ';', '=', ':', '&'];

/// The keywords after which a `|` starts a closure.
const OPENING_KEYWORDS: [&str; 3] = ["async", "move", "return"];

/// The closures around the current token. A *depth* is the number of brackets around a token.
#[derive(Default)]
pub(super) struct Closures {
    /// The depth of the closure whose parameters are being read.
    in_parameters: Option<usize>,
    /// The index of the first token of the latest body.
    body_start: Option<usize>,
    /// The depth of each closure whose body has not ended, the innermost last.
    open_bodies: Vec<usize>,
}

impl Closures {
    /// Reads the token at `at`, which has this `depth`. Returns whether the body of a closure starts
    /// or ends just before that token. Call this function for the tokens in their order.
    pub(super) fn advance(&mut self, tokens: &Tokens, at: usize, depth: usize) -> bool {
        let starts_body = self.body_start == Some(at);
        let ends_expression = tokens.is_end(at) || tokens.punct(at, ',') || tokens.punct(at, ';');

        if self.in_parameters == Some(depth) {
            if tokens.punct(at, '|') {
                self.in_parameters = None;
                self.body_start = Some(at + 1);
                self.open_bodies.push(depth);
            } else if tokens.is_end(at) {
                // The `|` was the start of a pattern.
                self.in_parameters = None;
            }
            return false;
        }

        if tokens.punct(at, '|') && (starts_body || follows_opening(tokens, at)) {
            self.in_parameters = Some(depth);
        }

        let mut ends_body = false;
        while ends_expression && self.open_bodies.pop_if(|it| *it >= depth).is_some() {
            ends_body = true;
        }
        starts_body || ends_body
    }
}

/// Returns whether an expression can start at `at`, as far as the token before shows.
fn follows_opening(tokens: &Tokens, at: usize) -> bool {
    let Some(previous) = at.checked_sub(1) else {
        return false;
    };

    let keyword = tokens.keyword(previous).unwrap_or_default();
    let has_punctuation = OPENING_PUNCTUATION
        .iter()
        .any(|it| tokens.punct(previous, *it));
    tokens.group(previous).is_some() || has_punctuation || OPENING_KEYWORDS.contains(&keyword)
}
