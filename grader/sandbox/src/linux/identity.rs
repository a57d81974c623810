//! Tells root from an ordinary user who only has the ID 0 in a user namespace.

use std::fs;

use nix::unistd::geteuid;

/// Returns whether this process is root, on the host or in a container with users of its own.
///
/// After `unshare --map-root-user`, an ordinary user has the ID 0 too. That user cannot open root's
/// files or become anyone else, and so does not count.
pub fn is_root() -> bool {
    geteuid().is_root() && only_mapped_user(&read_own("uid_map")).is_none()
}

/// Returns the ID by which the host knows this user.
pub(super) fn host_user() -> u32 {
    only_mapped_user(&read_own("uid_map")).unwrap_or(geteuid().as_raw())
}

/// Reads a file of `/proc/self`. A file that cannot be read counts as empty: a kernel without user
/// namespaces, for example, has no `uid_map`.
pub(super) fn read_own(file: &str) -> String {
    fs::read_to_string(format!("/proc/self/{file}")).unwrap_or_default()
}

/// Returns the ID that a user namespace's only user has outside the namespace, or `None` unless
/// `map`, the text of `uid_map`, maps exactly one user. See `user_namespaces(7)`.
fn only_mapped_user(map: &str) -> Option<u32> {
    let fields: Vec<&str> = map.split_ascii_whitespace().collect();
    match fields[..] {
        [_inside, outside, "1"] => outside.parse().ok(),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_namespace_with_one_user_names_that_user() {
        assert_eq!(
            only_mapped_user("         0       1000          1\n"),
            Some(1000)
        );
    }

    #[test]
    fn the_host_and_containers_have_many_users() {
        assert_eq!(only_mapped_user("0 0 4294967295\n"), None);
        assert_eq!(only_mapped_user("0 1000 1\n1 100000 65536\n"), None);
        assert_eq!(only_mapped_user(""), None);
    }
}
