//! Asks the compiler and clippy about the builds that are graded.
//!
//! Each tool gets the sources and the flags that the checks were compiled with, so `cfg` and macros
//! mean the same to the lints as to the checks.

use std::collections::BTreeMap;
use std::io::BufReader;

use fs_err::File;

use super::builds::{Build, Place};
use super::dump::{self, Item, Locate};
use super::graph::{Graph, Limits};
use super::scope::Extent;
use super::stop::{Memo, Stop};
use crate::diagnostics::{self, Message};
use crate::rustc::{BuildError, Builder, ClippyOptions, Compilation, Purpose};

/// The graded builds of a submission, with the facts that were needed so far.
pub(super) struct Graded<'a> {
    builder: &'a Builder<'a>,
    pub(super) builds: &'a [Build<'a>],
    /// Whether the calls of methods are needed for all builds, and not only for those of tests.
    needs_calls: bool,
    graph: Memo<Graph<'a>>,
    tested: Memo<BTreeMap<usize, Extent<'a>>>,
}

impl<'a> Graded<'a> {
    pub(super) fn new(
        builder: &'a Builder<'a>,
        builds: &'a [Build<'a>],
        needs_calls: bool,
    ) -> Self {
        Self {
            builder,
            builds,
            needs_calls,
            graph: Memo::default(),
            tested: Memo::default(),
        }
    }

    /// Returns the items of all builds.
    pub(super) fn graph(&self) -> Result<&Graph<'a>, Stop> {
        self.graph.get(|| {
            let mut graph = Graph::default();
            for (index, build) in self.builds.iter().enumerate() {
                let locate = |name: &str, positions| build.locate_positions(name, positions);
                let with_calls = self.needs_calls || build.has_tests();
                let items = read_items(self.builder, build.compilation, &locate, with_calls)?;
                graph.add(index, items);
            }
            Ok(graph)
        })
    }

    /// Returns whether any of these `places` of the build with this `index` is graded. In a build
    /// of tests, that is only the code which the course's tests can use. The rest may be the
    /// student's own tests and their helpers.
    pub(super) fn counts(&self, index: usize, places: &[Place<'a>]) -> Result<bool, Stop> {
        if !self.builds[index].has_tests() {
            return Ok(true);
        }
        let tested = self.tested.get(|| self.find_tested())?;
        let extent = &tested[&index];
        Ok(places.iter().any(|it| extent.contains(it.path, &it.bytes)))
    }

    /// Returns, by the index of each build of tests, the code that the course's tests can use.
    fn find_tested(&self) -> Result<BTreeMap<usize, Extent<'a>>, Stop> {
        let graph = self.graph()?;
        let limits = Limits {
            skips_body: &|_| false,
            needs_callers: false,
        };

        let mut tested = BTreeMap::new();
        for (index, build) in self.builds.iter().enumerate() {
            if !build.has_tests() {
                continue;
            }

            // The search starts at the course's tests, which are the items outside the student's
            // files. An integration test without work files has no other items.
            let is_all_of_course = build.compilation.own_files.is_empty();
            let mut roots = Vec::from_iter(0..graph.items.len());
            roots.retain(|item| graph.builds[*item] == index);
            roots.retain(|item| is_all_of_course || graph.items[*item].is_foreign);

            let reached = graph.reach(roots, &limits).into_iter();
            tested.insert(index, Extent::of(reached.map(|item| &graph.items[item])));
        }
        Ok(tested)
    }

    /// Returns the code that the build with this `index` has, and that the library and the programs
    /// lack.
    pub(super) fn added_code(&self, index: usize) -> Result<Extent<'a>, Stop> {
        let graph = self.graph()?;
        let items_of = |is_wanted: &dyn Fn(usize) -> bool| {
            let items = graph.items.iter().zip(&graph.builds);
            Extent::of(items.filter_map(|(item, build)| is_wanted(*build).then_some(item)))
        };

        let ordinary = items_of(&|build| self.builds[build].compilation.purpose == Purpose::Code);
        let mut added = Extent::default();
        added.starts = &items_of(&|build| build == index).starts - &ordinary.starts;
        Ok(added)
    }

    /// Runs clippy with `options` on `build`, and returns the messages.
    pub(super) fn run_clippy(
        &self,
        build: &Build<'_>,
        options: &ClippyOptions,
    ) -> Result<Vec<Message>, Stop> {
        let use_clippy = |job: &mut _| self.builder.use_clippy(job, options);
        let Some(outcome) = self
            .builder
            .repeat_with_clippy(build.compilation, use_clippy)?
        else {
            let reason = "a file or folder beside the crate's root file is named `clippy`";
            return Err(Stop::undecided(reason));
        };

        if outcome.termination.success() {
            Ok(diagnostics::read(&outcome.stderr))
        } else if build.has_tests() {
            // The tests may be the cause, and a message could quote a secret test.
            let ending = outcome.termination;
            Err(Stop::undecided(&format!("with the tests, clippy {ending}")))
        } else {
            Err(Stop::of_tool(&outcome))
        }
    }
}

/// Returns the items of a copied `compilation`. The uses of methods are included only `with_calls`.
pub(super) fn read_items<'a>(
    builder: &Builder<'_>,
    compilation: &Compilation,
    locate: Locate<'_, 'a>,
    with_calls: bool,
) -> Result<Vec<Item<'a>>, Stop> {
    let unreadable = |source| BuildError::Read {
        path: builder.directory.to_owned(),
        source,
    };
    let open = |form: &str| -> Result<_, Stop> {
        let path = builder
            .dump(compilation, form)?
            .map_err(|outcome| Stop::undecided(&format!("the compiler {}", outcome.termination)))?;

        // The open file stays readable, and its space is freed once it is closed.
        let file = File::open(&path).map_err(unreadable)?;
        fs_err::remove_file(&path).map_err(unreadable)?;
        Ok(BufReader::new(file))
    };

    let mut items = dump::read_hir(open("hir-tree")?, locate).map_err(unreadable)?;
    if with_calls {
        dump::read_thir(open("thir-flat")?, &mut items).map_err(unreadable)?;
    }
    Ok(items)
}
