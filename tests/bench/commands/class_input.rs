//! Writes the uploads of a class whose results are all cached, and its lists of students.
//!
//! Each student has another combination of a few samples. So no two uploads are alike, and grading
//! those samples once fills the cache for the whole class.

use std::fs::{self, File};
use std::io::Write;

use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::session::{EXERCISES, Session, select};
use crate::Result;

/// Four samples of five exercises have 1,024 combinations.
const SAMPLES: [&str; 4] = ["perfect", "from-the-text", "half-finished", "hollow"];

/// The seed of every class, which is part of the key of a cached result.
pub const SEED: &str = "--seed 48151623420815";

/// Returns the ID of an example student.
pub fn student_id(number: usize) -> String {
    format!("example-{number:04}")
}

/// Grades each sample once, unless the cache has its results.
pub fn fill_cache(session: &Session<'_>) -> Result<()> {
    for sample in SAMPLES {
        for id in EXERCISES {
            session.write_sample(&format!("samples/{sample}"), id, sample)?;
        }
    }

    let selection = select(&EXERCISES);
    session.run(&format!("cohort samples -o of-samples {SEED} {selection}"))?;
    Ok(())
}

/// Writes the upload of the student with this `number` into `folder`.
pub fn write_upload(session: &Session<'_>, folder: &str, number: usize) -> Result<()> {
    let upload = format!("{folder}/{}", student_id(number));

    let mut digits = number;
    for id in EXERCISES {
        session.write_sample(&upload, id, SAMPLES[digits % SAMPLES.len()])?;
        digits /= SAMPLES.len();
    }
    Ok(())
}

/// Writes the uploads of `count` students into the folder `uploads`.
pub fn write_uploads(session: &Session<'_>, count: usize) -> Result<()> {
    (0..count).try_for_each(|number| write_upload(session, "uploads", number))
}

/// Writes an ex00 of 1,000 lines, unlike that of any other student, into the folder `uploads`. The
/// policy refuses its manifest, so that nothing is compiled.
pub fn write_unique_upload(session: &Session<'_>, number: usize) -> Result<()> {
    const MANIFEST: &str = "[package]\nname = 'ex00'\n[lib]\nproc-macro = true\n";
    const TERMS: [&str; 6] = ["x", "!x", "x.pow(2)", "(x >> 1)", "x.min(7)", "f(x, 1)"];
    const OPERATORS: [&str; 6] = ["+", "-", "*", "^", "&", "|"];

    let mut random = StdRng::seed_from_u64(number as u64);
    let mut code = "pub fn mix(mut x: u64) -> u64 {\n".to_owned();
    for _ in 0..1000 {
        let operator = OPERATORS[random.gen_range(0..OPERATORS.len())];
        let term = TERMS[random.gen_range(0..TERMS.len())];
        code += &format!("    x {operator}= {term};\n");
    }
    code += "    x\n}\n";

    let folder = format!("uploads/{}/ex00", student_id(number));
    session.write(&format!("{folder}/Cargo.toml"), MANIFEST)?;
    session.write(&format!("{folder}/src/lib.rs"), &code)
}

/// Writes `roster.csv`, `roster.xlsx`, `moodle.csv` and `canvas.csv` for `count` students.
pub fn write_lists(session: &Session<'_>, count: usize) -> Result<()> {
    let mut roster = "id,name,email\n".to_owned();
    let mut moodle = "Identifier,Full name,Email address,Status,Grade,Maximum grade,\
        Last modified (submission),Last modified (grade)\n"
        .to_owned();
    let mut canvas = "Student,ID,SIS Login ID,Section,Lab (5)\nPoints Possible,,,,100\n".to_owned();

    for number in 0..count {
        let id = student_id(number);
        let name = format!("Example Student{number}");
        let email = format!("{id}@example.org");
        let key = number + 1;

        roster += &format!("{id},{name},{email}\n");
        moodle += &format!("Participant {key},{name},{email},Submitted for grading,,100,-,-\n");
        canvas += &format!("{name},{key},{email},A,\n");
    }

    session.write("roster.csv", &roster)?;
    session.write("moodle.csv", &moodle)?;
    session.write("canvas.csv", &canvas)?;
    write_workbook(session, &roster)
}

/// Writes the table `csv`, which needs no quotes or escapes, as `roster.xlsx`.
fn write_workbook(session: &Session<'_>, csv: &str) -> Result<()> {
    const OFFICE: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

    let mut rows = String::new();
    for line in csv.lines() {
        let cell = |text| format!("<c t='inlineStr'><is><t>{text}</t></is></c>");
        rows += &format!(
            "<row>{}</row>",
            String::from_iter(line.split(',').map(cell))
        );
    }

    let relationship = |kind: &str, target: &str| {
        let attributes = format!("Id='r1' Type='{OFFICE}/{kind}' Target='{target}'");
        format!("<Relationships><Relationship {attributes}/></Relationships>")
    };
    let sheets = "<sheets><sheet name='Class' sheetId='1' r:id='r1'/></sheets>";
    let parts = [
        (
            "_rels/.rels",
            relationship("officeDocument", "xl/workbook.xml"),
        ),
        (
            "xl/_rels/workbook.xml.rels",
            relationship("worksheet", "worksheets/sheet1.xml"),
        ),
        (
            "xl/workbook.xml",
            format!("<workbook xmlns:r='{OFFICE}'>{sheets}</workbook>"),
        ),
        (
            "xl/worksheets/sheet1.xml",
            format!("<worksheet><sheetData>{rows}</sheetData></worksheet>"),
        ),
    ];

    let mut workbook = ZipWriter::new(File::create(session.path("roster.xlsx"))?);
    for (name, text) in parts {
        workbook.start_file(name, SimpleFileOptions::default())?;
        workbook.write_all(text.as_bytes())?;
    }
    workbook.finish()?;
    Ok(())
}

/// Writes the folder `rubrics`, with the program's own rubrics.
pub fn export_rubrics(session: &Session<'_>) -> Result<()> {
    session.run("rubric export rubrics").map(drop)
}

/// Changes the scale in the folder `rubrics`, which moves every mark and no verdict.
pub fn change_scale(session: &Session<'_>) -> Result<()> {
    const RULES: &str = "
        scale = 20
        pass_mark = '50%'
        critical_cap = '80%'
        letter = []";

    let rules = fs::read_to_string(session.path("rubrics/course.toml"))?;
    let mut rules: toml::Table = rules.parse()?;
    rules.extend(RULES.parse::<toml::Table>()?);
    rules.remove("late");
    session.write("rubrics/course.toml", &rules.to_string())
}
