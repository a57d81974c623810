//! The form of the built-in course's statements and starters.

use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{Attribute, Item, Visibility};

use crate::support::checkout;

/// The sections that each statement has, in order. The third section is the order of work.
const SECTIONS: [(&str, [&str; 7]); 2] = [
    (
        "statement.md",
        [
            "Objective",
            "Background",
            "Order of work",
            "API",
            "Requirements",
            "Invariants",
            "Grading",
        ],
    ),
    (
        "statement.fr.md",
        [
            "Objectif pédagogique",
            "Contexte",
            "Ordre de travail",
            "API",
            "Exigences",
            "Invariants",
            "Notation",
        ],
    ),
];

#[test]
fn every_statement_teaches_before_it_grades() {
    let catalog = crate::support::catalog();
    for (id, package) in catalog.packages {
        for (file, expected) in SECTIONS {
            let path = format!("exercises/{id}/{file}");
            let statement = checkout().text(&path).unwrap();
            let sections = statement.split("\n## ").skip(1);
            let (mut headings, bodies): (Vec<_>, Vec<_>) =
                sections.filter_map(|it| it.split_once('\n')).unzip();

            let has_extensions = package.exercise.requirements.iter().any(|it| it.extension);
            assert_eq!(headings.contains(&"Extensions"), has_extensions, "{path}");
            assert_eq!(headings[..3], expected[..3], "{path}");
            headings.retain(|heading| expected.contains(heading));
            assert_eq!(headings, expected, "{path}");

            assert!(bodies[2].contains("{{stages}}"), "{path}");
        }

        let stages = &package.exercise.stages;
        assert!((3..=6).contains(&stages.len()), "{id}: write 3 to 6 stages");
    }
}

#[test]
fn a_statement_says_that_its_checks_pause_the_clock() {
    let mut silent = Vec::new();
    for id in crate::support::catalog().packages.keys() {
        let files = checkout().texts(&format!("exercises/{id}"));
        let pauses_clock = files.iter().any(|(path, text)| {
            let is_check = path.starts_with("driver") || path == "spec.rs";
            is_check && (text.contains("Flavor::Paused") || text.contains("start_paused"))
        });

        let notices = [
            ("statement.md", "pause tokio's clock"),
            ("statement.fr.md", "en pause l'horloge de tokio"),
        ];
        for (file, notice) in notices {
            let words = Vec::from_iter(files[file].split_whitespace());
            if pauses_clock && !words.join(" ").contains(notice) {
                silent.push(format!("exercises/{id}/{file}: add \"{notice}\""));
            }
        }
    }
    assert!(silent.is_empty(), "{silent:#?}");
}

#[test]
fn every_public_item_of_a_starter_has_a_doc_comment() {
    let mut places = Vec::new();
    for (path, source) in checkout().texts("templates") {
        if path.contains("/src/") && path.ends_with(".rs") {
            let mut undocumented = Undocumented::default();
            undocumented.visit_file(&syn::parse_file(&source).unwrap());
            places.extend(
                undocumented
                    .lines
                    .iter()
                    .map(|line| format!("templates/{path}:{line}")),
            );
        }
    }
    assert!(places.is_empty(), "{}", places.join("\n"));
}

/// Finds the public items, methods, fields and variants without a doc comment.
#[derive(Default)]
struct Undocumented {
    lines: Vec<usize>,
}

impl Undocumented {
    fn check(&mut self, visibility: &Visibility, attributes: &[Attribute], item: &impl Spanned) {
        let is_documented = attributes.iter().any(|it| it.path().is_ident("doc"));
        if matches!(visibility, Visibility::Public(_)) && !is_documented {
            self.lines.push(item.span().start().line);
        }
    }
}

impl Visit<'_> for Undocumented {
    fn visit_item(&mut self, item: &Item) {
        match item {
            Item::Const(it) => self.check(&it.vis, &it.attrs, it),
            Item::Fn(it) => self.check(&it.vis, &it.attrs, it),
            Item::Mod(it) if it.content.is_some() => self.check(&it.vis, &it.attrs, it),
            Item::Static(it) => self.check(&it.vis, &it.attrs, it),
            Item::Type(it) => self.check(&it.vis, &it.attrs, it),
            Item::Struct(it) => {
                self.check(&it.vis, &it.attrs, it);
                for field in it.fields.iter().filter(|field| field.ident.is_some()) {
                    self.check(&field.vis, &field.attrs, field);
                }
            }
            Item::Enum(it) => {
                self.check(&it.vis, &it.attrs, it);
                for variant in &it.variants {
                    self.check(&it.vis, &variant.attrs, variant);
                }
            }
            Item::Trait(it) => {
                self.check(&it.vis, &it.attrs, it);
                for member in &it.items {
                    match member {
                        syn::TraitItem::Fn(method) => self.check(&it.vis, &method.attrs, method),
                        syn::TraitItem::Type(alias) => self.check(&it.vis, &alias.attrs, alias),
                        _ => {}
                    }
                }
            }
            _ => {}
        }
        visit::visit_item(self, item);
    }

    fn visit_impl_item(&mut self, item: &syn::ImplItem) {
        match item {
            syn::ImplItem::Const(it) => self.check(&it.vis, &it.attrs, it),
            syn::ImplItem::Fn(it) => self.check(&it.vis, &it.attrs, it),
            _ => {}
        }
    }
}
