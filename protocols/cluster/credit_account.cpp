#include "protocols/cluster/credit_account.hpp"

#include <utility>

namespace bv::cluster {

struct credit_account::loan {
  loan(std::shared_ptr<credit_account> from, std::size_t size) : account(std::move(from)), cost(size) {}
  ~loan() { account->release(cost); }
  loan(const loan&) = delete;
  loan& operator=(const loan&) = delete;

  std::shared_ptr<credit_account> account;
  std::size_t cost;
};

runtime::frame_credit credit_account::lend(std::size_t cost) {
  uncollected_ += cost;
  return std::make_shared<const loan>(shared_from_this(), cost);
}

void credit_account::release(std::size_t cost) {
  constexpr auto step = runtime::interconnect::credit_step_bytes;
  const auto before = released_.fetch_add(cost, std::memory_order_relaxed);
  if (before >= step || before + cost < step) return;
  const std::lock_guard lock(guard_);
  if (on_step_) on_step_();
}

std::size_t credit_account::collect() {
  const auto released = released_.exchange(0, std::memory_order_relaxed);
  uncollected_ -= released;
  return released;
}

void credit_account::close() {
  const std::lock_guard lock(guard_);
  on_step_ = nullptr;
}

}  // namespace bv::cluster
