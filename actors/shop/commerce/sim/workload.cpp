#include "actors/shop/commerce/sim/workload.hpp"

#include <algorithm>
#include <bitvelocity/simulation/playbook.hpp>
#include <bitvelocity/simulation/scenario.hpp>
#include <bitvelocity/toolkit/basics.hpp>
#include <string>
#include <utility>

namespace bv::sim {
namespace {

using runtime::random_source;

using lots::happens;
using lots::time_in;
using lots::up_to;

/// One user's way through the shop, step by step.
class shopper {
 public:
  shopper(const shopper_mix& of, const std::vector<shelf>& shelves, std::string user, std::uint64_t seed)
      : of_(of), shelves_(shelves), cart_("cart/" + user), chance_(seed) {}

  void go_shopping(const std::string& order_id) {
    const auto skus = fill_cart();
    if (happens(of_.change_percent, chance_)) change_cart(skus);
    if (happens(of_.leave_percent, chance_)) return;
    think();
    ask(cart_, "checkout", R"({"orderId": ")" + order_id + "\"}", false);
    deal_with("order/" + order_id);
  }

  /// What somebody does who has the same cart open elsewhere.
  void meddle(const std::string& order_id) {
    const auto skus = fill_cart();
    change_cart(skus);
    if (chance_.below(2) == 0) return;
    think();
    ask(cart_, "checkout", R"({"orderId": ")" + order_id + "\"}", true);
  }

  void think() {
    if (const auto time = time_in(of_.think, chance_); time > duration{}) wait(time);
  }
  std::vector<client_step> steps() && { return std::move(steps_); }
  /// Orders whose money was asked back after they had arrived: somebody else decides.
  [[nodiscard]] const std::vector<std::string>& returns() const { return returns_; }

 private:
  void wait(duration time) {
    // In place: of a temporary that is moved g++ 12 believes, with -O2, that it is not initialised.
    steps_.emplace_back(std::in_place_type<wait_step>, time);
  }
  void ask(const std::string& entity, std::string command, std::string body = "{}", bool optional = true) {
    const auto copies = happens(of_.duplicate_percent, chance_) ? 1 + up_to(3, chance_) : 1;
    steps_.push_back(ask_step{entity, std::move(command), std::move(body), copies, optional});
  }

  void await(const std::string& order, std::vector<std::string> statuses) {
    steps_.push_back(await_step{order, "status", std::move(statuses), std::chrono::minutes{2}, false});
  }

  std::vector<std::string> fill_cart() {
    std::vector<std::string> skus;
    const auto lines = std::min<std::size_t>(up_to(of_.lines_max, chance_), shelves_.size());
    while (skus.size() < lines) {
      const auto& sku = shelves_[draw_shelf(shelves_.size(), of_.skew_percent, chance_)].sku;
      // A shelf that everybody wants is drawn over and over: twice is enough.
      if (!skus.empty() && std::find(skus.begin(), skus.end(), sku) != skus.end()) break;
      skus.push_back(sku);
      ask(cart_, "addItem",
          R"({"sku": ")" + sku + R"(", "quantity": )" + std::to_string(up_to(of_.quantity_max, chance_)) + "}");
      // Without a lot if nobody does: the same seed goes on giving the same run.
      if (of_.look_percent > 0 && happens(of_.look_percent, chance_)) steps_.push_back(view_step{.entity = cart_});
      if (of_.stale_look_percent > 0 && happens(of_.stale_look_percent, chance_))
        steps_.push_back(view_step{.entity = cart_, .stale = true});
      think();
    }
    return skus;
  }

  void change_cart(const std::vector<std::string>& skus) {
    const auto& sku = skus[chance_.below(skus.size())];
    steps_.push_back(view_step{.entity = cart_});
    if (skus.size() > 1 && chance_.below(2) == 0)
      ask(cart_, "removeItem", R"({"sku": ")" + sku + "\"}");
    else
      ask(cart_, "setQuantity",
          R"({"sku": ")" + sku + R"(", "quantity": )" + std::to_string(up_to(of_.quantity_max, chance_)) + "}");
  }

  void deal_with(const std::string& order) {
    const auto lot = chance_.below(100);
    const bool cancels = lot < of_.cancel_percent;
    if (cancels && chance_.below(2) == 0) {
      // While the checkout runs: it takes some milliseconds, the order is there after the first few.
      wait(std::chrono::milliseconds{chance_.below(40)});
      ask(order, "requestCancellation", R"({"reason": "changed my mind"})");
      return await(order, {"cancelled"});
    }
    await(order, {"paid", "cancelled"});
    if (cancels) {
      think();
      ask(order, "requestCancellation", R"({"reason": "changed my mind"})");
      return await(order, {"cancelled"});
    }
    const bool wants_money_back = lot < of_.cancel_percent + of_.refund_percent;
    const bool delivered =
        wants_money_back ? chance_.below(2) == 0 : lot < of_.cancel_percent + of_.refund_percent + of_.deliver_percent;
    if (delivered) {
      think();
      ask(order, "ship", R"({"trackingCode": "1Z999AA10123456784"})");
      think();
      ask(order, "deliver");
    }
    if (!wants_money_back) return;
    think();
    ask(order, "requestRefund", R"({"reason": "arrived broken"})");
    if (delivered) returns_.push_back(order);
    await(order, {"refunded", "cancelled"});
  }

  const shopper_mix& of_;
  const std::vector<shelf>& shelves_;
  const std::string cart_;
  random_source chance_;
  std::vector<client_step> steps_;
  std::vector<std::string> returns_;
};

/// Somebody of the shop who looks at what customers have sent back.
std::vector<client_step> judge_returns(const std::vector<std::string>& orders, random_source chance) {
  std::vector<client_step> steps;
  const auto ask = [&](const std::string& order, std::string command, std::string body) {
    steps.push_back(ask_step{order, std::move(command), std::move(body), 1, true});
  };
  for (const auto& order : orders) {
    steps.push_back(await_step{order, "request", {"refund"}, std::chrono::minutes{2}, false});
    const auto lot = chance.below(10);
    if (lot == 0)
      ask(order, "declineRefund", R"({"reason": "worn for a month"})");
    else
      ask(order, "acceptRefund", lot < 7 ? R"({"everything": true, "restock": true})" : R"({"everything": true})");
  }
  return steps;
}

}  // namespace

std::size_t draw_shelf(std::size_t shelves, std::uint32_t skew_percent, random_source& chance) {
  BV_ASSERT(shelves > 0, "a shopper needs an inventory item");
  // Weights 1/rank^s in whole numbers; between two whole exponents they are mixed. No pow(): it may differ from one
  // machine to the next.
  constexpr std::uint64_t one = std::uint64_t{1} << 30;
  const auto weight = [&](std::uint64_t rank) {
    std::uint64_t lower = one;
    for (auto left = skew_percent / 100; left > 0; --left) lower /= rank;
    const auto share = skew_percent % 100;
    return ((100 - share) * lower + share * (lower / rank)) / 100 + 1;
  };
  std::uint64_t sum = 0;
  for (std::size_t i = 1; i <= shelves; ++i) sum += weight(i);
  auto lot = chance.below(sum);
  std::size_t chosen = 0;
  for (; lot >= weight(chosen + 1); ++chosen) lot -= weight(chosen + 1);
  return chosen;
}

void read_workload(table_reader& root, plan& drawn, std::uint64_t seed) {
  shopper_mix wanted;
  read_section(root, "workload", [&](table_reader& keys) {
    format::describe(keys, wanted);
    if (root.has("workload") && !root.has("shelf"))
      keys.complain(keys.where(), "[workload] needs at least one `[[shelf]]` to buy from");
  });
  const auto shelves = shelves_of(drawn);
  if (wanted.users == 0 || shelves.empty()) return;
  for (auto& each : make_clients(wanted, shelves, drawn.where.nodes, seed)) drawn.clients.push_back(std::move(each));
}

std::vector<client_script> make_clients(const shopper_mix& of, const std::vector<shelf>& shelves, std::uint16_t nodes,
                                        std::uint64_t seed) {
  std::vector<client_script> clients;
  duration start{};
  for (std::uint32_t i = 1; i <= of.users; ++i) {
    const auto user = "u" + std::to_string(i);
    const auto seed_of = [&](const std::string& part) { return runtime::derive_seed(seed, "workload/" + user + part); };
    random_source chance(seed_of(""));
    start += time_in(of.arrival, chance);
    const auto node = static_cast<std::uint16_t>((i - 1) % nodes);

    shopper first(of, shelves, user, seed_of("/steps"));
    const auto trips = up_to(of.trips_max, chance);
    for (std::uint32_t trip = 1; trip <= trips; ++trip) {
      if (trip > 1) first.think();
      first.go_shopping("o-" + user + "-" + std::to_string(trip));
    }
    if (!first.returns().empty())
      clients.push_back(
          {user + "m", "merchant", start, node, judge_returns(first.returns(), random_source(seed_of("m/steps")))});
    clients.push_back({user, "", start, node, std::move(first).steps()});

    if (!happens(of.second_device_percent, chance)) continue;
    shopper second(of, shelves, user, seed_of("b/steps"));
    second.meddle("o-" + user + "b-1");
    clients.push_back({user + "b", user, start + time_in(of.think, chance), node, std::move(second).steps()});
  }
  return clients;
}

}  // namespace bv::sim
