#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/edge/live/event_page.hpp"
#include "runtime/shard_of.hpp"

namespace bv::edge {

/// The aggregate types that a changing set of filters wants of each shard. Reading only these of a shard that the node
/// does not hold keeps the other events off the network. Whole types are counted, which includes their membership changes.
class interest_counts {
 public:
  explicit interest_counts(std::uint16_t shard_count) : shard_count_(shard_count) {}

  void add(const event_filter& filter) { change(filter, +1); }
  void remove(const event_filter& filter) { change(filter, -1); }

  /// Empty for all events. Nothing if no filter wants an event of the shard.
  [[nodiscard]] std::optional<std::vector<runtime::event_interest>> of(storage::shard_id shard) const {
    std::vector<runtime::event_interest> interests;
    if (unfiltered_ > 0) return interests;
    for (const auto place : {every_shard, std::int32_t{shard.value}})
      for (auto next = counts_.lower_bound({place, {}}); next != counts_.end() && next->first.first == place; ++next)
        if (place == every_shard || !counts_.contains({every_shard, next->first.second}))
          interests.push_back({next->first.second});
    if (interests.empty()) return std::nullopt;
    return interests;
  }

 private:
  static constexpr std::int32_t every_shard = -1;

  void change(const event_filter& filter, int difference) {
    if (const auto& entity = filter.entity())
      return change(runtime::shard_of(*entity, shard_count_).value, entity->type(), difference);
    if (filter.interests().empty()) unfiltered_ += difference;
    for (const auto& interest : filter.interests()) change(every_shard, interest.type, difference);
  }

  void change(std::int32_t place, std::string_view type, int difference) {
    const auto entry = counts_.try_emplace({place, std::string(type)}).first;
    entry->second += difference;
    if (entry->second == 0) counts_.erase(entry);
  }

  std::uint16_t shard_count_;
  std::int64_t unfiltered_ = 0;
  std::map<std::pair<std::int32_t, std::string>, std::int64_t> counts_;  ///< by shard and type
};

}  // namespace bv::edge
