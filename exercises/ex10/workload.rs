//! The workloads of the cost budgets: the framework's overhead when no fault is active.

use ex10::{Failpoint, FailpointAction, FailpointRegistry, NetworkConfig, NetworkSimulator};
use runner::Work;
use runner::aio::{Flavor, Runtime};
use std::time::Duration;

runner::workloads! { failpoint_off, plain_send }

/// Calls per operation, to amortise the cost of entering the runtime.
const BATCH: usize = 256;

fn failing(name: String) -> Failpoint {
    Failpoint {
        name,
        action: FailpointAction::Return("error".to_owned()),
        condition: None,
        count: None,
    }
}

/// Hits a disabled failpoint among `size` others.
fn failpoint_off(size: usize) -> Work {
    let runtime = Runtime::new(Flavor::CurrentThread);
    let registry = FailpointRegistry::new();
    runtime.block_on(async {
        for number in 0..size {
            registry.register(failing(format!("point::{number}"))).await;
        }
        registry.register(failing("point::off".to_owned())).await;

        // A registry that ignores its failpoints would be quick too.
        let enabled_hit = registry.maybe_fail("point::off").await;
        assert!(enabled_hit.is_err(), "an enabled failpoint must return its error");
        registry.disable("point::off").await;
    });
    runner::work(move || {
        runtime.block_on(async {
            let mut passed = 0;
            for _ in 0..BATCH {
                passed += u64::from(registry.maybe_fail("point::off").await.is_ok());
            }
            passed
        })
    })
}

/// Sends `size` bytes over a network without losses or rules.
///
/// `send` may sleep, and a sleep costs far more than the rest of a send, even for no time. So the
/// network has a latency, for which the reference sleeps too, and the clock is paused.
fn plain_send(size: usize) -> Work {
    let runtime = Runtime::new(Flavor::Paused);
    let config = NetworkConfig {
        base_latency: Duration::from_millis(1),
        jitter: Duration::ZERO,
        base_drop_rate: 0.0,
        bandwidth: None,
    };
    let from = "a".to_owned();
    let to = "b".to_owned();

    // A network that ignores its configuration would be quick too.
    let lossy_config = NetworkConfig {
        base_drop_rate: 1.0,
        ..config.clone()
    };
    let lossy_network = NetworkSimulator::new(lossy_config, Some(1));
    let lossy_send = runtime.block_on(lossy_network.send(&from, &to, ()));
    assert!(lossy_send.is_err(), "a drop rate of 1 must lose the message");

    let network = NetworkSimulator::new(config, Some(1));
    let message = std::sync::Arc::new(vec![1_u8; size]);
    runner::work(move || {
        runtime.block_on(async {
            let mut arrived = 0;
            for _ in 0..BATCH {
                if let Ok(message) = network.send(&from, &to, std::sync::Arc::clone(&message)).await {
                    arrived += message.len() as u64;
                }
            }
            arrived
        })
    })
}
