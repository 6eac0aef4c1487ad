// WooCommerce translates its headings, and the translations change between versions. The order of the columns does not
// (WC_Product_CSV_Exporter::get_default_column_names), so an export of all columns is recognized by its shape: the
// weight and three dimensions, each with its unit in parentheses, at a known position. An export of selected
// columns is recognized by its headings, in the languages listed here.

#include "actors/shop/catalogue/sheets/woocommerce_headings.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/strings.hpp>
#include <span>
#include <string_view>
#include <utility>

namespace bv::catalogue::sheets {
namespace {

/// Version 3.5 added the low stock amount, and 9.2 the GTIN. An empty name stands for a column that is not imported.
constexpr std::size_t weight_position_min = 17, weight_position_max = 19;
constexpr std::array<std::string_view, 12> woo_names_after_sku{"Name",
                                                               "Published",
                                                               "",
                                                               "Visibility in catalog",
                                                               "Short description",
                                                               "Description",
                                                               "Date sale price starts",
                                                               "Date sale price ends",
                                                               "Tax status",
                                                               "Tax class",
                                                               "In stock?",
                                                               "Stock"};
constexpr std::array<std::string_view, 14> woo_names_after_weight{
    "", "", "", "", "", "Sale price", "Regular price", "Categories", "", "", "Images", "", "", "Parent"};
constexpr std::array<std::pair<std::string_view, std::string_view>, 16> woo_weight_units{{{"kg", "kg"},
                                                                                          {"g", "g"},
                                                                                          {"lbs", "lbs"},
                                                                                          {"lb", "lbs"},
                                                                                          {"oz", "oz"},
                                                                                          {"кг", "kg"},
                                                                                          {"г", "g"},
                                                                                          {"гр", "g"},
                                                                                          {"ק\"ג", "kg"},
                                                                                          {"ק״ג", "kg"},
                                                                                          {"גרם", "g"},
                                                                                          {"كجم", "kg"},
                                                                                          {"کیلوگرم", "kg"},
                                                                                          {"گرم", "g"},
                                                                                          {"公斤", "kg"},
                                                                                          {"กก.", "kg"}}};

/// Each English heading, then its translations between bars.
constexpr std::array<std::pair<std::string_view, std::string_view>, 15> woo_translations{{
    {"ID", "Kimlik|מזהה"},
    {"Type", "Typ|Tipo|Tür|Тип|סוג"},
    {"SKU", "Artikelnummer|UGS|REF|Stok kodu (SKU)|Артикул|מק\"ט"},
    {"Name", "Nom|Nombre|Nome|İsim|Имя|שם|이름"},
    {"Published", "Veröffentlicht|Publié|Publicado|Pubblicato|Yayımlanmış|Опубликован|פורסם"},
    {"Visibility in catalog",
     "Sichtbarkeit im Katalog|Visibilité dans le catalogue|Visibilidad en el catálogo|"
     "Visibilidade no catálogo|Katalogda görünürlük|Видимость в каталоге"},
    {"Short description",
     "Kurzbeschreibung|Description courte|Descripción corta|Descrição curta|Kısa açıklama|"
     "Краткое описание|Короткое описание|תיאור קצר"},
    {"Description", "Beschreibung|Descripción|Descrição|Descrizione|Açıklama|Описание|תיאור|설명"},
    {"In stock?", "En stock ?|Stokta?|Наличие|В наличии?"},
    {"Stock", "Bestand|Inventario|Estoque|Stok|Запасы|מלאי"},
    {"Sale price",
     "Angebotspreis|Tarif promo|Precio rebajado|Preço promocional|İndirimli satış fiyatı|"
     "Акционная цена|מחיר מבצע"},
    {"Regular price",
     "Regulärer Preis|Tarif régulier|Precio normal|Preço normal|Normal fiyat|Базовая цена|"
     "מחיר רגיל|정상 가격"},
    {"Categories", "Kategorien|Catégories|Categorías|Categorias|Kategoriler|Категории|קטגוריות|카테고리"},
    {"Images", "Bilder|Imágenes|Imagens|Görseller|Изображения|תמונות"},
    {"Parent", "Übergeordnetes Produkt|Superior|Родительский"},
}};

/// An unknown heading could be the one that marks products as private, so `Published` or else all must be known.
std::vector<std::string> translate_selected_headings(const std::vector<std::string>& headings) {
  auto english = headings;
  std::vector<std::string> spellings;
  for (const auto& [name, translations] : woo_translations) {
    auto& list = spellings.emplace_back("|" + common::folded(name) + "|");
    for (const auto& word : split(translations, '|')) list.append(common::folded(word)).append("|");
  }
  bool knows_all = true;
  for (auto& heading : english) {
    const auto key = "|" + common::folded(heading) + "|";
    const auto known =
        std::ranges::find_if(spellings, [&](const std::string& list) { return list.find(key) != list.npos; });
    if (known == spellings.end())
      knows_all = false;
    else
      heading = woo_translations.at(static_cast<std::size_t>(known - spellings.begin())).first;
  }
  const auto has = [&](std::string_view name) { return std::ranges::count(english, name) > 0; };
  return has("Regular price") && (knows_all || has("Published")) ? english : headings;
}

/// What a heading ends with in parentheses, which may be full-width; empty if it does not.
std::string unit_in_heading(std::string_view heading) {
  for (const auto& [open, close] : {std::pair<std::string_view, std::string_view>{"(", ")"}, {"（", "）"}}) {
    const auto first = heading.rfind(open), last = heading.rfind(close);
    if (first != heading.npos && last != heading.npos && first < last)
      return common::folded(heading.substr(first + open.size(), last - first - open.size()));
  }
  return {};
}

std::string number_in_heading(std::string_view heading) {
  constexpr std::string_view digits = "0123456789";
  // Custom fields, such as "Meta: _size_2", have a colon in every language.
  if (heading.find(':') != heading.npos || heading.find("：") != heading.npos) return {};
  const auto first = std::min(heading.find_first_of(digits), heading.size());
  return std::string(heading.substr(first, heading.find_first_not_of(digits, first) - first));
}

/// An attribute has four or five neighbouring columns with its number, the first two of which are its name and values.
/// A download has two or three, the last of which is its URL.
void name_woo_attributes(std::span<std::string> headings) {
  constexpr std::size_t attribute_columns = 4, download_columns_max = 3;
  for (std::size_t first = 0, end = 0; first < headings.size(); first = end) {
    const auto number = number_in_heading(headings[first]);
    for (end = first + 1; end < headings.size() && number_in_heading(headings[end]) == number;) ++end;
    if (number.empty()) continue;
    auto name = first;
    for (auto at = first; at < std::min(end, first + download_columns_max); ++at)
      if (common::folded(headings[at]).find("url") != std::string::npos) name = at + 1;
    if (end - name < attribute_columns) continue;
    headings[name] = "Attribute " + number + " name";
    headings[name + 1] = "Attribute " + number + " value(s)";
  }
}

bool has_weight_at(const std::vector<std::string>& headings, std::size_t position) {
  if (headings.size() <= position + woo_names_after_weight.size()) return false;
  const auto length_unit = unit_in_heading(headings[position + 1]);
  return !unit_in_heading(headings[position]).empty() && !length_unit.empty() &&
         unit_in_heading(headings[position + 2]) == length_unit &&
         unit_in_heading(headings[position + 3]) == length_unit;
}

}  // namespace

std::vector<std::string> english_woocommerce_headings(const std::vector<std::string>& headings) {
  if (std::ranges::count(headings, "Regular price") > 0) return headings;
  auto weight = weight_position_min;
  while (weight <= weight_position_max && !has_weight_at(headings, weight)) ++weight;
  if (weight > weight_position_max) return translate_selected_headings(headings);

  auto english = headings;
  const auto rename = [&](std::size_t first, std::span<const std::string_view> names) {
    for (std::size_t at = 0; at < names.size(); ++at) english[first + at] = names[at];
  };
  constexpr std::array<std::string_view, 3> first_names{"ID", "Type", "SKU"};
  rename(0, first_names);
  rename(first_names.size() + (weight == weight_position_max ? 1 : 0), woo_names_after_sku);
  english[weight - 2] = "Backorders allowed?";
  rename(weight + 1, woo_names_after_weight);
  const auto unit = unit_in_heading(headings[weight]);
  for (const auto& [written, meant] : woo_weight_units)
    if (common::folded(written) == unit) english[weight] = "Weight (" + std::string(meant) + ")";
  name_woo_attributes(std::span(english).subspan(weight + 1 + woo_names_after_weight.size()));
  return english;
}

}  // namespace bv::catalogue::sheets
