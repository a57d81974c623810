//! Steps on the `Dht`.

use super::Driver;
use super::conversions::error_kind;
use ex14::{Dht, Key};
use ex14_protocol::{ErrorKind, Id, Stored};
use runner::aio::Runtime;

/// Returns the `Dht` with the runtime for its calls. Creates the `Dht` on first use.
fn get_or_create(driver: &mut Driver) -> (&Runtime, &mut Dht) {
    let Driver { runtime, dht, .. } = driver;
    let dht = dht.get_or_insert_with(|| {
        let created = runtime.block_on(Dht::new("/ip4/127.0.0.1/tcp/4001"));
        created.unwrap_or_else(|error| panic!("Dht::new: {error}"))
    });
    (runtime, dht)
}

/// Stores `data`, and fetches the returned key. Panics if `store` refuses.
pub(super) fn store_and_fetch(driver: &mut Driver, data: &[u8]) -> Stored {
    let (runtime, dht) = get_or_create(driver);
    let stored = runtime.block_on(dht.store(data));
    let key = stored.unwrap_or_else(|error| panic!("store: {error}"));

    let fetched = runtime.block_on(dht.fetch(&key)).map_err(error_kind);
    Stored {
        key: Id(key.0),
        fetched,
    }
}

pub(super) fn fetch(driver: &mut Driver, key: Id) -> Result<Vec<u8>, ErrorKind> {
    let (runtime, dht) = get_or_create(driver);
    runtime.block_on(dht.fetch(&Key(key.0))).map_err(error_kind)
}

/// Stores `items` different items. Returns how many of the acknowledged items `fetch` then does not
/// return.
pub(super) fn count_lost_items(driver: &mut Driver, items: u32) -> usize {
    let (runtime, dht) = get_or_create(driver);
    runtime.block_on(async {
        let mut acknowledged = Vec::new();
        for data in (0..items).map(u32::to_le_bytes) {
            if let Ok(key) = dht.store(&data).await {
                acknowledged.push((key, data));
            }
        }

        let mut lost = 0;
        for (key, data) in acknowledged {
            let is_kept = dht.fetch(&key).await.is_ok_and(|fetched| fetched == data);
            if !is_kept {
                lost += 1;
            }
        }
        lost
    })
}

pub(super) fn known_peers(driver: &mut Driver) -> usize {
    let (_, dht) = get_or_create(driver);
    dht.known_peers()
}
