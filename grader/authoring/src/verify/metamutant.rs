//! Combines many versions of a crate into one program. Each function that differs contains all its
//! bodies, and an environment variable selects one.
//!
//! Compilation is most of a mutant's cost, and this pays it once (Untch, Offutt and Harrold,
//! "Mutation analysis using mutant schemata", ISSTA 1993). A version that differs outside function
//! bodies, or does not compile among the others, is built separately.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::ops::Range;

use super::outline::{Body, Outline};
use moulinette_model::run_results::CompileError;
use moulinette_submission::load::Sources;

/// The environment variable that selects the version that a batch binary runs.
pub(super) const VERSION: &str = "MOULINETTE_VERSION";

/// A body that differs from the base's.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Change {
    file: String,
    /// The body in the base.
    location: Body,
    /// The body in the version.
    body: String,
}

/// The versions of a base that can be selected at run time.
#[derive(Debug)]
pub(super) struct Metamutant<'r> {
    base: &'r Sources,
    entry: &'r str,
    /// By the version's number.
    changes: BTreeMap<usize, Vec<Change>>,
}

/// The location of a body in the combined sources: version number, file and lines.
type Lines = (usize, String, Range<u32>);

impl<'r> Metamutant<'r> {
    /// Batches the versions that differ from the base only in function bodies. `entry` is the crate
    /// root.
    pub fn of<'m>(
        base: &'r Sources,
        entry: &'r str,
        versions: impl IntoIterator<Item = (usize, &'m Sources)>,
    ) -> Self {
        let outlines = base
            .files
            .iter()
            .map(|(file, text)| (file.as_str(), Outline::of(text)))
            .collect();
        let changes = versions
            .into_iter()
            .filter_map(|(number, version)| Some((number, changes(&outlines, version)?)));
        Self {
            base,
            entry,
            changes: changes.collect(),
        }
    }

    /// Returns the number of versions.
    pub fn len(&self) -> usize {
        self.changes.len()
    }

    /// Returns whether a version is in the batch.
    pub fn has(&self, number: usize) -> bool {
        self.changes.contains_key(&number)
    }

    /// Removes the versions that `errors` point at. Returns whether any were removed.
    pub fn leave_out(&mut self, errors: &[CompileError]) -> bool {
        let before = self.changes.len();
        let (_, lines) = self.assembled();
        for (number, file, lines) in lines {
            if errors
                .iter()
                .any(|error| error.file == file && lines.contains(&error.line))
            {
                self.changes.remove(&number);
            }
        }
        self.changes.len() < before
    }

    /// Returns the combined sources. They behave as the base unless a known version is selected.
    pub fn sources(&self) -> Sources {
        self.assembled().0
    }

    fn assembled(&self) -> (Sources, Vec<Lines>) {
        let (mut sources, mut lines) = (self.base.clone(), Vec::new());
        for (file, text) in &mut sources.files {
            let all = self.changes.iter();
            let all = all
                .flat_map(|(number, changes)| changes.iter().map(move |change| (*number, change)));
            let mut changes: Vec<(usize, &Change)> =
                all.filter(|(_, change)| change.file == *file).collect();
            changes.sort_by_key(|(_, change)| change.location.bytes.start);
            let (mut out, mut done) = (String::new(), 0);
            for versions in changes.chunk_by(|(_, one), (_, other)| one.location == other.location)
            {
                let location = &versions[0].1.location;
                out.push_str(&text[done..location.bytes.start]);
                out.push_str("{ match crate::moulinette_version() {\n");
                for (number, change) in versions {
                    let first = line(&out);
                    writeln!(out, "{}", arm(location, &number.to_string(), &change.body))
                        .expect("writing to a String cannot fail");
                    lines.push((*number, file.clone(), first..line(&out)));
                }
                // An error in the base's arm rules out every version that changes this function.
                let first = line(&out);
                writeln!(
                    out,
                    "{} }} }}",
                    arm(location, "_", &text[location.bytes.clone()])
                )
                .expect("writing to a String cannot fail");
                let all = versions
                    .iter()
                    .map(|(number, _)| (*number, file.clone(), first..line(&out)));
                lines.extend(all);
                done = location.bytes.end;
            }
            out.push_str(&text[done..]);
            if file == self.entry {
                out.push_str(&version());
            }
            *text = out;
        }
        (sources, lines)
    }
}

/// A version of a body as an arm of a `match`.
fn arm(location: &Body, version: &str, body: &str) -> String {
    match &location.bounds {
        Some(bounds) => format!("{version} => Box::new({body}) as Box<dyn {bounds}>,"),
        None => format!("{version} => {body}"),
    }
}

/// The number of the line that is being written.
fn line(text: &str) -> u32 {
    u32::try_from(text.matches('\n').count() + 1).unwrap_or(u32::MAX)
}

/// Returns the source of the function that reads the selected version, `usize::MAX` by default.
fn version() -> String {
    format!(
        "\npub(crate) fn moulinette_version() -> usize {{\n    \
             static VERSION: std::sync::LazyLock<usize> = std::sync::LazyLock::new(|| {{\n        \
                 std::env::var({VERSION:?}).ok().and_then(|number| number.parse().ok()).unwrap_or(usize::MAX)\n    \
             }});\n    \
             *VERSION\n}}\n"
    )
}

/// Returns the bodies that `version` changes, or `None` if it changes anything else.
fn changes(outlines: &BTreeMap<&str, Outline<'_>>, version: &Sources) -> Option<Vec<Change>> {
    if !outlines.keys().copied().eq(version.files.keys()) {
        return None;
    }
    let mut changes = Vec::new();
    for (file, text) in &version.files {
        let original = &outlines[file.as_str()];
        if original.text == text {
            continue;
        }
        let other = Outline::of(text);
        if original.outside() != other.outside() {
            return None;
        }
        for (location, changed) in original.bodies.iter().zip(&other.bodies) {
            let body = &text[changed.bytes.clone()];
            if original.text[location.bytes.clone()] != *body {
                changes.push(Change {
                    file: file.clone(),
                    location: location.clone(),
                    body: body.to_owned(),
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
