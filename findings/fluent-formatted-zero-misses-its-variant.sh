#!/usr/bin/env bash
# fluent-bundle 0.16.0: a number matches a variant such as `[0]` only if their formatting options
# are equal too. A mark of zero with two decimals gets the default variant.
# Seen: "plain: no points, two decimals: some points".
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat > messages.ftl <<'END'
plain = { NUMBER(0) ->
    [0] no points
   *[other] some points
}
decimals = { NUMBER(0, minimumFractionDigits: 2) ->
    [0] no points
   *[other] some points
}
report = plain: { plain }, two decimals: { decimals }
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
    bundle.add_builtins().unwrap();
    bundle.add_resource(resource).unwrap();

    let pattern = bundle.get_message("report").unwrap().value().unwrap();
    println!("{}", bundle.format_pattern(pattern, None, &mut Vec::new()));
}
END

seen=$(cargo run --quiet)
echo "$seen"
[ "$seen" = 'plain: no points, two decimals: some points' ]
