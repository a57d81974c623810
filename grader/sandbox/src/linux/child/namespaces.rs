//! Mount, IPC, network, PID and user namespaces.
//!
//! The current process enters them without forking, because a judge reads a runner's CPU clock by
//! its process ID. A PID namespace applies only to children, so the supervisor creates that one.

use std::fs;
use std::io::{self, IoSlice, IoSliceMut};
use std::path::Path;

use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::sched::{CloneFlags, unshare};
use nix::sys::prctl;
use nix::sys::socket::{
    AddressFamily, MsgFlags, NetlinkAddr, SockFlag, SockProtocol, SockType, recvmsg, sendmsg,
    socket,
};
use nix::sys::statvfs::{FsFlags, statvfs};
use nix::unistd::{getegid, geteuid, pivot_root};

use super::view::{Access, AllowedPath};
use crate::Network;
use crate::error::step;
use crate::linux::protocol::{Owner, Policy};
use crate::linux::users;

/// The mount point on which the new root is assembled. It exists everywhere and no job needs it.
const STAGING_ROOT: &str = "/sys";
/// Options of the new root's tmpfs, which holds only mount points.
const ROOT_SIZE: &str = "size=256k,nr_inodes=512,mode=755";

/// The contents of a job's namespaces.
pub(super) struct Namespaces<'a> {
    /// The paths to mount in the new root.
    allowed_paths: &'a [AllowedPath],
    /// A tree whose parents may be closed to this process. It must be the working directory, which
    /// is the only way to it that a new mount namespace keeps.
    pub entered: Option<&'a Path>,
    /// The network namespace, if one is needed. It is slow to create, and unnecessary when seccomp
    /// denies all sockets.
    network: Option<Network>,
    /// Whether the job has a PID namespace.
    processes: bool,
    /// The job's `/proc`, if it has one.
    proc: Option<Proc>,
}

/// The origin of a job's `/proc`. Programs find their libraries and each other through it.
enum Proc {
    /// A new one, which shows only the job's PID namespace.
    Private,
    /// The host's. The kernel refuses a new one in a container that has masked parts of it.
    Shared,
}

impl<'a> Namespaces<'a> {
    /// Returns the namespaces that a policy asks for.
    pub fn of(policy: &Policy, allowed_paths: &'a [AllowedPath]) -> Self {
        let isolation = policy.isolation;
        Self {
            allowed_paths,
            entered: None,
            network: (policy.network == Network::Loopback || !isolation.seccomp)
                .then_some(policy.network),
            processes: isolation.processes,
            proc: if isolation.processes && !isolation.shared_proc {
                Some(Proc::Private)
            } else {
                (isolation.shared_proc && policy.starts_programs()).then_some(Proc::Shared)
            },
        }
    }
}

/// Moves this single-threaded process into new namespaces that contain only the allowed paths.
pub(super) fn enter(owner: Owner, config: &Namespaces<'_>) -> io::Result<()> {
    let mut namespaces = CloneFlags::CLONE_NEWNS | CloneFlags::CLONE_NEWIPC;
    namespaces.set(CloneFlags::CLONE_NEWNET, config.network.is_some());
    if owner == Owner::User && !config.processes {
        become_user_of_namespace(namespaces)?;
    } else {
        unshare(namespaces).map_err(step("unshare"))?;
    }
    if config.network == Some(Network::Loopback) {
        raise_loopback().map_err(step("bring up the loopback interface"))?;
    }
    change_root(config)?;
    if owner == Owner::User && config.processes {
        // This process is root in the namespace that owns the mounts. Entering a nested one drops
        // those capabilities.
        become_user_of_namespace(CloneFlags::empty())?;
    }
    Ok(())
}

/// Creates a PID namespace for this process's children, and a user namespace if that needs one.
pub(super) fn separate_processes(owner: Owner) -> io::Result<()> {
    match owner {
        Owner::Root => Ok(unshare(CloneFlags::CLONE_NEWPID)?),
        Owner::User => enter_user_namespace(CloneFlags::CLONE_NEWPID, 0, 0),
    }
}

/// Enters a user namespace as a non-root user, so that `execve` drops all capabilities.
fn become_user_of_namespace(namespaces: CloneFlags) -> io::Result<()> {
    let inside = |id: u32| if id == 0 { users::SMALL.first } else { id };
    enter_user_namespace(
        namespaces,
        inside(geteuid().as_raw()),
        inside(getegid().as_raw()),
    )
}

/// Enters a user namespace that maps only this process's user and group, to `user` and `group`.
fn enter_user_namespace(namespaces: CloneFlags, user: u32, group: u32) -> io::Result<()> {
    let (outer_user, outer_group) = (geteuid(), getegid());
    // Only a dumpable process owns its files in `/proc`.
    prctl::set_dumpable(true)?;
    unshare(CloneFlags::CLONE_NEWUSER | namespaces).map_err(step("unshare"))?;
    let own =
        |file: &str, text: &str| fs::write(format!("/proc/self/{file}"), text).map_err(step(file));
    own("setgroups", "deny")?;
    own("uid_map", &format!("{user} {outer_user} 1"))?;
    own("gid_map", &format!("{group} {outer_group} 1"))
}

fn change_root(config: &Namespaces<'_>) -> io::Result<()> {
    let none: Option<&str> = None;
    // Keep the following mounts from propagating to the host.
    mount(none, "/", none, MsFlags::MS_REC | MsFlags::MS_PRIVATE, none)
        .map_err(step("make mounts private"))?;
    let flags = MsFlags::MS_NOSUID | MsFlags::MS_NODEV;
    mount(
        Some("none"),
        STAGING_ROOT,
        Some("tmpfs"),
        flags,
        Some(ROOT_SIZE),
    )
    .map_err(step("mount a root"))?;
    let mut made: Vec<&AllowedPath> = Vec::new();
    if let Some(proc) = &config.proc {
        let target = Path::new(STAGING_ROOT).join("proc");
        fs::create_dir(&target)?;
        let mounted = match proc {
            Proc::Private => mount(
                Some("none"),
                &target,
                Some("proc"),
                flags | MsFlags::MS_NOEXEC,
                none,
            ),
            Proc::Shared => mount(
                Some("/proc"),
                &target,
                none,
                MsFlags::MS_BIND | MsFlags::MS_REC,
                none,
            ),
        };
        mounted.map_err(step("mount /proc"))?;
    }
    for allowed in config.allowed_paths {
        let is_there = |other: &&&AllowedPath| {
            other.access == allowed.access && allowed.path.starts_with(&other.path)
        };
        if made.iter().any(|other| is_there(&other)) {
            continue;
        }
        let is_entered = config.entered == Some(&allowed.path);
        let source = if is_entered {
            Path::new(".")
        } else {
            &allowed.path
        };
        if bind_mount(source, allowed)
            .map_err(step(&format!("mount `{}`", allowed.path.display())))?
        {
            made.push(allowed);
        }
    }
    std::env::set_current_dir(STAGING_ROOT)?;
    pivot_root(".", ".").map_err(step("change the root"))?;
    umount2(".", MntFlags::MNT_DETACH).map_err(step("leave the old root"))?;
    std::env::set_current_dir("/")?;
    let flags = flags | MsFlags::MS_REMOUNT | MsFlags::MS_BIND | MsFlags::MS_RDONLY;
    mount(none, "/", none, flags, none).map_err(step("make the root read-only"))
}

/// Mounts `source` at an allowed path of the new root. A symlink to a directory is copied instead,
/// and returns false.
fn bind_mount(source: &Path, allowed: &AllowedPath) -> io::Result<bool> {
    let target =
        Path::new(STAGING_ROOT).join(allowed.path.strip_prefix("/").map_err(io::Error::other)?);
    if let Some(parent) = target.parent() {
        fs::create_dir_all(parent)?;
    }
    // `/lib` is often a symlink to `/usr/lib`. Symlinks to files are followed.
    let metadata = fs::symlink_metadata(source)?;
    if metadata.is_symlink() && fs::metadata(source).is_ok_and(|metadata| metadata.is_dir()) {
        std::os::unix::fs::symlink(fs::read_link(source)?, &target)?;
        return Ok(false);
    }
    if fs::metadata(source)?.is_dir() {
        fs::create_dir_all(&target)?;
    } else if !target.exists() {
        fs::write(&target, "")?;
    }
    let none: Option<&str> = None;
    mount(
        Some(source),
        &target,
        none,
        MsFlags::MS_BIND | MsFlags::MS_REC,
        none,
    )?;
    let mut flags = MsFlags::MS_REMOUNT | MsFlags::MS_BIND | MsFlags::MS_NOSUID;
    match allowed.access {
        Access::Read => flags |= MsFlags::MS_RDONLY | MsFlags::MS_NODEV,
        Access::Write => flags |= MsFlags::MS_NODEV,
        // Devices must stay writable, and cannot be mounted with `nodev`.
        Access::Special => return Ok(true),
    }
    mount(none, &target, none, flags | locked_flags(&target)?, none)?;
    Ok(true)
}

/// Returns the mount flags that a remount in a user namespace must preserve.
fn locked_flags(path: &Path) -> io::Result<MsFlags> {
    let has = statvfs(path)?.flags();
    let pairs = [
        (FsFlags::ST_RDONLY, MsFlags::MS_RDONLY),
        (FsFlags::ST_NODEV, MsFlags::MS_NODEV),
        (FsFlags::ST_NOEXEC, MsFlags::MS_NOEXEC),
        (FsFlags::ST_NOATIME, MsFlags::MS_NOATIME),
        (FsFlags::ST_NODIRATIME, MsFlags::MS_NODIRATIME),
        (FsFlags::ST_RELATIME, MsFlags::MS_RELATIME),
    ];
    let flags = pairs.into_iter().filter(|(flag, _)| has.contains(*flag));
    Ok(flags.fold(MsFlags::empty(), |all, (_, flag)| all | flag))
}

/// Brings the loopback interface up, with a netlink `RTM_NEWLINK` request that sets `IFF_UP`.
fn raise_loopback() -> io::Result<()> {
    const UP: u32 = 1;
    let mut message = Vec::new();
    // struct nlmsghdr: length, type RTM_NEWLINK, flags NLM_F_REQUEST | NLM_F_ACK, sequence, port.
    message.extend(32_u32.to_ne_bytes());
    message.extend(16_u16.to_ne_bytes());
    message.extend(5_u16.to_ne_bytes());
    message.extend([0; 8]);
    // struct ifinfomsg: family, padding, type, index, flags, which flags change.
    message.extend([0; 4]);
    message.extend(1_i32.to_ne_bytes());
    message.extend(UP.to_ne_bytes());
    message.extend(UP.to_ne_bytes());
    let kernel = socket(
        AddressFamily::Netlink,
        SockType::Raw,
        SockFlag::SOCK_CLOEXEC,
        SockProtocol::NetlinkRoute,
    )?;
    let fd = std::os::fd::AsRawFd::as_raw_fd(&kernel);
    let address = NetlinkAddr::new(0, 0);
    sendmsg(
        fd,
        &[IoSlice::new(&message)],
        &[],
        MsgFlags::empty(),
        Some(&address),
    )?;
    let mut answer = [0_u8; 256];
    let mut buffers = [IoSliceMut::new(&mut answer)];
    let length = recvmsg::<NetlinkAddr>(fd, &mut buffers, None, MsgFlags::empty())?.bytes;
    // struct nlmsgerr after the header: an error number, negated, or zero.
    match answer
        .get(16..20)
        .filter(|_| length >= 20)
        .map(|bytes| i32::from_ne_bytes([bytes[0], bytes[1], bytes[2], bytes[3]]))
    {
        Some(0) => Ok(()),
        Some(error) => Err(io::Error::from_raw_os_error(-error)),
        None => Err(io::Error::other("the kernel's answer is too short")),
    }
}
