"""The program of `make screenshots`, which makes the pictures of the guide and of the README from a fresh demo."""
