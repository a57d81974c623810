//! Collections for drivers. A driver is compiled for each submission, without optimisation, and each further type in a `BTreeMap` is up to
//! ten thousand lines of intermediate code; here it is a quarter of that.

use std::ops::Deref;

pub use litemap::LiteMap;

/// A set in a sorted vector.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LiteSet<T>(Vec<T>);

impl<T: Ord> LiteSet<T> {
    /// Adds a value; whether it is new.
    pub fn insert(&mut self, value: T) -> bool {
        match self.0.binary_search(&value) {
            Ok(_) => false,
            Err(place) => {
                self.0.insert(place, value);
                true
            }
        }
    }

    /// Takes a value out; whether it was there.
    pub fn remove(&mut self, value: &T) -> bool {
        let place = self.0.binary_search(value);
        place.map(|place| self.0.remove(place)).is_ok()
    }

    /// Whether a value is there.
    pub fn contains(&self, value: &T) -> bool {
        self.0.binary_search(value).is_ok()
    }

    /// Takes all values out.
    pub fn clear(&mut self) {
        self.0.clear();
    }
}

impl<T> Default for LiteSet<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

/// The values, in their order.
impl<T> Deref for LiteSet<T> {
    type Target = [T];

    fn deref(&self) -> &[T] {
        &self.0
    }
}

impl<T: Ord> Extend<T> for LiteSet<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, values: I) {
        for value in values {
            self.insert(value);
        }
    }
}

impl<T: Ord> FromIterator<T> for LiteSet<T> {
    fn from_iter<I: IntoIterator<Item = T>>(values: I) -> Self {
        let mut set = Self::default();
        set.extend(values);
        set
    }
}

impl<T> IntoIterator for LiteSet<T> {
    type Item = T;
    type IntoIter = std::vec::IntoIter<T>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_set_does_what_a_tree_does() {
        let (mut set, mut tree) = (LiteSet::default(), BTreeSet::new());
        for number in (0..200_u32).map(|number| number * 37 % 64) {
            if number % 3 == 0 {
                assert_eq!(set.remove(&number), tree.remove(&number));
            } else {
                assert_eq!(set.insert(number), tree.insert(number));
            }
            assert_eq!(set.contains(&(number / 2)), tree.contains(&(number / 2)));
            assert!(set.iter().eq(tree.iter()));
        }
        assert!(set.into_iter().collect::<LiteSet<_>>().iter().eq(&tree));
    }
}
