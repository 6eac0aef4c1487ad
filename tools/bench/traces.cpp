#include "tools/bench/traces.hpp"

#include <future>

#include "actors/shared/processor/authorization.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/wallet/contracts/account.hpp"
#include "base/schema/sagas/saga.hpp"
#include "runtime/log/interest_in.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/harness/log_tail.hpp"
#include "tools/bench/loads/shop.hpp"

namespace bv::bench {
namespace {

/// The last is the one that is drawn: the first ones pay for what is made once.
constexpr std::uint64_t traced_rounds = 20;
constexpr std::chrono::seconds traced_within{60};

result<void> send_one(shop& to, const runtime::command_request& command) {
  return send_all(to.entities(), 1, 1, [&](std::uint64_t) { return command; });
}

/// From each round's command until the log has the event that ends it.
result<std::vector<runtime::flight_entry>> trace_last(
    shop& in, const runtime::event_interest& last,
    const std::function<runtime::command_request(std::uint64_t)>& command) {
  auto& flight = in.node().flight();
  const auto recording = flight.in_detail();
  std::vector<runtime::flight_entry> entries;
  for (std::uint64_t round = 0; round < traced_rounds; ++round) {
    BV_TRY(in.wait_until_level());
    std::promise<timestamp> ended;
    auto end = ended.get_future();
    const log_tail tail(in.node().events(), {last}, [&](const auto&) { ended.set_value(flight.now()); });
    const auto began = flight.now();
    BV_TRY(send_one(in, command(round)));
    if (end.wait_for(traced_within) != std::future_status::ready)
      return failure(error_kind::timeout, "not_ended", "it has not finished");
    entries = flight.since(began);
    std::erase_if(entries,
                  [began, until = end.get()](const auto& one) { return one.began < began || one.began > until; });
  }
  return entries;
}

}  // namespace

result<std::vector<runtime::flight_entry>> trace_checkout(const std::string& folder) {
  namespace cart = commerce::cart;
  auto config = quiet_config(folder + "/node");
  config.of<processor::mock_options>().approve_percent = 100;
  BV_ASSIGN(const auto in, shop::open(config));
  BV_TRY(in->stock(2, traced_rounds));
  const auto of = [](std::uint64_t round, const cart::command& wish) {
    return request<cart::contract>("cart", "c" + std::to_string(round), wish);
  };
  BV_TRY(send_all(in->entities(), 1, 2 * traced_rounds,
                  [&](std::uint64_t i) { return of(i / 2, cart::add_item{.sku = shop::sku(i % 2), .quantity = 1}); }));
  return trace_last(*in, runtime::interest_in<sagas::run::contract, sagas::run::completed>(),
                    [&](std::uint64_t round) { return of(round, cart::checkout{"o" + std::to_string(round)}); });
}

result<std::vector<runtime::flight_entry>> trace_transfer(const std::string& folder) {
  namespace account = payments::account;
  BV_ASSIGN(const auto in, shop::open(quiet_config(folder + "/node")));
  BV_TRY(send_one(*in, request<account::contract>("account", "outside-USD",
                                                  account::establish{account::kind::outside, "bank", "USD", {}})));
  BV_TRY(send_one(
      *in, request<account::contract>("account", "ann", account::establish{account::kind::wallet, "ann", "USD", {}})));
  return trace_last(*in, runtime::interest_in<account::contract, account::received>(), [](std::uint64_t round) {
    return request<account::contract>("account", "outside-USD",
                                      account::transfer{"t" + std::to_string(round), "ann", {100, "USD"}, {}});
  });
}

}  // namespace bv::bench
