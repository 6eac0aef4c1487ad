#include <algorithm>
#include <tuple>

#include "storage/journal.hpp"

namespace bv::storage {

result<std::vector<stored_cursor>> journal::sync_cursor_page(const stored_cursor& after, std::size_t count_max) {
  const auto precedes = [](const stored_cursor& left, const stored_cursor& right) {
    return std::tie(left.shard, left.subscription) < std::tie(right.shard, right.subscription);
  };
  BV_ASSIGN(auto cursors, sync_cursors([count_max](std::string_view) { return count_max > 0; }));
  std::erase_if(cursors, [&](const stored_cursor& cursor) { return !precedes(after, cursor); });
  std::ranges::sort(cursors, precedes);
  cursors.resize(std::min(cursors.size(), count_max));
  return cursors;
}

}  // namespace bv::storage
