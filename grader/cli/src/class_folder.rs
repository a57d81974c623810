//! Keeps a synced folder in step with its course: one class for each assignment that has `moodle`.

use std::path::{Path, PathBuf};

use crate::{CliError, Common, applied_course, output, selection};
use moulinette_cohort::class::folder;
use moulinette_cohort::{Class, FolderLink};
use moulinette_course::Course;
use moulinette_model::rules::{Assignment, CourseRules};
use moulinette_moodle::{Address, read_address};

/// Returns the confirmed site if `dir` is a synced folder.
pub(super) fn read_site(dir: &Path) -> Result<Option<Address>, CliError> {
    if !dir.is_dir() || folder::is_class(dir) {
        return Ok(None);
    }
    Ok(read_address(dir)?.filter(Address::is_site))
}

/// Returns the class directories in `dir`. There are none if `dir` is a class itself.
pub(super) fn list_classes(dir: &Path) -> Result<Vec<PathBuf>, CliError> {
    folder::list_classes(dir).map_err(CliError::usage)
}

/// Returns the class for a command that works on one class: `dir` itself, or the class of
/// `--assignment` if `dir` is a folder of classes.
pub(super) fn choose_class(dir: &Path, common: &Common) -> Result<PathBuf, CliError> {
    if folder::list_classes(dir).unwrap_or_default().is_empty() {
        return Ok(dir.to_owned());
    }
    match &common.assignment {
        Some(name) => Ok(folder::find_class(dir, name)),
        None => Err(CliError::Usage(format!(
            "`{}` is a folder of classes; choose one with `--assignment`",
            dir.display()
        ))),
    }
}

/// Returns the assignments of `rules` that have an address in Moodle, and no class in `dir` yet.
pub(super) fn list_new<'r>(dir: &Path, rules: &'r CourseRules) -> Vec<&'r Assignment> {
    let mut new = Vec::new();
    for assignment in &rules.assignments {
        let is_new = match Class::open_if_present(&folder::locate_class(dir, &assignment.name)) {
            Ok(Some(class)) => class.state.assignment.as_ref() != Some(&assignment.name),
            Ok(None) => true,
            Err(_) => false,
        };
        if is_new && assignment.moodle.is_some() {
            new.push(assignment);
        }
    }
    new
}

/// Returns the address of `assignment`, which must be on the confirmed `site`. No other assignment
/// of `rules` may have that address.
pub(super) fn parse_address(
    assignment: &Assignment,
    rules: &CourseRules,
    site: &Address,
) -> Result<Address, CliError> {
    let invalid = |problem: String| {
        let name = &assignment.name;
        CliError::Invalid(format!(
            "correct `moodle` of `{name}` in `course.toml`: {problem}"
        ))
    };
    let parse = |it: &Assignment| it.moodle.as_deref().unwrap_or_default().parse::<Address>();

    let address = parse(assignment).map_err(|error| invalid(error.to_string()))?;
    if address.to_site() != *site {
        return Err(invalid(format!(
            "{address} is not on {site}, and only the site that you have confirmed gets the token"
        )));
    }
    for other in &rules.assignments {
        if other.name != assignment.name && parse(other).is_ok_and(|it| it == address) {
            return Err(invalid(format!("`{}` has the same address", other.name)));
        }
    }
    Ok(address)
}

/// A synced folder with the present version of its course.
pub(super) struct SyncedFolder<'a> {
    pub(super) dir: &'a Path,
    pub(super) site: &'a Address,
    pub(super) course: &'a Course,
}

/// Makes the synced folder `dir` remember `target`, for the classes of later assignments.
pub(super) fn remember(
    dir: &Path,
    link: FolderLink,
    target: Option<&Path>,
) -> Result<(), CliError> {
    link.write(dir, target).map_err(CliError::failed)
}

impl SyncedFolder<'_> {
    /// Describes the class for the new `assignment`, and creates the class if `applies` is set.
    pub(super) fn add_class(
        &self,
        assignment: &Assignment,
        applies: bool,
        common: &Common,
    ) -> Result<(), CliError> {
        let name = &assignment.name;
        let mut common = common.clone();
        common.assignment = Some(name.clone());
        let catalog = selection::catalog(self.course, &[], &common)?;
        let address = parse_address(assignment, &catalog.rules, self.site)?;

        let dir = folder::locate_class(self.dir, name);
        let others = list_classes(self.dir)?;
        for other in &others {
            let has_address = read_address(other).is_ok_and(|it| it.as_ref() == Some(&address));
            if has_address || *other == dir {
                return Err(CliError::Usage(format!(
                    "`{}` has this name or this address already; correct `course.toml`, or move that \
                     class out of the folder",
                    other.display()
                )));
            }
        }

        // The language of reports is chosen once for the term.
        let previous = others.last().and_then(|other| Class::open(other).ok());
        common.lang = common.lang.or(previous.map(|class| class.state.language));

        let checks = Vec::from_iter(catalog.packages.values().flat_map(|it| &it.checks));
        let secret = checks.iter().filter(|check| check.is_secret).count();
        if applies {
            applied_course::create_class(&dir, &address, self.course, &catalog, &common)?;
        }
        output::print(&format!(
            "{name}: a new class for {address} (checks: {}, of which secret: {secret})",
            checks.len()
        ))
    }
}

/// The errors of single classes, which must not stop the other classes of a folder.
#[derive(Default)]
pub(super) struct Failures(Vec<(String, CliError)>);

impl Failures {
    /// Keeps the error in `result`, which is about the class `name`.
    pub(super) fn note<T>(&mut self, name: &str, result: Result<T, CliError>) {
        self.0
            .extend(result.err().map(|error| (name.to_owned(), error)));
    }

    /// Fails with all errors, and with the exit status of the first.
    pub(super) fn into_result(self) -> Result<(), CliError> {
        let lines = self
            .0
            .iter()
            .map(|(name, error)| format!("{name}: {}", error.message()));
        let message = Vec::from_iter(lines).join("\nerror: ");
        match self.0.first() {
            None => Ok(()),
            Some((_, CliError::Usage(_))) => Err(CliError::Usage(message)),
            Some((_, CliError::Invalid(_))) => Err(CliError::Invalid(message)),
            Some((_, CliError::Failed(_))) => Err(CliError::Failed(message)),
        }
    }
}
