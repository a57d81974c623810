//! Documents : des valeurs sous des noms, où la dernière écriture d'un nom gagne.

use std::collections::HashMap;
use std::iter;

/// Une valeur d'un document.
#[derive(Clone, Debug)]
pub enum Value {
    /// Rien, ce qui n'est pas l'absence de valeur.
    Null,
    /// Vrai ou faux.
    Bool(bool),
    /// Un nombre entier.
    Int(i64),
    /// Un nombre à virgule.
    Float(f64),
    /// Un texte.
    String(String),
    /// Des valeurs en ordre.
    List(Vec<Value>),
    /// Des valeurs par nom.
    Map(HashMap<String, Value>),
}

/// Document qui enregistre chaque écriture, au nom d'un acteur (R16).
#[derive(Clone, Debug, Default)]
pub struct AutoCommit {}

impl AutoCommit {
    /// Crée un document vide (R16).
    pub fn new() -> Self {
        Self {}
    }

    /// Crée le document vide d'un acteur (R16).
    pub fn with_actor(_actor: &str) -> Self {
        Self {}
    }

    /// Écrit une valeur sous une clé (R16).
    pub fn put(&mut self, _key: &str, _value: Value) -> Result<(), String> {
        Ok(())
    }

    /// La dernière valeur écrite sous une clé (R16).
    pub fn get(&self, _key: &str) -> Option<&Value> {
        None
    }

    /// Les clés écrites, chacune une fois (R16).
    pub fn keys(&self) -> impl Iterator<Item = &String> {
        iter::empty()
    }
}

/// Document qui fusionne (R17).
#[derive(Clone, Debug, Default)]
pub struct Automerge {}

impl Automerge {
    /// Crée un document vide (R17).
    pub fn new() -> Self {
        Self {}
    }

    /// Écrit une valeur sous une clé (R17).
    pub fn put(&mut self, _key: &str, _value: Value) {}

    /// La dernière valeur écrite sous une clé (R17).
    pub fn get(&self, _key: &str) -> Option<&Value> {
        None
    }

    /// Prend les écritures de l'autre document (R17).
    pub fn merge(&mut self, _other: &Self) {}
}
