#!/usr/bin/env bash
# fluent-bundle 0.16.0: a term loses its arguments as soon as it has referred to another term. The
# same variable has its value before the reference, and is unknown after the reference.
# Seen: "20 points out of {$maximum}".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat > messages.ftl <<'END'
-unit = points
-full-marks = { $maximum } { -unit } out of { $maximum }
report = { -full-marks(maximum: 20) }
END
mkdir src
cat > Cargo.toml <<'END'
package = { name = "example", edition = "2024" }
[dependencies]
fluent-bundle = "=0.16.0"
END
cat > src/main.rs <<'END'
use fluent_bundle::{FluentBundle, FluentResource};

fn main() {
    let resource = FluentResource::try_new(include_str!("../messages.ftl").into()).unwrap();
    let mut bundle = FluentBundle::new(vec!["en".parse().unwrap()]);
    bundle.set_use_isolating(false);
    bundle.add_resource(resource).unwrap();

    let pattern = bundle.get_message("report").unwrap().value().unwrap();
    println!("{}", bundle.format_pattern(pattern, None, &mut Vec::new()));
}
END

seen=$(cargo run --quiet)
echo "$seen"
[ "$seen" = '20 points out of {$maximum}' ]
