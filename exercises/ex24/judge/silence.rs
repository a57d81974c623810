//! Guards against vacuous passes by replicas that never reply, execute or change views.

use ex24_protocol::{Lie, Name, Response, Script, Step, Traitors, Usurpation, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::group::{ALL, change_view, change_view_with_a_traitor};
use crate::judge::votes::{after_pre_prepare, voice};

/// The kind of progress without which a property holds vacuously.
#[derive(Clone, Copy)]
pub enum About {
    /// A backup answers the primary.
    Answers,
    /// A backup sends a `Commit`.
    Commits,
    /// `on_commit` says that something is executed.
    Executions,
    /// The same, or it can be seen in `executed`.
    Logs,
    /// Somebody in a group executes something.
    Agreement,
    /// The primary of a new view begins it.
    NewViews,
    /// Anybody enters a new view.
    Followers,
}

impl About {
    /// The plainest script in which it happens, and what is to be said if it does not. Everybody
    /// speaks in it, traitors too, and says what is right: so it happens even where voices are
    /// counted wrongly. Only steps are used that all properties about it use.
    fn script(self) -> (Vec<Step>, &'static str) {
        let all = [0, 1, 2, 3];
        let prepared = || after_pre_prepare(1, &all, 1);
        let committed = || all.map(|from| commit(voice(0, 1, 1, from)));
        match self {
            Self::Answers => (
                vec![pre_prepare(0, 1, 1, 1)],
                "the first request of the primary gets no answer either: to be silent is not to refuse",
            ),
            Self::Commits => (
                prepared(),
                "all replicas have said the same, and no Commit comes: there is none yet that could be right or wrong",
            ),
            Self::Executions => (
                [prepared().as_slice(), &committed()].concat(),
                "all replicas have committed the request, and `on_commit` never says that it is executed",
            ),
            Self::Logs => (
                [prepared().as_slice(), &committed(), &[executed()]].concat(),
                "all replicas have committed the request, and it is not executed either",
            ),
            Self::Agreement => (
                agreement(),
                "all replicas say the same, and nobody executes anything: to do nothing is not to agree",
            ),
            Self::NewViews => {
                let forgets = Lie::ViewChange(Name::Own, 1, None);
                let asked = [suspect(0), suspect(1), suspect(2), lie(0, ALL, forgets)];
                let heard = [tell(0, 1), tell(1, 1), tell(2, 1), view(1)];
                (
                    [asked, heard].concat(),
                    "all replicas have asked for view 1, and its primary does not begin it either: no view ever changes",
                )
            }
            Self::Followers => (
                new_views(),
                "all replicas have asked for view 1, and nobody enters it, though its primary shows all that it must",
            ),
        }
    }

    fn happens(self, seen: &Response) -> bool {
        match (self, seen) {
            (Self::Answers, Response::pre_prepare(said)) | (Self::Commits, Response::prepare(said)) => said.is_some(),
            (Self::Executions | Self::Logs, Response::commit(executes)) => *executes,
            (Self::Logs, Response::executed(log)) => !log.is_empty(),
            (Self::Agreement, Response::lie(logs) | Response::settle(logs)) => !logs.is_empty(),
            (Self::NewViews | Self::Followers, Response::view(view)) => *view > 0,
            _ => false,
        }
    }
}

/// The primary is a traitor that behaves.
fn agreement() -> Vec<Step> {
    let proposal = Lie::PrePrepare {
        view: 0,
        seq: 1,
        word: 1,
        digest: 1,
    };
    let support = [Lie::Prepare(Name::Own, 0, 1, 1), Lie::Commit(Name::Own, 0, 1, 1)].map(|said| lie(0, ALL, said));
    let first = [group(1, Traitors::First), lie(0, ALL, proposal)];
    [first.as_slice(), &support, &[settle()], &support, &[settle()]].concat()
}

/// An honest primary begins view 1; in another group it is a traitor, with nothing to forget.
fn new_views() -> Vec<Step> {
    let honest = change_view_with_a_traitor(&[0, 1, 2], 1);
    let other = [vec![group(1, Traitors::Second)], change_view(&[0, 2, 3])].concat();
    let begun = [usurp(1, Usurpation::Forgets), view(0), view(2), view(3)];
    [honest.as_slice(), &[view(0), view(1), view(2)], &other, &begun].concat()
}

/// Returns `verdict`, or a failure if the property passed vacuously.
pub fn unless_silent(property: &mut PropertyRunner<Script>, about: About, verdict: Verdict) -> Verdict {
    let (script, text) = about.script();
    property.require_progress(verdict, &script, text, |seen| about.happens(seen))
}
