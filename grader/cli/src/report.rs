//! Report options shared with `grade`, and the `report` command.

use std::path::{Path, PathBuf};
use std::{env, io};

use clap::{Args, ValueEnum};

use super::destination::{Destination, Readers};
use super::gate::Baseline;
use super::{CliError, Common, Exit, output};
use moulinette_cohort::class::version;
use moulinette_host::input;
use moulinette_model::advise;
use moulinette_model::locale::tr;
use moulinette_model::points::Points;
use moulinette_report::classroom50::Submission;
use moulinette_report::{Format, Options, render};
use moulinette_score::scorecard::{Audience, Scorecard};

/// Options that select the reports to write.
#[derive(Debug, Args)]
pub struct OutputArgs {
    /// Format of the report on standard output [default: terminal]
    #[arg(long, short, value_name = "FORMAT", overrides_with = "format")]
    format: Option<Format>,
    /// Also write the scorecard to a file, as JSON
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Also write a report to a file, as in `junit=report.xml`; can be repeated
    #[arg(long = "report", value_name = "FORMAT=FILE", value_parser = parse_report)]
    reports: Vec<(Format, PathBuf)>,
    /// Reader of the reports; only instructors see the points of hidden checks, and why a secret
    /// check fails
    #[arg(long, value_name = "WHO", default_value = "student")]
    audience: AudienceArg,
    /// Points that full marks are worth in the `gradescope` and `classroom50` formats [default: the
    /// course's scale]
    #[arg(long, value_name = "POINTS", value_parser = parse_max_score)]
    max_score: Option<Points>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum AudienceArg {
    Student,
    Instructor,
}

impl From<AudienceArg> for Audience {
    fn from(argument: AudienceArg) -> Self {
        match argument {
            AudienceArg::Student => Self::Student,
            AudienceArg::Instructor => Self::Instructor,
        }
    }
}

/// The arguments of `moulinette report`.
#[derive(Debug, Args)]
pub struct ReportArgs {
    /// A scorecard written by `grade --output` [default: the last grading]
    scorecard: Option<PathBuf>,
    #[command(flatten)]
    output: OutputArgs,
}

fn parse_report(text: &str) -> Result<(Format, PathBuf), String> {
    let Some((name, file)) = text.split_once('=').filter(|(_, file)| !file.is_empty()) else {
        return Err(tr!("value-report"));
    };

    match Format::from_str(name, false) {
        Ok(format) => Ok((format, file.into())),
        Err(_) => Err(tr!("value-format", name = name, known = format_names())),
    }
}

fn format_names() -> String {
    let values = Format::value_variants()
        .iter()
        .filter_map(Format::to_possible_value);
    let names: Vec<String> = values.map(|value| value.get_name().to_owned()).collect();
    names.join(", ")
}

/// Parses the value of `--max-score`.
pub(super) fn parse_max_score(text: &str) -> Result<Points, String> {
    if let Ok(number) = text.parse()
        && let Ok(points) = Points::new(number)
        && points > Points::ZERO
    {
        return Ok(points);
    }
    Err(tr!("value-points"))
}

/// Fails if `--max-score` has decimals, which Classroom 50 does not accept.
pub(super) fn require_whole(max_score: Option<Points>) -> Result<(), CliError> {
    match max_score.filter(|points| !points.hundredths().is_multiple_of(100)) {
        Some(points) => Err(CliError::Usage(format!(
            "Classroom 50 takes only whole scores; give `--max-score` a whole number instead of {points}"
        ))),
        None => Ok(()),
    }
}

/// Reads the variables that Classroom 50 sets for an autograder, and warns of missing ones.
fn classroom50_submission(common: &Common) -> Submission {
    let mut missing = Vec::new();
    let submission = Submission::new(|name| {
        let value = env::var(name).ok().filter(|value| !value.is_empty());
        if value.is_none() {
            missing.push(name);
        }
        value
    });
    if !missing.is_empty() {
        let names = missing.join(", ");
        let message = format!(
            "the result has placeholders for {names}, which Classroom 50 sets for an autograder"
        );
        output::warn(&message, common);
    }
    submission
}

impl OutputArgs {
    /// Returns whether `--format` and `--report` ask for nothing but the terminal summary.
    pub(super) fn is_terminal_only(&self) -> bool {
        matches!(self.format, None | Some(Format::Terminal)) && self.reports.is_empty()
    }

    /// Returns whether `--output` or `--format` is given.
    pub(super) fn is_chosen(&self) -> bool {
        self.output.is_some() || self.format.is_some()
    }

    /// Returns the files that the options name for the scorecard.
    pub(super) fn card_files(&self) -> impl Iterator<Item = &PathBuf> {
        let as_json = self
            .reports
            .iter()
            .filter(|(format, _)| *format == Format::Json);
        self.output.iter().chain(as_json.map(|(_, path)| path))
    }

    /// Removes the data that the selected audience may not see.
    pub(super) fn redact(&self, card: Scorecard) -> Scorecard {
        card.for_audience(self.audience())
    }

    pub(super) fn audience(&self) -> Audience {
        self.audience.into()
    }

    /// Returns the reports that the options ask for, to be written later. Checks now that all their
    /// files can be written, so that a mistake is found before grading starts.
    ///
    /// `submission` is the graded folder, if known. Reports use it to give file paths relative to
    /// the repository.
    pub(super) fn open(
        &self,
        submission: Option<&Path>,
        common: &Common,
    ) -> Result<Reports, CliError> {
        let mut reports = Reports {
            format: self.format.unwrap_or(Format::Terminal),
            audience: self.audience(),
            files: Vec::new(),
            options: Options {
                directory: submission.and_then(path_in_repository).unwrap_or_default(),
                max_score: self.max_score,
                ..Options::default()
            },
        };

        if let Some(path) = &self.output {
            reports.add_file(Format::Json, path, "--output")?;
        }
        for (format, path) in &self.reports {
            reports.add_file(*format, path, "--report")?;
        }

        // The platform Classroom 50 accepts only whole points, and describes the submission in
        // environment variables, which its report must repeat.
        if reports.includes(Format::Classroom50) {
            require_whole(self.max_score)?;
            reports.options.submission = classroom50_submission(common);
        }
        Ok(reports)
    }
}

/// The reports that the options ask for. Their files are known to be writable.
pub(super) struct Reports {
    format: Format,
    audience: Audience,
    files: Vec<(Format, Destination)>,
    options: Options,
}

impl Reports {
    /// Adds a report file, which was given with the command-line `option`. Fails if another report
    /// has the same file.
    fn add_file(&mut self, format: Format, path: &Path, option: &str) -> Result<(), CliError> {
        let destination = Destination::open(path, option)?;
        if self.replaces(path) {
            return Err(CliError::Usage(format!(
                "`{}` is given twice; each report needs its own file",
                path.display()
            )));
        }

        self.files.push((format, destination));
        Ok(())
    }

    /// Returns whether a report is written to the file at `path`.
    pub(super) fn replaces(&self, path: &Path) -> bool {
        self.files.iter().any(|(_, file)| file.replaces(path))
    }

    /// Returns whether a report is for a platform, which hands over one student's upload.
    pub(super) fn is_for_platform(&self) -> bool {
        self.includes(Format::Gradescope) || self.includes(Format::Classroom50)
    }

    fn includes(&self, wanted: Format) -> bool {
        self.format == wanted || self.files.iter().any(|(format, _)| *format == wanted)
    }

    /// Removes and returns the output files that would overwrite `baseline`, so that the caller can
    /// decide whether to write them. Fails if such a file is not a JSON scorecard.
    pub(super) fn take_baseline_outputs(
        &mut self,
        baseline: &Baseline,
    ) -> Result<Vec<Destination>, CliError> {
        let mut withheld = Vec::new();
        for (format, file) in self
            .files
            .extract_if(.., |(_, file)| file.holds(baseline.file))
        {
            if format != Format::Json {
                return Err(CliError::Usage(format!(
                    "a report would overwrite the baseline `{}`; give another file",
                    baseline.path.display()
                )));
            }
            withheld.push(file);
        }
        Ok(withheld)
    }

    /// Returns whether the terminal report is printed to the same place as standard error.
    pub(super) fn reach_standard_error(&self) -> bool {
        self.format == Format::Terminal && output::streams_are_merged()
    }

    /// Redacts `card` and writes every report, even if an earlier one fails. Returns the first
    /// error.
    pub(super) fn write(self, card: Scorecard) -> Result<(), CliError> {
        let official = card.clone().for_platform(self.audience).without_secrets();
        let shown = card.for_audience(self.audience);
        let posted = shown.clone().without_secrets();
        let card_for = |format| match format {
            // Gradescope records the real mark, and withholds it by itself.
            Format::Gradescope => &official,
            // Like Gradescope, these platforms show the report to the student, whoever asked for it.
            Format::Classroom50 | Format::Github => &posted,
            _ => &shown,
        };

        let stdout_options = for_stdout(self.options.clone());
        let mut result =
            output::print(&render(card_for(self.format), self.format, &stdout_options));
        for (format, destination) in self.files {
            // A platform reads its report as another user, and shows it to the student.
            let readers = match format {
                Format::Gradescope | Format::Classroom50 | Format::Github => Readers::Anybody,
                _ => Readers::of(&shown),
            };
            let text = render(card_for(format), format, &self.options);
            let saved = destination.save(&text, readers);
            result = result.and(saved);
        }
        result
    }
}

/// Runs the command `report`, which renders a stored scorecard in the requested formats.
pub(super) fn run(args: &ReportArgs, common: &Common) -> Result<Exit, CliError> {
    let mut card = read_scorecard(args.scorecard.as_deref(), common)?;

    // Once the date has passed, the full results are shown.
    if let Some(before_due) = &card.before_due
        && let Some(until) = &before_due.withheld_until
        && let Ok(time) = until.parse::<jiff::Timestamp>()
        && time < jiff::Timestamp::now()
    {
        card.before_due = None;
    }

    if args.output.audience == AudienceArg::Instructor && card.audience == Audience::Student {
        output::warn(
            "this scorecard has no instructor data; grade again with `--audience instructor`",
            common,
        );
    }

    let mut reports = args.output.open(None, common)?;
    if let Some(path) = &args.scorecard {
        if reports.replaces(path) {
            return Err(CliError::Usage(format!(
                "a report would overwrite the scorecard `{}`; give another file",
                path.display()
            )));
        }

        // The report names this file when it advises the command `explain`.
        reports.options.card_file = Some(path.display().to_string());
        reports.options.has_course = super::session::has_course_of(&card, common);
    }
    reports.write(card)?;
    Ok(Exit::Done)
}

/// Reads the scorecard at the `given` path. Without a path, reads the scorecard of the last
/// grading.
pub(super) fn read_scorecard(given: Option<&Path>, common: &Common) -> Result<Scorecard, CliError> {
    let path = match given {
        Some(path) => path.to_owned(),
        None => {
            // Also restore that grading's options, such as `--course`, so that the commands which
            // reports advise repeat these options.
            super::last_card::resume_context(common);
            super::last_card::find(common)?
        }
    };
    let bytes = match input::read(&path, input::SCORECARD_MIB) {
        Ok(bytes) => bytes,
        Err(error) if given.is_none() && error.kind() == io::ErrorKind::NotFound => {
            return Err(CliError::Usage(tr!(
                "usage-nothing-graded",
                command = advise!("grade .")
            )));
        }
        Err(error) => return Err(CliError::usage(error)),
    };

    let invalid = |error: serde_json::Error| {
        CliError::Usage(tr!(
            "usage-no-scorecard",
            path = path.display(),
            reason = error
        ))
    };

    version::refuse_too_old(&path, &bytes, "grade the submission again")
        .map_err(CliError::usage)?;
    serde_json::from_slice(&bytes).map_err(invalid)
}

/// Returns `options` with the colours and the width that suit standard output.
pub(super) fn for_stdout(options: Options) -> Options {
    Options {
        colors: output::colours(),
        width: output::width().unwrap_or(options.width),
        ..options
    }
}

/// Returns `directory` relative to the CI checkout or, outside CI, to the working directory.
fn path_in_repository(directory: &Path) -> Option<String> {
    let absolute = directory.canonicalize().ok()?;
    let root = checkout_root().canonicalize().ok()?;
    let relative = absolute.strip_prefix(root).ok()?;
    Some(relative.to_str()?.to_owned())
}

/// Returns the folder into which GitHub Actions or GitLab CI checked out the repository. Outside
/// CI, returns the working directory.
fn checkout_root() -> PathBuf {
    for variable in ["GITHUB_WORKSPACE", "CI_PROJECT_DIR"] {
        if let Some(root) = env::var_os(variable)
            && !root.is_empty()
        {
            return root.into();
        }
    }
    ".".into()
}
