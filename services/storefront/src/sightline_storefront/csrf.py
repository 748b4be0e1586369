"""CSRF protection: a random cookie, whose signature is a field of each form. Also the cookie with the cart's ID."""

import hmac
import secrets

from flask import Response, g, request

from sightline_service.body import is_id
from sightline_service.problems import Problem
from sightline_service.secret_key import sign

COOKIE = "shop_form"
CART_COOKIE = "shop_cart"
FIELD = "form_token"


class Forms:
    """Signs and checks form tokens with `secret`."""

    def __init__(self, secret: str) -> None:
        self._secret = secret

    def token(self) -> str:
        """Return the token for a form on the current page."""
        seed = request.cookies.get(COOKIE) or getattr(g, "form_seed", "") or secrets.token_urlsafe(16)
        g.form_seed = seed
        return self.sign(f"form:{seed}")

    def check(self) -> None:
        """Check the token of the submitted form.

        Raises:
            Problem: 403 if the token is missing or wrong.
        """
        seed = request.cookies.get(COOKIE, "")
        given = request.form.get(FIELD, "")
        if not seed or not hmac.compare_digest(self.sign(f"form:{seed}").encode(), given.encode()):
            raise Problem(403, "foreign-form", "This form has expired", "Go back, reload the page and try again.")

    def keep(self, response: Response) -> Response:
        """Set the CSRF cookie if the page has a form."""
        seed = getattr(g, "form_seed", "")
        if seed and request.cookies.get(COOKIE) != seed:
            response.set_cookie(COOKIE, seed, httponly=True, samesite="Lax", max_age=86400)
        return response

    def sign(self, text: str) -> str:
        """Return the HMAC-SHA-256 of a text in hexadecimal."""
        return sign(self._secret, text)


def read_cart_id() -> str:
    """Return the cart ID of the submitted form, or else of the cookie; empty if there is none or it is invalid."""
    cart_id = request.form.get("cart_id") or request.cookies.get(CART_COOKIE, "")
    return cart_id if is_id(cart_id) else ""


def remember_cart(response: Response, cart_id: str) -> Response:
    """Set the cart cookie."""
    response.set_cookie(CART_COOKIE, cart_id, httponly=True, samesite="Lax", max_age=7 * 86400)
    return response


def read_total() -> int | None:
    """Return the total that the submitted checkout form showed, in minor units; None if it has none."""
    return request.form.get("total", type=int)
