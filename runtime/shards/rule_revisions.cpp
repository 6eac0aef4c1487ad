#include "runtime/shards/rule_revisions.hpp"

#include <utility>

#include "base/schema/runtime/stored.hpp"
#include "storage/log_rules.hpp"
#include "storage/replay.hpp"

namespace bv::runtime {

result<void> rule_revisions::read(storage::store& store, storage::shard_id shard, storage::log_index& found_at) {
  const auto own_key = key();
  if (store.derived->certainly_absent(shard, own_key)) return {};
  BV_ASSIGN(const auto row, store.derived->find(shard, own_key));
  if (!row) return {};
  found_at = row->last;
  BV_ASSIGN(const auto page, store.log->read(shard, found_at, 1));
  if (page.empty()) return storage::missing_batch(shard, found_at);
  bytes_view newest;
  BV_TRY(storage::for_each_update(shard, found_at, page.front().data, [&](const auto& record, auto, const auto&) {
    if (record.entity == own_key.text()) newest = record.reply;
  }));
  stored::rule_revisions list;
  BV_TRY(stored::decode(newest, list));
  for (const auto& listed : list.types) entries_[listed.type] = {listed.revision, listed.complete};
  return {};
}

storage::log_index rule_revisions::load(storage::store& store, storage::shard_id shard, const by_type& running) {
  *this = {};
  storage::log_index found_at;
  const bool readable = read(store, shard, found_at).has_value();
  for (const auto& [type, revision] : running) {
    auto& listed = entries_[type];
    if (!readable || listed.revision != revision) {
      listed = {revision, false};
      unsaved_ = true;
    }
    if (!listed.complete) outdated_.insert(type);
  }
  return found_at;
}

void rule_revisions::complete() {
  for (const auto& type : std::exchange(outdated_, {})) entries_[type].complete = true;
  unsaved_ = true;
}

bytes rule_revisions::save() {
  unsaved_ = false;
  stored::rule_revisions list;
  for (const auto& [type, listed] : entries_)
    if (listed.revision != 0 || !listed.complete) list.types.push_back({type, listed.revision, listed.complete});
  return stored::encode(list);
}

}  // namespace bv::runtime
