#pragma once

#include <functional>
#include <utility>

#include "runtime/entities/aggregate.hpp"
#include "runtime/gateway.hpp"
#include "runtime/metrics.hpp"
#include "runtime/random.hpp"

namespace bv::runtime {

class tracer;

/// What a companion may use. All callbacks come on the shard's actor, and never after the companion is
/// destroyed (passivation, loss of leadership, stop).
class companion_services {
 public:
  virtual ~companion_services() = default;
  virtual timestamp now() const = 0;
  virtual random_source& random() = 0;
  /// Null if nothing is traced.
  virtual tracer* tracing() { return nullptr; }
  /// Sends a command to any entity; to the companion's own entity too.
  virtual void ask(command_request request, receipt_handler answer) = 0;
  /// Reads the state of any entity.
  virtual void view(view_request request, view_handler answer) = 0;
  /// Runs `action` after `delay`. Not durable: what must survive is a wake-up of the state.
  virtual void after(duration delay, std::function<void()> action) = 0;
  /// As after(), and may drop the action of the previous call. A dropped action costs no wake-up.
  virtual void set_alarm(duration delay, std::function<void()> action) { after(delay, std::move(action)); }
  /// May drop the action of set_alarm().
  virtual void cancel_alarm() {}
  /// Wraps a handler so that another thread may call it, once: it then runs on the shard's actor, if the
  /// companion is still there.
  virtual std::function<void(result<bytes>)> on_shard(std::function<void(result<bytes>)> handler) = 0;
  /// Runs `work`, which may be slow, at once; or in a later turn, if the shard's other messages have waited too long.
  virtual void run_in_slice(std::function<void(bool was_postponed)> work) { work(false); }
  /// Adds one to `total`, unless a change of leader discards a state that the companion has received.
  /// `total` must outlive the shard.
  virtual void count_at_commit(counter& total) { total.add(); }
  /// False if a state or response that the companion has received may not be committed yet.
  [[nodiscard]] virtual bool all_committed() const { return true; }
  /// Runs `action` in a later turn, once all that the companion has received is committed; never, if the journal fails.
  virtual void when_committed(std::function<void()> action) { after({}, std::move(action)); }
};

/// The volatile side of an entity that acts on others: sees committed states only, so whatever it sends is
/// never undone by a crash. After a restart it is made anew and told the recovered state, so everything
/// that it sends must carry ids derived from the state. aggregate_type::continues_at_append() relaxes the first rule.
class companion {
 public:
  virtual ~companion() = default;
  /// The entity's committed state; once after spawning and after every commit of its events.
  virtual void committed(const entity_state& state, std::uint64_t version) = 0;
  /// Its approximate memory, in constant time. `state_size_bytes` is that of the entity's state.
  [[nodiscard]] virtual std::size_t size_bytes(std::size_t /*state_size_bytes*/) const { return 0; }
};

}  // namespace bv::runtime
