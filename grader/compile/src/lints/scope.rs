//! The code that a lint applies to: all that is compiled, or some functions and their helpers.

use std::collections::BTreeSet;
use std::ops::Range;

use super::code::{Code, File};
use moulinette_model::lint::{Lint, LintFinding};
use moulinette_model::locale::msg;
use moulinette_submission::outline::Definition;

/// The longest chain of helpers that is followed.
const MAX_HELPER_DEPTH: usize = 64;

/// The code that one lint applies to.
pub(super) struct Scope<'a> {
    code: &'a Code,
    /// The compiled files, by path.
    files: Vec<(&'a str, &'a File)>,
    /// The paths of the definitions that it is limited to, if it is.
    definitions: Option<BTreeSet<String>>,
}

impl<'a> Scope<'a> {
    /// Returns the scope of `lint`. `compiled` are the files that the compiler read.
    pub fn of(lint: &Lint, code: &'a Code, compiled: &BTreeSet<String>) -> Self {
        let mut files = Vec::new();
        for (path, file) in &code.files {
            if compiled.contains(path) && !file.is_data {
                files.push((path.as_str(), file));
            }
        }

        let mut scope = Self {
            code,
            files,
            definitions: None,
        };
        if !lint.functions.is_empty() {
            scope.definitions = Some(scope.with_helpers(&lint.functions));
        }
        scope
    }

    /// Returns the paths of the `functions`, and of the definitions that they use and that the
    /// student has added. Otherwise, moving a call into a helper would get around the lint.
    fn with_helpers(&self, functions: &[String]) -> BTreeSet<String> {
        let mut added = Vec::new();
        let mut helpers = Vec::new();
        for (_, file) in &self.files {
            for definition in &file.outline.definitions {
                if functions.iter().any(|name| is_named(definition, name)) {
                    added.push(definition);
                } else if !self.code.starter.declares(&definition.path()) {
                    helpers.push(definition);
                }
            }
        }

        let mut own_traits = BTreeSet::new();
        for (_, file) in &self.files {
            own_traits.extend(file.outline.traits.iter().map(String::as_str));
        }
        own_traits.retain(|name| !self.code.starter.declares(name));

        let mut paths = BTreeSet::new();
        let mut mentions = BTreeSet::new();
        for _ in 0..MAX_HELPER_DEPTH {
            for definition in &added {
                paths.insert(definition.path());
                mentions.extend(definition.mentions.iter().map(String::as_str));
            }

            let is_used = |helper: &mut &Definition| is_used(helper, &mentions, &own_traits);
            added = helpers.extract_if(.., is_used).collect();
            if added.is_empty() {
                break;
            }
        }
        paths
    }

    /// Returns whether the lint applies to these `bytes` of `file`.
    pub fn contains(&self, file: &File, bytes: &Range<usize>) -> bool {
        let Some(paths) = &self.definitions else {
            return true;
        };
        let definition = file.outline.definition_at(bytes);
        definition.is_some_and(|definition| paths.contains(&definition.path()))
    }

    /// Returns whether the student has written any of this code.
    pub fn has_work(&self) -> bool {
        self.files.iter().any(|(_, file)| {
            file.outline.fragments.iter().any(|fragment| {
                self.code.starter.is_work(fragment) && self.contains(file, &fragment.bytes)
            })
        })
    }

    /// Returns the file and the line of a `cfg` by which the student gives unit tests other code.
    pub fn find_test_switch(&self) -> Option<(&str, u32)> {
        for (path, file) in &self.files {
            for bytes in &file.outline.test_switches {
                let (line, _) = file.position(bytes.start);
                let is_supplied = self
                    .code
                    .starter
                    .has_line(&file.text[file.line(line as usize)]);
                if !is_supplied {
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

/// Returns whether `name`, an entry of `functions`, names `definition`.
pub(super) fn is_named(definition: &Definition, name: &str) -> bool {
    let of_trait = definition.trait_name.as_ref();
    definition.name == name
        || definition.path() == name
        || of_trait.is_some_and(|owner| format!("{owner}::{}", definition.name) == name)
}

/// Returns whether code with these `mentions` uses `helper`.
///
/// Types are unknown here, and the standard library has methods with most of the usual names. A
/// method therefore counts only if its type is named too, or if its trait is among `own_traits`.
fn is_used(helper: &Definition, mentions: &BTreeSet<&str>, own_traits: &BTreeSet<&str>) -> bool {
    if mentions.contains(helper.path().as_str()) {
        return true;
    }
    let Some(owner) = &helper.owner else {
        return false;
    };

    let as_method = format!(".{}", helper.name);
    let has_name = mentions.contains(helper.name.as_str()) || mentions.contains(as_method.as_str());
    let trait_name = helper.trait_name.as_deref();
    let is_of_own_trait = trait_name.is_some_and(|name| own_traits.contains(name));
    has_name && (mentions.contains(owner.as_str()) || is_of_own_trait)
}
