//! Resource limits and how exceeding them is reported.

use std::fs;
use std::time::{Duration, Instant};

use nix::sys::resource::{Resource::RLIMIT_NPROC, getrlimit};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use sandbox::{Clock, Job, LayerName, Profile, Resource, Sandbox, Termination, Watchdog};

use crate::support::{
    full, has_users, lacks_layer, limits, program, run, run_at, sandbox, scratch, shell, text,
    without,
};

#[test]
fn an_exit_status_and_both_streams_come_back() {
    let outcome = run("echo out; echo err >&2; exit 3");
    assert_eq!(outcome.termination, Termination::Exited(3));
    assert_eq!(
        (text(&outcome.stdout), text(&outcome.stderr)),
        ("out\n".into(), "err\n".into())
    );
    assert!(!outcome.truncated);
    assert!(outcome.max_rss > 0 && outcome.wall > Duration::ZERO);
}

#[test]
fn a_fatal_signal_is_reported() {
    assert_eq!(run("kill -TERM $$").termination, Termination::Signalled(15));
    assert_eq!(run("kill -KILL $$").termination, Termination::Signalled(9));
}

#[test]
fn an_endless_loop_runs_out_of_cpu_time() {
    let dir = scratch();
    let mut job = shell(dir.path(), "while :; do :; done");
    job.limits.cpu = Duration::from_millis(300);

    let outcome = sandbox().run(&job).unwrap();
    assert_eq!(outcome.termination, Termination::TimedOut(Clock::Cpu));
    assert!(
        outcome.cpu >= Duration::from_millis(290) && outcome.cpu < Duration::from_millis(900),
        "{:?}",
        outcome.cpu
    );
}

#[test]
fn cpu_time_is_the_sum_over_processes_and_ignoring_the_signal_does_not_help() {
    let dir = scratch();
    let mut job = shell(
        dir.path(),
        "trap '' XCPU; (while :; do :; done) & (while :; do :; done) & wait",
    );
    job.limits.cpu = Duration::from_secs(1);

    let outcome = sandbox().run(&job).unwrap();
    assert_eq!(outcome.termination, Termination::TimedOut(Clock::Cpu));
    assert!(
        outcome.cpu < Duration::from_millis(1600),
        "{:?}",
        outcome.cpu
    );
}

#[test]
fn a_sleeper_runs_out_of_wall_time() {
    let dir = scratch();
    let mut job = shell(dir.path(), "sleep 60");
    job.limits.wall = Duration::from_millis(300);
    let started = Instant::now();

    let outcome = sandbox().run(&job).unwrap();
    assert_eq!(outcome.termination, Termination::TimedOut(Clock::Wall));
    assert!(outcome.wall >= job.limits.wall);
    assert!(started.elapsed() < Duration::from_secs(60));
}

#[test]
fn time_spent_stopped_does_not_count_and_is_reported() {
    let dir = scratch();
    let mut job = shell(dir.path(), "exec sleep 2");
    job.limits.wall = Duration::from_secs(1);
    let mut stopped = None;
    job.watchdog = Some(Watchdog::new(Duration::from_millis(1), move |pid| {
        let is_over = stopped.get_or_insert_with(Instant::now).elapsed() > Duration::from_secs(3);
        let signal = if is_over {
            Signal::SIGCONT
        } else {
            Signal::SIGSTOP
        };
        let _ = kill(Pid::from_raw(pid.cast_signed()), signal);
        false
    }));

    let outcome = sandbox().run(&job).unwrap();
    assert!(
        outcome.paused && outcome.wall > Duration::from_secs(3),
        "{outcome:?}"
    );
}

#[test]
fn a_job_that_stays_stopped_ends_as_suspended() {
    let dir = scratch();
    let mut job = shell(dir.path(), "kill -STOP $$");
    job.limits.wall = Duration::from_secs(2);

    assert_eq!(
        sandbox().run(&job).unwrap().termination,
        Termination::Suspended
    );
}

#[test]
fn a_job_cannot_stop_itself_under_seccomp() {
    let dir = scratch();
    let sandbox = full();
    if !lacks_layer(&sandbox, "seccomp") {
        let outcome = sandbox
            .run(&shell(dir.path(), "kill -STOP $$ || exit 3"))
            .unwrap();
        assert_eq!(outcome.termination, Termination::Exited(3));
    }
}

#[test]
fn surplus_output_is_dropped_and_the_job_continues() {
    let outcome = run("head -c 3000000 /dev/zero && exit 7");
    assert_eq!(outcome.termination, Termination::Exited(7));
    assert!(outcome.truncated);
    assert_eq!(outcome.stdout.len() as u64, limits().output);
}

#[test]
fn endless_output_ends_at_the_time_limit() {
    let dir = scratch();
    let mut job = shell(dir.path(), "yes");
    job.limits.wall = Duration::from_millis(500);

    assert_eq!(
        sandbox().run(&job).unwrap().termination,
        Termination::TimedOut(Clock::Wall)
    );
}

#[test]
fn each_stream_has_its_own_limit_and_the_last_error_is_kept() {
    let outcome = run("head -c 200000 /dev/zero; head -c 200000 /dev/zero >&2; echo last >&2");
    assert_eq!(outcome.termination, Termination::Exited(0));
    assert!(outcome.stderr.ends_with(b"last\n"));
    assert_eq!(outcome.stdout.len() as u64, limits().output);
    assert_eq!(outcome.stderr.len() as u64, limits().output);
}

#[test]
fn output_up_to_the_limit_is_whole() {
    let outcome = run("head -c 65536 /dev/zero");
    assert_eq!(outcome.termination, Termination::Exited(0));
    assert_eq!((outcome.stdout.len(), outcome.truncated), (65536, false));
}

#[test]
fn a_large_file_is_refused() {
    let outcome = run("exec head -c 2000000 /dev/zero > big");
    assert_eq!(outcome.termination, Termination::Exhausted(Resource::Disk));
}

#[test]
fn space_cannot_be_reserved_without_writing() {
    let sandbox = full();
    if lacks_layer(&sandbox, "seccomp") {
        return;
    }

    let dir = scratch();
    let script = "touch file; exec fallocate --keep-size --length 512KiB file";
    let mut job = shell(dir.path(), script);
    job.allows_children = true;
    let outcome = sandbox.run(&job).unwrap();

    assert_eq!(outcome.termination, Termination::Exited(1));
    assert!(text(&outcome.stderr).contains("support"), "{outcome:?}");
}

#[test]
fn exceeding_the_memory_limit_is_reported() {
    let dir = scratch();
    let binary = program(
        dir.path(),
        "fn main() { let mut kept = Vec::new(); for _ in 0..64 { kept.push(vec![1u8; 8 << 20]); std::hint::black_box(&kept); } }",
    );
    fs::set_permissions(
        dir.path(),
        std::os::unix::fs::PermissionsExt::from_mode(0o755),
    )
    .unwrap();
    let home = scratch();

    let outcome = run_at(home.path(), binary);
    assert_eq!(
        outcome.termination,
        Termination::Exhausted(Resource::Memory),
        "{}",
        text(&outcome.stderr)
    );
    assert!(outcome.max_rss < limits().memory + (32 << 20));
}

#[test]
fn a_program_that_may_have_one_task_cannot_fork() {
    if lacks_layer(&sandbox(), "user") {
        return;
    }

    let dir = scratch();
    let mut job = shell(dir.path(), "/bin/true; echo not reached");
    job.limits.tasks = 1;

    let outcome = sandbox().run(&job).unwrap();
    assert!(!outcome.termination.success());
    assert_eq!(text(&outcome.stdout), "");
}

/// The test only reads the limit, because so many threads would disturb the other tests.
#[test]
fn a_compiler_that_shares_its_user_leaves_room_for_thousands_of_threads() {
    let dir = scratch();
    let mut job = shell(dir.path(), "exec bash -c 'ulimit -u'");
    job.profile = Profile::Compile;

    let sandbox = without(&[LayerName::User, LayerName::Namespaces]);
    let outcome = sandbox.run(&job).unwrap();
    let limit: u64 = text(&outcome.stdout).trim().parse().unwrap();

    let (_, limit_of_host) = getrlimit(RLIMIT_NPROC).unwrap();
    assert!(limit >= limit_of_host.min(4096), "{limit}");
}

#[test]
fn the_thread_limit_is_enforced_and_reported() {
    let source = r#"fn main() {
        let count: usize = std::env::args().nth(1).unwrap().parse().unwrap();
        let barrier = std::sync::Arc::new(std::sync::Barrier::new(count));
        let threads: Vec<_> = (0..count)
            .map(|_| {
                let barrier = barrier.clone();
                std::thread::spawn(move || {
                    let kept: Vec<String> = (0..1000).map(|n| n.to_string()).collect();
                    barrier.wait();
                    kept.len()
                })
            })
            .collect();
        println!("{}", threads.into_iter().map(|thread| thread.join().unwrap()).sum::<usize>());
    }"#;
    let dir = scratch();
    let home = scratch();
    let binary = program(dir.path(), source);
    let mut job = Job::new(binary, home.path(), limits(), Profile::Run);
    job.args = vec!["15".into()];

    let outcome = sandbox().run(&job).unwrap();
    assert_eq!(
        (outcome.termination, text(&outcome.stdout)),
        (Termination::Exited(0), "15000\n".into())
    );

    if has_users() {
        job.args = vec!["64".into()];

        let outcome = sandbox().run(&job).unwrap();
        assert_eq!(
            outcome.termination,
            Termination::Exhausted(Resource::Processes),
            "{}",
            text(&outcome.stderr)
        );
    }
}

#[test]
fn a_program_too_large_to_start_is_not_our_error() {
    let dir = scratch();
    let home = scratch();
    let source = "use std::mem::MaybeUninit;

        static mut HUGE: MaybeUninit<[u8; 1 << 30]> = MaybeUninit::uninit();
        fn main() { println!(\"{:p}\", &raw const HUGE); }";

    let outcome = run_at(home.path(), program(dir.path(), source));
    assert!(!outcome.termination.success());
}

#[test]
fn time_is_measured() {
    let outcome = run("sleep 0.2; i=0; while [ $i -lt 100000 ]; do i=$((i+1)); done");
    assert!(outcome.wall >= Duration::from_millis(200));
    assert!(
        outcome.cpu >= Duration::from_millis(10) && outcome.cpu < outcome.wall,
        "{outcome:?}"
    );
}
