//! Packs the built-in course with the rubrics of `tests/rubrics`, for the program under test.

use std::path::{Path, PathBuf};
use std::{env, fs};

#[path = "../../grader/build/pack.rs"]
pub mod pack;

fn main() -> pack::Result<()> {
    let package = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").expect("cargo sets it"));
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("cargo sets it"));
    let root = package.parent().expect("the package is in the repository");

    let fixed_rubrics = package.join("rubrics");
    pack::watch(&fixed_rubrics);
    let choose_source = |file: &Path| {
        let name = file.strip_prefix(root.join("rubrics")).ok();
        let fixed = name.map(|name| fixed_rubrics.join(name));
        fixed.filter(|it| it.is_file()).unwrap_or(file.to_owned())
    };

    let course = pack::pack(root, &pack::COURSE, choose_source)?;
    Ok(fs::write(out.join("course.bin"), course)?)
}
