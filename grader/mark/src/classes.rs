//! Passes each call to the session of its class. A folder's classes may come and go at any time.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use hyper::StatusCode;
use serde_json::{Value, json};

use crate::commands::Commands;
use crate::http::{Server, describe_failure};
use crate::marker::{Marker, Role};
use crate::outputs;
use crate::session::{CallError, Options, Session};
use moulinette_cohort::class::folder;
use moulinette_cohort::decisions::marking::{Links, Marking};
use moulinette_cohort::{CohortError, term};
use moulinette_model::locale::{self, Language};

/// The classes that one server offers: a single class, or all classes of a folder.
pub struct Classes {
    dir: PathBuf,
    options: Options,
    commands: Arc<dyn Commands>,
    single: Option<Session>,
    /// The classes of the folder that were opened so far, by directory.
    sessions: Mutex<BTreeMap<PathBuf, Arc<Session>>>,
}

impl Classes {
    /// Offers the `single` class in `dir`, or else the classes in that folder.
    pub fn new(
        dir: &Path,
        single: Option<Marking>,
        commands: impl Commands + 'static,
        options: Options,
    ) -> Result<Self, CohortError> {
        let commands: Arc<dyn Commands> = Arc::new(commands);
        let single = single.map(|it| Session::new(it, Arc::clone(&commands), options.clone()));
        Ok(Self {
            dir: fs_err::canonicalize(dir)?,
            options,
            commands,
            single: single.transpose()?,
            sessions: Mutex::default(),
        })
    }

    /// Serves the pages until the future is dropped. Needs a tokio runtime.
    pub async fn serve(self, server: Server) -> io::Result<()> {
        let dir = self.dir.clone();
        let is_folder = self.single.is_none();
        let handler = move |sender: &Marker, key: Option<&str>, body: &[u8]| {
            let language = self.find_language(key).unwrap_or_else(locale::current);
            locale::with(language, || match self.answer(sender, key, body) {
                Ok(reply) => (StatusCode::OK, reply.to_string()),
                Err(error) => (error.status(), describe_failure(error.describe_for(sender))),
            })
        };
        server.accept(&dir, is_folder, Box::new(handler)).await
    }

    /// Returns the language of the class with `key`, if that class can be read. The first page of a
    /// folder has no key, and has the language of the folder's last class.
    fn find_language(&self, key: Option<&str>) -> Option<Language> {
        if let Some(session) = &self.single {
            return session.language();
        }

        let mut dirs = folder::list_classes(&self.dir).ok()?;
        dirs.retain(|dir| key.is_none_or(|key| key_of(dir) == key));
        let mut newest_first = dirs.iter().rev();
        newest_first.find_map(|dir| self.open_session(dir).ok()?.language())
    }

    fn answer(&self, sender: &Marker, key: Option<&str>, body: &[u8]) -> Result<Value, CallError> {
        if let Ok(outputs::Call::File { path }) = serde_json::from_slice(body) {
            return outputs::read(&self.dir, &path, sender);
        }
        if let Some(session) = &self.single {
            return session.answer(sender, body);
        }

        let dirs = folder::list_classes(&self.dir).map_err(CohortError::Host)?;
        if let Some(key) = key {
            let dir = dirs.iter().find(|dir| key_of(dir) == key);
            return self
                .open_session(dir.ok_or(CallError::UnknownClass)?)?
                .answer(sender, body);
        }

        // A tab from an earlier server of one class must not take this reply for "saved".
        let request: Value = serde_json::from_slice(body)?;
        if request["call"] != "overview" {
            return Err(CallError::OtherOwner);
        }
        Ok(self.summarize(&dirs, sender))
    }

    /// Returns the data of the folder's first page.
    fn summarize(&self, dirs: &[PathBuf], sender: &Marker) -> Value {
        let mut rows = Vec::new();
        for dir in dirs {
            let summary = self
                .open_session(dir)
                .and_then(|session| session.summarize());
            let mut row =
                summary.unwrap_or_else(|error| json!({ "error": error.describe_for(sender) }));
            row["name"] = folder::name_of(dir).into();
            row["key"] = key_of(dir).into();
            rows.push(row);
        }
        json!({
            "title": folder::name_of(&self.dir),
            "marker": sender.name,
            "role": sender.role,
            "has_gradebook": sender.role == Role::Instructor && term::is_term(&self.dir),
            "language": locale::current().code(),
            "classes": rows,
        })
    }

    fn open_session(&self, dir: &Path) -> Result<Arc<Session>, CallError> {
        let sessions = || self.sessions.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(session) = sessions().get(dir) {
            return Ok(Arc::clone(session));
        }

        // A class that was marked without names stays so in a folder.
        let mut options = self.options.clone();
        options.hides_names |= Links::read(dir)?.hides_names;

        // Opening may be slow, so the other classes are not locked meanwhile.
        let marking = self.commands.open(dir).map_err(CallError::Reopening)?;
        let session = Arc::new(Session::new(marking, Arc::clone(&self.commands), options)?);
        Ok(Arc::clone(
            sessions().entry(dir.to_owned()).or_insert(session),
        ))
    }
}

/// Returns the name of the class in addresses, which no browser or proxy will encode.
pub(crate) fn key_of(dir: &Path) -> String {
    let name = folder::name_of(dir);
    if name
        .chars()
        .all(|it| it.is_ascii_alphanumeric() || "-_".contains(it))
    {
        return name;
    }
    format!("{:.16}", blake3::hash(name.as_bytes()).to_hex())
}
