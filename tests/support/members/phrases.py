"""Lithuanian phrases that are hard to store: lists of nouns with short stems."""

LISTS = ["Medinių langų ir durų gamyba", "Jūrinio vėjo parkų aptarnavimas", "Metalinių durų ir langų gamyba"]
SHORT_NOUNS = [
    "ratų",
    "durų",
    "lovų",
    "langų",
    "stalų",
    "kėdžių",
    "dėžių",
    "indų",
    "vartų",
    "tvorų",
    "laidų",
    "tiltų",
    "namų",
    "batų",
    "rėmų",
    "varpų",
]
