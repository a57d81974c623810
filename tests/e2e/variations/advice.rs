//! Every command that a message advises can be pasted into a shell as it is.
//!
//! The first test reads the grader's sources, so it covers each message that is added. The others
//! paste real advice, in folders whose names need quotes.

use std::fmt::Display;
use std::os::unix::fs::symlink;
use std::process::Command;
use std::sync::LazyLock;
use std::{env, fs, iter};

use clap::CommandFactory;
use moulinette_cli::{Cli, Program};
use moulinette_model::command_line::{CommandLine, Context};
use proc_macro2::{TokenStream, TokenTree};
use syn::visit::{self, Visit};
use tempfile::TempDir;

use crate::support::{Marker, Outcome, PROGRAM, accessible_dir, finish, repository};

/// The commands that a message may spell out, since they need nothing of the current run. The
/// crates that lie below `advise!` use them.
const SELF_CONTAINED: [&str; 5] = ["--help", "doctor", "kit clean", "show --policy", "schema"];

/// The program's parser of arguments.
static PARSER: LazyLock<clap::Command> = LazyLock::new(|| {
    let program = Program {
        embedded: crate::support::embedded(),
        engine_digest: "",
        english_policy: "",
        french_policy: "",
        english_guide: "",
        french_guide: "",
    };
    program.install();
    Cli::command()
});

/// The texts of a source file, without its comments and its tests.
#[derive(Default)]
struct Texts {
    /// The templates of `advise!`.
    templates: Vec<String>,
    /// All other string literals.
    literals: Vec<String>,
}

impl Texts {
    fn read_tokens(&mut self, tokens: TokenStream) {
        let mut is_advice = false;
        for token in tokens {
            match token {
                TokenTree::Ident(name) => is_advice = name == "advise",
                TokenTree::Group(group) if is_advice => self.read_advice(group.stream()),
                TokenTree::Group(group) => self.read_tokens(group.stream()),
                TokenTree::Literal(literal) => {
                    if let syn::Lit::Str(text) = syn::Lit::new(literal) {
                        self.literals.push(text.value());
                    }
                }
                TokenTree::Punct(_) => {}
            }
        }
    }

    fn read_advice(&mut self, arguments: TokenStream) {
        let first = arguments.into_iter().take(1).collect();
        if let Ok(template) = syn::parse2::<syn::LitStr>(first) {
            self.templates.push(template.value());
        }
    }
}

impl<'ast> Visit<'ast> for Texts {
    fn visit_item_mod(&mut self, item: &'ast syn::ItemMod) {
        if item.ident != "tests" {
            visit::visit_item_mod(self, item);
        }
    }

    fn visit_attribute(&mut self, attribute: &'ast syn::Attribute) {
        if let syn::Meta::List(list) = &attribute.meta {
            self.read_tokens(list.tokens.clone());
        }
    }

    fn visit_lit_str(&mut self, literal: &'ast syn::LitStr) {
        self.literals.push(literal.value());
    }

    fn visit_macro(&mut self, call: &'ast syn::Macro) {
        if call
            .path
            .segments
            .last()
            .is_some_and(|name| name.ident == "advise")
        {
            self.read_advice(call.tokens.clone());
        } else {
            self.read_tokens(call.tokens.clone());
        }
    }
}

/// Returns the texts of each Rust source and message file of the grader, with its path.
fn texts_of_the_grader() -> Vec<(String, Texts)> {
    let root = repository().join("grader");
    let mut files = Vec::new();
    for entry in walkdir::WalkDir::new(&root).into_iter().flatten() {
        let name = entry
            .path()
            .strip_prefix(&root)
            .expect("the walk starts there")
            .display()
            .to_string();
        let is_test = name.contains("tests") || name.contains("model_test");
        let read = || fs::read_to_string(entry.path()).expect("it is text");

        let mut texts = Texts::default();
        // The help knows no context of a run. Its English is in doc comments, which are skipped too.
        if name.ends_with(".ftl") && !name.ends_with("help.fr.ftl") {
            texts.literals = read().lines().map(str::to_owned).collect();
        } else if name.ends_with(".rs") && !is_test {
            texts.visit_file(&syn::parse_file(&read()).expect("it compiles"));
        }
        files.push((name, texts));
    }
    files
}

fn is_accepted(arguments: impl IntoIterator<Item = String>) -> bool {
    let line = iter::once("moulinette".to_owned()).chain(arguments);
    match PARSER.clone().try_get_matches_from(line) {
        Ok(_) => true,
        Err(error) => error.kind() == clap::error::ErrorKind::DisplayHelp,
    }
}

/// Returns whether the program accepts `template`, alone and with every option that may be added.
fn is_valid_template(template: &str) -> bool {
    let is_placeholder =
        |word: &str| word != "{}" && word.contains(|c: char| c.is_uppercase() || "{<".contains(c));
    if template.split(' ').any(is_placeholder) {
        return false;
    }

    let full_context = Context {
        course: Some("course".into()),
        rubrics: Some("rubrics".into()),
        assignment: Some("week".to_owned()),
        cache_dir: Some("cache".into()),
        sandbox: Some("strict".to_owned()),
        allow_host_loopback: true,
        ..Context::default()
    };

    // A value may have to be a name or a number, so try each mixture of both. The name is also a
    // kind of remark.
    let count = template.matches("{}").count();
    (0..1 << count).any(|mixture: usize| {
        let value = |index: usize| -> &dyn Display {
            if mixture >> index & 1 == 0 {
                &"unread"
            } else {
                &1
            }
        };
        let line = CommandLine::new(template, &Vec::from_iter((0..count).map(value)));
        is_accepted(line.arguments(&Context::default()))
            && is_accepted(line.arguments(&full_context))
    })
}

/// Returns the commands that `text` spells out, although they should come from `advise!`.
fn spelled_out_commands(text: &str, subcommands: &[String]) -> Vec<String> {
    // A comment in a generated file is read later, by anyone.
    if text.starts_with('#') {
        return Vec::new();
    }
    let starts_with_subcommand = |text: &str| {
        let first_word = text.split([' ', '`']).next().unwrap_or_default();
        subcommands.iter().any(|name| name == first_word)
    };

    let mut found = Vec::new();
    for (start, name) in text.match_indices("moulinette ") {
        let arguments = text[start + name.len()..]
            .split('`')
            .next()
            .unwrap_or_default();
        let is_command = starts_with_subcommand(arguments)
            || (text[..start].ends_with('`') && !arguments.is_empty());
        let is_self_contained = SELF_CONTAINED.iter().any(|it| arguments.starts_with(it))
            && is_accepted(arguments.split(' ').map(str::to_owned));
        if is_command && !is_self_contained {
            found.push(format!("moulinette {arguments}"));
        }
    }

    // Without the program's name, a subcommand can be mentioned, but not advised.
    let parts: Vec<&str> = text.split('`').collect();
    for pair in parts.chunks_exact(2) {
        let (before, code) = (pair[0].to_lowercase(), pair[1]);
        let is_advised =
            before.ends_with("run ") || before.ends_with("lancez ") || code.contains(" -");
        if is_advised && starts_with_subcommand(code) {
            found.push(code.to_owned());
        }
    }
    found
}

fn subcommands() -> Vec<String> {
    PARSER
        .get_subcommands()
        .map(|it| it.get_name().to_owned())
        .collect()
}

#[test]
fn every_advised_command_is_built_by_the_macro_and_is_valid() {
    let subcommands = subcommands();
    let mut problems = Vec::new();
    let mut template_count = 0;
    for (file, texts) in texts_of_the_grader() {
        template_count += texts.templates.len();
        for template in texts.templates.iter().filter(|it| !is_valid_template(it)) {
            problems.push(format!("{file}: the program does not accept `{template}`"));
        }
        for literal in &texts.literals {
            for command in spelled_out_commands(literal, &subcommands) {
                problems.push(format!("{file}: build `{command}` with `advise!`"));
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
    assert!(template_count > 30, "the search is broken");
}

#[test]
fn faulty_advice_is_recognised() {
    for template in [
        "rescore --apply",
        "grade DIR",
        "verify {id}",
        "history {} --undo",
    ] {
        assert!(!is_valid_template(template), "{template}");
    }
    for text in [
        "run `moulinette rescore {dir}`",
        "run `cohort` again",
        "try `rescore --apply`",
        "see `moulinette schema`",
    ] {
        assert!(
            !spelled_out_commands(text, &subcommands()).is_empty(),
            "{text}"
        );
    }
}

/// A folder with an adopted course, in which a shell finds the program as `moulinette`.
struct Shell(TempDir);

impl Shell {
    fn new() -> Self {
        let shell = Self(accessible_dir());
        shell.write_crate("starters", "0");
        shell.write_crate("solutions", "2 * n");
        shell.write(
            "solutions/twice/tests/t.rs",
            "#[test] fn doubles() { assert_eq!(twice::twice(2), 4); }",
        );

        fs::create_dir(shell.0.path().join("bin")).expect("it is new");
        symlink(PROGRAM, shell.0.path().join("bin/moulinette")).expect("it is new");
        shell
    }

    fn write(&self, path: &str, text: &str) {
        let path = self.0.path().join(path);
        fs::create_dir_all(path.parent().expect("it is in a folder")).expect("it can be made");
        fs::write(path, text).expect("it can be written");
    }

    fn read(&self, path: &str) -> String {
        fs::read_to_string(self.0.path().join(path)).expect("it was written")
    }

    fn write_crate(&self, folder: &str, body: &str) {
        let manifest = "[package]\nname = 'twice'\nversion = '0.1.0'\nedition = '2021'\n";
        self.write(&format!("{folder}/twice/Cargo.toml"), manifest);
        let library = format!("pub fn twice(n: u32) -> u32 {{ let _ = n; {body} }}");
        self.write(&format!("{folder}/twice/src/lib.rs"), &library);
    }

    /// Runs `line`. The cache is its own, since other tests replace the last grading.
    fn run(&self, line: &str) -> Outcome {
        let path = format!(
            "{}/bin:{}",
            self.0.path().display(),
            env::var("PATH").expect("it is set")
        );
        let mut command = Command::new("sh");
        command.args(["-c", line]).current_dir(&self.0);
        command
            .env("PATH", path)
            .env("COLUMNS", "60")
            .env_remove("RUSTC");
        command.env("MOULINETTE_CACHE", self.0.path().join("cache"));
        finish(command)
    }

    /// Runs the command in the output of `earlier` that starts with `subcommand`.
    #[track_caller]
    fn paste(&self, earlier: &Outcome, subcommand: &str) -> Outcome {
        let output = format!("{}{}", earlier.stdout, earlier.stderr);
        let start = output
            .find(&format!("moulinette {subcommand}"))
            .expect(&output);
        let command = output[start..].split(['`', '\n']).next();
        self.run(command.expect("a split has a first part"))
    }
}

#[test]
fn pasted_advice_works_for_a_student_and_a_class() {
    let shell = Shell::new();
    let adopted =
        shell.run("moulinette new course 'my course' --starters starters --solutions solutions");
    shell.paste(&adopted.expect(0), "verify").expect(0);

    shell.write_crate("up/Ada's work", "n");
    let graded = shell.run(r#"moulinette grade "up/Ada's work" --course 'my course'"#);
    let explained = shell.paste(&graded, "explain").expect(0);
    let in_full = shell.paste(&explained, "explain").expect(0);
    shell.write_crate("up/Ada's work", "2 * n");
    shell.paste(&in_full, "replay").expect(0);

    // The checks earn 30 of 40 points, and the other 10 are awaited.
    let rubric = "exercise = 'twice'\ncriterion = [
        { id = 'tests', title = 'Tests', points = 30, checks = ['*'] },
        { id = 'design', title = 'Design', points = 10, manual = true }]";
    shell.write("my course/rubrics/twice.toml", rubric);
    let class = shell
        .run("moulinette cohort up --course 'my course' --output 'week 9'")
        .expect(0);
    assert!(
        class.stdout.contains("automatic part: mean 100.0"),
        "{}",
        class.stdout
    );
    assert!(
        shell
            .read("week 9/grades.csv")
            .contains("notes,automatic_part")
    );
    assert!(
        shell
            .read("week 9/index.html")
            .contains("Mean (automatic part)")
    );

    // The files of a class are read from any folder.
    let dir = shell.0.path().join("week 9").canonicalize().unwrap();
    for file in ["week 9/index.html", "week 9/grades.csv"] {
        let text = shell.read(file);
        assert!(text.contains(&format!("moulinette mark '{}'", dir.display())));
        assert!(!text.contains(" 'week 9'"), "{text}");
    }

    Marker::open(&shell.0.path().join("week 9")).give("Ada_s_work", 6.0, 10);
    let rescored = shell.paste(&class, "rescore").expect(0);
    assert!(rescored.stdout.contains("mean 90.0"), "{}", rescored.stdout);
    let history = shell.run("moulinette history 'week 9'");
    shell.paste(&history, "history").expect(0);

    shell.write("new rubrics/twice.toml", &rubric.replace("30", "10"));
    let rescore = "moulinette rescore 'week 9' --rubrics 'new rubrics' --apply";
    let applied = shell.run(rescore).expect(0);
    assert!(applied.stdout.contains("mean 80.0"), "{}", applied.stdout);
}
