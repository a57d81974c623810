//! The code that a lint applies to: all that is compiled, or some functions and their helpers.

use std::collections::BTreeSet;
use std::ops::Range;

use super::calls::Call;
use super::code::{Code, File};
use moulinette_model::lint::{Lint, LintFinding};
use moulinette_model::locale::msg;
use moulinette_submission::outline::{Definition, OtherBuild};

/// The longest chain of helpers that is followed.
const MAX_HELPER_DEPTH: usize = 64;

/// The code that one lint applies to.
pub(super) struct Scope<'a> {
    code: &'a Code,
    /// The compiled files, by path.
    files: Vec<(&'a str, &'a File)>,
    /// The code that it is limited to, if it is.
    covered: Option<Covered>,
}

/// Some functions and their helpers.
#[derive(Default)]
struct Covered {
    /// The paths of their definitions.
    paths: BTreeSet<String>,
    /// Whether one of them has an `include!`, whose code is outside all definitions.
    has_included_code: bool,
}

impl<'a> Scope<'a> {
    /// Returns the scope of `lint`. `compiled` are the files that the compiler read. Only a lint
    /// with `functions` needs the `calls`.
    pub fn of(
        lint: &Lint,
        code: &'a Code,
        compiled: &BTreeSet<String>,
        calls: &[Call<'_>],
    ) -> Self {
        let mut files = Vec::new();
        for (path, file) in &code.files {
            if compiled.contains(path) {
                files.push((path.as_str(), file));
            }
        }

        let mut scope = Self {
            code,
            files,
            covered: None,
        };
        if !lint.functions.is_empty() {
            scope.covered = Some(scope.with_helpers(&lint.functions, calls));
        }
        scope
    }

    /// Returns the `functions`, and the definitions that they use and that the student has added.
    /// Otherwise, moving a call into a helper would get around the lint.
    fn with_helpers(&self, functions: &[String], calls: &[Call<'_>]) -> Covered {
        let mut added = Vec::new();
        let mut helpers = Vec::new();
        let mut own_traits = BTreeSet::new();
        for (_, file) in &self.files {
            for definition in &file.outline.definitions {
                if functions.iter().any(|name| is_named(definition, name)) {
                    added.push(definition);
                } else if !self.code.starter.declares(&definition.path()) {
                    helpers.push(definition);
                }
            }
            own_traits.extend(file.outline.traits.iter().map(String::as_str));
        }
        own_traits.retain(|name| !self.code.starter.declares(name));

        let mut covered = Covered::default();
        let mut mentions = BTreeSet::new();
        for _ in 0..MAX_HELPER_DEPTH {
            for definition in &added {
                covered.paths.insert(definition.path());
                mentions.extend(definition.mentions.iter().map(String::as_str));
            }
            covered.has_included_code = mentions.contains("include");

            let covered_calls = calls.iter().filter(|call| covered.contains(call.caller));
            let called = BTreeSet::from_iter(covered_calls.map(|call| call.callee.path()));
            let is_used = |helper: &mut &Definition| match helper.body {
                Some(_) => called.contains(&helper.path()),
                None => is_mentioned(helper, &mentions, &own_traits),
            };

            added = helpers.extract_if(.., is_used).collect();
            if added.is_empty() {
                break;
            }
        }
        covered
    }

    /// Returns whether the lint applies to these `bytes` of `file`.
    pub fn contains(&self, file: &File, bytes: &Range<usize>) -> bool {
        let covered = self.covered.as_ref();
        covered.is_none_or(|covered| covered.contains(file.outline.definition_at(bytes)))
    }

    /// Returns whether the student has written any of this code.
    pub fn has_work(&self) -> bool {
        self.files.iter().any(|(_, file)| {
            file.outline.fragments.iter().any(|fragment| {
                self.code.starter.is_work(fragment) && self.contains(file, &fragment.bytes)
            })
        })
    }

    /// Returns the file and the line of a `cfg` by which the student gives `build` other code.
    pub fn find_switch(&self, build: OtherBuild) -> Option<(&str, u32)> {
        for (path, file) in &self.files {
            for switch in &file.outline.switches {
                let (line, _) = file.position(switch.bytes.start);
                let text = &file.text[file.line(line as usize)];
                if switch.build == build && !self.code.starter.has_line(text) {
                    return Some((path, line));
                }
            }
        }
        None
    }

    /// Returns a finding for each loop of the student's that `lint` forbids.
    pub fn forbidden_loops(&self, lint: &Lint) -> Vec<LintFinding> {
        let mut findings = Vec::new();
        for (path, file) in &self.files {
            for bytes in &file.outline.loops {
                let keyword = &file.text[bytes.clone()];
                let is_forbidden = lint.forbid.iter().any(|entry| entry == keyword);
                if is_forbidden && self.contains(file, bytes) && !file.is_supplied(bytes) {
                    let message = msg!("lint-forbidden", name = keyword);
                    findings.push(self.code.finding(path, bytes, "forbid", message));
                }
            }
        }
        findings
    }
}

impl Covered {
    /// Returns whether it has the code of `definition`, or the code outside all definitions.
    fn contains(&self, definition: Option<&Definition>) -> bool {
        match definition {
            Some(definition) => self.paths.contains(&definition.path()),
            None => self.has_included_code,
        }
    }
}

/// Returns whether `name`, an entry of `functions`, names `definition`.
pub(super) fn is_named(definition: &Definition, name: &str) -> bool {
    let of_trait = definition.trait_name.as_ref();
    definition.name == name
        || definition.path() == name
        || of_trait.is_some_and(|owner| format!("{owner}::{}", definition.name) == name)
}

/// Returns whether code with these `mentions` names `helper`, whose uses the compiler cannot report.
///
/// The standard library has methods with most of the usual names. The method of a trait therefore
/// counts only if its type is named too, or if its trait is among `own_traits`.
fn is_mentioned(
    helper: &Definition,
    mentions: &BTreeSet<&str>,
    own_traits: &BTreeSet<&str>,
) -> bool {
    if mentions.contains(helper.path().as_str()) {
        return true;
    }
    let Some(owner) = &helper.owner else {
        return false;
    };

    let as_method = format!(".{}", helper.name);
    let has_name = mentions.contains(helper.name.as_str()) || mentions.contains(as_method.as_str());
    let has_type = mentions.contains(owner.as_str());
    match helper.trait_name.as_deref() {
        Some(name) if own_traits.contains(name) => has_name,
        // Every use of an iterator calls `next`.
        Some("Iterator") => has_type,
        _ => has_name && has_type,
    }
}
