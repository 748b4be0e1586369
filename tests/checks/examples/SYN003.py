def test_home(page):
    page.goto("/search")
    page.keyboard.press("Entr")
