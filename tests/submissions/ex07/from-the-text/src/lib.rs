//! Distributed tracing with W3C context propagation.
use serde_json::{Value, json};
use std::collections::HashMap;
use std::io::{self, BufRead, BufReader, Write};
use std::net::{TcpStream, ToSocketAddrs};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant, SystemTime};

const BATCH_SIZE: usize = 128;
const MAX_RETAINED: usize = 8192;
const HTTP_TIMEOUT: Duration = Duration::from_secs(2);

/// Parses exactly `width` lowercase hexadecimal digits.
fn parse_hex(s: &str, width: usize) -> Option<u128> {
    if s.len() != width || !s.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f')) {
        return None;
    }
    u128::from_str_radix(s, 16).ok()
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct TraceId(pub u128);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct SpanId(pub u64);

impl TraceId {
    pub fn generate() -> Self {
        Self(rand::random::<u128>().max(1))
    }

    pub fn to_hex(&self) -> String {
        format!("{:032x}", self.0)
    }

    pub fn from_hex(s: &str) -> Option<Self> {
        parse_hex(s, 32).map(Self)
    }
}

impl SpanId {
    pub fn generate() -> Self {
        Self(rand::random::<u64>().max(1))
    }

    pub fn to_hex(&self) -> String {
        format!("{:016x}", self.0)
    }

    pub fn from_hex(s: &str) -> Option<Self> {
        parse_hex(s, 16).map(|n| Self(n as u64))
    }
}

#[derive(Default, Debug, Clone, Copy)]
pub struct TraceFlags(u8);

impl TraceFlags {
    pub const SAMPLED: u8 = 1;
    pub fn new() -> Self {
        Self(0)
    }

    pub fn with_sampled(sampled: bool) -> Self {
        Self(u8::from(sampled))
    }

    pub fn is_sampled(&self) -> bool {
        self.0 & Self::SAMPLED != 0
    }
}

#[derive(Debug, Clone)]
pub struct TraceContext {
    pub trace_id: TraceId,
    pub span_id: SpanId,
    pub parent_span_id: Option<SpanId>,
    pub flags: TraceFlags,
    pub trace_state: String,
}

impl TraceContext {
    pub fn new_root() -> Self {
        Self {
            trace_id: TraceId::generate(),
            span_id: SpanId::generate(),
            parent_span_id: None,
            flags: TraceFlags::with_sampled(true),
            trace_state: String::new(),
        }
    }

    pub fn child(&self) -> Self {
        Self {
            span_id: SpanId::generate(),
            parent_span_id: Some(self.span_id),
            ..self.clone()
        }
    }

    pub fn to_traceparent(&self) -> String {
        format!(
            "00-{}-{}-{:02x}",
            self.trace_id.to_hex(),
            self.span_id.to_hex(),
            self.flags.0
        )
    }

    pub fn from_traceparent(header: &str) -> Option<Self> {
        let mut fields = header.trim_matches([' ', '\t']).split('-');
        let version = parse_hex(fields.next()?, 2)?;
        let trace_id = TraceId::from_hex(fields.next()?).filter(|id| id.0 != 0)?;
        let span_id = SpanId::from_hex(fields.next()?).filter(|id| id.0 != 0)?;
        let flags = TraceFlags(parse_hex(fields.next()?, 2)? as u8);
        if version == 0xff || (version == 0 && fields.next().is_some()) {
            return None;
        }
        Some(Self {
            trace_id,
            span_id,
            parent_span_id: None,
            flags,
            trace_state: String::new(),
        })
    }
}

#[derive(Debug, Clone, Copy)]
pub enum Severity {
    Trace,
    Debug,
    Info,
    Warn,
    Error,
    Fatal,
}

#[derive(Debug, Clone)]
pub struct SpanEvent {
    pub name: String,
    pub timestamp: SystemTime,
    pub attributes: HashMap<String, AttributeValue>,
    pub severity: Option<Severity>,
}

#[derive(Debug, Clone)]
pub enum AttributeValue {
    String(String),
    Int(i64),
    Float(f64),
    Bool(bool),
    StringArray(Vec<String>),
    IntArray(Vec<i64>),
}

macro_rules! attribute_from {
    ($($source:ty => $variant:ident),*) => {$(
        impl From<$source> for AttributeValue {
            fn from(value: $source) -> Self {
                Self::$variant(value.into())
            }
        }
    )*};
}

attribute_from!(&str => String, String => String, i64 => Int, i32 => Int, f64 => Float);
attribute_from!(bool => Bool, Vec<String> => StringArray, Vec<i64> => IntArray);

#[derive(Debug, Clone)]
pub enum SpanStatus {
    Unset,
    Ok,
    Error { message: String },
}

#[derive(Debug, Clone, Copy)]
pub enum SpanKind {
    Internal,
    Server,
    Client,
    Producer,
    Consumer,
}

#[derive(Debug, Clone)]
pub struct Span {
    pub context: TraceContext,
    pub name: String,
    pub kind: SpanKind,
    pub start_time: SystemTime,
    pub end_time: Option<SystemTime>,
    pub attributes: HashMap<String, AttributeValue>,
    pub events: Vec<SpanEvent>,
    pub status: SpanStatus,
    pub links: Vec<SpanLink>,
}

#[derive(Debug, Clone)]
pub struct SpanLink {
    pub context: TraceContext,
    pub attributes: HashMap<String, AttributeValue>,
}

pub struct SpanBuilder {
    name: String,
    kind: SpanKind,
    attributes: HashMap<String, AttributeValue>,
    links: Vec<SpanLink>,
    parent: Option<TraceContext>,
    pipeline: Option<Arc<Pipeline>>,
}

impl SpanBuilder {
    pub fn new(name: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            kind: SpanKind::Internal,
            attributes: HashMap::new(),
            links: Vec::new(),
            parent: None,
            pipeline: None,
        }
    }

    pub fn with_kind(self, kind: SpanKind) -> Self {
        Self { kind, ..self }
    }

    pub fn with_attribute(
        mut self,
        key: impl Into<String>,
        value: impl Into<AttributeValue>,
    ) -> Self {
        self.attributes.insert(key.into(), value.into());
        self
    }

    pub fn with_link(mut self, context: TraceContext) -> Self {
        self.links.push(SpanLink {
            context,
            attributes: HashMap::new(),
        });
        self
    }

    pub fn with_parent(mut self, parent: &TraceContext) -> Self {
        self.parent = Some(parent.clone());
        self
    }

    /// Roots consult the sampler; children follow their parent's decision.
    pub fn start(self) -> ActiveSpan {
        let mut context = self
            .parent
            .as_ref()
            .map_or_else(TraceContext::new_root, TraceContext::child);
        if let (None, Some(pipeline)) = (&self.parent, &self.pipeline) {
            let sampled = pipeline.sampler.should_sample(&context, &self.name);
            context.flags = TraceFlags::with_sampled(sampled);
        }
        let span = Span {
            context,
            name: self.name,
            kind: self.kind,
            start_time: SystemTime::now(),
            end_time: None,
            attributes: self.attributes,
            events: Vec::new(),
            status: SpanStatus::Unset,
            links: self.links,
        };
        ActiveSpan {
            span,
            started: Instant::now(),
            pipeline: self.pipeline,
        }
    }
}

pub struct ActiveSpan {
    span: Span,
    started: Instant,
    pipeline: Option<Arc<Pipeline>>,
}

impl ActiveSpan {
    pub fn context(&self) -> &TraceContext {
        &self.span.context
    }

    pub fn set_attribute(&mut self, key: impl Into<String>, value: impl Into<AttributeValue>) {
        self.span.attributes.insert(key.into(), value.into());
    }

    pub fn add_event(&mut self, name: impl Into<String>) {
        self.add_event_with_attrs(name, HashMap::new());
    }

    pub fn add_event_with_attrs(
        &mut self,
        name: impl Into<String>,
        attrs: HashMap<String, AttributeValue>,
    ) {
        self.span.events.push(SpanEvent {
            name: name.into(),
            timestamp: self.now(),
            attributes: attrs,
            severity: None,
        });
    }

    pub fn set_status(&mut self, status: SpanStatus) {
        self.span.status = status;
    }

    pub fn set_error(&mut self, message: impl Into<String>) {
        self.set_status(SpanStatus::Error {
            message: message.into(),
        });
    }

    pub fn end(mut self) -> Span {
        self.finish();
        self.span.clone()
    }

    fn now(&self) -> SystemTime {
        self.span.start_time + self.started.elapsed()
    }

    fn finish(&mut self) {
        self.span.end_time = Some(self.now());
        if let Some(pipeline) = self.pipeline.take()
            && self.span.context.flags.is_sampled()
        {
            pipeline.submit(self.span.clone());
        }
    }
}

impl Drop for ActiveSpan {
    fn drop(&mut self) {
        self.finish();
    }
}

pub trait Sampler: Send + Sync {
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool;
}

pub struct AlwaysOnSampler;

pub struct AlwaysOffSampler;

pub struct RatioSampler {
    ratio: f64,
}

impl Sampler for AlwaysOnSampler {
    fn should_sample(&self, _: &TraceContext, _: &str) -> bool {
        true
    }
}

impl Sampler for AlwaysOffSampler {
    fn should_sample(&self, _: &TraceContext, _: &str) -> bool {
        false
    }
}

impl RatioSampler {
    pub fn new(ratio: f64) -> Self {
        Self {
            ratio: ratio.clamp(0.0, 1.0),
        }
    }
}

impl Sampler for RatioSampler {
    fn should_sample(&self, context: &TraceContext, _: &str) -> bool {
        self.ratio >= 1.0 || (context.trace_id.0 as u64) < (self.ratio * u64::MAX as f64) as u64
    }
}

pub trait SpanExporter: Send + Sync {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError>;
}

#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    #[error("Export failed: {0}")]
    Failed(String),
}

pub struct StdoutExporter;

impl SpanExporter for StdoutExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        for span in spans {
            println!("{span:?}");
        }
        Ok(())
    }
}

/// Posts Zipkin v2 JSON, which Jaeger collectors accept.
pub struct JaegerExporter {
    endpoint: String,
}

impl JaegerExporter {
    pub fn new(endpoint: impl Into<String>) -> Self {
        Self {
            endpoint: endpoint.into(),
        }
    }

    fn encode(span: &Span) -> Value {
        let micros = |t: SystemTime| {
            t.duration_since(SystemTime::UNIX_EPOCH)
                .unwrap_or_default()
                .as_micros() as u64
        };
        let mut tags: HashMap<&str, String> = span
            .attributes
            .iter()
            .map(|(key, value)| {
                let text = match value {
                    AttributeValue::String(v) => v.clone(),
                    AttributeValue::Int(v) => v.to_string(),
                    AttributeValue::Float(v) => v.to_string(),
                    AttributeValue::Bool(v) => v.to_string(),
                    AttributeValue::StringArray(v) => json!(v).to_string(),
                    AttributeValue::IntArray(v) => json!(v).to_string(),
                };
                (key.as_str(), text)
            })
            .collect();
        if let SpanStatus::Error { message } = &span.status {
            tags.insert("error", message.clone());
        }
        let events: Vec<_> = span
            .events
            .iter()
            .map(|e| json!({"timestamp": micros(e.timestamp), "value": e.name}))
            .collect();
        json!({
            "traceId": span.context.trace_id.to_hex(),
            "id": span.context.span_id.to_hex(),
            "parentId": span.context.parent_span_id.map(|id| id.to_hex()),
            "name": span.name,
            "timestamp": micros(span.start_time),
            "duration": span.end_time.map(|t| micros(t).saturating_sub(micros(span.start_time))),
            "localEndpoint": {"serviceName": tags.get("service.name")},
            "tags": tags,
            "annotations": events,
        })
    }

    fn post(&self, body: &str) -> io::Result<()> {
        let url = self.endpoint.trim_start_matches("http://");
        let (host, path) = url.split_once('/').unwrap_or((url, "api/v2/spans"));
        let mut stream = host
            .to_socket_addrs()?
            .find_map(|a| TcpStream::connect_timeout(&a, HTTP_TIMEOUT).ok())
            .ok_or(io::ErrorKind::NotConnected)?;
        stream.set_read_timeout(Some(HTTP_TIMEOUT))?;
        stream.set_write_timeout(Some(HTTP_TIMEOUT))?;
        let request = format!(
            "POST /{path} HTTP/1.1\r\nHost: {host}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        );
        stream.write_all(request.as_bytes())?;
        let mut status = String::new();
        BufReader::new(stream).read_line(&mut status)?;
        match status.split(' ').nth(1) {
            Some(code) if code.starts_with('2') => Ok(()),
            _ => Err(io::Error::other(status)),
        }
    }
}

impl SpanExporter for JaegerExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let body: Value = spans.iter().map(Self::encode).collect();
        self.post(&body.to_string())
            .map_err(|e| ExportError::Failed(e.to_string()))
    }
}

pub trait Propagator: Send + Sync {
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier);
    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext>;
}

pub trait Carrier {
    fn get(&self, key: &str) -> Option<&str>;
    fn set(&mut self, key: &str, value: String);
    fn keys(&self) -> Vec<&str>;
}

pub struct W3CTraceContextPropagator;

fn header<'a>(carrier: &'a dyn Carrier, name: &str) -> Option<&'a str> {
    carrier.get(name).or_else(|| {
        let key = carrier
            .keys()
            .into_iter()
            .find(|k| k.eq_ignore_ascii_case(name))?;
        carrier.get(key)
    })
}

impl Propagator for W3CTraceContextPropagator {
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier) {
        carrier.set("traceparent", context.to_traceparent());
        if !context.trace_state.is_empty() || carrier.get("tracestate").is_some() {
            carrier.set("tracestate", context.trace_state.clone());
        }
    }

    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext> {
        let mut context = TraceContext::from_traceparent(header(carrier, "traceparent")?)?;
        context.trace_state = header(carrier, "tracestate").unwrap_or_default().into();
        Some(context)
    }
}

pub struct CompositePropagator {
    propagators: Vec<Arc<dyn Propagator>>,
}

impl CompositePropagator {
    pub fn new(propagators: Vec<Arc<dyn Propagator>>) -> Self {
        Self { propagators }
    }
}

impl Propagator for CompositePropagator {
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier) {
        for p in &self.propagators {
            p.inject(context, carrier);
        }
    }

    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext> {
        self.propagators.iter().find_map(|p| p.extract(carrier))
    }
}

#[derive(Debug, Clone, Default)]
pub struct Baggage {
    items: HashMap<String, String>,
}

impl Baggage {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn set(&mut self, key: impl Into<String>, value: impl Into<String>) {
        self.items.insert(key.into(), value.into());
    }

    pub fn get(&self, key: &str) -> Option<&str> {
        self.items.get(key).map(String::as_str)
    }

    pub fn remove(&mut self, key: &str) {
        self.items.remove(key);
    }

    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.items.iter().map(|(k, v)| (k.as_str(), v.as_str()))
    }
}

struct Pipeline {
    sampler: Arc<dyn Sampler>,
    exporter: Arc<dyn SpanExporter>,
    pending: Mutex<Vec<Span>>,
}

impl Pipeline {
    fn submit(&self, span: Span) {
        let count = {
            let mut pending = self.pending.lock().unwrap();
            pending.push(span);
            pending.len()
        };
        if count.is_multiple_of(BATCH_SIZE) {
            self.flush();
        }
    }

    fn flush(&self) {
        let batch = std::mem::take(&mut *self.pending.lock().unwrap());
        if !batch.is_empty() && self.exporter.export(batch.clone()).is_err() {
            // Keep a bounded backlog for the next attempt.
            let mut pending = self.pending.lock().unwrap();
            pending.splice(..0, batch);
            pending.truncate(MAX_RETAINED);
        }
    }
}

impl Drop for Pipeline {
    fn drop(&mut self) {
        if !std::thread::panicking() {
            self.flush();
        }
    }
}

pub struct Tracer {
    service_name: String,
    pipeline: Arc<Pipeline>,
}

impl Tracer {
    pub fn new(
        service_name: impl Into<String>,
        sampler: Arc<dyn Sampler>,
        exporter: Arc<dyn SpanExporter>,
    ) -> Self {
        Self {
            service_name: service_name.into(),
            pipeline: Arc::new(Pipeline {
                sampler,
                exporter,
                pending: Mutex::default(),
            }),
        }
    }

    pub fn span(&self, name: impl Into<String>) -> SpanBuilder {
        let mut builder = SpanBuilder::new(name);
        builder.pipeline = Some(self.pipeline.clone());
        builder.with_attribute("service.name", self.service_name.as_str())
    }

    pub fn span_with_parent(&self, name: impl Into<String>, parent: &TraceContext) -> SpanBuilder {
        self.span(name).with_parent(parent)
    }

    pub fn flush(&self) {
        self.pipeline.flush();
    }
}
