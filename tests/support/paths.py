"""The folders and files that tests read."""

from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
ROOT = TESTS.parent
CASES = TESTS / "cases"
SECOND_CLUSTER = TESTS / "support" / "identity" / "baltijos-mediena.toml"
TINY_VOCABULARY = TESTS / "support" / "tiny_vocabulary.toml"
# Public data that are not ours to distribute may lie beside the checkout.
REAL_PHRASES = ROOT.parent / "shared" / "phrases" / "activities.tsv"
REAL_NAMES = ROOT.parent / "shared" / "register" / "jar_rows.csv"
