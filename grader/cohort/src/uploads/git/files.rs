//! Writes the files of a commit into a folder, within the limits of an upload.

use std::ffi::OsStr;
use std::io::{self, BufRead, BufReader, Read, Seek, Write};
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

use super::Git;
use super::command::GitError;
use super::store::LOCAL_LIMIT;
use crate::{Remark, RemarkKind};
use moulinette_model::clutter;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_submission::archive::{self, ArchiveError, Budget};

/// The modes with which git lists a link and a submodule.
const LINK_MODE: &str = "120000";
const SUBMODULE_MODE: &str = "160000";

/// A line of `git ls-tree --long`.
struct Entry {
    mode: String,
    object: String,
    size: u64,
    path: PathBuf,
}

/// The reason why the files of a commit cannot be read.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ExportError {
    #[error(transparent)]
    Git(#[from] GitError),
    #[error(transparent)]
    Files(#[from] ArchiveError),
    #[error(transparent)]
    Host(#[from] io::Error),
}

impl ExportError {
    /// Says what is wrong with the commit. Fails if the host is at fault.
    pub(crate) fn describe(self) -> io::Result<Message> {
        match self {
            Self::Git(error) => error.describe(str::to_owned),
            Self::Files(ArchiveError::Host(error)) | Self::Host(error) => Err(error),
            Self::Files(error) => Ok(error.describe()),
        }
    }
}

/// Writes the regular files of the commit `hash` in the bare repository `copy` below `destination`.
/// Returns a remark if the commit has a link or a submodule, which is not followed.
///
/// `git archive` would obey the commit's attributes, which can leave out or rewrite files.
pub(crate) fn export(
    copy: &Path,
    hash: &str,
    destination: &Path,
) -> Result<Option<Remark>, ExportError> {
    let listing = Git::local(copy).run(&["ls-tree", "-r", "-z", "--long", hash], LOCAL_LIMIT)?;

    let lines = BufReader::new(listing).split(0);
    let entries = lines.filter_map(|line| line.map(|it| parse_entry(&it)).transpose());
    let mut files = archive::select_listed(entries, destination, |it| (&it.path, it.size))?;
    let is_pointer = |it: &mut Entry| [LINK_MODE, SUBMODULE_MODE].contains(&it.mode.as_str());
    let mut pointers = Vec::from_iter(files.extract_if(.., is_pointer));
    write_files(copy, &files, destination)?;

    pointers.retain(|it| !clutter::is_hidden_or_generated(Path::new(""), &it.path));
    Ok(pointers.first().map(|entry| {
        let path = archive::escape_name(entry.path.as_os_str().as_bytes());
        Remark::new(RemarkKind::Ignored, msg!("remark-git-link", path = path))
    }))
}

/// Parses a line such as `100644 blob 3f9c…     12\tsrc/lib.rs`. A submodule has no size.
fn parse_entry(line: &[u8]) -> Option<Entry> {
    let tab = line.iter().position(|&byte| byte == b'\t')?;
    let words = Vec::from_iter(str::from_utf8(&line[..tab]).ok()?.split_whitespace());
    let [mode, _, object, size] = words[..] else {
        return None;
    };
    Some(Entry {
        mode: mode.to_owned(),
        object: object.to_owned(),
        size: size.parse().unwrap_or(0),
        path: PathBuf::from(OsStr::from_bytes(&line[tab + 1..])),
    })
}

fn write_files(copy: &Path, files: &[Entry], destination: &Path) -> Result<(), ExportError> {
    let objects = String::from_iter(files.iter().map(|file| format!("{}\n", file.object)));
    let mut input = tempfile::tempfile()?;
    input.write_all(objects.as_bytes())?;
    input.rewind()?;

    let git = Git::local(copy).with_input(input);
    let mut output = BufReader::new(git.run(&["cat-file", "--batch"], LOCAL_LIMIT)?);

    // Each object comes after a line that describes it, and is followed by a line break.
    let mut budget = Budget::default();
    for file in files {
        let mut header = String::new();
        output.read_line(&mut header)?;
        if header != format!("{} blob {}\n", file.object, file.size) {
            return Err(GitError::Failed(header).into());
        }

        let mut content = output.by_ref().take(file.size);
        archive::extract_listed(&file.path, &mut content, destination, &mut budget)?;
        io::copy(&mut content, &mut io::sink())?;
        output.skip_until(b'\n')?;
    }
    Ok(())
}
