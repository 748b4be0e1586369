def test_home(page):
    page.goto("/late")
    assert page.inner_text("h1") == "Results"
