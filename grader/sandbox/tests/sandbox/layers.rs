//! Each layer alone denies its operations, which succeed without it.

use std::fs;
use std::net::{TcpListener, UdpSocket};
use std::os::linux::net::SocketAddrExt;
use std::os::unix::net::{SocketAddr, UnixListener};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::sync::OnceLock;
use std::time::Duration;

use sandbox::LayerName::{self, Cgroup, Landlock, Namespaces, Seccomp, User};
use sandbox::{
    Clock, Job, Network, Outcome, ProcessSandbox, Profile, Resource, Sandbox, Termination, testing,
};

use crate::support::{
    full, has, lacks_layer, limits, program, scratch, set_mode, sleepers, text, unique_duration,
    without,
};

/// The program, compiled once.
fn stand_in() -> PathBuf {
    static PROGRAM: OnceLock<(tempfile::TempDir, PathBuf)> = OnceLock::new();
    let (_, path) = PROGRAM.get_or_init(|| {
        let dir = scratch();
        fs::set_permissions(
            dir.path(),
            std::os::unix::fs::PermissionsExt::from_mode(0o711),
        )
        .unwrap();
        let path = program(dir.path(), include_str!("stand_in.rs"));
        (dir, path)
    });
    path.clone()
}

pub fn stand_in_job(dir: &Path, what: &str, with: &str) -> Job {
    let mut job = Job::new(stand_in(), dir, limits(), Profile::Run);
    job.args = vec![what.into(), with.into()];
    job
}

pub fn try_in(sandbox: &ProcessSandbox, what: &str, with: &str) -> Outcome {
    let dir = scratch();
    sandbox.run(&stand_in_job(dir.path(), what, with)).unwrap()
}

/// Returns a sandbox with only these optional layers.
fn only(layers: &[LayerName]) -> ProcessSandbox {
    let all = [User, Namespaces, Landlock, Seccomp, Cgroup];
    let others: Vec<LayerName> = all
        .into_iter()
        .filter(|layer| !layers.contains(layer))
        .collect();
    without(&others)
}

/// Like `has`, but also knows `landlock-unix`: ABI 9 added a right for pathname Unix sockets.
fn enforces(sandbox: &ProcessSandbox, feature: &str) -> bool {
    match feature {
        "landlock-unix" => sandbox.landlock_abi() >= Some(9),
        layer => has(sandbox, layer),
    }
}

/// Files, sockets and a process outside the sandbox, all owned by the test.
struct Targets {
    dir: tempfile::TempDir,
    tcp: TcpListener,
    udp: UdpSocket,
    _pathname: UnixListener,
    _abstract: UnixListener,
    name: String,
    victim: Child,
}

impl Targets {
    fn new() -> Self {
        let dir = scratch();
        fs::write(dir.path().join("hidden"), "secret").unwrap();
        // The name must be unique, because tests run in parallel.
        let name = dir.path().display().to_string();
        Self {
            tcp: TcpListener::bind("127.0.0.1:0").unwrap(),
            udp: UdpSocket::bind("127.0.0.1:0").unwrap(),
            _pathname: UnixListener::bind(dir.path().join("socket")).unwrap(),
            _abstract: UnixListener::bind_addr(&SocketAddr::from_abstract_name(&name).unwrap())
                .unwrap(),
            victim: Command::new("/bin/sleep").arg("60").spawn().unwrap(),
            name,
            dir,
        }
    }

    fn path(&self, name: &str) -> String {
        self.dir.path().join(name).display().to_string()
    }
}

impl Drop for Targets {
    fn drop(&mut self) {
        let _ = self.victim.kill();
        let _ = self.victim.wait();
    }
}

#[test]
fn each_layer_denies_exactly_its_own_operations() {
    let targets = Targets::new();
    let victim = targets.victim.id().to_string();
    let tcp = targets.tcp.local_addr().unwrap().to_string();
    let udp = targets.udp.local_addr().unwrap().to_string();
    let table: &[(&str, String, &[&str])] = &[
        ("read", targets.path("hidden"), &["landlock", "namespaces"]),
        (
            "read",
            format!("/proc/{victim}/cmdline"),
            &["landlock", "namespaces"],
        ),
        ("list", "/proc".to_owned(), &["landlock"]),
        ("list", targets.path(""), &["landlock", "namespaces"]),
        ("stat", targets.path("hidden"), &["namespaces"]),
        ("stat", format!("/proc/{victim}"), &["namespaces"]),
        ("write", targets.path("new"), &["landlock", "namespaces"]),
        ("chmod", targets.path("hidden"), &["seccomp", "namespaces"]),
        ("connect", tcp, &["landlock-tcp", "seccomp", "namespaces"]),
        ("send", udp, &["seccomp", "namespaces"]),
        (
            "abstract",
            targets.name.clone(),
            &["landlock-scope", "seccomp", "namespaces"],
        ),
        (
            "pathname",
            targets.path("socket"),
            &["landlock-unix", "seccomp", "namespaces"],
        ),
        ("datagrams", String::new(), &["seccomp"]),
        ("fork", String::new(), &["seccomp"]),
        (
            "spawn",
            "/bin/true".to_owned(),
            &["landlock", "seccomp", "namespaces"],
        ),
        (
            "signal",
            victim.clone(),
            &["landlock-scope", "seccomp", "namespaces"],
        ),
        ("seize", victim, &["landlock", "seccomp", "namespaces"]),
        ("memfd", String::new(), &["seccomp"]),
        ("segment", String::new(), &["seccomp"]),
        ("unshare", String::new(), &["seccomp"]),
    ];
    // An operation that the host already denies cannot test a layer.
    let bare = only(&[]);
    let possible: Vec<bool> = table
        .iter()
        .map(|(what, with, _)| text(&try_in(&bare, what, with).stdout) == "done\n")
        .collect();
    let sure = [
        "read", "stat", "list", "write", "connect", "send", "fork", "spawn", "signal", "chmod",
    ];
    for (layer, name) in [
        (Landlock, "landlock"),
        (Seccomp, "seccomp"),
        (Namespaces, "namespaces"),
    ] {
        let sandbox = only(&[layer]);
        if lacks_layer(&sandbox, name) {
            continue;
        }

        for ((what, with, denied_by), possible) in table.iter().zip(&possible) {
            assert!(
                *possible || !sure.contains(what),
                "`{what} {with}` fails without any layer"
            );

            if testing::lacks(&format!("operation-{what}"), *possible) {
                continue;
            }

            let part = denied_by.iter().find(|part| part.starts_with(name));
            let denied = part.is_some_and(|part| enforces(&sandbox, part));

            let outcome = try_in(&sandbox, what, with);
            let stdout = text(&outcome.stdout);

            assert_eq!(
                stdout.starts_with("denied"),
                denied,
                "`{what} {with}` with {name} alone: {stdout}{outcome:?}"
            );
        }
    }

    // All together deny all of it.
    let all = full();
    for (what, with, denied_by) in table {
        if denied_by.iter().any(|layer| enforces(&all, layer)) {
            let stdout = text(&try_in(&all, what, with).stdout);
            assert!(
                stdout.starts_with("denied"),
                "`{what} {with}` with all layers: {stdout}"
            );
        }
    }
}

#[test]
fn termination_is_the_same_with_any_layers() {
    for sandbox in [
        full(),
        without(&[Namespaces]),
        without(&[User, Namespaces]),
        without(&[User]),
    ] {
        let termination = |what, with| try_in(&sandbox, what, with).termination;
        assert_eq!(termination("nothing", ""), Termination::Exited(0));
        assert_eq!(termination("exit", "7"), Termination::Exited(7));
        assert_eq!(termination("panic", ""), Termination::Exited(101));
        assert_eq!(termination("abort", ""), Termination::Signalled(6));
        assert_eq!(
            termination("allocate", "1000"),
            Termination::Exhausted(Resource::Memory)
        );
        assert_eq!(text(&try_in(&sandbox, "threads", "12").stdout), "done\n");

        let overflow = try_in(&sandbox, "overflow", "");
        assert_eq!(overflow.termination, Termination::Signalled(6));
        assert!(
            text(&overflow.stderr).contains("overflowed its stack"),
            "{}",
            text(&overflow.stderr)
        );

        let dir = scratch();
        let mut job = stand_in_job(dir.path(), "loop", "");
        job.limits.cpu = Duration::from_millis(200);

        let outcome = sandbox.run(&job).unwrap();
        assert_eq!(outcome.termination, Termination::TimedOut(Clock::Cpu));
        assert!(
            outcome.cpu >= Duration::from_millis(190),
            "{:?}",
            outcome.cpu
        );

        let mut job = stand_in_job(dir.path(), "sleep", "");
        job.limits.wall = Duration::from_millis(200);

        assert_eq!(
            sandbox.run(&job).unwrap().termination,
            Termination::TimedOut(Clock::Wall)
        );
    }
}

#[test]
fn shared_memory_is_bounded_by_the_address_space() {
    for sandbox in [full(), without(&[Cgroup])] {
        let outcome = try_in(&sandbox, "share", "3000");
        assert!(text(&outcome.stdout).starts_with("denied"), "{outcome:?}");
    }
    let sandbox = without(&[Seccomp]);
    if has(&sandbox, "cgroup") {
        // Without seccomp the job has a control group, which counts shared memory.
        assert_eq!(
            try_in(&sandbox, "share", "1200").termination,
            Termination::Exhausted(Resource::Memory)
        );
    }
}

#[test]
fn a_control_group_limits_the_total_memory() {
    let sandbox = full();
    if lacks_layer(&sandbox, "cgroup") {
        return;
    }

    let dir = scratch();
    let mut job = stand_in_job(dir.path(), "allocate-thrice", "200");
    job.profile = Profile::Compile;

    assert_eq!(
        sandbox.run(&job).unwrap().termination,
        Termination::Exhausted(Resource::Memory)
    );

    // The earlier kill is not attributed to the next job.
    job.args = vec!["nothing".into()];

    assert_eq!(
        sandbox.run(&job).unwrap().termination,
        Termination::Exited(0)
    );

    let mut alone = stand_in_job(dir.path(), "allocate-thrice", "200");
    alone.profile = Profile::Compile;

    assert_eq!(
        without(&[Cgroup]).run(&alone).unwrap().termination,
        Termination::Exited(0)
    );
}

#[test]
fn a_daemon_of_a_compiler_is_gone_with_it() {
    for sandbox in [
        full(),
        without(&[Namespaces]),
        without(&[Seccomp]),
        only(&[Namespaces]),
        only(&[]),
    ] {
        let duration = unique_duration(41);
        let dir = scratch();
        let mut job = stand_in_job(dir.path(), "leave", &duration);
        job.profile = Profile::Compile;

        assert_eq!(
            sandbox.run(&job).unwrap().termination,
            Termination::Exited(0)
        );
        assert_eq!(sleepers(&duration), 0);
    }
}

#[test]
fn a_private_loopback_cannot_reach_the_host() {
    let sandbox = full();
    if lacks_layer(&sandbox, "namespaces") {
        return;
    }

    let targets = Targets::new();
    let dir = scratch();
    let mut job = stand_in_job(dir.path(), "talk", "");
    job.network = Network::Loopback;

    assert_eq!(text(&sandbox.run(&job).unwrap().stdout), "done\n");

    job.args = vec![
        "connect".into(),
        targets.tcp.local_addr().unwrap().to_string().into(),
    ];

    assert!(text(&sandbox.run(&job).unwrap().stdout).starts_with("denied"));

    job.network = Network::None;
    job.args = vec!["talk".into()];

    assert!(text(&sandbox.run(&job).unwrap().stdout).starts_with("denied"));
}

#[test]
fn a_job_writes_its_directory_and_reads_what_it_was_given() {
    let given = scratch();
    fs::write(given.path().join("given"), "").unwrap();
    set_mode(&given.path().join("given"), 0o644);
    let path = |name: &str| given.path().join(name).display().to_string();
    for sandbox in [
        full(),
        without(&[Namespaces]),
        without(&[Landlock]),
        without(&[User]),
    ] {
        let dir = scratch();
        let mut job = stand_in_job(dir.path(), "write", "file");
        job.reads = vec![given.path().to_owned()];

        assert_eq!(text(&sandbox.run(&job).unwrap().stdout), "done\n");
        assert_eq!(fs::read_to_string(dir.path().join("file")).unwrap(), "x");

        job.args = vec!["read".into(), path("given").into()];
        assert_eq!(text(&sandbox.run(&job).unwrap().stdout), "done\n");

        if !["user", "namespaces", "landlock"]
            .iter()
            .any(|layer| has(&sandbox, layer))
        {
            continue;
        }
        job.args = vec!["write".into(), path("new").into()];

        assert!(text(&sandbox.run(&job).unwrap().stdout).starts_with("denied"));
        assert!(!given.path().join("new").exists());
    }
}

#[test]
fn ordinary_file_operations_work_in_the_directory_of_a_job() {
    for sandbox in [
        full(),
        without(&[Namespaces]),
        without(&[User]),
        without(&[User, Namespaces]),
    ] {
        let outcome = try_in(&sandbox, "files", "");
        assert_eq!(text(&outcome.stdout), "done\n", "{outcome:?}");

        if has(&sandbox, "user") || has(&sandbox, "namespaces") {
            assert_eq!(text(&try_in(&sandbox, "protect", "").stdout), "done\n");
        }
    }
}

#[test]
fn the_number_of_cpus_does_not_depend_on_the_host() {
    use nix::sched::{CpuSet, sched_getcpu, sched_setaffinity};

    let sandbox = full();
    if lacks_layer(&sandbox, "seccomp")
        || !has(&sandbox, "landlock") && lacks_layer(&sandbox, "namespaces")
    {
        return;
    }

    let count = || text(&try_in(&sandbox, "cpus", "").stdout);
    let on_all = count();
    std::thread::scope(|scope| {
        scope.spawn(|| {
            let mut one = CpuSet::new();
            one.set(sched_getcpu().unwrap()).unwrap();
            sched_setaffinity(nix::unistd::Pid::from_raw(0), &one).unwrap();

            assert_eq!(count(), on_all);
        });
    });
}

#[test]
fn the_host_loopback_is_opt_in_and_only_for_jobs_that_need_a_network() {
    let mut sandbox = without(&[Namespaces]);
    let dir = scratch();
    let mut job = stand_in_job(dir.path(), "talk", "");
    job.network = Network::Loopback;

    assert!(!sandbox.has_loopback());

    sandbox.allow_host_loopback().unwrap();
    assert!(sandbox.has_loopback());
    assert!(
        sandbox
            .layers()
            .iter()
            .any(|layer| layer.name == sandbox::PRIVATE_LOOPBACK)
    );
    assert_eq!(text(&sandbox.run(&job).unwrap().stdout), "done\n");

    if has(&sandbox, "seccomp") {
        assert!(text(&try_in(&sandbox, "talk", "").stdout).starts_with("denied"));
    }
}
