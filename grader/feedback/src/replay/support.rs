//! Assembles the support module of a written test: copies of the exercise's driver, its protocol
//! and the runner modules that they use, all of which are public.

use std::collections::{BTreeMap, BTreeSet};

use super::rewrite::{Origin, Rewriter, SUPPORT_MODULE};
use super::starter_manifest;
use moulinette_compile::context::Context;
use moulinette_compile::rustc::Executable;
use moulinette_course::checks;

/// Returns the source files of the support module, by path relative to `tests/`. A test that
/// reproduces a counterexample uses this module to call the student's library. The module has
/// copies of the exercise's driver, its protocol and parts of the `runner` crate.
///
/// `runner` is the program that was built from the student's library.
pub(super) fn files(context: &Context, runner: &Executable) -> BTreeMap<String, String> {
    let starter = starter_manifest::read(context);
    let dependencies = starter.dependencies_for_tests();

    let mut support = Support {
        context,
        rewriter: Rewriter {
            protocol: format!("{}_protocol", context.package.exercise.id.crate_name()),
            has_tokio: dependencies
                .iter()
                .any(|dependency| dependency.name == "tokio"),
            runner_items: BTreeSet::new(),
        },
        files: BTreeMap::new(),
    };

    support.copy_driver(runner);
    support.copy_protocol();
    support.write_root();
    // The runner comes last, because the other files decide which of its modules are needed.
    support.copy_runner();
    support.files
}

/// Collects the files of the support module, through which a test that reproduces a counterexample
/// calls the student's library.
struct Support<'a> {
    context: &'a Context,
    rewriter: Rewriter,
    files: BTreeMap<String, String>,
}

impl Support<'_> {
    fn add(&mut self, path: &str, text: String) {
        self.files.insert(format!("{SUPPORT_MODULE}/{path}"), text);
    }

    fn add_rewritten(&mut self, path: &str, text: &str, origin: Origin) {
        let rewritten = self.rewriter.rewrite(text, origin);
        self.add(path, rewritten);
    }

    /// Writes `mod.rs`.
    fn write_root(&mut self) {
        let mut mod_rs = include_str!("support.rs.in").to_owned();

        let has_real_deadlines = self.context.package.has_real_deadlines();
        mod_rs += &format!("\nconst HAS_REAL_DEADLINES: bool = {has_real_deadlines};\n");

        if self.context.package.has_checks_beside_judge() {
            let module = checks::MODULE;
            mod_rs += &format!("\npub use self::driver::{module}::Driver as ChecksDriver;\n");
        }
        self.add("mod.rs", mod_rs);
    }

    fn copy_driver(&mut self, runner: &Executable) {
        let compiled_folder = runner.workdir.path().join("runner");
        for (path, original) in &self.context.package.driver {
            // In the compiled copy, the steps that need items which the library lacks are removed.
            let compiled = fs_err::read_to_string(compiled_folder.join(path));
            self.add_rewritten(path, compiled.as_ref().unwrap_or(original), Origin::Driver);
        }
    }

    fn copy_protocol(&mut self) {
        let folder = format!("exercises/{}", self.context.package.exercise.id);
        for (path, text) in self.context.env.course.texts(&folder) {
            if path == "protocol.rs" {
                self.add_rewritten("protocol/mod.rs", &text, Origin::Protocol);
            } else if module_of(&path) == "protocol" {
                self.add_rewritten(&format!("protocol/{path}"), &text, Origin::Protocol);
            }
        }
    }

    /// Copies the needed modules of the `runner` crate into the helper module of a student's test,
    /// and writes a `runner/mod.rs` that declares these modules. A module is needed if a file that
    /// was copied so far refers to it.
    fn copy_runner(&mut self) {
        let mut mod_rs = include_str!("runner.rs.in").to_owned();

        // Every test enters a tokio runtime. If the starter crate lacks tokio, an empty function
        // takes the place of that step.
        let has_tokio = self.rewriter.has_tokio;
        if has_tokio {
            // Mark `aio` as referred to, so that the loop below copies it.
            self.rewriter.runner_items.insert("aio".to_owned());
            mod_rs += "pub(crate) use aio::{block_on, enter_fallback};\n\n";
        } else {
            mod_rs += "pub fn enter_fallback() {}\n\n";
        }

        // Every run of a test resets `polling`, so that the run waits for background work again.
        self.rewriter.runner_items.insert("polling".to_owned());

        let mut uncopied = self.context.env.course.texts("grader/runner/src");

        // The template `runner.rs.in` has a replacement for `protocol.rs`, and unit tests are not
        // needed.
        uncopied.retain(|path, _| path != "protocol.rs" && !path.ends_with("/tests.rs"));
        // Without tokio, `aio` must not be copied, although other modules still mention it.
        uncopied.retain(|path, _| has_tokio || module_of(path) != "aio");

        // Copy one file at a time, because each copy may refer to further modules.
        while let Some((path, text)) = self.take_referenced(&mut uncopied) {
            self.add_rewritten(&format!("runner/{path}"), &text, Origin::Runner);
            let is_top_level = !path.contains('/');
            if is_top_level {
                mod_rs += &format!("pub mod {};\n", module_of(&path));
            }
        }
        self.add("runner/mod.rs", mod_rs.trim_end().to_owned() + "\n");
    }

    /// Removes from `files` a file of the `runner` crate whose module an already copied file refers
    /// to. Returns the file's path and text, or `None` if no further file is needed.
    fn take_referenced(&self, files: &mut BTreeMap<String, String>) -> Option<(String, String)> {
        let named = &self.rewriter.runner_items;
        let path = files
            .keys()
            .find(|path| named.contains(module_of(path)))?
            .clone();
        files.remove_entry(&path)
    }
}

/// Returns the top-level module that a relative path belongs to.
fn module_of(path: &str) -> &str {
    path.split(['/', '.']).next().unwrap_or(path)
}
