//! A removed command or option gets one sentence that says what to use.

use crate::support::{assert_contains, run, scratch};

#[test]
fn a_removed_command_or_option_names_its_replacement() {
    let folder = scratch();
    for (arguments, name, advice) in [
        ("term class --output term", "moulinette term", "LMS"),
        ("help term", "moulinette term", "LMS"),
        ("--course c merge a b", "moulinette merge", "--tasks"),
        ("cohort in --partition 1/2", "--partition", "--tasks"),
        ("cohort in --engine slurm --tasks 2", "--engine", "--tasks"),
        ("diff old new", "moulinette diff", "--baseline"),
        ("diff --help", "moulinette diff", "--baseline"),
        ("policy", "moulinette policy", "show --policy"),
        ("help policy", "moulinette policy", "show --policy"),
        ("-q --lang fr policy", "moulinette policy", "show --policy"),
        ("--course policy help diff", "moulinette diff", "--baseline"),
        ("similarity class --pairs 5", "--pairs", "20 pairs"),
        ("-q similarity --pairs=5 class", "--pairs", "20 pairs"),
    ] {
        let outcome = run(folder.path(), arguments).expect(2);

        let start = format!("error: `{name}` was removed in version 4.0; ");
        assert_contains(&outcome.stderr, &start);
        assert_contains(&outcome.stderr, advice);
        assert_eq!(outcome.stderr.lines().count(), 1, "{arguments}");
        assert_eq!(outcome.stdout, "", "{arguments}");
    }
}

#[test]
fn a_removed_name_in_another_role_gets_the_usual_error() {
    let folder = scratch();
    for arguments in [
        "rubric diff",
        "help rubric diff",
        "sample diff",
        "history term",
        "list late.exercises",
    ] {
        let error = run(folder.path(), arguments).expect(2).stderr;

        assert!(!error.contains("was removed"), "{arguments}: {error}");
    }
}
