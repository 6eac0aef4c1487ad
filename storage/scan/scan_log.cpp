#include "storage/scan/scan_log.hpp"

#include "base/assert.hpp"
#include "storage/holdings/held_shards.hpp"
#include "storage/log_rules.hpp"
#include "storage/replay.hpp"
#include "storage/rocks/log_db.hpp"

namespace bv::storage {
namespace {

template <class Log>
result<void> scan_pages(Log& log, shard_id shard, const record_visitor& visit, const std::function<bool()>& is_done) {
  const auto on_record = [&](const record_view&, std::span<const event_view> events, const entity_update& update) {
    visit(update.entity, update.version, events);
  };
  for (auto next = log.bounds(shard).first; next <= log.bounds(shard).last && !is_done();) {
    BV_ASSIGN(const auto page, log.read(shard, next, log_page_size_bytes));
    BV_ASSERT(!page.empty(), "a read within the bounds of a log returns a batch");
    for (const auto& batch : page) BV_TRY(for_each_update(shard, batch.index, batch.data, on_record));
    next = page.back().index.next();
  }
  return {};
}

template <class Log>
result<void> scan_shards(Log& log, std::uint16_t shards, const record_visitor& visit) {
  for (shard_id shard{0}; shard.value < shards; ++shard.value)
    BV_TRY(scan_pages(log, shard, visit, [] { return false; }));
  return {};
}

}  // namespace

result<void> scan_log(journal& log, std::uint16_t shards, const record_visitor& visit) {
  return scan_shards(log, shards, visit);
}

result<void> scan_log(const store_options& options, const record_visitor& visit) {
  BV_ASSIGN(const auto log, log_db::open_in_use(options));
  return scan_shards(*log, options.shards, visit);
}

result<void> scan_shard(const store_options& options, shard_id shard, const record_visitor& visit,
                        const std::function<bool()>& is_done) {
  BV_ASSIGN(const auto log, log_db::open_in_use(options));
  return scan_pages(*log, shard, visit, is_done);
}

result<void> check_directory_holds_all_shards(const store_options& options) {
  BV_ASSIGN(const auto log, log_db::open_in_use(options));
  return check_holds_all_shards(*log, options.shards);
}

}  // namespace bv::storage
