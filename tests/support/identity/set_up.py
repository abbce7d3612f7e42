"""The page that sets up a cluster, and valid input for it."""

ADDRESS = "/admin/identity/identity/set-up/"
TYPED = {
    "name_lt": "Baltijos medienos klasteris",
    "name_genitive_lt": "Baltijos medienos klasterio",
    "name_en": "Baltic Wood cluster",
    "founders": "Ąžuolo namai\n\n  Beržo   baldai \nUAB „Klevas & Ko“",
    "coordinator": "Beržo baldai",
    "areas": "Pjovimas | Sawing\nĄžuolo džiovinimas|Oak drying",
    "primary_colour": "#7a1f5c",
}
SUBMITTED = TYPED | {"admitting_body": "founders"}
