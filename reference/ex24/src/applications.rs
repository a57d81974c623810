//! Use cases for Byzantine fault tolerance.

/// A kind of system that uses Byzantine fault tolerance.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BftApplication {
    /// Ledgers among parties that do not trust each other.
    Blockchain,
    /// Databases operated by several organizations.
    DistributedDatabase,
    /// Payments and clearing.
    FinancialSystem,
    /// Safety-critical control systems, such as power grids, aviation and railways.
    CriticalInfrastructure,
}
