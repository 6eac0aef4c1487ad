"""The products' pictures by their ids, drawn as SVG: a file for each category."""
from . import books, clothing, electronics, garden, home, kitchen, office, outdoor

PICTURES = kitchen.PICTURES | books.PICTURES | office.PICTURES | electronics.PICTURES | outdoor.PICTURES | home.PICTURES | clothing.PICTURES | garden.PICTURES
