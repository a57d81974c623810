//! Report options shared with `grade`, and the `report` and `explain` commands.

use std::path::{Path, PathBuf};
use std::{env, io};

use clap::{Args, ValueEnum};

use super::gate::Baseline;
use super::output::{self, Destination};
use super::{CliError, Common, Exit};
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::scorecard::{Audience, Scorecard};
use moulinette_report::classroom50::Submission;
use moulinette_report::{self as report, Format, Options};

/// Options that select the reports to write.
#[derive(Debug, Args)]
pub struct OutputArgs {
    /// Format of the report on standard output
    #[arg(long, short, value_name = "FORMAT", default_value = "terminal")]
    format: Format,
    /// Also write the scorecard to a file, as JSON
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Also write a report to a file, as in `junit=report.xml`; can be repeated
    #[arg(long = "report", value_name = "FORMAT=FILE", value_parser = parse_report)]
    reports: Vec<(Format, PathBuf)>,
    /// Reader of the reports; students do not see the points of hidden checks
    #[arg(long, value_name = "WHO", default_value = "student")]
    audience: AudienceArg,
    /// Points that full marks are worth in the `gradescope` and `classroom50` formats [default: the course's scale]
    #[arg(long, value_name = "POINTS", value_parser = parse_max_score)]
    max_score: Option<Points>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum AudienceArg {
    Student,
    Instructor,
}

/// The arguments of `moulinette report`.
#[derive(Debug, Args)]
pub struct ReportArgs {
    /// A scorecard written by `grade --output` [default: the last grading]
    scorecard: Option<PathBuf>,
    #[command(flatten)]
    output: OutputArgs,
    /// The folder that was graded, for file paths in the `github` and `junit` formats
    #[arg(long, value_name = "DIR")]
    submission: Option<PathBuf>,
    /// Replace the seed by 0, so that a student can be given the scorecard for `replay`
    #[arg(long)]
    hide_seed: bool,
}

/// The arguments of `moulinette explain`.
#[derive(Debug, Args)]
pub struct ExplainArgs {
    /// An exercise, a check or both, as in `ex00 spec/test_merge` [default: everything]
    #[arg(value_name = "EXERCISE|CHECK")]
    subjects: Vec<String>,
    /// Another way to name the exercise
    #[arg(long, short, value_name = "ID")]
    exercise: Option<ExerciseId>,
    /// A scorecard written by `grade --output` [default: the last grading]
    #[arg(long, value_name = "FILE")]
    scorecard: Option<PathBuf>,
}

fn parse_report(text: &str) -> Result<(Format, PathBuf), String> {
    let parts = text.split_once('=').filter(|(_, file)| !file.is_empty());
    let (format, file) = parts.ok_or("expected a format and a file, as in `junit=report.xml`")?;
    let format = Format::from_str(format, false).map_err(|_| {
        let values = Format::value_variants()
            .iter()
            .filter_map(Format::to_possible_value);
        let names: Vec<String> = values.map(|value| value.get_name().to_owned()).collect();
        format!(
            "unknown format `{format}`; expected one of {}",
            names.join(", ")
        )
    })?;
    Ok((format, file.into()))
}

pub(super) fn parse_max_score(text: &str) -> Result<Points, &'static str> {
    let points = text
        .parse()
        .ok()
        .and_then(|number| Points::new(number).ok());
    points
        .filter(|points| *points > Points::ZERO)
        .ok_or("expected a positive number with at most two decimals")
}

/// Fails unless `--max-score` suits Classroom 50.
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
        missing.extend(value.is_none().then_some(name));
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
        self.format == Format::Terminal && self.reports.is_empty()
    }

    /// Removes the data that the selected audience may not see.
    pub(super) fn redact(&self, card: Scorecard) -> Scorecard {
        card.for_audience(self.audience())
    }

    fn audience(&self) -> Audience {
        match self.audience {
            AudienceArg::Student => Audience::Student,
            AudienceArg::Instructor => Audience::Instructor,
        }
    }

    /// Checks that all files can be written, so that a mistake is found before grading starts.
    pub(super) fn open(
        &self,
        submission: Option<&Path>,
        common: &Common,
    ) -> Result<Reports, CliError> {
        let scorecard = self
            .output
            .iter()
            .map(|path| (Format::Json, path, "--output"));
        let reports = self
            .reports
            .iter()
            .map(|(format, path)| (*format, path, "--report"));
        let mut files: Vec<(Format, Destination)> = Vec::new();
        for (format, path, option) in scorecard.chain(reports) {
            let destination = Destination::open(path, option)?;
            if files.iter().any(|(_, other)| other.replaces(path)) {
                return Err(CliError::Usage(format!(
                    "`{}` is given twice; each report needs its own file",
                    path.display()
                )));
            }
            files.push((format, destination));
        }
        let mut options = Options {
            directory: submission.and_then(path_in_repository).unwrap_or_default(),
            max_score: self.max_score,
            ..Options::default()
        };
        if self.format == Format::Classroom50
            || files
                .iter()
                .any(|(format, _)| *format == Format::Classroom50)
        {
            require_whole(self.max_score)?;
            options.submission = classroom50_submission(common);
        }
        Ok(Reports {
            format: self.format,
            audience: self.audience(),
            files,
            options,
        })
    }
}

/// The checked destinations of all requested reports.
pub(super) struct Reports {
    format: Format,
    audience: Audience,
    files: Vec<(Format, Destination)>,
    options: Options,
}

impl Reports {
    /// Takes out the destinations that would replace `baseline`, for the caller to write or drop.
    pub(super) fn withhold(&mut self, baseline: &Baseline) -> Result<Vec<Destination>, CliError> {
        let same = self
            .files
            .extract_if(.., |(_, file)| file.holds(baseline.file));
        same.map(|(format, file)| match format {
            Format::Json => Ok(file),
            _ => Err(CliError::Usage(format!(
                "a report would overwrite the baseline `{}`; give another file",
                baseline.path.display()
            ))),
        })
        .collect()
    }

    /// Returns whether standard error would show the terminal report too.
    pub(super) fn reach_standard_error(&self) -> bool {
        self.format == Format::Terminal && output::streams_are_merged()
    }

    /// Redacts `card` and writes every report, even if an earlier one fails. Returns the first error.
    pub(super) fn write(self, card: Scorecard, common: &Common) -> Result<(), CliError> {
        let (official, shown) = (
            card.clone().for_platform(self.audience),
            card.for_audience(self.audience),
        );
        // Gradescope records the real mark, and withholds it by itself.
        let render = |format, options: &Options| {
            let card = if format == Format::Gradescope {
                &official
            } else {
                &shown
            };
            report::render(card, format, options)
        };
        let mut result = output::print(&render(
            self.format,
            &for_stdout(self.options.clone(), common),
        ));
        for (format, destination) in self.files {
            result = result.and(destination.save(&render(format, &self.options)));
        }
        result
    }
}

/// Runs `moulinette report`.
pub(super) fn run(args: &ReportArgs, common: &Common) -> Result<Exit, CliError> {
    let mut card = read_scorecard(args.scorecard.as_deref(), common)?;
    if args.hide_seed {
        card.seed = 0;
        card.before_due.iter_mut().for_each(|card| card.seed = 0);
    }
    card.before_due.take_if(|card| {
        let until = card
            .withheld_until
            .as_ref()
            .and_then(|time| time.parse().ok());
        until.is_some_and(|until: jiff::Timestamp| until < jiff::Timestamp::now())
    });
    if args.output.audience == AudienceArg::Instructor && card.audience == Audience::Student {
        output::warn(
            "this scorecard has no instructor data; grade again with `--audience instructor`",
            common,
        );
    }
    let mut reports = args.output.open(args.submission.as_deref(), common)?;
    if let Some(path) = &args.scorecard {
        if reports.files.iter().any(|(_, file)| file.replaces(path)) {
            return Err(CliError::Usage(format!(
                "a report would overwrite the scorecard `{}`; give another file",
                path.display()
            )));
        }
        reports.options.card_file = Some(path.display().to_string());
    }
    reports.write(card, common)?;
    Ok(Exit::Done)
}

/// Runs `moulinette explain`.
pub(super) fn explain(args: &ExplainArgs, common: &Common) -> Result<Exit, CliError> {
    let mut subjects: Vec<&String> = args.subjects.iter().collect();
    let file = args.scorecard.as_deref().or_else(|| {
        let at = subjects
            .iter()
            .position(|subject| subject.ends_with(".json"))?;
        Some(Path::new(subjects.remove(at)))
    });
    let card = read_scorecard(file, common)?;
    let (mut exercise, mut check) = (args.exercise.clone(), None);
    for subject in subjects {
        // Most check names are valid exercise IDs too.
        let is_repeated = match subject.trim_end_matches('/').parse::<ExerciseId>() {
            Ok(id)
                if id.number().is_some()
                    || (exercise.is_none() && card.exercise(&id).is_some()) =>
            {
                exercise.replace(id).is_some()
            }
            _ => subject.ends_with(".json") || check.replace(subject.as_str()).is_some(),
        };
        if is_repeated {
            return Err(CliError::Usage(format!(
                "unexpected argument `{subject}`; give at most one exercise, one check and one scorecard"
            )));
        }
    }
    let options = Options {
        card_file: file.map(|path| path.display().to_string()),
        ..Options::default()
    };
    let text = report::explain(
        &card,
        exercise.as_ref(),
        check,
        &for_stdout(options, common),
    );
    output::print(&text.map_err(|error| CliError::Usage(error.to_string()))?)?;
    Ok(Exit::Done)
}

pub(super) fn read_scorecard(given: Option<&Path>, common: &Common) -> Result<Scorecard, CliError> {
    let path = given.map_or_else(
        || super::last_card::find(common),
        |path| Ok(path.to_owned()),
    )?;
    let bytes = fs_err::read(&path).map_err(|error| {
        CliError::Usage(
            if given.is_none() && error.kind() == io::ErrorKind::NotFound {
                "nothing has been graded yet; run `moulinette grade DIR` first".to_owned()
            } else {
                error.to_string()
            },
        )
    })?;
    serde_json::from_slice(&bytes).map_err(|error| {
        CliError::Usage(format!(
            "`{}` is not a valid scorecard: {error}; write one with `moulinette grade --output FILE`",
            path.display()
        ))
    })
}

pub(super) fn for_stdout(options: Options, common: &Common) -> Options {
    Options {
        colors: output::colours(common),
        width: output::width().unwrap_or(options.width),
        ..options
    }
}

/// Returns `directory` relative to the CI checkout or, outside CI, to the working directory.
fn path_in_repository(directory: &Path) -> Option<String> {
    let mut roots = ["GITHUB_WORKSPACE", "CI_PROJECT_DIR"]
        .into_iter()
        .filter_map(env::var_os);
    let root = PathBuf::from(
        roots
            .find(|root| !root.is_empty())
            .unwrap_or_else(|| ".".into()),
    );
    let directory = directory.canonicalize().ok()?;
    Some(
        directory
            .strip_prefix(root.canonicalize().ok()?)
            .ok()?
            .to_str()?
            .to_owned(),
    )
}
