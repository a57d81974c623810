//! Recognises *clutter*: hidden files, the output of tools, and the backups of editors.
//!
//! A course and `watch` ignore all clutter. An upload keeps its backups, because a backup may be the
//! only copy of a student's work.
//!
//! Each function judges only the last name of a path, so a walk must not enter a rejected folder.
//! `root` is the folder where the walk starts, and the path starts with `root`.
//!
//! The program's build script includes this file, which can therefore use only `std`.

use std::path::Path;

/// The folders that cargo and npm fill.
const BUILD_FOLDERS: [&str; 2] = ["target", "node_modules"];

/// Below these folders, a module or test data may have the name of a build folder.
const SOURCE_FOLDERS: [&str; 2] = ["src", "tests"];

/// The extensions that editors and merge tools append to a file's name.
const BACKUP_EXTENSIONS: [&str; 4] = ["bak", "orig", "rej", "swp"];

/// The endings of the files that authors edit. Any other file, such as `store.bak`, may be test data.
const SOURCE_ENDINGS: [&str; 4] = [".rs", ".toml", ".md", ".lock"];

/// Returns whether `path` is hidden, was made by a tool, or is a backup. The folders `NAME.in` and
/// `NAME.out` of a case are exempt, because a program may need files of any name.
pub fn is_clutter(root: &Path, path: &Path) -> bool {
    let relative = path.strip_prefix(root).unwrap_or(path);
    let mut extensions = relative.ancestors().skip(1).filter_map(Path::extension);
    if extensions.any(|extension| extension == "in" || extension == "out") {
        // macOS leaves this file in every folder that was looked at.
        return path.ends_with(".DS_Store");
    }

    is_hidden_or_generated(root, path) || is_backup(&name_below(root, path))
}

/// Returns whether `path` is hidden or was made by a tool.
pub fn is_hidden_or_generated(root: &Path, path: &Path) -> bool {
    name_below(root, path).starts_with('.') || is_generated(root, path)
}

/// Returns whether `path`, which need not exist, is build output or [metadata](is_metadata).
pub fn is_generated(root: &Path, path: &Path) -> bool {
    let name = name_below(root, path);
    if !BUILD_FOLDERS.contains(&name.as_str()) {
        return is_metadata(&name);
    }

    let mut folders = path.strip_prefix(root).unwrap_or(path).iter();
    let is_among_sources = folders.any(|folder| SOURCE_FOLDERS.iter().any(|it| folder == *it));
    let is_module = path.join("mod.rs").exists() || path.with_extension("rs").exists();
    !is_module && (is_cargo_output(path) || !is_among_sources)
}

/// Returns whether `path` is a `target` folder that lies beside a manifest, or that cargo has tagged.
pub fn is_cargo_output(path: &Path) -> bool {
    path.ends_with("target")
        && (path.with_file_name("Cargo.toml").exists() || path.join("CACHEDIR.TAG").exists())
}

/// Returns whether git or macOS keeps data of its own under this `name`.
pub fn is_metadata(name: &str) -> bool {
    matches!(name, ".git" | ".DS_Store" | "__MACOSX") || name.starts_with("._")
}

/// Returns whether `name` is that of a backup, such as `lib.rs~`, `#lib.rs#` or `lib.rs.orig`.
pub fn is_backup(name: &str) -> bool {
    let is_auto_save = name.starts_with('#') && name.ends_with('#');

    let (original, extension) = name.rsplit_once('.').unwrap_or_default();
    let is_copy_of_source = BACKUP_EXTENSIONS.contains(&extension)
        && SOURCE_ENDINGS.iter().any(|it| original.ends_with(it));

    name.ends_with('~') || is_auto_save || is_copy_of_source
}

/// Returns the last name of `path`. The name of `root` itself is empty, so `root` is never clutter.
fn name_below(root: &Path, path: &Path) -> String {
    let relative = path.strip_prefix(root).unwrap_or(path);
    let name = relative.file_name().unwrap_or_default();
    name.to_string_lossy().into_owned()
}
