//! Reads a file that a user has named, up to a limit.

use std::io::{self, ErrorKind, Read};
use std::path::Path;

use fs_err::File;

use moulinette_model::locale::tr;

/// The size limit of a roster, a worksheet or a gradebook, in MiB. A roster of 1,000 students has
/// about 0.1 MiB.
pub const SHEET_MIB: u64 = 32;
/// The size limit of a scorecard, in MiB. A scorecard of 30 exercises has a few MiB.
pub const SCORECARD_MIB: u64 = 256;

/// Returns the contents of the file at `path`.
///
/// # Errors
///
/// Fails if the file cannot be read, or has more than `limit_mib` MiB. The error names the file.
pub fn read(path: &Path, limit_mib: u64) -> io::Result<Vec<u8>> {
    read_up_to(path, limit_mib).map_err(|error| {
        let message = match error.kind() {
            ErrorKind::NotFound => "usage-no-file",
            ErrorKind::PermissionDenied => "usage-forbidden-file",
            ErrorKind::IsADirectory => "usage-folder-as-file",
            _ => return error,
        };
        io::Error::new(error.kind(), tr!(message, path = path.display()))
    })
}

fn read_up_to(path: &Path, limit_mib: u64) -> io::Result<Vec<u8>> {
    let limit = limit_mib << 20;
    let too_large = || {
        let path = path.display();
        let text = format!(
            "`{path}` is over the limit of {limit_mib} MiB; check that it is the right file"
        );
        io::Error::new(ErrorKind::FileTooLarge, text)
    };

    let file = File::open(path)?;
    if file.metadata()?.len() > limit {
        return Err(too_large());
    }

    // A pipe has no length.
    let mut bytes = Vec::new();
    file.take(limit + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > limit {
        return Err(too_large());
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_or_a_stream_over_the_limit_is_refused() {
        let file = tempfile::NamedTempFile::new().unwrap();
        file.as_file().set_len(1 << 20).unwrap();
        assert_eq!(read(file.path(), 1).unwrap().len(), 1 << 20);

        file.as_file().set_len(3 << 30).unwrap();
        for path in [file.path(), Path::new("/dev/zero")] {
            let error = read(path, 1).unwrap_err().to_string();
            assert!(error.contains("limit of 1 MiB"), "{error}");
        }
    }
}
