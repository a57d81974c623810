//! Searches the files that students get for passages that only the solution has. See
//! `docs/publishing.md`.
//!
//! The instructor wrote the starter's code, the tests and the statement for students, so a passage
//! that occurs in them is public anyway. Every other published file is searched, including the
//! members of `archives`.
//!
//! `passages` cuts a solution into the texts to search for. The solutions of the course's other
//! exercises are searched for too.

use std::collections::BTreeSet;
use std::fmt;
use std::path::Path;

use moulinette_compile::crate_code::CrateCode;
use moulinette_compile::kit::ExerciseKit;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::advise;

mod archives;
mod passages;
mod published;
mod summary;
#[cfg(test)]
mod tests;

use archives::Unsearchable;
use passages::{Kind, Passages, strip_whitespace};
use published::{File, Published};
pub(crate) use published::{ScriptOutputs, read_script_outputs, withhold_script_outputs};
pub use summary::describe_files;

/// The largest number of leaks that one error message lists.
const MAX_NAMED: usize = 5;

/// A published file that may give away the solution.
#[derive(Debug)]
pub(crate) struct Leak {
    /// The file's path in the course, or below `OUT_DIR`.
    pub(crate) location: String,
    /// The name to list under `may_publish` in order to publish the file anyway.
    name: String,
    /// The path of the exercise.toml in which `may_publish` would be set.
    settings: String,
    cause: Cause,
}

/// The reason why a file counts as a leak.
#[derive(Debug)]
enum Cause {
    /// The file contains text from the private file `source`. If the file is an archive, `member`
    /// is the path of the member that has the text.
    Passage {
        member: Option<String>,
        source: String,
    },
    /// The file is a test file that the starter lacks, and defines its own version of the function
    /// with this name, which students write in another test file.
    SecondAnswer(String),
    /// The file is an archive that cannot be searched completely.
    Unsearchable(Unsearchable),
}

/// The published files that may give away a solution, and so prevent writing a handout or a
/// repository.
#[derive(Debug, thiserror::Error)]
pub struct Leaks(Vec<Leak>);

impl Leak {
    /// Returns the fault and its remedy, to be printed after the file's location.
    pub(crate) fn message(&self) -> String {
        let fault = match &self.cause {
            Cause::Passage {
                member: Some(member),
                source,
            } => format!("its member `{member}` has a passage of the private `{source}`"),
            Cause::Passage { source, .. } => format!("it has a passage of the private `{source}`"),
            Cause::SecondAnswer(function) => {
                format!("it defines `{function}`, which students write in another test file")
            }
            Cause::Unsearchable(reason) => {
                format!("it cannot be searched for the solution, because {reason}")
            }
        };
        format!(
            "students would get this, but {fault}; remove it, or allow it with `may_publish = [{:?}]` in `{}`",
            self.name, self.settings
        )
    }
}

impl fmt::Display for Leaks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut lines = Vec::new();
        for leak in self.0.iter().take(MAX_NAMED) {
            lines.push(format!("{}: {}", leak.location, leak.message()));
        }
        if self.0.len() > MAX_NAMED {
            lines.push(format!(
                "`{}` lists all {}",
                advise!("verify"),
                self.0.len()
            ));
        }
        f.write_str(&lines.join("\n"))
    }
}

/// Fails if students would get a file that may give away a solution, in any of the `exercises`.
/// Each exercise comes with its kit, if the files that its build script has generated are to be
/// searched too.
pub(crate) fn require_none<'e>(
    course: &Course,
    exercises: impl Iterator<Item = (&'e Package, Option<&'e ExerciseKit>)>,
) -> Result<(), Leaks> {
    let mut leaks = Vec::new();
    for (package, kit) in exercises {
        let outputs = kit.map(|kit| read_script_outputs(kit, package));
        leaks.extend(find(course, package, outputs.as_ref()));
    }

    if leaks.is_empty() {
        Ok(())
    } else {
        Err(Leaks(leaks))
    }
}

/// Returns the *leaks* of one exercise: the files that students get and that contain text from a
/// solution or another private file, or that cannot be searched. The files that `may_publish` in
/// exercise.toml lists are not searched. The build script's `outputs` are searched if they are given.
pub(crate) fn find(
    course: &Course,
    package: &Package,
    outputs: Option<&ScriptOutputs>,
) -> Vec<Leak> {
    // A handout has no solution, and was searched when it was written.
    if course.handout().is_some() {
        return Vec::new();
    }

    let id = &package.exercise.id;
    let solution = CrateCode::of_solution(course, id, &package.suite);

    let published = Published::collect(course, package, &solution, outputs);

    // Prepare a search for the exercise's own solution. Add a search for each other exercise whose
    // solution resembles these files in a quick comparison.
    let mut searches = vec![Search::new(course, package, &solution, &published)];
    for other in find_similar(course, package, &published) {
        searches.push(Search::for_other(course, &other, &published));
    }

    let mut leaks = Vec::new();
    for file in &published.files_to_search {
        let mut allowed_paths = package.exercise.may_publish.iter();
        if allowed_paths.any(|allowed| Path::new(&file.name).starts_with(allowed)) {
            continue;
        }

        let namesake = package.suite.test_work.namesakes.get(&file.name);
        let passage = searches.iter().find_map(|search| search.examine(file));
        if let Some(cause) = passage.or_else(|| namesake.cloned().map(Cause::SecondAnswer)) {
            leaks.push(Leak {
                location: file.location.clone(),
                name: file.name.clone(),
                settings: format!("exercises/{id}/exercise.toml"),
                cause,
            });
        }
    }
    leaks
}

/// Returns the exercises other than `package` whose solution has a piece of text in common with
/// `published`, the files of `package` that students get.
///
/// The search for leaked solutions must parse each solution, which is slow. This quick comparison
/// selects the solutions that are worth parsing.
fn find_similar(course: &Course, package: &Package, published: &Published<'_>) -> Vec<Package> {
    // Cut the other solutions into short pieces of text.
    let mut pieces = Passages::default();
    for id in course.entries("reference") {
        if id == package.exercise.id.as_str() {
            continue;
        }
        let folder = format!("reference/{id}/");
        for (location, bytes) in course.below(&folder) {
            // Students may write code in a test file that the starter has too.
            let path = &location[folder.len()..];
            let is_in_starter = || course.bytes(&format!("templates/{id}/{path}")).is_some();
            if path.ends_with(".rs") && (path.starts_with("src/") || is_in_starter()) {
                pieces.add_pieces(&id, bytes);
            }
        }
    }

    let mut similar_ids = BTreeSet::new();
    for file in &published.files_to_search {
        // Search the file and, if it is an archive, its members, ignoring white space. Errors are
        // ignored, because the search for the exercise's own solution reports an unreadable
        // archive.
        let _ = archives::walk(&file.bytes, &mut |_, bytes| {
            for index in pieces.find(&strip_whitespace(bytes)) {
                similar_ids.insert(&pieces.get(index).source);
            }
        });
    }

    let mut similar = Vec::new();
    for id in similar_ids {
        // An invalid exercise is left out: without its targets, its code cannot be told from its
        // tests.
        if let Ok(id) = id.parse()
            && let Ok(other) = Package::unlisted(course, &id)
        {
            similar.push(other);
        }
    }
    similar
}

/// Cuts the code of `solution`, which is the reference of `package`, into passages: short texts to
/// search for in the published files. An uncompiled file that the starter has too is left out.
fn cut_solution(package: &Package, solution: &CrateCode, published: &Published<'_>) -> Passages {
    let folder = format!("reference/{}", package.exercise.id);
    let mut passages = Passages::default();
    for (path, code) in &solution.code {
        if !published.is_stray_code(path) {
            passages.add_code(&format!("{folder}/{path}"), code);
        }
    }
    passages
}

/// A search of the published files for passages, which are short texts cut from one solution.
struct Search {
    passages: Passages,
    /// The indices of the passages that students may see anyway, for example in the starter.
    public: BTreeSet<usize>,
}

impl Search {
    /// Prepares the search of the `published` files, which students get, for an exercise's own
    /// `solution` and for its other private files, such as secret tests. The private files are cut
    /// into *passages*, the texts to search for.
    fn new(
        course: &Course,
        package: &Package,
        solution: &CrateCode,
        published: &Published<'_>,
    ) -> Self {
        let mut passages = cut_solution(package, solution, published);
        for (path, bytes) in published::private_files(course, package) {
            // Do not search for a private archive, since a public archive may begin with the same
            // members.
            if !archives::is_archive(bytes) {
                passages.add_file(path, bytes);
            }
        }

        // A passage is no leak if it occurs in a text that was written for students, such as the
        // starter's code.
        let mut public = BTreeSet::new();
        for text in &published.for_students {
            public.extend(passages.find(&strip_whitespace(text)));
        }

        // Data files often have equal contents, so a passage of a private data file
        // is no leak if an ordinary published file has it too. Archives and the outputs of the
        // build script are not ordinary files, and excuse no passage.
        for file in published
            .files_to_search
            .iter()
            .filter(|file| !file.is_generated)
        {
            if !archives::is_archive(&file.bytes) {
                let found = passages.find(&strip_whitespace(&file.bytes)).into_iter();
                public.extend(found.filter(|index| passages.get(*index).kind == Kind::File));
            }
        }
        Self { passages, public }
    }

    /// Prepares the search for the solution of the exercise `other` in the `published` files of the
    /// current exercise.
    ///
    /// A passage is public if the starter, the tests or the statement of either exercise has it,
    /// since a starter may build on the answer to an earlier exercise.
    fn for_other(course: &Course, other: &Package, published: &Published<'_>) -> Self {
        let solution = CrateCode::of_solution(course, &other.exercise.id, &other.suite);
        let of_other = Published::collect(course, other, &solution, None);
        let passages = cut_solution(other, &solution, &of_other);

        let mut public = BTreeSet::new();
        for text in published.for_students.iter().chain(&of_other.for_students) {
            public.extend(passages.find(&strip_whitespace(text)));
        }
        Self { passages, public }
    }

    /// Searches `file` and its members. Returns the reason why students must not get the file, if
    /// there is one.
    fn examine(&self, file: &File<'_>) -> Option<Cause> {
        let mut cause = None;
        let walked = archives::walk(&file.bytes, &mut |member, bytes| {
            if cause.is_none()
                && let Some(source) = self.find_source(bytes, file.is_library_code)
            {
                let member = (!member.is_empty()).then(|| member.to_owned());
                cause = Some(Cause::Passage { member, source });
            }
        });
        cause.or(walked.err().map(Cause::Unsearchable))
    }

    /// Searches `bytes` for a passage of private text that students must not see, and returns the
    /// path of the private file that the passage comes from. `is_library_code` tells whether
    /// `bytes` are the Rust code of a path crate or of the build script's output.
    fn find_source(&self, bytes: &[u8], is_library_code: bool) -> Option<String> {
        let found = self.passages.find(&strip_whitespace(bytes));
        for &index in found.difference(&self.public) {
            let passage = self.passages.get(index);
            // Any two libraries can have a function in common, such as a getter.
            let is_coincidence = is_library_code && passage.kind == Kind::Function;
            if !is_coincidence {
                return Some(passage.source.clone());
            }
        }
        None
    }
}
