#include "storage/parts/shard_reader.hpp"

#include <optional>
#include <utility>

#include "storage/backup/cursors.hpp"
#include "storage/cursors/history_key.hpp"

namespace bv::storage {
namespace {

constexpr std::size_t current_cursors_page_size = 256, history_page_size = 16'384;
constexpr int cursor_read_attempts_max = 3;

class cursor_collector {
 public:
  cursor_collector(shard_reader& source, shard_id shard) : source_(source), shard_(shard) {}

  /// Adds the cursors after `after` and before `end`. An empty `end` is no limit.
  result<void> add(std::string after, std::string_view end, std::size_t page_size) {
    while (true) {
      BV_ASSIGN(auto page, source_.cursors(shard_, after, page_size));
      is_mixed = is_mixed || std::exchange(node_, page.node).value_or(page.node) != page.node;
      const bool is_last = page.cursors.size() < page_size;
      if (!is_last) after = page.cursors.back().subscription;
      for (auto& cursor : page.cursors) {
        if (!end.empty() && cursor.subscription >= end) return {};
        if (is_portable_cursor(cursor.subscription)) cursors.push_back(std::move(cursor));
      }
      if (is_last) return {};
    }
  }

  std::vector<stored_cursor> cursors;
  bool is_mixed = false;  ///< more than one node has responded

 private:
  shard_reader& source_;
  const shard_id shard_;
  std::optional<std::uint64_t> node_;
};

}  // namespace

result<cursor_page> journal_reader::cursors(shard_id shard, const std::string& after, std::size_t count_max) {
  BV_ASSIGN(auto page, log_.sync_cursor_page({after, shard, {}}, count_max));
  std::erase_if(page, [shard](const stored_cursor& cursor) { return cursor.shard != shard; });
  return cursor_page{0, std::move(page)};
}

result<std::vector<stored_cursor>> read_portable_cursors(shard_reader& source, shard_id shard, bool with_history) {
  const auto history_end = std::string(history_prefix) + '\x7f';
  for (int attempt = 0; attempt < cursor_read_attempts_max; ++attempt) {
    cursor_collector collected(source, shard);
    BV_TRY(collected.add({}, history_prefix, current_cursors_page_size));
    BV_TRY(collected.add(history_end, {}, current_cursors_page_size));
    if (with_history) BV_TRY(collected.add(std::string(history_prefix), history_end, history_page_size));
    if (!collected.is_mixed) return std::move(collected.cursors);
  }
  return failure(error_kind::unavailable, "shard_unavailable",
                 "no replica stayed reachable while the shard's cursors were read",
                 "shard " + std::to_string(shard.value));
}

}  // namespace bv::storage
