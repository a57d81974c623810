//! Le tracing distribué, à faire : tout compile et rien ne se passe.

use std::collections::HashMap;
use std::time::{Duration, Instant};

/// Identifiant d'une trace : 32 chiffres hexadécimaux.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
pub struct TraceId(pub String);

/// Identifiant d'un span : 16 chiffres hexadécimaux.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
pub struct SpanId(pub String);

impl TraceId {
    /// Tire au hasard un identifiant (R1).
    pub fn generate() -> Self {
        Self::default()
    }
}

impl SpanId {
    /// Tire au hasard un identifiant (R1).
    pub fn generate() -> Self {
        Self::default()
    }
}

/// Une opération. Vous pouvez ajouter des champs privés.
#[derive(Clone, Debug)]
pub struct Span {
    /// Sa trace.
    pub trace_id: TraceId,
    /// Son identifiant.
    pub span_id: SpanId,
    /// Le span qui l'a causé.
    pub parent_id: Option<SpanId>,
    /// Son nom.
    pub name: String,
    /// Son début.
    pub start_time: Instant,
    /// Sa fin, s'il est terminé.
    pub end_time: Option<Instant>,
    /// Ce qu'on en sait.
    pub attributes: HashMap<String, String>,
    /// Ce qui est arrivé, dans l'ordre.
    pub events: Vec<SpanEvent>,
    /// Comment il s'est passé.
    pub status: SpanStatus,
}

/// Ce qui est arrivé pendant un span.
#[derive(Clone, Debug)]
pub struct SpanEvent {
    /// Quoi.
    pub name: String,
    /// Quand.
    pub timestamp: Instant,
    /// Ce qu'on en sait.
    pub attributes: HashMap<String, String>,
}

/// Comment une opération s'est passée.
#[derive(Clone, Debug, Default)]
pub enum SpanStatus {
    /// Personne ne l'a dit.
    #[default]
    Unset,
    /// Bien.
    Ok,
    /// Mal, et pourquoi.
    Error(String),
}

impl Span {
    /// Un span à la place donnée (R2).
    pub fn new(_name: &str, _trace_id: TraceId, _parent_id: Option<SpanId>) -> Self {
        Self {
            trace_id: TraceId::default(),
            span_id: SpanId::default(),
            parent_id: None,
            name: String::new(),
            start_time: Instant::now(),
            end_time: None,
            attributes: HashMap::new(),
            events: Vec::new(),
            status: SpanStatus::Unset,
        }
    }

    /// En fait le span courant de ce thread (R3).
    pub fn enter(&self) -> SpanGuard {
        SpanGuard {}
    }

    /// Donne un attribut (R2).
    pub fn set_attribute(&mut self, _key: &str, _value: &str) {}

    /// Note un événement (R2).
    pub fn add_event(&mut self, _name: &str) {}

    /// Dit comment l'opération s'est passée (R2).
    pub fn set_status(&mut self, _status: SpanStatus) {}

    /// Termine le span, une seule fois (R2, R6, R8).
    pub fn end(&mut self) {}

    /// Sa durée, s'il est terminé (R2).
    pub fn duration(&self) -> Option<Duration> {
        None
    }
}

/// Tant qu'elle vit, son span est entré (R3). Il vous faudra un `impl Drop`.
pub struct SpanGuard {}

/// Un span, enfant du span courant ou d'un parent donné (R4).
#[macro_export]
macro_rules! info_span {
    ($name:expr) => {
        $crate::Span::new($name, $crate::TraceId::default(), None)
    };
    ($name:expr, $parent:expr) => {{
        let _ = &$parent;
        $crate::Span::new($name, $crate::TraceId::default(), None)
    }};
}

/// Les spans d'une requête.
#[derive(Clone, Debug)]
pub struct Trace {
    /// Son identifiant.
    pub trace_id: TraceId,
    /// Ses spans.
    pub spans: Vec<Span>,
}

impl Trace {
    /// Une nouvelle trace, sans span (R5).
    #[expect(clippy::new_without_default, reason = "l'énoncé ne demande pas `Default`")]
    pub fn new() -> Self {
        Self {
            trace_id: TraceId::default(),
            spans: Vec::new(),
        }
    }

    /// Le span sans parent (R5).
    pub fn root_span(&self) -> Option<&Span> {
        None
    }
}

/// Entend parler des spans (R6).
pub trait Layer: Send + Sync {
    /// Un span commence.
    fn on_new_span(&self, span: &Span);
    /// Il est terminé.
    fn on_close(&self, span: &Span);
}

/// Des couches à installer (R6).
pub struct TracingSubscriber {}

impl TracingSubscriber {
    /// Sans couche.
    #[expect(clippy::new_without_default, reason = "l'énoncé ne demande pas `Default`")]
    pub fn new() -> Self {
        Self {}
    }

    /// Une couche de plus.
    pub fn with_layer(self, _layer: impl Layer + 'static) -> Self {
        Self {}
    }

    /// Installe les couches pour tout le processus.
    pub fn init(self) {}
}

/// Écrit ce qu'elle apprend.
pub struct OpenTelemetryLayer {}

impl OpenTelemetryLayer {
    /// Une couche de ce nom.
    pub fn new(_tracer_name: &str) -> Self {
        Self {}
    }
}

impl Layer for OpenTelemetryLayer {
    fn on_new_span(&self, _span: &Span) {}

    fn on_close(&self, _span: &Span) {}
}

/// Fait des tracers dont les spans vont aux mêmes exporters. Abandonné après eux, il n'en perd aucun (R8).
pub struct TracerProvider {}

impl TracerProvider {
    /// Un provider en préparation.
    pub fn builder() -> TracerProviderBuilder {
        TracerProviderBuilder {}
    }

    /// Un tracer pour cette partie du programme.
    pub fn tracer(&self, _name: &str) -> Tracer<'_> {
        Tracer { _provider: self }
    }

    /// Revient quand les exporters ont reçu tout ce qui était terminé (R8).
    pub fn force_flush(&self) {}
}

/// Un provider en préparation.
pub struct TracerProviderBuilder {}

impl TracerProviderBuilder {
    /// Un exporter de plus.
    pub fn with_exporter(self, _exporter: impl SpanExporter + 'static) -> Self {
        Self {}
    }

    /// Le provider.
    pub fn build(self) -> TracerProvider {
        TracerProvider {}
    }
}

/// Commence des spans (R7).
pub struct Tracer<'a> {
    /// À qui vont les spans.
    _provider: &'a TracerProvider,
}

impl Tracer<'_> {
    /// Un enfant du span courant, ou une racine (R7).
    pub fn start(&self, _name: &str) -> Span {
        Span::new("", TraceId::default(), None)
    }

    /// Un enfant d'un span d'un autre service (R7, R10).
    pub fn start_with_context(&self, _name: &str, _ctx: &SpanContext) -> Span {
        Span::new("", TraceId::default(), None)
    }
}

/// Envoie des spans hors du processus (R8).
pub trait SpanExporter: Send + Sync {
    /// Envoie des spans terminés.
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError>;
}

/// Pourquoi des spans ne sont pas partis.
#[derive(Debug)]
pub struct ExportError(pub String);

/// Pour un collecteur OTLP (R9).
pub struct OtlpExporter {}

impl OtlpExporter {
    /// Pour cette adresse.
    pub fn new(_endpoint: &str) -> Self {
        Self {}
    }
}

impl SpanExporter for OtlpExporter {
    fn export(&self, _spans: Vec<Span>) -> Result<(), ExportError> {
        Ok(())
    }
}

/// Pour un agent de Jaeger (R9).
pub struct JaegerExporter {}

impl JaegerExporter {
    /// Pour cette adresse.
    pub fn new(_endpoint: &str) -> Self {
        Self {}
    }
}

impl SpanExporter for JaegerExporter {
    fn export(&self, _spans: Vec<Span>) -> Result<(), ExportError> {
        Ok(())
    }
}

/// Le provider d'un service, qui exporte en OTLP (R9).
pub fn setup_tracing(_service_name: &str, _otlp_endpoint: &str) -> TracerProvider {
    TracerProvider {}
}

/// Ce qui voyage d'un service à l'autre (R10).
#[derive(Clone, Debug, Default)]
pub struct SpanContext {
    /// La trace.
    pub trace_id: TraceId,
    /// Le span.
    pub span_id: SpanId,
    /// Les drapeaux : le bit de poids faible dit que la trace est échantillonnée.
    pub trace_flags: u8,
    /// La liste `tracestate`, vide s'il n'y en a pas.
    pub trace_state: String,
}

impl SpanContext {
    /// Un contexte échantillonné (R10).
    pub fn new(_trace_id: TraceId, _span_id: SpanId) -> Self {
        Self::default()
    }

    /// Le contexte d'un span (R10).
    pub fn from_span(_span: &Span) -> Self {
        Self::default()
    }
}

/// Les en-têtes de W3C Trace Context.
pub struct TraceContextPropagator;

impl TraceContextPropagator {
    /// Il n'a pas d'état.
    #[expect(clippy::new_without_default, reason = "l'énoncé ne demande pas `Default`")]
    pub fn new() -> Self {
        Self
    }

    /// Écrit un contexte (R11).
    pub fn inject(&self, _ctx: &SpanContext, _carrier: &mut HashMap<String, String>) {}

    /// Lit un contexte, s'il est valable (R12).
    pub fn extract(&self, _carrier: &HashMap<String, String>) -> Option<SpanContext> {
        None
    }
}

/// Des instruments, par nom (R13, R14).
pub struct Meter {}

impl Meter {
    /// Sans instrument.
    pub fn new(_name: &str) -> Self {
        Self {}
    }

    /// Le compteur de ce nom (R13).
    pub fn counter(&self, _name: &str) -> Counter {
        Counter {}
    }

    /// L'histogramme de ce nom (R14).
    pub fn histogram(&self, _name: &str) -> Histogram {
        Histogram {}
    }
}

/// Une somme qui ne diminue jamais (R13).
#[derive(Clone)]
pub struct Counter {}

impl Counter {
    /// Ajoute.
    pub async fn add(&self, _value: i64) {}

    /// La somme.
    pub async fn get(&self) -> i64 {
        0
    }
}

/// Des valeurs, et leur répartition (R14).
#[derive(Clone)]
pub struct Histogram {}

impl Histogram {
    /// Enregistre une valeur.
    pub async fn record(&self, _value: f64) {}

    /// Toutes les valeurs.
    pub async fn values(&self) -> Vec<f64> {
        Vec::new()
    }

    /// Le percentile `p`, de 0 à 100.
    pub async fn percentile(&self, _p: f64) -> Option<f64> {
        None
    }
}
