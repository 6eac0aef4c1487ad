#include "actors/runtime/log/event_log.hpp"

#include <numeric>
#include <utility>

namespace bv::runtime {

std::uint64_t total_of(const log_cursor& cursor) {
  return std::accumulate(cursor.offsets.begin(), cursor.offsets.end(), std::uint64_t{0},
                         [](std::uint64_t sum, storage::event_offset at) { return sum + at.value; });
}

log_cursor ends_of(const event_log& log) {
  log_cursor all;
  for (std::uint16_t i = 0; i < log.shard_count(); ++i) all.offsets.push_back(log.end(storage::shard_id{i}));
  return all;
}

result<bool> read_on(event_log& log, log_cursor& at, std::size_t size_bytes_max, std::span<const event_interest> wanted,
                     const std::function<result<void>(event_page&)>& take, std::uint16_t* turn) {
  bool more = false;
  const std::size_t first = turn ? std::exchange(*turn, 0) : 0, count = at.offsets.size();
  for (std::size_t i = 0; i < count; ++i) {
    const storage::shard_id shard{static_cast<std::uint16_t>((first + i) % count)};
    auto& offset = at.offsets[shard.value];
    if (offset >= log.end(shard)) continue;
    BV_ASSIGN(auto page, log.read(shard, offset, size_bytes_max, wanted));
    offset = page.through;
    more = more || !page.at_end;
    BV_TRY(take(page));
    if (more && turn) {
      *turn = static_cast<std::uint16_t>((shard.value + 1) % count);
      break;
    }
  }
  return more;
}

}  // namespace bv::runtime
