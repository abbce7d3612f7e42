"""The vocabulary file: the terms, synonyms and groups of what members make."""
