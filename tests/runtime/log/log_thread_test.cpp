#include "runtime/log/log_thread.hpp"

#include <doctest/doctest.h>

#include <future>

using namespace bv;
using namespace bv::runtime;

namespace {

/// Holds nothing, and says that it has grown when the test wants it.
class growing_log final : public event_log {
 public:
  std::uint16_t shard_count() const override { return 1; }
  result<event_page> read(storage::shard_id, storage::event_offset after, std::size_t,
                          std::span<const event_interest>) override {
    return event_page{{}, after, true};
  }
  storage::event_offset end(storage::shard_id) const override { return {}; }
  result<std::vector<logged_event>> history(const entity_key&, std::uint64_t, std::size_t) override { return {}; }
  std::shared_ptr<void> follow(growth_handler grown) override {
    grown_ = std::move(grown);
    return std::shared_ptr<void>(nullptr, [this](void*) { grown_ = nullptr; });
  }

  void grow() const { grown_({}, event_kinds::all()); }
  [[nodiscard]] bool is_followed() const { return grown_ != nullptr; }

 private:
  growth_handler grown_;
};

constexpr auto always = [](const event_kinds&) { return true; };

}  // namespace

TEST_CASE("log thread: what is new while a turn runs gets another") {
  growing_log log;
  std::promise<void> second;
  int turns = 0;
  log_thread thread(log, always, [&]() -> std::optional<duration> {
    if (++turns == 1)
      log.grow();
    else
      second.set_value();
    return std::nullopt;
  });
  log.grow();
  second.get_future().wait();
  thread.stop();
  CHECK(turns == 2);
  CHECK_FALSE(log.is_followed());
}

TEST_CASE("log thread: it runs again after its rest, though nothing is new") {
  growing_log log;
  std::promise<void> third;
  int turns = 0;
  log_thread thread(log, always, [&]() -> std::optional<duration> {
    if (++turns < 3) return duration::zero();
    third.set_value();
    return std::nullopt;
  });
  thread.wake();
  third.get_future().wait();
  thread.stop();
  CHECK(turns == 3);
}
