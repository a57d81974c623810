//! Asks with one request whether any of several assignments has news.

use std::collections::BTreeSet;
use std::path::PathBuf;

use super::Exchange;

impl Exchange<'_> {
    /// Returns the classes of the `exchanges` that certainly have no news. All must be on one site.
    ///
    /// The other exchanges then poll for themselves. So a failure needs no report here, and holds
    /// back only the assignment that causes it.
    pub(crate) fn find_quiet(mut exchanges: Vec<&mut Self>) -> BTreeSet<PathBuf> {
        let mut quiet = BTreeSet::new();
        exchanges.retain(|exchange| exchange.state.is_some());
        if exchanges.len() < 2 {
            return quiet;
        }

        let ids = Vec::from_iter(exchanges.iter().map(|it| it.moodle.settings.id));
        let since = exchanges.iter().map(|it| it.snapshot.since).min();
        let client = &exchanges[0].moodle.client;
        let asked_at = client.time();
        let Ok(lists) = client.list_submissions_of_all(&ids, since.unwrap_or(0)) else {
            return quiet;
        };

        for exchange in exchanges {
            if let Some(listed) = lists.get(&exchange.moodle.settings.id)
                && !listed.iter().any(|it| exchange.snapshot.is_news(it))
            {
                exchange.snapshot.finish_poll(asked_at);
                quiet.insert(exchange.dir.clone());
            }
        }
        quiet
    }
}
