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
    /// Reads the cases of `exercise` into the suite. The suite must have its targets
    /// already, since each case names a program.
    pub(super) fn read_cases(
        &mut self,
        course: &Course,
        exercise: &Exercise,
    ) -> Result<(), Diagnostic> {
        let programs: Vec<&str> = self.programs().map(|it| it.name.as_str()).collect();
        for (check, case) in cases::read(course, &exercise.id, &exercise.cases, &programs)? {
            self.cases.insert(check, Arc::new(case));
            self.has_cases = true;
        }
        Ok(())
    }

    /// Fills in the expected results that cases leave out, from the reference's answers in the
    /// listing.
    pub(super) fn complete_cases(&mut self) {
        for (id, answer) in &self.listing.answers {
            if let Some(case) = self.cases.get_mut(id) {
                Arc::make_mut(case).complete(answer);
            }
        }
    }

    /// Fails if students would get a copy of a secret case's file, in the starter or as the data of
    /// a public test. A copy is a non-empty file with the same name and the same contents. `id`
    /// names the exercise.
    pub(super) fn require_secret_cases_withheld(
        &self,
        course: &Course,
        id: &ExerciseId,
    ) -> Result<(), Diagnostic> {
        let secret_cases = self.cases.values().filter(|case| case.is_secret);
        for (path, bytes) in secret_cases.flat_map(|case| &case.files) {
            let name = Path::new(path).file_name();

            let mut public_files = self.public_files();
            let copy = public_files.find(|(public_path, public_bytes)| {
                let has_same_name = Path::new(public_path).file_name() == name;
                has_same_name && public_bytes == bytes && !bytes.is_empty()
            });

            if let Some((other, _)) = copy {
                return Err(Diagnostic::about(
                    course.label(&format!("{}/{path}", cases::folder(id))),
                    format!("the file is secret, but students get a copy of it as `{other}`"),
                    "remove that copy from the starter or the tests, or make the case public",
                ));
            }
        }
        Ok(())
    }

    /// Appends a test and a check for each case to `graded`. If there are cases, removes the
    /// placeholder check `spec/compiles`.
    pub(super) fn add_case_tests(&self, graded: &mut Vec<(Test, CheckInfo)>) {
        if self.cases.is_empty() {
            return;
        }
        // Before cases are added, `spec/compiles` is the only test without a program.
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

    /// Returns the files of the graded public cases, each with its path in a student's crate.
    pub fn public_case_files(&self) -> impl Iterator<Item = (String, &[u8])> {
        let public_cases = self.graded_cases().filter(|case| !case.is_secret);
        public_cases
            .flat_map(|case| &case.files)
            .map(|(path, bytes)| (format!("{}/{path}", cases::FOLDER), bytes.as_slice()))
    }

    /// Adds to `hasher` everything that the reference's answers to the cases depend on, so that the
    /// recorded answers go out of date when any of it changes. Adds nothing if every case states
    /// its own expected results.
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

        // The comparison decides whether two runs of the reference agree.
        if !exercise.cases.is_empty() {
            hash_file(hasher, "", format!("{:?}", exercise.cases).as_bytes());
        }

        // The answers also depend on the cases, on the code of the reference, and on its data.
        let own_folders = [cases::folder(id), format!("reference/{id}")];
        let mut folders: Vec<&str> = course.path_crates().collect();
        folders.extend(own_folders.iter().map(String::as_str));
        hasher.update(course.digest(&folders).as_bytes());

        for (path, bytes) in self.public_files() {
            hash_file(hasher, path, bytes);
        }
    }
}
