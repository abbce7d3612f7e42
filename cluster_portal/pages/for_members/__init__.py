"""The start page for members: what waits for a member's person, and what is on in the cluster."""
