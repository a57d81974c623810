//! Writes hand marks as a script would, in the format of `docs/class-reference.md`.

use std::fs;
use std::path::Path;

use moulinette_cohort::Class;
use serde_json::{Value, json};

/// A marker of the criterion `design`, in a class that has one exercise.
pub struct Marker {
    class: Class,
}

impl Marker {
    /// Reads the class in `dir`. All marks are for the uploads that count at this moment.
    pub fn open(dir: &Path) -> Self {
        let class = Class::open(dir).expect("the class is readable");
        Self { class }
    }

    /// Gives `points` out of `maximum` to the student `id`, or to their team.
    pub fn give(&self, id: &str, points: f64, maximum: u32) {
        let entry = json!({ "kind": "points", "start": points, "maximum": maximum });
        self.append(id, entry);
    }

    /// Writes a comment for the student `id`, or for their team.
    pub fn comment(&self, id: &str, text: &str) {
        let entry = json!({ "kind": "comment", "comment": "1", "text": text });
        self.append(id, entry);
    }

    fn append(&self, id: &str, mut entry: Value) {
        let mut students = self.class.state.students.iter();
        let student = students.find(|student| student.id.as_str() == id);
        let student = student.expect("the class has the student");

        let stored = json!(student);
        let (folder, name) = match stored["team"].as_str().unwrap_or_default() {
            "" => ("marks/kim/students", id),
            team => ("marks/kim/teams", team),
        };
        let folder = self.class.dir.join(folder);
        let path = folder.join(format!("{name}.jsonl"));
        let text = fs::read_to_string(&path).unwrap_or_default();

        let outcome = &self.class.state.marks[&student.id];
        let upload = match (outcome.upload.as_str(), outcome.other_files.as_str()) {
            ("", _) => "none".to_owned(),
            (sources, "") => sources.to_owned(),
            (sources, other_files) => format!("{sources}+{other_files}"),
        };

        entry["format"] = json!("moulinette.class/2");
        entry["id"] = json!(format!("{name}-{}", text.lines().count()));
        entry["marker"] = json!("kim");
        entry["time"] = json!("2027-02-01T19:30:00Z");
        entry["upload"] = json!(upload);
        entry["exercise"] = json!(self.class.exercises()[0]);
        entry["criterion"] = json!("design");

        fs::create_dir_all(folder).expect("the class is writable");
        fs::write(path, format!("{text}{entry}\n")).expect("the class is writable");
    }
}
