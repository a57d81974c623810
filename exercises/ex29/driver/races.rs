//! Two calls to the in-memory clients under a controlled schedule.

use super::{Driver, consul_failure, etcd_failure, memory};
use ex29::{ConsulClient, EtcdClient, HealthStatus};
use ex29_protocol::{Action, Failure};
use runner::schedule::{Raced, Schedule};

/// Returns the ID of a lease that was granted.
async fn perform(etcd: &EtcdClient, consul: &ConsulClient, lease: i64, action: Action) -> Result<Option<i64>, Failure> {
    match action {
        Action::Grant => return EtcdClient::grant_lease(etcd, 30).await.map(Some).map_err(etcd_failure),
        Action::Put(key, value) => EtcdClient::put(etcd, &key, &value).await.map_err(etcd_failure)?,
        Action::LeasePut => EtcdClient::put_with_lease(etcd, "a", "leased", lease)
            .await
            .map_err(etcd_failure)?,
        Action::Delete => EtcdClient::delete(etcd, "a").await.map(drop).map_err(etcd_failure)?,
        Action::KeepAlive => EtcdClient::keep_alive(etcd, lease).await.map_err(etcd_failure)?,
        Action::KvPut(key) => ConsulClient::kv_put(consul, &key, &[1])
            .await
            .map(drop)
            .map_err(consul_failure)?,
        Action::Revoke => EtcdClient::revoke_lease(etcd, lease).await.map_err(etcd_failure)?,
        Action::Register(instance) => {
            let config = memory::config(instance, Vec::new(), None);
            ConsulClient::register_service(consul, config)
                .await
                .map_err(consul_failure)?;
        }
        Action::Pass => ConsulClient::update_check(consul, "web-1", HealthStatus::Passing)
            .await
            .map_err(consul_failure)?,
        Action::Deregister => ConsulClient::deregister_service(consul, "web-1")
            .await
            .map_err(consul_failure)?,
    }
    Ok(None)
}

pub(super) fn race(driver: &mut Driver, a: Action, b: Action, schedule: Schedule) -> Raced<Result<(), Failure>> {
    let (etcd, consul, lease) = (driver.etcd(), driver.consul(), driver.lease(0));
    let raced = driver.runtime.race(
        schedule,
        || perform(etcd, consul, lease, a),
        || perform(etcd, consul, lease, b),
    );
    raced.map(|result| result.map(|granted| driver.leases.extend(granted)))
}
