// What retention asks of a shard: an entity's whole state as a record of the log. It is replicated, backed up
// and replayed like every other, so wherever the log is, the entity is, whatever of its older records is gone.
#include <utility>

#include "base/mutation.hpp"
#include "runtime/shards/shard.hpp"

namespace bv::runtime {

void shard::record_state(const entity_key& who, std::function<void(result<void>)> done, bytes first) {
  if (!serving())
    return done(failure(error_kind::unavailable, "not_leader", "this node is not currently serving the shard"));
  with_entity(who, [this, done = std::move(done), first = std::move(first)](const result<entity*>& loaded) {
    if (!loaded) return done(failure(loaded.error()));
    if (failed_) return done(failure(*failed_));
    if (fenced_) return done(failure(*fenced_));
    if (!first.empty() && !(*loaded)->deleted && !mutated("state-written-without-command"))
      if (auto executed = execute_own(**loaded, first); !executed) return done(std::move(executed));
    write_state(**loaded);
    done({});
  });
}

/// Executes a command of the node itself, which has no ID and no response.
result<void> shard::execute_own(entity& who, bytes command) {
  const admitted_command own{
      .request = {.entity = who.key,
                  .command = std::move(command),
                  .command_id = {},
                  .from = {.principal = {}, .trace = {}, .correlation = {}, .source = origin::node},
                  .deadline = {},
                  .expected_version = {}},
      .answer = {},
      .admitted = around_.time.now()};
  BV_ASSIGN(const auto events, run_rules(who, own.request,
                                         context{.now = own.admitted,
                                                 .self = who.key,
                                                 .version = who.version,
                                                 .principal = {},
                                                 .command_id = {},
                                                 .random = random_.next(),
                                                 .known = around_.known}));
  if (events.empty()) return {};
  around_.measured.events.add(events.size());
  record(who, own, {}, 0, events, receipt{});
  return {};
}

void shard::write_state(entity& who) {
  if (who.last.value == 0) return;  // it has no records
  // Whoever reads back from the log's end stops at a batch whose first record of the entity is its state.
  if (pipeline_.holds(who)) seal();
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
