//! Combines many variants of a crate into one program, a *metamutant*. The variants are called
//! *versions* here, and the crate that they are compared with is the *base*. Each function that
//! differs contains all its bodies, and an environment variable selects one body.
//!
//! Compilation is most of a mutant's cost, and a metamutant is compiled only once (Untch, Offutt
//! and Harrold, "Mutation analysis using mutant schemata", ISSTA 1993). A version that differs
//! outside function bodies, or does not compile among the others, is built separately.

use std::collections::BTreeMap;
use std::ops::Range;

use super::outline::{Body, Outline};
use moulinette_model::run_results::CompileError;
use moulinette_submission::load::Sources;

/// The environment variable that selects, by number, which variant of the crate a combined program
/// runs.
pub(super) const VERSION: &str = "MOULINETTE_VERSION";

/// A function body in which one variant of a crate differs from the original crate.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Change {
    file: String,
    /// The position of the body in the original file.
    location: Body,
    /// The source text of the body in the variant.
    body: String,
}

/// A crate, `base`, with numbered variants that differ from `base` only in function bodies. They
/// are compiled as one program, which selects a variant at run time.
#[derive(Debug)]
pub(super) struct Metamutant<'r> {
    base: &'r Sources,
    entry: &'r str,
    /// The function bodies that each variant changes, by the variant's number.
    changes: BTreeMap<usize, Vec<Change>>,
}

/// The lines of the combined sources that belong to the variant with the number `version`. A
/// compiler error in these lines removes that variant from the combined program.
struct Blame {
    version: usize,
    file: String,
    lines: Range<u32>,
}

/// The number of a variant of the crate, and a [`Change`] that this variant makes.
type VersionChange<'c> = (usize, &'c Change);

impl<'r> Metamutant<'r> {
    /// Combines `base` with `versions`, which are numbered variants of that crate. A variant that
    /// differs from `base` outside function bodies is left out. `entry` is the path of the crate's
    /// root file.
    pub(super) fn of<'m>(
        base: &'r Sources,
        entry: &'r str,
        versions: impl IntoIterator<Item = (usize, &'m Sources)>,
    ) -> Self {
        let mut outlines = BTreeMap::new();
        for (file, text) in &base.files {
            outlines.insert(file.as_str(), Outline::of(text));
        }

        let mut changes = BTreeMap::new();
        for (number, version) in versions {
            if let Some(changed_bodies) = find_changes(&outlines, version) {
                changes.insert(number, changed_bodies);
            }
        }
        Self {
            base,
            entry,
            changes,
        }
    }

    /// Returns the number of variants that are combined.
    pub(super) fn len(&self) -> usize {
        self.changes.len()
    }

    /// Returns whether the variant with this `number` is among the combined variants.
    pub(super) fn has(&self, number: usize) -> bool {
        self.changes.contains_key(&number)
    }

    /// Removes each variant in whose code the compiler reports one of the `errors`. Returns whether
    /// any variant was removed.
    pub(crate) fn leave_out(&mut self, errors: &[CompileError]) -> bool {
        let count_before = self.len();
        let (_, blames) = self.assemble();

        for blame in blames {
            let has_error = errors
                .iter()
                .any(|error| error.file == blame.file && blame.lines.contains(&error.line));
            if has_error {
                self.changes.remove(&blame.version);
            }
        }
        self.len() < count_before
    }

    /// Returns the sources that combine all variants. The program behaves as the original crate
    /// unless the environment variable selects a known variant.
    pub(super) fn sources(&self) -> Sources {
        let (sources, _) = self.assemble();
        sources
    }

    /// Returns one crate that contains the original code, `self.base`, and all its numbered
    /// variants. An environment variable selects the variant at run time.
    ///
    /// Also returns the "blames": the line ranges that belong to each variant. A compiler error in
    /// those lines is counted against that variant.
    fn assemble(&self) -> (Sources, Vec<Blame>) {
        let mut sources = self.base.clone();
        let mut blames = Vec::new();

        for (file, text) in &mut sources.files {
            // Each change is a variant's number with its replacement for one function body. Group
            // the changes that replace the same body.
            let changes = self.changes_in(file);
            let changes_by_body =
                changes.chunk_by(|(_, one), (_, other)| one.location == other.location);

            // Copy the file, and replace each changed body with a `match` over its alternatives.
            let mut combined = String::new();
            let mut copied_until = 0;
            for alternatives in changes_by_body {
                let (_, first) = alternatives[0];
                let base_body = first.location.bytes.clone();
                combined += &text[copied_until..base_body.start];
                copied_until = base_body.end;
                blames.extend(append_match(&mut combined, &text[base_body], alternatives));
            }
            combined += &text[copied_until..];

            // The crate's root file gets the function that reads the environment variable.
            if file == self.entry {
                combined += &version_function();
            }
            *text = combined;
        }
        (sources, blames)
    }

    /// Returns the function bodies that any variant changes in `file`, in the order of their
    /// positions.
    fn changes_in(&self, file: &str) -> Vec<VersionChange<'_>> {
        let mut in_file = Vec::new();
        for (number, changes) in &self.changes {
            for change in changes {
                if change.file == file {
                    in_file.push((*number, change));
                }
            }
        }
        in_file.sort_by_key(|(_, change)| change.location.bytes.start);
        in_file
    }
}

/// Appends to `out` a function body that selects at run time one of the `alternatives`, or else the
/// original body, `base_body`. Each alternative is the number of a variant ("version") of the
/// crate, with that variant's body for the function. There must be at least one alternative.
///
/// Returns the line ranges of `out` in which a compiler error is counted against each variant.
///
/// ```text
/// { match crate::moulinette_version() {
/// 3 => { BODY OF VERSION 3 }
/// _ => { BODY OF THE BASE } } }
/// ```
fn append_match(
    out: &mut String,
    base_body: &str,
    alternatives: &[VersionChange<'_>],
) -> Vec<Blame> {
    // All alternatives replace the same body, so the first gives the file and location for all.
    let (_, first) = alternatives[0];
    let blame = |version, lines| Blame {
        version,
        file: first.file.clone(),
        lines,
    };
    let mut blames = Vec::new();

    *out += "{ match crate::moulinette_version() {\n";
    for (version, change) in alternatives {
        let arm = match_arm(&first.location, &version.to_string(), &change.body);
        let arm_lines = append_lines(out, &arm);
        blames.push(blame(*version, arm_lines));
    }

    // An error in the base's arm rules out every version that changes this function.
    let base_arm = match_arm(&first.location, "_", base_body);
    let base_lines = append_lines(out, &format!("{base_arm} }} }}"));
    for (version, _) in alternatives {
        blames.push(blame(*version, base_lines.clone()));
    }
    blames
}

/// Returns a `match` arm with this `pattern` that runs `body`, one variant of the function body at
/// `location`. The arm boxes its value if the function returns `impl Trait`.
fn match_arm(location: &Body, pattern: &str, body: &str) -> String {
    match &location.bounds {
        Some(bounds) => format!("{pattern} => Box::new({body}) as Box<dyn {bounds}>,"),
        None => format!("{pattern} => {body}"),
    }
}

/// Appends `text` and a newline to `out`. Returns the range of 1-based line numbers that `text`
/// occupies in `out`.
fn append_lines(out: &mut String, text: &str) -> Range<u32> {
    let first_line = current_line(out);
    out.push_str(text);
    out.push('\n');
    first_line..current_line(out)
}

/// Returns the number of the line on which `text` ends.
fn current_line(text: &str) -> u32 {
    u32::try_from(text.matches('\n').count() + 1).unwrap_or(u32::MAX)
}

/// Returns the source of a function that reads the number of the selected variant from the
/// environment. That function returns `usize::MAX` if no variant is selected.
fn version_function() -> String {
    format!(
        "\npub(crate) fn moulinette_version() -> usize {{\n    \
             static VERSION: std::sync::LazyLock<usize> = std::sync::LazyLock::new(|| {{\n        \
                 std::env::var({VERSION:?}).ok().and_then(|number| number.parse().ok()).unwrap_or(usize::MAX)\n    \
             }});\n    \
             *VERSION\n}}\n"
    )
}

/// Compares `version`, a variant of a crate such as a mutant, with the original crate, `base`.
/// Returns the function bodies that differ, or `None` if any other code differs too.
///
/// `base` maps the path of each original file to its outline: the file's text, and the positions of
/// its function bodies.
fn find_changes(base: &BTreeMap<&str, Outline<'_>>, version: &Sources) -> Option<Vec<Change>> {
    let has_same_files = base.keys().copied().eq(version.files.keys());
    if !has_same_files {
        return None;
    }

    let mut changes = Vec::new();
    for (file, text) in &version.files {
        let original = &base[file.as_str()];
        if original.text == text {
            continue;
        }
        let edited = Outline::of(text);
        // Compare the tokens outside the function bodies.
        if original.outside() != edited.outside() {
            return None;
        }

        // Equal outlines have the same functions in the same order.
        for (original_body, edited_body) in original.bodies.iter().zip(&edited.bodies) {
            let old_text = &original.text[original_body.bytes.clone()];
            let new_text = &text[edited_body.bytes.clone()];
            if old_text != new_text {
                changes.push(Change {
                    file: file.clone(),
                    location: original_body.clone(),
                    body: new_text.to_owned(),
                });
            }
        }
    }
    Some(changes)
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "//! é\nconst ONE: u32 = 1;\nconst fn early() -> u32 { 1 }\npub fn twice(x: u32) -> u32 {\n    x * 2\n}\nimpl A {\n    fn all(&self) -> impl Iterator { [1].iter() }\n    fn b(&self) { fn inner() {} }\n    fn c() -> Option<impl Clone> { Some(1) }\n}\n";

    fn sources(text: &str) -> Sources {
        Sources {
            files: [("src/lib.rs".to_owned(), text.to_owned())].into(),
            ..Sources::default()
        }
    }

    fn members(mutations: &[(&str, &str)]) -> Vec<usize> {
        let reference = sources(TEXT);
        let mutants: Vec<Sources> = mutations
            .iter()
            .map(|(find, replace)| {
                assert!(TEXT.contains(find));
                sources(&TEXT.replacen(find, replace, 1))
            })
            .collect();
        let all = Metamutant::of(&reference, "src/lib.rs", mutants.iter().enumerate());
        (0..mutants.len())
            .filter(|number| all.has(*number))
            .collect()
    }

    #[test]
    fn changes_in_bodies_are_combined() {
        let mutations = [
            ("x * 2", "x"),
            ("x * 2", "let y = x;\n    y"),
            ("fn inner() {}", "fn inner() { self::other() }"),
            ("[1]", "[2]"),
            ("//! é", "// e"),
            (
                "x * 2\n}\nimpl A {\n    fn all(&self) -> impl Iterator { [1]",
                "x\n}\nimpl A {\n    fn all(&self) -> impl Iterator { [2]",
            ),
        ];
        assert_eq!(members(&mutations), [0, 1, 2, 3, 4, 5]);
    }

    #[test]
    fn changes_outside_switchable_bodies_are_excluded() {
        let mutations = [
            ("ONE: u32 = 1", "ONE: u32 = 2"),
            ("{ 1 }", "{ 2 }"),
            ("x: u32)", "y: u32)"),
            ("Some(1)", "Some(2)"),
            ("x * 2\n", "x }\nfn more() {\n"),
        ];
        assert_eq!(members(&mutations), [0usize; 0]);
    }

    #[test]
    fn a_compile_error_excludes_only_its_version() {
        let reference = sources(TEXT);
        let mutants = [
            sources(&TEXT.replace("x * 2", "x * 3")),
            sources(&TEXT.replace("x * 2", "x\n")),
        ];
        let mut all = Metamutant::of(&reference, "src/lib.rs", mutants.iter().enumerate());

        let text = all.sources().files.remove("src/lib.rs").unwrap();
        syn::parse_file(&text).unwrap();
        let wrong = text
            .lines()
            .position(|line| line.contains("x * 3"))
            .unwrap()
            + 1;
        let error = |line| CompileError {
            file: "src/lib.rs".to_owned(),
            line,
            code: String::new(),
            message: String::new(),
            rendered: String::new(),
        };

        assert!(!all.leave_out(&[error(1), error(u32::MAX)]));
        assert!(all.leave_out(&[error(u32::try_from(wrong).unwrap())]));
        assert!(!all.has(0) && all.has(1));
    }
}
