#include "storage/cursors/cursor_pages.hpp"

#include <algorithm>
#include <tuple>

namespace bv::storage {

result<std::vector<stored_cursor>> sync_cursor_page(journal& log, const stored_cursor& after, std::size_t count_max) {
  if (auto* const pages = dynamic_cast<cursor_pages*>(&log)) return pages->sync_cursor_page(after, count_max);
  const auto precedes = [](const stored_cursor& left, const stored_cursor& right) {
    return std::tie(left.shard, left.subscription) < std::tie(right.shard, right.subscription);
  };
  BV_ASSIGN(auto cursors, log.sync_cursors([count_max](std::string_view) { return count_max > 0; }));
  std::erase_if(cursors, [&](const stored_cursor& cursor) { return !precedes(after, cursor); });
  std::ranges::sort(cursors, precedes);
  cursors.resize(std::min(cursors.size(), count_max));
  return cursors;
}

}  // namespace bv::storage
