//! Checks of a server's auxiliary services, limits and shutdown.

use ex08_protocol::{Code, Enabled, Method, Response, SHUTDOWN_ITEMS, Script, Shutdown, Timeouts, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};

use crate::judge::each_alone;

/// R15, R20: health and reflection are served if the configuration or the builder says so, and not
/// otherwise.
///
/// grpcurl 1.9.3 calls `Health/Check` only if `file_containing_symbol` (`reflection.proto`) finds
/// it.
pub fn health_and_reflection_are_served_only_if_enabled(property: &mut PropertyRunner<Script>) -> Verdict {
    use Enabled::{ByBoth, ByBuilder, ByConfig, No};
    let settings = [
        (No, No),
        (ByConfig, No),
        (ByBuilder, No),
        (No, ByConfig),
        (No, ByBuilder),
        (ByConfig, ByConfig),
        (ByBuilder, ByBuilder),
        (ByBoth, ByBoth),
    ];
    let steps = settings.map(|(health, reflection)| extras(health, reflection));
    property.every(each_alone(steps), matches_reference)
}

/// R16: a message above `max_message_size` is rejected, and a shorter one is served.
pub fn message_above_max_message_size_is_rejected(property: &mut PropertyRunner<Script>) -> Verdict {
    const LIMIT: u32 = 1500;
    const MIB: u32 = 1 << 20;

    let limit_is_rounded_up = message(LIMIT, LIMIT + 1);
    let limit_is_rounded_down = message(LIMIT, LIMIT - 1);
    let small_limit_is_ignored = message(200, 300);
    let limit_is_cut_to_16_bits = message(70_000, 69_000);
    let limit_of_tonic_remains = message(6 * MIB, 5 * MIB);

    let script = vec![
        limit_is_rounded_up,
        limit_is_rounded_down,
        small_limit_is_ignored,
        limit_is_cut_to_16_bits,
        limit_of_tonic_remains,
    ];
    property.every(shrink::by_steps([script]), matches_reference)
}

/// R17: a request fails if its response has not started after `request_timeout_ms`; other requests
/// are served.
pub fn requests_have_a_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::never([[timeout()]]), |case| {
        let Some((at, _, Response::timeout(actual))) = case.steps().next() else {
            return Ok(());
        };

        // The statement allows either code.
        let stalled_call = match actual.stalled_call {
            Code::Cancelled => Code::Cancelled,
            _ => Code::DeadlineExceeded,
        };
        let expected = Timeouts {
            stalled_call,
            failed_early: false,
            started_stream: Code::Ok,
            quick_call: Code::Ok,
        };
        ensure!(
            *actual == expected,
            Violation::new(at, format!("{expected:?}"), format!("{actual:?}"))
        );
        Ok(())
    })
}

/// R18: a shutdown finishes the calls in progress, and then `serve_with_shutdown` returns `Ok`.
pub fn a_shutdown_waits_for_running_calls(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = [shutdown(Method::ImportTasks), shutdown(Method::StreamUpdates)];

    property.every(each_alone(steps), |case| {
        let Some((at, _, Response::shutdown(actual))) = case.steps().next() else {
            return Ok(());
        };

        let expected = Shutdown {
            returned_early: false,
            items_served: Ok(SHUTDOWN_ITEMS),
            returned_ok: true,
        };
        ensure!(*actual == expected, Violation::wrong_value(at, expected, actual));
        Ok(())
    })
}

/// R16: beyond `max_concurrent_connections` a connection is not served until another closes.
pub fn connections_are_limited(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::by_steps([vec![limit_connections(1), limit_connections(3)]]),
        matches_reference,
    )
}

/// R15: `build` binds a free address, and gives `BindError` for an address in use.
pub fn build_returns_bind_error_for_an_address_in_use(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![bind_used_address()]], matches_reference)
}
