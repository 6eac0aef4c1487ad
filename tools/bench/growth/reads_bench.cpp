// What a question about the log costs when the log is long.
#include "actors/wallet/contracts/account.hpp"
#include "protocols/http/settings.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/growth/growth.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/loads/shop.hpp"

namespace bv::bench {
namespace {

/// An answer counts if `Part` is in it: one that is quick because it has given up does not.
template <const std::string_view& Part>
wire_form answers_with() {
  return {[](std::string_view data) -> std::optional<wire_form::answer> {
    const auto size = answer_size(data);
    if (!size) return std::nullopt;
    return wire_form::answer{*size, data.substr(0, *size).find(Part) != data.npos};
  }};
}

/// One account pays another again and again.
result<bench_result> measure_growth(std::string name, const std::string& what, const bench_options& options,
                                    const std::string& question, const wire_form& form) {
  namespace account = payments::account;
  auto config = quiet_config(options.folder + "/node");
  config.of<http::settings>().enabled = true;
  config.of<http::settings>().listen.port = 0;
  BV_ASSIGN(const auto market, shop::open(config));
  BV_TRY(send_all(market->entities(), 1, 2, [](std::uint64_t i) {
    return request<account::contract>(
        "account", i == 0 ? "outside-USD" : "ann",
        account::establish{i == 0 ? account::kind::outside : account::kind::wallet, "market", "USD", {}});
  }));
  growth found(std::move(name), "transfers", options);
  std::uint64_t paid = 0;
  for (const auto transfers : found.sizes()) {
    BV_TRY(send_all(market->entities(), 64, transfers - paid, [&](std::uint64_t i) {
      return request<account::contract>("account", "outside-USD",
                                        account::transfer{"t" + std::to_string(paid + i), "ann", {1, "USD"}, {}});
    }));
    paid = transfers;
    BV_TRY(market->wait_until_level());
    BV_ASSIGN(const auto asked, run_http_load(
                                    {market->http_port()}, 1, found.seconds_a_point(),
                                    [&](auto, auto) { return http_request(question, "market"); }, form));
    if (asked.failed > 0) return check_failed("a response was incomplete");
    found.add(what, transfers, asked.p50_ms, "ms");
  }
  return std::move(found).told({"each response was complete"});
}

constexpr std::string_view page_is_full = R"("nextAfter":20)", log_is_at_its_end = R"("atEnd":true)";

}  // namespace

result<bench_result> run_growth_history(const bench_options& options) {
  return measure_growth("growth-history", "the first 20 events of an account", options,
                        "GET /api/actors/account/outside-USD/events?limit=20", answers_with<page_is_full>());
}

result<bench_result> run_growth_rare(const bench_options& options) {
  return measure_growth("growth-rare", "the events of a rare type", options, "GET /api/events?type=opened&limit=20",
                        answers_with<log_is_at_its_end>());
}

}  // namespace bv::bench
