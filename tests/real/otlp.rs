//! ex07's exporter against the official OTLP schema, as packaged in opentelemetry-proto 1.45.1.

use std::sync::Arc;

use ex07::{AlwaysOnSampler, JaegerExporter, Tracer};
use ex29_protocol::Answer;

use crate::http_server::Server;
use crate::servers::run;

/// Parses a request, rejecting unknown fields, and prints each resource with its spans.
const PARSE: &str = "
import sys
from google.protobuf.json_format import Parse
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
for group in Parse(sys.argv[1], ExportTraceServiceRequest()).resource_spans:
    print({pair.key: pair.value.string_value for pair in group.resource.attributes},
          [span.name for scope in group.scope_spans for span in scope.spans])
";

#[tokio::test]
#[ignore = "use tests/real/run"]
async fn exported_spans_fit_the_schema_and_name_their_service() {
    let collector = Server::start(Some(Answer {
        status: 200,
        body: "{}".to_owned(),
        chunked: false,
    }))
    .await;
    let exporter = JaegerExporter::new(format!("http://{}/v1/traces", collector.address));
    let tracer = Tracer::new("shop", Arc::new(AlwaysOnSampler), Arc::new(exporter));
    let mut span = tracer
        .span("order")
        .with_attribute("price", 1.5)
        .with_attribute("items", vec![1_i64, 2])
        .start();
    span.add_event("paid");
    span.set_error("out of stock");
    drop(span);
    tokio::task::spawn_blocking(move || tracer.flush())
        .await
        .unwrap();
    let parsed = run("python", &["-c", PARSE, &collector.requests()[0].body])
        .await
        .unwrap();
    assert_eq!(parsed.trim(), "{'service.name': 'shop'} ['order']");
}
