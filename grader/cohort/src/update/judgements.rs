//! Records the work that the instructor's new decisions were made for.

use super::Update;
use crate::hand_marks::HandSheet;
use crate::judgement::{Recorder, View};
use crate::{ClassState, CohortError, adjustments, history};
use moulinette_course::catalog::Catalog;

impl Update {
    /// Gives each new adjustment, and each new cell of `sheet`, its judgement.
    pub(super) fn record_judgements(
        &mut self,
        sheet: &HandSheet,
        catalog: &Catalog,
    ) -> Result<(), CohortError> {
        let class = &self.class;
        let nothing = ClassState::default();
        let saved = match &self.saved {
            Some(_) if self.is_restoring() => &class.state,
            Some(saved) => saved,
            None => &nothing,
        };

        let mut earlier = class.state.judgements.clone();
        let decisions = adjustments::parse(class, catalog.rules.scale)?;
        adjustments::follow_conversions(class, saved, &decisions, &mut earlier);
        let mut recorder = Recorder::new(&earlier);

        // Nobody can have seen what this run brings.
        let view = View {
            seen: saved,
            saved,
            now: &class.state,
        };
        adjustments::record(&decisions, view, &mut recorder);

        // An old copy of the sheet was filled in for the work of its own time.
        let state_of_copy = sheet
            .state
            .filter(|&number| number != saved.same_work_since)
            .and_then(|number| history::read(&class.dir, number).ok());
        let view_of_sheet = View {
            seen: state_of_copy.as_ref().unwrap_or(saved),
            ..view
        };
        sheet.record(class, view_of_sheet, &saved.hand_marks, &mut recorder)?;

        self.class.state.judgements = recorder.finish();
        Ok(())
    }
}
