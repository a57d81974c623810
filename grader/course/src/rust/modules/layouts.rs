//! Small crates that show each rule by which rustc finds the file of a module.

use std::collections::{BTreeMap, BTreeSet};

/// The files of one crate.
#[derive(Debug)]
pub struct Layout {
    /// The rule that the layout shows.
    pub name: &'static str,
    /// The path and the text of each file that `rustc --test` reads. The first is the crate root.
    compiled: &'static [(&'static str, &'static str)],
    /// Empty files that only a wrong rule would lead to.
    unused: &'static [&'static str],
}

impl Layout {
    /// Returns the path of the crate root.
    pub fn root(&self) -> &'static str {
        self.compiled[0].0
    }

    /// Returns the paths of the files that `rustc --test` reads.
    pub fn compiled_paths(&self) -> BTreeSet<String> {
        let paths = self.compiled.iter().map(|(path, _)| (*path).to_owned());
        paths.collect()
    }

    /// Returns the text of every file, by its path.
    pub fn all_files(&self) -> BTreeMap<String, String> {
        let mut files = BTreeMap::new();
        for &(path, text) in self.compiled {
            files.insert(path.to_owned(), text.to_owned());
        }
        for &path in self.unused {
            files.insert(path.to_owned(), String::new());
        }
        files
    }
}

/// One layout for each rule.
pub const LAYOUTS: &[Layout] = &[
    Layout {
        name: "submodules are below `name.rs` and beside `mod.rs`",
        compiled: &[
            ("src/lib.rs", "mod a; mod b;"),
            ("src/a.rs", "mod x;"),
            ("src/a/x.rs", ""),
            ("src/b/mod.rs", "mod y;"),
            ("src/b/y/mod.rs", ""),
        ],
        unused: &["src/x.rs", "src/b/mod/y.rs", "src/lib/a.rs"],
    },
    Layout {
        name: "submodules are beside a crate root of any name",
        compiled: &[("tests/sums.rs", "mod common;"), ("tests/common.rs", "")],
        unused: &["tests/sums/common.rs"],
    },
    Layout {
        name: "a crate root may be in the top folder",
        compiled: &[("main.rs", "mod a;"), ("a.rs", "mod b;"), ("a/b.rs", "")],
        unused: &["b.rs"],
    },
    Layout {
        name: "each inline module adds a folder",
        compiled: &[
            ("src/lib.rs", "mod a { mod b { mod c; } }"),
            ("src/a/b/c.rs", "mod d { mod e; }"),
            ("src/a/b/c/d/e.rs", ""),
        ],
        unused: &["src/c.rs", "src/a/b/d/e.rs"],
    },
    Layout {
        name: "a path outside inline modules is relative to the file",
        compiled: &[
            ("src/lib.rs", "mod a;"),
            (
                "src/a.rs",
                r#"#[path = "x.rs"] mod b; #[path = "./../y.txt"] mod c;"#,
            ),
            ("src/x.rs", ""),
            ("y.txt", ""),
        ],
        unused: &["src/a/x.rs", "src/a/b.rs", "src/y.txt"],
    },
    Layout {
        name: "a path inside an inline module is relative to the module's folder",
        compiled: &[
            ("src/lib.rs", r#"mod a { #[path = "x.rs"] mod b; } mod c;"#),
            ("src/a/x.rs", ""),
            ("src/c.rs", r#"mod d { #[path = "y.rs"] mod e; }"#),
            ("src/c/d/y.rs", ""),
        ],
        unused: &["src/x.rs", "src/y.rs", "src/d/y.rs"],
    },
    Layout {
        name: "a path on an inline module names a folder",
        compiled: &[
            ("src/lib.rs", "mod a;"),
            (
                "src/a.rs",
                r#"#[path = "p"] mod b { mod c; #[path = "q"] mod d { mod e; } }"#,
            ),
            ("src/p/c.rs", ""),
            ("src/p/q/e.rs", ""),
        ],
        unused: &["src/a/b/c.rs", "src/a/p/c.rs", "src/q/e.rs"],
    },
    Layout {
        name: "the path of an inline module may be an inner attribute",
        compiled: &[
            ("src/lib.rs", r#"mod a { #![path = "p"] mod b; }"#),
            ("src/p/b.rs", ""),
        ],
        unused: &["src/a/b.rs"],
    },
    Layout {
        name: "submodules are beside a file that a path names",
        compiled: &[
            ("src/lib.rs", r#"#[path = "p/x.rs"] mod a;"#),
            ("src/p/x.rs", "mod b; mod c { mod d; }"),
            ("src/p/b.rs", ""),
            ("src/p/c/d.rs", ""),
        ],
        unused: &["src/p/x/b.rs", "src/a/b.rs", "src/p/x/c/d.rs"],
    },
    Layout {
        name: "a raw identifier loses its prefix",
        compiled: &[
            ("src/lib.rs", "mod r#type; mod r#match { mod r#fn; }"),
            ("src/type.rs", ""),
            ("src/match/fn/mod.rs", ""),
        ],
        unused: &["src/r#type.rs"],
    },
    Layout {
        name: "a path may be any string literal",
        compiled: &[
            (
                "src/lib.rs",
                r#"#[path = r"x.rs"] mod a; #[path = "\x79.rs"] mod b;"#,
            ),
            ("src/x.rs", ""),
            ("src/y.rs", ""),
        ],
        unused: &["src/a.rs", "src/b.rs"],
    },
    Layout {
        name: "only the first path counts",
        compiled: &[
            ("src/lib.rs", r#"#[path = "x.rs"] #[path = "y.rs"] mod a;"#),
            ("src/x.rs", ""),
        ],
        unused: &["src/y.rs"],
    },
    Layout {
        name: "a conditional path counts if its condition holds",
        compiled: &[
            (
                "src/lib.rs",
                r#"#[cfg_attr(windows, path = "w.rs")] #[cfg_attr(unix, path = "u.rs")] mod a;
                #[cfg_attr(windows, path = "w.rs")] mod b;
                #[cfg_attr(test, allow(unused), cfg_attr(unix, path = "p"))] mod c { mod d; }"#,
            ),
            ("src/u.rs", ""),
            ("src/b.rs", ""),
            ("src/p/d.rs", ""),
        ],
        unused: &["src/w.rs", "src/a.rs", "src/c/d.rs"],
    },
];
