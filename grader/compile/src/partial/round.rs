//! One round of editing: decides which parts to disable, and records why.

use std::collections::BTreeMap;
use std::ops::Range;

use super::imports::Leaf;
use super::names::is_distinctive;
use super::outline::{Initializer, Kind, Outline, Part, Stub};
use super::scopes::Removed;
use super::{Editor, Loss, Role};
use crate::diagnostics::Message;

mod finish;
mod follow;

pub(super) use finish::Edited;

/// Error codes for a member that the trait does not declare. Removing the member fixes them.
const NO_SUCH_MEMBER: [&str; 3] = ["E0407", "E0437", "E0438"];

/// Error codes for initializing a field that does not exist.
const NO_SUCH_FIELD: [&str; 2] = ["E0559", "E0560"];

/// Error codes for an item or `impl` that exists twice. Removing a test's would leave the
/// submission's in its place.
const DUPLICATE: [&str; 4] = ["E0119", "E0255", "E0428", "E0592"];

/// Empty values. Omitting one for a missing field does not change the meaning of a check.
const EMPTY_VALUES: [&str; 6] = [
    "None",
    "false",
    "Vec::new()",
    "vec![]",
    "String::new()",
    "HashMap::new()",
];

/// The edit to make to a part.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Action {
    /// Replace a function's body, a field's type or a case.
    Replace,
    /// Remove the whole part.
    Remove,
}

/// The section of a part that contains an error.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Section {
    /// The body of a function.
    Body,
    /// Everything else.
    Head,
}

/// A compiler error located in this file.
pub(super) struct Hit<'m> {
    /// The compiler's message.
    pub message: &'m Message,
    /// The byte ranges that caused the error.
    pub places: Vec<Range<usize>>,
    /// The byte ranges of its secondary spans.
    pub mentioned: Vec<Range<usize>>,
}

/// One round of editing a source.
pub(super) struct Round<'a> {
    editor: &'a Editor,
    text: &'a str,
    outline: &'a mut Outline,
    /// Names removed in earlier rounds.
    earlier: &'a BTreeMap<String, Loss>,
    actions: BTreeMap<usize, (Action, Loss)>,
    /// Names removed in this round.
    gone: BTreeMap<String, Loss>,
    /// Removed names whose uses have not been disabled yet.
    pending: Vec<String>,
    /// Empty initializers of missing fields, to be removed.
    omitted: Vec<Range<usize>>,
    first: Option<Loss>,
    /// Names removed in this round, with their scopes.
    removed: Vec<Removed>,
    /// Macro calls to replace by their expansions, or without one to split into their items.
    calls: BTreeMap<usize, Option<String>>,
}

impl<'a> Round<'a> {
    pub fn new(editor: &'a Editor, outline: &'a mut Outline) -> Self {
        Self {
            editor,
            text: &editor.text,
            outline,
            earlier: &editor.causes,
            removed: Vec::new(),
            calls: BTreeMap::new(),
            actions: BTreeMap::new(),
            gone: BTreeMap::new(),
            pending: Vec::new(),
            omitted: Vec::new(),
            first: None,
        }
    }

    /// Disables the parts that an error points to. Returns `false` if that is impossible.
    pub fn hit(&mut self, hit: &Hit<'_>) -> bool {
        if self.editor.role == Role::Tests && DUPLICATE.contains(&hit.message.code.as_str()) {
            self.first.get_or_insert_with(|| Loss::of(hit.message));
            return false;
        }
        let mut done = false;
        for place in &hit.places {
            done |= match self
                .outline
                .imports
                .iter()
                .position(|import| import.contains(place))
            {
                Some(import)
                    if self.editor.role == Role::Driver
                        && self.outline.imports[import].is_ours() =>
                {
                    false
                }
                Some(import) => self.lose_import(import, place, hit.message),
                None => self
                    .outline
                    .part_at(place)
                    .is_some_and(|part| self.hit_part(part, place, hit)),
            };
        }
        done
    }

    fn lose_import(&mut self, import: usize, place: &Range<usize>, message: &Message) -> bool {
        let leaves = self.outline.imports[import].lose(place);
        for Leaf { name, path } in leaves {
            let mut loss = Loss::of(message);
            // One message may list several imports. Report each one separately.
            if message.code == "E0432" || message.code == "E0433" {
                loss.message = format!("unresolved import `{path}`");
            }
            // If we removed the name from another module, report the original reason.
            let root = path.split("::").next().unwrap_or_default();
            if ["super", "crate", "self"].contains(&root)
                || self
                    .outline
                    .files
                    .iter()
                    .any(|(it, _)| it.ends_with(&[root.to_owned()]))
            {
                let known = path
                    .rsplit("::")
                    .next()
                    .and_then(|imported| self.earlier.get(imported));
                loss = known.cloned().unwrap_or(loss);
            }
            self.first.get_or_insert_with(|| loss.clone());
            let module = Some(self.outline.imports[import].module.clone());
            self.remove_name(if path.ends_with('*') { "*" } else { &name }, module, &loss);
            if !name.is_empty() {
                self.lose_name(name, &loss);
            }
        }
        true
    }

    fn hit_part(&mut self, index: usize, place: &Range<usize>, hit: &Hit<'_>) -> bool {
        let part = &self.outline.parts[index];
        let section = match &part.kind {
            Kind::Function {
                body: Some(body), ..
            } if body.start <= place.start && place.start < body.end => Section::Body,
            _ => Section::Head,
        };
        if section == Section::Body
            && self.editor.role != Role::Tests
            && NO_SUCH_FIELD.contains(&hit.message.code.as_str())
            && let Some(value) = empty_initializer(self.text, place)
        {
            self.omitted.push(value);
            return true;
        }
        let loss = self.cause(part, place, hit.message);
        self.first.get_or_insert_with(|| loss.clone());
        if part.kind == Kind::Data {
            // When a field makes a derive fail, rustc points at the derive and only mentions the
            // field. Disable that field rather than the whole type.
            let mentioned = hit
                .mentioned
                .iter()
                .filter_map(|place| self.outline.part_at(place));
            let fields: Vec<_> = mentioned
                .filter(|field| self.outline.parts[*field].parent == Some(index))
                .collect();
            if !fields.is_empty() {
                let mut done = false;
                for field in fields {
                    done |= self.disable(field, Section::Head, &loss, "");
                }
                return done;
            }
        }
        if section == Section::Body
            && let Some(field) = self.initialized_at(place)
        {
            return self.disable(field, Section::Head, &loss, "");
        }
        self.disable(index, section, &loss, &hit.message.code)
    }

    /// Returns the driver field whose initializer contains `place`. Disabling only that field keeps
    /// the driver constructible.
    fn initialized_at(&self, place: &Range<usize>) -> Option<usize> {
        let around =
            |start: &&Initializer| start.whole.start <= place.start && place.end <= start.whole.end;
        let start = self.outline.initializers.iter().find(around)?;
        let field = |part: &Part| matches!(part.kind, Kind::Field(_)) && part.name == start.field;
        let of_driver = |part: &Part| {
            part.parent
                .is_some_and(|parent| self.outline.parts[parent].keep)
        };
        self.outline
            .parts
            .iter()
            .position(|part| field(part) && of_driver(part))
    }

    /// Disables a part with the smallest possible edit. Returns `false` if no edit is left to make.
    fn disable(&mut self, index: usize, section: Section, loss: &Loss, code: &str) -> bool {
        if self.is_gone(index) {
            return true;
        }
        let part = &self.outline.parts[index];
        let (parent, keep) = (part.parent, part.keep);
        match &part.kind {
            Kind::Function { .. } => self.disable_function(index, section, loss, code),
            Kind::Field(field) => {
                // A test may assert that the type has a trait or a size, which depends on the field.
                let can_replace = self.editor.role != Role::Tests;
                if can_replace
                    && (&self.text[field.clone()] != "()" || self.actions.contains_key(&index))
                {
                    self.act(index, Action::Replace, loss);
                    return true;
                }
                parent.is_some_and(|parent| self.disable(parent, Section::Head, loss, ""))
            }
            Kind::Member if NO_SUCH_MEMBER.contains(&code) => self.act(index, Action::Remove, loss),
            Kind::Member => {
                parent.is_some_and(|parent| self.disable(parent, Section::Head, loss, ""))
            }
            Kind::Data if keep => self.blank_fields(index, loss),
            Kind::Case(_) => self.act(index, Action::Replace, loss),
            Kind::Call(_) if self.editor.role != Role::Driver => {
                self.divide_call(index) || self.act(index, Action::Remove, loss)
            }
            _ => !keep && self.act(index, Action::Remove, loss),
        }
    }

    /// Turns a macro call into smaller parts, so that the next error points to one of them.
    fn divide_call(&mut self, index: usize) -> bool {
        if !self.calls.contains_key(&index) {
            let Part {
                whole,
                module,
                kind,
                ..
            } = &self.outline.parts[index];
            let line = super::lines(&self.text[..whole.start]) + 1;
            let expansion =
                super::macros::expand(&self.editor.macros, &self.text[whole.clone()], module, line);
            let can_split =
                *kind != Kind::Call(String::new()) && self.outline.children(index).count() > 1;
            if expansion.is_some() || can_split {
                self.calls.insert(index, expansion);
            }
        }
        self.calls.contains_key(&index)
    }

    fn disable_function(
        &mut self,
        index: usize,
        section: Section,
        loss: &Loss,
        code: &str,
    ) -> bool {
        let part = &self.outline.parts[index];
        let fresh = self.can_stub(part);
        if section == Section::Body && fresh {
            return self.act(index, Action::Replace, loss);
        }
        let parent = part
            .parent
            .map(|parent| (parent, &self.outline.parts[parent]));
        match parent {
            Some((_, owner)) if owner.kind == Kind::TraitImpl && owner.keep => {
                fresh && self.act(index, Action::Replace, loss)
            }
            Some((_, owner)) if owner.kind == Kind::TraitImpl && NO_SUCH_MEMBER.contains(&code) => {
                self.act(index, Action::Remove, loss)
            }
            Some((parent, owner)) if owner.kind == Kind::TraitImpl => {
                self.disable(parent, Section::Head, loss, "")
            }
            _ if part.keep => fresh && self.act(index, Action::Replace, loss),
            _ => self.act(index, Action::Remove, loss),
        }
    }

    /// Returns whether `part` is a function whose body can still be replaced with a stub.
    fn can_stub(&self, part: &Part) -> bool {
        match &part.kind {
            Kind::Function {
                body: Some(body),
                stub_kind,
            } => {
                let body = self.text[body.clone()].trim_start_matches("{ async move ");
                *stub_kind != Stub::Nothing
                    && !body.starts_with(&format!("{{ {}(", self.editor.stub))
            }
            _ => false,
        }
    }

    /// Changes the type of every field to `()`. Returns `false` if nothing changed.
    fn blank_fields(&mut self, index: usize, loss: &Loss) -> bool {
        let fields: Vec<_> = self.outline.children(index).collect();
        let mut done = false;
        for field in fields {
            if let Kind::Field(bytes) = &self.outline.parts[field].kind
                && &self.text[bytes.clone()] != "()"
            {
                done |= self.act(field, Action::Replace, loss);
            }
        }
        done
    }

    fn act(&mut self, index: usize, action: Action, loss: &Loss) -> bool {
        let known = self
            .actions
            .entry(index)
            .or_insert_with(|| (action, loss.clone()));
        known.0 = known.0.max(action);
        let part = &self.outline.parts[index];
        let loses_name = action == Action::Remove || matches!(part.kind, Kind::Field(_));
        if loses_name && !part.name.is_empty() && !part.is_test {
            let name = part.name.clone();
            self.lose_name(name, loss);
        }
        if action == Action::Remove {
            self.remove_part(index, loss);
            let members: Vec<_> = self
                .outline
                .children(index)
                .filter(|child| !self.outline.parts[*child].is_test)
                .map(|child| self.outline.parts[child].name.clone())
                .collect();
            for name in members.into_iter().filter(|name| !name.is_empty()) {
                self.gone.entry(name).or_insert_with(|| loss.clone());
            }
        }
        true
    }

    fn lose_name(&mut self, name: String, loss: &Loss) {
        if !self.gone.contains_key(&name) {
            self.gone.insert(name.clone(), loss.clone());
            self.pending.push(name);
        }
    }

    fn is_gone(&self, index: usize) -> bool {
        let removed = |index: &usize| {
            self.actions
                .get(index)
                .is_some_and(|(action, _)| *action == Action::Remove)
        };
        removed(&index)
            || self.outline.parts[index]
                .parent
                .is_some_and(|parent| removed(&parent))
    }

    /// Disables the users of a driver's removed types now, which saves a compilation.
    pub fn cascade(&mut self) {
        while let Some(name) = self
            .pending
            .pop()
            .filter(|_| self.editor.role == Role::Driver)
        {
            let Some(loss) = self
                .gone
                .get(&name)
                .filter(|_| is_distinctive(&name))
                .cloned()
            else {
                continue;
            };
            for index in 0..self.outline.parts.len() {
                match self.mention(index, &name) {
                    None => {}
                    Some((Section::Head, _)) => {
                        self.disable(index, Section::Head, &loss, "");
                    }
                    Some((Section::Body, places)) => places.iter().for_each(|place| {
                        let part = self.initialized_at(place);
                        self.disable(part.unwrap_or(index), Section::Body, &loss, "");
                    }),
                }
            }
        }
    }

    /// Returns where a part uses `name`, preferring its signature to its body. Ignores child parts.
    fn mention(&self, index: usize, name: &str) -> Option<(Section, Vec<Range<usize>>)> {
        let part = &self.outline.parts[index];
        let inner: Vec<_> = match &part.kind {
            Kind::Function { body, .. } => body.iter().cloned().collect(),
            _ if part.name == name => return None,
            _ => self
                .outline
                .children(index)
                .map(|child| self.outline.parts[child].whole.clone())
                .collect(),
        };
        let names = self.outline.names.within(&part.whole);
        let places = names
            .filter(|found| found.starts_path && found.text == name)
            .map(|found| found.bytes.clone());
        let inside = |place: &Range<usize>| inner.iter().any(|inner| inner.contains(&place.start));
        let (body, head): (Vec<_>, Vec<_>) = places.partition(inside);
        match &part.kind {
            _ if !head.is_empty() => Some((Section::Head, head)),
            Kind::Function { .. } if !body.is_empty() => Some((Section::Body, body)),
            _ => None,
        }
    }

    /// Returns the reason to report for an error. An error caused by an earlier edit inherits that
    /// edit's reason.
    fn cause(&self, part: &Part, place: &Range<usize>, message: &Message) -> Loss {
        let labels = message.spans.iter().map(|span| span.label.as_str());
        let quoted = std::iter::once(message.text.as_str())
            .chain(labels)
            .flat_map(|text| text.split('`').skip(1).step_by(2));
        let mut quoted =
            quoted.flat_map(|code| code.split(|c: char| !c.is_alphanumeric() && c != '_'));
        let line = self.line_from(place);
        // An expanded macro call has many items on one line.
        let line = match line.len() > super::MAX_MESSAGE_CHARS {
            true => place.clone(),
            false => line,
        };
        let mut near = [place, &line, &part.whole]
            .into_iter()
            .flat_map(|bytes| self.outline.names.within(bytes));
        quoted
            .find_map(|name| self.earlier.get(name))
            .or_else(|| near.find_map(|name| self.earlier.get(&name.text)))
            .cloned()
            .unwrap_or_else(|| {
                let loss = Loss::of(message);
                // `mismatched types` does not name the API involved, but the source line does.
                if message.text.contains('`') {
                    loss
                } else {
                    loss.seen_in(&self.text[line.clone()])
                }
            })
    }

    /// Extends `place` to cover the whole of its first line.
    fn line_from(&self, place: &Range<usize>) -> Range<usize> {
        let text = self.text.as_bytes();
        let start = text[..place.start]
            .iter()
            .rposition(|c| *c == b'\n')
            .map_or(0, |at| at + 1);
        let end = text[place.start..]
            .iter()
            .position(|c| *c == b'\n')
            .map_or(text.len(), |at| place.start + at);
        start..end.max(place.end)
    }

    /// Disables every part that can be disabled.
    pub fn everything(&mut self) {
        let loss = self.first.clone().unwrap_or_else(|| Loss {
            message: "the checks do not compile with this API".to_owned(),
            code: String::new(),
        });
        for index in 0..self.outline.parts.len() {
            let part = &self.outline.parts[index];
            let loss = self
                .actions
                .get(&index)
                .map_or(&loss, |(_, known)| known)
                .clone();
            match (&part.kind, part.keep, part.parent) {
                (Kind::Data, true, _) => self.blank_fields(index, &loss),
                (Kind::Function { .. }, true, _) | (Kind::Function { .. }, false, Some(_)) => {
                    self.disable(index, Section::Body, &loss, "")
                }
                (_, false, None) => self.act(index, Action::Remove, &loss),
                _ => false,
            };
        }
    }
}

/// Returns the range of the initializer `name: value,` if its value is empty.
fn empty_initializer(text: &str, name: &Range<usize>) -> Option<Range<usize>> {
    let value = text[name.end..].strip_prefix(':')?;
    let length = value.find([',', '}'])?;
    let comma = usize::from(value[length..].starts_with(','));
    EMPTY_VALUES
        .contains(&value[..length].trim())
        .then(|| name.start..name.end + 1 + length + comma)
}
