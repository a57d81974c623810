//! Lists the public functions and structs of a library.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use syn::{Generics, ImplItem, Item, ItemImpl, ReturnType, Type, UseTree, Visibility};

use super::Skip;
use super::signature::ELEMENT;
use crate::checks::shape::{last_segment, type_arguments};
use crate::suite::Suite;
use crate::{Course, discovery};

/// The public items of a library, in the order of its files.
#[derive(Default)]
pub(super) struct Api {
    pub functions: Vec<Function>,
    pub structs: Vec<Struct>,
    /// The items of other kinds, and the files that cannot be read.
    pub skipped: Vec<(String, Skip)>,
    /// All `impl` blocks. They are assigned to their structs once all modules are read.
    blocks: Vec<(ItemImpl, Rc<Scope>)>,
}

/// A struct with its associated functions and methods.
pub(super) struct Struct {
    pub name: String,
    path: String,
    /// The type as `checks.rs` writes it, such as `lists::Stack<i32>`.
    pub type_text: String,
    pub functions: Vec<Function>,
    pub has_display: bool,
}

/// A function or a method.
pub(super) struct Function {
    pub declared: syn::Signature,
    /// The generics of its `impl` block.
    pub outer_generics: Generics,
    pub scope: Rc<Scope>,
    /// The start of its path, such as `lists::Stack::`.
    prefix: String,
    /// The name and the type text of its struct.
    owner: Option<(String, String)>,
}

/// The names that a module defines for its signatures.
#[derive(Default)]
pub(super) struct Scope {
    /// The full path of each imported name.
    pub imports: BTreeMap<String, String>,
    /// The private aliases, which `checks.rs` cannot name.
    pub aliases: BTreeMap<String, Type>,
    /// The names that it exports with `pub use`. A glob is `*`.
    exports: BTreeSet<String>,
}

/// The place of a module.
struct Place<'a> {
    /// The folder of its submodules.
    folder: &'a str,
    /// The start of its items' public paths.
    prefix: &'a str,
    /// For a private module, the scope of the parent that may export its items.
    exporter: Option<&'a Scope>,
}

impl Function {
    pub fn name(&self) -> String {
        self.declared.ident.to_string()
    }

    /// Returns its name in messages, such as `Stack::pop`.
    pub fn label(&self) -> String {
        match &self.owner {
            Some((owner, _)) => format!("{owner}::{}", self.name()),
            None => self.name(),
        }
    }

    pub fn path(&self) -> String {
        format!("{}{}", self.prefix, self.name())
    }

    /// Returns the meaning of `Self`.
    pub fn object(&self) -> Option<&str> {
        Some(&self.owner.as_ref()?.1)
    }

    /// Returns whether it returns its struct, possibly in an `Option` or a `Result`.
    pub fn is_constructor(&self) -> bool {
        let (Some((owner, _)), ReturnType::Type(_, result)) = (&self.owner, &self.declared.output)
        else {
            return false;
        };

        let mut segment = last_segment(result);
        if let Some(wrapper) = segment.filter(|it| it.ident == "Option" || it.ident == "Result") {
            segment = type_arguments(wrapper)
                .first()
                .copied()
                .and_then(last_segment);
        }
        segment.is_some_and(|it| it.ident == "Self" || it.ident == owner)
    }
}

impl Api {
    /// Reads the library of the crate in `folder`. The result is empty if there is none.
    pub fn read(course: &Course, folder: &str, suite: &Suite) -> Self {
        let mut api = Self::default();
        let Some(library) = suite.library() else {
            return api;
        };

        let root = format!("{folder}/{}", library.path);
        let place = Place {
            folder: root.rsplit_once('/').unwrap_or_default().0,
            prefix: &format!("{}::", library.crate_name()),
            exporter: None,
        };
        let items = api.parse(course, std::slice::from_ref(&root));
        api.read_module(course, items, &place);

        for (block, scope) in std::mem::take(&mut api.blocks) {
            api.read_impl(block, &scope);
        }
        api
    }

    /// Returns whether `function` is known to be missing. A trait may provide any method.
    pub fn lacks(&self, function: &Function) -> bool {
        let has_traits = self.skipped.iter().any(|(_, it)| matches!(it, Skip::Trait));
        let is_read = !self.functions.is_empty() || !self.structs.is_empty();
        is_read && !has_traits && self.find(function).is_none()
    }

    /// Returns the counterpart of a `function` of another library.
    pub fn find(&self, function: &Function) -> Option<&Function> {
        let methods = self.structs.iter().flat_map(|it| &it.functions);
        let mut all = self.functions.iter().chain(methods);
        all.find(|own| own.label() == function.label())
    }

    /// Returns the items of the first of the files `paths` that exists.
    fn parse(&mut self, course: &Course, paths: &[String]) -> Vec<Item> {
        let Some((path, text)) = paths.iter().find_map(|it| Some((it, course.text(it)?))) else {
            return Vec::new();
        };

        match discovery::parse(path, &text) {
            Ok(file) => file.items,
            Err(problem) => {
                let place = format!("{path}:{}", problem.line);
                self.skipped.push((place, Skip::InvalidRust));
                Vec::new()
            }
        }
    }

    fn read_module(&mut self, course: &Course, items: Vec<Item>, place: &Place<'_>) {
        let scope = Rc::new(Scope::read(&items));
        let is_visible = |visibility: &Visibility, name: &syn::Ident| {
            let exports =
                |it: &Scope| it.exports.contains("*") || it.exports.contains(&name.to_string());
            is_public(visibility) && place.exporter.is_none_or(exports)
        };

        for item in items {
            match item {
                Item::Fn(item) if is_visible(&item.vis, &item.sig.ident) => {
                    self.functions.push(Function {
                        declared: item.sig,
                        outer_generics: Generics::default(),
                        scope: Rc::clone(&scope),
                        prefix: place.prefix.to_owned(),
                        owner: None,
                    });
                }
                Item::Struct(item) if is_visible(&item.vis, &item.ident) => {
                    self.add_struct(&item.ident, &item.generics, place);
                }
                Item::Enum(item) if is_visible(&item.vis, &item.ident) => {
                    self.add_struct(&item.ident, &item.generics, place);
                }
                Item::Trait(item) if is_visible(&item.vis, &item.ident) => {
                    self.skipped.push((item.ident.to_string(), Skip::Trait));
                }
                Item::Macro(item)
                    if item
                        .attrs
                        .iter()
                        .any(|it| it.path().is_ident("macro_export")) =>
                {
                    self.skipped
                        .extend(item.ident.map(|name| (format!("{name}!"), Skip::Macro)));
                }
                Item::Impl(block) => self.blocks.push((block, Rc::clone(&scope))),
                Item::Mod(module) => self.read_submodule(course, module, place, &scope),
                _ => {}
            }
        }
    }

    fn read_submodule(
        &mut self,
        course: &Course,
        module: syn::ItemMod,
        parent: &Place<'_>,
        scope: &Scope,
    ) {
        // Its condition may be false, as that of a module of tests is.
        if module.attrs.iter().any(|it| it.path().is_ident("cfg")) {
            return;
        }

        let folder = format!("{}/{}", parent.folder, module.ident);
        let items = match module.content {
            Some((_, items)) => items,
            None => self.parse(
                course,
                &[format!("{folder}.rs"), format!("{folder}/mod.rs")],
            ),
        };

        let public_prefix = format!("{}{}::", parent.prefix, module.ident);
        let is_reachable = is_public(&module.vis) && parent.exporter.is_none();
        let place = Place {
            folder: &folder,
            prefix: if is_reachable {
                &public_prefix
            } else {
                parent.prefix
            },
            exporter: if is_reachable {
                None
            } else {
                parent.exporter.or(Some(scope))
            },
        };
        self.read_module(course, items, &place);
    }

    fn add_struct(&mut self, name: &syn::Ident, generics: &Generics, place: &Place<'_>) {
        let path = format!("{}{name}", place.prefix);
        let arguments = vec![ELEMENT; generics.type_params().count()];
        let type_text = match arguments.as_slice() {
            [] => path.clone(),
            _ => format!("{path}<{}>", arguments.join(", ")),
        };

        self.structs.push(Struct {
            name: name.to_string(),
            path,
            type_text,
            functions: Vec::new(),
            has_display: false,
        });
    }

    /// Adds the functions of `block` to its struct. Of the traits, only `From` and `Display` count.
    fn read_impl(&mut self, block: ItemImpl, scope: &Rc<Scope>) {
        let Some(name) = last_segment(&block.self_ty).map(|it| it.ident.to_string()) else {
            return;
        };
        let Some(owner) = self.structs.iter_mut().find(|it| it.name == name) else {
            return;
        };

        let implemented = block
            .trait_
            .as_ref()
            .and_then(|(path, _)| path.segments.last());
        match implemented.map(|it| it.ident.to_string()).as_deref() {
            None | Some("From") => {}
            Some("Display") => {
                owner.has_display = true;
                return;
            }
            Some(other) => {
                return self
                    .skipped
                    .push((format!("impl {other} for {name}"), Skip::Trait));
            }
        }

        for member in block.items {
            if let ImplItem::Fn(function) = member
                && (block.trait_.is_some() || is_public(&function.vis))
            {
                owner.functions.push(Function {
                    declared: function.sig,
                    outer_generics: block.generics.clone(),
                    scope: Rc::clone(scope),
                    prefix: format!("{}::", owner.path),
                    owner: Some((name.clone(), owner.type_text.clone())),
                });
            }
        }
    }
}

impl Scope {
    fn read(items: &[Item]) -> Self {
        let mut scope = Self::default();
        for item in items {
            match item {
                Item::Use(import) => scope.add_imports(&import.tree, "", is_public(&import.vis)),
                Item::Type(alias) if !is_public(&alias.vis) && alias.generics.params.is_empty() => {
                    scope
                        .aliases
                        .insert(alias.ident.to_string(), (*alias.ty).clone());
                }
                _ => {}
            }
        }
        scope
    }

    fn add_imports(&mut self, tree: &UseTree, prefix: &str, is_exported: bool) {
        let (name, path) = match tree {
            UseTree::Path(step) => {
                return self.add_imports(
                    &step.tree,
                    &format!("{prefix}{}::", step.ident),
                    is_exported,
                );
            }
            UseTree::Group(group) => {
                for tree in &group.items {
                    self.add_imports(tree, prefix, is_exported);
                }
                return;
            }
            UseTree::Name(leaf) if leaf.ident == "self" => {
                let path = prefix.trim_end_matches("::");
                let name = path.rsplit("::").next().unwrap_or(path);
                (name.to_owned(), path.to_owned())
            }
            UseTree::Name(leaf) => (leaf.ident.to_string(), format!("{prefix}{}", leaf.ident)),
            UseTree::Rename(leaf) => (leaf.rename.to_string(), format!("{prefix}{}", leaf.ident)),
            UseTree::Glob(_) => ("*".to_owned(), prefix.to_owned()),
        };

        if is_exported {
            self.exports.insert(name.clone());
        }
        self.imports.insert(name, path);
    }
}

fn is_public(visibility: &Visibility) -> bool {
    matches!(visibility, Visibility::Public(_))
}
