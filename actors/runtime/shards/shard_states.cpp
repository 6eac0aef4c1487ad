// What retention asks of a shard: an entity's whole state as a record of the log. It is replicated, backed up
// and replayed like every other, so wherever the log is, the entity is, whatever of its older records is gone.
#include <utility>

#include "actors/runtime/shards/shard.hpp"
#include "base/mutation.hpp"

namespace bv::runtime {

void shard::record_state(const entity_key& who, std::function<void(result<void>)> done) {
  if (!serving())
    return done(failure(error_kind::unavailable, "not_leader", "this node is not currently serving the shard"));
  with_entity(who, [this, done = std::move(done)](const result<entity*>& loaded) {
    if (!loaded) return done(failure(loaded.error()));
    if (failed_) return done(failure(*failed_));
    write_state(**loaded);
    done({});
  });
}

void shard::write_state(entity& who) {
  if (who.last.value == 0) return;  // it has no records
  // Whoever reads back from the log's end stops at a batch whose first record of the entity is its state.
  if (pipeline_.holds(who)) pipeline_.seal(around_.time.now());
  const auto now = around_.time.now();
  who.remembered.forget_before(now - around_.bounds.remember_for);  // as its next command would do
  const auto state = encode_snapshot(who);
  auto entry = bare_record(who);
  entry.state = state;
  pipeline_.add(who, entry, {});
  take_snapshot(who, now);
  seal_when_idle();
}

}  // namespace bv::runtime
