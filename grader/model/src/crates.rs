//! A course's general crates, and the choice between the versions of a crate.

use std::cmp::Reverse;
use std::fmt;

use semver::{Op, Version, VersionReq};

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
}

impl GeneralCrate {
    /// Returns whether this is a version of `package`. `-` and `_` count as equal.
    pub fn is_version_of(&self, package: &str) -> bool {
        self.package.replace('-', "_") == package.replace('-', "_")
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
