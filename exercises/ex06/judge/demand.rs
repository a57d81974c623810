//! The difference between critical and ordinary checks, in the scripts that they share.

use ex06_protocol::{Script, Step};
use judge::generators::Integer;
use judge::{PropertyRunner, Verdict};

use crate::judge::Property;
use crate::judge::aftermath::with_aftermath;

/// The demand that a check makes of a shared script.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Demand {
    /// The broker does no harm. It may be silent or slow.
    Safety,
    /// The broker also delivers its messages, and finishes in time.
    Progress,
}

impl Demand {
    /// Returns the largest size that must finish in time, if a naive broker is quick up to `size`.
    pub fn quick<N: From<u8>>(self, size: N) -> N {
        match self {
            Self::Safety => N::from(1),
            Self::Progress => size,
        }
    }

    /// Checks `holds` on `script` at each size up to `largest`.
    pub fn check_sizes<N: Integer + From<u8>>(
        self,
        property: &mut PropertyRunner<Script>,
        largest: N,
        script: impl Fn(N) -> Vec<Step>,
        holds: Property<'_>,
    ) -> Verdict {
        let whole_script = |size| match self {
            Self::Safety => with_aftermath(script(size)),
            Self::Progress => script(size),
        };
        property.burst(self.quick(largest), largest, whole_script, holds)
    }
}
