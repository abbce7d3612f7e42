"""The contacts of members' representatives, which only members see. Each person chooses whether to be listed."""
