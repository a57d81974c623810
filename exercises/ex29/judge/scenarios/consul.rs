//! Fixed scripts for the instances of Consul.

use ex29_protocol::Health::{Critical, Passing, Warning};
use ex29_protocol::{Instance, Step, steps::*};
use judge::generators::related_names;

use super::Scripts;
use crate::judge::PAST_A_BYTE;
use crate::judge::shorthand::{healthy_web, register_checked, register_plain, web_instance};

/// A wait of more than three intervals of a health check.
const SEVERAL_INTERVALS_MS: u32 = 31_000;

/// Returns scripts that register instances, and then read the services with names like `web`.
pub fn registrations() -> Scripts {
    let names = related_names("web");

    let mut ids_are_confused = Vec::new();
    for id in &names {
        ids_are_confused.push(register_plain(web_instance(id)));
    }
    ids_are_confused.push(register_plain(web_instance("web")));

    // The instance `web0` moves from the service `web` to the service `web0`.
    let mut names_are_confused = vec![register_plain(web_instance("web0"))];
    for name in &names {
        names_are_confused.push(register_plain(Instance {
            name: name.clone(),
            ..web_instance(name)
        }));
    }

    let mut long_list_is_cut = Vec::new();
    for number in 0..PAST_A_BYTE {
        long_list_is_cut.push(register_plain(web_instance(&number.to_string())));
    }

    let mut scripts = vec![ids_are_confused, names_are_confused, long_list_is_cut];
    for script in &mut scripts {
        script.extend(names.iter().cloned().map(healthy));
    }
    scripts
}

/// Returns a script that takes one of several related instances through every change of status, and
/// then lets time pass.
pub fn wrong_status_is_kept() -> Vec<Step> {
    let statuses = [
        Passing, Warning, Passing, Critical, Warning, Critical, Critical, Passing, Passing,
    ];

    let mut script = Vec::new();
    for id in related_names("web").iter().rev() {
        script.push(register_checked(web_instance(id)));
    }
    script.extend([register_plain(web_instance("plain")), healthy_web()]);

    for status in statuses {
        script.extend([update("web".into(), status), healthy_web()]);
    }
    script.extend([
        register_checked(web_instance("new")),
        wait(SEVERAL_INTERVALS_MS),
        healthy_web(),
    ]);
    script
}

/// Returns a script that removes related instances one by one, and uses each ID afterwards.
pub fn wrong_instance_is_removed() -> Vec<Step> {
    let ids = related_names("web");

    let mut script = Vec::new();
    for id in ids.iter().rev() {
        script.push(register_plain(web_instance(id)));
    }
    script.push(register_plain(web_instance("web")));

    for id in ids {
        let removal = deregister_service(id.clone());
        script.extend([removal.clone(), removal, update(id, Passing), healthy_web()]);
    }

    script.extend([
        register_checked(web_instance("sick")),
        deregister_service("sick".into()),
    ]);
    script.extend([register_plain(web_instance("web")), healthy_web()]);
    script
}
