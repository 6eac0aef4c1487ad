#include "tools/bench/loads/checkouts.hpp"

#include <algorithm>
#include <future>
#include <map>
#include <mutex>
#include <vector>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/contracts/payment.hpp"
#include "base/entity_key.hpp"
#include "base/schema/ordinal.hpp"
#include "base/schema/sagas/saga.hpp"
#include "runtime/log/interest_in.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/harness/closed_loop.hpp"
#include "tools/bench/harness/log_tail.hpp"
#include "tools/bench/loads/shop_meter.hpp"

namespace bv::bench {
namespace {

namespace cart = commerce::cart;
namespace inventory = commerce::inventory;
namespace order = commerce::order;
namespace payment = commerce::payment;

constexpr std::uint32_t checkouts_in_flight = 256;
/// Carts are filled before the clock starts; more than this a second is not expected.
constexpr double carts_per_second_max = 10'000;
constexpr double saga_seconds_max = 60;

std::string buyer(std::uint64_t number) { return "buyer-" + std::to_string(number); }

struct tally {
  std::vector<float> latencies_ms;
  std::uint64_t begun = 0, completed = 0, undone = 0, refused = 0;
};

/// Keeps `checkouts_in_flight` of them going: the end of each, which the log tells, begins the next.
class checkouts {
 public:
  checkouts(runtime::gateway& entities, const cart::checkout& as, std::uint64_t first, std::uint64_t carts,
            double seconds)
      : entities_(entities), as_(as), first_(first), began_at_(carts, 0), until_(wall_seconds() + seconds) {}

  void begin() {
    for (std::uint32_t i = 0; i < checkouts_in_flight; ++i) next();
  }

  /// The saga of a checkout has ended.
  void ended(const runtime::logged_event& event) {
    const auto id = event.entity.id();
    const auto number = std::stoull(std::string(id.substr(id.rfind('-') + 1)));
    {
      const std::lock_guard lock(mutex_);
      seen_.latencies_ms.push_back(static_cast<float>((wall_seconds() - began_at_[number - first_]) * 1e3));
      ++(event.ordinal == schema::ordinal_of<sagas::run::event, sagas::run::completed>() ? seen_.completed
                                                                                         : seen_.undone);
      --under_way_;
    }
    next();
  }

  bool wait(double seconds_max) {
    return over_.get_future().wait_for(std::chrono::duration<double>(seconds_max)) == std::future_status::ready;
  }

  /// Once it is over.
  tally& seen() { return seen_; }

 private:
  void next() {
    std::uint64_t number = 0;
    {
      const std::lock_guard lock(mutex_);
      const auto now = wall_seconds();
      if (seen_.begun == began_at_.size() || (now >= until_ && seen_.begun > 0)) {
        if (under_way_ == 0 && !std::exchange(told_, true)) over_.set_value();
        return;
      }
      number = first_ + seen_.begun;
      began_at_[seen_.begun++] = now;
      ++under_way_;
    }
    auto wish = as_;
    wish.order_id = order_id(number);
    entities_.ask(request<cart::contract>("cart", buyer(number), std::move(wish)),
                  [this](const result<runtime::receipt>& answer) {
                    if (answer) return;
                    {
                      const std::lock_guard lock(mutex_);
                      ++seen_.refused;
                      --under_way_;
                    }
                    next();
                  });
  }

  runtime::gateway& entities_;
  const cart::checkout& as_;
  const std::uint64_t first_;
  std::mutex mutex_;
  tally seen_;
  std::vector<double> began_at_;
  const double until_;
  std::uint64_t under_way_ = 0;
  bool told_ = false;
  std::promise<void> over_;
};

}  // namespace

std::string order_id(std::uint64_t number) {
  return with_placement_key("order-" + std::to_string(number), std::to_string(number));
}
std::string sku_of_line(std::uint64_t cart, std::uint64_t line) {
  return shop::sku((cart * 7 + line * 13) % checkout_skus);
}

result<std::uint64_t> audit_orders(shop& in, std::uint64_t orders) {
  std::map<std::string, std::int64_t> sold;
  std::uint64_t paid = 0;
  for (std::uint64_t i = 0; i < orders; ++i) {
    BV_ASSIGN(const auto bought, in.look<order::contract>("order", order_id(i)));
    BV_ASSIGN(const auto money, in.look<payment::contract>("payment", order_id(i)));
    const bool kept = bought.status == order::status::paid;
    if (!kept && bought.status != order::status::cancelled)
      return check_failed(order_id(i) + " is neither paid nor cancelled");
    if (kept != (money.status == payment::status::captured))
      return check_failed(order_id(i) + " and its payment disagree");
    if (kept && money.amount != bought.total) return check_failed(order_id(i) + " was paid another amount");
    if (!kept) continue;
    ++paid;
    for (const auto& line : bought.lines) sold[line.sku] += line.quantity;
  }
  for (std::uint32_t i = 0; i < checkout_skus; ++i) {
    BV_ASSIGN(const auto shelf, in.look<inventory::contract>("inventory", shop::sku(i)));
    if (shelf.reserved != 0 || shelf.sold != sold[shop::sku(i)] || shelf.available + shelf.sold != checkout_units)
      return check_failed("the stock of " + shop::sku(i) + " does not add up");
  }
  return paid;
}

result<bench_result> checkout_load::run(double seconds) {
  const auto carts = 1 + static_cast<std::uint64_t>(carts_per_second_max * seconds);
  const auto unfilled = std::max(filled_, ordered_ + carts) - filled_;
  BV_TRY(send_all(in_.entities(), filling_in_flight, unfilled * checkout_lines, [&](std::uint64_t i) {
    const auto number = filled_ + i / checkout_lines;
    return request<cart::contract>("cart", buyer(number),
                                   cart::add_item{.sku = sku_of_line(number, i % checkout_lines), .quantity = 1});
  }));
  filled_ += unfilled;

  BV_ASSIGN(auto meter, shop_meter::start(in_, seconds));
  checkouts going(in_.entities(), as_, ordered_, carts, seconds);
  {
    const log_tail ends(in_.node().events(),
                        {runtime::interest_in<sagas::run::contract, sagas::run::completed, sagas::run::compensated,
                                              sagas::run::parked>()},
                        [&](const runtime::logged_event& event) { going.ended(event); });
    going.begin();
    if (!going.wait(seconds + saga_seconds_max)) return check_failed("not every saga has come to an end");
  }
  auto& seen = going.seen();
  const auto done = seen.completed + seen.undone;
  BV_ASSIGN(const auto totals, meter.finish(done));
  bench_result said{.unit = "checkouts/s", .in_flight = checkouts_in_flight, .durability = "fsync"};
  fill_in(said, totals, done);
  said.p50_ms = quantile(seen.latencies_ms, 0.5);
  said.p99_ms = quantile(seen.latencies_ms, 0.99);
  if (seen.refused > 0) return check_failed(std::to_string(seen.refused) + " checkouts were rejected");
  ordered_ += seen.begun;
  paid_ += seen.completed;
  BV_ASSIGN(const auto paid, audit_orders(in_, ordered_));
  if (paid != paid_) return check_failed("the log and the orders have different sales counts");
  said.checks = {std::to_string(seen.completed) + " sagas completed, " + std::to_string(seen.undone) +
                     " were compensated, none is left",
                 "every order is paid by its payment or cancelled",
                 "available + sold is what was received, nothing is reserved"};
  return said;
}

}  // namespace bv::bench
