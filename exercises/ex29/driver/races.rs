//! Runs two calls to the in-memory clients under a controlled schedule.

use ex29::{ConsulClient, EtcdClient, HealthCheck, HealthStatus, WatchStream};
use ex29_protocol::{Action, Instance, Outcome};
use runner::schedule::{Raced, Schedule};

use super::convert::{consul_outcome, done, etcd_outcome, service_config, usual_check};
use super::{Driver, lease_id};

/// The lifetime of a lease that is granted in a race, in seconds.
const TTL: i64 = 30;

/// The result of an action, with the watch that the action has started, if any.
struct Performed {
    outcome: Outcome,
    watch: Option<WatchStream>,
}

/// The part of the driver that both threads of a race use.
struct Clients<'a> {
    etcd: &'a EtcdClient,
    consul: &'a ConsulClient,
    leases: &'a [i64],
}

/// Runs both actions on two threads. Later steps can use the leases and watches that they create.
pub(super) fn race(driver: &mut Driver, first: Action, second: Action, schedule: Schedule) -> Raced<Outcome> {
    let clients = Clients {
        etcd: driver.etcd(),
        consul: driver.consul(),
        leases: &driver.leases,
    };
    let raced = driver
        .runtime
        .race(schedule, || perform(&clients, first), || perform(&clients, second));

    raced.map(|performed| {
        if performed.watch.is_some() {
            driver.watches.push(performed.watch);
        }

        match performed.outcome {
            // The statement leaves the IDs of leases open, so they are not part of the response.
            Outcome::Id(lease) => {
                driver.leases.push(lease);
                Outcome::Done
            }
            outcome => outcome,
        }
    })
}

/// Makes the call that `action` stands for.
async fn perform(clients: &Clients<'_>, action: Action) -> Performed {
    let Clients { etcd, consul, leases } = *clients;
    let mut watch = None;

    let outcome = match action {
        Action::Put(key, value) => etcd_outcome(EtcdClient::put(etcd, &key, &value).await.map(done)),
        Action::LeasePut(key, lease) => {
            let result = EtcdClient::put_with_lease(etcd, &key, "leased", lease_id(leases, lease)).await;
            etcd_outcome(result.map(done))
        }
        Action::Get(key) => etcd_outcome(EtcdClient::get(etcd, &key).await.map(Outcome::Value)),
        Action::Delete(key) => etcd_outcome(EtcdClient::delete(etcd, &key).await.map(Outcome::Flag)),
        Action::Watch(key) => {
            let result = EtcdClient::watch(etcd, &key).await;
            let result = result.map(|started| watch = Some(started));
            etcd_outcome(result.map(done))
        }
        Action::Grant => etcd_outcome(EtcdClient::grant_lease(etcd, TTL).await.map(Outcome::Id)),
        Action::KeepAlive(lease) => etcd_outcome(EtcdClient::keep_alive(etcd, lease_id(leases, lease)).await.map(done)),
        Action::Revoke(lease) => etcd_outcome(EtcdClient::revoke_lease(etcd, lease_id(leases, lease)).await.map(done)),
        Action::KvPut(key) => consul_outcome(ConsulClient::kv_put(consul, &key, &[1]).await.map(Outcome::Flag)),
        Action::Register(instance) => register(consul, instance, None).await,
        Action::RegisterChecked(instance) => register(consul, instance, Some(usual_check())).await,
        Action::Pass(id) => {
            let result = ConsulClient::update_check(consul, &id, HealthStatus::Passing).await;
            consul_outcome(result.map(done))
        }
        Action::Deregister(id) => consul_outcome(ConsulClient::deregister_service(consul, &id).await.map(done)),
    };
    Performed { outcome, watch }
}

/// Registers `instance` with Consul, without tags.
async fn register(consul: &ConsulClient, instance: Instance, check: Option<HealthCheck>) -> Outcome {
    let config = service_config(instance, Vec::new(), check);
    let result = ConsulClient::register_service(consul, config).await;
    consul_outcome(result.map(done))
}
