//! Sandbox modes and the reported state of each layer.

use sandbox::{
    LayerName, LayerState, ProcessSandbox, Sandbox, SandboxError, SandboxMode, Termination,
};

use crate::support::{CHILD, full, has, lacks_layer, scratch, shell, text, without};

#[test]
fn strict_demands_that_memory_processes_network_and_files_are_isolated() {
    use LayerName::{Cgroup, Landlock, Namespaces, Seccomp, User};
    let strict = |without: &[LayerName]| {
        let without = without.iter().copied().collect();
        ProcessSandbox::without(CHILD.into(), SandboxMode::Strict, &without)
    };
    let refused = |without: &[LayerName]| match strict(without) {
        Err(SandboxError::BelowStrict(missing)) => missing,
        other => panic!("{other:?}"),
    };
    let files = refused(&[Landlock, Namespaces]);

    assert!(files.contains("files would not be isolated"), "{files}");
    assert!(refused(&[Seccomp, Namespaces]).contains("network would not be isolated"));
    assert!(refused(&[Seccomp, Cgroup]).contains("memory would not be isolated"));
    assert!(refused(&[Seccomp, Namespaces, User]).contains("processes would not be isolated"));

    let all = full();
    if ["landlock", "namespaces", "seccomp"]
        .iter()
        .all(|name| has(&all, name))
    {
        let refusal = strict(&[]).unwrap().allow_host_loopback();
        assert!(matches!(refusal, Err(SandboxError::StrictHostLoopback)));

        strict(&[Namespaces, User, Cgroup]).unwrap();
    }
}

#[test]
fn a_disabled_layer_is_listed_as_off() {
    let sandbox = without(&[LayerName::Landlock, LayerName::User]);
    for layer in sandbox.layers() {
        let left_out = layer.name.starts_with("landlock") || layer.name == "user";
        assert_eq!(layer.state == LayerState::Off, left_out, "{}", layer.name);
    }
}

#[test]
fn off_confines_nothing_and_says_so() {
    let sandbox = ProcessSandbox::new(CHILD.into(), SandboxMode::Off).unwrap();
    for layer in sandbox.layers() {
        let expected = if layer.name == "supervision" {
            LayerState::Active
        } else {
            LayerState::Off
        };

        assert_eq!(layer.state, expected, "{}", layer.name);
    }
    let dir = scratch();

    let outcome = sandbox
        .run(&shell(
            dir.path(),
            "id -u; ulimit -f; grep NoNewPrivs /proc/self/status",
        ))
        .unwrap();
    assert_eq!(outcome.termination, Termination::Exited(0));

    let uid = nix::unistd::getuid();
    let stdout = text(&outcome.stdout);
    // A container may already have set the flag on the test itself.
    let inherited = u8::from(nix::sys::prctl::get_no_new_privs().unwrap());

    assert!(
        stdout.starts_with(&format!("{uid}\n"))
            && stdout.contains(&format!("NoNewPrivs:\t{inherited}")),
        "{stdout}"
    );
}

#[test]
fn jobs_run_where_close_range_is_rejected() {
    use nix::libc;
    use seccompiler::{BpfProgram, SeccompAction, SeccompFilter};

    if lacks_layer(&full(), "seccomp") {
        return;
    }

    // The filter imitates gVisor. It applies only to this thread and its child processes.
    let thread = std::thread::spawn(|| {
        let filter = SeccompFilter::new(
            [(libc::SYS_close_range, Vec::new())].into(),
            SeccompAction::Allow,
            SeccompAction::Errno(libc::EINVAL as u32),
            std::env::consts::ARCH.try_into().unwrap(),
        );
        seccompiler::apply_filter(&BpfProgram::try_from(filter.unwrap()).unwrap()).unwrap();
        let leaked =
            nix::fcntl::fcntl(std::io::stderr(), nix::fcntl::FcntlArg::F_DUPFD(200)).unwrap();

        let outcome = crate::support::run(&format!(
            "[ -e /proc/$$/fd/1 ] && [ ! -e /proc/$$/fd/{leaked} ]"
        ));
        nix::unistd::close(leaked).unwrap();
        outcome.termination
    });

    assert_eq!(thread.join().unwrap(), Termination::Exited(0));
}
