#include "runtime/order/stamp_bound.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/mutation.hpp"

namespace bv::runtime {
namespace {

/// In shard 0, in nanoseconds. It stays when the shard is dropped, and a restore erases it.
constexpr std::string_view stamp_bound_cursor = "replication/stamp_bound";

}  // namespace

void stamp_bound::renew(timestamp clock) {
  if (covers(clock + lead / 2) || std::exchange(is_storing_, true)) return;
  const auto bound = clock + lead;
  const auto is_durable = std::make_shared<bool>(false);
  const auto store = [&journal = journal_, bound, is_durable] {
    if (!mutated("stamp-bound-not-stored"))
      journal.write_cursor(stamp_bound_cursor, {}, storage::event_offset{static_cast<std::uint64_t>(bound.ns)});
    *is_durable = journal.sync_cursor_page({}, 0).has_value();
  };
  execute_(store, [this, bound, is_durable] {
    is_storing_ = false;
    if (!*is_durable) return;
    stored_ = bound;
    on_raised_();
  });
}

timestamp read_stamp_bound(storage::journal& journal) {
  return {
      static_cast<std::int64_t>(journal.read_cursor(stamp_bound_cursor, {}).value_or(storage::event_offset{}).value)};
}

duration time_until_stamp_bound(storage::journal& journal, timestamp now) {
  return std::clamp<duration>(read_stamp_bound(journal) - now, duration::zero(), stamp_bound::lead);
}

}  // namespace bv::runtime
