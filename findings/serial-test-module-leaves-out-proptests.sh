#!/usr/bin/env bash
# serial_test 4.0.1: `#[serial]` on a module is meant for all of its tests. The tests in a
# `proptest!` block (1.12.0) or in an inner module run without the lock, and nothing warns of that.
# Seen: "locked: direct=true nested=false property=false".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

mkdir src
cat > Cargo.toml <<'END'
package = { name = "example", edition = "2024" }
[dependencies]
proptest = { version = "=1.12.0", default-features = false, features = ["std"] }
serial_test = "=4.0.1"
serial_test_derive = "=4.0.1"
END
cat > src/lib.rs <<'END'
fn report(name: &str) {
    println!("{name}={}", serial_test::is_locked_serially(None));
}

#[serial_test::serial]
mod tests {
    #[test]
    fn direct() {
        crate::report("direct");
    }

    proptest::proptest! {
        #[test]
        fn property(_number in 0..10) {
            crate::report("property");
        }
    }

    mod inner {
        #[test]
        fn nested() {
            crate::report("nested");
        }
    }
}
END

cargo test --quiet --lib -- --show-output > log
seen="locked: $(grep = log | sort -u | xargs)"
echo "$seen"
[ "$seen" = 'locked: direct=true nested=false property=false' ]
