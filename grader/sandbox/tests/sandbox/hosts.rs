//! Hosts that refuse a step of isolation. A system call filter gives the same answers as they do.

use std::collections::BTreeMap;
use std::{fs, thread};

use nix::libc;
use sandbox::{
    CPU_CLOCK, Job, LayerState, ProcessSandbox, Profile, Resource, Sandbox, Termination, testing,
};
use seccompiler::{
    BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition, SeccompFilter,
    SeccompRule,
};

use crate::support::{full, has, lacks_layer, limits, program, scratch, set_mode, shell, text};

/// Runs `test` on a thread whose descendants get `EPERM` from `call` if all `conditions` hold.
fn refusing(call: i64, conditions: &[(u8, SeccompCmpOp, u64)], test: impl FnOnce() + Send) {
    let conditions = conditions.iter().map(|(index, is, value)| {
        SeccompCondition::new(*index, SeccompCmpArgLen::Qword, is.clone(), *value).unwrap()
    });
    let rules = BTreeMap::from([(call, vec![SeccompRule::new(conditions.collect()).unwrap()])]);
    let refuse = SeccompAction::Errno(libc::EPERM as u32);
    let architecture = std::env::consts::ARCH.try_into().unwrap();
    let filter = SeccompFilter::new(rules, SeccompAction::Allow, refuse, architecture).unwrap();
    let filter: BpfProgram = filter.try_into().unwrap();
    thread::scope(|scope| {
        scope.spawn(|| {
            seccompiler::apply_filter(&filter).unwrap();
            test();
        });
    });
}

fn is_unavailable(sandbox: &ProcessSandbox, name: &str) -> bool {
    let mut layers = sandbox.layers().iter();
    layers.any(|layer| layer.name == name && matches!(layer.state, LayerState::Unavailable(_)))
}

/// Asserts that a compile job can find its own program, and cannot see the host's files.
fn assert_compilers_have_namespaces(sandbox: &ProcessSandbox) {
    assert!(
        sandbox.has_loopback() && is_unavailable(sandbox, "private-proc"),
        "{sandbox:?}"
    );

    let dir = scratch();
    let mut job = shell(dir.path(), "readlink /proc/self/exe; test ! -e /etc/passwd");
    job.profile = Profile::Compile;

    let outcome = sandbox.run(&job).unwrap();
    assert!(outcome.termination.success(), "{}", text(&outcome.stderr));
    assert!(text(&outcome.stdout).starts_with('/'));

    let outcome = sandbox
        .run(&shell(dir.path(), "test ! -e /proc/1"))
        .unwrap();
    assert!(outcome.termination.success(), "{}", text(&outcome.stderr));

    crate::children::assert_programs_can_be_controlled(sandbox);

    // A toolchain in a private home.
    let home = scratch();
    let tree = home.path().join("tree");
    fs::create_dir(&tree).unwrap();
    set_mode(&tree, 0o755);
    set_mode(home.path(), 0o700);
    fs::copy("/bin/true", tree.join("true")).unwrap();
    let mut job = Job::new(tree.join("true"), dir.path(), limits(), Profile::Compile);
    job.reads = vec![tree];

    assert!(sandbox.run(&job).unwrap().termination.success());
}

#[test]
fn a_limit_that_cannot_be_lowered_is_listed_and_the_others_apply() {
    for (resource, layer) in [
        (libc::RLIMIT_MSGQUEUE, "rlimit-msgqueue"),
        (libc::RLIMIT_CORE, "rlimit-core"),
        (libc::RLIMIT_NPROC, "rlimit-nproc"),
    ] {
        let lowering = [
            (1, SeccompCmpOp::Eq, resource.into()),
            (2, SeccompCmpOp::Ne, 0),
        ];
        refusing(libc::SYS_prlimit64, &lowering, || {
            let sandbox = full();
            let dir = scratch();

            assert!(is_unavailable(&sandbox, layer) && !is_unavailable(&sandbox, "rlimit-nofile"));

            let mut job = shell(dir.path(), "ulimit -n");
            assert_eq!(text(&sandbox.run(&job).unwrap().stdout), "1024\n");

            job.profile = Profile::Trusted;
            assert!(sandbox.run(&job).unwrap().termination.success());
        });
    }
}

#[test]
fn namespaces_are_used_where_proc_cannot_be_mounted() {
    if lacks_layer(&full(), "namespaces") {
        return;
    }

    let flags = libc::MS_NOSUID | libc::MS_NODEV | libc::MS_NOEXEC;
    refusing(libc::SYS_mount, &[(3, SeccompCmpOp::Eq, flags)], || {
        assert_compilers_have_namespaces(&full());
    });
}

#[test]
fn root_falls_back_to_a_user_namespace() {
    let mut unshare = std::process::Command::new("setpriv");
    unshare.args([
        "--reuid=65534",
        "unshare",
        "--map-root-user",
        "--mount",
        "true",
    ]);
    let can_unshare = unshare.output().is_ok_and(|output| output.status.success());
    if lacks_layer(&full(), "user") || testing::lacks("user-namespaces", can_unshare) {
        return;
    }

    let privileged = [(0, SeccompCmpOp::MaskedEq(libc::CLONE_NEWUSER as u64), 0)];
    refusing(libc::SYS_unshare, &privileged, || {
        let sandbox = full();
        assert!(has(&sandbox, "user"));
        assert_compilers_have_namespaces(&sandbox);
    });
}

#[test]
fn the_task_limit_is_exact_with_a_user_or_a_user_namespace() {
    let sandbox = full();
    let kernel = procfs::KernelVersion::current().unwrap();
    let is_recent = kernel >= procfs::KernelVersion::new(5, 14, 0);
    if lacks_layer(&sandbox, "namespaces") || testing::lacks("linux-5.14", is_recent) {
        return;
    }

    let source = r#"fn main() {
        for count in 1.. {
            println!("{count}");
            std::thread::spawn(|| loop { std::thread::park() });
        }
    }"#;
    let dir = scratch();
    let home = scratch();
    let job = Job::new(
        program(dir.path(), source),
        home.path(),
        limits(),
        Profile::Run,
    );

    let outcome = sandbox.run(&job).unwrap();
    assert_eq!(
        outcome.termination,
        Termination::Exhausted(Resource::Processes)
    );
    assert_eq!(text(&outcome.stdout).lines().count() as u64, limits().tasks);
}

#[test]
fn linux_has_a_fine_cpu_clock_and_enforces_the_data_limit() {
    let sandbox = full();
    assert!(!is_unavailable(&sandbox, CPU_CLOCK) && !is_unavailable(&sandbox, "rlimit-data"));
}

/// Without `PR_GET_AUXV`, procfs 0.18 reads `/proc/self/auxv`, which an ordinary user's supervisor
/// cannot open. Seen on Debian 12's Linux 6.1.
#[test]
fn limits_are_watched_on_kernels_before_6_4() {
    const PR_GET_AUXV: u64 = 0x4155_5856;
    refusing(
        libc::SYS_prctl,
        &[(0, SeccompCmpOp::Eq, PR_GET_AUXV)],
        || {
            let dir = scratch();
            let mut job = shell(dir.path(), "while :; do :; done");
            job.limits.cpu = std::time::Duration::from_millis(300);
            // The supervisor then samples memory too.
            job.allows_children = true;

            let outcome = full().run(&job).unwrap();
            assert_eq!(
                outcome.termination,
                Termination::TimedOut(sandbox::Clock::Cpu)
            );
        },
    );
}
