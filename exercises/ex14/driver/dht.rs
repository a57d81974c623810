//! Steps on the `Dht`.

use super::Driver;
use super::conversions::error_kind;
use ex14::{Dht, Key};
use ex14_protocol::{ErrorKind, Id, Stored};
use runner::aio::{Flavor, Runtime};

/// The addresses that `Dht::new` gets until it accepts one. The statement gives no format.
const LISTEN_ADDRESSES: [&str; 3] = ["/ip4/127.0.0.1/tcp/0", "127.0.0.1:0", "/ip4/127.0.0.1/tcp/4001"];

/// Returns the `Dht` with the runtime for its calls. Creates the `Dht` on first use.
fn get_or_create(driver: &mut Driver) -> (&Runtime, &mut Dht) {
    let runtime = driver
        .dht_runtime
        .get_or_insert_with(|| Runtime::new(Flavor::CurrentThread));
    let dht = driver.dht.get_or_insert_with(|| {
        let created = LISTEN_ADDRESSES
            .into_iter()
            .find_map(|address| runtime.block_on(Dht::new(address)).ok());
        created.unwrap_or_else(|| panic!("Dht::new refuses each of {LISTEN_ADDRESSES:?}"))
    });
    (runtime, dht)
}

/// Stores `data`, and fetches the returned key. Returns `None` if `store` refuses.
pub(super) fn store_and_fetch(driver: &mut Driver, data: &[u8]) -> Option<Stored> {
    let (runtime, dht) = get_or_create(driver);
    let key = runtime.block_on(dht.store(data)).ok()?;

    let fetched = runtime.block_on(dht.fetch(&key)).map_err(error_kind);
    Some(Stored {
        key: Id(key.0),
        fetched,
    })
}

pub(super) fn fetch(driver: &mut Driver, key: Id) -> Result<Vec<u8>, ErrorKind> {
    let (runtime, dht) = get_or_create(driver);
    runtime.block_on(dht.fetch(&Key(key.0))).map_err(error_kind)
}

pub(super) fn known_peers(driver: &mut Driver) -> usize {
    let (_, dht) = get_or_create(driver);
    dht.known_peers()
}
