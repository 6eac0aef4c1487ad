#include "actors/shop/catalogue/contracts/product_import.hpp"

#include "actors/catalogue_aggregates.hpp"
#include "actors/shop/catalogue/views/views.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"
#include "base/hash.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::catalogue::product_import {
namespace {

namespace product = commerce::product;

struct import_story : test::scenario<contract> {
  import_story() : scenario(make_product_import(), "spring") {}

  import_story& whole(const std::string& csv, bool dry_run = false) {
    when(begin{.size_bytes = csv.size(), .dry_run = dry_run, .currency = "USD"}).when(append{0, csv});
    return *this;
  }
  void shop_has(const product::state& one) {
    facts().put("stock_view", commerce::stock_key("default", one.sku),
                encode(commerce::stock_view::stock_row{.sku = one.sku, .product_id = one.id, .on_sale = !one.removed}));
    facts().put(std::string(listings_name), listing_key("default", one.id), encode(listing{one}));
  }
  /// The events of a file of one chunk and one good line, which is line 2.
  void enters(const std::string& csv, const counts& counted, const line& good,
              const std::vector<std::string>& headings) {
    whole(csv).then({chunk_read{csv.size(), counted, {}, {"", "", "", 2, ",", headings}, {hash64(good.entry.sku)}},
                     batch_made{"spring", 2, 2, {good}}});
  }
};

const std::string header = "sku,name,category,price\n";
const product::state mug{"mug", "MUG", "Mug", "", "kitchen", {5'00, "USD"}};

std::string cups(int from, int until) {
  std::string lines;
  for (int i = from; i < until; ++i) lines += "CUP-" + std::to_string(i) + ",Cup,kitchen,1\n";
  return lines;
}

}  // namespace

TEST_CASE("import: a dry run counts what would happen, by the product's own rules, and is done at once") {
  import_story story;
  story.shop_has(mug);
  story.shop_has({"pan", "PAN", "Pan", "", "kitchen", {9'00, "USD"}});
  story.whole(
      header + "MUG,,,5\nPAN,,,10\nNEW,New,kitchen,1\nHALF,,,1\nFREE,Free,kitchen,0\nNEW,Again,kitchen,1\nA B,a,b,1\n",
      true);
  CHECK(story.now_held().counts == counts{1, 1, 1, 4});
  CHECK(story.now_held().status == status::done);
}

TEST_CASE("import: a line goes to the product that has its SKU, and keeps the date that it does not name") {
  import_story story;
  auto later = mug;
  later.details = {.publication = {{true, test::start}}};
  story.shop_has(later);
  story.enters("sku,draft\nMUG,no\n", {0, 1},
               {"mug", {.sku = "MUG", .details = {{.publication = {{false, test::start}}}}}}, {"sku", "draft"});
}

TEST_CASE("import: the SKU of a removed product gets a new one") {
  import_story story;
  auto gone = mug;
  gone.removed = true;
  story.shop_has(gone);
  story.enters(header + "MUG,Mug,kitchen,5\n", {1},
               {"p-" + to_hex(hash128("MUG/mug")), {"MUG", "Mug", {}, "kitchen", mug.price}},
               {"sku", "name", "category", "price"});
}

TEST_CASE("import: chunks come in order, may come twice, and a SKU is known from chunk to chunk") {
  import_story story;
  const auto first = header + cups(0, 20), second = cups(19, 21);
  const begin file{.size_bytes = first.size() + second.size(), .currency = "USD"};
  story.when(append{0, first}).rejected("import_unknown", error_kind::not_found);
  story.when(begin{.size_bytes = 1, .locale = "xx"}).rejected("setting_invalid", error_kind::invalid);
  story.when(file).then({begun{file}}).when(file).without_effect();
  story.when(begin{.size_bytes = 1}).rejected("import_exists");
  story.when(append{first.size(), second}).rejected("offset_wrong");
  story.when(append{0, first}).when(append{0, first}).without_effect();
  story.when(append{first.size(), second + "x"}).rejected("offset_wrong");
  story.when(append{first.size(), second});
  CHECK(story.now_held().status == status::entering);
  story.when(settle{23}).then({batch_settled{23}}).when(settle{23}).without_effect();
  story.when(settle{2}).then({batch_settled{2}, finished{{21, 0, 0, 1}}});
}

TEST_CASE("import: it takes no more while many batches are on their way") {
  import_story story;
  const auto first = header + cups(0, 1'999);
  story.when(begin{.size_bytes = 1'000'000, .currency = "USD"});
  story.when(append{0, first + cups(0, 1)}).rejected("chunk_too_large", error_kind::invalid);
  story.when(append{0, first}).when(append{first.size(), "x"}).rejected("import_busy");
  CHECK(story.passes());
  story.when(settle{2, 251, "sku_taken"}).when(append{first.size(), "x"});
  CHECK(story.now_held().received_bytes == first.size() + 1);
  CHECK(story.now_held().counts.faulty == 1);
}

}  // namespace bv::catalogue::product_import
