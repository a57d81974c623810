//! Evaluates `cfg` predicates and removes the code that they disable.

use std::collections::BTreeSet;
use std::env::consts;
use std::ops::Range;

use proc_macro2::Delimiter;

use super::tokens::{Kind, Tokens, with_lexer};

/// Maximum nesting of predicates and of `cfg_attr`.
const MAX_DEPTH: usize = 32;

/// The configuration options of a build, written as by `rustc --print cfg`.
#[derive(Debug, Clone)]
pub struct Cfg(BTreeSet<String>);

impl Cfg {
    /// Returns the options of a library build for this host, whose target name is `triple`.
    pub fn new(triple: &str, features: &[&str], debug_assertions: bool) -> Self {
        let width = usize::BITS.to_string();
        let mut pairs = vec![
            ("panic", "unwind"),
            ("target_arch", consts::ARCH),
            (
                "target_endian",
                if cfg!(target_endian = "big") {
                    "big"
                } else {
                    "little"
                },
            ),
            (
                "target_env",
                if triple.contains("musl") {
                    "musl"
                } else {
                    "gnu"
                },
            ),
            ("target_family", consts::FAMILY),
            ("target_os", consts::OS),
            ("target_pointer_width", &width),
            (
                "target_vendor",
                triple.split('-').nth(1).unwrap_or_default(),
            ),
        ];
        pairs.extend(["8", "16", "32", "64", "ptr"].map(|size| ("target_has_atomic", size)));
        pairs.extend(features.iter().map(|feature| ("feature", *feature)));
        let pairs = pairs
            .iter()
            .map(|(key, value)| format!("{key}=\"{value}\""));
        let names = ["true", consts::FAMILY]
            .into_iter()
            .chain(debug_assertions.then_some("debug_assertions"));
        Self(pairs.chain(names.map(str::to_owned)).collect())
    }

    /// Returns the options of the same build with `--test`.
    pub fn with_test(&self) -> Self {
        Self(self.0.iter().cloned().chain(["test".to_owned()]).collect())
    }

    /// Evaluates a `[target]` key of a manifest, such as `cfg(unix)`.
    pub(super) fn matches_target(&self, key: &str) -> bool {
        with_lexer(|| {
            let tokens = Tokens::read(key);
            tokens.word(0) == Some("cfg") && self.evaluate(&tokens, 2, 0)
        })
    }

    fn evaluate(&self, tokens: &Tokens, at: usize, depth: usize) -> bool {
        let mut operands = tokens
            .list_items(at + 1)
            .map(|at| depth < MAX_DEPTH && self.evaluate(tokens, at, depth + 1));
        match (tokens.word(at), tokens.kind(at + 2)) {
            (Some("all"), _) => operands.all(|value| value),
            (Some("any"), _) => operands.any(|value| value),
            (Some("not"), _) => operands.next() == Some(false),
            (Some(key), Some(Kind::Literal(value))) if tokens.punct(at + 1, '=') => {
                self.0.contains(&format!("{key}={value}"))
            }
            (name, _) => name.is_some_and(|name| self.0.contains(name)),
        }
    }

    /// Returns whether the attribute whose name is at `at` removes its item from the library.
    pub(super) fn disables(&self, tokens: &Tokens, at: usize, depth: usize) -> bool {
        match tokens.word(at) {
            Some("cfg") => !self.evaluate(tokens, at + 2, 0),
            Some("cfg_attr") if depth < MAX_DEPTH && self.evaluate(tokens, at + 2, 0) => tokens
                .list_items(at + 1)
                .skip(1)
                .any(|at| self.disables(tokens, at, depth + 1)),
            _ => !self.0.contains("test") && is_test_attribute(tokens, at),
        }
    }

    /// Removes tests and code that is configured out.
    pub(super) fn strip(&self, tokens: Tokens) -> Tokens {
        let mut removed = Vec::new();
        let mut at = 0;
        while at < tokens.len() {
            let (start, mut disabled) = (at, false);
            let inner = tokens.punct(at + 1, '!');
            while let Some((name, end)) = tokens
                .attribute(at)
                .filter(|_| tokens.punct(at + 1, '!') == inner)
            {
                disabled |= self.disables(&tokens, name, 0);
                if tokens.word(name) == Some("cfg_attr") && !self.evaluate(&tokens, name + 2, 0) {
                    removed.push(at..end);
                }
                at = end;
            }
            if disabled {
                at = if inner {
                    tokens
                        .siblings(at)
                        .last()
                        .map_or(at, |last| tokens.after(last))
                } else {
                    item_end(&tokens, at)
                };
                removed.push(start..at);
            } else if at == start {
                if tokens.word(at) == Some("cfg_select")
                    && tokens.punct(at + 1, '!')
                    && tokens.group(at + 2).is_some()
                {
                    removed.extend(self.unselected_arms(&tokens, at + 3));
                }
                at += 1;
            }
        }
        removed.sort_by_key(|range| range.start);
        tokens.without(&removed)
    }

    /// Returns the arms of a `cfg_select!` other than the first one whose predicate is true.
    fn unselected_arms(&self, tokens: &Tokens, mut at: usize) -> Vec<Range<usize>> {
        let mut arms = Vec::new();
        while tokens.word(at).is_some() {
            let end = item_end(tokens, at);
            arms.push(at..end);
            at = end + usize::from(tokens.punct(end, ','));
        }
        let is_true = |arm: &Range<usize>| {
            tokens.word(arm.start) == Some("_") || self.evaluate(tokens, arm.start, 0)
        };
        if let Some(selected) = arms.iter().position(is_true) {
            arms.remove(selected);
        }
        arms
    }
}

/// Returns whether the attribute whose name is at `at` makes tests of a function, as `test`,
/// `tokio::test` and `test_case` do.
pub(super) fn is_test_attribute(tokens: &Tokens, at: usize) -> bool {
    let path = tokens
        .siblings(at)
        .take_while(|at| tokens.word(*at).is_some() || tokens.punct(*at, ':'));
    path.last()
        .and_then(|at| tokens.word(at))
        .is_some_and(|name| {
            let known =
                "test test_case test_matrix rstest proptest property_test quickcheck gtest bench";
            known.split(' ').any(|known| known == name)
        })
}

/// Returns the index after the item, statement, field, argument or match arm that starts at
/// `start`.
fn item_end(tokens: &Tokens, start: usize) -> usize {
    let is_let = tokens.keyword(start) == Some("let");
    let (mut end, mut angles, mut in_where) = (start, 0_usize, false);
    for at in tokens.siblings(start) {
        end = tokens.after(at);
        in_where |= tokens.keyword(at) == Some("where");
        match tokens.kind(at) {
            Some(Kind::Punct(';', _)) => break,
            _ if is_let => {}
            Some(Kind::Punct('<', _)) => angles += 1,
            Some(Kind::Punct('>', _)) if !tokens.punct(at - 1, '-') => {
                angles = angles.saturating_sub(1)
            }
            Some(Kind::Punct(',', _)) if angles == 0 && !in_where => break,
            Some(Kind::Open(Delimiter::Brace, _)) => {
                // The braces may belong to a pattern or to the first part of an expression.
                let continues = matches!(tokens.keyword(end), Some("else" | "in"))
                    || matches!(
                        tokens.kind(end),
                        Some(Kind::Punct('=' | '.' | '|' | '?' | '>', _))
                    );
                if !continues {
                    break;
                }
            }
            _ => {}
        }
    }
    end
}
