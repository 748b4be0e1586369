class TestShop:
    def test_home(self, page):
        page.goto("/")
