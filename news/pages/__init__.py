"""The pages of the website that the coordinator writes, such as projects or contacts. They are a kind of post."""
