// Where the log holds whole states of entities. These are keys of their own, because an entity's row is written without
// a look at the one before.
#include "storage/rocks/derived_keys.hpp"
#include "storage/rocks/rocks_derived.hpp"
#include "storage/rocks/status.hpp"

namespace bv::storage {

void put_state_place(rocksdb::WriteBatch& batch, shard_id shard, const entity_update& update) {
  if (update.state_at.value == 0) return;
  bytes place;
  put_varint(place, update.state_at.value);
  batch.Put(row_key('l', shard, update.entity.text()), place);
}

result<log_index> rocks_derived::state_at(shard_id shard, const entity_key& entity) {
  auto& staged = *stages_.at(shard.value);
  {
    const std::lock_guard lock(staged.mutex);
    for (const auto* rows : {&staged.fresh, &staged.draining})
      if (const auto found = rows->find(entity.text()); found != rows->end() && found->second.state_at.value > 0)
        return found->second.state_at;
  }
  std::string value;
  const auto status = db_->db().Get({}, row_key('l', shard, entity.text()), &value);
  if (status.IsNotFound()) return log_index{};
  BV_TRY(checked(status, "can't read where the state of " + entity.text() + " is"));
  return log_index{decoder(value).varint()};
}

}  // namespace bv::storage
