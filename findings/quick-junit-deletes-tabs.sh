#!/usr/bin/env bash
# quick-junit 0.8.0: tabs vanish from the text of a failure, so that two different outputs can read
# the same. XML allows tabs, and the crate's own filter spares them, but strip-ansi-escapes 0.2.1
# has already removed them.
# Seen: "<failure>expected 123, got 123</failure>".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

mkdir src
cat > Cargo.toml <<'END'
package = { name = "example", edition = "2024" }
[dependencies]
quick-junit = "=0.8.0"
strip-ansi-escapes = "=0.2.1"
END
cat > src/main.rs <<'END'
use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};

fn main() {
    let mut status = TestCaseStatus::non_success(NonSuccessKind::Failure);
    status.set_description("expected 1\t23, got 12\t3");

    let mut suite = TestSuite::new("lab");
    suite.add_test_case(TestCase::new("prints_table", status));
    let mut report = Report::new("course");
    report.add_test_suite(suite);
    println!("{}", report.to_string().unwrap());
}
END

seen=$(cargo run --quiet | grep -o '<failure.*')
echo "$seen"
[ "$seen" = '<failure>expected 123, got 123</failure>' ]
