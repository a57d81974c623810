//! Finds the forbidden loops, and the uses of forbidden items.
//!
//! Each lint has its own runs of clippy. If two lints forbade one item under different paths,
//! clippy 1.95 would report the item under only one of the paths.

use std::collections::BTreeSet;
use std::ops::Range;
use std::slice;

use super::Linter;
use super::builds::Place;
use super::copy::Attributes;
use super::scope::Scope;
use super::stop::Stop;
use crate::diagnostics::{Message, Span};
use crate::rustc::ClippyOptions;
use moulinette_course::config::lint_tools::{self, DISALLOWING_LINTS};
use moulinette_model::lint::{LOOP_KEYWORDS, Lint, LintFinding, Tool};
use moulinette_model::locale::msg;

/// The most bytes of a loop in which its keyword is sought. Only a label precedes the keyword.
const MAX_LABEL_BYTES: usize = 200;

/// One use of a forbidden item, or one loop.
struct Use<'a> {
    /// The absolute path of the item, or the keyword of the loop.
    name: String,
    /// The code itself, followed by the student's macro calls that produced the code.
    places: Vec<Place<'a>>,
    /// The index of the graded build. `None` for the copy that keeps the student's attributes.
    build: Option<usize>,
}

impl<'a> Linter<'a> {
    /// Returns the findings of a `lint` that forbids items or loops.
    pub(super) fn find_forbidden(
        &self,
        lint: &Lint,
        scope: &Scope<'a>,
    ) -> Result<Vec<LintFinding>, Stop> {
        // 1. Collect the loops and the uses of paths. The graded builds ignore every `allow`, so
        //    a lint that permits that attribute needs the copy.
        let mut uses = self.find_loops(lint)?;
        let forbidden = self.forbidden_paths(slice::from_ref(lint));
        if lint.may_suppress {
            uses.extend(self.find_uses_in_copy(&forbidden, Attributes::All)?);
        } else if !forbidden.is_empty() {
            uses.extend(self.find_uses(&forbidden)?);
        }

        let crate_name = &self.builder.suite.crate_name;
        let mut findings = Vec::new();
        let mut found = BTreeSet::new();
        for Use {
            name,
            places,
            build,
        } in &uses
        {
            // 2. Find the item as the lint spells it.
            let place = &places[0];
            let mut entries = lint.forbid.iter();
            let Some(entry) =
                entries.find(|entry| lint_tools::absolute_path(entry, crate_name) == *name)
            else {
                continue;
            };

            // 3. Skip the starter's code, other functions, and a use that another build has shown.
            let file = self.code.files.get(place.path);
            let is_supplied = file.is_some_and(|file| file.is_prescribed(&place.bytes));
            let is_free = is_supplied && !scope.includes_starter;
            let is_in_scope = places.iter().any(|it| scope.contains(it.path, &it.bytes));
            let key = (place.path, place.bytes.start, entry);
            if is_free || !is_in_scope || found.contains(&key) {
                continue;
            }

            // 4. A use in the student's own tests is no finding.
            if build.map_or(Ok(true), |index| self.graded.counts(index, places))? {
                found.insert(key);
                let message = msg!("lint-forbidden", name = entry.as_str());
                findings.push(
                    self.code
                        .finding(place.path, &place.bytes, "forbid", message),
                );
            }
        }
        Ok(findings)
    }

    /// Returns the loops of the graded builds, if they may have one that `lint` forbids.
    fn find_loops(&self, lint: &Lint) -> Result<Vec<Use<'a>>, Stop> {
        // A loop whose keyword the student has not written comes from another crate's macro.
        let mut keywords = LOOP_KEYWORDS.to_vec();
        keywords.retain(|keyword| lint.forbid.iter().any(|entry| entry == keyword));
        keywords.retain(|it| {
            self.graded
                .builds
                .iter()
                .any(|build| build.has_any_word(&[it]))
        });
        if keywords.is_empty() {
            return Ok(Vec::new());
        }

        let graph = self.graded.graph()?;
        let mut loops = Vec::new();
        for (item, build) in graph.items.iter().zip(&graph.builds) {
            for (keyword, place) in item.loops.iter().filter(|it| keywords.contains(&it.0)) {
                loops.push(Use {
                    name: (*keyword).to_owned(),
                    places: vec![narrow_to_keyword(place, keyword), start_of(place)],
                    build: Some(*build),
                });
            }
        }
        Ok(loops)
    }

    /// Returns the uses of the `forbidden` items in the graded builds.
    fn find_uses(&self, forbidden: &[String]) -> Result<Vec<Use<'a>>, Stop> {
        let flags = DISALLOWING_LINTS.map(|name| format!("--force-warn=clippy::{name}"));
        let options = ClippyOptions {
            settings: lint_tools::disallow(&self.settings(Tool::Clippy), forbidden),
            flags: flags.to_vec(),
            rust_version: None,
        };

        let mut uses = Vec::new();
        for (index, build) in self.graded.builds.iter().enumerate() {
            for message in self.graded.run_clippy(build, &options)? {
                let locate = |file: &str, bytes: &_| build.locate(file, bytes);
                uses.extend(to_use(&message, forbidden, &locate, Some(index)));
            }
        }

        // Finding the permitted uses may take two more runs of clippy, which clean code is spared.
        if !uses.is_empty() {
            let permitted = self.find_permitted(forbidden)?;
            uses.retain(|it| !permitted.contains(&it.start()));
        }
        Ok(uses)
    }

    /// Returns the file and the offset of each use that an `#[allow]` of the starter permits. The
    /// graded builds have no such attributes, so clippy checks a copy with and without them.
    fn find_permitted(&self, forbidden: &[String]) -> Result<BTreeSet<(&'a str, usize)>, Stop> {
        let named = self.names()?.expand_all(self.code.starter.named_lints());
        if !DISALLOWING_LINTS.iter().any(|name| named.contains(*name)) {
            return Ok(BTreeSet::new());
        }

        let starts = |attributes| -> Result<BTreeSet<_>, Stop> {
            let uses = self.find_uses_in_copy(forbidden, attributes)?;
            Ok(uses.iter().map(Use::start).collect())
        };
        // A use is permitted if it disappears once the starter's attributes are in force.
        Ok(&starts(Attributes::None)? - &starts(Attributes::OfStarter)?)
    }

    /// Returns the uses of forbidden items that clippy reports if these `attributes` are in force.
    fn find_uses_in_copy(
        &self,
        forbidden: &[String],
        attributes: Attributes,
    ) -> Result<Vec<Use<'a>>, Stop> {
        let enabled = DISALLOWING_LINTS.map(str::to_owned).into();
        let settings = lint_tools::disallow(&self.settings(Tool::Clippy), forbidden);
        let report = self.run_clippy_on_copy(attributes, enabled, settings)?;

        let locate = |file: &str, bytes: &_| self.locate_in_copy(file, bytes);
        let messages = report.messages.iter();
        Ok(messages
            .filter_map(|message| to_use(message, forbidden, &locate, None))
            .collect())
    }
}

impl<'a> Use<'a> {
    fn start(&self) -> (&'a str, usize) {
        (self.places[0].path, self.places[0].bytes.start)
    }
}

/// Returns the use of a `forbidden` path that `message` reports, if the student has written that
/// use. `locate` finds the student's code in the crate, and `build` is the crate's index.
fn to_use<'a>(
    message: &Message,
    forbidden: &[String],
    locate: &dyn Fn(&str, &Range<usize>) -> Option<Place<'a>>,
    build: Option<usize>,
) -> Option<Use<'a>> {
    let name = lint_tools::disallowed_path(&message.code, &message.text, forbidden)?.to_owned();
    let span = message.spans.iter().find(|span| span.primary)?;
    if is_from_expansion(span) {
        return None;
    }

    let mut places = vec![locate(&span.file, &span.bytes)?];
    places.extend(
        span.places()
            .skip(1)
            .flat_map(|it| locate(it.file, &it.bytes)),
    );
    Some(Use {
        name,
        places,
        build,
    })
}

/// Returns whether the code at `span` was generated by the compiler or by a procedural macro, which
/// give their code a place in the student's file.
fn is_from_expansion(span: &Span) -> bool {
    let innermost = span.expanded_at.first();
    let is_whole_call = span
        .places()
        .nth(1)
        .is_some_and(|call| call.file == span.file && call.bytes == span.bytes);
    innermost.is_some_and(|call| !call.is_function_like || is_whole_call)
}

/// Returns the place of the `keyword` of the loop at `place`. If a macro has put the loop together,
/// that may be the start of the loop.
fn narrow_to_keyword<'a>(place: &Place<'a>, keyword: &str) -> Place<'a> {
    // Skip a label, whose name may contain the keyword, as in `'for_each: for`.
    let head = &place.text[..place.text.floor_char_boundary(MAX_LABEL_BYTES)];
    let has_label = head.starts_with('\'');
    let label_length = head.find(':').filter(|_| has_label).unwrap_or(0);

    let first_line = head[label_length..].lines().next().unwrap_or_default();
    let Some(offset) = first_line.find(keyword).filter(|_| place.is_exact) else {
        return start_of(place);
    };
    let start = place.bytes.start + label_length + offset;
    Place {
        bytes: start..start + keyword.len(),
        ..place.clone()
    }
}

/// Returns the first byte of `place`, or all of it if it is not exact.
fn start_of<'a>(place: &Place<'a>) -> Place<'a> {
    let mut start = place.clone();
    if place.is_exact {
        start.bytes.end = start.bytes.start + 1;
    }
    start
}
