//! A course's general crates, the extra crates that students ask for, and the choice between the
//! versions of a crate.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::fmt;

use semver::{Op, Version, VersionReq};

use crate::locale::msg;
use crate::verdict::{Finding, FindingKind};

/// The rule of the finding that records a [`CrateRequest`].
const REQUEST_RULE: &str = "extra-crate";

/// One version of a crate that the course offers to its exercises.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct GeneralCrate {
    /// The dependency's key in the manifest of the general crates, such as `rand-8`.
    pub key: String,
    /// The name of the Cargo package, such as `rand` or `tokio-util`.
    pub package: String,
    /// The offered version.
    pub series: Series,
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

/// A crate that a submission needs and its exercise lacks. Written as `uuid@1+serde+v4`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct CrateRequest {
    /// The name of the Cargo package.
    pub package: String,
    /// A [`Series`] or [`Self::OTHER_SOURCE`]. Empty if any version will do.
    pub version: String,
    /// The features that the submission enables.
    pub features: BTreeSet<String>,
}

impl CrateRequest {
    /// The version of a crate from a path, a repository or another registry than crates.io.
    pub const OTHER_SOURCE: &str = "other-source";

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
            && (is_open || named.version == self.version)
            && named.features.is_subset(&self.features)
    }

    /// Returns whether one of the `offered` crates has the requested version and features.
    pub fn is_served_by(&self, offered: &[GeneralCrate]) -> bool {
        offered.iter().any(|it| {
            let has_version = self.version.is_empty() || self.version == it.series.to_string();
            it.is_version_of(&self.package) && has_version && self.features.is_subset(&it.features)
        })
    }

    /// Returns the finding that records this request, for the `line` of the student's manifest.
    pub fn to_finding(&self, line: u32) -> Finding {
        Finding {
            kind: FindingKind::Files,
            rule: REQUEST_RULE.to_owned(),
            file: "Cargo.toml".to_owned(),
            line,
            column: 0,
            message: msg!("files-extra-crate", name = self.to_string()),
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
        let mut bounds = requirement.comparators.iter();
        let bound = bounds.find(|bound| !matches!(bound.op, Op::Less | Op::LessEq))?;

        let minor = bound.minor.unwrap_or(0);
        let patch = bound.patch.unwrap_or(0);
        Some(Self::of(&Version::new(bound.major, minor, patch)))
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
