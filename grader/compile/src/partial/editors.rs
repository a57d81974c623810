//! Edits all source files of one program together.
//!
//! The program consists of the course's checks. The edits disable the functions, types and other
//! parts of the program that do not compile with a submission.

use std::path::Path;

use super::macros::Definition;
use super::parts::Outline;
use super::scopes::Scopes;
use super::{Editor, Losses, Module, Progress, Role};
use crate::diagnostics::Message;
use moulinette_course::rust::modules;

/// The sources of a program that may be edited.
#[derive(Debug, Clone, Copy)]
pub struct Editable<'a> {
    /// The folder that the compiler's paths are relative to.
    pub(crate) root: &'a Path,
    /// The folder below `root` that holds the files.
    pub(crate) folder: &'a str,
    /// The path below `folder` and the text of each file.
    pub(crate) files: &'a [(String, String)],
    /// The path of the crate's root file, if known. The crate's modules are then found from that
    /// file, so `files` may also hold the files of other crates.
    pub(crate) entry: Option<&'a str>,
    /// The Rust path of the function that disabled code calls. The function takes a message and
    /// does not return.
    pub(crate) stub_function: &'a str,
    /// Whether the files hold tests or a driver.
    pub(crate) role: Role,
}

/// Edits all source files of one program of checks during partial compilation, with one `Editor`
/// for each file.
#[derive(Debug)]
pub struct Editors<'a> {
    sources: Editable<'a>,
    editors: Vec<Editor>,
    scopes: Scopes,
    /// The `macro_rules!` definitions in the files that have an editor.
    macros: Vec<Definition>,
}

impl<'a> Editors<'a> {
    /// Creates the editors. Nothing is parsed yet, because most submissions need no edits.
    pub(crate) fn new(sources: Editable<'a>) -> Self {
        Self {
            sources,
            editors: Vec::new(),
            scopes: Scopes::default(),
            macros: Vec::new(),
        }
    }

    /// Runs one round of partial compilation. Edits the source files of the checks to disable each
    /// item, method and field that has an error among the compiler's `messages`. If `everything` is
    /// true, a file with an error is disabled as far as possible instead.
    ///
    /// Returns the path and the new text of each file that changed.
    pub(crate) fn apply(&mut self, messages: &[Message], everything: bool) -> Vec<(&str, &str)> {
        // Create an editor for each file that may need edits. An editor holds one file's current
        // text.
        self.open_files(messages);
        let old_texts: Vec<String> = self
            .editors
            .iter()
            .map(|editor| editor.text.clone())
            .collect();

        // If no smaller edit resolves the errors of a file, the file is disabled as a whole.
        for editor in &mut self.editors {
            if everything {
                editor.take_out_everything(messages);
            } else if let Progress::Stuck(_) = editor.apply(messages) {
                editor.take_out_everything(messages);
            }
        }

        // Removing a name can silently change the meaning of a test. For example, without `use
        // demo::drop`, `drop(x)` calls the prelude's function. Disable such code too. That may
        // remove further names, so repeat until nothing changes.
        let is_test_program = self.sources.role != Role::Driver;
        if is_test_program {
            while self.follow_removals() {}
        }

        // A name that was removed from one file causes errors in other files in the next round.
        // Tell every editor the original errors, so that the reports can name them.
        self.share_causes();

        let mut changed = Vec::new();
        for (editor, old_text) in self.editors.iter().zip(old_texts) {
            if editor.text != old_text {
                changed.push((editor.file.as_str(), editor.text()));
            }
        }
        changed
    }

    /// Applies the compiler's harmless fixes to a driver. Returns the path and the new text of each
    /// file that changed. Tests are never fixed, so that they fail as under cargo.
    pub(crate) fn apply_fixes(&mut self, messages: &[Message]) -> Vec<(&str, &str)> {
        if self.sources.role != Role::Driver {
            return Vec::new();
        }
        self.open_files(messages);

        let mut changed = Vec::new();
        for editor in &mut self.editors {
            let old_text = editor.text.clone();
            editor.apply_fixes(messages);
            if editor.text != old_text {
                changed.push((editor.file.as_str(), editor.text()));
            }
        }
        changed
    }

    /// Returns the code that was disabled in all files, with the reasons.
    pub(crate) fn finish(self) -> Losses {
        let mut losses = Losses::default();
        for editor in self.editors {
            losses.parts.extend(editor.lost);
            losses.words_of_fixes.extend(editor.words_of_fixes);
            if losses.first.is_none() {
                losses.first = editor.first_loss;
            }
        }
        losses
    }

    /// Creates an editor for each module of the program, and for any other file that has an error.
    /// If the crate's root file (`entry`) is unknown, creates an editor for every file.
    fn open_files(&mut self, messages: &[Message]) {
        if let Some(entry) = self.sources.entry {
            self.open_with_submodules(entry, &Module::new());
        }

        for (path, text) in self.sources.files {
            if self.sources.entry.is_none() || self.has_error(path, text, messages) {
                // No known `mod` item leads to this file, which may be the target of an `include!`.
                // Its path stands in for the unknown name of its module.
                self.open_with_submodules(path, &vec![path.clone()]);
            }
        }

        // Give each editor all macros, because a file may call a macro that another file defines.
        for editor in &mut self.editors {
            editor.macros.clone_from(&self.macros);
        }
    }

    /// Creates editors for `root_file`, which holds the module `root_module`, and for the files of
    /// its submodules at any depth. Skips a file that is missing, already has an editor or has a
    /// syntax error.
    fn open_with_submodules(&mut self, root_file: &str, root_module: &Module) {
        if self.is_open(root_file) {
            return;
        }

        let texts = self.sources.files.iter().cloned().collect();
        for module in modules::read_with_disabled(&texts, root_file) {
            // An inline module comes after the module of its file, and is edited as a part of it.
            if !self.is_open(&module.file) {
                let names = module.path.split_terminator("::").map(str::to_owned);
                let full_path = root_module.iter().cloned().chain(names).collect();
                self.open(&module.file, &texts[&module.file], full_path);
            }
        }
    }

    /// Creates the editor for the file at `path`, which holds `module`.
    fn open(&mut self, path: &str, text: &str, module: Module) {
        let editor = Editor::new(&self.sources, path, text, module);
        let Some(outline) = editor.outline() else {
            return;
        };

        // Record how the file uses each name now, because later edits may remove those uses.
        self.scopes.update([&outline]);
        self.macros.extend(outline.macros);
        self.editors.push(editor);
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

    /// Disables, in all files, the code that uses a removed name and would still compile, but with
    /// another meaning. Returns whether any code was disabled.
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
                has_changed |= editor.follow(&outline, &removed, &self.scopes);
            }
        }
        has_changed
    }

    /// Tells each editor why the other editors removed names. An item that is removed from one file
    /// causes errors in other files in the next round, and their reports must name the original
    /// error.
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
