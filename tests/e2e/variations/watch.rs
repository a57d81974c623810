//! `watch` grades each save, in a terminal and through a pipe, and leaves nothing behind.

use std::fs::{self, File, Permissions};
use std::io::{self, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;
use std::thread;
use std::time::Duration;

use nix::pty::{Winsize, openpty};
use nix::sys::termios::tcgetattr;

use crate::support::{
    PROGRAM, Sample, Site, Watcher, cache, command, copy, finish, moulinette, names, scratch,
};

/// The faulty line of the sample, and its correction.
const FAULT: &str = "self.counters.entry(local_node.clone()).or_default();";
const FIX: &str = "self.tick(local_node);";

/// Saves like an editor that replaces the file.
fn save(file: &Path, text: &str) {
    let temporary = file.with_file_name(".saving");
    fs::write(&temporary, text).expect("it can be written");
    fs::rename(temporary, file).expect("it can be renamed");
}

#[test]
#[ignore = "grades many times"]
fn a_terminal_shows_what_each_save_fixed_and_broke() {
    let work = scratch();
    let temporary = scratch();
    fs::set_permissions(&temporary, Permissions::from_mode(0o755)).unwrap();
    copy(
        &Sample::named("ex02", "perfect").directory(),
        &work.path().join("ex02"),
    );
    copy(
        &Sample::named("ex00", "merge-forgets-local-tick").directory(),
        &work.path().join("ex00"),
    );
    let file = work.path().join("ex00/src/lib.rs");
    // The comment keeps earlier test runs from having cached these sources.
    let faulty = format!(
        "{}// {}\n",
        fs::read_to_string(&file).unwrap(),
        file.display()
    );
    save(&file, &faulty);

    let size = Winsize {
        ws_row: 40,
        ws_col: 100,
        ws_xpixel: 0,
        ws_ypixel: 0,
    };
    let pty = openpty(&size, None).unwrap();
    let mut keyboard = File::from(pty.master);
    let terminal = pty.slave;
    // Only a controlling terminal turns Ctrl-C into a signal.
    let mut watch = Command::new("setsid");
    watch.args(["--ctty", PROGRAM, "watch"]).current_dir(&work);
    watch
        .env("MOULINETTE_CACHE", cache())
        .env("TMPDIR", temporary.path())
        .env("TERM", "xterm")
        .env_remove("NO_COLOR");
    watch
        .stdin(terminal.try_clone().unwrap())
        .stdout(terminal.try_clone().unwrap())
        .stderr(terminal);
    let mut watcher = Watcher::start(watch, keyboard.try_clone().unwrap());
    let mut seen = watcher.expect(&[
        "ex00",
        "\x1b[31m",
        "spec/test_",
        "Public tests: 10 of 12",
        "Waiting",
    ]);

    save(&file, &faulty.replace(FAULT, "missing();"));
    seen += &watcher.expect(&["E0425", "missing();", "does not compile", "Waiting"]);

    save(&file, &format!("{faulty}// Still wrong.\n"));
    seen += &watcher.expect(&["Earlier counterexamples: 0 of", "Waiting"]);
    assert!(!seen.contains("Fixed") && !seen.contains("Broke"), "{seen}");

    save(
        &file,
        &faulty.replace(FAULT, "std::thread::sleep(std::time::Duration::MAX);"),
    );
    seen += &watcher.expect(&["Checking ex00"]);
    save(&file, &faulty.replace(FAULT, FIX));
    seen += &watcher.expect(&[
        "Cancelled",
        "fixed",
        "spec/test_merge",
        "Public tests: 12 of 12",
        "Earlier counterexamples",
        "fixed",
        "hidden/merge_takes_the_maximum_then_ticks",
        "Fixed",
        "Waiting",
    ]);

    fs::write(&file, &faulty).unwrap();
    seen += &watcher.expect(&["broke", "spec/test_merge"]);
    assert!(!seen.contains("ex02"), "{seen}");

    assert!(!names(temporary.path()).is_empty());
    keyboard.write_all(b"\x03").unwrap();
    assert_eq!(watcher.child.wait().unwrap().code(), Some(0));
    assert_eq!(names(temporary.path()), [""; 0]);

    let mut grade = command();
    grade.args(["grade", "--exercise", "ex00"]).arg(work.path());
    let log = finish(grade).expect(0).stderr;
    assert!(
        log.contains("ex00: graded"),
        "watch mode filled the cache: {log}"
    );
}

/// Returns a site with a course of three labs, and with `work` that solves only the first lab.
fn three_labs() -> Site {
    let site = Site::new();
    for lab in ["lab1", "lab2", "lab3"] {
        let work = if lab == "lab1" { "1 + 1" } else { "todo!()" };
        for (folder, body) in [("starters", "todo!()"), ("solutions", "2"), ("work", work)] {
            let manifest = format!("[package]\nname = '{lab}'\nedition = '2024'");
            site.write(&format!("{folder}/{lab}/Cargo.toml"), manifest);
            let code = format!("pub fn two() -> u8 {{ {body} }}");
            site.write(&format!("{folder}/{lab}/src/lib.rs"), code);
        }
        let test = format!("#[test] fn two() {{ assert_eq!({lab}::two(), 2); }}");
        site.write(&format!("solutions/{lab}/tests/two.rs"), test);
    }
    site.run("new course course --starters starters --solutions solutions")
        .expect(0);
    site
}

#[test]
fn keys_lead_through_the_unfinished_exercises() {
    let site = three_labs();
    let pty = openpty(None, None).unwrap();
    let settings = tcgetattr(&pty.slave).unwrap();
    let mut keyboard = File::from(pty.master);
    let mut watch = site.command("watch work --course course");
    watch
        .stdin(pty.slave.try_clone().unwrap())
        .stdout(pty.slave.try_clone().unwrap());

    let mut watcher = Watcher::start(watch, keyboard.try_clone().unwrap());
    watcher.expect(&["finished: 1 of 3", "lab2/src/lib.rs", "Waiting"]);

    // Open the statement, press Page Down, go to the end, and leave.
    keyboard.write_all(b"s\x1b[6~Gs").unwrap();
    watcher.expect(&["Exemptions"]);
    for (key, answer) in [
        (b"h", "Functions left to write: two"),
        (b"d", "No wrong result has a diagram"),
        (b"n", "Checking lab3"),
        (b"n", "Checking lab2"),
    ] {
        keyboard.write_all(key).unwrap();
        watcher.expect(&[answer, "Waiting"]);
    }

    // A save closes a replay.
    site.write("work/lab2/src/lib.rs", "pub fn two() -> u8 { 3 }");
    watcher.expect(&["Checking lab2", "Waiting"]);
    keyboard.write_all(b"r").unwrap();
    watcher.expect(&["still fails"]);
    site.write("work/lab2/src/lib.rs", "pub fn two() -> u8 { todo!() }");
    watcher.expect(&["Checking lab2", "Waiting"]);

    // The key `q` also quits from the statement.
    keyboard.write_all(b"sq").unwrap();
    assert!(watcher.child.wait().unwrap().success());
    assert_eq!(
        tcgetattr(&pty.slave).unwrap().local_flags,
        settings.local_flags
    );

    let again = Watcher::piped(site.command("watch work --course course"));
    let seen = again.expect(&["Checking lab2", "finished: 1 of 3"]);
    assert!(!seen.contains("Checking lab1"), "{seen}");
    drop(again);

    // A restart resumes at the last save, unless other exercises are named.
    site.write("work/lab3/src/lib.rs", "pub fn two() -> u8 { 3 }");
    Watcher::piped(site.command("watch work --course course")).expect(&["Checking lab3"]);
    Watcher::piped(site.command("watch work 2 --course course")).expect(&["Checking lab2"]);
}

#[test]
fn an_exercise_is_finished_only_while_the_students_own_tests_pass() {
    let site = three_labs();
    let save = |path: &str, text: &str| save(&site.path(&format!("work/lab1/{path}")), text);
    let with_unit_test = |value: u8| {
        let test = format!("#[test] fn mine() {{ assert_eq!(two(), {value}); }}");
        format!("pub fn two() -> u8 {{ 2 }}\n{test}\n#[test] #[ignore] fn later() {{ panic!() }}")
    };

    // Full marks from `grade` do not finish the exercise.
    site.write(
        "work/lab1/tests/two.rs",
        site.read("solutions/lab1/tests/two.rs"),
    );
    save("src/lib.rs", &with_unit_test(3));
    site.run("grade work lab1 --course course --fail-under 100")
        .expect(0);
    let watcher = Watcher::piped(site.command("watch work lab1 --course course"));
    watcher.expect(&[
        "Your test fails: mine",
        "no points: 0 of 1 pass",
        "finished: 0 of 1",
        "Waiting",
    ]);

    save("src/lib.rs", &with_unit_test(2));
    watcher.expect(&["no points: 1 of 1 pass", "All finished", "Waiting"]);

    save("tests/more.rs", "#[test] fn mine() { lab1::three(); }");
    watcher.expect(&[
        "E0425",
        "tests/more.rs does not compile",
        "finished: 0 of 1",
        "Waiting",
    ]);

    // The test runs in the sandbox, in a copy of the crate.
    let test = "#[test] fn mine() {
        assert_eq!(std::fs::read_to_string(\"tests/two.txt\").unwrap(), lab1::two().to_string());
        std::fs::write(\"written\", \"\").unwrap();
    }";
    save("tests/more.rs", test);
    watcher.expect(&[
        "mine (tests/more.rs)",
        "1 of 2 pass",
        "finished: 0 of 1",
        "Waiting",
    ]);
    save("tests/two.txt", "2");
    watcher.expect(&["2 of 2 pass", "All finished", "Waiting"]);
    assert!(!site.path("work/lab1/written").exists());
}

#[test]
fn explain_shows_a_failing_own_test_until_the_crate_changes() {
    let site = three_labs();
    let explain = || site.run("explain lab1").expect(0).stdout;
    let grade = || site.run("grade work lab1 --course course").expect(0);
    let source = "pub fn two() -> u8 { 2 }";
    let tests = "#[test] fn mine() { assert_eq!(lab1::two(), 77); }
        #[test] fn crowd() {
            let barrier = std::sync::Barrier::new(64);
            std::thread::scope(|scope| for _ in 0..64 { scope.spawn(|| barrier.wait()); });
        }";
    site.write("work/lab1/src/lib.rs", source);
    site.write("work/lab1/tests/more.rs", tests);

    let watcher = Watcher::piped(site.command("watch work lab1 --course course"));
    watcher.expect(&["Your test fails: mine", "1 of 2 pass", "Waiting"]);
    drop(watcher);

    let title = "Your test fails: mine (tests/more.rs)";
    assert!(explain().contains(title), "{}", explain());
    grade();
    assert!(explain().contains(title), "{}", explain());
    let refusal = site.run("replay lab1 --course course").expect(2).stderr;
    assert!(refusal.contains("your own tests"), "{refusal}");

    site.write("work/lab1/tests/more.rs", "");
    assert!(!explain().contains(title));

    site.write("work/lab1/tests/more.rs", tests);
    site.write(
        "work/lab1/src/lib.rs",
        format!("{source}\npub fn new() {{}}"),
    );
    grade();
    assert!(!explain().contains(title));
}

#[test]
fn the_failure_of_an_extension_is_shown_once_begun_and_outlasts_a_grading() {
    let site = Site::new();
    let explain = |subjects: &str| site.run(&format!("explain {subjects}")).expect(0).stdout;
    copy(
        &Sample::named("ex12", "text-only").directory(),
        &site.path("work/ex12"),
    );

    // This work gives up at a `Nack`, which is wrong only by an extension. Its `accept` is a helper.
    let watcher = Watcher::piped(site.command("watch work"));
    let seen = watcher.expect(&["try the extensions", "All finished", "Waiting"]);
    assert!(!seen.contains("not right yet"), "{seen}");
    assert!(!explain("ex12").contains("Extensions, for no points"));

    let offered = seen.split_whitespace().find(|it| it.starts_with("hidden/"));
    let offered = explain(&format!("ex12 {}", offered.unwrap()));
    assert!(offered.contains("R9"), "{offered}");

    let file = "work/ex12/src/roles.rs";
    let begun = site
        .read(file)
        .replace("pub(crate) fn accept(", "pub fn accept(");
    save(&site.path(file), &begun);
    watcher.expect(&["not right yet", "All finished", "Waiting"]);

    site.run("grade work -e ex12").expect(0);
    let explained = explain("ex12");
    assert!(explained.contains("/ 100"), "{explained}");
    assert!(explained.contains("Extensions, for no"), "{explained}");
    let replayed = site.run("replay ex12").expect(1).stdout;
    assert!(replayed.contains("still fails"), "{replayed}");
}

#[test]
fn extensions_are_checked_for_no_points_once_the_exercise_is_finished() {
    let site = Site::new();
    let file = site.path("work/ex26/src/lib.rs");
    copy(
        &Sample::named("ex26", "perfect").directory(),
        &site.path("work/ex26"),
    );
    let watcher = Watcher::piped(site.command("watch work"));

    let seen = watcher.expect(&[
        "100.00 / 100",
        "Extensions, for no points",
        "All finished",
        "Waiting",
    ]);
    let (_, counts) = seen.split_once("Extensions, for no points: ").unwrap();
    let words = Vec::from_iter(counts.split(' ').take(3));
    assert_eq!(words[0], words[2], "{seen}");

    save(&file, "");
    let seen = watcher.expect(&["finished: 0 of 1", "Waiting"]);
    assert!(!seen.contains("Extensions"), "{seen}");
}

#[test]
fn a_grading_elsewhere_does_not_replace_the_failure_on_the_screen() {
    let site = three_labs();
    site.write("work/lab2/src/lib.rs", "pub fn two() -> u8 { 77 }");
    copy(&site.path("starters"), &site.path("other"));
    let run_in = |folder: &str, arguments: &str| {
        let mut command = site.command(arguments);
        command.current_dir(site.path(folder));
        finish(command)
    };

    let pty = openpty(None, None).unwrap();
    let mut keyboard = File::from(pty.master);
    let mut watch = site.command("watch . lab2 --course ../course");
    watch
        .current_dir(site.path("work"))
        .stdin(pty.slave.try_clone().unwrap())
        .stdout(pty.slave);
    let watcher = Watcher::start(watch, keyboard.try_clone().unwrap());
    watcher.expect(&["77", "Waiting"]);

    // Neither another exercise nor other work on the same exercise hides the failure.
    run_in("work", "grade . lab3 --course ../course").expect(0);
    run_in("other", "grade . --course ../course").expect(0);

    let explained = run_in("work", "explain lab2").expect(0).stdout;
    assert!(explained.contains("77"), "{explained}");
    let replayed = run_in("work", "replay lab2 --course ../course")
        .expect(1)
        .stdout;
    assert!(replayed.contains("77"), "{replayed}");
    let of_other = run_in("other", "explain lab2").expect(0).stdout;
    assert!(!of_other.contains("77"), "{of_other}");

    keyboard.write_all(b"r").unwrap();
    watcher.expect(&["still fails"]);
}

#[test]
fn a_pipe_gets_plain_lines_as_modules_come_and_go() {
    for options in [&[][..], &["--poll"]] {
        let work = scratch();
        let source = work.path().join("ex00/src");
        fs::create_dir_all(&source).unwrap();
        save(&source.join("lib.rs"), "mod clock;\n");
        let mut watch = command();
        watch.arg("watch").arg(work.path()).args(options);
        let watcher = Watcher::piped(watch);
        let mut seen = watcher.expect(&["E0583", "Waiting"]);

        fs::create_dir(source.join("clock")).unwrap();
        for name in ["first", "second"] {
            save(
                &source.join("clock/mod.rs"),
                &format!("fn f() {{ {name}() }}\n"),
            );
            seen += &watcher.expect(&["E0425", name, "Waiting"]);
        }

        // Neither of these is a change, so the next run is the one without the module.
        save(&source.join("lib.rs"), "mod clock;\n");
        copy(&source, &work.path().join("ex00/target"));
        thread::sleep(Duration::from_millis(500));
        fs::remove_dir_all(source.join("clock")).unwrap();
        seen += &watcher.expect(&["E0583", "Waiting"]);
        assert_eq!(seen.matches("Checking ex00").count(), 4, "{seen}");
        assert!(!seen.contains(['\x1b', '\r']), "{seen}");
    }
}

#[test]
fn a_closed_pipe_ends_watching() {
    let (_, writer) = io::pipe().unwrap();
    let mut watch = command();
    watch
        .args(["watch", "--exercise", "ex00"])
        .arg(Sample::named("ex00", "perfect").directory());
    assert!(watch.stdout(writer).status().unwrap().success());
}

#[test]
fn a_path_without_exercises_is_refused() {
    let empty = scratch();
    for (path, message) in [
        (PROGRAM, "is not a folder"),
        (empty.path().to_str().unwrap(), "no exercise was found"),
    ] {
        let error = moulinette(["watch", path]).expect(2).stderr;
        assert!(error.contains(message), "{error}");
    }
}
