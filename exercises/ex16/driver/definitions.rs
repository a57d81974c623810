//! Calls to `parse_proto` and `compile_protos`.

use ex16::build;
use ex16_protocol::Method;

use super::Driver;

/// Returns the methods that `source` defines, or `None` if `parse_proto` fails.
pub(super) fn parse(source: &str) -> Option<Vec<Method>> {
    let mut methods = Vec::new();
    for rpc in build::parse_proto(source).ok()? {
        methods.push(Method {
            service: rpc.service,
            method: rpc.method,
            request: rpc.request,
            response: rpc.response,
        });
    }
    Some(methods)
}

/// Writes `source` to a file, and returns whether `compile_protos` accepts that file. Only the
/// temporary directory is writable.
pub(super) fn compile(driver: &Driver, source: &str) -> bool {
    let name = format!("ex16-{}-{}.proto", std::process::id(), driver.host);
    let path = std::env::temp_dir().join(name);
    std::fs::write(&path, source).expect("a temporary file can be written");

    let is_accepted = is_compiled(&path.to_string_lossy());
    let _ = std::fs::remove_file(&path);
    is_accepted
}

pub(super) fn is_compiled(path: &str) -> bool {
    build::compile_protos(path).is_ok()
}
