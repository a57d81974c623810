//! A job's descriptors, environment, user and directory.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use sandbox::{Job, Profile, Sandbox, SandboxError, Termination};

use crate::support::{
    has_users, lacks_layer, limits, run, sandbox, scratch, set_mode, shell, text,
};

#[test]
fn no_descriptor_leaks_in() {
    let leaked = fs::File::open("/dev/null").unwrap();
    nix::fcntl::fcntl(
        &leaked,
        nix::fcntl::FcntlArg::F_SETFD(nix::fcntl::FdFlag::empty()),
    )
    .unwrap();
    let list =
        "for n in 0 1 2 3 4 5 6 7 8 9 10 11 12 20 30; do [ -e /proc/$$/fd/$n ] && echo $n; done; :";

    assert_eq!(
        text(&run(list).stdout)
            .split_whitespace()
            .collect::<Vec<_>>(),
        ["0", "1", "2"]
    );

    let dir = scratch();
    let mut job = shell(dir.path(), list);
    job.channel = Some(Vec::new());
    let with_channel = sandbox().run(&job).unwrap();

    assert_eq!(
        text(&with_channel.stdout)
            .split_whitespace()
            .collect::<Vec<_>>(),
        ["0", "1", "2", "3", "4"]
    );
}

#[test]
fn the_environment_is_what_the_job_lists() {
    let dir = scratch();
    let mut job = shell(dir.path(), "");
    job.program = "/usr/bin/env".into();
    job.args.clear();
    job.env = vec![("LANG".into(), "C".into())];

    let outcome = sandbox().run(&job).unwrap();
    let mut lines: Vec<String> = text(&outcome.stdout).lines().map(str::to_owned).collect();
    lines.sort();
    let home = dir.path().display();

    assert_eq!(
        lines,
        [
            format!("HOME={home}"),
            "LANG=C".to_owned(),
            format!("TMPDIR={home}")
        ]
    );
}

#[test]
fn the_grader_can_read_and_remove_files_of_a_job() {
    let dir = scratch();

    let outcome = sandbox()
        .run(&shell(
            dir.path(),
            "pwd; umask 077; mkdir deep; echo kept > deep/file; umask",
        ))
        .unwrap();
    assert_eq!(
        text(&outcome.stdout),
        format!("{}\n0077\n", dir.path().display())
    );
    assert_eq!(
        fs::read_to_string(dir.path().join("deep/file")).unwrap(),
        "kept\n"
    );

    dir.close().unwrap();
}

#[test]
fn a_directory_passes_from_one_job_to_the_next() {
    let dir = scratch();
    let sandbox = sandbox();
    let other = scratch();
    // Keeps the first user busy, so that the second job runs as another one.
    let _held = sandbox.launcher(&shell(other.path(), "")).unwrap();

    assert!(
        sandbox
            .run(&shell(dir.path(), "umask 077; echo one > file"))
            .unwrap()
            .termination
            .success()
    );

    drop(_held);

    let second = sandbox
        .run(&shell(
            dir.path(),
            "cat file && echo two > file && cat file",
        ))
        .unwrap();
    assert_eq!(text(&second.stdout), "one\ntwo\n");
}

#[test]
fn jobs_of_root_run_as_an_unprivileged_user() {
    if lacks_layer(&sandbox(), "user") {
        return;
    }

    let outcome =
        run("id -u; id -g; id -G; grep -E 'NoNewPrivs|CapEff' /proc/self/status; cat /etc/shadow");
    let stdout = text(&outcome.stdout);
    let lines: Vec<&str> = stdout.lines().collect();
    let uid: u32 = lines[0].parse().unwrap();

    assert!(uid >= 61_000);
    assert_eq!((lines[1], lines[2]), (lines[0], lines[0]));
    assert!(
        stdout.contains("NoNewPrivs:\t1") && stdout.contains("CapEff:\t0000000000000000"),
        "{stdout}"
    );
    assert!(text(&outcome.stderr).contains("Permission denied"));
}

#[test]
fn a_program_that_is_missing_is_our_error() {
    let dir = scratch();
    let job = Job::new("/no/such/program", dir.path(), limits(), Profile::Run);

    let error = sandbox().run(&job).unwrap_err();
    assert!(
        matches!(
            error,
            SandboxError::Setup { .. } | SandboxError::System { .. }
        ),
        "{error}"
    );

    let job = Job::new("/etc/passwd", dir.path(), limits(), Profile::Run);
    assert!(sandbox().run(&job).is_err());
}

#[test]
fn many_jobs_at_once_do_not_disturb_each_other() {
    let sandbox = sandbox();
    std::thread::scope(|scope| {
        for number in 0..12 {
            let sandbox = &sandbox;
            scope.spawn(move || {
                let dir = scratch();
                for _ in 0..4 {
                    let outcome = sandbox
                        .run(&shell(
                            dir.path(),
                            &format!("sleep 0.05 & wait; exit {number}"),
                        ))
                        .unwrap();
                    assert_eq!(
                        outcome.termination,
                        Termination::Exited(number),
                        "{}",
                        text(&outcome.stderr)
                    );
                }
            });
        }
    });
}

#[test]
fn a_job_owns_the_files_in_its_directory_but_not_hard_links() {
    let dir = scratch();
    let other = scratch();
    fs::create_dir(dir.path().join("data")).unwrap();
    fs::write(dir.path().join("data/input"), "").unwrap();
    fs::write(other.path().join("shared"), "").unwrap();
    set_mode(&other.path().join("shared"), 0o644);
    fs::hard_link(other.path().join("shared"), dir.path().join("link")).unwrap();
    let run = |script| {
        sandbox()
            .run(&shell(dir.path(), script))
            .unwrap()
            .termination
            .success()
    };

    assert!(run("echo >data/input && echo >data/output"));
    assert_eq!(run("echo >link"), !has_users());
}

#[test]
fn a_directory_with_locked_contents_can_be_reused() {
    let scratch = scratch();
    let dir = scratch.path().to_owned();
    let script = "mkdir a && mkdir a/b && echo x > a/b/c  && chmod 0 a/b a .";

    assert!(
        sandbox()
            .run(&shell(&dir, script))
            .unwrap()
            .termination
            .success()
    );
    assert!(
        sandbox()
            .run(&shell(
                &dir,
                "chmod 700 a && chmod 700 a/b && echo y > a/b/c"
            ))
            .unwrap()
            .termination
            .success()
    );

    scratch.close().unwrap();
}

#[test]
fn a_program_in_a_closed_directory_is_named_as_unreachable() {
    if lacks_layer(&sandbox(), "user") {
        return;
    }

    let dir = scratch();
    let home = scratch();
    let closed = dir.path().join("closed");
    fs::create_dir(&closed).unwrap();
    fs::copy("/bin/true", closed.join("program")).unwrap();
    fs::set_permissions(&closed, fs::Permissions::from_mode(0o700)).unwrap();

    let error = sandbox()
        .run(&Job::new(
            closed.join("program"),
            home.path(),
            limits(),
            Profile::Run,
        ))
        .unwrap_err();
    assert!(
        matches!(&error, SandboxError::Unreachable { blocked, .. } if *blocked == closed),
        "{error}"
    );
}

#[test]
fn an_unreadable_input_is_an_error_of_the_host() {
    if lacks_layer(&sandbox(), "user") {
        return;
    }

    let dir = scratch();
    let input = scratch();
    fs::set_permissions(input.path(), fs::Permissions::from_mode(0o750)).unwrap();
    let mut job = shell(dir.path(), "");
    job.reads = vec![input.path().to_owned()];

    let result = sandbox().run(&job);
    assert!(
        matches!(result, Err(SandboxError::Unreachable { .. })),
        "{result:?}"
    );
}

#[test]
fn a_job_has_a_fixed_umask() {
    assert_eq!(text(&run("umask").stdout), "0022\n");
}
