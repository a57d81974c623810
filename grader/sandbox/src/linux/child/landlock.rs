//! Landlock rules for files, TCP, Unix sockets and signals.

use std::fs;
use std::os::fd::AsFd;

use ::landlock::{
    ABI, Access as _, AccessFs, AccessNet, BitFlags, CompatLevel, Compatible, LandlockStatus,
    PathBeneath, PathFd, RestrictionStatus, Ruleset, RulesetAttr, RulesetCreatedAttr, RulesetError,
    RulesetStatus, Scope,
};

use super::error::{ChildError, Result};
use super::view::{Access, AllowedPath};
use crate::Network;

/// The newest Landlock version whose access rights are restricted. An older kernel restricts only
/// the rights that it knows.
const NEWEST_ABI: ABI = ABI::V10;

/// Permanently restricts this process to `allowed_paths`. Returns the enforced ABI version.
pub(super) fn restrict(allowed_paths: &[AllowedPath], network: Network) -> Result<i32> {
    let status = apply_rules(allowed_paths, network)?;
    match (status.ruleset, status.landlock) {
        (RulesetStatus::NotEnforced, LandlockStatus::NotEnabled) => {
            Err(ChildError::LandlockDisabled)
        }
        (RulesetStatus::NotEnforced, _) => Err(ChildError::LandlockMissing),
        (_, LandlockStatus::Available { effective_abi, .. }) => Ok(effective_abi as i32),
        _ => Ok(1),
    }
}

/// Restricts this process with Landlock. The rules deny access to files outside `allowed_paths`,
/// signals to other processes, connections to their abstract Unix sockets, and TCP for a job
/// without network. Returns how much of that the kernel enforces.
fn apply_rules(
    allowed_paths: &[AllowedPath],
    network: Network,
) -> Result<RestrictionStatus, RulesetError> {
    // Landlock denies every "handled" right, except where a rule allows it.
    let mut rules = Ruleset::default()
        .set_compatibility(CompatLevel::BestEffort)
        .handle_access(AccessFs::from_all(NEWEST_ABI))?
        .scope(Scope::AbstractUnixSocket | Scope::Signal)?;
    // TCP is handled without any rule, which denies it. A job that may use the loopback is not
    // restricted here, because rules can name ports but not addresses.
    if network == Network::None {
        rules = rules.handle_access(AccessNet::BindTcp | AccessNet::ConnectTcp)?;
    }

    let mut created = rules.create()?;
    for allowed in allowed_paths {
        // A path that no longer exists needs no rule.
        let Ok(fd) = PathFd::new(&allowed.path) else {
            continue;
        };
        let is_directory = fs::metadata(&allowed.path).is_ok_and(|metadata| metadata.is_dir());
        let mut rights = rights(allowed.access);
        if !is_directory {
            // A rule for a file may only have the rights that apply to files.
            rights &= AccessFs::from_file(NEWEST_ABI);
        }
        created = created.add_rule(PathBeneath::new(fd.as_fd(), rights))?;
    }

    created.restrict_self()
}

fn rights(access: Access) -> BitFlags<AccessFs> {
    match access {
        Access::Read => AccessFs::Execute | AccessFs::ReadFile | AccessFs::ReadDir,
        Access::Special => AccessFs::ReadFile | AccessFs::WriteFile,
        Access::Write => {
            let denied = AccessFs::Execute
                | AccessFs::MakeChar
                | AccessFs::MakeBlock
                | AccessFs::MakeSock
                | AccessFs::IoctlDev
                | AccessFs::ResolveUnix;
            AccessFs::from_all(NEWEST_ABI) & !denied
        }
    }
}
