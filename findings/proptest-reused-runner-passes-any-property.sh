#!/usr/bin/env bash
# proptest 1.12.0: a `TestRunner` keeps its count of passed cases from one `run` to the next. After
# one property has passed, the runner accepts the next property without trying any input.
# Seen: "true property: Ok(()) after 256 cases, false property: Ok(()) after 0 cases".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

mkdir src
cat > Cargo.toml <<'END'
package = { name = "example", edition = "2024" }
[dependencies]
proptest = { version = "=1.12.0", default-features = false, features = ["std"] }
END
cat > src/main.rs <<'END'
use proptest::test_runner::{Config, TestRunner};
use std::cell::Cell;

fn main() {
    let config = Config { cases: 256, failure_persistence: None, ..Config::default() };
    let mut runner = TestRunner::new(config);

    let reports = [true, false].map(|holds| {
        let cases = Cell::new(0);
        let result = runner.run(&(0..10), |_| {
            cases.set(cases.get() + 1);
            proptest::prop_assert!(holds);
            Ok(())
        });
        format!("{holds} property: {result:?} after {} cases", cases.get())
    });
    println!("{}", reports.join(", "));
}
END

seen=$(cargo run --quiet)
echo "$seen"
[ "$seen" = 'true property: Ok(()) after 256 cases, false property: Ok(()) after 0 cases' ]
