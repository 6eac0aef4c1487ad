#include "tools/bench/disk/varied_shop.hpp"

#include <fmt/format.h>

#include <array>
#include <limits>

#include "tools/bench/disk/disk_node.hpp"
#include "tools/bench/harness/bench_result.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/loads/checked_shop.hpp"

namespace bv::bench {
namespace {

constexpr std::uint32_t varied_products = 200, stocking_clients = 16, requests_per_shopper = 3;

std::string varied_product_name(runtime::random_source& random) {
  constexpr std::array styles{"Classic", "Folding", "Large", "Ribbed", "Travel", "Handmade", "Compact", "Striped"};
  constexpr std::array materials{"oak", "linen", "enamel", "steel", "bamboo", "wool", "ceramic", "leather"};
  constexpr std::array things{"mug", "lamp", "basket", "apron", "stool", "notebook", "kettle", "blanket", "tray"};
  const auto* const style = styles[random.below(styles.size())];
  const auto* const material = materials[random.below(materials.size())];
  return fmt::format("{} {} {}", style, material, things[random.below(things.size())]);
}

}  // namespace

result<void> varied_shop::stock() {
  const auto next = [&](std::uint32_t, std::uint64_t) -> std::string {
    if (skus_.size() == varied_products) return "";
    skus_.push_back(fmt::format("{:04X}-{}", random_.below(0x10000), skus_.size()));
    const auto name = varied_product_name(random_);
    return with_idempotency_key(
        http_request("POST /api/catalog/products", "keeper",
                     fmt::format(R"({{"sku":"{}","name":"{}","category":"home","initialStock":1000000,)"
                                 R"("price":{{"minor":{},"currency":"USD"}}}})",
                                 skus_.back(), name, 10 * (50 + random_.below(900)))),
        skus_.back());
  };
  BV_ASSIGN(const auto outcome,
            run_http_load(ports_, stocking_clients, std::numeric_limits<double>::infinity(), next, retrying_http()));
  BV_TRY(check_responses(outcome));
  return await_readers();
}

result<loop_outcome> varied_shop::serve(std::uint64_t shoppers, std::uint32_t clients, double per_second) {
  std::uint64_t started = 0, paid = 0;
  std::vector<std::string> customers(clients);
  std::vector<bool> is_checking_out(clients);
  const auto next = [&](std::uint32_t client, std::uint64_t count) -> std::string {
    const auto step = count % requests_per_shopper;
    if (step == 0 && started++ >= shoppers) return "";
    if (step == 0) customers[client] = fmt::format("u{:012x}", random_.next() >> 16);
    const auto headers = "X-User-Id: " + customers[client] + "\r\nIdempotency-Key: " + random_uuid(random_);
    is_checking_out[client] = step == 2;
    if (step == 2) return request_with(headers + "\r\nPrefer: wait=20", "POST /api/orders", "{}");
    const auto& sku = skus_[2 * random_.below(skus_.size() / 2) + step];  // two different products
    return request_with(headers, "POST /api/cart/items",
                        fmt::format(R"({{"sku":"{}","quantity":{}}})", sku, 1 + random_.below(3)));
  };
  auto form = retrying_http();
  form.requests_a_round = requests_per_shopper;
  form.rounds_per_second = per_second;
  form.rounds_max = shoppers;
  std::string unpaid;
  form.on_response = [&](std::uint32_t client, std::string_view response, float) {
    if (!is_checking_out[client]) return;
    if (response.find(R"("status":"paid")") == response.npos)
      unpaid = response;
    else
      ++paid;
  };
  BV_ASSIGN(auto outcome, run_http_load(ports_, clients, std::numeric_limits<double>::infinity(), next, form));
  BV_TRY(check_responses(outcome));
  if (paid != shoppers)
    return check_failed(fmt::format("{} of {} orders were paid; another: {}", paid, shoppers, unpaid));
  return outcome;
}

result<void> varied_shop::await_readers() {
  for (const auto port : ports_)
    BV_TRY(poll_until(port, http_request("GET /metrics", "keeper"), [](std::string_view page) {
      for (auto at = page.find("_lag_events{"); at != page.npos; at = page.find("_lag_events{", at + 1))
        if (!page.substr(0, page.find('\n', at)).ends_with(" 0")) return false;
      return page.starts_with("HTTP/1.1 200");
    }));
  return {};
}

}  // namespace bv::bench
