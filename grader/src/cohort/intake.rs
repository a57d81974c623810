//! Copies the uploads into the class directory and records whose they are.
//!
//! Grading reads only these copies. It is not affected by later changes to the input, and other
//! machines need nothing but the class directory.

use std::io::{self, Read};
use std::panic::{AssertUnwindSafe, catch_unwind};

use super::class::{SUBMISSIONS, file_of};
use super::{Class, Input, Roster, Settings, Upload, matching};
use crate::course::catalog::Catalog;
use crate::grade::Grader;
use crate::host::signals;

/// Draws a seed. It has 53 bits, so that every JSON reader represents it exactly.
pub fn random_seed() -> io::Result<u64> {
    let mut bytes = [0; 8];
    fs_err::File::open("/dev/urandom")?.read_exact(&mut bytes)?;
    Ok(u64::from_le_bytes(bytes) >> 11)
}

impl Settings {
    /// Returns the settings with which `grader` grades the exercises of `catalog`.
    pub fn of(grader: &Grader, catalog: &Catalog) -> Self {
        Self {
            seed: grader.options.seed,
            exercises: catalog
                .packages
                .iter()
                .map(|(id, package)| (id.clone(), package.key.clone()))
                .collect(),
            grader: format!("{:.16}-{}", env!("MOULINETTE_SOURCES"), grader.env.kit.key()),
            toolchain: grader
                .env
                .toolchain
                .version()
                .lines()
                .next()
                .unwrap_or_default()
                .to_owned(),
        }
    }

    /// Names the first setting that differs from `other`, without revealing a seed.
    pub fn difference(&self, other: &Self) -> Option<String> {
        let changed = self
            .exercises
            .keys()
            .find(|id| self.exercises.get(*id) != other.exercises.get(*id));
        if self.seed != other.seed {
            Some("the seed".to_owned())
        } else if !self.exercises.keys().eq(other.exercises.keys()) {
            Some("the selection of exercises".to_owned())
        } else if let Some(id) = changed {
            Some(format!("the course version (the checks of {id})"))
        } else if self.toolchain != other.toolchain {
            Some(format!("the compiler ({} and {})", self.toolchain, other.toolchain))
        } else {
            (self.grader != other.grader).then(|| "the version of moulinette".to_owned())
        }
    }
}

impl Class {
    /// Replaces the students with those of `input` and `roster`, and saves the manifest.
    /// Results of earlier uploads are kept.
    pub fn take_in(&mut self, input: &Input, roster: Option<&Roster>, catalog: &Catalog) -> io::Result<()> {
        let (exercises, settings) = (catalog.exercises(), serde_json::to_vec(&self.manifest.settings)?);
        let mut uploads = Vec::new();
        for found in &input.uploads {
            if signals::received().is_some() {
                return Err(io::ErrorKind::Interrupted.into());
            }
            let loaded = catch_unwind(AssertUnwindSafe(|| {
                input.load(found, &exercises, &catalog.rules.exercises)
            }));
            for (found, loaded) in
                loaded.unwrap_or_else(|_| Ok(vec![(found.clone(), Err(super::PANICKED.to_owned()))]))?
            {
                let mut upload = Upload {
                    name: found.name.clone(),
                    found,
                    ..Upload::default()
                };
                match loaded {
                    Ok(submission) => {
                        let json = serde_json::to_vec(&submission)?;
                        let digest = blake3::Hasher::new().update(&settings).update(&json).finalize();
                        upload.key = digest.to_hex()[..32].to_owned();
                        let file = file_of(SUBMISSIONS, &upload);
                        if !std::fs::read(self.dir.join(&file)).is_ok_and(|stored| stored == json) {
                            self.write(file, &json)?;
                        }
                    }
                    Err(reason) => upload.error = Some(reason),
                }
                uploads.push(upload);
            }
        }
        self.manifest.students = matching::students(&uploads, roster);
        for student in &mut self.manifest.students {
            student.upload = student.attempts.last().map(|attempt| uploads[attempt.upload].clone());
            let time = student.upload.as_ref().and_then(|upload| upload.found.submitted_at);
            student.submitted_at = student.submitted_at.or(time);
        }
        self.manifest.has_roster = roster.is_some();
        self.manifest.platform = input.platform;
        self.manifest.ignored.clone_from(&input.ignored);
        self.save()
    }
}
