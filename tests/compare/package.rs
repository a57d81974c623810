//! Makes the folders of one combination: the starter, the solution, and a student's work.

use std::collections::BTreeMap;
use std::fs;
use std::io::{Cursor, Write};
use std::path::Path;

use flate2::Compression;
use flate2::write::GzEncoder;

use crate::combination::{
    Change, Combination, Config, Data, Edition, Feature, Flaw, Kind, Layout, Names, Targets,
};
use crate::{Result, sentinels};

/// File contents by relative path.
pub type Files = BTreeMap<String, Vec<u8>>;

/// The part that a package plays.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    Starter,
    Solution,
    /// A student's work as it is submitted.
    Upload(Work),
    /// The same work with all tests of the course, for `cargo test`.
    Oracle(Work),
}

/// A submission. Only the right and the wrong work are compared with cargo.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Work {
    Right,
    Wrong,
    /// `double` fails in a way that could harm the tests of `square`.
    Disruptive,
    /// `double` is `todo!()`.
    StubFunction,
    DeletedFunction,
    /// The program does nothing. Without a program, both functions are `todo!()`.
    StubFile,
    DeletedFile,
}

impl Work {
    pub const BOTH: [Self; 2] = [Self::Right, Self::Wrong];

    pub fn name(self) -> &'static str {
        match self {
            Self::Right => "right",
            Self::Wrong => "wrong",
            Self::Disruptive => "disruptive",
            Self::StubFunction => "stub-function",
            Self::DeletedFunction => "deleted-function",
            Self::StubFile => "stub-file",
            Self::DeletedFile => "deleted-file",
        }
    }
}

/// One version of the package of a combination.
#[derive(Clone, Copy)]
pub struct Package<'a> {
    pub combination: &'a Combination,
    pub role: Role,
}

/// Adds a text file.
pub fn add(files: &mut Files, path: &str, text: impl Into<String>) {
    files.insert(path.to_owned(), text.into().into_bytes());
}

/// Moves `files` into `folder`.
fn nest(folder: &str, files: Files) -> Files {
    let nested = |(path, bytes)| (format!("{folder}/{path}"), bytes);
    files.into_iter().map(nested).collect()
}

impl<'a> Package<'a> {
    pub fn new(combination: &'a Combination, role: Role) -> Self {
        Self { combination, role }
    }

    /// Returns the name of the package.
    pub fn name(&self) -> String {
        let tag = self.combination.tag();
        match (self.combination.names, self.role) {
            (Names::Hyphen, _) => format!("lab-{tag}"),
            (Names::Ref, Role::Solution) => format!("lab{tag}_ref"),
            (Names::Solution, Role::Solution) => format!("lab{tag}_solution"),
            _ => format!("lab{tag}"),
        }
    }

    /// Returns the name by which code imports the package's library.
    pub fn library(&self) -> String {
        match self.combination.names {
            Names::LibName => format!("logic{}", self.combination.tag()),
            _ => self.name().replace('-', "_"),
        }
    }

    /// Returns the name of the package's program.
    pub fn program(&self) -> String {
        match self.combination.targets {
            Targets::SrcBin | Targets::LibAndSrcBin => "tool".to_owned(),
            _ => self.name(),
        }
    }

    /// Returns the name of the package's path crate.
    pub fn support(&self) -> String {
        format!("support{}", self.combination.tag())
    }

    /// Returns the folder of the package's manifest.
    pub fn folder(&self) -> String {
        match self.combination.layout {
            Layout::Workspace => format!("{}/{}", self.workspace(), self.name()),
            _ => self.name(),
        }
    }

    fn workspace(&self) -> String {
        format!("workspace{}", self.combination.tag())
    }

    /// Returns the folder of the crate of tests, in the layout that has one.
    pub fn test_crate_folder(&self) -> String {
        let starter = Self::new(self.combination, Role::Starter).name();
        match self.combination.names {
            Names::Test => format!("{starter}_test"),
            _ => starter,
        }
    }

    pub fn edition(&self) -> &'static str {
        match self.combination.edition {
            Edition::E2024 if self.change() == Change::OtherEdition => "2021",
            _ if self.change() == Change::OtherEdition => "2024",
            Edition::E2015 => "2015",
            Edition::E2018 => "2018",
            Edition::E2021 => "2021",
            Edition::E2024 => "2024",
        }
    }

    /// Returns the student's change, if this is a student's work.
    pub fn change(&self) -> Change {
        match self.role {
            Role::Starter | Role::Solution => Change::None,
            Role::Upload(_) | Role::Oracle(_) => self.combination.change,
        }
    }

    /// Returns whether the package has the course's integration tests.
    fn has_test_files(&self) -> bool {
        let has_all_tests = matches!(self.role, Role::Solution | Role::Oracle(_));
        has_all_tests && self.combination.layout != Layout::TestCrate
    }

    /// Returns the package's files, and the files of its workspace and its path crate.
    pub fn files(&self) -> Result<Files> {
        let mut own = self.sources();

        // The starter would fill the gap in a partial upload.
        let needs_whole_crate =
            matches!(self.role, Role::Upload(Work::StubFile | Work::DeletedFile));
        let is_partial = self.change() == Change::OnlyOwnFiles && !needs_whole_crate;
        if matches!(self.role, Role::Upload(_)) && is_partial {
            // Without a starter, the student has written every source file.
            if self.combination.layout != Layout::NoStarter {
                own.retain(|path, _| *path == self.logic_file());
            }
            return Ok(nest(&self.folder(), own));
        }

        add(&mut own, "Cargo.toml", self.manifest());
        if self.has_test_files() {
            own.extend(self.test_files("tests/all.rs"));
        }
        if self.has_test_files() || self.combination.kind == Kind::Unit {
            own.extend(self.test_data());
        }
        if self.role == Role::Solution {
            own.extend(self.private_files(&own)?);
        } else {
            add(&mut own, "README.md", "Write two functions.\n");
        }

        let mut files = nest(&self.folder(), own);
        files.extend(self.surroundings());
        Ok(files)
    }

    /// Returns the crate of tests. `packages` is the path from there to the folder of the packages.
    pub fn test_crate(&self, packages: &str) -> Files {
        let mut files = self.test_files("src/main.rs");
        files.extend(self.test_data());
        files.extend(self.cargo_config());

        let folder = self.test_crate_folder();
        let name = match self.combination.names {
            Names::Test => folder.clone(),
            _ => format!("checks{}", self.combination.tag()),
        };
        let manifest = format!(
            "[package]\nname = '{name}'\nversion = '0.1.0'\nedition = '{}'\n\n\
             [dependencies]\n{} = {{ path = '{packages}/{}' }}\n",
            self.edition(),
            self.name(),
            self.folder()
        );
        add(&mut files, "Cargo.toml", manifest);
        nest(&folder, files)
    }

    fn manifest(&self) -> String {
        let combination = self.combination;
        let mut text = format!("[package]\nname = '{}'\nversion = '0.1.0'\n", self.name());
        text += &match combination.layout {
            Layout::Workspace => "edition.workspace = true\n".to_owned(),
            _ => format!("edition = '{}'\n", self.edition()),
        };

        if combination.names == Names::LibName {
            text += &format!("\n[lib]\nname = '{}'\n", self.library());
        }
        if combination.layout == Layout::PathCrate {
            let support = self.support();
            text += &format!("\n[dependencies]\n{support} = {{ path = '../{support}' }}\n");
        }
        text += match combination.feature {
            Feature::None => "",
            Feature::Default => "\n[features]\ndefault = ['extra']\nextra = []\n",
            Feature::Off | Feature::Required => "\n[features]\nextra = []\n",
        };

        if self.has_test_files() {
            // In the edition 2015, one declared test turns off the search for the others.
            let declares_tests = combination.feature == Feature::Required;
            if declares_tests {
                text = text.replacen("version", "autotests = true\nversion", 1);
                text += "\n[[test]]\nname = 'extra'\nrequired-features = ['extra']\n";
            }
            if combination.flaw == Some(Flaw::NoHarness) {
                text += "\n[[test]]\nname = 'all'\nharness = false\n";
            }
        }
        text
    }

    /// Returns the workspace, the path crate and cargo's configuration.
    fn surroundings(&self) -> Files {
        let mut files = Files::new();
        let mut root = self.folder();

        if self.combination.layout == Layout::Workspace {
            root = self.workspace();
            let manifest = format!(
                "[workspace]\nresolver = '2'\nmembers = ['{}']\npackage.edition = '{}'\n",
                self.name(),
                self.edition()
            );
            add(&mut files, &format!("{root}/Cargo.toml"), manifest);
        }
        if self.combination.layout == Layout::PathCrate {
            let support = self.support();
            let manifest = format!("[package]\nname = '{support}'\nedition = '2021'\n");
            add(&mut files, &format!("{support}/Cargo.toml"), manifest);
            let source = "pub const ONE: u32 = 1;\n";
            add(&mut files, &format!("{support}/src/lib.rs"), source);
        }

        files.extend(nest(&root, self.cargo_config()));
        files
    }

    fn cargo_config(&self) -> Files {
        let text = match self.combination.config {
            Config::None => return Files::new(),
            Config::Cfg => "[build]\nrustflags = ['--cfg', 'simulated']\n",
            Config::Env => "[env]\nLAB_MODE = 'exam'\n",
        };
        Files::from([(".cargo/config.toml".to_owned(), text.into())])
    }

    /// Returns the files of the solution that no test uses. `others` are its other files.
    fn private_files(&self, others: &Files) -> Result<Files> {
        let mut files = Files::new();
        let mut paths = vec!["README.md"];

        match self.combination.data {
            Data::IncludeStr | Data::RelativePath | Data::ManifestDir => {
                paths.push("data/answers.txt");
            }
            Data::SolutionOnly => paths.push("data/table.txt"),
            Data::BuildScript => {
                paths.push("data/table.txt");
                let copy = "let out = ::std::env::var(\"OUT_DIR\").unwrap();\n    \
                            ::std::fs::copy(\"data/table.txt\", out + \"/table.txt\").unwrap();";
                add(&mut files, "build.rs", self.build_script(copy));
            }
            Data::Zip | Data::TarGz => {
                let path = self.logic_file();
                let source = &others[&path];
                let (name, archive) = match self.combination.data {
                    Data::Zip => ("handin.zip", pack_zip(&path, source)?),
                    _ => ("handin.tar.gz", pack_tar_gz(&path, source)?),
                };
                files.insert(name.to_owned(), archive);
                let read = format!("let _ = ::std::fs::read(\"{name}\");");
                add(&mut files, "build.rs", self.build_script(&read));
            }
            Data::Unused => paths.extend(["data/answers.txt", "tests/notes.txt"]),
            Data::None | Data::Listing | Data::Readme => {}
        }

        for path in paths {
            add(&mut files, path, sentinels::private(self.combination, path));
        }
        Ok(files)
    }

    fn build_script(&self, body: &str) -> String {
        let sentinel = sentinels::private(self.combination, "build.rs");
        format!("// {sentinel}\nfn main() {{\n    {body}\n}}\n")
    }
}

/// Returns a compressed archive of one file.
pub fn pack_zip(path: &str, bytes: &[u8]) -> Result<Vec<u8>> {
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    let options = zip::write::SimpleFileOptions::default()
        .compression_method(zip::CompressionMethod::Deflated);
    archive.start_file(path, options)?;
    archive.write_all(bytes)?;
    Ok(archive.finish()?.into_inner())
}

/// Returns a compressed archive of one file.
pub fn pack_tar_gz(path: &str, bytes: &[u8]) -> Result<Vec<u8>> {
    let mut archive = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::default()));
    let mut header = tar::Header::new_gnu();
    header.set_size(bytes.len() as u64);
    header.set_mode(0o644);
    archive.append_data(&mut header, path, bytes)?;
    Ok(archive.into_inner()?.finish()?)
}

/// Writes `files` below `root`.
pub fn write(root: &Path, files: &Files) -> Result<()> {
    for (path, bytes) in files {
        let file = root.join(path);
        fs::create_dir_all(file.parent().unwrap_or(root))?;
        fs::write(file, bytes)?;
    }
    Ok(())
}
