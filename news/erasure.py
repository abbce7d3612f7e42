"""What the news keep of people, for the download of their data and its erasing."""

WHY = "Who is to email a post to the members is in no history, and forgotten once it is done: the email names them."
WITHOUT_PERSONAL_DATA = dict.fromkeys(["news.Post", "news.PostEvent"], WHY)
