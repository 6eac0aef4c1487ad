#include "runtime/common/listing.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "base/hex.hpp"
#include "runtime/common/rejection.hpp"

namespace bv::common {
namespace {

constexpr std::size_t chunk_entries_min = 64;

auto bad_cursor() {
  return malformed("cursor_invalid", "the cursor was not returned by this list with this sort order", "cursor");
}

}  // namespace

bytes ascending(std::uint64_t number) {
  bytes sorted(8, '\0');
  for (int i = 7; i >= 0; --i, number >>= 8) sorted[static_cast<std::size_t>(i)] = static_cast<char>(number & 0xff);
  return sorted;
}

bytes newest_first(timestamp moment) { return ascending(~static_cast<std::uint64_t>(moment.ns)); }

bytes after_all(bytes_view prefix) {
  bytes next(prefix);
  while (!next.empty() && static_cast<unsigned char>(next.back()) == 0xff) next.pop_back();
  BV_ASSERT(!next.empty(), "every key begins with the letter of its table");
  next.back() = static_cast<char>(static_cast<unsigned char>(next.back()) + 1);
  return next;
}

std::string to_cursor(char mark, bytes_view place) {
  std::string text(1, mark);
  append_hex(text, place);
  return text;
}

result<bytes> from_cursor(char mark, std::string_view text) {
  if (text.size() < 3 || text[0] != mark) return bad_cursor();
  if (auto place = from_lower_hex(text.substr(1))) return std::move(*place);
  return bad_cursor();
}

result<std::vector<index_entry>> read_index(const runtime::projection_view& view, const index_range& range,
                                            const std::optional<bytes>& after, std::size_t count_max) {
  auto from = range.prefix + range.first;
  auto until = range.last.empty() ? after_all(range.prefix) : range.prefix + range.last;
  if (after && range.descending) until = std::min(until, range.prefix + *after);
  if (after && !range.descending) from = std::max(from, range.prefix + *after + '\0');
  std::vector<index_entry> found;
  if (from >= until) return found;
  BV_TRY(view.scan_first(from, until, range.descending, count_max, [&](bytes_view key, bytes_view value) {
    if (found.size() == count_max) return false;
    found.push_back({bytes(key.substr(range.prefix.size())), bytes(value)});
    return found.size() < count_max;
  }));
  return found;
}

result<std::optional<std::string>> fill_page(const runtime::projection_view& view, const index_range& range, char mark,
                                             const std::optional<std::string>& cursor, std::size_t limit,
                                             const std::function<result<bool>(const index_entry&)>& take) {
  std::optional<bytes> at;
  if (cursor && !cursor->empty()) {
    BV_ASSIGN(at, from_cursor(mark, *cursor));
  }
  std::size_t taken = 0, seen = 0;
  for (;;) {
    // One more than could be needed, so that a full last page knows that it is the last.
    // Mostly each entry makes a row: only where some have not, more are read at a time.
    const auto wanted =
        std::min(std::max(seen == 0 ? 0 : chunk_entries_min, limit + 1), rows_per_request_max + 1 - seen);
    BV_ASSIGN(const auto entries, read_index(view, range, at, wanted));
    for (const auto& entry : entries) {
      if (taken == limit || seen == rows_per_request_max) return to_cursor(mark, *at);
      BV_ASSIGN(const bool row, take(entry));
      taken += row ? 1 : 0;
      ++seen;
      at = entry.place;
    }
    if (entries.size() < wanted) return std::optional<std::string>{};
  }
}

}  // namespace bv::common
