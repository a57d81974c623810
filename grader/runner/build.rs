//! Bundles the callbacks of instrumented code with this crate, if the build is instrumented.
//!
//! The callbacks perform atomic operations themselves, so they are compiled without cargo's flags.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, io};

fn main() -> io::Result<()> {
    println!("cargo::rustc-check-cfg=cfg(instrumented)");
    println!("cargo::rerun-if-changed=instrumentation/callbacks.rs");
    println!("cargo::rerun-if-changed=src/schedule/hooks.rs");

    let is_instrumented = variable("CARGO_ENCODED_RUSTFLAGS")?.contains("-Cpasses=tsan");
    if !is_instrumented {
        return Ok(());
    }

    let out_dir = PathBuf::from(variable("OUT_DIR")?);
    compile_callbacks(&out_dir)?;
    let object = fs::read(out_dir.join("callbacks.o"))?;
    fs::write(
        out_dir.join("libcallbacks.a"),
        archive("callbacks.o", &object),
    )?;

    println!("cargo::rustc-link-search=native={}", out_dir.display());
    println!("cargo::rustc-link-lib=static=callbacks");
    println!("cargo::rustc-cfg=instrumented");
    Ok(())
}

fn variable(name: &str) -> io::Result<String> {
    env::var(name).map_err(io::Error::other)
}

/// Compiles `instrumentation/callbacks.rs` to `callbacks.o` in `out_dir`. That file has the
/// functions which instrumented code calls in place of atomic operations and blocking calls.
fn compile_callbacks(out_dir: &Path) -> io::Result<()> {
    let target = variable("TARGET")?;
    let mut rustc = Command::new(variable("RUSTC")?);
    rustc.args(["--edition=2024", "--crate-type=lib", "--emit=obj"]);
    rustc.args(["-O", "-Cpanic=abort", "--target", &target]);

    // By default, atomic operations on AArch64 call helpers in `compiler_builtins`. The callbacks
    // are linked after that archive, and GNU ld does not search it again.
    if target.starts_with("aarch64") {
        rustc.arg("-Ctarget-feature=-outline-atomics");
    }
    rustc
        .args(["instrumentation/callbacks.rs", "--out-dir"])
        .arg(out_dir);

    let status = rustc.status()?;
    if !status.success() {
        return Err(io::Error::other(format!(
            "cannot compile the callbacks: {status}"
        )));
    }
    Ok(())
}

/// Returns an `ar` archive of one file, so that the host needs no `ar`. rustc adds the index.
fn archive(name: &str, content: &[u8]) -> Vec<u8> {
    let terminated_name = format!("{name}/");
    let size = content.len();
    let header = format!(
        "!<arch>\n{terminated_name:<16}{time:<12}{owner:<6}{group:<6}{mode:<8}{size:<10}`\n",
        time = 0,
        owner = 0,
        group = 0,
        mode = 644,
    );

    let mut bytes = header.into_bytes();
    bytes.extend_from_slice(content);
    // Members are padded to an even size.
    if size % 2 == 1 {
        bytes.push(b'\n');
    }
    bytes
}
