//! Finds leaks by sentinels: unique texts in the private files, which students must not get.
//!
//! A public test has a sentinel too. It must be found, which shows that the search sees the files.

use std::collections::BTreeSet;
use std::fs;
use std::io::{BufRead, Cursor, Read};
use std::path::{Path, PathBuf};

use flate2::read::GzDecoder;
use walkdir::WalkDir;

use crate::Result;
use crate::combination::Combination;

/// The first and the last byte of a sentinel.
const DELIMITER: u8 = b'~';
const START: &str = "sentinel:";

/// Returns the sentinel for the private file `path`.
pub fn private(combination: &Combination, path: &str) -> String {
    format!("~{START}{}:private:{path}~", combination.tag())
}

/// Returns the sentinel for a public test.
pub fn public(combination: &Combination) -> String {
    format!("~{START}{}:public~", combination.tag())
}

/// The sentinels in a folder, without their delimiters and start, and the files that have them.
pub struct Found(BTreeSet<(String, PathBuf)>);

impl Found {
    /// Searches all files in the `folders` below `root`.
    pub fn search(root: &Path, folders: &[&str]) -> Result<Self> {
        let mut found = BTreeSet::new();
        for entry in folders.iter().flat_map(|it| WalkDir::new(root.join(it))) {
            let file = entry?.into_path();
            if file.is_file() {
                for sentinel in find(&fs::read(&file)?)? {
                    found.insert((sentinel, file.strip_prefix(root)?.to_owned()));
                }
            }
        }
        Ok(Self(found))
    }

    /// Returns a message for each private file of `combination` that was published, and a message
    /// if its public test was not.
    pub fn problems(&self, combination: &Combination) -> Vec<String> {
        let private_start = format!("{}:private:", combination.tag());
        let public = format!("{}:public", combination.tag());

        let mut problems = Vec::new();
        for (sentinel, file) in &self.0 {
            if let Some(path) = sentinel.strip_prefix(&private_start) {
                let file = file.display();
                problems.push(format!("the private `{path}` is published in `{file}`"));
            }
        }
        if !self.0.iter().any(|(sentinel, _)| *sentinel == public) {
            problems.push("the public tests are not published".to_owned());
        }
        problems
    }
}

/// Returns the sentinels in a file, and in the files that it holds if it is an archive.
fn find(bytes: &[u8]) -> Result<BTreeSet<String>> {
    let mut sentinels = BTreeSet::new();
    let mut rest = bytes;
    while rest.skip_until(DELIMITER)? > 0 {
        if let Some(mut after_start) = rest.strip_prefix(START.as_bytes()) {
            let mut sentinel = Vec::new();
            after_start.read_until(DELIMITER, &mut sentinel)?;
            sentinel.pop();
            sentinels.insert(String::from_utf8_lossy(&sentinel).into_owned());
        }
    }

    for member in unpack(bytes)? {
        sentinels.extend(find(&member)?);
    }
    Ok(sentinels)
}

/// Returns the decompressed parts of a zip or gzip file. The members of a tar file are in plain text.
fn unpack(bytes: &[u8]) -> Result<Vec<Vec<u8>>> {
    let mut members = Vec::new();
    if bytes.starts_with(b"\x1f\x8b") {
        members.push(read_all(GzDecoder::new(bytes))?);
    } else if bytes.starts_with(b"PK\x03\x04") {
        let mut archive = zip::ZipArchive::new(Cursor::new(bytes))?;
        for index in 0..archive.len() {
            members.push(read_all(archive.by_index(index)?)?);
        }
    }
    Ok(members)
}

fn read_all(mut reader: impl Read) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    reader.read_to_end(&mut bytes)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::package::{pack_tar_gz, pack_zip};

    #[test]
    fn a_sentinel_is_found_inside_archives() {
        let text = "~ ~sentinel:one~ ".repeat(100);
        let zip = pack_zip("lib.rs", text.as_bytes()).unwrap();
        let tar_gz = pack_tar_gz("lib.rs", text.as_bytes()).unwrap();
        let nested = pack_zip("inner.tar.gz", &tar_gz).unwrap();

        for bytes in [text.into_bytes(), zip, tar_gz, nested] {
            assert_eq!(find(&bytes).unwrap(), BTreeSet::from(["one".to_owned()]));
        }
    }
}
