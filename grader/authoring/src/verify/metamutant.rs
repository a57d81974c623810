//! Combines many variants of a crate into one program, a *metamutant*. The variants are called
//! *versions* here, and the crate that they are compared with is the *base*. Each function that
//! differs contains all its bodies, and an environment variable selects one body.
//!
//! Compilation is most of a mutant's cost, and a metamutant is compiled only once (Untch, Offutt
//! and Harrold, "Mutation analysis using mutant schemata", ISSTA 1993). A version that differs
//! outside function bodies, or does not compile among the others, is built separately.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::ops::Range;

use super::function_bodies::{Bodies, Body};
use moulinette_submission::load::Sources;

mod assembly;

use assembly::{Assembly, VersionChange};

/// The environment variable that lists the numbers of the variants that a combined program runs.
const VERSION: &str = "MOULINETTE_VERSION";

/// Returns the environment that makes a combined program run the variants with these `numbers`. No
/// two of the variants may change the same function.
pub(super) fn select(numbers: impl IntoIterator<Item = usize>) -> Vec<(OsString, OsString)> {
    let texts: Vec<String> = numbers.into_iter().map(|it| it.to_string()).collect();
    vec![(VERSION.into(), texts.join(",").into())]
}

/// A function body in which one variant of a crate differs from the original crate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Change {
    pub(super) file: String,
    /// The position of the body in the original file.
    pub(super) location: Body,
    /// The source text of the body in the variant.
    pub(super) body: String,
}

/// A crate, `base`, with numbered variants that differ from `base` only in function bodies. They
/// are compiled as one program, which selects variants at run time.
#[derive(Debug)]
pub(super) struct Metamutant<'r> {
    base: &'r Sources,
    /// The function bodies that each variant changes, by the variant's number.
    changes: BTreeMap<usize, Vec<Change>>,
    /// Whether each changed function leaves a stamp when it is called.
    is_traced: bool,
}

/// The lines of the combined sources that belong to the variant with the number `version`. A
/// compiler error in these lines removes that variant from the combined program.
struct Blame {
    version: usize,
    file: String,
    lines: Range<u32>,
}

impl<'r> Metamutant<'r> {
    /// Combines `base` with `versions`, which are numbered variants of that crate. A variant that
    /// differs from `base` outside function bodies is left out.
    pub(super) fn of<'m>(
        base: &'r Sources,
        versions: impl IntoIterator<Item = (usize, &'m Sources)>,
    ) -> Self {
        let mut outlines = BTreeMap::new();
        for (file, text) in &base.files {
            outlines.insert(file.as_str(), Bodies::of(text));
        }

        let mut changes = BTreeMap::new();
        for (number, version) in versions {
            if let Some(changed_bodies) = find_changes(&outlines, version) {
                changes.insert(number, changed_bodies);
            }
        }
        Self {
            base,
            changes,
            is_traced: false,
        }
    }

    /// Combines `base` with the variants that `changes` describes by number. When a changed
    /// function is called, it leaves a [stamp](moulinette_engine::run::trace) with the number of
    /// one of the variants that change it.
    pub(super) fn traced(base: &'r Sources, changes: BTreeMap<usize, Vec<Change>>) -> Self {
        Self {
            base,
            changes,
            is_traced: true,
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

    /// Removes the variants that are to blame for the compiler's `errors`, each of which is a file
    /// and a line of the combined sources. Returns whether any variant was removed.
    pub(super) fn leave_out(&mut self, errors: &[(String, u32)]) -> bool {
        let count_before = self.len();
        let (_, blames) = self.assemble();

        for blame in blames {
            let has_error = errors
                .iter()
                .any(|(file, line)| *file == blame.file && blame.lines.contains(line));
            if has_error {
                self.changes.remove(&blame.version);
            }
        }

        // The code of the base can only break where an `impl Iterator` has got another type.
        if self.len() == count_before {
            let retypes = |change: &Change| change.location.returns_iterator();
            self.changes
                .retain(|_, changes| !changes.iter().any(retypes));
        }
        self.len() < count_before
    }

    /// Returns the sources that combine all variants. The program behaves as the original crate
    /// unless the environment variable selects a known variant.
    pub(super) fn sources(&self) -> Sources {
        let (sources, _) = self.assemble();
        sources
    }

    /// Returns the combined sources, and the lines that belong to each variant.
    fn assemble(&self) -> (Sources, Vec<Blame>) {
        let mut sources = self.base.clone();
        let mut blames = Vec::new();

        for (index, (file, text)) in sources.files.iter_mut().enumerate() {
            let changes = self.changes_in(file);
            if changes.is_empty() {
                continue;
            }

            let module = format!("moulinette_{index}");
            let assembly = Assembly::new(text, &changes, &module, self.is_traced);
            *text = assembly.text;
            for (version, lines) in assembly.arms {
                let file = file.clone();
                blames.push(Blame {
                    version,
                    file,
                    lines,
                });
            }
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

/// Compares `version`, a variant of a crate such as a mutant, with the original crate, `base`.
/// Returns the function bodies that differ, or `None` if any other code differs too.
///
/// `base` maps the path of each original file to its outline: the file's text, and the positions of
/// its function bodies.
fn find_changes(base: &BTreeMap<&str, Bodies<'_>>, version: &Sources) -> Option<Vec<Change>> {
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
        let edited = Bodies::of(text);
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

    const TEXT: &str = "//! é\nconst ONE: u32 = 1;\nconst fn early() -> u32 { 1 }\npub fn twice(x: u32) -> u32 {\n    x * 2\n}\nimpl A {\n    fn all(&self) -> impl Iterator<Item = &u8> { [1].iter() }\n    fn b(&self) { fn inner() {} }\n    fn c() -> Option<impl Clone> { Some(1) }\n}\n";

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
        let all = Metamutant::of(&reference, mutants.iter().enumerate());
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
                "x * 2\n}\nimpl A {\n    fn all(&self) -> impl Iterator<Item = &u8> { [1]",
                "x\n}\nimpl A {\n    fn all(&self) -> impl Iterator<Item = &u8> { [2]",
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
        let mut all = Metamutant::of(&reference, mutants.iter().enumerate());

        let text = all.sources().files.remove("src/lib.rs").unwrap();
        syn::parse_file(&text).unwrap();
        let wrong = text
            .lines()
            .position(|line| line.contains("x * 3"))
            .unwrap()
            + 1;
        let error = |line| ("src/lib.rs".to_owned(), line);

        assert!(!all.leave_out(&[error(1), error(u32::MAX)]));
        assert!(all.leave_out(&[error(u32::try_from(wrong).unwrap())]));
        assert!(!all.has(0) && all.has(1));
    }
}
