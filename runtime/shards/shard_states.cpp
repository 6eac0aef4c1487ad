// What retention asks of a shard: an entity's whole state as a record of the log. It is replicated, backed up
// and replayed like every other, so wherever the log is, the entity is, whatever of its older records is gone.
#include <utility>

#include "base/mutation.hpp"
#include "runtime/shards/shard.hpp"
#include "storage/coding.hpp"
#include "storage/expiry.hpp"

namespace bv::runtime {

result<void> shard::check_writable() const {
  if (serving()) return {};
  return failure(error_kind::unavailable, "not_leader", "this node is not currently serving the shard");
}

void shard::record_state(const entity_key& who, std::function<void(result<void>)> done, bytes first,
                         storage::log_index earlier_state) {
  if (!serving()) return done(check_writable());
  with_entity(who,
              [this, done = std::move(done), first = std::move(first), earlier_state](const result<entity*>& loaded) {
                if (!loaded) return done(failure(loaded.error()));
                if (failed_) return done(failure(*failed_));
                if (fenced_) return done(failure(*fenced_));
                if (!first.empty() && !(*loaded)->deleted && !mutated("state-written-without-command"))
                  if (auto executed = execute_own(**loaded, first); !executed) return done(std::move(executed));
                write_state(**loaded, earlier_state);
                done({});
              });
}

/// Executes a command of the node itself, which has no ID and no response.
result<void> shard::execute_own(entity& who, bytes command) {
  admitted_command own{.request = {.entity = who.key,
                                   .command = std::move(command),
                                   .command_id = {},
                                   .from = {.principal = {}, .trace = {}, .correlation = {}, .source = origin::node},
                                   .deadline = {},
                                   .expected_version = {}},
                       .answer = {},
                       .admitted = around_.time.now()};
  BV_ASSIGN(const auto events, run_rules(who, own, around_.known, own.admitted));
  if (events.empty()) return {};
  around_.measured.events.add(events.size());
  record(who, own, {}, 0, events, receipt{});
  return {};
}

void shard::write_state(entity& who, storage::log_index earlier_state) {
  if (who.last.value == 0) return;  // it has no records
  // Whoever reads back from the log's end stops at a batch whose first record of the entity is its state.
  if (pipeline_.holds(who)) seal();
  const auto now = around_.time.now();
  who.remembered.forget_before(keys_expired_before_);  // not by the clock: calls are repeated after an outage
  const auto state = encode_snapshot(who);
  auto entry = bare_record(who);
  entry.state = state;
  const auto needed_after = who.deleted ? std::nullopt : who.type->needs_events_after(*who.state);
  bytes link;
  if (earlier_state.value > 0 || needed_after) storage::put_varint(link, earlier_state.value);
  if (needed_after) storage::put_varint(link, *needed_after);
  entry.reply = link;
  pipeline_.add(who, entry, {});
  take_snapshot(who, now);
  seal_when_idle();
}

void shard::keep_alive(const entity_key& who, std::function<void(result<void>)> done) {
  if (!serving()) return done(check_writable());
  with_entity(who, [this, done = std::move(done)](const result<entity*>& loaded) {
    if (!loaded) return done(failure(loaded.error()));
    if (serving() && (*loaded)->last.value > 0) {
      pipeline_.add(**loaded, bare_record(**loaded), {});
      seal_when_idle();
    }
    done(check_writable());
  });
}

result<void> shard::load_horizon() {
  horizon_entity_ = {};
  horizon_entity_.key = storage::horizon_key();
  BV_ASSIGN(const auto row, around_.store.derived->find(id_, horizon_entity_.key));
  if (!row) return {};
  horizon_entity_.version = row->version;
  horizon_entity_.last = row->last;
  return {};
}

bool shard::has_expired(const entity_key& who, storage::log_index last) const {
  return last.value > 0 && last.value <= horizon_entity_.version && who.type() == storage::expiring_type;
}

result<void> shard::expire_through(storage::log_index index) {
  BV_TRY(check_writable());
  if (index.value <= horizon_entity_.version) return {};
  horizon_entity_.version = index.value;
  pipeline_.add(horizon_entity_, bare_record(horizon_entity_), {});
  seal_when_idle();
  for (auto next = live_.by_use().begin(); next != live_.by_use().end();)
    if (entity& who = **next++; has_expired(who.key, who.last)) live_.extract(who);
  report_live_entities();
  return {};
}

void shard::expire_keys_before(timestamp moment) {
  keys_expired_before_ = moment;
  for (auto* const who : live_.by_use()) {
    const auto count = who->remembered.oldest_first().size();
    who->remembered.forget_client_keys_before(moment);
    if (who->remembered.oldest_first().size() < count) update_size(*who);
  }
}

}  // namespace bv::runtime
