//! Edits all source files of one program together.

use std::path::Path;

use super::macros::Definition;
use super::names::Module;
use super::outline::Outline;
use super::scopes::Scopes;
use super::{Editor, Losses, Progress, Role};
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
    macros: Vec<Definition>,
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
        let before = Vec::from_iter(self.editors.iter().map(|editor| editor.text.clone()));
        for editor in &mut self.editors {
            if everything || matches!(editor.apply(messages), Progress::Stuck(_)) {
                editor.take_out_everything(messages);
            }
        }
        while self.sources.role != Role::Driver && self.follow_removals() {}
        // An item removed from one file causes errors in others in the next round. Share the
        // causes so that those errors name the original one.
        let causes = Vec::from_iter(self.editors.iter().map(|editor| editor.causes.clone()));
        for editor in &mut self.editors {
            causes.iter().for_each(|causes| editor.learn(causes));
        }
        let changed = self
            .editors
            .iter()
            .zip(before)
            .filter(|(editor, before)| editor.text != *before);
        changed
            .map(|(editor, _)| (editor.file.as_str(), editor.text()))
            .collect()
    }

    /// Returns the parts that were disabled.
    pub fn finish(self) -> Losses {
        Losses {
            first: self.editors.iter().find_map(|editor| editor.first.clone()),
            parts: self
                .editors
                .into_iter()
                .flat_map(|editor| editor.lost)
                .collect(),
        }
    }

    /// Opens the modules of the program, and any other file that has an error.
    fn open_files(&mut self, messages: &[Message]) {
        let Editable { files, entry, .. } = self.sources;
        let mut next = Vec::from_iter(entry.map(|entry| (entry.to_owned(), Module::new(), true)));
        let mut others = files.iter();
        loop {
            let is_module = !next.is_empty();
            // The module of an included file is unknown, so it gets one of its own.
            let other = || {
                others
                    .next()
                    .map(|(file, _)| (file.clone(), vec![file.clone()], true))
            };
            let Some((file, module, owns_folder)) = next.pop().or_else(other) else {
                break;
            };
            let Some((_, text)) = files.iter().find(|(name, _)| *name == file) else {
                continue;
            };
            if self.editors.iter().any(|editor| editor.file == file) {
                continue;
            }
            let editor = Editor::new(&self.sources, &file, text, module);
            let has_error = messages
                .iter()
                .any(|message| message.is_error() && editor.concerns(message));
            if !is_module && !has_error && entry.is_some() {
                continue;
            }
            if let Some(outline) = editor.outline() {
                next.extend(submodules(&editor, &outline, owns_folder));
                self.scopes.update([&outline].into_iter());
                self.macros.extend(outline.macros);
                self.editors.push(editor);
            }
        }
        self.editors
            .iter_mut()
            .for_each(|editor| editor.macros.clone_from(&self.macros));
    }

    /// Disables the code that would compile with another meaning. Returns whether there was any.
    fn follow_removals(&mut self) -> bool {
        let removed = Vec::from_iter(
            self.editors
                .iter()
                .flat_map(|editor| editor.removed.clone()),
        );
        if removed.is_empty() {
            return false;
        }
        let outlines = self.editors.iter().map(|editor| editor.outline());
        let outlines = Vec::from_iter(outlines);
        self.scopes.update(outlines.iter().flatten());
        let mut has_changed = false;
        for (editor, outline) in self.editors.iter_mut().zip(outlines) {
            has_changed |=
                outline.is_some_and(|outline| editor.follow(outline, &removed, &self.scopes));
        }
        has_changed
    }
}

/// Returns the possible files of the `mod name;` items in `outline`, each with its module and
/// whether its own submodules are beside it.
fn submodules(
    editor: &Editor,
    outline: &Outline,
    owns_folder: bool,
) -> Vec<(String, Module, bool)> {
    let file = Path::new(&editor.file);
    let beside = file.parent().unwrap_or(file);
    let folder = if owns_folder {
        beside.to_owned()
    } else {
        file.with_extension("")
    };
    let mut found = Vec::new();
    for (module, path) in &outline.files {
        let stem = folder.join(module[editor.module.len()..].join("/"));
        let candidates = match path {
            Some(path) => vec![(beside.join(path), true)],
            None => vec![
                (stem.with_extension("rs"), false),
                (stem.join("mod.rs"), true),
            ],
        };
        for (path, owns_folder) in candidates {
            found.push((
                path.to_string_lossy().into_owned(),
                module.clone(),
                owns_folder,
            ));
        }
    }
    found
}
