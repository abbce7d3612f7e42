"""Moves a trial's set-up and content to an empty portal, in one file.

What happened in the trial stays behind, because it rests on emails that nobody got.
"""
