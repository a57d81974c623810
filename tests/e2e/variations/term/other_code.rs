//! Repositories that have other code than the work, or whose work cannot be read.

use super::repositories::{Repository, START, week, write_list};
use super::{ago, due, site, solution, write_rules};
use crate::support::{Site, assert_contains};

const POINTER: &str = "version https://git-lfs.github.com/spec/v1\noid sha256:0123\nsize 42\n";

/// A Cargo package: its folder, its name and the code of its library.
type Package<'a> = (&'a str, &'a str, &'a str);

/// Creates the repository of `student`, whose last commit has only the `packages`, and is on time.
fn push(site: &Site, student: &str, packages: &[Package<'_>]) {
    let repository = Repository::new(site, student);
    repository.git(&["rm", "-r", "--quiet", "one"], ago(110));

    for (folder, name, code) in packages {
        let manifest = format!("[package]\nname = '{name}'\nedition = '2024'\n");
        site.write(&format!("server/{student}/{folder}/Cargo.toml"), manifest);
        site.write(&format!("server/{student}/{folder}/src/lib.rs"), code);
    }
    repository.git(&["add", "--all"], ago(110));
    repository.git(&["commit", "--quiet", "--message=Example"], ago(110));
}

#[test]
fn other_code_gets_no_mark_and_code_that_may_be_the_work_is_a_question() {
    let site = site();
    write_rules(&site, "trust_commit_dates = true", &[due(ago(100))]);

    let half = &solution(50);
    let full = &solution(100);
    let starter = &site.read("course/templates/one/src/lib.rs");
    let greeting = "pub fn greet_everybody() {}";
    let own = ("one", "one", half.as_str());
    let published = ("solutions/one", "one", full.as_str());
    let students: [(&str, &[Package<'_>], &str); 10] = [
        ("ada", &[own, published], "graded|50.00"),
        ("bob", &[own, ("one-old", "one", full)], "graded|50.00"),
        ("cy", &[own, ("one-final", "one", full)], "held|"),
        ("di", &[("one", "one", starter), published], "held|"),
        ("eve", &[("lecture", "lecture", greeting)], "absent|"),
        ("fay", &[(".", "two", greeting)], "absent|"),
        ("gus", &[(".", "two", full)], "held|"),
        ("hal", &[("mine", "mine", full)], "graded|100.00"),
        ("ida", &[("one", "one", POINTER)], "held|"),
        (
            "jo",
            &[("one", "one", full), ("one-2", "one", half)],
            "graded|100.00",
        ),
    ];
    for (student, packages, _) in students {
        push(&site, student, packages);
    }
    let server = site.path("server").display().to_string();
    write_list(&site, &server, &students.map(|(student, ..)| student));

    let printed = site.run(START).stdout;

    let expected = students.map(|(student, _, result)| format!("{student}|{result}"));
    assert_eq!(week(&site, 1, "id status mark"), expected, "{printed}");
    for cause in ["one-final", "solutions/one", "named after two", "Git LFS"] {
        assert_contains(&site.read("term/week-1/index.html"), cause);
    }
}

#[test]
fn grade_names_git_lfs_as_the_cause() {
    let site = site();
    site.write("entry/one/src/lib.rs", POINTER);
    site.write("module/one/src/lib.rs", "mod work;\npub use work::*;\n");
    site.write("module/one/src/work.rs", POINTER);

    for upload in ["entry", "module"] {
        let outcome = site.run(&format!("grade {upload} one --course course"));
        let words = Vec::from_iter(outcome.stdout.split_whitespace());
        assert_contains(&words.join(" "), "only a pointer to a file in Git LFS");
    }
}
