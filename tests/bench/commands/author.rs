//! Times the commands of a course's author.

use std::fs;

use moulinette_cohort::random_seed;

use super::session::{EXERCISES, Session, Size, select};
use crate::{Result, sync};

/// Times an adopted course from its crates to its handout, and then the built-in course.
pub fn time_authoring(session: &mut Session<'_>) -> Result<()> {
    // No cache has the kit of an exercise with a new name.
    let run = random_seed()? % 1_000_000;
    for number in 0..session.scale(EXERCISES.len()) {
        sync::write_crates(&session.path(""), &format!("lab{run}x{number}"))?;
    }

    let adopt = "new course course --starters starters --solutions solutions";
    session.time("new course", adopt)?;
    session.time("kit build", "kit build --course course")?;
    session.time("kit status", "kit status --course course")?;
    session.time("rubric check", "rubric check --course course")?;
    session.time("rubric show", "rubric show --course course")?;
    session.time("rubric export", "rubric export exported --course course")?;
    // Later commands would refuse to pass over these rubrics.
    fs::remove_dir_all(session.path("exported"))?;

    let handout = "handout handout --course course --archive handout.tar.gz";
    session.time("handout, adopted course", handout)?;
    session.time("new exercise", "new exercise stack --course course")?;

    if session.size == Size::Usual {
        time_built_in_course(session)?;
    }
    Ok(())
}

fn time_built_in_course(session: &mut Session<'_>) -> Result<()> {
    let selection = select(&EXERCISES);
    session.run(&format!("handout first {selection}"))?;
    let handout = format!("handout second {selection} --archive second.tar.gz");
    session.time("handout, judges built", &handout)?;

    session.time("verify, ex00", "verify ex00 --no-cache")?;
    session.time("verify, ex00, cached", "verify ex00")?;
    session.time("schema", "schema scorecard")
}
