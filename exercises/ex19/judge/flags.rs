//! The check of trace flags other than 00 and 01 (W3C Trace Context, 3.2.2.5). A service may keep or
//! clear the bits that it does not know.

use crate::judge::header_cases::read_each;
use ex19_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};

/// R7, R8: for any flags, `inject` writes two digits, and `inject` and `extract` keep the sampled
/// flag.
pub fn unknown_flags_keep_the_sampled_flag(property: &mut PropertyRunner<Script>) -> Verdict {
    let greatest_ids = format!("{:x}-{:x}", u128::MAX, u64::MAX);
    let reads = read_each((0..=u8::MAX).map(|flags| format!("00-{greatest_ids}-{flags:02x}")));
    let writes = (0..=u8::MAX).map(inject_caller).collect();

    property.every([reads, writes], keeps_the_sampled_flag)
}

/// Returns whether the lowest bit of `flags` is set.
fn is_sampled(flags: u8) -> bool {
    flags & 1 == 1
}

/// Returns the sampled flag of `traceparent`, or `None` unless its flags are two lower-case
/// hexadecimal digits.
fn sampled_flag(traceparent: &str) -> Option<bool> {
    let (_, digits) = traceparent.rsplit_once('-')?;
    let flags = u8::from_str_radix(digits, 16).ok()?;

    let is_well_formed = digits == format!("{flags:02x}");
    is_well_formed.then_some(is_sampled(flags))
}

/// Requires that each context that is read, and each header that is written, has the sampled flag of
/// its source.
fn keeps_the_sampled_flag(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (expected, actual) = match (step, response) {
            (Step::extract { traceparent, .. }, Response::extract(context)) => (
                traceparent.as_deref().and_then(sampled_flag),
                context.as_ref().map(|context| context.sampled),
            ),
            (Step::inject_caller { flags }, Response::inject_caller(traceparent)) => {
                (Some(is_sampled(*flags)), traceparent.as_deref().and_then(sampled_flag))
            }
            _ => continue,
        };
        ensure!(actual == expected, case.wrong_response(at));
    }
    Ok(())
}
