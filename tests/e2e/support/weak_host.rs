//! Lets the tests grade their own inputs on a host that cannot isolate them.

use std::collections::BTreeMap;
use std::env;
use std::process::Command;
use std::sync::Mutex;

use clap::ValueEnum;
use sandbox::{LayerName, ProcessSandbox, Sandbox, SandboxMode, Without};

use super::PROGRAM;

/// The commands that refuse such a host unless `--sandbox` is given.
const GRADING_COMMANDS: [&str; 5] = ["grade", "watch", "replay", "cohort", "rescore"];

/// Adds `--sandbox auto` to `command` if the program would otherwise refuse the host.
pub(super) fn accept(command: &mut Command) {
    let mut words = vec![command.get_program()];
    words.extend(command.get_args());

    // A shell may start the program.
    let Some(start) = words.iter().position(|word| *word == PROGRAM) else {
        return;
    };
    let arguments = Vec::from_iter(words[start + 1..].iter().filter_map(|it| it.to_str()));

    let grades = arguments
        .first()
        .is_some_and(|name| GRADING_COMMANDS.contains(name));
    if grades && !arguments.contains(&"--sandbox") && is_weak(disabled_layers(&arguments)) {
        command.args(["--sandbox", "auto"]);
    }
}

/// Returns the layers that `arguments`, or else the environment, switch off.
fn disabled_layers(arguments: &[&str]) -> Without {
    let list = match arguments.windows(2).find(|it| it[0] == "--sandbox-without") {
        Some(option) => option[1].to_owned(),
        None => env::var("MOULINETTE_SANDBOX_WITHOUT").unwrap_or_default(),
    };
    let names = list.split(',');
    names
        .filter_map(|name| LayerName::from_str(name, false).ok())
        .collect()
}

/// Returns whether this host lacks a kind of isolation, if the layers of `without` are off.
fn is_weak(without: Without) -> bool {
    static KNOWN: Mutex<BTreeMap<Without, bool>> = Mutex::new(BTreeMap::new());

    let mut known = KNOWN.lock().expect("no probe has failed");
    *known.entry(without).or_insert_with_key(|without| {
        let probed = ProcessSandbox::without(PROGRAM.into(), SandboxMode::Auto, without);
        let probed = probed.expect("the host can be probed");
        !sandbox::missing_isolation(probed.layers()).is_empty()
    })
}
