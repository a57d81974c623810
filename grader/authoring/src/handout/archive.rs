//! Packs a handout into a `.tar.gz` file with a SHA-256 checksum.

use std::fs::Permissions;
use std::io::{self, Read};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use flate2::Compression;
use flate2::write::GzEncoder;
use fs_err as fs;
use sha2::{Digest, Sha256};

use super::HandoutError;
use super::writer::check_interrupt;
use moulinette_course::files::handout::Handout;

/// The only top-level folder of an archive.
pub const FOLDER: &str = "moulinette-handout";

/// Writes `handout` as a `.tar.gz` archive to `path`. Writes the archive's checksum to a file
/// beside it, in the format of `sha256sum`, and returns that file's path. The same handout always
/// gives the same archive.
pub fn write(handout: &Handout, path: &Path) -> Result<PathBuf, HandoutError> {
    let parent = path.parent().unwrap_or(Path::new("."));
    fs::create_dir_all(parent)?;

    // The archive gets its name only when it is complete. Until then it has a fixed name, so that
    // the file of a killed run is found again.
    let name = path.file_name().unwrap_or_default().display();
    let staged_name = format!(".{name}.moulinette-unfinished");
    let _ = fs::remove_file(parent.join(&staged_name));
    let staged = tempfile::Builder::new()
        .prefix(&staged_name)
        .rand_bytes(0)
        .permissions(Permissions::from_mode(0o644))
        .tempfile_in(parent)?;

    let mut tar = tar::Builder::new(GzEncoder::new(staged, Compression::default()));
    tar.mode(tar::HeaderMode::Deterministic);
    tar.sparse(false);
    let repository = handout.index.repository.keys().map(String::as_str);
    for file in handout.paths().chain(repository) {
        check_interrupt()?;
        tar.append_path_with_name(handout.root.join(file), Path::new(FOLDER).join(file))?;
    }
    let complete = tar.into_inner()?.finish()?;
    complete.persist(path).map_err(io::Error::from)?;

    let checksum_path = path.with_added_extension("sha256");
    fs::write(&checksum_path, format!("{}  {name}\n", sha256(path)?))?;
    Ok(checksum_path)
}

/// Returns the SHA-256 digest of a file in hexadecimal.
pub(super) fn sha256(path: &Path) -> io::Result<String> {
    let mut file = fs::File::open(path)?;
    let mut hasher = Sha256::new();
    let mut buffer = vec![0; 1 << 16];
    loop {
        let length = file.read(&mut buffer)?;
        if length == 0 {
            break;
        }
        hasher.update(&buffer[..length]);
    }

    let digest = hasher.finalize();
    Ok(digest.iter().map(|byte| format!("{byte:02x}")).collect())
}
