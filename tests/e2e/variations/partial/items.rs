//! Lists a crate's public items and removes them one at a time.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use proc_macro2::{TokenStream, TokenTree};
use syn::spanned::Spanned;
use syn::{
    Attribute, Fields, Ident, ImplItem, Item, ItemUse, TraitItem, Type, UseTree, Visibility,
};

/// A crate's sources by path.
pub type Files = BTreeMap<String, String>;

/// A public item that a submission may lack.
#[derive(Debug, Clone)]
pub struct Lack {
    /// Its name in messages, such as `clock.rs: VectorClock::tick`.
    pub title: String,
    /// Ways to remove it, most thorough first. The first one that still compiles is used.
    pub ways: Vec<Way>,
}

/// One way to remove an item.
#[derive(Debug, Clone)]
pub struct Way {
    /// The source edits.
    edits: Vec<Edit>,
    /// A check may be lost only if it mentions one of these names. Empty for items that are used
    /// implicitly, such as derived traits.
    pub names: Vec<String>,
}

type Edit = (String, Range<usize>, String);

/// Returns `files` with the item removed.
pub fn without(files: &Files, way: &Way) -> Files {
    let mut files = files.clone();
    let mut edits = way.edits.clone();
    edits.sort_by_key(|(_, range, _)| std::cmp::Reverse(range.start));
    for (path, range, text) in edits {
        files
            .get_mut(&path)
            .expect("an item is in a file")
            .replace_range(range, &text);
    }
    files
}

/// Lists the public items of the crate whose entry file is `entry`.
pub fn public(files: &Files, entry: &str) -> Vec<Lack> {
    let parsed: BTreeMap<&String, syn::File> = files
        .iter()
        .map(|(path, text)| (path, syn::parse_file(text).expect("a reference parses")))
        .collect();
    let root = &parsed[&entry.to_owned()];
    let mut finder = Finder {
        files,
        names: exported(root),
        methods: parsed
            .values()
            .flat_map(|file| &file.items)
            .filter_map(methods)
            .collect(),
        found: Vec::new(),
    };
    for item in &root.items {
        if let Item::Use(item) = item {
            finder.exports(entry, item);
        }
    }
    for (path, file) in &parsed {
        for item in &file.items {
            finder.item(path, item);
        }
    }
    finder.found
}

/// The names that the entry file makes public.
fn exported(root: &syn::File) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for item in &root.items {
        match item {
            Item::Use(item) if is_public(&item.vis) => leaves(&item.tree, "", &mut |_, ident| {
                names.insert(ident.to_string());
            }),
            Item::Fn(item) if is_public(&item.vis) => {
                names.insert(item.sig.ident.to_string());
            }
            Item::Struct(item) if is_public(&item.vis) => {
                names.insert(item.ident.to_string());
            }
            Item::Enum(item) if is_public(&item.vis) => drop(names.insert(item.ident.to_string())),
            _ => {}
        }
    }
    names
}

/// The methods of a trait: calling one needs the trait without naming it.
fn methods(item: &Item) -> Option<(String, Vec<Ident>)> {
    let Item::Trait(item) = item else { return None };
    let methods = item.items.iter().filter_map(|member| match member {
        TraitItem::Fn(method) => Some(method.sig.ident.clone()),
        _ => None,
    });
    Some((item.ident.to_string(), methods.collect()))
}

struct Finder<'a> {
    files: &'a Files,
    names: BTreeSet<String>,
    /// The method names of each trait.
    methods: BTreeMap<String, Vec<Ident>>,
    found: Vec<Lack>,
}

impl Finder<'_> {
    fn add(&mut self, path: &str, what: &str, ways: Vec<Way>) {
        let title = format!("{}: {what}", path.trim_start_matches("src/"));
        self.found.push(Lack { title, ways });
    }

    /// Hides each name of a `pub use` from other crates.
    fn exports(&mut self, path: &str, item: &ItemUse) {
        if !is_public(&item.vis) {
            return;
        }
        let end = self.files[path].len();
        let mut all = Vec::new();
        leaves(&item.tree, "", &mut |prefix, ident| {
            all.push((prefix.to_owned(), ident.clone()))
        });
        for (at, (prefix, ident)) in all.iter().enumerate() {
            let mut kept: String = all
                .iter()
                .enumerate()
                .filter(|(other, _)| *other != at)
                .map(|(_, (prefix, ident))| format!("pub use {prefix}{ident};"))
                .collect();
            // Preserve line numbers.
            kept += &"\n".repeat(
                self.files[path][item.span().byte_range()]
                    .matches('\n')
                    .count(),
            );
            let hidden = format!("#[allow(unused_imports)]\npub(crate) use {prefix}{ident};\n");
            let edits = vec![
                (path.to_owned(), item.span().byte_range(), kept),
                (path.to_owned(), end..end, hidden),
            ];
            let methods = self.methods.get(&ident.to_string()).into_iter().flatten();
            let names: Vec<&Ident> = methods.chain([ident]).collect();
            let way = Way::new(edits, &names);
            self.add(path, &format!("pub use {ident}"), vec![way]);
        }
    }

    fn item(&mut self, path: &str, item: &Item) {
        match item {
            Item::Struct(item) if self.names.contains(&item.ident.to_string()) => {
                self.derives(path, &item.ident, &item.attrs);
                self.fields(path, &item.ident, &item.fields);
            }
            Item::Enum(item) if self.names.contains(&item.ident.to_string()) => {
                self.derives(path, &item.ident, &item.attrs);
                for variant in &item.variants {
                    self.variant(path, &item.ident, &variant.ident);
                }
            }
            Item::Impl(item) => {
                let Some(of) =
                    type_name(&item.self_ty).filter(|of| self.names.contains(&of.to_string()))
                else {
                    return;
                };
                if let Some((implemented, _)) = &item.trait_ {
                    let name = implemented.segments.last().expect("a path has segments");
                    // Removing `Drop` changes behaviour, not the API.
                    if name.ident == "Drop" {
                        return;
                    }
                    let edits = vec![(path.to_owned(), item.span().byte_range(), String::new())];
                    let way = Way::new(edits, &[]);
                    self.add(path, &format!("impl {} for {of}", name.ident), vec![way]);
                    return;
                }
                for member in &item.items {
                    let ImplItem::Fn(method) = member else {
                        continue;
                    };
                    if is_public(&method.vis) {
                        let name = &method.sig.ident;
                        let gone =
                            vec![(path.to_owned(), method.span().byte_range(), String::new())];
                        let ways = [gone, private(path, &method.vis)]
                            .map(|edits| Way::new(edits, &[name]));
                        self.add(path, &format!("{of}::{name}"), ways.into());
                    }
                }
            }
            _ => {}
        }
    }

    fn fields(&mut self, path: &str, of: &Ident, fields: &Fields) {
        for field in fields.iter().filter(|field| is_public(&field.vis)) {
            if let Some(name) = &field.ident {
                let renamed = Way::new(self.renamed(name), &[name]);
                // Struct update syntax needs all fields to be visible, including unnamed ones.
                let hidden = Way::new(private(path, &field.vis), &[name, of]);
                self.add(path, &format!("{of}.{name}"), vec![renamed, hidden]);
            }
        }
    }

    /// Returns the edits that rename `name` throughout the crate.
    fn renamed(&self, name: &Ident) -> Vec<Edit> {
        let mut edits = Vec::new();
        for (file, text) in self.files {
            let mut uses = Vec::new();
            named(tokens(text), name, &mut uses);
            let other = format!("{name}_by_another_name");
            edits.extend(
                uses.into_iter()
                    .map(|range| (file.clone(), range, other.clone())),
            );
        }
        edits
    }

    /// Removes each derived trait separately.
    fn derives(&mut self, path: &str, of: &Ident, attributes: &[Attribute]) {
        for attribute in attributes
            .iter()
            .filter(|attribute| attribute.path().is_ident("derive"))
        {
            let parse = syn::punctuated::Punctuated::<syn::Path, syn::Token![,]>::parse_terminated;
            let paths = attribute
                .parse_args_with(parse)
                .expect("derive lists paths");
            let text = &self.files[path];
            for (at, derived) in paths.iter().enumerate() {
                let kept: Vec<&str> = paths
                    .iter()
                    .enumerate()
                    .filter(|(other, _)| *other != at)
                    .map(|(_, other)| &text[other.span().byte_range()])
                    .collect();
                let edits = vec![(
                    path.to_owned(),
                    attribute.span().byte_range(),
                    format!("#[derive({})]", kept.join(", ")),
                )];
                let name = derived.segments.last().expect("a path has segments");
                let way = Way::new(edits, &[]);
                self.add(path, &format!("derive({}) of {of}", name.ident), vec![way]);
            }
        }
    }

    /// Renames a variant throughout the crate.
    fn variant(&mut self, path: &str, of: &Ident, variant: &Ident) {
        let other = format!("{variant}ByAnotherName");
        let mut edits = vec![(path.to_owned(), variant.span().byte_range(), other.clone())];
        for (file, text) in self.files {
            let mut uses = Vec::new();
            paths(tokens(text), of, variant, &mut uses);
            edits.extend(
                uses.into_iter()
                    .map(|range| (file.clone(), range, other.clone())),
            );
        }
        let way = Way::new(edits, &[variant]);
        self.add(path, &format!("{of}::{variant}"), vec![way]);
    }
}

impl Way {
    fn new(edits: Vec<Edit>, names: &[&Ident]) -> Self {
        let names = names.iter().map(ToString::to_string).collect();
        Self { edits, names }
    }
}

fn tokens(text: &str) -> TokenStream {
    text.parse().expect("what parses has tokens")
}

/// Collects the occurrences of `name`, including those in macros.
fn named(tokens: TokenStream, name: &Ident, found: &mut Vec<Range<usize>>) {
    for token in tokens {
        match token {
            TokenTree::Group(group) => named(group.stream(), name, found),
            TokenTree::Ident(ident) if ident == *name => found.push(ident.span().byte_range()),
            _ => {}
        }
    }
}

/// Collects the occurrences of `Of::variant` and `Self::variant`, including those in macros.
fn paths(tokens: TokenStream, of: &Ident, variant: &Ident, found: &mut Vec<Range<usize>>) {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    for (at, token) in tokens.iter().enumerate() {
        match token {
            TokenTree::Group(group) => paths(group.stream(), of, variant, found),
            TokenTree::Ident(ident) if ident == variant && at >= 3 => {
                let owner = tokens[at - 3].to_string();
                if tokens[at - 1].to_string() == ":" && (*of == owner || owner == "Self") {
                    found.push(ident.span().byte_range());
                }
            }
            _ => {}
        }
    }
}

fn is_public(visibility: &Visibility) -> bool {
    matches!(visibility, Visibility::Public(_))
}

fn private(path: &str, visibility: &Visibility) -> Vec<Edit> {
    vec![(
        path.to_owned(),
        visibility.span().byte_range(),
        "pub(crate)".to_owned(),
    )]
}

fn type_name(ty: &Type) -> Option<&Ident> {
    let Type::Path(path) = ty else { return None };
    path.path.segments.last().map(|segment| &segment.ident)
}

fn leaves(tree: &UseTree, prefix: &str, found: &mut impl FnMut(&str, &Ident)) {
    match tree {
        UseTree::Path(path) => leaves(&path.tree, &format!("{prefix}{}::", path.ident), found),
        UseTree::Group(group) => group
            .items
            .iter()
            .for_each(|tree| leaves(tree, prefix, found)),
        UseTree::Name(name) => found(prefix, &name.ident),
        UseTree::Rename(_) | UseTree::Glob(_) => panic!("a reference names what it exports"),
    }
}
