//! Tells random stories of a class twice, once with a slip. After the slip, each student has the
//! mark of the clean story, or none.

use std::collections::BTreeMap;

use moulinette_model::testing::{seeds, select_cases};

use super::Dice;

mod decisions;
mod edits;
mod histories;
mod pages;
pub(super) mod questions;
mod rosters;
pub(crate) mod runs;
mod worksheets;

use runs::{Directory, Run, SOLVED, STARTER};

/// The example students. The first is the one whom a slip of a single student concerns.
const NAMES: [&str; 6] = ["ada", "bob", "cy", "di", "ed", "flo"];

#[derive(Debug, Clone, Copy, PartialEq)]
enum Slip {
    ForgottenAssignment,
    LastWeeksAssignment,
    LastWeeksDownload,
    LastWeeksRoster,
    LastWeeksRosterLater,
    NextWeeksRoster,
    LostUpload,
    LaterArchive,
    ForgottenRoster,
    PointsForMark,
    WorkInCopy,
    MisspeltHeading,
    MisnamedAdjustments,
    UnreadArchive,
    DeepFolder,
    HugeFile,
    MisnamedFile,
    EmptyResubmission,
    PartialResubmission,
    ResubmissionWithOldRoster,
    LatecomerWithoutTime,
    DayWithoutHour,
    LateFlagWithoutTime,
    ReadmeAfterZero,
    TeamsOfTwoGroups,
    RenamedStudent,
}

impl Slip {
    const ALL: [Self; 26] = [
        Self::ForgottenAssignment,
        Self::LastWeeksAssignment,
        Self::LastWeeksDownload,
        Self::LastWeeksRoster,
        Self::LastWeeksRosterLater,
        Self::NextWeeksRoster,
        Self::LostUpload,
        Self::LaterArchive,
        Self::ForgottenRoster,
        Self::PointsForMark,
        Self::WorkInCopy,
        Self::MisspeltHeading,
        Self::MisnamedAdjustments,
        Self::UnreadArchive,
        Self::DeepFolder,
        Self::HugeFile,
        Self::MisnamedFile,
        Self::EmptyResubmission,
        Self::PartialResubmission,
        Self::ResubmissionWithOldRoster,
        Self::LatecomerWithoutTime,
        Self::DayWithoutHour,
        Self::LateFlagWithoutTime,
        Self::ReadmeAfterZero,
        Self::TeamsOfTwoGroups,
        Self::RenamedStudent,
    ];

    /// Returns the number of students, from the first, whose marks the slip may take away.
    fn reach(self) -> usize {
        match self {
            Self::LastWeeksRosterLater | Self::NextWeeksRoster => NAMES.len(),
            Self::TeamsOfTwoGroups => 2,
            _ => 1,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Layout {
    Folders,
    Moodle,
    Canvas,
}

/// One student's work on week 2, which is due on 14 January at 18:00.
#[derive(Debug, Clone)]
struct Work {
    /// The texts of `lib.rs` and `part.rs`.
    files: [&'static str; 2],
    /// The day in January, at whose noon the work was handed in.
    day: usize,
    extension: usize,
}

/// A class that hands in week 2.
#[derive(Debug, Clone)]
struct World {
    layout: Layout,
    works: Vec<Work>,
    /// The number of the download, which makes Canvas's numbers of files grow.
    round: usize,
}

impl World {
    fn draw(dice: &mut Dice) -> Self {
        let mut works = Vec::new();
        for _ in NAMES {
            works.push(Work {
                files: dice.pick(&[[SOLVED, SOLVED], [SOLVED, STARTER], [STARTER, SOLVED]]),
                day: dice.pick(&[11, 13, 14, 15, 17]),
                extension: dice.pick(&[0, 0, 1]),
            });
        }
        // Somebody is on time.
        works[NAMES.len() - 1].day = 12;

        let layout = dice.pick(&[Layout::Folders, Layout::Moodle, Layout::Canvas]);
        Self {
            layout,
            works,
            round: 1,
        }
    }

    /// Returns the path in a download of the `file` that the student with this `index` uploads.
    fn place(&self, index: usize, file: &str) -> String {
        let (name, number) = (NAMES[index], 101 + index);
        match self.layout {
            Layout::Folders => format!("{name}/{file}"),
            Layout::Moodle => format!("{name} Example_{number}_assignsubmission_file/{file}"),
            Layout::Canvas => {
                let flag = if self.works[index].day > 14 {
                    "_LATE"
                } else {
                    ""
                };
                let file = file.rsplit('/').next().unwrap();
                let file_number = 1000 * self.round + 100 * index + file.len();
                format!("example{name}{flag}_{number}_{file_number}_{file}")
            }
        }
    }

    /// Returns the upload of one student.
    fn upload(&self, index: usize) -> BTreeMap<String, String> {
        let [lib, part] = self.works[index].files;
        let mut files = BTreeMap::new();
        for (file, text) in [("beta/src/lib.rs", lib), ("beta/src/part.rs", part)] {
            files.insert(
                self.place(index, file),
                format!("{text}// {}\n", NAMES[index]),
            );
        }
        files
    }

    /// Returns the roster, with all times moved by `shift` days.
    fn roster(&self, shift: isize) -> String {
        let mut text = "id,name,lms_id,submitted_at,extension_days\n".to_owned();
        for (index, (name, work)) in NAMES.iter().zip(&self.works).enumerate() {
            let day = work.day.saturating_add_signed(shift);
            let (number, extension) = (101 + index, work.extension);
            text += &format!("{name},{name} Example,{number},2024-01-{day:02} 12:00,{extension}\n");
        }
        text
    }

    /// Returns the run that grades the students from the index `first` on.
    fn run(&self, first: usize) -> Run {
        Run {
            download: (first..NAMES.len())
                .flat_map(|it| self.upload(it))
                .collect(),
            roster: Some(self.roster(0)),
            assignment: Some("week-2"),
            ..Run::default()
        }
    }

    /// Returns the run that adds a new upload of the first student.
    fn add_upload(&mut self, files: [&'static str; 2], day: usize) -> Run {
        self.round += 1;
        self.works[0].files = files;
        self.works[0].day = day;
        Run {
            download: self.upload(0),
            ..self.run(0)
        }
    }

    /// Returns the first run, in which the first student has uploaded `files` in place of their work.
    fn run_with(&self, files: &[(&str, &str)]) -> Run {
        let mut run = self.run(1);
        for (file, text) in files {
            run.download.insert(self.place(0, file), (*text).to_owned());
        }
        run
    }

    /// Computes the marks, without the class.
    fn marks(&self) -> BTreeMap<String, String> {
        let mut marks = BTreeMap::new();
        for (name, work) in NAMES.iter().zip(&self.works) {
            let solved = work.files.iter().filter(|it| **it == SOLVED).count();
            let days_late = work.day.saturating_sub(14 + work.extension);
            marks.insert(
                (*name).to_owned(),
                format!("{}.00", solved * (50 - 5 * days_late)),
            );
        }
        marks
    }

    /// Returns the runs of a story without and with `slip`. Afterwards, `self` is the truth.
    fn tell(&mut self, slip: Slip, dice: &mut Dice) -> [Vec<Run>; 2] {
        self.set_stage(slip);
        let first = self.run(0);
        let edit = |run: &Run, edit: &dyn Fn(&mut Run)| {
            let mut edited = run.clone();
            edit(&mut edited);
            edited
        };
        let with_roster = |run: &Run, text: String| edit(run, &|it| it.roster = Some(text.clone()));
        let once = |slipped: Run| [vec![first.clone()], vec![slipped]];
        let twice = |clean: Run, slipped: Run| [clean, slipped].map(|it| vec![first.clone(), it]);
        let roster = self.roster(0);
        let own_time = format!("101,2024-01-{} 12:00", self.works[0].day);
        let [lib, part] = self.works[0].files;

        match slip {
            Slip::ForgottenAssignment => once(edit(&first, &|it| it.assignment = None)),
            Slip::LastWeeksAssignment => {
                let mut both_weeks = edit(&first, &|it| it.assignment = Some("week-1"));
                for index in 0..NAMES.len() {
                    let path = self.place(index, "alpha/src/lib.rs");
                    both_weeks.download.insert(path, SOLVED.to_owned());
                }
                once(both_weeks)
            }
            Slip::LastWeeksDownload => {
                let files = first.download.iter();
                let moved = files.map(|(path, text)| (path.replace("beta", "alpha"), text.clone()));
                let download = BTreeMap::from_iter(moved);
                once(edit(&first, &|it| it.download = download.clone()))
            }
            Slip::LastWeeksRoster => once(with_roster(&first, self.roster(-8))),
            Slip::LastWeeksRosterLater => {
                twice(first.clone(), with_roster(&first, self.roster(-8)))
            }
            Slip::NextWeeksRoster => twice(first.clone(), with_roster(&first, self.roster(7))),
            Slip::LostUpload => once(self.run_with(&[])),
            Slip::LaterArchive => once(self.run_with(&[
                ("beta/src/lib.rs", SOLVED),
                ("beta/src/part.rs", STARTER),
                ("final.rar", "Example bytes"),
            ])),
            Slip::ForgottenRoster => once(edit(&first, &|it| {
                let text = it.roster.take().unwrap();
                it.download.insert("list.csv".to_owned(), text);
            })),
            Slip::PointsForMark => {
                self.works[0].files = [SOLVED; 2];
                self.works[0].day = 16 + self.works[0].extension;
                let [clean, slipped] = ["mark", "points"].map(|key| {
                    let text =
                        format!("[[adjustment]]\nstudent = 'ada'\n{key} = 80\nreason = 'Oral'");
                    edit(&first, &|it| {
                        it.file = Some(("adjustments.toml", text.clone()));
                        it.confirms = true;
                    })
                });
                twice(clean, slipped)
            }
            Slip::WorkInCopy => once(self.run_with(&[
                ("beta/src/lib.rs", STARTER),
                ("beta/src/part.rs", STARTER),
                ("beta - Copy/src/lib.rs", lib),
                ("beta - Copy/src/part.rs", part),
            ])),
            Slip::MisspeltHeading => {
                let (right, wrong) = dice.pick(&[
                    ("extension_days", "extension"),
                    ("extension_days", "Extention days"),
                    ("extension_days", "Prolongation (jours)"),
                    ("submitted_at", "submited_at"),
                    ("submitted_at", "Timestamp"),
                ]);
                once(with_roster(&first, roster.replace(right, wrong)))
            }
            Slip::MisnamedAdjustments => {
                let text = "[[adjustment]]\nstudent = 'ada'\nmark = 0\nreason = 'Copied'\n";
                self.works[0].files = [STARTER; 2];
                let name = dice.pick(&[
                    "ajustements.toml",
                    "adjustments.toml.txt",
                    "sanctions.toml",
                    "../adjustments.toml",
                ]);
                let [clean, slipped] = ["adjustments.toml", name]
                    .map(|name| edit(&first, &|it| it.file = Some((name, text.to_owned()))));
                twice(clean, slipped)
            }
            Slip::UnreadArchive => {
                let name = dice.pick(&["work.7z", "work.rar", "beta.tar.xz", "work.zip"]);
                once(self.run_with(&[(name, "Example bytes")]))
            }
            Slip::DeepFolder => {
                let path = format!("{}beta/src/lib.rs", "folder/".repeat(12));
                once(self.run_with(&[(&path, lib)]))
            }
            Slip::HugeFile => {
                let huge = format!("{lib}//{}\n", "-".repeat(1 << 20));
                once(self.run_with(&[("beta/src/lib.rs", &huge), ("beta/src/part.rs", part)]))
            }
            Slip::MisnamedFile => once(self.run_with(&[
                ("beta/src/lib.rs", STARTER),
                ("beta/src/lib (1).rs", SOLVED),
            ])),
            Slip::EmptyResubmission => {
                let mut later = self.clone();
                let mut run = later.add_upload([lib, part], self.works[0].day + 1);
                run.download = [(later.place(0, "report.pdf"), "Example".to_owned())].into();
                twice(first.clone(), run)
            }
            Slip::PartialResubmission => {
                let clean = self.add_upload([SOLVED; 2], 16);
                let slipped = edit(&clean, &|it| {
                    it.download.retain(|path, _| path.ends_with("lib.rs"))
                });
                twice(clean, slipped)
            }
            Slip::ResubmissionWithOldRoster => {
                let clean = self.add_upload([SOLVED; 2], 16);
                let old_roster = dice.pick(&[None, Some(&roster)]).cloned();
                let slipped = edit(&clean, &|it| it.roster = old_roster.clone());
                twice(clean, slipped)
            }
            Slip::LatecomerWithoutTime => {
                let on_time = with_roster(&self.run(1), roster.replace(&own_time, "101,"));
                let clean = self.add_upload([lib, part], 16);
                let slipped = edit(&clean, &|it| it.roster = None);
                [clean, slipped].map(|it| vec![on_time.clone(), it])
            }
            Slip::DayWithoutHour => {
                let day = own_time.trim_end_matches(" 12:00");
                once(with_roster(&first, roster.replace(&own_time, day)))
            }
            Slip::LateFlagWithoutTime => {
                once(with_roster(&first, roster.replace(&own_time, "101,")))
            }
            Slip::ReadmeAfterZero => {
                let text = "[[adjustment]]\nstudent = 'ada'\nmark = 0\nreason = 'Copied'\n";
                let zero = edit(&first, &|it| {
                    it.file = Some(("adjustments.toml", text.to_owned()))
                });
                let mut later = self.clone();
                let mut readme = later.add_upload([lib, part], self.works[0].day + 1);
                readme
                    .download
                    .insert(later.place(0, "README.md"), "Example".to_owned());
                self.works[0].files = [STARTER; 2];
                [vec![zero.clone()], vec![zero, readme]]
            }
            Slip::TeamsOfTwoGroups => {
                let [clean, slipped] = [["A1", "B1"], ["1", "1"]].map(|[ada, bob]| {
                    let mut lines = Vec::from_iter(roster.lines().map(|it| format!("{it},,")));
                    lines[0] = lines[0].replace(",,", ",group,team");
                    lines[1] = lines[1].replace(",,", &format!(",A,{ada}"));
                    lines[2] = lines[2].replace(",,", &format!(",B,{bob}"));
                    vec![with_roster(&first, lines.join("\n"))]
                });
                [clean, slipped]
            }
            Slip::RenamedStudent => {
                let clean = self.add_upload([SOLVED; 2], 16);
                let files = clean.download.iter();
                let renamed = files
                    .map(|(path, text)| (path.replace("ada Example", "Eve Sample"), text.clone()));
                let download = BTreeMap::from_iter(renamed);
                let slipped = edit(&clean, &|it| it.download = download.clone());
                twice(clean, slipped)
            }
        }
    }

    /// Changes the world so that `slip` can happen in it.
    fn set_stage(&mut self, slip: Slip) {
        let work = &mut self.works[0];
        match slip {
            Slip::PartialResubmission | Slip::ResubmissionWithOldRoster | Slip::RenamedStudent => {
                work.files = [STARTER, SOLVED];
                work.day = 13;
            }
            Slip::HugeFile | Slip::MisnamedFile => work.files = [SOLVED, STARTER],
            Slip::LateFlagWithoutTime => work.day = 17,
            Slip::NextWeeksRoster => self.works.iter_mut().for_each(|it| it.day = it.day.min(14)),
            _ => {}
        }

        // Canvas has no folders.
        let needs_folders = matches!(
            slip,
            Slip::ForgottenAssignment
                | Slip::LastWeeksAssignment
                | Slip::LastWeeksDownload
                | Slip::DeepFolder
                | Slip::WorkInCopy
        );
        if slip == Slip::RenamedStudent || (needs_folders && self.layout == Layout::Canvas) {
            self.layout = Layout::Moodle;
        } else if slip == Slip::LateFlagWithoutTime {
            self.layout = Layout::Canvas;
        }
    }
}

/// Returns whether the only stop in `error` is that most uploads are late.
fn is_about_lateness(error: &str) -> bool {
    error.starts_with("most uploads came after") && error.lines().count() == 1
}

#[test]
fn after_any_slip_each_student_has_the_right_mark_or_none() {
    for seed in seeds(10) {
        for (index, slip) in select_cases((0..).zip(Slip::ALL)) {
            let mut dice = Dice::new(100 * seed + index);
            let mut world = World::draw(&mut dice);
            let [clean_runs, slipped_runs] = world.tell(slip, &mut dice);
            let context = format!("seed {seed}, {slip:?}, {world:?}");

            let mut clean = Directory::new();
            for run in &clean_runs {
                // An adjustment of a final mark waits for the instructor, and so does a class that
                // really is mostly late.
                let confirmed = Run {
                    confirms: true,
                    ..run.clone()
                };
                let result = match clean.cohort(run) {
                    Err(error) if run.file.is_some() || is_about_lateness(&error) => {
                        clean.cohort(&confirmed)
                    }
                    result => result,
                };
                result.unwrap_or_else(|error| panic!("{context}: {error}"));
            }
            let marks = world.marks();
            assert_eq!(
                clean.column("mark"),
                marks,
                "{context}: {:?}",
                clean.column("notes")
            );

            let mut slipped = Directory::new();
            if slipped_runs.iter().any(|run| slipped.cohort(run).is_err()) {
                continue;
            }

            let shown = slipped.column("mark");
            for (place, name) in NAMES.into_iter().enumerate() {
                let is_held = shown[name].is_empty() && place < slip.reach();
                assert!(
                    is_held || shown[name] == marks[name],
                    "{context}: {name} in {shown:?}"
                );

                let report = slipped.fixture.path(&format!("class/reports/{name}.html"));
                assert_eq!(report.exists(), !is_held, "{context}: {name}");
            }
        }
    }
}
