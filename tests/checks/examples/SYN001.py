from sightline_synthetics.journeys import journey


@journey("home", every="1s")
def home(page):
    page.goto("/")
