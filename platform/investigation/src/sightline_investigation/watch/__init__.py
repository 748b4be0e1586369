"""`sightline investigate --watch`: one message for each incident, with its cause."""
