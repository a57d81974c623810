//! Starts servers.

use std::sync::atomic::{AtomicU32, Ordering};

use ex16::{Server, UserService, UserServiceServer};
use ex16_protocol::{ErrorCode, Port, UserNumber, email, name};
use runner::trace;

use super::Driver;
use super::calls::{Ids, plain_request, wait};
use super::users::new_service;

/// More services than a table of 16 holds.
const OTHER_SERVICES: usize = 17;

/// Returns an unused host in `127.0.0.0/8`, because servers may last as long as the process.
pub(super) fn new_host() -> String {
    /// Starts at `127.0.1.0`, past the addresses that a submission may treat as `localhost`.
    static NEXT_HOST: AtomicU32 = AtomicU32::new(256);

    let [_, high, middle, low] = NEXT_HOST.fetch_add(1, Ordering::Relaxed).to_be_bytes();
    format!("127.{high}.{middle}.{low}")
}

/// Returns a new service with the given `users`, and the IDs of these users.
pub(super) fn service_with(driver: &Driver, users: &[UserNumber]) -> (UserServiceServer, Ids) {
    let service = new_service(&driver.runtime);

    let mut ids = Ids::default();
    for &user in users {
        if let Ok(response) = driver.runtime.block_on(service.create_user(plain_request(user))) {
            // Only the ID matters here. The script checks the user with a later lookup.
            let _ = ids.record(&name(user), &email(user), response);
        }
    }
    (service, ids)
}

/// Records that a server has started at `port`, and that its users have these `ids`.
pub(super) fn record_start(driver: &mut Driver, port: Port, ids: Ids) {
    trace::local(format_args!(":{port}"), "serve");
    driver.ids_at(port).extend(ids);
}

/// Starts a server whose service has the given `users`. Returns whether `serve` succeeds.
pub(super) fn serve(driver: &mut Driver, port: Port, users: &[UserNumber]) -> bool {
    let (service, ids) = service_with(driver, users);
    let server = Server::builder().add_service(service);

    let has_started = wait(driver, server.serve(&driver.address(port))).is_ok();
    if has_started {
        record_start(driver, port, ids);
    }
    has_started
}

/// Like [`serve`], but adds other services before and after the user service.
pub(super) fn serve_among_others(driver: &mut Driver, port: Port, users: &[UserNumber]) -> bool {
    let (service, ids) = service_with(driver, users);
    let mut server = Server::builder();
    for _ in 0..OTHER_SERVICES {
        server = server.add_service(1_u8);
    }
    server = server.add_service(service).add_service("text");

    let has_started = wait(driver, server.serve(&driver.address(port))).is_ok();
    if has_started {
        record_start(driver, port, ids);
    }
    has_started
}

/// Starts a server whose only service is no user service. Returns whether `serve` succeeds.
pub(super) fn serve_others(driver: &Driver, port: Port) -> bool {
    let server = Server::builder().add_service(1_u8);
    wait(driver, server.serve(&driver.address(port))).is_ok()
}

/// Starts a server without any service at `address`.
pub(super) fn serve_nothing(driver: &Driver, address: &str) -> Result<(), ErrorCode> {
    wait(driver, Server::builder().serve(address))
}

/// Starts a server at each port from 1 to `ports`. Then returns the first port that has accepted a
/// server, and accepts a second.
pub(super) fn serve_twice(driver: &Driver, ports: Port) -> Option<Port> {
    let accepts_a_server = |port: &Port| serve_nothing(driver, &driver.address(*port)).is_ok();

    let taken_ports: Vec<Port> = (1..=ports).filter(accepts_a_server).collect();
    taken_ports.into_iter().find(accepts_a_server)
}
