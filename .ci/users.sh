# Runs the commands of `.ci/run` as root, as an ordinary user, or as in a container.
#
# A test fails if it has to skip for lack of a feature that is not declared below. On a host that
# lacks more, list those features: MOULINETTE_TESTS_LACKING='namespaces landlock' .ci/run

# Root and the ordinary user each run the tests that the other has to skip.
root_lacks="file-permissions ${MOULINETTE_TESTS_LACKING-}"
user_lacks="user cgroup mount overlay ${MOULINETTE_TESTS_LACKING-}"
container_lacks="$user_lacks namespaces user-namespaces mount-namespace operation-unshare"

user=moulinette-ci
home=/var/cache/moulinette-ci

# Gives all commands one build and one cache, so that each kit is built once.
set_up_users() {
  if ((EUID != 0)); then
    export MOULINETTE_CACHE="${MOULINETTE_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/moulinette}"
    return
  fi

  if ! hash cc git python3 rsync 2>/dev/null; then
    apt-get update -q
    apt-get install -qy --no-install-recommends gcc libc6-dev git python3 rsync
  fi
  create_user

  cd "$home/checkout"
  unset CARGO_TARGET_DIR CARGO_INCREMENTAL RUSTFLAGS
  export CARGO_HOME=$home/.cargo MOULINETTE_CACHE=$home/cache
}

# Creates a user with copies of the checkout, the toolchain and the crates. Root's own may be in
# folders that others cannot enter, and root's registry may need credentials. The home keeps the
# build and the kits for the next run.
create_user() {
  id "$user" &>/dev/null || /usr/sbin/useradd --system --user-group --home-dir "$home" "$user"
  install -d -m 755 "$home"/{,.cargo,cache,checkout}
  exec 9<"$home"
  flock -n 9 || { echo "ci: waiting for another run that uses $home" && flock 9; }

  rsync -rLpt --delete "$(rustc --print sysroot)"/{bin,lib} "$home/rust"
  cargo vendor --quiet --locked --respect-source-config "$home/crates" >/dev/null
  cat >"$home/.cargo/config.toml" <<EOS
source.crates-io.replace-with = "vendored"
source.vendored.directory = "$home/crates"
net.offline = true
EOS

  # Only the files that have changed get a new time, so cargo rebuilds exactly their crates.
  rsync -rlE --checksum --delete --exclude=/target . "$home/checkout"
  give_to_user "$home"
}

# Makes the user the owner of the files in these folders, so that the user can replace them.
give_to_user() {
  # The toolchain's mirror consists of hard links to root's files, whose owner must not change.
  # Clippy may be writing its folder.
  find "$@" \( -path '*cache/toolchain' -o -path "$home/checkout/target/clippy" \) -prune \
    -o ! -user "$user" -exec chown -h "$user:" {} +
}

# Runs a command as whoever started the script.
run() {
  local status=0
  echo "ci: [$SECONDS s] $(id -un): $*"
  "$@" 9<&- || status=$?

  ((EUID != 0)) || give_to_user "$home"/{.cargo,cache,checkout}
  return $status
}

as_root() {
  if ((EUID == 0)); then
    MOULINETTE_TESTS_LACKING=$root_lacks run "$@"
  else
    echo "ci: SKIPPED, needs root: $*" | tee -a "$logs/summary"
  fi
}

as_user() {
  if ((EUID != 0)); then
    MOULINETTE_TESTS_LACKING=$user_lacks run "$@"
    return
  fi

  echo "ci: [$SECONDS s] $user: $*"
  setpriv --reuid "$user" --regid "$user" --clear-groups env -i HOME="$home" USER="$user" \
    PATH="$home/rust/bin:/usr/local/bin:/usr/bin:/bin" LANG=C.UTF-8 \
    MOULINETTE_CACHE="$MOULINETTE_CACHE" MOULINETTE_TESTS_LACKING="$user_lacks" "$@" 9<&-
}

# Runs a command as the user, without namespaces and capabilities, as in a default Docker container.
in_container() { user_lacks=$container_lacks as_user .ci/container "$@"; }
