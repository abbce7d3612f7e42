"""Bank statements: reading them, matching their credits with fees, and saving the payments."""
