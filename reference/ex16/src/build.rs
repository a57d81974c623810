//! Parses and validates `.proto` service definitions, as a gRPC build script would.
//!
//! Unlike `tonic_build::compile_protos`, this module only lists the methods and generates no code.

use std::collections::HashSet;
use std::io;

/// A method of a service: `rpc Method (Request) returns (Response);`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rpc {
    /// The service name.
    pub service: String,
    /// The method name.
    pub method: String,
    /// The request message type.
    pub request: String,
    /// The response message type.
    pub response: String,
}

/// Reads and validates a `.proto` file.
pub fn compile_protos(path: &str) -> Result<(), io::Error> {
    parse_proto(&std::fs::read_to_string(path)?).map(drop)
}

/// Parses `.proto` source and returns the methods of all services, in source order.
pub fn parse_proto(source: &str) -> Result<Vec<Rpc>, io::Error> {
    let mut words = Words::of(source);
    let (mut messages, mut methods) = (HashSet::new(), Vec::new());
    while let Some(word) = words.next() {
        match word {
            "syntax" | "package" => words.skip_past(";")?,
            "message" => {
                messages.insert(words.name()?);
                words.expect("{")?;
                words.skip_past("}")?;
            }
            "service" => words.service(&mut methods)?,
            other => return Err(invalid(format!("`{other}` begins no definition"))),
        }
    }
    // Check message types last, because a message may be defined after the methods that use it.
    for rpc in &methods {
        for message in [&rpc.request, &rpc.response] {
            if !messages.contains(message) {
                return Err(invalid(format!(
                    "{} uses `{message}`, which is no message here",
                    rpc.method
                )));
            }
        }
    }
    Ok(methods)
}

fn invalid(text: String) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, text)
}

/// A stream of identifier and punctuation tokens.
struct Words<'t> {
    rest: std::vec::IntoIter<&'t str>,
}

impl<'t> Words<'t> {
    fn of(source: &'t str) -> Self {
        let mut words = Vec::new();
        for line in source.lines() {
            let mut rest = line.split("//").next().unwrap_or_default().trim_start();
            while let Some(first) = rest.chars().next() {
                // A token is a run of identifier characters, or any other single character.
                let end = rest.find(|c| !is_part_of_names(c)).unwrap_or(rest.len());
                let (word, behind) = rest.split_at(end.max(first.len_utf8()));
                words.push(word);
                rest = behind.trim_start();
            }
        }
        Self {
            rest: words.into_iter(),
        }
    }

    fn next(&mut self) -> Option<&'t str> {
        self.rest.next()
    }

    fn word(&mut self) -> Result<&'t str, io::Error> {
        self.next().ok_or_else(|| invalid("the text ends too early".to_owned()))
    }

    fn name(&mut self) -> Result<String, io::Error> {
        let word = self.word()?;
        if word.starts_with(is_part_of_names) {
            return Ok(word.to_owned());
        }
        Err(invalid(format!("a name must be where `{word}` is")))
    }

    fn expect(&mut self, sign: &str) -> Result<(), io::Error> {
        let word = self.word()?;
        if word == sign {
            return Ok(());
        }
        Err(invalid(format!("`{sign}` must be where `{word}` is")))
    }

    fn skip_past(&mut self, sign: &str) -> Result<(), io::Error> {
        while self.word()? != sign {}
        Ok(())
    }

    /// Parses a service definition, starting after the `service` keyword.
    fn service(&mut self, methods: &mut Vec<Rpc>) -> Result<(), io::Error> {
        let service = self.name()?;
        self.expect("{")?;
        loop {
            match self.word()? {
                "}" => return Ok(()),
                "rpc" => methods.push(self.rpc(&service)?),
                other => return Err(invalid(format!("`rpc` must be where `{other}` is"))),
            }
        }
    }

    /// Parses a method definition, starting after the `rpc` keyword.
    fn rpc(&mut self, service: &str) -> Result<Rpc, io::Error> {
        let method = self.name()?;
        let request = self.message()?;
        self.expect("returns")?;
        let response = self.message()?;
        self.expect(";")?;
        Ok(Rpc {
            service: service.to_owned(),
            method,
            request,
            response,
        })
    }

    /// Reads a name in parentheses.
    fn message(&mut self) -> Result<String, io::Error> {
        self.expect("(")?;
        let name = self.name()?;
        self.expect(")")?;
        Ok(name)
    }
}

fn is_part_of_names(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}
