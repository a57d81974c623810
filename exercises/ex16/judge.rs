//! The hidden checks of EX16: envelopes, codes, a service that is asked directly, clients that reach it, and definitions of services.
//!
//! The contract determines nearly every answer, so most checks compare with the reference (`matches_reference`). Where two creations compete for one
//! e-mail, either may win. What else was thought of is in notes.md.

mod definitions;
mod envelopes;
mod people;
mod wires;

use ex16_protocol::Script;

judge::checks! {
    crate::driver::Driver;
    envelopes::messages_stay_as_they_are,
    envelopes::requests_carry_metadata,
    envelopes::responses_carry_metadata,
    envelopes::a_key_has_its_last_value,
    envelopes::keys_ignore_case,
    envelopes::keys_have_several_values,
    envelopes::codes_have_their_numbers,
    envelopes::all_seventeen_codes_are_there,
    envelopes::numbers_have_their_codes,
    envelopes::statuses_keep_what_they_say,
    envelopes::a_status_is_an_error,
    people::created_users_are_found,
    people::unknown_ids_are_not_found,
    people::services_share_nothing,
    people::incomplete_users_are_refused,
    people::an_email_is_taken_once,
    people::one_of_two_creations_wins,
    people::ids_never_repeat,
    people::threads_share_a_service,
    people::interrupted_creations_have_their_own_ids,
    people::answers_name_their_request,
    wires::clients_reach_the_service,
    wires::clients_create_users,
    wires::clients_see_why_a_call_is_refused,
    wires::metadata_travel_both_ways,
    wires::clients_of_an_address_see_the_same,
    wires::a_service_is_found_among_others,
    wires::hosts_have_names,
    wires::an_address_is_taken_once,
    wires::malformed_addresses_are_refused,
    wires::malformed_endpoints_are_refused,
    wires::a_client_may_come_first,
    wires::nobody_is_unavailable,
    wires::another_service_is_unimplemented,
    wires::a_client_serves_many_tasks,
    definitions::methods_are_read,
    definitions::blanks_and_comments_say_nothing,
    definitions::undefined_messages_are_refused,
    definitions::incomplete_texts_are_refused,
    definitions::files_are_read,
    definitions::a_missing_file_is_an_error,
}
