#include "runtime/stored_data/key_expiry.hpp"

#include <set>

#include "base/schema/runtime/stored.hpp"
#include "runtime/stored_data/log_pages.hpp"

namespace bv::runtime {
namespace {

constexpr std::string_view keys_cursor = "retention/keys";

/// Returns whether there were any.
bool erase_expired_keys(stored::entity_snapshot& snapshot, timestamp moment) {
  return std::erase_if(snapshot.commands, [&](const auto& entry) { return entry.from_client && entry.at < moment; }) >
         0;
}

}  // namespace

result<bool> has_expired_keys(bytes_view snapshot, timestamp moment) {
  stored::entity_snapshot decoded;
  BV_TRY(stored::decode(snapshot, decoded));
  return !decoded.deleted && erase_expired_keys(decoded, moment);
}

result<retention_step> expire_snapshot_keys(storage::store& store, storage::shard_id shard, timestamp moment,
                                            timestamp now) {
  BV_ASSIGN(const auto cursor, store.log->read_cursor(keys_cursor, shard));
  BV_ASSIGN(const auto page, read_old_page(*store.log, shard, storage::log_index{cursor.value},
                                           store.derived->through(shard), moment - duration{1}, now));
  if (page.empty()) return retention_step{};
  std::set<bytes_view> entities;
  for (const auto& batch : page)
    BV_TRY(visit_batch_records(batch.data, [&](const auto& record, const auto&) -> result<void> {
      entities.insert(record.entity);
      return {};
    }));
  for (const auto text : entities) {
    BV_ASSIGN(const auto entity, entity_key::parse(text));
    BV_ASSIGN(auto row, store.derived->find(shard, entity));
    if (!row || !row->newest_snapshot || row->newest_snapshot->index > page.back().index) continue;
    stored::entity_snapshot snapshot;
    BV_TRY(stored::decode(row->newest_snapshot->data, snapshot));
    if (!erase_expired_keys(snapshot, moment)) continue;
    row->newest_snapshot->data = stored::encode(snapshot);
    BV_TRY(store.derived->replace_snapshot(shard, entity, *row->newest_snapshot));
  }
  store.log->write_cursor(keys_cursor, shard, storage::event_offset{page.back().index.value});
  return retention_step{.more = true};
}

}  // namespace bv::runtime
