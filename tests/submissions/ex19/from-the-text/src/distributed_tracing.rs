//! A small model of OpenTelemetry: spans, propagation and metrics.
use std::collections::HashMap;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::{Duration, Instant};
use tokio::sync::RwLock;

static SUBSCRIBER: OnceLock<TracingSubscriber> = OnceLock::new();

thread_local! {
    static ENTERED: Arc<Mutex<Vec<SpanContext>>> = Arc::default();
}

fn layers() -> &'static [Box<dyn Layer>] {
    SUBSCRIBER
        .get()
        .map(|s| s.layers.as_slice())
        .unwrap_or_default()
}

/// The innermost span entered on this thread.
pub fn current_context() -> Option<SpanContext> {
    ENTERED.with(|stack| stack.lock().unwrap().last().cloned())
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TraceId(pub String);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SpanId(pub String);

impl TraceId {
    pub fn generate() -> Self {
        Self(format!("{:032x}", rand::random::<u128>().max(1)))
    }
}

impl SpanId {
    pub fn generate() -> Self {
        Self(format!("{:016x}", rand::random::<u64>().max(1)))
    }
}

#[derive(Clone, Debug)]
pub struct Span {
    pub trace_id: TraceId,
    pub span_id: SpanId,
    pub parent_id: Option<SpanId>,
    pub name: String,
    pub start_time: Instant,
    pub end_time: Option<Instant>,
    pub attributes: HashMap<String, String>,
    pub events: Vec<SpanEvent>,
    pub status: SpanStatus,
    exporters: Exporters,
}

#[derive(Clone, Default)]
struct Exporters(Arc<Vec<Box<dyn SpanExporter>>>);

impl std::fmt::Debug for Exporters {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} exporters", self.0.len())
    }
}

#[derive(Clone, Debug)]
pub struct SpanEvent {
    pub name: String,
    pub timestamp: Instant,
    pub attributes: HashMap<String, String>,
}

#[derive(Clone, Debug, Default)]
pub enum SpanStatus {
    #[default]
    Unset,
    Ok,
    Error(String),
}

impl Span {
    pub fn new(name: &str, trace_id: TraceId, parent_id: Option<SpanId>) -> Self {
        let span = Self {
            trace_id,
            span_id: SpanId::generate(),
            parent_id,
            name: name.into(),
            start_time: Instant::now(),
            end_time: None,
            attributes: HashMap::new(),
            events: Vec::new(),
            status: SpanStatus::Unset,
            exporters: Exporters::default(),
        };
        for layer in layers() {
            layer.on_new_span(&span);
        }
        span
    }

    pub fn enter(&self) -> SpanGuard {
        let stack = ENTERED.with(Arc::clone);
        stack.lock().unwrap().push(SpanContext::from_span(self));
        SpanGuard {
            span_id: self.span_id.clone(),
            stack,
        }
    }

    pub fn set_attribute(&mut self, key: &str, value: &str) {
        self.attributes.insert(key.into(), value.into());
    }

    pub fn add_event(&mut self, name: &str) {
        self.events.push(SpanEvent {
            name: name.into(),
            timestamp: Instant::now(),
            attributes: HashMap::new(),
        });
    }

    pub fn set_status(&mut self, status: SpanStatus) {
        self.status = status;
    }

    pub fn end(&mut self) {
        if self.end_time.is_none() {
            self.end_time = Some(Instant::now());
            for layer in layers() {
                layer.on_close(self);
            }
            for exporter in std::mem::take(&mut self.exporters).0.iter() {
                let _ = exporter.export(vec![self.clone()]);
            }
        }
    }

    pub fn duration(&self) -> Option<Duration> {
        Some(self.end_time? - self.start_time)
    }
}

pub struct SpanGuard {
    span_id: SpanId,
    stack: Arc<Mutex<Vec<SpanContext>>>,
}

impl Drop for SpanGuard {
    fn drop(&mut self) {
        let mut stack = self.stack.lock().unwrap();
        if let Some(position) = stack.iter().rposition(|it| it.span_id == self.span_id) {
            stack.remove(position);
        }
    }
}

#[derive(Clone, Debug)]
pub struct Trace {
    pub trace_id: TraceId,
    pub spans: Vec<Span>,
}

impl Trace {
    pub fn new() -> Self {
        Self {
            trace_id: TraceId::generate(),
            spans: Vec::new(),
        }
    }

    pub fn root_span(&self) -> Option<&Span> {
        self.spans.iter().find(|span| span.parent_id.is_none())
    }
}

impl Default for Trace {
    fn default() -> Self {
        Self::new()
    }
}

#[macro_export]
macro_rules! info_span {
    ($name:expr) => {
        match $crate::current_context() {
            Some(parent) => $crate::Span::new($name, parent.trace_id, Some(parent.span_id)),
            None => $crate::Span::new($name, $crate::TraceId::generate(), None),
        }
    };
    ($name:expr, $parent:expr) => {{
        let parent = &$parent;
        $crate::Span::new($name, parent.trace_id.clone(), Some(parent.span_id.clone()))
    }};
}

#[derive(Default)]
pub struct TracingSubscriber {
    layers: Vec<Box<dyn Layer>>,
}

pub trait Layer: Send + Sync {
    fn on_new_span(&self, span: &Span);
    fn on_close(&self, span: &Span);
}

impl TracingSubscriber {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn with_layer(mut self, layer: impl Layer + 'static) -> Self {
        self.layers.push(Box::new(layer));
        self
    }

    /// Installs the process-wide subscriber. The first one stays.
    pub fn init(self) {
        SUBSCRIBER.get_or_init(|| self);
    }
}

pub struct TracerProvider {
    exporters: Exporters,
}

pub struct TracerProviderBuilder {
    exporters: Vec<Box<dyn SpanExporter>>,
}

pub struct Tracer<'a> {
    name: String,
    provider: &'a TracerProvider,
}

pub trait SpanExporter: Send + Sync {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError>;
}

#[derive(Debug)]
pub struct ExportError(pub String);

impl TracerProvider {
    pub fn builder() -> TracerProviderBuilder {
        TracerProviderBuilder {
            exporters: Vec::new(),
        }
    }

    pub fn tracer(&self, name: &str) -> Tracer<'_> {
        Tracer {
            name: name.into(),
            provider: self,
        }
    }
}

impl TracerProviderBuilder {
    pub fn with_exporter(mut self, exporter: impl SpanExporter + 'static) -> Self {
        self.exporters.push(Box::new(exporter));
        self
    }

    pub fn build(self) -> TracerProvider {
        TracerProvider {
            exporters: Exporters(Arc::new(self.exporters)),
        }
    }
}

impl Tracer<'_> {
    pub fn start(&self, name: &str) -> Span {
        self.attach(info_span!(name))
    }

    pub fn start_with_context(&self, name: &str, ctx: &SpanContext) -> Span {
        self.attach(info_span!(name, ctx))
    }

    /// Makes `end` offer the span to every exporter.
    fn attach(&self, mut span: Span) -> Span {
        span.attributes
            .insert("otel.scope.name".into(), self.name.clone());
        span.exporters = self.provider.exporters.clone();
        span
    }
}

/// Simulated: prints what it would send.
pub struct OtlpExporter {
    endpoint: String,
}

impl OtlpExporter {
    pub fn new(endpoint: &str) -> Self {
        Self {
            endpoint: endpoint.into(),
        }
    }
}

impl SpanExporter for OtlpExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        println!("otlp {}: {spans:?}", self.endpoint);
        Ok(())
    }
}

/// Simulated: prints what it would send.
pub struct JaegerExporter {
    agent_endpoint: String,
}

impl JaegerExporter {
    pub fn new(endpoint: &str) -> Self {
        Self {
            agent_endpoint: endpoint.into(),
        }
    }
}

impl SpanExporter for JaegerExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        println!("jaeger {}: {spans:?}", self.agent_endpoint);
        Ok(())
    }
}

pub struct OpenTelemetryLayer {
    tracer: String,
}

impl OpenTelemetryLayer {
    pub fn new(tracer_name: &str) -> Self {
        Self {
            tracer: tracer_name.into(),
        }
    }
}

impl Layer for OpenTelemetryLayer {
    fn on_new_span(&self, span: &Span) {
        println!("[{}] {} began", self.tracer, span.name);
    }

    fn on_close(&self, span: &Span) {
        println!("[{}] {} took {:?}", self.tracer, span.name, span.duration());
    }
}

#[derive(Clone, Debug)]
pub struct SpanContext {
    pub trace_id: TraceId,
    pub span_id: SpanId,
    pub trace_flags: u8,
    pub trace_state: String,
}

impl SpanContext {
    pub fn new(trace_id: TraceId, span_id: SpanId) -> Self {
        Self {
            trace_id,
            span_id,
            trace_flags: 1,
            trace_state: String::new(),
        }
    }

    pub fn from_span(span: &Span) -> Self {
        Self::new(span.trace_id.clone(), span.span_id.clone())
    }
}

fn is_hex(s: &str, width: usize) -> bool {
    s.len() == width && s.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f'))
}

fn is_id(s: &str, width: usize) -> bool {
    is_hex(s, width) && s.bytes().any(|b| b != b'0')
}

fn header<'a>(carrier: &'a HashMap<String, String>, name: &str) -> Option<&'a str> {
    carrier
        .iter()
        .find(|(key, _)| key.eq_ignore_ascii_case(name))
        .map(|(_, value)| value.trim_matches([' ', '\t']))
}

#[derive(Default)]
pub struct TraceContextPropagator;

impl TraceContextPropagator {
    pub fn new() -> Self {
        Self
    }

    pub fn inject(&self, ctx: &SpanContext, carrier: &mut HashMap<String, String>) {
        carrier.retain(|key, _| {
            !key.eq_ignore_ascii_case("traceparent") && !key.eq_ignore_ascii_case("tracestate")
        });
        carrier.insert(
            "traceparent".into(),
            format!(
                "00-{}-{}-{:02x}",
                ctx.trace_id.0, ctx.span_id.0, ctx.trace_flags
            ),
        );
        if !ctx.trace_state.is_empty() {
            carrier.insert("tracestate".into(), ctx.trace_state.clone());
        }
    }

    pub fn extract(&self, carrier: &HashMap<String, String>) -> Option<SpanContext> {
        let fields: Vec<_> = header(carrier, "traceparent")?.split('-').collect();
        let [version, trace, span, flags, ..] = fields[..] else {
            return None;
        };
        if !is_hex(version, 2) || version == "ff" || (version == "00" && fields.len() != 4) {
            return None;
        }
        if !is_id(trace, 32) || !is_id(span, 16) || !is_hex(flags, 2) {
            return None;
        }
        Some(SpanContext {
            trace_id: TraceId(trace.into()),
            span_id: SpanId(span.into()),
            trace_flags: u8::from_str_radix(flags, 16).ok()?,
            trace_state: header(carrier, "tracestate").unwrap_or_default().into(),
        })
    }
}

pub struct Meter {
    name: String,
    counters: Arc<RwLock<HashMap<String, i64>>>,
    histograms: Arc<RwLock<HashMap<String, Vec<f64>>>>,
}

#[derive(Clone)]
pub struct Counter {
    name: String,
    counters: Arc<RwLock<HashMap<String, i64>>>,
}

#[derive(Clone)]
pub struct Histogram {
    name: String,
    histograms: Arc<RwLock<HashMap<String, Vec<f64>>>>,
}

impl Meter {
    pub fn new(name: &str) -> Self {
        Self {
            name: name.into(),
            counters: Arc::default(),
            histograms: Arc::default(),
        }
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    pub fn counter(&self, name: &str) -> Counter {
        Counter {
            name: name.into(),
            counters: self.counters.clone(),
        }
    }

    pub fn histogram(&self, name: &str) -> Histogram {
        Histogram {
            name: name.into(),
            histograms: self.histograms.clone(),
        }
    }
}

impl Counter {
    pub async fn add(&self, value: i64) {
        let mut all = self.counters.write().await;
        let total = all.entry(self.name.clone()).or_default();
        *total = total.saturating_add(value);
    }

    pub async fn get(&self) -> i64 {
        self.counters
            .read()
            .await
            .get(&self.name)
            .copied()
            .unwrap_or(0)
    }
}

impl Histogram {
    pub async fn record(&self, value: f64) {
        if !value.is_nan() {
            self.histograms
                .write()
                .await
                .entry(self.name.clone())
                .or_default()
                .push(value);
        }
    }

    pub async fn values(&self) -> Vec<f64> {
        self.histograms
            .read()
            .await
            .get(&self.name)
            .cloned()
            .unwrap_or_default()
    }

    pub async fn percentile(&self, p: f64) -> Option<f64> {
        let mut samples = self.values().await;
        samples.sort_by(f64::total_cmp);
        let rank = (samples.len() as f64 * p / 100.0) as usize;
        samples.get(rank).or(samples.last()).copied()
    }
}

pub fn setup_tracing(_service_name: &str, otlp_endpoint: &str) -> TracerProvider {
    TracerProvider::builder()
        .with_exporter(OtlpExporter::new(otlp_endpoint))
        .build()
}
