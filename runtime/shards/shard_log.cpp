#include "runtime/shards/shard_log.hpp"

#include <algorithm>
#include <utility>

#include "storage/backup/epoch.hpp"

namespace bv::runtime {

/// A single node holds no elections: only a restore changes its term.
unreplicated_log::unreplicated_log(storage::journal& log, storage::shard_id shard)
    : log_(log),
      shard_(shard),
      next_{log.bounds(shard).last.next(), log.bounds(shard).last_offset.next(),
            std::max(storage::stored_term(log, shard), storage::term_number{1})} {}

void unreplicated_log::append(shared_bytes batch, storage::event_offset next_offset) {
  const auto index = next_.index;
  next_ = {index.next(), next_offset, next_.term};
  log_.append(shard_, index, std::move(batch));
}

}  // namespace bv::runtime
