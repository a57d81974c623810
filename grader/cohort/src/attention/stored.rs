//! Reads the messages in a class's files. Earlier releases stored only the English text, which is
//! read as literal text.

use serde::{Deserialize, Deserializer};

use moulinette_model::message::Message;

#[derive(Deserialize)]
#[serde(untagged)]
enum Stored {
    Text(String),
    Message(Message),
}

impl Stored {
    fn into_message(self) -> Message {
        match self {
            Self::Text(text) => Message::from(text),
            Self::Message(message) => message,
        }
    }
}

pub(crate) fn one<'de, D: Deserializer<'de>>(input: D) -> Result<Message, D::Error> {
    Stored::deserialize(input).map(Stored::into_message)
}

pub(crate) fn optional<'de, D: Deserializer<'de>>(input: D) -> Result<Option<Message>, D::Error> {
    let stored = Option::<Stored>::deserialize(input)?;
    Ok(stored.map(Stored::into_message))
}

pub(crate) fn list<'de, D: Deserializer<'de>>(input: D) -> Result<Vec<Message>, D::Error> {
    let stored = Vec::<Stored>::deserialize(input)?;
    Ok(stored.into_iter().map(Stored::into_message).collect())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::{Attention, ClassState, Concern, Record, Roster, Student, Upload};
    use moulinette_model::locale::msg;

    #[test]
    fn a_remark_that_is_stored_as_text_is_no_change_and_is_listed_once() {
        let message = msg!("remark-absent");
        let remark = Attention::new(Concern::Conflict, message.clone());
        let state = ClassState {
            students: vec![Student {
                attention: vec![remark],
                ..Student::default()
            }],
            uploads: vec![Upload {
                error: Some(message.clone()),
                ..Upload::default()
            }],
            roster: Some(Roster {
                warnings: vec![message.clone()],
                ..Roster::default()
            }),
            ..ClassState::default()
        };
        let new = serde_json::to_string(&state).unwrap();
        let old = new.replace(&serde_json::to_string(&message).unwrap(), "\"no upload\"");
        assert_eq!(new.matches("remark-absent").count(), 3);
        assert!(!old.contains("remark-absent"));

        let from_new: ClassState = serde_json::from_str(&new).unwrap();
        assert_eq!(serde_json::to_string(&from_new).unwrap(), new);

        let mut from_old: ClassState = serde_json::from_str(&old).unwrap();
        assert_eq!(from_old, state);
        from_old.students[0].hold_back(message);
        assert_eq!(from_old.students[0].attention.len(), 1);
    }

    #[test]
    fn a_failure_that_is_stored_as_text_is_read() {
        let record: Record = serde_json::from_value(json!({ "failed": "disk full" })).unwrap();
        assert_eq!(record.failure(), Some("disk full".into()));
    }
}
