//! The model of merged lists: the strong list specification (Attiya et al. 2016, "Specification and
//! Complexity of Collaborative Text Editing"). One order of all elements must explain every read.

use std::collections::{BTreeMap, BTreeSet};

use ex17_protocol::{Response, Script, Slot, Step};
use judge::replicas::Knowledge;
use judge::{Case, Violation};

use crate::judge::keeps_messages_apart;

/// An element of a list, identified by its unique value.
type Element = u32;

/// Checks the elements of each read, and that one order explains all insertions and reads.
pub fn has_the_right_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    Model::default().replay(case)
}

/// All lists of a script.
#[derive(Default)]
struct Model {
    /// The insertions and deletions that each list has observed, by the index of their step.
    knowledge: Knowledge,
    /// The element that each step has inserted, by the index of the step.
    inserted: BTreeMap<usize, Element>,
    /// The element that each step has deleted, by the index of the step.
    deleted: BTreeMap<usize, Element>,
    /// The contents of each list, or `None` while only the next read can tell their order.
    contents: BTreeMap<Slot, Option<Vec<Element>>>,
    /// For each element, the elements that some list has had right after that element.
    successors: BTreeMap<Element, BTreeSet<Element>>,
}

impl Model {
    /// Checks the steps of a script in turn. Stops without a violation where shrinking has made the
    /// script ambiguous: at a repeated value, or at a deletion from a list of unknown order.
    fn replay(&mut self, case: &Case<'_, Script>) -> Result<(), Violation> {
        if !keeps_messages_apart(case) {
            return Ok(());
        }

        for (at, step, response) in case.steps() {
            if self.is_ambiguous(step) {
                return Ok(());
            }

            match (step, response) {
                (Step::list_insert { slot, index, value, .. }, _) => self.insert(at, *slot, *index, *value)?,
                (Step::list_delete { slot, index }, _) => self.delete(at, *slot, *index),
                (Step::list_merge { slot, other }, _) => {
                    self.knowledge.merge(*slot, *other);
                    self.contents.insert(*slot, None);
                }
                (Step::list_copy { slot, copy }, _) => {
                    self.knowledge.copy(*slot, *copy);
                    let contents = self.contents(*slot).clone();
                    self.contents.insert(*copy, contents);
                }
                (Step::list_values { slot }, Response::list_values(shown)) => self.check_read(at, *slot, shown)?,
                _ => {}
            }
        }
        Ok(())
    }

    /// Returns whether the model cannot tell which element `step` inserts or deletes.
    fn is_ambiguous(&mut self, step: &Step) -> bool {
        match step {
            Step::list_insert { value, .. } => self.inserted.values().any(|earlier| earlier == value),
            Step::list_delete { slot, .. } => self.contents(*slot).is_none(),
            _ => false,
        }
    }

    /// Returns the contents of the list in `slot`, or `None` if their order is unknown. A list that
    /// no step has used is empty.
    fn contents(&mut self, slot: Slot) -> &mut Option<Vec<Element>> {
        self.contents.entry(slot).or_insert_with(|| Some(Vec::new()))
    }

    /// Records that the step `at` inserts `element` at `index` of the list in `slot`, or at its
    /// end. Fails if the resulting order contradicts an earlier order.
    fn insert(&mut self, at: usize, slot: Slot, index: usize, element: Element) -> Result<(), Violation> {
        self.knowledge.write(slot, at);
        self.inserted.insert(at, element);

        let Some(contents) = self.contents(slot) else {
            return Ok(());
        };

        contents.insert(index.min(contents.len()), element);
        let contents = contents.clone();
        self.record_order(at, &contents)
    }

    /// Records that the step `at` deletes the element at `index` of the list in `slot`, if the list
    /// has such an element.
    fn delete(&mut self, at: usize, slot: Slot, index: usize) {
        if let Some(contents) = self.contents(slot)
            && index < contents.len()
        {
            let element = contents.remove(index);
            self.knowledge.write(slot, at);
            self.deleted.insert(at, element);
        }
    }

    /// Checks the elements that the step `at` has read from the list in `slot`, and records them as
    /// the contents of that list.
    fn check_read(&mut self, at: usize, slot: Slot, shown: &[Element]) -> Result<(), Violation> {
        let expected = self.visible_elements(slot);
        let mut sorted = shown.to_vec();
        sorted.sort_unstable();
        if sorted != expected {
            return Err(Violation::new(
                at,
                format!("{expected:?} in any order"),
                format!("{shown:?}"),
            ));
        }

        if let Some(known) = self.contents(slot)
            && known != shown
        {
            return Err(Violation::new(at, format!("{known:?}"), format!("{shown:?}")));
        }
        self.record_order(at, shown)?;

        self.contents.insert(slot, Some(shown.to_vec()));
        Ok(())
    }

    /// Returns, sorted by value, the elements whose insertion the list in `slot` has observed and
    /// whose deletion the list has not observed.
    fn visible_elements(&self, slot: Slot) -> Vec<Element> {
        let mut inserted = BTreeSet::<Element>::new();
        let mut deleted = BTreeSet::<Element>::new();
        for step in self.knowledge.heard_by(slot) {
            inserted.extend(self.inserted.get(&step));
            deleted.extend(self.deleted.get(&step));
        }
        inserted.difference(&deleted).copied().collect()
    }

    /// Records the order of `list`. Fails at the step `at` if an earlier order contradicts `list`.
    fn record_order(&mut self, at: usize, list: &[Element]) -> Result<(), Violation> {
        for neighbours in list.windows(2) {
            let first = neighbours[0];
            let second = neighbours[1];

            let is_recorded = self.successors.entry(first).or_default().contains(&second);
            if is_recorded {
                continue;
            }
            if self.comes_after(first, second) {
                let expected = format!("{second} before {first}, as earlier insertions and reads imply");
                return Err(Violation::new(at, expected, format!("{list:?}")));
            }
            self.successors.entry(first).or_default().insert(second);
        }
        Ok(())
    }

    /// Returns whether a chain of recorded successors leads from `earlier` to `later`.
    fn comes_after(&self, later: Element, earlier: Element) -> bool {
        let mut to_visit = vec![earlier];
        let mut visited = BTreeSet::new();

        while let Some(element) = to_visit.pop() {
            if element == later {
                return true;
            }
            if visited.insert(element)
                && let Some(successors) = self.successors.get(&element)
            {
                to_visit.extend(successors);
            }
        }
        false
    }
}
