//! Loads a submission and checks it against the source policy.

pub mod archive;
pub mod cfg;
#[cfg(test)]
mod fixtures;
pub mod load;
mod locate;
pub mod modules;
pub mod policy;
pub mod rewrite;
pub mod sources;
pub mod student_manifest;
pub mod tokens;

/// Returns whether a read failed because of the host, and not because of the upload's contents.
fn is_host_fault(error: &std::io::Error) -> bool {
    use nix::libc::{EINVAL, EISDIR, ELOOP, ENAMETOOLONG, ENODEV, ENOENT, ENOTDIR, ENXIO};
    // Missing files, links, sockets and invalid names cause these.
    let of_contents = [
        EINVAL,
        EISDIR,
        ELOOP,
        ENAMETOOLONG,
        ENODEV,
        ENOENT,
        ENOTDIR,
        ENXIO,
    ];
    error
        .raw_os_error()
        .is_some_and(|code| !of_contents.contains(&code))
}
