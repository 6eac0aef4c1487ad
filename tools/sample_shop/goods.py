"""What is said of the sample products (actors/shop/commerce/rules/sample_data.cpp), and the new ones.

The new ones have categories of their own, so that lists of the others stay as the manual shows them.
"""
from dataclasses import dataclass, field

from .node import Json, usd


@dataclass(frozen=True)
class Product:
    sku: str
    picture: str
    details: Json
    basics: Json = field(default_factory=dict)  # what a new one is made with

    @property
    def entity(self) -> str:
        return f"product/product-{self.sku.lower()}"


def pairs(**values: str) -> list[Json]:
    return [{"name": name, "value": value} for name, value in values.items() if value]


def described(german: tuple[str, str], grams: int, **attributes: str) -> Json:
    name, description = german
    return {"translations": [{"language": "de", "name": name, "description": description}], "weight": {"grams": grams}} | (
        {"attributes": pairs(**attributes)} if pairs(**attributes) else {})


def sample(sku: str, grams: int, material: str, colour: str, name: str, description: str) -> Product:
    return Product(sku, sku.lower(), described((name, description), grams, material=material, colour=colour))


def book(sku: str, grams: int, subject: str, name: str, description: str) -> Product:
    return Product(sku, sku.lower(), described((name, description), grams, subject=subject) | {"taxClass": "reduced"})


def new(sku: str, picture: str, category: str, english: tuple[str, str], cents: int, stock: int, details: Json) -> Product:
    name, description = english
    return Product(sku, picture, details, {"sku": sku, "name": name, "description": description, "category": category, "price": usd(cents), "initialStock": stock})


def family(name: str, category: str, material: str, colours: list[str], sizes: dict[str, tuple[int, int]], english: tuple[str, str],
           german: tuple[str, str]) -> list[Product]:
    """A variant for each colour and size; a size has its price in cents and its weight in grams."""
    return [new(sku := f"{name}-{colour.upper()}-{size}", f"{name.lower()}-{colour}", category, english, cents, 0 if sku == SOLD_OUT else 60,
                described(german, grams, material=material) | {"family": name, "options": pairs(colour=colour, size=size)})
            for colour in colours for size, (cents, grams) in sizes.items()]


SAMPLES = [
    sample("MUG-1", 160, "steel", "white", "Emaillebecher", "Fasst 350 ml und verzeiht einen Sturz."),
    sample("MUG-2", 380, "ceramic", "green", "Steinzeugbecher", "Von Hand glasiert, keiner wie der andere."),
    sample("KETTLE-1", 750, "steel", "black", "Schwanenhalskessel", "Gießt fein und gleichmäßig; ein Liter."),
    sample("PAN-24", 1900, "iron", "black", "Gusseisenpfanne 24 cm", "Eingebrannt; hält Generationen."),
    sample("KNIFE-20", 210, "steel", "brown", "Kochmesser 20 cm", "Kohlenstoffstahl, Griff aus Birnenholz."),
    sample("BOARD-1", 2800, "wood", "brown", "Schneidebrett", "Eichen-Stirnholz, 40 mal 30 cm."),
    sample("GRINDER-1", 620, "wood", "brown", "Handkaffeemühle", "Kegelmahlwerk aus Stahl, 30 g."),
    book("BOOK-DDD", 1200, "computing", "Domain-Driven Design", "Wie man die Komplexität im Kern von Software bewältigt."),
    book("BOOK-DDIA", 1000, "computing", "Datenintensive Anwendungen entwerfen", "Die großen Ideen hinter zuverlässigen Systemen."),
    book("BOOK-TAOCP1", 1250, "computing", "Die Kunst des Programmierens 1", "Grundlegende Algorithmen."),
    book("BOOK-SICP", 950, "computing", "Struktur und Interpretation von Computerprogrammen", "Das Buch mit dem Zauberer."),
    book("BOOK-MOON", 420, "literature", "Von der Erde zum Mond", "Jules Verne, illustriert."),
    book("BOOK-WALDEN", 300, "literature", "Walden", "Leben in den Wäldern."),
    book("BOOK-COOK", 1300, "cooking", "Salz, Fett, Säure, Hitze", "Die Elemente guten Kochens meistern."),
    sample("LAMP-1", 1400, "steel", "green", "Schreibtischlampe", "Dimmbar von Kerzenschein bis Tageslicht."),
    sample("CHAIR-1", 14000, "wool", "red", "Bürostuhl", "In jede Richtung verstellbar; zehn Jahre Garantie."),
    sample("DESK-160", 29000, "wood", "brown", "Stehschreibtisch 160 cm", "Zwei Motoren, vier gespeicherte Höhen."),
    sample("PEN-1", 25, "plastic", "green", "Füllfederhalter", "Stahlfeder, fein; für Patronen und Konverter."),
    sample("INK-1", 170, "glass", "blue", "Blauschwarze Tinte", "50 ml, verblasst nicht."),
    sample("NOTE-A5", 340, "paper", "yellow", "Notizbuch A5", "192 nummerierte Seiten, gepunktet."),
    sample("NOTE-A4", 560, "paper", "blue", "Notizbuch A4", "160 Seiten, kariert."),
    sample("TRAY-1", 900, "steel", "red", "Briefablage", "Pulverbeschichteter Stahl, stapelbar."),
    sample("KEYS-75", 950, "aluminium", "white", "Mechanische Tastatur", "75 Prozent, leise Schalter, ohne Löten zu tauschen."),
    sample("MOUSE-1", 130, "plastic", "black", "Vertikale Maus", "Schont das Handgelenk."),
    sample("PHONES-1", 290, "aluminium", "black", "Kopfhörer mit Kabel", "Offene Bauweise, jedes Teil ist austauschbar."),
    sample("CABLE-C1", 45, "plastic", "red", "USB-C-Kabel 1 m", "100 W, 10 Gbit/s, umflochten."),
    sample("HUB-7", 240, "aluminium", "grey", "USB-Hub", "Sieben Anschlüsse mit eigenem Netzteil."),
    sample("MONITOR-27", 6400, "aluminium", "grey", "Monitor 27 Zoll", "4K, matt, kalibriert."),
    sample("SSD-2T", 80, "aluminium", "blue", "Tragbare SSD 2 TB", "Übersteht einen Sturz aus drei Metern."),
    sample("RADIO-1", 220, "plastic", "red", "Taschenradio", "UKW und Kurzwelle, läuft einen Monat lang."),
    sample("TENT-2", 1900, "nylon", "yellow", "Zelt für zwei", "1,9 kg, steht auch im Sturm."),
    sample("BAG-35", 1300, "cotton", "green", "Rucksack 35 l", "Gewachste Baumwolle, Riemen aus Leder."),
    sample("BOTTLE-1", 480, "steel", "blue", "Stahlflasche", "Hält einen Liter einen Tag lang heiß."),
    sample("STOVE-1", 95, "steel", "grey", "Campingkocher", "Zusammengeklappt so groß wie eine Faust."),
    sample("HEADLAMP-1", 75, "plastic", "black", "Stirnlampe", "350 Lumen, lädt über USB-C."),
    sample("COMPASS-1", 70, "brass", "yellow", "Kompass", "Saphirlager, Missweisung einstellbar."),
    sample("BLANKET-1", 1500, "wool", "grey", "Wolldecke", "Aus ungefärbter Wolle gewebt, 200 mal 140 cm."),
    sample("CANDLE-1", 280, "wax", "yellow", "Bienenwachskerze", "Brennt vierzig Stunden."),
    sample("CLOCK-1", 700, "wood", "white", "Wanduhr", "Läuft lautlos."),
    sample("VASE-1", 850, "glass", "green", "Glasvase", "Mundgeblasen, 28 cm."),
    sample("RUG-1", 2400, "cotton", "red", "Baumwollteppich", "Flach gewebt, 170 mal 120 cm."),
    sample("GIFT-5", 10, "paper", "green", "Geschenkkarte", "Für alle, die schon alles haben."),
]

SOLD_OUT = "TEE-BLUE-L"
VARIANTS = [
    *family("TEE", "clothing", "cotton", ["red", "blue", "white"], {"S": (29_00, 170), "M": (29_00, 190), "L": (29_00, 210)},
            ("Heavy T-shirt", "Dense cotton with a chest pocket; keeps its shape wash after wash."),
            ("Schweres T-Shirt", "Dichte Baumwolle mit Brusttasche; bleibt Wäsche für Wäsche in Form.")),
    *family("BEANIE", "clothing", "wool", ["yellow", "green", "grey"], {"M": (34_00, 80), "L": (34_00, 90)},
            ("Merino beanie", "Ribbed, with a deep cuff. Warm, and does not itch."),
            ("Merinomütze", "Gerippt, mit breitem Umschlag. Wärmt und kratzt nicht.")),
    *family("PLANTER", "garden", "ceramic", ["red", "white"], {"S": (19_00, 600), "M": (28_00, 1100), "L": (42_00, 2000)},
            ("Fluted planter", "Fired clay with a saucer; 12, 16 or 22 cm wide. Comes without the plant."),
            ("Gerillter Pflanztopf", "Gebrannter Ton mit Untersetzer; 12, 16 oder 22 cm breit. Ohne Pflanze.")),
]
ON_SALE = new("CAN-2", "can-2", "garden", ("Watering can", "Two litres, with a brass rose for seedlings."), 48_00, 1000,
              described(("Gießkanne", "Zwei Liter, mit Messingbrause für Sämlinge."), 800, material="steel", colour="green"))
NEW = [*VARIANTS, ON_SALE]
