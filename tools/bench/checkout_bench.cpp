// Whole checkouts: in process, and as shoppers with tokens make them over HTTP.
#include <functional>
#include <utility>
#include <vector>

#include "actors/shared/processor/authorization.hpp"
#include "tools/bench/benches.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/loads/checked_shop.hpp"
#include "tools/bench/loads/checkouts.hpp"
#include "tools/bench/loads/shop_meter.hpp"

namespace bv::bench {
namespace {

/// Each client buys again and again: a request a line, then the order. What was declined stays in his cart.
class shoppers {
 public:
  explicit shoppers(std::vector<std::string> tokens) : tokens_(std::move(tokens)), began_at_(tokens_.size(), 0) {}

  std::string next(std::uint32_t client, std::uint64_t count) {
    const auto number = count / (checkout_lines + 1) * tokens_.size() + client, step = count % (checkout_lines + 1);
    if (step == 0) {
      const auto now = wall_seconds();
      if (count > 0) latencies_ms.push_back(static_cast<float>((now - began_at_[client]) * 1e3));
      began_at_[client] = now;
    }
    if (step < checkout_lines)
      return request_with(tokens_[client], "POST /api/cart/items", R"({"sku":")" + sku_of_line(number, step) + R"("})");
    return request_with(tokens_[client] + "\r\nPrefer: wait=20", "POST /api/orders",
                        R"({"orderId":")" + order_id(ordered++) + R"("})");
  }

  std::vector<float> latencies_ms;
  std::uint64_t ordered = 0;

 private:
  const std::vector<std::string> tokens_;
  std::vector<double> began_at_;
};

/// 202 would say that a saga has not ended.
wire_form only_200() {
  return {[](std::string_view data) -> std::optional<wire_form::answer> {
            const auto size = answer_size(data);
            if (!size) return std::nullopt;
            return wire_form::answer{*size, data.starts_with("HTTP/1.1 200")};
          },
          {},
          checkout_lines + 1};
}

}  // namespace

result<bench_result> run_checkout(const bench_options& options) {
  bench_options reference = options;
  reference.folder += "/commands";
  BV_ASSIGN(const auto commands, run_commands(reference));
  auto config = quiet_config(options.folder + "/node");
  config.of<processor::mock_options>().seed = options.seed;
  BV_ASSIGN(const auto shop, shop::open(config));
  BV_TRY(shop->stock(checkout_skus, checkout_units));
  BV_ASSIGN(auto said, checkout_load(*shop).run(options.seconds));
  said.name = "checkout";
  said.reference = "commands";
  said.reference_value = commands.value;
  said.ratio = said.value / commands.value;
  said.seed = options.seed;
  return said;
}

result<bench_result> run_checkout_http(const bench_options& options) {
  bench_result said{.name = "checkout-http",
                    .unit = "checkouts/s",
                    .reference = "the same server answering /healthz",
                    .durability = "fsync",
                    .seed = options.seed};
  const auto folder = options.folder + "/node";
  auto config = config_with_mode(folder, "jwt");
  config.of<processor::mock_options>().seed = options.seed;
  BV_ASSIGN(const auto shop, shop::open(config));
  BV_TRY(shop->stock(checkout_skus, checkout_units));
  BV_ASSIGN(const auto bare, run_http_load({shop->http_port()}, options.clients, options.seconds / 4,
                                           [](auto, auto) { return request_with("Accept: */*", "GET /healthz"); }));
  BV_ASSIGN(auto tokens, log_shoppers_in(folder, shop->http_port(), options.clients));
  shoppers run(std::move(tokens));
  BV_ASSIGN(auto meter, shop_meter::start(*shop, options.seconds));
  BV_ASSIGN(const auto outcome, run_http_load({shop->http_port()}, options.clients, options.seconds,
                                              std::bind_front(&shoppers::next, &run), only_200()));
  BV_ASSIGN(const auto totals, meter.finish(run.ordered));
  if (outcome.failed + bare.failed > 0)
    return check_failed(std::to_string(outcome.failed + bare.failed) + " requests did not return 200");
  fill_in(said, totals, run.ordered);
  said.reference_value = bare.per_second();
  said.ratio = said.value / *said.reference_value;
  said.p50_ms = quantile(run.latencies_ms, 0.5);
  said.p99_ms = quantile(run.latencies_ms, 0.99);
  said.in_flight = options.clients;
  BV_ASSIGN(const auto paid, audit_orders(*shop, run.ordered));
  said.checks = {
      "each of " + std::to_string(run.ordered) + " orders returned its outcome, " + std::to_string(paid) + " are paid",
      "every order is paid by its payment or cancelled", "available + sold is what was received, nothing is reserved"};
  return said;
}

}  // namespace bv::bench
