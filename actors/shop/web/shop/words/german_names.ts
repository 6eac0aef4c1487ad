/** Common names of categories, options, attributes, taxes and ways to ship, of which a merchant can give no translations. */
export const names = {
  Books: "Bücher", Clothing: "Kleidung", Electronics: "Elektronik", Garden: "Garten", Home: "Wohnen", Kitchen: "Küche", Office: "Büro",
  Colour: "Farbe", Color: "Farbe", Size: "Größe", Subject: "Thema", Weight: "Gewicht", Brand: "Marke", Yes: "Ja", No: "Nein",
  Black: "Schwarz", Blue: "Blau", Brown: "Braun", Green: "Grün", Grey: "Grau", Red: "Rot", White: "Weiß", Yellow: "Gelb",
  Brass: "Messing", Ceramic: "Keramik", Cotton: "Baumwolle", Glass: "Glas", Iron: "Eisen", Leather: "Leder", Linen: "Leinen", Paper: "Papier",
  Plastic: "Kunststoff", Steel: "Stahl", Wax: "Wachs", Wood: "Holz", Wool: "Wolle",
  Computing: "Informatik", Cooking: "Kochen", Literature: "Literatur",
  VAT: "MwSt.",
};
