"""The products' pictures by their ids, drawn as SVG: a file for each category."""
from . import kitchen

PICTURES = kitchen.PICTURES
