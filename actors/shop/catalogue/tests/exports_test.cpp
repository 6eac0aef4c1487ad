// covers: actors/shop/catalogue/sheets/export_row.cpp actors/shop/catalogue/sheets/shopify.cpp
// covers: actors/shop/catalogue/sheets/woocommerce.cpp
#include "actors/shop/catalogue/sheets/exports.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include "actors/shop/catalogue/sheets/html_text.hpp"

namespace bv::catalogue::sheets {
namespace {

/// Reads a file on 1 March 2027, in chunks of the given size.
std::vector<line_read> read_export_file(bytes_view file, std::size_t chunk_bytes = chunk_bytes_max) {
  const product_import::begin settings{.currency = "EUR", .pictures = true};
  product_import::place at;
  export_context context{.now = *parse_rfc3339("2027-03-01T12:00:00Z")};
  std::vector<line_read> lines;
  for (; !file.empty(); file.remove_prefix(std::min(chunk_bytes, file.size()))) {
    const auto read = read_chunk(at, file.substr(0, chunk_bytes), file.size() <= chunk_bytes, settings, context);
    REQUIRE(read);
    lines.insert(lines.end(), read->begin(), read->end());
  }
  return lines;
}

/// One text for each product or fault: "SKU name price/compare-at stock flags adjustments".
std::vector<std::string> export_summary(bytes_view file, std::size_t chunk_bytes = chunk_bytes_max) {
  std::vector<std::string> summary;
  for (const auto& line : read_export_file(file, chunk_bytes)) {
    if (line.fault) summary.push_back(line.fault->code + " " + line.fault->context);
    if (line.fault || !line.has_product) continue;
    const auto& entry = line.row.entry;
    auto text = entry.sku + " " + entry.name.value_or("-") + " " + std::to_string(entry.price->minor);
    if (const auto previous = entry.details->compare_at_price; previous && previous->minor > 0)
      text += "/" + std::to_string(previous->minor);
    text += " " + entry.tracking.value_or(std::to_string(entry.initial_stock));
    if (line.row.draft.value_or(false)) text += " draft";
    if (entry.details->pictures) text += " pictures:" + std::to_string(entry.details->pictures->size());
    for (const auto& adjustment : line.adjustments) text += " " + adjustment.code;
    summary.push_back(std::move(text));
  }
  return summary;
}

using summary_lines = std::vector<std::string>;

constexpr std::string_view shopify_rows =
    "coat,Coat,<p>Warm</p>,Coats,true,Size,S,'0012,1200.0,shopify,3,deny,90.00,120.00,https://a.invalid/1.jpg\n"
    "coat,,,,,,M,Coat - M,,shopify,-2,deny,95.00,,\n"
    "coat,,,,,,L,,,shopify,0,continue,95.00,80.00,\n"
    "coat,,,,,,,,,,,,,,https://a.invalid/2.jpg\n"
    "guide,\"Care\tguide\",,,true,Title,Default Title,,,,1,deny,0.00,,\n"
    "hat,Hat,,Hats,false,Title,Default Title,HAT,,shopify,2,deny,dear,,\n";
const std::string shopify_file =
    "Handle,Title,Body (HTML),Type,Published,Option1 Name,Option1 Value,Variant SKU,Variant Grams,"
    "Variant Inventory Tracker,Variant Inventory Qty,Variant Inventory Policy,Variant Price,Variant Compare At Price,"
    "Image Src\n" +
    std::string(shopify_rows);

const std::string woocommerce_file =
    "ID,Type,SKU,Name,Published,Description,Date sale price starts,Date sale price ends,In stock?,Stock,Weight (lbs),"
    "Sale price,Regular price,Categories,Parent,Attribute 1 name,Attribute 1 value(s)\n"
    "1,variable,,Tee,1,One\\nTwo,,,1,,.5,,,\"Sale, Tops &amp; more > Tees\",,Size,\"S, M\"\n"
    "2,variable,BAG,Bag,'-1,,,,1,9,,,,Bags,,Size,S\n"
    "3,simple,CAP,Cap,1,,,2027-03-01,1,'-1,,8,\"10,50\",Caps,,,\n"
    "4,simple,PIN,Pin,1,,2027-03-02 0:00:00,,0,,,1,8.403361,Pins,,,\n"
    "5,variation,,Tee - S,1,,,,1,,,,20,,id:1,Size,S\n"
    "6,variation,BAG-S,Bag - S,1,,,,1,parent,,,30,,BAG,Size,S\n"
    "7,variation,LOST,Lost - S,1,,,,1,4,,,30,,GONE,Size,S\n"
    "8,grouped,SET,Set,1,,,,1,,,,,Sets,,,\n"
    "9,external,BOOK,Book,1,,,2027-02-28 23:59:59,1,,,5,12,Books,,,\n";

}  // namespace

TEST_CASE("exports: Shopify variants inherit from the first row and get the pictures of later rows") {
  CHECK(export_summary(shopify_file) ==
        summary_lines{"0012 Coat 9000/12000 3 pictures:2 html_removed sku_unquoted sale_price",
                      "Coat-M Coat 9500 0 pictures:2 sku_changed stock_limited",
                      "coat-L Coat 9500 untracked pictures:2 sku_generated price_ignored stock_untracked",
                      "guide Care guide 0 untracked draft text_changed sku_generated price_zero stock_untracked",
                      "bad_money Variant Price"});
  const auto lines = read_export_file(shopify_file);
  const auto& medium = lines[1].row.entry;
  CHECK(std::tuple(medium.description, medium.category, medium.details->family) == std::tuple("Warm", "Coats", "coat"));
  CHECK(medium.details->options == std::vector<commerce::product::option>{{"Size", "M"}});
  CHECK(lines[0].row.entry.details->weight->grams == 1200);
  CHECK_FALSE(lines[4].row.entry.details->options);
}

TEST_CASE("exports: Shopify's current column names mean the same as the older ones") {
  const auto file =
      "URL handle,Title,Description,Product category,Published on online store,Option1 name,Option1 value,SKU,"
      "Weight value (grams),Inventory tracker,Inventory quantity,Continue selling when out of stock,Price,"
      "Compare-at price,Product image URL\n" +
      std::string(shopify_rows);
  auto expected = export_summary(shopify_file);
  expected.back() = "bad_money Price";
  CHECK(export_summary(file) == expected);
  CHECK(export_summary("Title,URL handle,Status,Price,Inventory quantity,Vendor\nMug,mug,Archived,5,1,Acme\n") ==
        summary_lines{"mug Mug 500 1 draft made_draft sku_generated column_ignored"});
}

TEST_CASE("exports: WooCommerce variations inherit from their parent, and the running sale sets the price") {
  CHECK(export_summary(woocommerce_file) ==
        summary_lines{"CAP Cap 800/1050 0 sale_price sale_end_ignored stock_limited",
                      "PIN Pin 840 0 price_rounded price_ignored",
                      "wc-5 Tee 2000 untracked sku_generated stock_untracked", "BAG-S Bag 3000 0 draft stock_missing",
                      "LOST Lost - S 3000 4 parent_missing",
                      "BOOK Book 1200 untracked draft price_ignored stock_untracked made_draft"});
  const auto tee = read_export_file(woocommerce_file)[4].row.entry;
  CHECK(std::tuple(tee.description, tee.category, tee.details->family, tee.details->weight->grams) ==
        std::tuple("One\nTwo", "Tops & more > Tees", "wc-1", 227U));
}

TEST_CASE("exports: the variants of an invalid product row are not imported with partial values") {
  CHECK(export_summary("Type,SKU,Name,Published,Backorders allowed?,Regular price,Parent\n"
                       "variable,A,A,maybe,0.0,,\nvariation,A-1,A - 1,1,0.0,5,A\n") ==
        summary_lines{"bad_yes_no Published", "product_incomplete Parent"});
  CHECK(export_summary("Handle,Title,Published,Variant SKU,Variant Inventory Policy,Variant Price\n"
                       "a,A,maybe,A-1,deny,5\na,,,A-2,continue,5\nb,B,true,B,perhaps,5\n") ==
        summary_lines{"bad_yes_no Published", "A-2 - 500 untracked stock_untracked",
                      "bad_yes_no Variant Inventory Policy"});
}

TEST_CASE("exports: where the chunks end makes no difference") {
  for (const auto& file : {shopify_file, woocommerce_file})
    for (std::size_t chunk_bytes = 1; chunk_bytes < file.size(); chunk_bytes += 1 + chunk_bytes / 2)
      CHECK(export_summary(file, chunk_bytes) == export_summary(file));
  std::string many = "Handle,Title,Option1 Name,Option1 Value,Variant Price\nbolt,Bolt,Size,0,1\n";
  for (int size = 1; size < 1'500; ++size) many += "bolt,,," + std::to_string(size) + ",1\n";
  const auto lines = read_export_file(many, 5'000);
  REQUIRE(lines.size() == 1'500);
  CHECK(lines.back().row.entry.name == "Bolt");
}

TEST_CASE("exports: any text becomes a valid SKU, and texts that lose characters stay different") {
  CHECK(identifier_from("Tool - Ice 15mm") == "Tool-Ice-15mm");
  CHECK(identifier_from("A+") != identifier_from("A/"));
  CHECK(identifier_from(std::string(70, 'a')) != identifier_from(std::string(71, 'a')));
  CHECK(
      rc::check([](const std::string& text) { RC_ASSERT(validate(entry{.sku = identifier_from(text)}).has_value()); }));
}

TEST_CASE("exports: HTML becomes the text that a browser shows") {
  CHECK(
      html_to_text("<meta charset=\"latin1\"><p>Caf&eacute; &amp;\n <b>Tür</b>&nbsp;&#8364;</p><ul>\n<li><p>a</p><li>b"
                   "</ul><style>p{}</style><!-- no --><script>alert(1)</script>x<br>y",
                   false) == "Café & Tür €\n\n• a\n\n• b\n\nx\ny");
  CHECK(html_to_text("<table><tr><th>Size<td>M<tr><th>Fit<td>slim</table>", false) == "Size M\nFit slim");
  CHECK(html_to_text("1 < 2 & 3 > 2", false) == "1 < 2 & 3 > 2");
  CHECK(html_to_text("one\ntwo", false) == "one\ntwo");
  CHECK(html_to_text("<em>one</em>\ntwo<br>\nthree", true) == "one\ntwo\nthree");
  std::string nested;
  for (int depth = 0; depth < 2'000; ++depth) nested += "<span>";
  CHECK(html_to_text(nested + "deep", false) == "deep");
}

}  // namespace bv::catalogue::sheets
