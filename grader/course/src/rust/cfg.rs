//! Evaluates `cfg` predicates and removes the code that they disable.

use std::collections::BTreeSet;
use std::env::consts;
use std::ops::Range;
use std::sync::LazyLock;

use proc_macro2::Delimiter;

use super::tokens::{AttributeStyle, Attributes, Kind, Tokens, with_lexer};

/// The maximum nesting depth of `cfg` predicates, and of `cfg_attr` attributes. The limit bounds
/// the recursion.
const MAX_DEPTH: usize = 32;

/// The attributes that turn a function into tests, besides those whose name ends with `_test`. Only
/// the last segment of their path is compared.
const TEST_ATTRIBUTES: [&str; 8] = [
    "test",
    "test_case",
    "test_matrix",
    "rstest",
    "proptest",
    "quickcheck",
    "gtest",
    "bench",
];

/// The tools whose attributes, such as `rustfmt::anything`, the compiler accepts and ignores.
const TOOLS: [&str; 5] = ["clippy", "diagnostic", "miri", "rust_analyzer", "rustfmt"];

/// Returns the usual target triple of this host, such as `x86_64-unknown-linux-gnu`, for use where
/// no compiler can be asked.
pub fn host_triple() -> String {
    format!("{}-unknown-linux-gnu", consts::ARCH)
}

/// The configuration options of a build, which decide whether a `cfg` predicate is true.
#[derive(Debug, Clone)]
pub struct Cfg {
    /// Each option that is set, as `name` or `key="value"`.
    options: BTreeSet<String>,
}

impl Cfg {
    /// Returns the `cfg` options that rustc sets when it builds a library on this host, whose
    /// target triple is `triple`. The library has the given Cargo `features`, and is not built with
    /// `--test`.
    ///
    /// The options let the grader work out which code is compiled without running the compiler.
    pub fn new(triple: &str, features: &[&str], debug_assertions: bool) -> Self {
        let endian = if cfg!(target_endian = "big") {
            "big"
        } else {
            "little"
        };
        let environment = if triple.contains("musl") {
            "musl"
        } else {
            "gnu"
        };
        let vendor = triple.split('-').nth(1).unwrap_or_default();

        let mut cfg = Self {
            options: BTreeSet::new(),
        };
        // With this name set, the literal predicate `cfg(true)` holds.
        cfg.set_name("true");
        cfg.set_name(consts::FAMILY);
        if debug_assertions {
            cfg.set_name("debug_assertions");
        }

        cfg.set_value("panic", "unwind");
        cfg.set_value("target_arch", consts::ARCH);
        cfg.set_value("target_endian", endian);
        cfg.set_value("target_env", environment);
        cfg.set_value("target_family", consts::FAMILY);
        cfg.set_value("target_os", consts::OS);
        cfg.set_value("target_pointer_width", &usize::BITS.to_string());
        cfg.set_value("target_vendor", vendor);
        for size in ["8", "16", "32", "64", "ptr"] {
            cfg.set_value("target_has_atomic", size);
        }

        for feature in features {
            cfg.set_value("feature", feature);
        }
        cfg
    }

    /// Returns the options of a debug build for this host, without features.
    pub fn host() -> &'static Self {
        static HOST: LazyLock<Cfg> = LazyLock::new(|| Cfg::new(&host_triple(), &[], true));
        &HOST
    }

    /// Adds `options` that are written as for `--cfg`: `name` or `key="value"`.
    #[must_use]
    pub fn with_options(mut self, options: &[String]) -> Self {
        for option in options {
            match option.split_once('=') {
                Some((key, quoted)) => self.set_name(&format!("{}={}", key.trim(), quoted.trim())),
                None => self.set_name(option.trim()),
            }
        }
        self
    }

    fn set_name(&mut self, name: &str) {
        self.options.insert(name.to_owned());
    }

    fn set_value(&mut self, key: &str, value: &str) {
        self.options.insert(format!("{key}=\"{value}\""));
    }

    /// Returns the options of the same build with `--test`.
    pub fn with_test(&self) -> Self {
        let mut cfg = self.clone();
        cfg.set_name("test");
        cfg
    }

    /// Returns whether `key`, the platform of a table `[target.KEY]` in a manifest, is a `cfg`
    /// predicate that holds in this build, such as `cfg(unix)`.
    pub fn matches_target(&self, key: &str) -> bool {
        with_lexer(|| {
            let tokens = Tokens::read(key);
            tokens.word(0) == Some("cfg") && self.is_condition_true(&tokens, 0)
        })
    }

    /// Returns whether the predicate of a `cfg(..)` or a `cfg_attr(..)` is true. `name` is the
    /// index of the word `cfg` or `cfg_attr`.
    fn is_condition_true(&self, tokens: &Tokens, name: usize) -> bool {
        // The predicate follows the name and the opening parenthesis.
        self.evaluate(tokens, name + 2, 0)
    }

    /// Returns whether the predicate that starts at the token `start` is true. A predicate is
    /// `all(..)`, `any(..)`, `not(..)`, `key = "value"` or a single name.
    ///
    /// `depth` is the number of predicates around this one. An operand that is nested more deeply
    /// than [`MAX_DEPTH`] counts as false.
    fn evaluate(&self, tokens: &Tokens, start: usize, depth: usize) -> bool {
        let Some(name) = tokens.word(start) else {
            return false;
        };

        let parenthesis = start + 1;
        let mut operands = tokens.list_items(parenthesis);
        let is_true = |operand| depth < MAX_DEPTH && self.evaluate(tokens, operand, depth + 1);
        match name {
            "all" => operands.all(is_true),
            "any" => operands.any(is_true),
            "not" => operands.next().is_some_and(|operand| !is_true(operand)),
            _ => self.is_set(name, tokens.assigned_literal(start)),
        }
    }

    /// Returns whether the build has the option `name`, or `name = value` if a value is given. The
    /// value includes its quotes.
    fn is_set(&self, name: &str, quoted_value: Option<&str>) -> bool {
        match quoted_value {
            Some(value) => self.options.contains(&format!("{name}={value}")),
            None => self.options.contains(name),
        }
    }

    /// Returns whether one of `attributes` removes its item from the build.
    pub fn disables(&self, tokens: &Tokens, attributes: &Attributes) -> bool {
        attributes
            .list
            .iter()
            .any(|attribute| self.is_disabling(tokens, attribute.name, 0))
    }

    /// Returns whether one of `attributes` keeps its item out of this build because the build has
    /// no tests.
    pub(super) fn limits_to_tests(&self, tokens: &Tokens, attributes: &Attributes) -> bool {
        attributes.list.iter().any(|attribute| {
            let mut code = attribute.tokens.clone();
            self.is_disabling(tokens, attribute.name, 0)
                && code.any(|at| tokens.word(at).is_some_and(is_test_name))
        })
    }

    /// Returns whether the attribute whose name is at the token index `name` removes its item from
    /// the build. `depth` is the number of `cfg_attr` around the attribute.
    fn is_disabling(&self, tokens: &Tokens, name: usize, depth: usize) -> bool {
        match tokens.word(name) {
            Some("cfg") => !self.is_condition_true(tokens, name),
            Some("cfg_attr") => self
                .applied_attributes(tokens, name, depth)
                .into_iter()
                .any(|applied| self.is_disabling(tokens, applied, depth + 1)),
            // A test function exists only in a build with `--test`.
            _ => !self.options.contains("test") && is_test_attribute(tokens, name),
        }
    }

    /// Returns the value of the first `#[path = ".."]` among `attributes`. A path inside a
    /// `cfg_attr` counts if the condition holds.
    pub(super) fn path_attribute(
        &self,
        tokens: &Tokens,
        attributes: &Attributes,
    ) -> Option<String> {
        attributes
            .list
            .iter()
            .find_map(|attribute| self.path_value(tokens, attribute.name, 0))
    }

    /// Returns the value of each `#[path = ".."]` among `attributes`, whatever its condition.
    pub(super) fn possible_paths(tokens: &Tokens, attributes: &Attributes) -> Vec<String> {
        let start = attributes.list.first().map_or(attributes.end, |it| it.name);
        let keys = (start..attributes.end).filter(|&at| tokens.word(at) == Some("path"));
        keys.filter_map(|at| string_value(tokens.assigned_literal(at)?))
            .collect()
    }

    /// Returns the file path that an attribute such as `#[path = ".."]` gives its module, if any.
    /// `name` is the token index of the attribute's name, and `depth` is the number of `cfg_attr`
    /// around the attribute.
    fn path_value(&self, tokens: &Tokens, name: usize, depth: usize) -> Option<String> {
        if tokens.word(name) == Some("path") {
            let literal = tokens.assigned_literal(name)?;
            return string_value(literal);
        }

        self.applied_attributes(tokens, name, depth)
            .into_iter()
            .find_map(|applied| self.path_value(tokens, applied, depth + 1))
    }

    /// Returns the token index of the name of each attribute that a `cfg_attr` applies. `name` is
    /// the token index of the word `cfg_attr`, and `depth` is the number of other `cfg_attr` around
    /// that word.
    ///
    /// The result is empty for any other attribute, for a false condition, and for a `cfg_attr`
    /// that is nested too deeply.
    fn applied_attributes(&self, tokens: &Tokens, name: usize, depth: usize) -> Vec<usize> {
        let is_applied = tokens.word(name) == Some("cfg_attr")
            && depth < MAX_DEPTH
            && self.is_condition_true(tokens, name);
        if !is_applied {
            return Vec::new();
        }

        // The first item in the parentheses is the condition.
        let parenthesis = name + 1;
        tokens.list_items(parenthesis).skip(1).collect()
    }

    /// Removes tests and code that is configured out: items with a false `cfg`, each `cfg_attr`
    /// whose predicate is false, and the arms of `cfg_select!` that are not chosen.
    pub fn strip(&self, tokens: Tokens) -> Tokens {
        let mut removed = Vec::new();
        let mut at = 0;
        while at < tokens.len() {
            if tokens.attribute(at).is_some() {
                at = self.strip_attributed(&tokens, at, &mut removed);
                continue;
            }

            if tokens.word(at) == Some("cfg_select")
                && let Some(bracket) = tokens.macro_arguments(at)
            {
                removed.extend(self.unselected_arms(&tokens, bracket + 1));
            }
            at += 1;
        }

        removed.sort_by_key(|range| range.start);
        tokens.without(&removed)
    }

    /// Reads the attributes that begin at the token index `start`, and adds the ranges of the
    /// tokens that they exclude from the build to `removed`. Returns the token index after the
    /// attributes, or after the code that they disable.
    ///
    /// A `cfg_attr` with a false condition removes only itself. A false `cfg` removes all the
    /// attributes together with the following item, or with the rest of the block if they are inner
    /// attributes (`#![..]`).
    fn strip_attributed(
        &self,
        tokens: &Tokens,
        start: usize,
        removed: &mut Vec<Range<usize>>,
    ) -> usize {
        let style = tokens.attribute_style(start);
        let attributes = tokens.attributes(start, style);
        for attribute in &attributes.list {
            let is_conditional = tokens.word(attribute.name) == Some("cfg_attr");
            if is_conditional && !self.is_condition_true(tokens, attribute.name) {
                removed.push(attribute.tokens.clone());
            }
        }

        if !self.disables(tokens, &attributes) {
            return attributes.end;
        }

        let end = match style {
            AttributeStyle::Outer => item_end(tokens, attributes.end),
            AttributeStyle::Inner => block_end(tokens, attributes.end),
        };
        removed.push(start..end);
        end
    }

    /// Returns the token range of each arm of a `cfg_select!` that the compiler drops. The compiler
    /// keeps only the first arm whose predicate is true. `first_arm` is the index of the first
    /// token inside the braces.
    fn unselected_arms(&self, tokens: &Tokens, first_arm: usize) -> Vec<Range<usize>> {
        let mut arms = Vec::new();
        let mut at = first_arm;
        while tokens.word(at).is_some() {
            let end = item_end(tokens, at);
            arms.push(at..end);
            at = if tokens.punct(end, ',') { end + 1 } else { end };
        }

        let selected = arms.iter().position(|arm| {
            tokens.word(arm.start) == Some("_") || self.evaluate(tokens, arm.start, 0)
        });
        if let Some(index) = selected {
            arms.remove(index);
        }
        arms
    }
}

/// Returns whether the attribute whose name is at the token index `at` turns a function into tests,
/// as `test`, `tokio::test` and `test_case` do.
pub fn is_test_attribute(tokens: &Tokens, at: usize) -> bool {
    if tokens.word(at).is_some_and(|name| TOOLS.contains(&name)) {
        return false;
    }

    let path = tokens
        .siblings(at)
        .take_while(|at| tokens.word(*at).is_some() || tokens.punct(*at, ':'));
    let Some(last_segment) = path.last() else {
        return false;
    };

    tokens.word(last_segment).is_some_and(is_test_name)
}

fn is_test_name(name: &str) -> bool {
    TEST_ATTRIBUTES.contains(&name) || name.ends_with("_test")
}

/// Returns whether `code` has a test attribute at any depth, even in the definition of a macro.
pub fn has_test_attribute(code: &str) -> bool {
    with_lexer(|| {
        let tokens = Tokens::read(code);
        let mut attributes = (0..tokens.len()).filter_map(|at| tokens.attribute(at));
        attributes.any(|(name, _)| is_test_attribute(&tokens, name))
    })
}

/// Returns the text that a string literal stands for, or `None` for any other `literal`.
fn string_value(literal: &str) -> Option<String> {
    let is_string = literal.starts_with(['"', 'r']);
    if !is_string {
        return None;
    }

    let parsed: syn::LitStr = syn::parse_str(literal).ok()?;
    Some(parsed.value())
}

/// Returns the token index at which the innermost brackets around the token `start` end, or the end
/// of the file if there are no such brackets.
fn block_end(tokens: &Tokens, start: usize) -> usize {
    match tokens.siblings(start).last() {
        Some(last) => tokens.after(last),
        None => start,
    }
}

/// Returns the token index after the item, statement, field, argument or match arm that starts at
/// the token index `start`. Such code ends with a `;`, a `,` or a block, whichever comes first.
fn item_end(tokens: &Tokens, start: usize) -> usize {
    let is_let = tokens.keyword(start) == Some("let");
    // Commas between angle brackets, or in a `where` clause, end nothing.
    let mut open_angles = 0_usize;
    let mut is_in_where = false;

    let mut end = start;
    // A bracketed group is visited as one token, so nothing inside it can end the item.
    for at in tokens.siblings(start) {
        end = tokens.after(at);
        if tokens.keyword(at) == Some("where") {
            is_in_where = true;
        }

        match tokens.kind(at) {
            Some(Kind::Punct(';', _)) => break,
            // Only a semicolon ends a `let`.
            _ if is_let => {}
            Some(Kind::Punct('<', _)) => open_angles += 1,
            // The `>` of `->` closes nothing.
            Some(Kind::Punct('>', _)) if !tokens.punct(at - 1, '-') => {
                open_angles = open_angles.saturating_sub(1);
            }
            Some(Kind::Punct(',', _)) if open_angles == 0 && !is_in_where => break,
            // A block ends the item unless more follows, as in `if a { .. } else { .. }`.
            Some(Kind::Open(Delimiter::Brace, _)) if !continues_after_braces(tokens, end) => break,
            _ => {}
        }
    }
    end
}

/// Returns whether the token `next` shows that the braces before it belong to a pattern or to the
/// first part of an expression, as in `S { a } => ..` and `if a { .. } else ..`.
fn continues_after_braces(tokens: &Tokens, next: usize) -> bool {
    matches!(tokens.keyword(next), Some("else" | "in"))
        || matches!(
            tokens.kind(next),
            Some(Kind::Punct('=' | '.' | '|' | '?' | '>', _))
        )
}
