"""The page on which the coordinator gives the members' texts their English, with a translator of her own."""
