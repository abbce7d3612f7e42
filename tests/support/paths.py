"""The folders and files that tests read."""

from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
ROOT = TESTS.parent
CASES = TESTS / "cases"
SECOND_CLUSTER = TESTS / "support" / "identity" / "baltijos-mediena.toml"
TINY_VOCABULARY = TESTS / "support" / "tiny_vocabulary.toml"
# Public data that are not ours to distribute may lie beside the checkout. Without them, their tests are skipped.
# These are titles of NACE Rev. 2 (© European Union, Eurostat), from github.com/OCA/community-data-files.
REAL_PHRASES = ROOT.parent / "shared" / "phrases" / "activities.tsv"
# These are rows of JAR_IREGISTRUOTI, the open data of the Register of Legal Entities (Registrų centras, CC BY 4.0).
REAL_NAMES = ROOT.parent / "shared" / "register" / "jar_rows.csv"
