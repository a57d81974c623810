//! Searches the files that students get for passages that only the solution has. See
//! `docs/publishing.md`.
//!
//! The starter's code, the tests and the statement are public as the instructor wrote them, and so
//! is every passage in them. All other published files are searched, and so are their `archives`.
//! `passages` cuts a solution into the texts to search for. Those of the course's other exercises
//! count too.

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
use passages::{Kind, Passages, normalize};
pub(crate) use published::withhold_script_outputs;
use published::{File, Published};
pub use summary::describe_files;

/// The number of leaks that an error names.
const MAX_NAMED: usize = 5;

/// A published file that may give away the solution.
#[derive(Debug)]
pub(crate) struct Leak {
    /// The file's path in the course, or below `OUT_DIR`.
    pub location: String,
    /// The name under which `may_publish` allows it.
    name: String,
    /// The exercise.toml of its exercise.
    settings: String,
    cause: Cause,
}

#[derive(Debug)]
enum Cause {
    /// The file, or a `member` of that archive, has a passage of the reference's file `source`.
    Passage {
        member: Option<String>,
        source: String,
    },
    Unsearchable(Unsearchable),
}

/// The files that keep a handout or a repository from being written.
#[derive(Debug, thiserror::Error)]
pub struct Leaks(Vec<Leak>);

impl Leak {
    /// Returns the fault and its remedy, as they follow the location.
    pub(crate) fn message(&self) -> String {
        let fault = match &self.cause {
            Cause::Passage {
                member: Some(member),
                source,
            } => format!("its member `{member}` has a passage of the private `{source}`"),
            Cause::Passage { source, .. } => format!("it has a passage of the private `{source}`"),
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

/// Fails if one of the `exercises` has a leak. Generated code is searched if its kit is given.
pub(crate) fn require_none<'e>(
    course: &Course,
    exercises: impl Iterator<Item = (&'e Package, Option<&'e ExerciseKit>)>,
) -> Result<(), Leaks> {
    let mut leaks = Vec::new();
    for (package, kit) in exercises {
        leaks.extend(find(course, package, kit));
    }

    if leaks.is_empty() {
        Ok(())
    } else {
        Err(Leaks(leaks))
    }
}

/// Returns the leaks of one exercise that `may_publish` does not allow, at most one for each file.
pub(crate) fn find(course: &Course, package: &Package, kit: Option<&ExerciseKit>) -> Vec<Leak> {
    // A handout has no solution, and was searched when it was written.
    if course.handout().is_some() {
        return Vec::new();
    }

    let id = &package.exercise.id;
    let solution = CrateCode::read(course, &format!("reference/{id}"), &package.suite);
    let published = Published::collect(course, package, &solution, kit);
    let mut searches = vec![Search::new(course, package, &solution, &published)];
    for other in find_similar(course, package, &published) {
        searches.push(Search::for_other(course, &other, &published));
    }

    let mut leaks = Vec::new();
    for file in &published.searched {
        let mut allowed = package.exercise.may_publish.iter();
        if allowed.any(|place| Path::new(&file.name).starts_with(place)) {
            continue;
        }

        if let Some(cause) = searches.iter().find_map(|search| search.examine(file)) {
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

/// Returns the other exercises whose solution has a piece of text in common with a searched file.
/// Only these are worth parsing.
fn find_similar(course: &Course, package: &Package, published: &Published<'_>) -> Vec<Package> {
    let mut pieces = Passages::default();
    for id in course.entries("reference") {
        for (path, bytes) in course.below(&format!("reference/{id}/src")) {
            if id != package.exercise.id.as_str() && path.ends_with(".rs") {
                pieces.add_pieces(&id, bytes);
            }
        }
    }

    let mut ids = BTreeSet::new();
    for file in &published.searched {
        // The search for the exercise's own solution reports an archive that cannot be read.
        let _ = archives::walk(&file.bytes, &mut |_, bytes| {
            for index in pieces.find(&normalize(bytes)) {
                ids.insert(&pieces.get(index).source);
            }
        });
    }

    // An invalid exercise has no targets by which to tell its code from its tests.
    ids.into_iter()
        .filter_map(|id| Package::unlisted(course, &id.parse().ok()?).ok())
        .collect()
}

/// Returns the passages of the code of `solution`, which is the reference of `package`.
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

/// The passages of one solution.
struct Search {
    passages: Passages,
    /// The indices of those that are public anyway.
    public: BTreeSet<usize>,
}

impl Search {
    fn new(
        course: &Course,
        package: &Package,
        solution: &CrateCode,
        published: &Published<'_>,
    ) -> Self {
        let mut passages = cut_solution(package, solution, published);
        for (path, bytes) in published::private_files(course, package) {
            // Archives of the solution and of the starter can begin with the same members.
            if !archives::is_archive(bytes) {
                passages.add_file(path, bytes);
            }
        }

        let mut public = BTreeSet::new();
        for text in &published.written {
            public.extend(passages.find(&normalize(text)));
        }
        // Data often repeats other data, so a private file counts only if it has no plain copy.
        for file in published.searched.iter().filter(|file| !file.is_generated) {
            if !archives::is_archive(&file.bytes) {
                let found = passages.find(&normalize(&file.bytes)).into_iter();
                public.extend(found.filter(|index| passages.get(*index).kind == Kind::File));
            }
        }
        Self { passages, public }
    }

    /// Returns the search for the solution of the exercise `other` among the `published` files. A
    /// passage that either exercise shows is public, since a starter may build on an earlier answer.
    fn for_other(course: &Course, other: &Package, published: &Published<'_>) -> Self {
        let folder = format!("reference/{}", other.exercise.id);
        let solution = CrateCode::read(course, &folder, &other.suite);
        let of_other = Published::collect(course, other, &solution, None);
        let passages = cut_solution(other, &solution, &of_other);

        let mut public = BTreeSet::new();
        for text in published.written.iter().chain(&of_other.written) {
            public.extend(passages.find(&normalize(text)));
        }
        Self { passages, public }
    }

    /// Returns the reason why students must not get `file`, if there is one.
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

    /// Returns the private file of which `bytes` has a passage.
    fn find_source(&self, bytes: &[u8], is_library_code: bool) -> Option<String> {
        for index in &self.passages.find(&normalize(bytes)) - &self.public {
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
