//! Collects the methods of the `impl` blocks that have `#[operations]`.
//!
//! An *operation* is a method that a check may call in random sequences. A check that returns a
//! type with operations is the *constructor* of such a sequence, and the returned value is its
//! *object*.

use quote::ToTokens;
use syn::{Expr, ImplItem, ItemImpl, TraitItemFn, Type};

use super::Mistake;
use super::settings::{elements, name_of};
use super::syntax::{is_same_type, last_segment, type_arguments};

/// The methods of all blocks with `#[operations]` in one `checks.rs`.
#[derive(Default)]
pub(super) struct Operations {
    all: Vec<Operation>,
}

/// One method of a block with `#[operations]`.
struct Operation {
    /// The type that the method belongs to, which its `#[operations]` block names.
    owner: Type,
    method: TraitItemFn,
    /// Whether any check has selected the method.
    is_used: bool,
}

impl Operations {
    /// Adds the methods of an `impl` block that has `#[operations]` in `checks.rs`. Checks call
    /// these methods in random sequences. Fails if the block is generic, or has items other than
    /// methods.
    pub(super) fn add(&mut self, block: &ItemImpl) -> Result<(), Mistake> {
        if let Some(parameter) = block.generics.type_params().next() {
            let message = "operations cannot have type parameters";
            let remedy = "choose a type, as in `impl Stack<u32>`";
            return Err(Mistake::new(parameter, message, remedy));
        }

        for member in &block.items {
            // syn reads a method without a body as `Verbatim`.
            if !matches!(member, ImplItem::Fn(_) | ImplItem::Verbatim(_)) {
                let remedy = "move it out of the block";
                return Err(Mistake::new(member, "this is not a method", remedy));
            }

            // Parse the member as a method of a trait, whose body is optional. That syntax does not
            // allow `pub`.
            let tokens = member.to_token_stream().into_iter();
            let without_pub = tokens.filter(|token| token.to_string() != "pub");
            self.all.push(Operation {
                owner: (*block.self_ty).clone(),
                method: syn::parse2(without_pub.collect())?,
                is_used: false,
            });
        }
        Ok(())
    }

    /// Returns the type of the object that a check with the return type `output` constructs. The
    /// check then calls that type's operations: the methods declared for it under `#[operations]`.
    ///
    /// That is `output` itself, or the `T` of an `Option<T>` or a `Result<T, _>`. Returns `None` if
    /// neither type has operations.
    pub(super) fn constructed_by(&self, output: &Type) -> Option<Type> {
        if self.has_owner(output) {
            return Some(output.clone());
        }

        let wrapper = last_segment(output)?;
        if wrapper.ident != "Option" && wrapper.ident != "Result" {
            return None;
        }
        let inner = *type_arguments(wrapper).first()?;
        self.has_owner(inner).then(|| inner.clone())
    }

    /// Returns whether a block with `#[operations]` declares any method for `ty`.
    fn has_owner(&self, ty: &Type) -> bool {
        let mut operations = self.all.iter();
        operations.any(|operation| is_same_type(&operation.owner, ty))
    }

    /// Returns the operations of the type `object` that one check calls, and records them as used.
    /// An operation is a method that `checks.rs` declares under `#[operations]`, for checks to call
    /// in random sequences.
    ///
    /// `list` is the check's option `operations`, such as `[push, pop]`. Without that option, the
    /// check calls all operations of the type. Fails if `list` names an unknown operation.
    pub(super) fn select(
        &mut self,
        object: &Type,
        list: Option<&Expr>,
    ) -> Result<Vec<TraitItemFn>, Mistake> {
        let mut unmatched_names = Vec::new();
        if let Some(list) = list {
            for element in elements(list)? {
                unmatched_names.push(name_of(element)?);
            }
        }

        let mut selected = Vec::new();
        for operation in &mut self.all {
            let name = &operation.method.sig.ident;
            let is_wanted = list.is_none() || unmatched_names.contains(name);
            if is_wanted && is_same_type(&operation.owner, object) {
                unmatched_names.retain(|other| other != name);
                operation.is_used = true;
                selected.push(operation.method.clone());
            }
        }

        if let Some(name) = unmatched_names.first() {
            let message = format!("unknown operation `{name}`");
            let remedy = "declare it in the type's block with `#[operations]`";
            return Err(Mistake::new(name, message, remedy));
        }
        Ok(selected)
    }

    /// Fails if a method is declared under `#[operations]`, but no check calls it.
    pub(super) fn require_used(&self) -> Result<(), Mistake> {
        let Some(unused) = self.all.iter().find(|operation| !operation.is_used) else {
            return Ok(());
        };

        let name = &unused.method.sig.ident;
        let message = format!("no check calls `{name}`");
        let remedy = "write a check that returns the type of this block, or remove the operation";
        Err(Mistake::new(name, message, remedy))
    }
}
