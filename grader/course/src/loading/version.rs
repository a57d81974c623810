//! Stores one version of a course, and tells versions apart.

use std::path::Path;

use walkdir::{DirEntry, WalkDir};

use crate::Tree;
use crate::config::lint_tools;
use crate::files::layout::COURSE_PARTS;
use crate::files::{Course, Origin, hash_file};
use moulinette_model::clutter::is_clutter;
use moulinette_model::ids::ExerciseId;

/// The endings of the files that `verify` and `handout` keep for themselves.
const RECORDS: [&str; 3] = ["/mutants.toml", "/starters.lock", "/tests.lock"];

impl Course {
    /// Returns all files as one sequence of bytes: each path and each content after its length,
    /// followed by a checksum.
    pub fn pack(&self) -> Vec<u8> {
        let mut packed = Vec::new();
        for (path, bytes) in &self.files {
            for field in [path.as_bytes(), bytes] {
                packed.extend((field.len() as u64).to_le_bytes());
                packed.extend_from_slice(field);
            }
        }

        let checksum = blake3::hash(&packed);
        packed.extend(checksum.as_bytes());
        packed
    }

    /// Reverses [`Self::pack`]. Returns `None` if `packed` is damaged.
    pub fn unpack(packed: &[u8]) -> Option<Self> {
        let (mut fields, checksum) = packed.split_last_chunk::<{ blake3::OUT_LEN }>()?;
        if blake3::hash(fields) != *checksum {
            return None;
        }

        let mut files = Tree::new();
        while !fields.is_empty() {
            let path = String::from_utf8(take_field(&mut fields)?).ok()?;
            files.insert(path, take_field(&mut fields)?.into());
        }
        Some(Self::new(files, Origin::Embedded))
    }

    /// Returns a digest of the files of `exercises`, apart from their rubrics. Unlike the key of a
    /// package, the digest covers statements and starters, and needs no valid course.
    pub fn digest_exercises(&self, exercises: &[ExerciseId]) -> String {
        let mut folders = Vec::from_iter(self.path_crates().map(str::to_owned));
        for id in exercises {
            folders.extend(["exercises", "reference", "templates"].map(|it| format!("{it}/{id}")));
        }

        let mut hasher = blake3::Hasher::new();
        hasher.update(self.digest(&lint_tools::ROOT_FILES).as_bytes());
        for (path, bytes) in folders.iter().flat_map(|folder| self.below(folder)) {
            if !RECORDS.iter().any(|ending| path.ends_with(ending)) {
                hash_file(&mut hasher, path, bytes);
            }
        }
        hasher.finalize().to_string()
    }

    /// Returns a digest of the sizes and times of the files of the course in `root`, without
    /// reading a file. `path_crates` are the folders of [`Self::path_crates`].
    pub fn digest_file_times(root: &Path, path_crates: &[String]) -> blake3::Hash {
        let mut parts = [COURSE_PARTS, &lint_tools::ROOT_FILES].concat();
        parts.extend(path_crates.iter().map(String::as_str));

        let mut hasher = blake3::Hasher::new();
        for part in parts {
            let start = root.join(part);
            let walk = WalkDir::new(&start).follow_links(true).into_iter();
            let entries = walk.filter_entry(|it| !is_clutter(&start, it.path()));
            for entry in entries.flatten().filter(|it| it.file_type().is_file()) {
                hash_size_and_time(&mut hasher, &entry);
            }
        }
        hasher.finalize()
    }

    /// Like [`Self::digest_file_times`], for the TOML files in the `folder` of `--rubrics`.
    pub fn digest_rubric_times(folder: &Path) -> blake3::Hash {
        let walk = WalkDir::new(folder).follow_links(true).max_depth(1);

        let mut hasher = blake3::Hasher::new();
        for entry in walk.into_iter().flatten() {
            if entry.path().extension().is_some_and(|it| it == "toml") {
                hash_size_and_time(&mut hasher, &entry);
            }
        }
        hasher.finalize()
    }
}

fn hash_size_and_time(hasher: &mut blake3::Hasher, entry: &DirEntry) {
    let metadata = entry.metadata().ok();
    let stamp = format!("{:?}", metadata.map(|it| (it.len(), it.modified())));
    hash_file(hasher, &entry.path().to_string_lossy(), stamp.as_bytes());
}

fn take_field(bytes: &mut &[u8]) -> Option<Vec<u8>> {
    let (length, rest) = bytes.split_first_chunk()?;
    let length = usize::try_from(u64::from_le_bytes(*length)).ok()?;
    let (field, rest) = rest.split_at_checked(length)?;
    *bytes = rest;
    Some(field.to_vec())
}
