//! Proposes constants of the types that are written as a path, such as `u8` or `Vec<Token>`.

use syn::{Fields, ImplItem, Item, Path, Type};

use super::{DEFAULT, Proposer, SOME_TEXT, texts, wrap};
use crate::verify::lazy::types;

/// The most errors that are tried for a `Result`.
const MAX_ERRORS: usize = 6;

impl Proposer<'_> {
    /// Returns constants of a type that is written as a path.
    pub(super) fn of_path(&self, path: &Path, depth: usize) -> Vec<String> {
        let name = types::last_name(path);
        let written = types::without_arguments(path);
        let arguments = types::type_arguments(path);

        if let Some(ty) = self.resolve_self(&written) {
            return self.constants(ty, depth);
        }
        match self.types.definition(&name) {
            Some(Item::Type(alias)) if !written.contains("::") => {
                let is_result = types::name_of(&alias.ty).is_some_and(|it| it.ends_with("Result"));
                if is_result && !arguments.is_empty() {
                    self.of_result(path, depth)
                } else {
                    self.values(&alias.ty, depth)
                }
            }
            Some(Item::Struct(_) | Item::Enum(_)) => self.of_own_type(path, depth),
            _ if name.ends_with("Result") => self.of_result(path, depth),
            _ => self.of_library_type(path, depth),
        }
    }

    /// Returns the type that a path such as `Self` or `Self::Item` stands for.
    fn resolve_self(&self, written: &str) -> Option<&Type> {
        let block = self.block?;
        if written == "Self" {
            return Some(&block.self_ty);
        }

        let name = written.strip_prefix("Self::")?;
        block.items.iter().find_map(|item| match item {
            ImplItem::Type(associated) if associated.ident == name => Some(&associated.ty),
            _ => None,
        })
    }

    /// Returns constants of a struct or an enum of the reference.
    fn of_own_type(&self, path: &Path, depth: usize) -> Vec<String> {
        let name = types::last_name(path);
        let written = types::without_arguments(path);

        // A literal comes first, because `default` may itself be left to the student.
        let mut values = Vec::new();
        let mut further = Vec::new();
        match self.types.definition(&name) {
            Some(Item::Struct(definition)) => {
                values.push(self.literal(&written, &definition.fields, depth));
                further = self.constructor_calls(path, depth);
            }
            Some(Item::Enum(definition)) => {
                for variant in &definition.variants {
                    let variant_path = format!("{written}::{}", variant.ident);
                    further.push(self.literal(&variant_path, &variant.fields, depth));
                }
            }
            _ => {}
        }

        if self.types.has_default(&name) {
            values.push(DEFAULT.to_owned());
        }
        [values, further].concat()
    }

    /// Returns a literal of the struct or the variant `path`, with the emptiest value in each field.
    fn literal(&self, path: &str, fields: &Fields, depth: usize) -> String {
        let mut parts = Vec::new();
        for field in fields {
            // Only the first value is used, so do not spend time on deeply nested ones.
            let value = self.emptiest(&field.ty, depth + 1);
            parts.push(match &field.ident {
                Some(name) => format!("{name}: {value}"),
                None => value,
            });
        }

        match fields {
            Fields::Named(_) => format!("{path} {{ {} }}", parts.join(", ")),
            Fields::Unnamed(_) => format!("{path}({})", parts.join(", ")),
            Fields::Unit => path.to_owned(),
        }
    }

    /// Returns calls of the constructors that a container such as `List<T>` usually has.
    fn constructor_calls(&self, path: &Path, depth: usize) -> Vec<String> {
        let [element] = types::type_arguments(path)[..] else {
            return Vec::new();
        };
        let written = types::without_arguments(path);
        let value = self.emptiest(element, depth);
        vec![
            format!("{written}::new()"),
            format!("{written}::new({value})"),
            format!("{written}::from({value})"),
            format!("std::iter::once({value}).collect()"),
        ]
    }

    /// Returns constants of `Result`, or of an alias such as `io::Result<T>`.
    fn of_result(&self, path: &Path, depth: usize) -> Vec<String> {
        let arguments = types::type_arguments(path);
        let successes = match arguments.first() {
            Some(success) => self.values(success, depth),
            None => texts(&["()"]),
        };

        let mut errors = match arguments.get(1).copied().or(self.error_of_alias(path)) {
            Some(error) => self.values(error, depth),
            None if arguments.is_empty() => texts(&[DEFAULT]),
            None => texts(&["std::io::Error::other(\"\").into()"]),
        };
        errors.truncate(MAX_ERRORS);

        // An error comes second, so that no limit on the number of values removes all errors.
        let mut values = wrap("Ok(", successes, ")");
        let second = values.len().min(1);
        values.splice(second..second, wrap("Err(", errors, ")"));
        values
    }

    /// Returns `E` if `path` names an alias such as `type Result<T> = result::Result<T, E>`.
    fn error_of_alias(&self, path: &Path) -> Option<&Type> {
        let is_from_library = path.segments.iter().any(|segment| {
            let module = &segment.ident;
            module == "io" || module == "fmt"
        });
        if !is_from_library
            && let Item::Type(alias) = self.types.definition(&types::last_name(path))?
            && let Type::Path(aliased) = &*alias.ty
        {
            return types::type_arguments(&aliased.path).get(1).copied();
        }
        None
    }

    /// Returns constants of a type that the reference does not define.
    fn of_library_type(&self, path: &Path, depth: usize) -> Vec<String> {
        let name = types::last_name(path);
        let written = types::without_arguments(path);
        let arguments = types::type_arguments(path);
        let with_empty = |empty, values| [texts(&[empty]), values].concat();
        let collected = |elements| wrap("std::iter::once(", elements, ").collect()");

        match (name.as_str(), &arguments[..]) {
            ("Option", [inner]) => {
                with_empty("None", wrap("Some(", self.values(inner, depth), ")"))
            }
            ("Vec", [element]) => with_empty(
                "Vec::new()",
                wrap("vec![", self.values(element, depth), "]"),
            ),
            ("VecDeque" | "LinkedList" | "BinaryHeap" | "HashSet" | "BTreeSet", [element]) => {
                with_empty(DEFAULT, collected(self.values(element, depth)))
            }
            ("HashMap" | "BTreeMap", [key, value]) => {
                with_empty(DEFAULT, collected(self.of_tuple(vec![key, value], depth)))
            }
            ("Box" | "Rc" | "Arc" | "Cow", [inner]) if is_made_from_text(inner) => {
                wrap("", texts(&["\"\"", SOME_TEXT]), ".into()")
            }
            ("Box" | "Rc" | "Arc" | "Cow", [Type::Slice(slice)]) => {
                let elements = self.values(&slice.elem, depth);
                with_empty("Vec::new().into()", wrap("vec![", elements, "].into()"))
            }
            ("Cow", [inner]) => wrap(
                &format!("{written}::Owned("),
                self.values(inner, depth),
                ")",
            ),
            ("Box" | "Rc" | "Arc" | "Cell" | "RefCell" | "Mutex" | "RwLock", [inner]) => {
                wrap(&format!("{written}::new("), self.values(inner, depth), ")")
            }
            ("Pin", [Type::Path(pointer)]) => match types::type_arguments(&pointer.path)[..] {
                [inner] => wrap("Box::pin(", self.values(inner, depth), ")"),
                _ => Vec::new(),
            },
            (_, []) => of_simple_type(&name, &written),
            _ => with_empty(DEFAULT, self.constructor_calls(path, depth)),
        }
    }
}

/// Returns constants of a type without arguments. `written` is the path that ends with `name`.
fn of_simple_type(name: &str, written: &str) -> Vec<String> {
    let members = |names| wrap(&format!("{written}::"), texts(names), "");
    match name {
        "bool" => texts(&["false", "true"]),
        "u8" | "u16" | "u32" | "u64" | "u128" | "usize" => texts(&["0", "1"]),
        "i8" | "i16" | "i32" | "i64" | "i128" | "isize" => texts(&["0", "1", "-1"]),
        "f32" | "f64" => texts(&["0.0", "1.0", "-1.0"]),
        "char" => texts(&["'\\0'", "'a'"]),
        "String" => texts(&["String::new()", &format!("{SOME_TEXT}.to_string()")]),
        "Ordering" => members(&["Equal", "Less", "Greater"]),
        "ExitCode" => members(&["SUCCESS", "FAILURE"]),
        "ParseIntError" => texts(&["\"\".parse::<u8>().unwrap_err()"]),
        "Error" => texts(&["std::io::Error::other(\"\").into()", DEFAULT]),
        _ if name.starts_with("NonZero") => members(&["new(1).unwrap()"]),
        _ => texts(&[DEFAULT]),
    }
}

/// Returns whether `"text".into()` gives a smart pointer to `ty`.
fn is_made_from_text(ty: &Type) -> bool {
    match ty {
        Type::Path(named) => named.path.is_ident("str"),
        Type::TraitObject(object) => object.bounds.iter().any(|bound| {
            matches!(bound, syn::TypeParamBound::Trait(it) if types::last_name(&it.path) == "Error")
        }),
        _ => false,
    }
}
