// A flash sale: every buyer claims one unit over HTTP, as quickly as the node answers. Then those who have one buy it.
#include <algorithm>

#include "actors/shared/processor/authorization.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/contracts/sale.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/loads/checked_shop.hpp"
#include "tools/bench/trade/trade.hpp"

namespace bv::bench {
namespace {

namespace sale = commerce::sale;

constexpr std::uint32_t sale_connections = 1'000;
/// Of `--scale`: 50,000 buyers by default, for 5,000 units.
constexpr std::uint64_t scale_to_buyers = 20, buyers_to_quota = 10;
constexpr double selling_seconds_max = 120;

/// Each connection asks so often, and no more.
wire_form one_round_of(std::uint32_t requests) {
  return {[](std::string_view data) -> std::optional<wire_form::answer> {
            const auto size = answer_size(data);
            if (!size) return std::nullopt;
            return wire_form::answer{
                *size, answer_class(data) == '2' || data.substr(0, *size).find("\"sold_out\"") != data.npos};
          },
          {},
          requests};
}

result<void> buy_what_is_held(shop& in, const sale::state& claimed) {
  namespace cart = commerce::cart;
  const std::vector<sale::hold> holds(claimed.holds.begin(), claimed.holds.end());
  BV_TRY(send_all(in.entities(), 256, holds.size(), [&](std::uint64_t i) {
    return request<cart::contract>("cart", holds[i].customer, cart::add_item{shop::sku(0), 1});
  }));
  BV_TRY(send_all(in.entities(), 64, holds.size(), [&](std::uint64_t i) {
    return request<cart::contract>("cart", holds[i].customer, cart::checkout{"of-" + holds[i].customer});
  }));
  for (const auto until = wall_seconds() + selling_seconds_max; wall_seconds() < until; let_pass(between_looks)) {
    BV_ASSIGN(const auto shelf, in.look<commerce::inventory::contract>("inventory", shop::sku(0)));
    if (shelf.sold == claimed.plan->quota && shelf.available == 0) return {};
  }
  return check_failed("not every unit that was claimed is sold");
}

}  // namespace

result<bench_result> run_sale(const bench_options& options) {
  const auto connections = static_cast<std::uint32_t>(
      std::clamp<std::uint64_t>(options.scale / scale_to_buyers / buyers_to_quota, 1, sale_connections));
  const auto each =
      static_cast<std::uint32_t>(std::max(buyers_to_quota, options.scale / scale_to_buyers / connections));
  const std::uint64_t buyers = std::uint64_t{connections} * each;
  const auto quota = static_cast<std::uint32_t>(buyers / buyers_to_quota);
  static_cast<void>(room_for(2 * connections));
  auto config = config_with_mode(options.folder + "/node", "dev");
  config.of<processor::mock_options>().approve_percent = 100;
  BV_ASSIGN(const auto shop, shop::open(config));
  BV_TRY(shop->stock(1, quota));
  BV_TRY(send_all(shop->entities(), 1, 1, [&](auto) {
    return request<sale::contract>(
        "sale", "hot", sale::plan{shop::sku(0), {1000, "USD"}, {}, *parse_rfc3339("2200-01-01T00:00:00Z"), quota, 1});
  }));
  BV_ASSIGN(const auto bare, run_http_load(
                                 {shop->http_port()}, connections, 0,
                                 [](auto, auto) { return http_request("GET /healthz", "probe"); }, one_round_of(each)));
  BV_ASSIGN(const auto rush, run_http_load(
                                 {shop->http_port()}, connections, 0,
                                 [&](std::uint32_t connection, std::uint64_t count) {
                                   return http_request("POST /api/sales/hot/claims",
                                                       "buyer-" + std::to_string(count * connections + connection),
                                                       "{}");
                                 },
                                 one_round_of(each)));
  if (rush.accepted != buyers)
    return check_failed(std::to_string(buyers - rush.accepted) + " buyers got neither a unit nor sold_out");
  BV_ASSIGN(const auto claimed, shop->look<sale::contract>("sale", "hot"));
  if (claimed.held != quota || claimed.holds.size() != quota)
    return check_failed(std::to_string(claimed.held) + " units are held");
  BV_TRY(buy_what_is_held(*shop, claimed));

  bench_result said{
      .name = "sale", .reference = "the same server answering /healthz", .durability = "fsync", .seed = options.seed};
  fill_in(said, rush, connections);
  said.unit = "answers/s";
  said.reference_value = bare.per_second();
  said.ratio = said.value / *said.reference_value;
  said.checks = {
      "of " + std::to_string(buyers) + " buyers " + std::to_string(quota) + " got a unit, and the others got sold_out",
      "each of them has checked out, and no stock is left"};
  return said;
}

}  // namespace bv::bench
