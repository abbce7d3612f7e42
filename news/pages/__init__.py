"""The pages of the website that the coordinator writes, such as services or contacts. They are a kind of post."""
