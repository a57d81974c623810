//! Queries about locks.

use super::Driver;
use ex05::LockInfo;
use ex05_protocol::{Epoch, Info, Timed};
use runner::sorting::sort;

fn convert(epoch: Epoch, info: LockInfo) -> Info {
    Info {
        lock: info.lock_id,
        holder: info.holder,
        token: info.fencing_token.0,
        acquired_at: epoch.at(info.acquired_at),
        expires_at: epoch.at(info.expires_at),
        metadata: info.metadata.into_iter().collect(),
    }
}

fn all(epoch: Epoch, infos: Vec<LockInfo>) -> Vec<Info> {
    let mut infos: Vec<Info> = infos.into_iter().map(|info| convert(epoch, info)).collect();
    sort(&mut infos);
    infos
}

pub(super) fn info(driver: &Driver, lock: &String) -> Timed<Option<Info>> {
    let epoch = driver.epoch;
    epoch.timed(|| driver.service.get_lock_info(lock).map(|info| convert(epoch, info)))
}

pub(super) fn list(driver: &Driver) -> Timed<Vec<Info>> {
    let epoch = driver.epoch;
    epoch.timed(|| all(epoch, driver.service.list_locks()))
}

pub(super) fn list_client(driver: &Driver, client: &String) -> Timed<Vec<Info>> {
    let epoch = driver.epoch;
    epoch.timed(|| all(epoch, driver.service.list_client_locks(client)))
}
