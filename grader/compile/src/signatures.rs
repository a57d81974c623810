//! Finds the functions whose signature keeps checks from compiling, for the report.
//!
//! A signature is *wrong* if it differs from the course's, and code that calls the function did not
//! compile as it was written. A public field counts like a function. The comparison changes no mark.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::context::Context;
use crate::partial::{Disabled, Losses};
use crate::rustc::{Executable, NotCompiled, TestProgram};
use crate::shims::Files;
use crate::{interface, reference};
use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::item_path::join;
use moulinette_course::rust::items::{self, Item, shorten};
use moulinette_course::rust::source_edit::line_at;
use moulinette_course::rust::tokens::{Kind, Tokens, with_lexer, words};
use moulinette_model::exercise::Exercise;
use moulinette_model::locale::msg;
use moulinette_model::reason::{Location, Reason};
use moulinette_model::run_results::CheckRecord;
use moulinette_model::text::plain;
use moulinette_model::verdict::{Finding, FindingKind, Verdict};
use moulinette_submission::policy::Admitted;
use moulinette_submission::sources::Sources;

/// The most characters of a signature that a report shows.
const MAX_SHOWN_CHARS: usize = 300;

/// A function of a submission that the checks cannot call as they were written.
#[derive(Debug, Clone)]
pub struct WrongSignature {
    /// The function's name, without its type.
    name: String,
    /// The name of the function's type, if any.
    owner: String,
    location: Location,
    actual: String,
    required: String,
    /// The compiler's errors in the disabled code that calls the function.
    errors: Vec<String>,
    /// Whether the compiler's fix was applied to a call of the function.
    was_fixed: bool,
}

/// One declaration of a function or of a public field.
struct Declaration<'f> {
    name: String,
    owner: String,
    file: &'f str,
    /// The byte offset of the signature.
    offset: usize,
    /// The code from the visibility up to the body.
    signature: &'f str,
}

/// Returns the wrong signatures of `admitted`, given the `runner` and the test `programs` that were
/// built with it. The keys of `programs` are indices in the listing.
pub(crate) fn find_in(
    context: &Context,
    admitted: &Admitted,
    runner: Option<&Executable>,
    programs: &BTreeMap<usize, Result<TestProgram, NotCompiled>>,
) -> Vec<WrongSignature> {
    let suite = &context.package.suite;
    let mut losses = Vec::from_iter(runner.map(|it| &it.program.lost));
    for (index, program) in programs {
        // A note must not tell which functions a secret test calls.
        if !suite.is_secret(&suite.listing.programs[*index]) {
            losses.extend(program.iter().map(|it| &it.lost));
        }
    }
    find_wrong(context, admitted.sources(), &losses)
}

/// Returns the wrong signatures in `sources`, given the `losses` of the programs of checks.
fn find_wrong(context: &Context, sources: &Sources, losses: &[&Losses]) -> Vec<WrongSignature> {
    if losses.iter().all(|it| it.is_empty()) {
        return Vec::new();
    }

    let (course, package) = (&context.env.course, &context.package);
    let starter = read_starter(&package.exercise);
    let solution = reference::sources(course, package).files;
    let files = sources.all_files();

    // The starter's signature wins, unless students must change that signature.
    let mut required = list_declarations(&solution);
    let to_change = interface::changed_signatures(course, package);
    required.extend(list_declarations(&starter));
    required.retain(|name, _| {
        !to_change
            .iter()
            .any(|it| it == name || it.ends_with(&format!("::{name}")))
    });

    // Code that lacks an item says nothing about the other functions that it calls.
    let absent = &list_defined_names(&starter) - &list_defined_names(&files);
    let mut disabled = Vec::from_iter(losses.iter().flat_map(|it| &it.parts));
    disabled.retain(|part| !list_quoted_words(part).any(|word| absent.contains(word)));

    let submitted = list_declarations(&files);
    let mut wrong = Vec::new();
    for (name, expected) in &required {
        // A name that several modules or traits define cannot be matched.
        let (Some([actual]), [expected]) = (submitted.get(name).map(Vec::as_slice), &expected[..])
        else {
            continue;
        };

        let callers = disabled
            .iter()
            .filter(|it| it.identifiers.contains(&actual.name));
        let errors = Vec::from_iter(callers.map(|it| it.loss.message.clone()));
        let was_fixed = losses
            .iter()
            .any(|it| it.words_of_fixes.contains(&actual.name));
        let has_failed_call = was_fixed || !errors.is_empty();

        if has_failed_call && actual.normalize() != expected.normalize() {
            wrong.push(WrongSignature {
                name: actual.name.clone(),
                owner: actual.owner.clone(),
                location: Location {
                    file: actual.file.to_owned(),
                    line: line_at(&files[actual.file], actual.offset) as u32,
                },
                actual: actual.show(),
                required: expected.show(),
                errors,
                was_fixed,
            });
        }
    }
    wrong
}

/// A function or a public field that a starter declares in another way than its solution.
pub struct Difference {
    /// The name, as `Type::method`, `Type.field` or `function`.
    pub name: String,
    /// The starter's signature, on one line.
    pub of_starter: String,
    /// The solution's signature, on one line.
    pub of_solution: String,
}

/// Compares the signatures in the Rust files of a `starter` and of its `solution`, given by path.
/// Leaves out the names that several modules or traits define.
pub fn compare(starter: &Files, solution: &Files) -> Vec<Difference> {
    let solved = list_declarations(solution);

    let mut differences = Vec::new();
    for (name, given) in list_declarations(starter) {
        if let ([given], Some([solved])) = (&given[..], solved.get(&name).map(Vec::as_slice))
            && given.normalize() != solved.normalize()
        {
            differences.push(Difference {
                name,
                of_starter: given.show(),
                of_solution: solved.show(),
            });
        }
    }
    differences
}

/// Shows both signatures in each of `checks` that a wrong signature kept from running. Returns a note for
/// each of the `signatures` that has cost a check or has needed a fix.
pub(crate) fn explain(
    checks: &mut [CheckRecord],
    signatures: &[WrongSignature],
) -> BTreeSet<Finding> {
    let causes = checks
        .iter_mut()
        .filter_map(|check| explain_check(check, signatures));
    let fixed = signatures.iter().filter(|it| it.was_fixed);
    causes
        .chain(fixed)
        .map(WrongSignature::to_finding)
        .collect()
}

/// Returns the signature that kept `check` from running, if any, and makes that the check's reason.
fn explain_check<'s>(
    check: &mut CheckRecord,
    signatures: &'s [WrongSignature],
) -> Option<&'s WrongSignature> {
    if !check.verdict.lacks_code() {
        return None;
    }

    let is_cause =
        |it: &&WrongSignature| it.errors.iter().any(|error| check.detail.contains(error));

    // Of several candidates, prefer the function and then the type that the error names.
    let is_named = |name: &str| words(&check.detail).any(|word| word == name);
    let candidates = signatures.iter().filter(is_cause);
    let wrong = candidates.max_by_key(|it| (is_named(&it.name), is_named(&it.owner)))?;

    check.verdict = Verdict::NotCompiled;
    check.reason = Some(Box::new(Reason {
        location: Some(wrong.location.clone()),
        ..Reason::new(wrong.required.as_str().into(), wrong.actual.as_str().into())
    }));
    Some(wrong)
}

impl WrongSignature {
    /// Returns a note with both signatures, which costs no points.
    fn to_finding(&self) -> Finding {
        Finding {
            kind: FindingKind::Files,
            rule: "wrong-signature".to_owned(),
            file: self.location.file.clone(),
            line: self.location.line,
            column: 0,
            message: msg!(
                "signature-differs",
                actual = self.actual.as_str(),
                required = self.required.as_str()
            ),
            reached_from: Vec::new(),
        }
    }
}

impl Declaration<'_> {
    /// Returns the signature on one line.
    fn show(&self) -> String {
        let line = Vec::from_iter(self.signature.split_whitespace()).join(" ");
        plain(
            &line.replace("( ", "(").replace(", )", ")"),
            MAX_SHOWN_CHARS,
        )
    }

    /// Returns the signature without the parts that callers cannot notice: the names of parameters,
    /// lifetimes, the paths of types, and the choice between `Self` and the type's name.
    fn normalize(&self) -> String {
        with_lexer(|| {
            let tokens = Tokens::read(self.signature);

            let mut text = String::new();
            for at in 0..tokens.len() {
                let is_mutable_binding = tokens.word(at) == Some("mut") && !text.ends_with('&');
                let is_name_or_path = tokens.punct(at + 1, ':') || tokens.punct(at, ':');
                let is_lifetime = tokens.kind(at) == Some(&Kind::Lifetime);

                if tokens.word(at) == Some("Self") {
                    text += &self.owner;
                } else if !(is_mutable_binding || is_name_or_path || is_lifetime) {
                    text += &tokens.compact(at..at + 1);
                }
            }
            text.replace("<>", "")
        })
    }
}

/// Returns the declarations outside the tests, by `Type::method`, `Type.field` or `function`.
fn list_declarations(files: &Files) -> BTreeMap<String, Vec<Declaration<'_>>> {
    let mut declarations: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (file, text) in files {
        let mut add = |key, owner: &str, name: &str, bytes: Range<usize>| {
            declarations.entry(key).or_default().push(Declaration {
                name: name.to_owned(),
                owner: owner.to_owned(),
                file,
                offset: bytes.start,
                signature: text.get(bytes).unwrap_or_default().trim_end_matches(';'),
            });
        };

        let mut items = items::read(text, Cfg::host());
        items.retain(|item| !item.is_test);
        for (item, parent) in items::walk(&items) {
            if item.keyword == "fn" {
                let owner = parent.and_then(Item::owner_name).unwrap_or_default();
                add(
                    join(owner, &item.name),
                    owner,
                    &item.name,
                    find_signature(text, item),
                );
            }

            let owner = shorten(&item.name);
            for field in item.fields.iter().filter(|it| it.is_public) {
                let bytes = field.visibility.start..field.bytes.end;
                add(
                    format!("{owner}.{}", field.name),
                    &owner,
                    &field.name,
                    bytes,
                );
            }
        }
    }
    declarations
}

/// Returns the bytes of `function` in `text`, without its attributes and its body.
fn find_signature(text: &str, function: &Item) -> Range<usize> {
    let before_keyword = &text[function.bytes.start..function.keyword_start];
    let qualifiers = before_keyword
        .rsplit(['\n', ']'])
        .next()
        .unwrap_or_default();

    let end = function
        .body
        .as_ref()
        .map_or(function.bytes.end, |body| body.start);
    function.keyword_start - qualifiers.len()..end
}

/// Returns the words of the first piece of code that the error of a disabled `part` quotes.
fn list_quoted_words(part: &Disabled) -> impl Iterator<Item = &str> {
    words(part.loss.message.split('`').nth(1).unwrap_or_default())
}

/// Returns the Rust files of the starter of `exercise`.
pub(crate) fn read_starter(exercise: &Exercise) -> Files {
    let mut files = Files::new();
    for (path, bytes) in exercise.starter.files.iter() {
        if path.ends_with(".rs") {
            files.insert(path.clone(), String::from_utf8_lossy(bytes).into_owned());
        }
    }
    files
}

/// Returns the names of the items, fields and variants in `files`.
pub(crate) fn list_defined_names(files: &Files) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for text in files.values() {
        for (item, _) in items::walk(&items::read(text, Cfg::host())) {
            names.insert(item.name.clone());
            names.extend(item.fields.iter().map(|field| field.name.clone()));
        }
    }
    names
}
