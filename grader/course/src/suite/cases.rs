//! Makes the [cases](crate::cases) of an exercise part of its suite, with a test for each.

use std::path::Path;
use std::sync::Arc;

use super::{Suite, Test};
use crate::cases::{self, Case};
use crate::diagnostic::Diagnostic;
use crate::{Course, hash_file};
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;

impl Suite {
    /// Reads the cases. The suite must have its targets and its files.
    pub(super) fn read_cases(
        &mut self,
        course: &Course,
        id: &ExerciseId,
    ) -> Result<(), Diagnostic> {
        let programs: Vec<&str> = self.programs().map(|it| it.name.as_str()).collect();
        for (check, case) in cases::read(course, id, &programs)? {
            self.cases.insert(check, Arc::new(case));
            self.has_cases = true;
        }
        Ok(())
    }

    /// Gives the cases the results that the listing has for them.
    pub(super) fn complete_cases(&mut self) {
        for (id, answer) in &self.listing.answers {
            if let Some(case) = self.cases.get_mut(id) {
                Arc::make_mut(case).complete(answer);
            }
        }
    }

    /// Fails if the starter, or the data of a public test, has a copy of a secret case.
    pub(super) fn require_secret_cases_withheld(
        &self,
        course: &Course,
        id: &ExerciseId,
    ) -> Result<(), Diagnostic> {
        let secret_cases = self.cases.values().filter(|case| case.is_secret);
        for (path, bytes) in secret_cases.flat_map(|case| &case.files) {
            let name = Path::new(path).file_name();
            let mut published = self.files_for(false);
            let copy = published.find(|(other, given)| {
                given == bytes && !bytes.is_empty() && Path::new(other).file_name() == name
            });

            if let Some((other, _)) = copy {
                return Err(Diagnostic::about(
                    course.label(&format!("{}/{path}", cases::folder(id))),
                    format!("the file is secret, but students get the same as `{other}`"),
                    "remove that copy from the starter or the tests, or make the case public",
                ));
            }
        }
        Ok(())
    }

    /// Adds a test for each case to `graded`. They take the place of `spec/compiles`.
    pub(super) fn add_case_tests(&self, graded: &mut Vec<(Test, CheckInfo)>) {
        if self.cases.is_empty() {
            return;
        }
        graded.retain(|(test, _)| test.program.is_some());

        let has_other_programs = self.programs().count() > 1;
        let mut cases = Vec::from_iter(&self.cases);
        cases.sort_by_key(|(_, case)| case.rank());
        for (id, case) in cases {
            let test = Test {
                id: id.clone(),
                program: None,
                name: id.name().to_owned(),
                line: 0,
                is_secret: case.is_secret,
            };
            graded.push((test, case.describe(id.clone(), has_other_programs)));
        }
    }

    /// Returns the cases that are graded, secret ones included.
    pub fn graded_cases(&self) -> impl Iterator<Item = &Case> {
        let tests = self.tests.iter();
        tests.filter_map(|test| self.cases.get(&test.id).map(Arc::as_ref))
    }

    /// Returns the files of the graded cases that students get, by path in their crate.
    pub fn public_case_files(&self) -> impl Iterator<Item = (String, &[u8])> {
        let public_cases = self.graded_cases().filter(|case| !case.is_secret);
        public_cases
            .flat_map(|case| &case.files)
            .map(|(path, bytes)| (format!("{}/{path}", cases::FOLDER), bytes.as_slice()))
    }

    /// Adds to a digest everything that the reference's answers depend on, if a case needs one.
    pub(super) fn hash_answer_inputs(
        &self,
        course: &Course,
        exercise: &Exercise,
        hasher: &mut blake3::Hasher,
    ) {
        if self.cases.values().all(|case| case.is_complete()) {
            return;
        }

        // Without a permission, the reference may answer with an error message.
        let Exercise {
            id,
            allows,
            network,
            ..
        } = exercise;
        hash_file(hasher, "", format!("{allows:?} {network:?}").as_bytes());

        let own_folders = [cases::folder(id), format!("reference/{id}")];
        let mut folders: Vec<&str> = course.path_crates().collect();
        folders.extend(own_folders.iter().map(String::as_str));
        hasher.update(course.digest(&folders).as_bytes());
        for (path, bytes) in self.files_for(false) {
            hash_file(hasher, path, bytes);
        }
    }
}
