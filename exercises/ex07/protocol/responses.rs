//! Shows responses in the terms of the student's API.

use std::fmt::{self, Debug, Formatter};

use crate::{Event, Family, Ids, Overlap, Remote, Status, Tally, TraceBits, WrongTime};

/// Formats hexadecimal `digits` as the calls show an ID, such as `0x1f`.
fn hex_literal(digits: &str) -> String {
    format!("0x{:0>1}", digits.trim_start_matches('0'))
}

/// Formats the first two fields of a `TraceContext`, given in hexadecimal.
fn id_fields(trace: &str, span: &str) -> String {
    format!("trace_id: {}, span_id: {}", hex_literal(trace), hex_literal(span))
}

impl Debug for Status {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unset => f.write_str("Unset"),
            Self::Ok => f.write_str("Ok"),
            Self::Error(message) => write!(f, "Error {{ message: {message:?} }}"),
        }
    }
}

impl Debug for Event {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_struct("SpanEvent")
            .field("name", &self.name)
            .field("attributes", &self.attributes)
            .finish_non_exhaustive()
    }
}

impl Debug for TraceBits {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "TraceId(0x{:x}{:016x})", self.high, self.low)
    }
}

impl Debug for Ids {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let ids = id_fields(&self.trace, &self.span);
        match &self.parent {
            Some(parent) => write!(f, "{{ {ids}, parent_span_id: Some({}) }}", hex_literal(parent)),
            None => write!(f, "{{ {ids}, parent_span_id: None }}"),
        }
    }
}

impl Debug for Remote {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let ids = id_fields(&self.trace, &self.span);
        write!(f, "{{ {ids}, flags.is_sampled(): {} }}", self.sampled)
    }
}

impl Debug for WrongTime {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoEnd => f.write_str("/* no span, or no `end_time` */"),
            Self::NotCurrent => f.write_str("/* a time is off by over a minute */"),
            Self::EarlyStart => f.write_str("/* `start_time` is before the call of `start` */"),
            Self::LateEnd => f.write_str("/* `end_time` is after the end of the span */"),
            Self::TooClose(earlier, later) => write!(f, "{later} < {earlier} + 1 ms"),
        }
    }
}

impl Debug for Tally {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "spans lost: {}, exported again: {}", self.lost, self.duplicated)
    }
}

impl Debug for Overlap {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "/* {:?} */", self.tally)?;
        if self.flush_returned_early {
            f.write_str(" /* `flush` returned before the export ended */")?;
        }
        Ok(())
    }
}

impl Debug for Family {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (started, exported) = (self.started.len(), self.exported.len());
        write!(f, "spans started: {started}, exported: {exported}")
    }
}
