//! Picks the edge values of a generator out of its [samples](super::samples), and adds the simplest
//! values by letting proptest simplify.
//!
//! Values are compared by their *features*: each number, character, string, length and variant
//! inside a value, together with its path.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use super::generator::{Draw, Generator};
use super::samples::Samples;
use super::value::Value;

/// The most steps towards the simplest value. One float takes about 1,100 steps to reach 0.
const STEPS_TO_SIMPLEST: usize = 8192;
/// The most steps towards a shorter collection that still has an end.
const STEPS_TO_SHORTEST: usize = 128;
/// The most inner ends at one path, such as `9` and `a` in `[0-9a-f]`.
const MAX_INNER_ENDS: usize = 16;
/// The number of samples from which a value counts as recurring.
const RECURRING: usize = 2;
/// Correct solutions may disagree on whether a float below this magnitude is 0.
const TINY: f64 = 1e-9;

/// The edge values of one generator, without duplicates.
#[derive(Default)]
pub(super) struct Edges {
    /// The simplest value, and then values with the ends of each range and each length. Values with
    /// the outermost ends come first.
    pub(super) ends: Vec<Draw>,
    /// Values with inner ends, with each variant, or with several ends at once.
    pub(super) others: Vec<Draw>,
    seen: HashSet<Value>,
    /// Whether the generator's ordinary values have tiny floats.
    allows_tiny_floats: bool,
}

/// Identifies a place inside values, such as the first field of any element.
type Path = u64;

/// The features that the samples have at one path.
struct Observed<'a> {
    path: Path,
    /// Each feature, with the number of its occurrences and the first sample that has it.
    features: BTreeMap<Value, (usize, &'a Draw)>,
}

impl Edges {
    pub(super) fn find(generator: &Generator, samples: &Samples) -> Self {
        let has_tiny = |draw: &Draw| draw.value().has_float(&is_tiny);
        let mut edges = Self {
            allows_tiny_floats: samples.plain.iter().any(has_tiny),
            ..Self::default()
        };

        let first_sample = &samples.plain[0];
        let simplest = generator.simplify_while(first_sample, STEPS_TO_SIMPLEST, &mut |_| true);
        edges.add_end(&simplest);

        let usable = samples.all().filter(|draw| edges.allows(draw));
        let paths = observe(usable);
        for observed in &paths {
            edges.add_ends_at(observed, generator, &simplest);
        }

        for observed in &paths {
            for draw in observed.list_inner_ends() {
                edges.add_other(draw);
            }
        }
        for corner in &samples.corners {
            edges.add_other(corner);
        }
        edges
    }

    /// Adds the values with the smallest, the largest and the simplest feature at one path.
    /// `simplest` is the simplest of all values.
    fn add_ends_at(&mut self, observed: &Observed<'_>, generator: &Generator, simplest: &Draw) {
        let path = observed.path;
        let smallest = observed.features.first_key_value();
        let largest = observed.features.last_key_value();

        // A path that the simplest value lacks lies inside a collection or another variant.
        // Simplifying a value that has such a path leads to `[0]` or `Some(0)`, for example.
        let is_optional = !has_feature(simplest.value(), path, None);
        if is_optional && let Some((_, (_, draw))) = largest {
            let mut has_path = |draw: &Draw| has_feature(draw.value(), path, None);
            self.add_end(&generator.simplify_while(draw, STEPS_TO_SIMPLEST, &mut has_path));
        }

        for (feature, (_, draw)) in smallest.into_iter().chain(largest) {
            self.add_end(draw);
            if is_optional {
                let mut has_end = |draw: &Draw| has_feature(draw.value(), path, Some(feature));
                self.add_end(&generator.simplify_while(draw, STEPS_TO_SHORTEST, &mut has_end));
            }
        }
    }

    fn add_end(&mut self, draw: &Draw) {
        if self.allows(draw) && self.seen.insert(draw.value().clone()) {
            self.ends.push(draw.clone());
        }
    }

    pub(super) fn add_other(&mut self, draw: &Draw) {
        if self.allows(draw) && self.seen.insert(draw.value().clone()) {
            self.others.push(draw.clone());
        }
    }

    fn allows(&self, draw: &Draw) -> bool {
        self.allows_tiny_floats || !draw.value().has_float(&is_tiny)
    }
}

impl<'a> Observed<'a> {
    /// Returns the samples at the ends of inner ranges, such as `9` and `a` in `[0-9a-f]`. Such a
    /// feature occurs repeatedly, while a neighbour never does. A variant, a string and a float
    /// have no neighbours. The most frequent features come first.
    fn list_inner_ends(&self) -> Vec<&'a Draw> {
        let mut ends = Vec::new();
        for (feature, (count, draw)) in &self.features {
            if *count >= RECURRING && !self.is_surrounded(feature) {
                ends.push((*count, *draw));
            }
        }

        ends.sort_by_key(|(count, _)| std::cmp::Reverse(*count));
        ends.truncate(MAX_INNER_ENDS);
        ends.into_iter().map(|(_, draw)| draw).collect()
    }

    fn is_surrounded(&self, feature: &Value) -> bool {
        [-1, 1].into_iter().all(|distance| {
            let neighbour = feature.moved_by(distance);
            neighbour.is_some_and(|neighbour| self.features.contains_key(&neighbour))
        })
    }
}

fn is_tiny(number: f64) -> bool {
    number != 0.0 && number.abs() < TINY
}

/// Returns the features of `samples` by path, in the order in which the paths first occur.
fn observe<'a>(samples: impl Iterator<Item = &'a Draw>) -> Vec<Observed<'a>> {
    let mut all = Vec::new();
    let mut indices = HashMap::new();
    for sample in samples {
        visit_features(sample.value(), 0, &mut |path, feature| {
            let index = *indices.entry(path).or_insert_with(|| {
                let features = BTreeMap::new();
                all.push(Observed { path, features });
                all.len() - 1
            });
            let features = &mut all[index].features;
            features.entry(feature.clone()).or_insert((0, sample)).0 += 1;
        });
    }
    all
}

/// Returns whether `value` has the feature `wanted` at `path`, or with `None` any feature there.
fn has_feature(value: &Value, path: Path, wanted: Option<&Value>) -> bool {
    let mut is_found = false;
    visit_features(value, 0, &mut |own_path, feature| {
        is_found |= own_path == path && wanted.is_none_or(|wanted| wanted == feature);
    });
    is_found
}

/// Calls `visit` with each feature of `value`, which lies at `path`.
fn visit_features(value: &Value, path: Path, visit: &mut dyn FnMut(Path, &Value)) {
    match value {
        Value::Integer(_) | Value::Float(_) | Value::Char(_) => visit(path, value),
        Value::Text(items) | Value::List(items) => {
            visit(extend(path, "length"), &Value::Integer(items.len() as i128));

            let item_path = extend(path, "item");
            for item in items {
                visit_features(item, item_path, visit);
            }

            // A string may have been made from a number, or selected from a list.
            if matches!(value, Value::Text(_)) {
                visit(path, value);
            }
        }
        Value::Record(name, fields) => {
            visit(path, &Value::Record(name, Vec::new()));
            for (index, field) in fields.iter().enumerate() {
                visit_features(field, extend(path, (name, index)), visit);
            }
        }
    }
}

fn extend(path: Path, step: impl Hash) -> Path {
    let mut hasher = DefaultHasher::new();
    (path, step).hash(&mut hasher);
    hasher.finish()
}
