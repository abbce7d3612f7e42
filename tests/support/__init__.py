"""The factories, data, stand-in servers and page actions that test files share."""
