//! Tells an archive that may hide work from an attachment, if neither can be opened.

use moulinette_model::message::Message;

/// The beginnings of the names that students give to archives without code.
const ATTACHMENTS: &str = "annex asset backup capture data doc donnees extra figure image log misc \
    note old photo picture rapport report screenshot slide video";

/// Returns whether `note` is on an archive that cannot be opened, and whose name does not suggest
/// other contents than code.
pub fn is_about_closed_work(note: &Message) -> bool {
    let is_closed = note.id.as_deref() == Some("note-bad-archive");
    let archive = note.args.get("archive").filter(|_| is_closed);
    archive.is_some_and(|archive| {
        let name = archive.text.to_lowercase();
        !ATTACHMENTS.split(' ').any(|word| name.starts_with(word))
    })
}
