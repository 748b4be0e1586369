def test_home(page):
    page.goto("/search")
    assert page.inner_text("h1") == "Products"
