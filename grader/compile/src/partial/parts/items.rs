//! Turns the items of a source file into parts.

use std::ops::Range;

use super::cases::cases;
use super::{Kind, Outline, Part, Stub};
use crate::partial::imports::UseItem;
use crate::partial::macros::Definition;
use crate::partial::token_text::one_line;
use crate::partial::{Module, Role};
use moulinette_course::rust::fields::Field;
use moulinette_course::rust::item_path::join;
use moulinette_course::rust::items::Item;
use moulinette_course::rust::tokens::{Tokens, words};

/// The macros of other crates that treat each function or static in their arguments separately.
const ITEM_LISTS: [&str; 6] = [
    "lazy_static",
    "paste",
    "prop_compose",
    "proptest",
    "quickcheck",
    "thread_local",
];

impl Outline {
    /// Adds the `items` of `module`, which are in the file `text`.
    pub(super) fn add_items(&mut self, items: &[Item], text: &str, module: &Module, role: Role) {
        // Imports come first, because they tell which crate the trait of an `impl` is from.
        for item in items.iter().filter(|item| item.keyword == "use") {
            self.imports.push(UseItem {
                module: module.clone(),
                whole: item.bytes.clone(),
                imports: item.imports.clone(),
            });
        }

        for item in items {
            match item.keyword.as_str() {
                "use" => {}
                "crate" if role == Role::Driver && !item.is_macro_call() => {}
                "mod" if item.body.is_none() => self.file_modules.push(item.name.clone()),
                "mod" => {
                    let mut inner = module.clone();
                    inner.push(item.name.clone());
                    self.add_items(&item.children, text, &inner, role);
                }
                _ => {
                    let index = self.add_item(item, text, module);
                    if role == Role::Driver {
                        self.protect_from_removal(index, item, text);
                    }
                }
            }
        }
    }

    /// Adds the part for `item` and its children, and returns the index of that part.
    fn add_item(&mut self, item: &Item, text: &str, module: &Module) -> usize {
        let index = self.parts.len();
        let name = item.name.replace('*', "");
        self.parts.push(Part {
            kind: Kind::Other,
            qualified_name: name.clone(),
            name,
            whole: item.bytes.clone(),
            parent: None,
            is_required: false,
            module: module.clone(),
            is_test: item.is_test_function,
        });

        match item.keyword.as_str() {
            _ if item.is_macro_call() => self.describe_call(index, item, text),
            "fn" => self.describe_function(index, item, text),
            "impl" | "trait" => self.describe_block(index, item, text),
            "crate" => self.describe_extern_crate(index, item, text),
            "struct" | "union" => self.add_fields(index, &item.fields, &item.name),
            "enum" => {
                for variant in &item.fields {
                    self.add_fields(index, &variant.fields, &join(&item.name, &variant.name));
                }
            }
            "macro_rules" => {
                self.parts[index].kind = Kind::Macro;
                self.macros.extend(Definition::of(item, text, module));
            }
            _ => {}
        }
        index
    }

    /// Makes the part `index` a function. The inputs of a parameterized test become its children.
    fn describe_function(&mut self, index: usize, item: &Item, text: &str) {
        let parsed: Option<syn::ItemFn> = item.parse(text);
        self.parts[index].kind = Kind::Function {
            body: item.body.clone(),
            stub: parsed.as_ref().map_or(Stub::Call, |it| Stub::of(&it.sig)),
        };

        let start = item.bytes.start;
        for (bytes, case) in parsed.iter().flat_map(cases) {
            let whole = start + bytes.start..start + bytes.end;
            self.add_child(index, Kind::Case(case), "", whole).is_test = true;
        }
    }

    /// Adds the members of a trait or an `impl`. Reports call a method `Trait::method`, or
    /// `Type::method` if there is no trait.
    fn describe_block(&mut self, index: usize, item: &Item, text: &str) {
        if item.keyword == "impl" {
            self.parts[index].qualified_name.clone_from(&item.label);
            if item.trait_name.is_some() {
                self.parts[index].kind = Kind::TraitImpl;
            }
        }

        let owner = item.trait_name.as_deref().or(item.owner_name());
        for member in &item.children {
            let child = self.add_child(index, Kind::Member, "", member.bytes.clone());
            if member.keyword == "fn" {
                child.name.clone_from(&member.name);
                child.qualified_name = join(owner.unwrap_or_default(), &member.name);
                self.describe_function(self.parts.len() - 1, member, text);
            }
        }
    }

    /// Makes the part `index` a macro call. The items in a call of one of the [`ITEM_LISTS`] become
    /// its children.
    fn describe_call(&mut self, index: usize, call: &Item, text: &str) {
        let name = words(&call.label).last().unwrap_or_default();

        // An error in the code that these two macros add points to the whole call.
        let divider = match name {
            "proptest" | "quickcheck" => write_divider(call, text).unwrap_or_default(),
            _ => String::new(),
        };
        self.parts[index].kind = Kind::Call { divider };
        if !ITEM_LISTS.contains(&name) {
            return;
        }

        let mut pending = Vec::from_iter(call.children.iter().rev());
        while let Some(item) = pending.pop() {
            if item.keyword == "mod" {
                pending.extend(item.children.iter().rev());
                continue;
            }

            // `quickcheck!` adds `#[test]` itself.
            let is_test = item.has_tests() || name == "quickcheck";
            let name = item.name.replace('*', "");
            let child = self.add_child(index, Kind::Other, &name, item.bytes.clone());
            child.is_test = is_test;
            self.parts[index].is_test |= is_test;
        }
    }

    /// Adds each name in `#[macro_use(a, b)]` as a child of the part `index`, so that a macro which
    /// the submission lacks can be removed from the list on its own.
    fn describe_extern_crate(&mut self, index: usize, item: &Item, text: &str) {
        let code = &text[item.bytes.clone()];
        let name_or_alias = words(code).last().unwrap_or_default();
        name_or_alias.clone_into(&mut self.parts[index].name);

        let tokens = Tokens::read(code);
        let lists = (0..tokens.len()).filter(|at| tokens.word(*at) == Some("macro_use"));
        for at in lists.flat_map(|name| tokens.list_items(name + 1)) {
            let last = at + usize::from(tokens.punct(at + 1, ','));
            let start = item.bytes.start;
            let whole = start + tokens.bytes(at).start..start + tokens.bytes(last).end;
            let name = tokens.word(at).unwrap_or_default();
            self.add_child(index, Kind::Macro, name, whole);
        }
    }

    /// Makes the part `index` a type with these `fields`. Reports call a field `owner::name`.
    fn add_fields(&mut self, index: usize, fields: &[Field], owner: &str) {
        self.parts[index].kind = Kind::Data;
        for field in fields {
            let ty = field.type_start..field.bytes.end;
            let child = self.add_child(index, Kind::Field { ty }, &field.name, field.bytes.clone());
            child.qualified_name = join(owner, &field.name);
        }
    }

    /// Adds and returns a child of the part `parent`. Without a `name`, reports use the parent's.
    fn add_child(
        &mut self,
        parent: usize,
        kind: Kind,
        name: &str,
        whole: Range<usize>,
    ) -> &mut Part {
        let index = self.parts.len();
        self.parts.push(Part {
            kind,
            name: name.to_owned(),
            qualified_name: match name {
                "" => self.parts[parent].qualified_name.clone(),
                _ => name.to_owned(),
            },
            whole,
            parent: Some(parent),
            is_required: false,
            module: self.parts[parent].module.clone(),
            is_test: false,
        });
        &mut self.parts[index]
    }
}

/// Returns the text that ends the macro `call` and starts another call with the same settings, such
/// as `} proptest! { #![config]`. `text` is the call's file.
fn write_divider(call: &Item, text: &str) -> Option<String> {
    let body = call.body.as_ref()?;
    let first_item = call.children.first()?.bytes.start;
    let flatten = |bytes: Range<usize>| text[bytes].parse().ok().map(one_line);

    let end = text[body.end - 1..call.bytes.end].replace('\n', " ");
    let name = flatten(call.bytes.start..body.start)?;
    let bracket = &text[body.start..=body.start];
    let settings = flatten(body.start + 1..first_item)?;
    Some(format!("{end} {name}{bracket}{settings}"))
}
