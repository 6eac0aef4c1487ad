#include "actors/feed/views/score_cache.hpp"

#include <utility>

#include "actors/feed/views/keys.hpp"

namespace bv::feed {

result<score_cache::lookup> score_cache::find(const table& all, std::span<const std::uint64_t> numbers,
                                              std::size_t slots_max) {
  BV_ASSIGN(const auto changes, row_or_default<stored::ref>(all, keys::score_change_count));
  BV_TRY(drop_changed(all, std::exchange(change_count_, changes.number), slots_max));
  lookup found{.change_count = change_count_};
  for (const auto number : numbers) {
    if (const auto slot = number % slots_max; slot < slots_.size() && slots_[slot].number == number)
      found.known.push_back(slots_[slot]);
    else
      found.missing.push_back(number);
  }
  return found;
}

result<void> score_cache::insert(const table& all, std::span<const scored_post> posts, std::uint64_t change_count,
                                 std::size_t slots_max) {
  for (const auto& post : posts) {
    const auto slot = post.number % slots_max;
    if (slot >= slots_.size()) slots_.resize(slot + 1);
    slots_[slot] = post;
  }
  return drop_changed(all, change_count, slots_max);
}

result<void> score_cache::drop_changed(const table& all, std::uint64_t change_count, std::size_t slots_max) {
  if (slots_.empty() || change_count == change_count_) return {};
  const key_range range{.prefix = std::string(keys::score_changes), .after = sortable(change_count)};
  auto outcome =
      all.scan<stored::ref>(range, change_count_ - change_count, [&](std::string_view key, stored::ref post) {
        if (key != sortable(change_count + 1)) return false;
        ++change_count;
        if (const auto slot = post.number % slots_max; slot < slots_.size()) slots_[slot] = {};
        return true;
      });
  if (change_count != change_count_) slots_.clear();
  return outcome;
}

}  // namespace bv::feed
