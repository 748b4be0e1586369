"""Records a journey with Playwright's recorder, and converts what that wrote."""
