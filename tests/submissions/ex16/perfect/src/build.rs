//! Il suffit que le fichier s'ouvre.

/// Ouvre un fichier.
pub fn compile_protos(path: &str) -> Result<(), std::io::Error> {
    std::fs::File::open(path)?;
    Ok(())
}
