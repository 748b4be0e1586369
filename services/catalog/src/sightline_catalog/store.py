"""The products of the shop, and their table."""

from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING

from sqlalchemy import BigInteger, Column, Connection, Integer, MetaData, String, Table, delete, insert, select, text

if TYPE_CHECKING:
    from sightline_service.database import Database

CURRENCY = "EUR"

METADATA = MetaData()
PRODUCT = Table(
    "product",
    METADATA,
    Column("id", String(64), primary_key=True),
    Column("name", String(200), nullable=False),
    Column("description", String(500), nullable=False),
    Column("price", BigInteger, nullable=False),
    Column("position", Integer, nullable=False, index=True),
)


@dataclass(frozen=True, slots=True)
class Product:
    """One product; `price` in minor units."""

    id: str
    name: str
    description: str
    price: int


_TEAS = (
    ("assam", "Assam tea", "Malty black tea from the Brahmaputra valley, 100 g", 690),
    ("darjeeling", "Darjeeling tea", "First flush, light and flowery, 100 g", 1290),
    ("earl-grey", "Earl Grey tea", "Black tea with bergamot, 100 g", 750),
    ("sencha", "Sencha tea", "Steamed green tea from Shizuoka, 100 g", 980),
    ("genmaicha", "Genmaicha tea", "Green tea with roasted rice, 100 g", 820),
    ("oolong", "Oolong tea", "Half fermented, from Anxi, 100 g", 1150),
    ("rooibos", "Rooibos tea", "Without caffeine, from the Cederberg, 100 g", 590),
    ("mint", "Mint tea", "Whole dried leaves, 50 g", 450),
    ("chai", "Chai tea", "Black tea with cardamom, ginger and clove, 100 g", 790),
    ("jasmine", "Jasmine tea", "Green tea scented with blossoms, 100 g", 1090),
)
_COFFEES = (
    ("espresso", "Espresso coffee", "Dark roast for the machine, 250 g", 890),
    ("filter", "Filter coffee", "Medium roast, chocolate and nut, 250 g", 850),
    ("ethiopia", "Ethiopia coffee", "Light roast, washed, lemon and jasmine, 250 g", 1190),
    ("colombia", "Colombia coffee", "Medium roast, caramel, 250 g", 1090),
    ("decaf", "Decaf coffee", "Swiss water process, 250 g", 1150),
    ("kenya", "Kenya coffee", "Light roast, blackcurrant, 250 g", 1290),
    ("sumatra", "Sumatra coffee", "Wet hulled, cedar and spice, 250 g", 1090),
    ("cold-brew", "Cold brew coffee", "Coarse ground in filter bags, 4 x 60 g", 1390),
)
_EQUIPMENT = (
    ("mug-white", "White mug", "Stoneware, 300 ml", 990),
    ("mug-blue", "Blue mug", "Stoneware, 300 ml", 990),
    ("mug-travel", "Travel mug", "Steel with a lid, 400 ml", 2490),
    ("cup-espresso", "Espresso cup", "Porcelain, 80 ml, with a saucer", 790),
    ("cup-tea", "Tea cup", "Porcelain, 200 ml", 890),
    ("pot-glass", "Glass tea pot", "With a strainer, 1 l", 3490),
    ("pot-iron", "Cast iron tea pot", "Enamelled, 0.8 l", 5990),
    ("pot-moka", "Moka pot", "For three cups", 2990),
    ("kettle", "Gooseneck kettle", "For pouring slowly, 1 l", 4490),
    ("scale", "Brewing scale", "Accurate to 0.1 g, with a timer", 3990),
    ("grinder", "Hand grinder", "Conical steel burrs", 6990),
    ("strainer", "Tea strainer", "Fine mesh", 650),
)

PRODUCTS = tuple(Product(*row) for row in (*_TEAS, *_COFFEES, *_EQUIPMENT))


class Store:
    """Reads products; the table is filled when the service starts."""

    def __init__(self, database: Database) -> None:
        self.database = database
        database.prepare(METADATA, self._replace_products)

    def _replace_products(self, connection: Connection) -> None:
        rows = [{**asdict(product), "position": position} for position, product in enumerate(PRODUCTS)]
        # Replicas may start at the same time.
        self.database.serialise(connection, "products")
        connection.execute(delete(PRODUCT))
        connection.execute(insert(PRODUCT), rows)

    def search(self, words: str, limit: int) -> list[dict[str, object]]:
        """Return the products whose name or description contains every word."""
        query = select(PRODUCT).order_by(PRODUCT.c.position).limit(limit)
        for word in words.split():
            query = query.where(
                PRODUCT.c.name.icontains(word, autoescape=True) | PRODUCT.c.description.icontains(word, autoescape=True)
            )
        with self.database.read() as connection:
            return [_to_json(row) for row in connection.execute(query).mappings()]

    def find(self, product_id: str, *, delay_s: float = 0.0) -> dict[str, object] | None:
        """Return a product; None if there is none. The query takes `delay_s` longer."""
        query = select(PRODUCT).where(PRODUCT.c.id == product_id)
        if delay_s:
            query = query.add_columns(text(f"({self.database.sleep_statement(delay_s)})"))
        with self.database.read() as connection:
            row = connection.execute(query).mappings().first()
        return _to_json(row) if row is not None else None

    def delay_query(self, seconds: float) -> None:
        """Run a query that takes this long."""
        with self.database.read() as connection:
            connection.execute(text(self.database.sleep_statement(seconds)))


def _to_json(row: object) -> dict[str, object]:
    fields = dict(row)  # type: ignore[call-overload]  # a row mapping
    return {key: fields[key] for key in ("id", "name", "description", "price")} | {"currency": CURRENCY}
