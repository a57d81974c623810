//! Turns the `Debug` form of a value into an expression. The compiler drops a wrong result later.

use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};
use syn::{Fields, Item, Type};

use super::types::{self, Types};

/// Returns an expression for the value of the type `ty` whose `Debug` form is `text`.
pub(super) fn from_debug(text: &str, ty: Option<&Type>, types: &Types) -> Option<String> {
    let tokens = Vec::from_iter(text.parse::<TokenStream>().ok()?);
    let expression = write(&tokens, ty, types)?;

    // A syntax error would cost the other bodies too.
    syn::parse_str::<syn::Expr>(&expression).ok()?;
    Some(expression)
}

fn write(tokens: &[TokenTree], ty: Option<&Type>, types: &Types) -> Option<String> {
    let text = TokenStream::from_iter(tokens.iter().cloned()).to_string();
    let wraps_string = part(ty, 0).and_then(types::name_of).as_deref() == Some("String");
    if syn::parse_str::<syn::LitStr>(&text).is_ok() && !wraps_string {
        return Some(format!("{text}.into()"));
    }
    if text.replace("- ", "-").parse::<f64>().is_ok() {
        return wrap_pointer(tokens, ty, types).or(Some(text.replace(' ', "")));
    }

    wrap_pointer(tokens, ty, types).or_else(|| match tokens {
        [TokenTree::Group(group)] => write_collection(group, ty, types),
        [TokenTree::Ident(name)] => Some(find_constructor(&name.to_string(), ty, types).0),
        [TokenTree::Ident(name), TokenTree::Group(fields)] => {
            write_fields(&name.to_string(), fields, ty, types)
        }
        [TokenTree::Literal(_)] if text.starts_with('\'') => Some(text),
        _ => None,
    })
}

/// Writes the value if `ty` is a pointer, which `Debug` does not show.
fn wrap_pointer(tokens: &[TokenTree], ty: Option<&Type>, types: &Types) -> Option<String> {
    let pointer = match ty? {
        Type::Reference(reference) => {
            let value = write(tokens, Some(&reference.elem), types)?;
            return Some(format!("Box::leak(Box::new({value}))"));
        }
        Type::Path(named) if matches!(&*types::last_name(&named.path), "Box" | "Rc" | "Arc") => {
            types::without_arguments(&named.path)
        }
        _ => return None,
    };
    let value = write(tokens, part(ty, 0), types)?;
    Some(format!("{pointer}::new({value})"))
}

/// Writes a tuple, a list, a set or a map.
fn write_collection(group: &Group, ty: Option<&Type>, types: &Types) -> Option<String> {
    let is_tuple = group.delimiter() == Delimiter::Parenthesis;

    let mut elements = Vec::new();
    for (index, element) in split(group.stream(), ',').into_iter().enumerate() {
        elements.push(match split(element, ':').as_slice() {
            [value] if is_tuple => write(value, part(ty, index), types)?,
            [value] => write(value, part(ty, 0), types)?,
            [key, value] => {
                let key = write(key, part(ty, 0), types)?;
                format!("({key}, {})", write(value, part(ty, 1), types)?)
            }
            _ => return None,
        });
    }
    // The order of a hash table varies.
    if group.delimiter() == Delimiter::Brace {
        elements.sort();
    }

    let list = elements.join(", ");
    Some(match ty {
        _ if is_tuple => format!("({list})"),
        Some(Type::Array(_) | Type::Slice(_)) => format!("[{list}]"),
        _ => format!("[{list}].into()"),
    })
}

/// Writes the struct or the variant `name`, whose fields are in `group`.
fn write_fields(name: &str, group: &Group, ty: Option<&Type>, types: &Types) -> Option<String> {
    let (path, declared) = find_constructor(name, ty, types);

    let mut fields = Vec::new();
    for (index, field) in split(group.stream(), ',').into_iter().enumerate() {
        let field_type = match declared {
            Some(declared) => declared.iter().nth(index).map(|it| &it.ty),
            None => part(ty, usize::from(name == "Err")),
        };
        fields.push(match split(field, ':').as_slice() {
            [value] => write(value, field_type, types)?,
            [label, value] => format!("{}: {}", label[0], write(value, field_type, types)?),
            _ => return None,
        });
    }

    let list = fields.join(", ");
    Some(match group.delimiter() {
        Delimiter::Brace => format!("{path} {{ {list} }}"),
        _ => format!("{path}({list})"),
    })
}

/// Returns the path of the struct or the variant `name`, and its fields if the reference defines it.
fn find_constructor<'s>(
    name: &str,
    ty: Option<&Type>,
    types: &'s Types,
) -> (String, Option<&'s Fields>) {
    let type_name = ty.and_then(types::name_of).unwrap_or_default();
    if matches!(&*type_name, "Option" | "Result") {
        return (name.to_owned(), None);
    }

    // The type may be `Self` or an alias, so all other definitions are searched too.
    let named = types.definition(&type_name);
    for item in named.into_iter().chain(types.definitions()) {
        match item {
            Item::Struct(definition) if definition.ident == name => {
                return (name.to_owned(), Some(&definition.fields));
            }
            Item::Enum(definition) => {
                if let Some(variant) = definition.variants.iter().find(|it| it.ident == name) {
                    return (
                        format!("{}::{name}", definition.ident),
                        Some(&variant.fields),
                    );
                }
            }
            _ => {}
        }
    }
    (name.to_owned(), None)
}

/// Returns the type of an element of `ty`, or its type argument with this `index`.
fn part(ty: Option<&Type>, index: usize) -> Option<&Type> {
    match ty? {
        Type::Path(named) => types::type_arguments(&named.path).get(index).copied(),
        Type::Tuple(tuple) => tuple.elems.iter().nth(index),
        Type::Array(array) => Some(&array.elem),
        Type::Slice(slice) => Some(&slice.elem),
        _ => None,
    }
}

/// Splits `tokens` at each `separator`, and leaves out empty pieces.
fn split(tokens: impl IntoIterator<Item = TokenTree>, separator: char) -> Vec<Vec<TokenTree>> {
    let tokens = Vec::from_iter(tokens);
    let pieces =
        tokens.split(|it| matches!(it, TokenTree::Punct(sign) if sign.as_char() == separator));
    pieces.filter(|it| !it.is_empty()).map(Vec::from).collect()
}
