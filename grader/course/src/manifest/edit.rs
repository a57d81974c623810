//! Edits a manifest, and turns it into text again. Keys that the grader does not know are kept.

use toml::{Table, Value};

use super::{DeclaredTarget, Dependency, Manifest, ROOT_TABLES, TargetList};

impl Manifest {
    /// Returns the top-level table `key` for editing, and creates the table if needed.
    pub fn section(&mut self, key: &str) -> &mut Table {
        table_at(&mut self.table, &[key])
    }

    /// Removes the top-level table or list `key`.
    pub fn remove(&mut self, key: &str) {
        self.table.remove(key);
    }

    /// Returns a manifest that has only the top-level `keys` of this manifest, and no comments.
    pub fn excerpt(&self, keys: &[&str]) -> Self {
        let mut table = self.table.clone();
        table.retain(|key, _| keys.contains(&key));
        Self {
            original_text: String::new(),
            table,
        }
    }

    /// Adds an empty `[workspace]` unless the manifest has that table, so that the Cargo package is
    /// its own workspace.
    pub fn make_workspace(&mut self) {
        self.section("workspace");
    }

    /// Removes the tables that a member of a workspace cannot have; see [`Self::has_root_tables`].
    pub fn remove_root_tables(&mut self) {
        self.table.retain(|key, _| !ROOT_TABLES.contains(&key));
    }

    /// Adds a target with the keys in `settings` to the end of `list`.
    pub fn add_target(&mut self, list: TargetList, settings: Table) {
        let mut tables = self.take_targets(list);
        tables.push(settings.into());
        self.set_targets(list, tables);
    }

    /// Returns the table of the target `name` in `list` for editing.
    pub fn target_mut(&mut self, list: TargetList, name: &str) -> Option<&mut Table> {
        let tables = self.table.get_mut(list.key())?.as_array_mut()?;
        let is_named = |table: &&mut Value| DeclaredTarget::read(table).name == Some(name);
        tables.iter_mut().find(is_named)?.as_table_mut()
    }

    /// Removes each target in `list` for which `keep` returns `false`.
    pub fn retain_targets(&mut self, list: TargetList, keep: impl Fn(DeclaredTarget<'_>) -> bool) {
        let mut tables = self.take_targets(list);
        tables.retain(|table| keep(DeclaredTarget::read(table)));
        self.set_targets(list, tables);
    }

    /// Replaces the targets in `list` with the targets that `source` declares in that list.
    pub fn copy_targets(&mut self, list: TargetList, source: &Self) {
        let tables = source.clone().take_targets(list);
        self.set_targets(list, tables);
    }

    fn take_targets(&mut self, list: TargetList) -> Vec<Value> {
        match self.table.remove(list.key()) {
            Some(Value::Array(tables)) => tables,
            _ => Vec::new(),
        }
    }

    fn set_targets(&mut self, list: TargetList, tables: Vec<Value>) {
        if tables.is_empty() {
            self.table.remove(list.key());
        } else {
            self.table.insert(list.key().to_owned(), tables.into());
        }
    }

    /// Removes each of the [`Self::dependencies`] for which `keep` returns `false`.
    pub fn retain_dependencies(&mut self, mut keep: impl FnMut(&Dependency<'_>) -> bool) {
        let before = self.clone();
        for dependency in before.dependencies() {
            if !keep(&dependency) {
                table_at(&mut self.table, &dependency.table_keys).remove(dependency.name);
            }
        }
    }

    /// Replaces the path of each of the [`Self::dependencies`] with the result of `move_path`.
    pub fn move_dependencies(&mut self, move_path: impl Fn(&str) -> String) {
        self.replace_dependencies(|dependency| dependency.with_path(&move_path));
    }

    /// Points each path dependency at the crate that `other` depends on under the same name.
    /// `locate` converts a path of `other` for this manifest, or returns `None` to change nothing.
    pub fn use_path_crates_of(&mut self, other: &Self, locate: impl Fn(&str) -> Option<String>) {
        let preferred = other.dependencies();
        self.replace_dependencies(|dependency| {
            let namesakes = preferred.iter().filter(|it| it.name == dependency.name);
            match namesakes.filter_map(Dependency::path).find_map(&locate) {
                Some(path) => dependency.with_path(|_| path),
                None => dependency.entry.clone(),
            }
        });
    }

    /// Copies the `dependency` of another manifest into the same table of this manifest.
    pub fn set_dependency(&mut self, dependency: &Dependency<'_>) {
        let table = table_at(&mut self.table, &dependency.table_keys);
        table.insert(dependency.name.to_owned(), dependency.entry.clone());
    }

    /// Replaces the TOML value of each of the [`Self::dependencies`] with the result of
    /// `new_entry`.
    pub(super) fn replace_dependencies(&mut self, new_entry: impl Fn(&Dependency<'_>) -> Value) {
        let before = self.clone();
        for dependency in before.dependencies() {
            let table = table_at(&mut self.table, &dependency.table_keys);
            table.insert(dependency.name.to_owned(), new_entry(&dependency));
        }
    }

    /// Returns the contents as TOML, for a file that only cargo reads.
    pub fn into_table(self) -> Table {
        self.table
    }

    /// Returns the manifest's text, for a file that people read. The text starts with `[package]`.
    ///
    /// A manifest that is unchanged, or has only gained an empty `[workspace]`, keeps its comments
    /// and its layout.
    pub fn into_text(self) -> String {
        let with_workspace = format!("{}\n[workspace]\n", self.original_text);
        for text in [self.original_text, with_workspace] {
            if text.parse().is_ok_and(|table: Table| table == self.table) {
                return text;
            }
        }

        // Plain values must precede every table, or they would become part of that table.
        let (first, rest): (Table, Table) = self
            .table
            .into_iter()
            .partition(|(key, value)| key == "package" || is_plain(value));
        format!("{first}\n{rest}")
    }
}

/// Returns the table that `keys` lead to from `root`. Each key that is missing, or that has another
/// type of value, gets an empty table.
pub fn table_at<'t>(root: &'t mut Table, keys: &[&str]) -> &'t mut Table {
    let mut table = root;
    for key in keys {
        let value = table.entry(*key).or_insert_with(|| Table::new().into());
        if !value.is_table() {
            *value = Table::new().into();
        }
        table = value.as_table_mut().expect("the value is a table by now");
    }
    table
}

/// Returns whether a value is neither a table nor an array of tables.
fn is_plain(value: &Value) -> bool {
    let is_array_of_tables = value.get(0).is_some_and(Value::is_table);
    !value.is_table() && !is_array_of_tables
}
