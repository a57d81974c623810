//! Decides where the code that is generated from a `checks.rs` goes.

use moulinette_model::ids::ExerciseId;

/// The name of the generated modules of a `checks.rs` beside a hand-written judge. The judge's
/// macro and the panic hook of its runtime know this name too.
pub const MODULE: &str = "checks_rs";

/// The path of the generated driver in `exercises/ID/`, if the exercise has a hand-written judge.
pub(crate) const DRIVER_MODULE_FILE: &str = "driver/checks_rs.rs";

/// The files of hidden checks in `exercises/ID/`: the protocol, the driver and the judge.
pub(crate) const ROOT_FILES: [&str; 3] = ["protocol.rs", "driver.rs", "judge.rs"];

/// The place of the generated protocol, driver and judge.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Placement {
    /// The generated files are the exercise's only protocol, driver and judge.
    Alone,
    /// Each generated file is a module of the hand-written file of its kind. The two protocols
    /// share no steps, and the two drivers no state.
    BesideJudge,
}

impl Placement {
    /// Returns the paths in `exercises/ID/` of the generated protocol, driver and judge.
    pub(super) fn files(self) -> [&'static str; 3] {
        match self {
            Self::Alone => ROOT_FILES,
            Self::BesideJudge => [
                "protocol/checks_rs.rs",
                DRIVER_MODULE_FILE,
                "judge/checks_rs.rs",
            ],
        }
    }

    /// Returns the Rust path of the generated protocol.
    pub(super) fn protocol_path(self, id: &ExerciseId) -> String {
        let protocol_crate = format!("{}_protocol", id.crate_name());
        match self {
            Self::Alone => protocol_crate,
            Self::BesideJudge => format!("{protocol_crate}::{MODULE}"),
        }
    }
}
