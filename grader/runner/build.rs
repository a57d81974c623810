//! Bundles the callbacks of instrumented code with this crate, if the build is instrumented.
//!
//! The callbacks perform atomic operations themselves, so they are compiled without cargo's flags.

use std::path::PathBuf;
use std::process::Command;
use std::{env, fs, io};

fn main() -> io::Result<()> {
    println!("cargo::rustc-check-cfg=cfg(instrumented)");
    println!("cargo::rerun-if-changed=instrumentation/callbacks.rs");
    println!("cargo::rerun-if-changed=src/schedule/hooks.rs");
    let variable = |name| env::var(name).map_err(io::Error::other);
    if !variable("CARGO_ENCODED_RUSTFLAGS")?.contains("-Cpasses=tsan") {
        return Ok(());
    }
    let out = PathBuf::from(variable("OUT_DIR")?);
    // By default, atomic operations on AArch64 call helpers in `compiler_builtins`. The callbacks are
    // linked after that archive, and GNU ld does not search it again.
    let target = variable("TARGET")?;
    let inline_atomics = target
        .starts_with("aarch64")
        .then_some("-Ctarget-feature=-outline-atomics");
    let status = Command::new(variable("RUSTC")?)
        .args([
            "--edition=2024",
            "--crate-type=lib",
            "--emit=obj",
            "-O",
            "-Cpanic=abort",
        ])
        .args(["--target", &target])
        .args(inline_atomics)
        .args(["instrumentation/callbacks.rs", "--out-dir"])
        .arg(&out)
        .status()?;
    if !status.success() {
        return Err(io::Error::other(format!(
            "cannot compile the callbacks: {status}"
        )));
    }
    let object = fs::read(out.join("callbacks.o"))?;
    fs::write(out.join("libcallbacks.a"), archive("callbacks.o", &object))?;
    println!("cargo::rustc-link-search=native={}", out.display());
    println!("cargo::rustc-link-lib=static=callbacks");
    println!("cargo::rustc-cfg=instrumented");
    Ok(())
}

/// Returns an `ar` archive of one file, so that the host needs no `ar`. rustc adds the index.
fn archive(name: &str, content: &[u8]) -> Vec<u8> {
    let (name, size) = (format!("{name}/"), content.len());
    let header = format!(
        "!<arch>\n{name:<16}{0:<12}{0:<6}{0:<6}{1:<8}{size:<10}`\n",
        0, 644
    );
    [header.as_bytes(), content, &b"\n"[..size % 2]].concat()
}
