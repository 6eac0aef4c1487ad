// Checkouts with all that a real shop has, beside those of a shop without.
#include "actors/shared/processor/authorization.hpp"
#include "actors/shop/commerce/contracts/invoice_book.hpp"
#include "actors/shop/commerce/contracts/promotion.hpp"
#include "actors/shop/commerce/contracts/shop.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/loads/checkouts.hpp"
#include "tools/bench/trade/trade.hpp"

namespace bv::bench {
namespace {

result<void> open_for_trade(shop& in) {
  commerce::shop::terms terms{
      .seller = {"Lindwurm Tea", "Marktgasse 1\n04109 Leipzig", "DE", "DE999999999", "Europe/Berlin"},
      .tax_included = true};
  for (const auto* country : {"AT", "BE", "DE", "DK", "ES", "FR", "IT", "NL", "PL", "SE"}) {
    terms.tax_rates.push_back({.country = country, .name = "VAT", .percent = "19"});
    terms.tax_rates.push_back({.country = country, .tax_class = "reduced", .name = "VAT", .percent = "7"});
  }
  terms.shipping = {{"parcel", "Parcel", "", {{.countries = {"DE"}, .price = {490, "USD"}}, {.price = {1490, "USD"}}}},
                    {"express", "Express", "", {{.countries = {"DE"}, .grams_max = 5000, .price = {990, "USD"}}}}};
  const std::vector all{request<commerce::shop::contract>("shop", "main", terms),
                        request<commerce::promotion::contract>(
                            "promotion", "TEN", commerce::promotion::offer{.name = "Ten off", .percent = 10})};
  BV_TRY(send_all(in.entities(), 1, all.size(), [&](std::uint64_t i) { return all[i]; }));
  return in.wait_until_level();
}

result<bench_result> checkouts_in(const bench_options& options, bool with_terms) {
  auto config = quiet_config(options.folder + (with_terms ? "/taxed" : "/plain"));
  config.of<processor::mock_options>().seed = options.seed;
  BV_ASSIGN(const auto shop, shop::open(config));
  BV_TRY(shop->stock(checkout_skus, checkout_units));
  if (!with_terms) return checkout_load(*shop).run(options.seconds);
  BV_TRY(open_for_trade(*shop));
  const commerce::address to{
      .name = "Ada Lovelace", .line1 = "Lindenallee 7", .city = "Berlin", .postal_code = "10115", .country = "DE"};
  checkout_load load(*shop, {.ship_to = to, .coupons = std::vector<std::string>{"TEN"}});
  BV_ASSIGN(auto said, load.run(options.seconds));
  BV_TRY(shop->wait_until_level());
  BV_ASSIGN(const auto book, shop->look<commerce::invoice_book::contract>("invoice_book", "main"));
  if (book.invoices != load.paid()) return check_failed("there are not as many invoices as paid orders");
  said.checks.push_back("each paid order has an invoice's number");
  return said;
}

}  // namespace

result<bench_result> run_checkout_taxed(const bench_options& options) {
  BV_ASSIGN(const auto plain, checkouts_in(options, false));
  BV_ASSIGN(auto said, checkouts_in(options, true));
  said.name = "checkout-taxed";
  said.reference = "checkout";
  said.reference_value = plain.value;
  said.ratio = said.value / plain.value;
  said.seed = options.seed;
  return said;
}

}  // namespace bv::bench
