#pragma once

#include <map>
#include <string>

#include "runtime/replication/types.hpp"
#include "storage/backup/cursors.hpp"

namespace bv::runtime {

/// Advances a shard's subscription cursors to those of peers. A peer sends its cursors when it connects, before the
/// logs are compared. Cursors of another history would skip events of this one, so they can be taken back.
class peer_cursors {
 public:
  peer_cursors(storage::journal& log, storage::cursor_writer& writer, storage::shard_id shard)
      : log_(log), writer_(writer), shard_(shard) {}

  /// `source`: 0 if the cursor is never to be taken back.
  void advance(const std::string& name, storage::event_offset offset, replication::server_id source) {
    const auto known = log_.read_cursor(name, shard_);
    if (!known || *known >= offset) return;
    writer_.write(name, shard_, offset);
    if (source.value != 0) moves_[name] = {source, *known, offset};
  }

  /// Takes back the peer's cursors, unless they have moved since.
  void revert(replication::server_id peer) {
    for (auto& [name, move] : moves_) {
      if (move.source != peer) continue;
      move.source = {};
      if (const auto known = log_.read_cursor(name, shard_); known && *known == move.after)
        writer_.write(name, shard_, move.before);
    }
  }

 private:
  struct cursor_move {
    replication::server_id source;
    storage::event_offset before, after;
  };
  storage::journal& log_;
  storage::cursor_writer& writer_;
  const storage::shard_id shard_;
  std::map<std::string, cursor_move> moves_;
};

}  // namespace bv::runtime
