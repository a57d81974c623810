//! The ways in which generated exercises differ, and which of them go together.

use std::fmt;

use clap::ValueEnum;

/// The number of dimensions in a [`Choice`].
pub const DIMENSIONS: usize = 10;

/// The index of a value in each dimension.
pub type Choice = [usize; DIMENSIONS];

/// Declares a dimension. Its first value is the plainest.
macro_rules! dimension {
    ($(#[$doc:meta])* $name:ident $values:tt) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
        pub enum $name $values
    };
}

dimension! {
    /// The arrangement of the instructor's crates.
    Layout {
        Plain,
        /// Each crate inherits its edition from a workspace.
        Workspace,
        PathCrate,
        /// The tests are a crate that depends on the solution.
        TestCrate,
        NoStarter,
    }
}

dimension! {
    /// The kind of the exercise's tests.
    Kind {
        Integration,
        SharedModule,
        Unit,
        Doctest,
        ShouldPanic,
        Result,
        Ignored,
        /// Adopted with `--include-ignored`.
        IncludeIgnored,
        Macro,
        Threads,
        Program,
        SolutionFails,
        Secret,
    }
}

dimension! {
    /// The targets of the package.
    Targets {
        Lib,
        Bin,
        LibAndBin,
        /// A library and `src/bin/tool.rs`.
        LibAndSrcBin,
        /// Only `src/bin/tool/main.rs`.
        SrcBin,
    }
}

dimension! {
    /// The names of the crates.
    Names {
        Plain,
        Hyphen,
        /// `[lib] name` differs from the package's.
        LibName,
        /// The solution is `X_ref`.
        Ref,
        /// The solution is `X_solution`.
        Solution,
        /// The crate of tests is `X_test`.
        Test,
    }
}

dimension! {
    /// The course's edition.
    Edition { E2021, E2015, E2018, E2024 }
}

dimension! {
    /// The state of the package's feature.
    Feature {
        None,
        Default,
        Off,
        /// The feature is off, and a test program requires the feature.
        Required,
    }
}

dimension! {
    /// The contents of `.cargo/config.toml`.
    Config { None, Cfg, Env }
}

dimension! {
    /// The use of files other than sources.
    Data {
        None,
        IncludeStr,
        RelativePath,
        ManifestDir,
        Listing,
        /// The starter and the solution each include their own README as documentation.
        Readme,
        SolutionOnly,
        BuildScript,
        /// The solution has an archive of itself, which its build script names.
        Zip,
        TarGz,
        /// Nothing uses the files, one of which is in `tests/`.
        Unused,
    }
}

dimension! {
    /// A harmless change by the student.
    Change {
        None,
        /// The logic of a program moves to `src/lib.rs`.
        Library,
        Modules,
        /// The logic uses an ordinary module named `tests`.
        TestsModule,
        /// The student adds tests, which fail.
        OwnTests,
        OwnProgram,
        OtherEdition,
        /// The upload has only the edited file.
        OnlyOwnFiles,
    }
}

dimension! {
    /// The fault of `double` in the wrong submission.
    Mistake { Value, Panic, Todo, Missing }
}

/// A reason for which adoption must refuse an exercise.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flaw {
    SolvedStarter,
    BrokenSolution,
    NoHarness,
}

impl Flaw {
    pub const ALL: [Self; 3] = [Self::SolvedStarter, Self::BrokenSolution, Self::NoHarness];

    /// Returns words that the refusal must have.
    pub fn reason(self) -> &'static str {
        match self {
            Self::SolvedStarter => "the starter would get full marks",
            Self::BrokenSolution => "cannot be built",
            Self::NoHarness => "harness",
        }
    }
}

/// One exercise, with its two submissions.
#[derive(Debug, Clone, Copy)]
pub struct Combination {
    /// The combination's position in the plan, from 1.
    pub number: usize,
    pub layout: Layout,
    pub kind: Kind,
    pub targets: Targets,
    pub names: Names,
    pub edition: Edition,
    pub feature: Feature,
    pub config: Config,
    pub data: Data,
    pub change: Change,
    pub mistake: Mistake,
    pub flaw: Option<Flaw>,
}

/// Returns the number of values in each dimension.
pub fn sizes() -> [usize; DIMENSIONS] {
    [
        Layout::value_variants().len(),
        Kind::value_variants().len(),
        Targets::value_variants().len(),
        Names::value_variants().len(),
        Edition::value_variants().len(),
        Feature::value_variants().len(),
        Config::value_variants().len(),
        Data::value_variants().len(),
        Change::value_variants().len(),
        Mistake::value_variants().len(),
    ]
}

impl Combination {
    pub fn new(number: usize, choice: &Choice) -> Self {
        Self {
            number,
            layout: Layout::value_variants()[choice[0]],
            kind: Kind::value_variants()[choice[1]],
            targets: Targets::value_variants()[choice[2]],
            names: Names::value_variants()[choice[3]],
            edition: Edition::value_variants()[choice[4]],
            feature: Feature::value_variants()[choice[5]],
            config: Config::value_variants()[choice[6]],
            data: Data::value_variants()[choice[7]],
            change: Change::value_variants()[choice[8]],
            mistake: Mistake::value_variants()[choice[9]],
            flaw: None,
        }
    }

    /// Returns whether the combination's values make sense together, as a course that uses cargo.
    pub fn is_possible(&self) -> bool {
        let has_test_crate = self.layout == Layout::TestCrate;
        let has_renamed_solution = matches!(self.names, Names::Ref | Names::Solution);
        let needs_library =
            has_test_crate || self.kind == Kind::Doctest || self.names == Names::LibName;
        let needs_tests_in_package = self.feature == Feature::Required
            || matches!(
                self.kind,
                Kind::Unit | Kind::Doctest | Kind::Program | Kind::Secret
            );

        let contradictions = [
            needs_library && !self.has_library(),
            self.change == Change::Library && self.has_library(),
            self.kind == Kind::Program && self.targets == Targets::Lib,
            needs_tests_in_package && has_test_crate,
            self.names == Names::Test && !has_test_crate,
            has_renamed_solution && self.layout == Layout::NoStarter,
        ];
        !contradictions.contains(&true)
    }

    pub fn has_library(&self) -> bool {
        !matches!(self.targets, Targets::Bin | Targets::SrcBin)
    }

    /// Returns whether the exercise's integration tests reach the functions by starting the program.
    pub fn starts_program(&self) -> bool {
        self.kind == Kind::Program || !self.has_library()
    }

    /// Returns a text that occurs in the names of this combination's crates, and in no others.
    pub fn tag(&self) -> String {
        format!("n{:04}", self.number)
    }
}

impl fmt::Display for Combination {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: layout {:?}, ", self.number, self.layout)?;
        write!(f, "tests {:?}, targets {:?}, ", self.kind, self.targets)?;
        write!(f, "names {:?}, {:?}, ", self.names, self.edition)?;
        write!(f, "feature {:?}, config {:?}, ", self.feature, self.config)?;
        write!(f, "data {:?}, change {:?}, ", self.data, self.change)?;
        write!(f, "mistake {:?}", self.mistake)?;
        match self.flaw {
            Some(flaw) => write!(f, ", flaw {flaw:?}"),
            None => Ok(()),
        }
    }
}
