"""Keeps a customer's carts, and the orders of these carts, from everybody else."""

from typing import TYPE_CHECKING

from sightline_service.body import is_id
from sightline_service.problems import Problem

if TYPE_CHECKING:
    from sightline_storefront.service_client import Owners
    from sightline_storefront.sign_in import SignIn


class Access:
    """Decides for the current request. A guest's cart has no owner, and is open to whoever knows its ID."""

    def __init__(self, owners: Owners, sign_in: SignIn) -> None:
        self._owners = owners
        self._sign_in = sign_in

    def claim(self, cart_id: str) -> None:
        """Give a cart without an owner to the customer who is signed in, if there is one."""
        customer = self._sign_in.find_customer()
        if customer is not None:
            self._owners.claim(cart_id, customer)

    def require(self, cart_id: object) -> None:
        """Raise a problem (404) if the cart has an owner who is not signed in."""
        if not self._sign_in.is_offered or not isinstance(cart_id, str) or not is_id(cart_id):
            return
        owner = self._owners.find(cart_id)
        if owner is not None and owner != self._sign_in.find_customer():
            raise Problem(404, "not-found", "Not found", "If this is yours, sign in to your account.")
