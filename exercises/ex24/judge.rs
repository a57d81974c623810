//! The hidden checks of EX24: the arithmetic of quorums, one backup of PBFT, groups with traitors, new views, and the voting rules of
//! HotStuff and Tendermint.
//!
//! What a backup may and must say is worked out here from the messages that it was given. Groups are judged by what honest replicas
//! execute: that they agree, and that an honest primary gets its requests through. `notes.md` says which other designs must pass,
//! and what is left open.

mod arithmetic;
mod backup;
mod commits;
mod group;
mod hotstuff;
mod progress;
mod reproposals;
mod silence;
mod tendermint;
mod traitors;
mod views;
mod votes;

use ex24_protocol::Script;

judge::checks! {
    crate::driver::Driver;
    arithmetic::a_third_may_be_faulty,
    arithmetic::quorums_share_an_honest_replica,
    arithmetic::one_replica_leads,
    arithmetic::any_group_has_its_cost,
    backup::a_pre_prepare_is_answered,
    backup::a_number_keeps_its_first_request,
    backup::a_digest_must_be_that_of_the_request,
    backup::other_views_do_not_count,
    backup::voices_are_counted_by_replica,
    backup::voices_are_counted_by_digest,
    backup::strangers_have_no_voice,
    backup::nothing_is_prepared_without_a_pre_prepare,
    backup::a_commit_is_sent_though_some_are_silent,
    backup::a_commit_is_sent_once,
    commits::a_quorum_of_commits_executes,
    commits::fewer_commits_do_not,
    commits::what_was_not_prepared_is_not_executed,
    commits::requests_are_executed_in_order,
    traitors::a_primary_cannot_say_two_things,
    traitors::a_digest_does_not_stand_for_two_requests,
    traitors::nobody_speaks_for_others,
    traitors::only_the_primary_gives_numbers,
    progress::an_honest_primary_is_followed,
    progress::messages_may_come_in_any_order,
    progress::messages_may_come_again,
    progress::liars_do_not_stop_the_others,
    views::votes_are_counted_by_replica,
    views::views_only_move_forward,
    views::a_new_primary_takes_over,
    views::what_was_executed_survives,
    reproposals::the_latest_view_decides,
    views::numbers_that_were_skipped_are_filled,
    views::a_claim_needs_its_proof,
    views::several_views_agree,
    views::a_few_do_not_change_the_view,
    views::a_false_new_view_is_ignored,
    views::a_late_new_view_is_ignored,
    views::who_asks_for_a_view_leaves_the_old_one,
    hotstuff::a_justified_message_gets_a_vote,
    hotstuff::a_phase_needs_its_certificate,
    hotstuff::a_view_has_one_proposal,
    hotstuff::a_lock_holds_until_a_later_certificate,
    hotstuff::a_lock_needs_a_true_certificate,
    hotstuff::certificates_are_kept_by_phase,
    hotstuff::old_views_are_over,
    tendermint::rounds_and_heights_are_counted,
    tendermint::a_round_goes_through_its_phases,
    tendermint::a_polka_locks,
    tendermint::a_lock_decides_the_vote,
    tendermint::a_new_height_is_free,
}
