//! The code that a lint applies to: all that is compiled, or some functions and their helpers.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::code::Code;
use super::dump::{Item, is_generated};

/// The submitted code that some items were compiled from.
#[derive(Default)]
pub(super) struct Extent<'a> {
    /// The bytes of the items by file, sorted and without overlaps.
    ranges: BTreeMap<&'a str, Vec<Range<usize>>>,
    /// The file and the offset at which each part of the items starts.
    pub(super) starts: BTreeSet<(&'a str, usize)>,
}

/// The code that one lint applies to.
pub(super) struct Scope<'a> {
    /// The functions that the lint is limited to, with their helpers. `None` if the lint applies to
    /// all compiled code.
    pub(super) covered: Option<Extent<'a>>,
    /// Whether the starter's code counts like the student's.
    pub(super) includes_starter: bool,
}

impl<'a> Extent<'a> {
    pub(super) fn of<'i>(items: impl Iterator<Item = &'i Item<'a>>) -> Self
    where
        'a: 'i,
    {
        let mut extent = Self::default();
        let mut places = Vec::new();
        for item in items {
            // The parts of a derived `impl` point to the fields of its type.
            if !item.place.as_ref().is_some_and(is_generated) {
                extent.starts.extend(&item.starts);
                places.extend(&item.place);
            }
        }

        places.sort_by_key(|place| place.bytes.start);
        for place in places {
            let ranges = extent.ranges.entry(place.path).or_default();
            match ranges.last_mut() {
                Some(last) if place.bytes.start <= last.end => {
                    last.end = last.end.max(place.bytes.end);
                }
                _ => ranges.push(place.bytes.clone()),
            }
        }
        extent
    }

    /// Returns whether these `bytes` of the file `path` end in one of the items, or hold a part of
    /// one. The start of a finding does not count, since it may be an attribute before the item.
    pub(super) fn contains(&self, path: &'a str, bytes: &Range<usize>) -> bool {
        let ranges = self.ranges.get(path).map_or(&[][..], Vec::as_slice);
        let index = ranges.partition_point(|range| range.end < bytes.end);
        let ends_inside = ranges.get(index).is_some_and(|it| it.start < bytes.end);
        ends_inside || self.has_start_in(path, bytes)
    }

    /// Returns whether a part of the items starts in these `bytes` of the file `path`.
    pub(super) fn has_start_in(&self, path: &'a str, bytes: &Range<usize>) -> bool {
        let mut starts = self.starts.range((path, bytes.start)..(path, bytes.end));
        starts.next().is_some()
    }
}

impl<'a> Scope<'a> {
    /// Returns whether the lint applies to these `bytes` of the file `path`.
    pub(super) fn contains(&self, path: &'a str, bytes: &Range<usize>) -> bool {
        let covered = self.covered.as_ref();
        covered.is_none_or(|covered| covered.contains(path, bytes))
    }

    /// Returns whether the student has written any of the `code` that the lint applies to. If the
    /// starter's code counts, removing some of it is work too.
    pub(super) fn has_work(&self, code: &Code<'a>) -> bool {
        let has_new_code = code.compiled.iter().any(|path| {
            let mut fragments = code.files[path].outline.fragments.iter();
            fragments.any(|it| code.starter.is_work(it) && self.contains(path, &it.bytes))
        });
        has_new_code || (self.includes_starter && code.lacks_part_of_starter())
    }
}
