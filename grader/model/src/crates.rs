//! A course's general crates, the extra crates that students ask for, and the choice between the
//! versions of a crate.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::fmt;

use semver::{Op, Version, VersionReq};

use crate::locale::msg;
use crate::message::Message;
use crate::run_results::RunResults;
use crate::verdict::{Finding, FindingKind};

/// The rule of the finding that records a [`CrateRequest`].
const REQUEST_RULE: &str = "extra-crate";

/// The rule of the finding that names an extra crate with which a submission was compiled.
const EXTRA_RULE: &str = "compiled-with-extra-crate";

/// One version of a crate that the course offers to its exercises.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct GeneralCrate {
    /// The dependency's key in the manifest of the general crates, such as `rand-8`.
    pub key: String,
    /// The name of the Cargo package, such as `rand` or `tokio-util`.
    pub package: String,
    /// The offered version.
    pub series: Series,
    /// The least release of an extra crate that replaces an earlier release of the course.
    pub later_release: Option<Version>,
    /// The IDs of the only exercises that get the crate, or `None` for all exercises.
    pub only_for: Option<Vec<String>>,
    /// The features that the course enables.
    pub features: BTreeSet<String>,
    /// Whether a student has chosen the crate, and the instructor has only allowed it. Such an
    /// *extra crate* is built in the sandbox.
    pub is_extra: bool,
}

impl GeneralCrate {
    /// Returns whether cargo takes this crate and `other` for the same crate.
    pub fn has_series_of(&self, other: &Self) -> bool {
        self.is_version_of(&other.package) && self.series == other.series
    }

    /// Returns whether this is a version of `package`. `-` and `_` count as equal.
    pub fn is_version_of(&self, package: &str) -> bool {
        self.package.replace('-', "_") == package.replace('-', "_")
    }
}

/// Returns whether code may know the Cargo package `package` as `name`. Only the package itself
/// can tell, but a library's name rarely differs more than `md5` from `md-5`, or `xml` from `xml-rs`.
pub fn may_be_imported_as(package: &str, name: &str) -> bool {
    let stem = package.trim_start_matches("rust_").trim_end_matches("_rs");
    name == package || name == stem || name == stem.replace('_', "")
}

/// Returns the finding that a submission was compiled with this `version` of an extra crate.
pub fn note_extra_crate(package: &str, version: &Version) -> Finding {
    note_on_manifest(EXTRA_RULE, 0, format!("{package}@{version}").into())
}

/// Removes the notes of [`note_extra_crate`] from `findings`, and returns them as `NAME@VERSION`.
pub fn take_extra_crates(findings: &mut Vec<Finding>) -> Vec<String> {
    let notes = findings.extract_if(.., |it| it.rule == EXTRA_RULE);
    notes.map(|it| it.message.text).collect()
}

/// Returns a finding that costs no points, at this `line` of the manifest.
fn note_on_manifest(rule: &str, line: u32, message: Message) -> Finding {
    Finding {
        kind: FindingKind::Files,
        rule: rule.to_owned(),
        file: "Cargo.toml".to_owned(),
        line,
        column: 0,
        message,
        reached_from: Vec::new(),
    }
}

/// Returns the release that `text` names in full, such as `1.15.0`. `1` and `0.0.3` are series.
fn parse_release(text: &str) -> Option<Version> {
    let release = text.parse().ok()?;
    (Series::of(&release).to_string() != text).then_some(release)
}

/// Returns the release that `requirement` names in full, as `1.15.0` does.
pub fn named_release(requirement: &VersionReq) -> Option<Version> {
    parse_release(requirement.to_string().strip_prefix('^')?)
}

/// Returns the lower bound of `requirement`. `*` and `<2` have no lower bound.
pub fn lower_bound(requirement: &VersionReq) -> Option<Version> {
    let mut bounds = requirement.comparators.iter();
    let bound = bounds.find(|bound| !matches!(bound.op, Op::Less | Op::LessEq))?;

    let minor = bound.minor.unwrap_or(0);
    let patch = bound.patch.unwrap_or(0);
    Some(Version::new(bound.major, minor, patch))
}

/// The kind of a [`CrateRequest`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RequestKind {
    /// A crate, a series or a feature from crates.io.
    Crate,
    /// A later release of a series that the course has. `cargo add` nearly always asks for a later
    /// release, so this kind alone leaves the mark final.
    LaterRelease,
    /// A folder that is not in the upload.
    Folder,
    /// Something that cannot be fetched, such as a crate from a repository.
    OtherSource,
    /// A crate that the exercise excludes, and that only a path crate of the student uses.
    Excluded,
    /// Another edition than the course's, in work with which no test compiles.
    Edition,
    /// The student's own build script, which is never run.
    BuildScript,
    /// A feature that the grader's compiler calls unstable, and that a later release may have.
    LaterRust,
    /// Another operating system or processor, for which the student has written code.
    OtherPlatform,
}

/// A crate that a submission needs and its exercise lacks. Written as `uuid@1+serde+v4`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct CrateRequest {
    /// The name of the Cargo package.
    pub package: String,
    /// A [`Series`], a later release, or a constant such as [`Self::FOLDER`]. Empty if any version
    /// will do.
    pub version: String,
    /// The features that the submission enables.
    pub features: BTreeSet<String>,
}

impl CrateRequest {
    /// The version of a request of the kind [`RequestKind::Folder`].
    pub const FOLDER: &str = "folder";
    /// The version of a request of the kind [`RequestKind::OtherSource`].
    pub const OTHER_SOURCE: &str = "other-source";
    /// The version of a request of the kind [`RequestKind::Excluded`].
    pub const EXCLUDED: &str = "excluded";
    /// The version of a request of the kind [`RequestKind::Edition`].
    pub const EDITION: &str = "edition";
    /// The version of a request of the kind [`RequestKind::BuildScript`].
    pub const SCRIPT: &str = "script";
    /// The version of a request of the kind [`RequestKind::LaterRust`].
    pub const UNSTABLE: &str = "unstable";
    /// The version of a request of the kind [`RequestKind::OtherPlatform`].
    pub const OTHER_PLATFORM: &str = "other";

    /// Creates a request without features.
    pub fn new(package: &str, version: &str) -> Self {
        Self {
            package: package.to_owned(),
            version: version.to_owned(),
            features: BTreeSet::new(),
        }
    }

    /// Returns the kind of this request.
    pub fn kind(&self) -> RequestKind {
        match self.version.as_str() {
            Self::FOLDER => RequestKind::Folder,
            Self::OTHER_SOURCE => RequestKind::OtherSource,
            Self::EXCLUDED => RequestKind::Excluded,
            Self::EDITION => RequestKind::Edition,
            Self::SCRIPT => RequestKind::BuildScript,
            Self::UNSTABLE => RequestKind::LaterRust,
            Self::OTHER_PLATFORM => RequestKind::OtherPlatform,
            _ if self.later_release().is_some() => RequestKind::LaterRelease,
            _ => RequestKind::Crate,
        }
    }

    /// Returns whether the instructor can allow the crate.
    pub fn is_from_registry(&self) -> bool {
        matches!(self.kind(), RequestKind::Crate | RequestKind::LaterRelease)
    }

    /// Returns the release that a request of the kind [`RequestKind::LaterRelease`] asks for.
    pub fn later_release(&self) -> Option<Version> {
        parse_release(&self.version)
    }

    /// Returns the version, with a later release shortened to its series.
    pub fn series(&self) -> String {
        match self.later_release() {
            Some(release) => Series::of(&release).to_string(),
            None => self.version.clone(),
        }
    }

    /// Returns the value of `--allow-crate` for this request. The instructor must choose a version
    /// that the student has left open.
    pub fn name_to_allow(&self) -> String {
        if self.version.is_empty() {
            return format!("{}@VERSION", self.package);
        }
        self.to_string()
    }

    /// Reads a request from the form in which it is displayed.
    pub fn parse(text: &str) -> Self {
        let mut parts = text.split('+');
        let name = parts.next().unwrap_or_default();
        let (package, version) = name.split_once('@').unwrap_or((name, ""));
        Self {
            package: package.to_owned(),
            version: version.to_owned(),
            features: parts.map(str::to_owned).collect(),
        }
    }

    /// Returns whether the student's names are safe to print in a command and to give to cargo.
    pub fn has_plain_names(&self) -> bool {
        const MAX_NAME_BYTES: usize = 64;
        const MAX_FEATURES: usize = 64;

        let is_plain = |name: &String| {
            let is_allowed = |it: char| it.is_ascii_alphanumeric() || "-_.".contains(it);
            (1..=MAX_NAME_BYTES).contains(&name.len())
                && !name.starts_with('-')
                && name.chars().all(is_allowed)
        };
        is_plain(&self.package)
            && self.features.len() <= MAX_FEATURES
            && self.features.iter().all(is_plain)
    }

    /// Returns whether the instructor's `name`, which may leave out the version and the features,
    /// stands for this request.
    pub fn is_named_by(&self, name: &str) -> bool {
        let named = Self::parse(name);
        let is_open = named.version.is_empty() || self.version.is_empty();
        named.package == self.package
            && (is_open || named.version == self.version || named.version == self.series())
            && named.features.is_subset(&self.features)
    }

    /// Returns whether one of the `offered` crates has the requested version and features.
    pub fn is_served_by(&self, offered: &[GeneralCrate]) -> bool {
        offered.iter().any(|it| {
            let has_series = self.version.is_empty() || self.series() == it.series.to_string();
            let has_version = has_series && self.later_release() <= it.later_release;
            it.is_version_of(&self.package) && has_version && self.features.is_subset(&it.features)
        })
    }

    /// Returns the finding that records this request, for the `line` of the student's manifest.
    pub fn to_finding(&self, line: u32) -> Finding {
        let id = match self.kind() {
            RequestKind::Crate | RequestKind::LaterRelease => "files-extra-crate",
            RequestKind::Folder => "files-missing-folder",
            RequestKind::OtherSource => "files-other-source",
            RequestKind::Excluded => "files-excluded-crate",
            RequestKind::Edition => "files-other-edition",
            RequestKind::BuildScript => "files-build-script",
            RequestKind::LaterRust => "files-later-rust",
            RequestKind::OtherPlatform => "files-other-platform",
        };
        let message = msg!(id, name = self.to_string(), package = self.package.as_str());
        note_on_manifest(REQUEST_RULE, line, message)
    }

    /// Returns the requests that `results` record.
    pub fn list_in(results: &RunResults) -> Vec<Self> {
        match results {
            RunResults::BuildFailed { findings, .. } | RunResults::Graded { findings, .. } => {
                findings.iter().filter_map(Self::from_finding).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Returns the request that `finding` records, if any.
    pub fn from_finding(finding: &Finding) -> Option<Self> {
        let name = finding.message.args.get("name")?;
        (finding.rule == REQUEST_RULE).then(|| Self::parse(&name.text))
    }
}

impl fmt::Display for CrateRequest {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.package)?;
        if !self.version.is_empty() {
            write!(formatter, "@{}", self.version)?;
        }
        self.features
            .iter()
            .try_for_each(|feature| write!(formatter, "+{feature}"))
    }
}

/// The versions that are semver-compatible with each other, such as all of `1` or all of `0.8`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Series([u64; 3]);

impl Series {
    /// Returns the series that `version` belongs to.
    pub fn of(version: &Version) -> Self {
        match (version.major, version.minor) {
            (0, 0) => Self([0, 0, version.patch]),
            (0, minor) => Self([0, minor, 0]),
            (major, _) => Self([major, 0, 0]),
        }
    }

    /// Returns the series of the lower bound of `requirement`. `*` and `<2` have no lower bound.
    pub fn lowest(requirement: &VersionReq) -> Option<Self> {
        lower_bound(requirement).as_ref().map(Self::of)
    }

    /// Returns whether `requirement` accepts some version of this series.
    pub fn is_compatible(self, requirement: &VersionReq) -> bool {
        let [major, minor, patch] = self.0;
        let first = Version::new(major, minor, patch);
        requirement.matches(&first) || Self::lowest(requirement) == Some(self)
    }

    /// Returns a value that is greatest for the series that serves `requirement` best: the newest
    /// compatible series, or else the nearest older series, or else the oldest.
    pub fn rank(self, requirement: &VersionReq) -> impl Ord + use<> {
        let compatible = self.is_compatible(requirement).then_some(self);
        let older = (Some(self) < Self::lowest(requirement)).then_some(self);
        (compatible, older, Reverse(self))
    }
}

impl fmt::Display for Series {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            [0, 0, patch] => write!(formatter, "0.0.{patch}"),
            [0, minor, _] => write!(formatter, "0.{minor}"),
            [major, ..] => write!(formatter, "{major}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_may_leave_out_the_version_and_the_features() {
        let request = CrateRequest::parse("uuid@1+serde+v4");
        for name in ["uuid", "uuid@1", "uuid@1+v4", &request.to_string()] {
            assert!(request.is_named_by(name), "{name}");
        }
        for name in ["uuid7", "uuid@0.8", "uuid@1+v7"] {
            assert!(!request.is_named_by(name), "{name}");
        }
    }

    #[test]
    fn only_a_release_within_a_series_is_a_later_release() {
        for (name, kind) in [
            ("a@1.15.0", RequestKind::LaterRelease),
            ("a@0.8.9+b", RequestKind::LaterRelease),
            ("a@0.0.3", RequestKind::Crate),
            ("a@0.8", RequestKind::Crate),
            ("a", RequestKind::Crate),
        ] {
            assert_eq!(CrateRequest::parse(name).kind(), kind, "{name}");
        }
    }

    #[test]
    fn a_name_that_a_shell_would_interpret_is_not_plain() {
        assert!(CrateRequest::parse("md-5@0.10+std").has_plain_names());
        for name in ["a b", "--help", "a@1+$HOME", ""] {
            assert!(!CrateRequest::parse(name).has_plain_names(), "{name}");
        }
    }

    #[test]
    fn a_requirement_gets_the_newest_compatible_series_or_the_nearest() {
        let offered = ["0.8.8", "0.10.4", "1.54.1"].map(|it| Series::of(&it.parse().unwrap()));

        for (text, expected, is_compatible) in [
            ("0.8", "0.8", true),
            ("=0.8.5", "0.8", true),
            ("0.10.5", "0.10", true),
            ("1.60.2", "1", true),
            ("~1.2", "1", true),
            ("*", "1", true),
            ("0", "0.10", true),
            ("<0.10, >=0.8.3", "0.8", true),
            ("0.7", "0.8", false),
            ("0.9", "0.8", false),
            ("0.11.0-alpha.1", "0.10", false),
            ("2", "1", false),
        ] {
            let wanted = text.parse().unwrap();
            let best = offered.iter().max_by_key(|it| it.rank(&wanted)).unwrap();

            assert_eq!(best.to_string(), expected, "{text}");
            assert_eq!(best.is_compatible(&wanted), is_compatible, "{text}");
        }
    }
}
