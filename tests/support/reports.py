"""Reading the figures in a report's tables."""

from cluster_portal.reports.tables import compute_tables


def numbers(tables, year: int) -> dict[str, dict[str, list]]:
    """Return the values of each row, by table name and row label."""
    return {
        filled.table.name: {row.label: list(row.values) for row in filled.rows}
        for filled in compute_tables(tables, year)
    }
