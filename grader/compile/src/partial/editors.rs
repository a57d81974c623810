//! Edits all source files of one program together.
//!
//! The program consists of the course's checks. The edits disable those parts of it, such as
//! functions and types, that do not compile with a submission.

use std::path::{Path, PathBuf};

use super::macros::Definition;
use super::outline::Outline;
use super::scopes::Scopes;
use super::{Editor, Losses, Module, Progress, Role};
use crate::diagnostics::Message;

/// The sources of a program that may be edited.
#[derive(Debug, Clone, Copy)]
pub struct Editable<'a> {
    /// The folder that the compiler's paths are relative to.
    pub root: &'a Path,
    /// The folder below `root` that holds the files.
    pub folder: &'a str,
    /// The path below `folder` and the text of each file.
    pub files: &'a [(String, String)],
    /// The file that is the crate's root. With one, `files` may also hold those of other crates.
    pub entry: Option<&'a str>,
    /// The path of a function that takes a message and does not return.
    pub stub: &'a str,
    /// The kind of code.
    pub role: Role,
}

/// The editors of a program's files.
#[derive(Debug)]
pub struct Editors<'a> {
    sources: Editable<'a>,
    editors: Vec<Editor>,
    scopes: Scopes,
    /// The macros that the open files define.
    macros: Vec<Definition>,
}

/// A file that may hold a module of the program.
struct ModuleFile {
    /// The path below [`Editable::folder`].
    path: String,
    module: Module,
    /// Whether the files of its submodules are beside it, as for a crate's root and `mod.rs`. Those
    /// of `name.rs` are in `name/`.
    owns_folder: bool,
}

impl<'a> Editors<'a> {
    /// Creates the editors. Nothing is parsed yet, because most submissions need no edits.
    pub fn new(sources: Editable<'a>) -> Self {
        Self {
            sources,
            editors: Vec::new(),
            scopes: Scopes::default(),
            macros: Vec::new(),
        }
    }

    /// Disables the parts that the errors of one compilation point to, or with `everything` all
    /// parts of their files. Returns the path and the text of each file that changed.
    pub fn apply(&mut self, messages: &[Message], everything: bool) -> Vec<(&str, &str)> {
        self.open_files(messages);
        let old_texts: Vec<String> = self
            .editors
            .iter()
            .map(|editor| editor.text.clone())
            .collect();

        // A file is also disabled as a whole if no smaller edit resolves its errors.
        for editor in &mut self.editors {
            if everything {
                editor.take_out_everything(messages);
            } else if let Progress::Stuck(_) = editor.apply(messages) {
                editor.take_out_everything(messages);
            }
        }

        // In tests, also disable the code that would compile with another meaning now that a name
        // is gone. That may remove further names, so repeat until nothing changes.
        let is_test_program = self.sources.role != Role::Driver;
        if is_test_program {
            while self.follow_removals() {}
        }

        // Tell every editor why names were removed from other files, for the next round's errors.
        self.share_causes();

        let mut changed = Vec::new();
        for (editor, old_text) in self.editors.iter().zip(old_texts) {
            if editor.text != old_text {
                changed.push((editor.file.as_str(), editor.text()));
            }
        }
        changed
    }

    /// Returns the parts that were disabled.
    pub fn finish(self) -> Losses {
        let mut losses = Losses::default();
        for editor in self.editors {
            losses.parts.extend(editor.lost);
            if losses.first.is_none() {
                losses.first = editor.first_loss;
            }
        }
        losses
    }

    /// Creates an editor for each module of the program, and for any other file that has an error.
    /// If the crate's root file (`entry`) is unknown, creates one for every file.
    ///
    /// A file with `owns_folder` has its submodules next to it, as `lib.rs` and `mod.rs` do.
    fn open_files(&mut self, messages: &[Message]) {
        if let Some(entry) = self.sources.entry {
            self.open_with_submodules(ModuleFile {
                path: entry.to_owned(),
                module: Module::new(),
                owns_folder: true,
            });
        }

        for (path, text) in self.sources.files {
            if self.is_open(path) {
                continue;
            }
            if self.sources.entry.is_none() || self.has_error(path, text, messages) {
                // No known `mod` item leads to this file, which may be the target of an `include!`.
                // Its path stands in for the unknown name of its module.
                self.open_with_submodules(ModuleFile {
                    path: path.clone(),
                    module: vec![path.clone()],
                    owns_folder: true,
                });
            }
        }

        // Opening the files has collected their macros in `self.macros`. Give each editor all of
        // them, because a file may call a macro that another one defines.
        for editor in &mut self.editors {
            editor.macros.clone_from(&self.macros);
        }
    }

    /// Creates editors for `root` and for the files that its `mod name;` items lead to, at any
    /// depth. Skips files that do not exist, already have an editor or have a syntax error.
    fn open_with_submodules(&mut self, root: ModuleFile) {
        let mut pending = vec![root];
        while let Some(file) = pending.pop() {
            let source = self
                .sources
                .files
                .iter()
                .find(|(path, _)| *path == file.path);
            let Some((_, text)) = source else {
                continue;
            };
            if self.is_open(&file.path) {
                continue;
            }
            let editor = Editor::new(&self.sources, &file.path, text, file.module.clone());

            // The outline lists the file's items. There is none if the file has a syntax error.
            let Some(outline) = editor.outline() else {
                continue;
            };
            pending.extend(file.submodules(&outline));

            // Record how the file uses each name now, because later edits may remove those uses.
            self.scopes.update([&outline]);
            self.macros.extend(outline.macros);
            self.editors.push(editor);
        }
    }

    fn is_open(&self, path: &str) -> bool {
        self.editors.iter().any(|editor| editor.file == path)
    }

    /// Returns whether an error among `messages` points into the file with this `path` and `text`.
    fn has_error(&self, path: &str, text: &str, messages: &[Message]) -> bool {
        let editor = Editor::new(&self.sources, path, text, Module::new());
        messages
            .iter()
            .any(|message| message.is_error() && editor.concerns(message))
    }

    /// Disables, in all files, the code that would compile with another meaning without the names
    /// that were removed so far. Returns whether there was any.
    fn follow_removals(&mut self) -> bool {
        let mut removed = Vec::new();
        for editor in &self.editors {
            removed.extend_from_slice(&editor.removed);
        }
        if removed.is_empty() {
            return false;
        }

        let outlines: Vec<Option<Outline>> = self.editors.iter().map(Editor::outline).collect();
        self.scopes.update(outlines.iter().flatten());

        let mut has_changed = false;
        for (editor, outline) in self.editors.iter_mut().zip(outlines) {
            if let Some(outline) = outline {
                has_changed |= editor.follow(outline, &removed, &self.scopes);
            }
        }
        has_changed
    }

    /// Tells each editor why the others removed names. An item removed from one file causes errors
    /// in others in the next round, which must name the original error.
    fn share_causes(&mut self) {
        let causes_by_file: Vec<_> = self
            .editors
            .iter()
            .map(|editor| editor.causes.clone())
            .collect();
        for editor in &mut self.editors {
            for causes in &causes_by_file {
                editor.learn(causes);
            }
        }
    }
}

impl ModuleFile {
    fn new(path: &Path, module: &Module, owns_folder: bool) -> Self {
        Self {
            path: path.to_string_lossy().into_owned(),
            module: module.clone(),
            owns_folder,
        }
    }

    /// Returns the files that the `mod name;` items of this file, whose outline is given, may refer
    /// to. For `mod trees;` in `common.rs`, they are `common/trees.rs` and `common/trees/mod.rs`.
    fn submodules(&self, outline: &Outline) -> Vec<Self> {
        let own_path = Path::new(&self.path);
        let own_folder = own_path.parent().unwrap_or(own_path);

        // The submodules of a crate's root, a `mod.rs` or a `#[path]` file are next to it: such a
        // file owns its folder. Those of `name.rs` are in `name/`.
        let submodule_folder: PathBuf = if self.owns_folder {
            own_folder.to_owned()
        } else {
            own_path.with_extension("")
        };

        let mut candidates = Vec::new();
        for declared in &outline.file_modules {
            let module = &declared.module;
            if let Some(path) = &declared.path_attribute {
                let owns_folder = true;
                candidates.push(Self::new(&own_folder.join(path), module, owns_folder));
                continue;
            }

            // The declaration may be inside inline modules, each of which adds a folder.
            let relative_module = &module[self.module.len()..];
            let stem = submodule_folder.join(relative_module.join("/"));
            let files = [
                (stem.with_extension("rs"), false),
                (stem.join("mod.rs"), true),
            ];
            for (path, owns_folder) in files {
                candidates.push(Self::new(&path, module, owns_folder));
            }
        }
        candidates
    }
}
