// A mirror keeps a byte-identical copy of another log's committed batches, and shows only whole causal prefixes of it:
//
//     stage() → journal → commit(): durable up to the cut → cut stored in the cell → applied in stamp order → time closed
//
// An effect has a greater stamp than its cause, so readers never see one without the other, also during a cut.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "base/entity_key.hpp"
#include "runtime/mirror/mirror_cut.hpp"

namespace bv::runtime {

/// Use it once node::start() has reported success. Threads: any; no call blocks. A handler is called once, on any
/// thread, possibly before the call returns, and must not block. Every call can fail with `starting`, `stopping`, or the
/// error of a failed disk write, which is final.
class mirror {
 public:
  using handler = std::function<void(result<void>)>;

  virtual ~mirror() = default;

  /// The last staged batch of each shard. It includes every stage() that has returned.
  [[nodiscard]] virtual std::vector<log_position> positions() const = 0;

  /// Verifies the batches, at least one, and appends them to the journal. They must be committed at the source, and continue the
  /// shard's position. `durable`, which may be empty, is called when they are on disk, unless this call fails. The caller
  /// bounds what is in flight. Errors, after which nothing is staged: `mirror_out_of_order`, `journal_corrupt`.
  virtual result<void> stage(storage::shard_id shard, std::vector<shared_bytes> batches, handler durable) = 0;

  /// Stores and applies a cut whose batches are all staged, then calls `applied`. Cursors that it omits keep their
  /// values. Cuts that wait are combined, and one that is older than the applied cut has no effect.
  /// Errors, after which a later cut may succeed: `mirror_out_of_order` (not staged, or not causal);
  /// `mirror_cut_incomplete` (retention has dropped records, and the states that replace them are after the cut).
  virtual void commit(mirror_cut next, handler applied) = 0;

  /// The stored cut that readers see completely. It is not causal until a new mirror has applied its first one.
  [[nodiscard]] virtual log_cut applied() const = 0;
  /// The same with all its cursors, as a promotion needs it.
  [[nodiscard]] virtual mirror_cut applied_with_cursors() const = 0;

  /// Calls `done` once a cut is applied in which the entity has at least `version`.
  /// Errors: `deadline_passed` after `timeout`; `overloaded`.
  virtual void when_applied(entity_key entity, std::uint64_t version, duration timeout, handler done) = 0;

  /// How many batches have been staged since the start that lacked records because of retention or erasure. Nothing needs
  /// a rebuild: entities continue from their state records, and read models of such types tolerate the gap.
  [[nodiscard]] virtual std::uint64_t reduced_batches() const = 0;

  /// Whether new batches can arrive. Views report it as staleness::leader_known. False at first.
  virtual void set_connected(bool connected) = 0;
};

}  // namespace bv::runtime
