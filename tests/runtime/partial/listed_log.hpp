#pragma once

#include <string>
#include <vector>

#include "runtime/log/event_log.hpp"
#include "sim/world/event_heap.hpp"

namespace bv::runtime::partial_test {

/// One shard, in which each event has its own entity.
class listed_log final : public event_log {
 public:
  std::vector<logged_event> events;

  void add(std::string_view type) {
    const auto number = std::to_string(events.size() + 1);
    auto& event = events.emplace_back();
    event.offset = storage::event_offset{events.size()};
    event.entity = entity_key::trusted("default", type, number);
    event.version = 1;
    event.stamp = timestamp{static_cast<std::int64_t>(events.size())};
    event.payload = "payload " + number;
  }

  std::uint16_t shard_count() const override { return 1; }
  result<event_page> read(storage::shard_id, storage::event_offset after, std::size_t,
                          std::span<const event_interest> by) override {
    event_page page{.events = {}, .through = end({}), .at_end = true};
    for (const auto& event : events)
      if (event.offset > after && wanted(by, event.entity.type(), event.ordinal)) page.events.push_back(event);
    return page;
  }
  storage::event_offset end(storage::shard_id) const override { return storage::event_offset{events.size()}; }
  result<std::vector<logged_event>> history(const entity_key& entity, std::uint64_t, std::size_t) override {
    auto own = events;
    std::erase_if(own, [&](const logged_event& event) { return event.entity != entity; });
    return own;
  }
  std::shared_ptr<void> follow(growth_handler) override { return nullptr; }
};

inline void run_for(sim::event_heap& time, duration lasts) {
  bool is_over = false;
  time.after(lasts, [&] { is_over = true; });
  while (!is_over)
    if (!time.run_one()) time.pass_to(time.next().value());
}

}  // namespace bv::runtime::partial_test
