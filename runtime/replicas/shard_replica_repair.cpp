// What a replica does about corruption in its log: the half of it that is the shard's.
// What is repaired, and why that is safe, is in runtime/replication/log_repair.cpp.
#include <algorithm>
#include <string>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/replicas/shard_replica.hpp"
#include "runtime/replication/log_start.hpp"

namespace bv::runtime {
namespace {

using storage::log_index;

error unsound(std::string_view what) { return {error_kind::internal, "journal_corrupt", std::string(what)}; }

}  // namespace

void shard_replica::begin() {
  BV_ASSERT(group_ && !repair_, "a replica begins while its log is being repaired");
  const auto quarantined = read_quarantine(*around_.store.log, shard_);
  if (!quarantined) return fail(quarantined.error());
  if (*quarantined) return start_quarantined(**quarantined);
  auto began = around_.store.log->bounds(shard_).sound ? begin_group()
                                                       : failure(unsound("the start or end of the log is corrupt"));
  if (!began && storage::is_corruption(began.error()) && !repaired_nothing_) return repair(began.error());
  if (!began) return fail(began.error());
  if (started_) level_at_ = committed_;
  publish();
  take_in();
}

void shard_replica::on_corruption(log_index index, const error& why) {
  if (repair_ || failed_ || !group_) return;
  // The node reads its log before the replica starts. begin() or a later read finds that batch again.
  if (!started_ && !begun_ && !mutated("repair-before-start")) return;
  // It may be told late, of what is repaired by now.
  if (index.value > 0 && around_.store.log->read(shard_, index, 1)) return take_in();
  // Something that is read can't be, though each batch by itself can: no other node helps.
  if (index.value == 0 && repaired_nothing_) return fail(why);
  repaired_nothing_ = false;
  repair(why);
}

void shard_replica::repair(const error& why) {
  around_.notes({note_level::error, name() + " leaves its group until its log is repaired: " + describe(why)});
  leads_ = false;
  auto known = group_->status().members;
  if (known.servers.empty() && beginning_) known = beginning_->founders;
  members_.clear();
  for (const auto& one : known.servers) members_.push_back(node_id{one.id});
  // Not what the group holds to be committed: what this disk has there may still have to be cut.
  auto committed = std::max(committed_, taken_in_);
  if (const auto noted = around_.store.log->read_cursor(replication::committed_cursor, shard_))
    committed = std::max(committed, log_index{noted->value});
  repair_ = std::make_unique<replication::log_repair>(
      shard_, self_, committed,
      replication::log_repair::environment{.log = *around_.store.log,
                                           .peers = around_.peers,
                                           .host = around_.host,
                                           .others = [this] { return others(); },
                                           .tell =
                                               [this](const std::string& line) {
                                                 around_.notes({note_level::error, line});
                                               },
                                           .done =
                                               [this](const result<std::uint64_t>& outcome) {
                                                 around_.host.post([this, outcome] { on_repaired(outcome); });
                                               }});
  group_->on_journal_failed(why);  // whoever waits for it is answered
  stop_serving(leadership_lost());
  verifier_.reset();
  group_.reset();
  publish();
  around_.moved();
}

/// Also who has become a member since: those of then may all be gone.
std::vector<node_id> shard_replica::others() const {
  std::set<node_id> all(members_.begin(), members_.end());
  all.insert(reached_.begin(), reached_.end());
  all.erase(self_);
  return {all.begin(), all.end()};
}

void shard_replica::on_repaired(const result<std::uint64_t>& outcome) {
  if (failed_) return;
  if (!outcome) return fail(outcome.error());
  repair_.reset();
  repaired_nothing_ = *outcome == 0;
  around_.notes({note_level::warning,
                 name() + " has rejoined its group: " + std::to_string(*outcome) + " batches were repaired"});
  make_group();
  begin();
}

void shard_replica::answer(node_id from, replication::mend_request what) {
  replication::mend_answer said;
  // All of that is on this disk.
  said.committed = committed_.value;
  said.quarantined = quarantined_;
  using purpose = replication::mend_purpose;
  if (quarantined_ && what.purpose != purpose::check) said.committed = 0;
  if (verifier_ && what.purpose == purpose::dispute) verifier_->on_dispute();
  const bool wants_digest = what.purpose == purpose::compare || what.purpose == purpose::dispute;
  const auto later = group_ && wants_digest ? group_->digest().at_or_after(log_index{what.from}) : std::nullopt;
  if (group_) {
    const auto now = group_->status().raft;
    said.last = now.last.value;
    said.term = now.term.value;
    said.leads = now.serving;
  }
  around_.host.in_background([this, from, what, later, said = std::move(said), &log = *around_.store.log,
                              &host = around_.host, shard = shard_]() mutable {
    auto answer =
        std::make_shared<replication::mend_answer>(replication::answer_repair(log, shard, what, std::move(said)));
    if (later && !answer->entries.empty())
      if (const auto point = storage::read_digest_point(log, shard, log_index{what.from}, *later))
        answer->digest = point->digest;
    host.post([this, from, answer] {
      around_.peers.send({shard_.value, self_.value, from.value, std::move(*answer)});
    });
  });
}

void shard_replica::look_at_log() {
  const auto now_ms = around_.host.now_ms();
  if (!group_ || failed_ || looking_ || now_ms < look_at_ms_) return;
  looking_ = true;
  look_at_ms_ = now_ms + options_.between_looks_ms;
  around_.host.in_background(
      [this, size_bytes = options_.look_bytes, &integrity = around_.integrity, &host = around_.host, shard = shard_] {
        auto seen = std::make_shared<result<storage::log_survey>>(integrity.scrub(shard, size_bytes));
        host.post([this, seen] {
          looking_ = false;
          if (!*seen) return;
          if ((*seen)->at_end) repaired_nothing_ = false;
          if (!(*seen)->corrupt.empty())
            on_corruption((*seen)->corrupt.front(), unsound("a log scan found a corrupt batch"));
        });
      });
}

/// The journal says on_corruption() of what can be repaired.
void shard_replica::fail_unless_repaired(const error& why) {
  if (!storage::is_corruption(why)) fail(why);
}

}  // namespace bv::runtime
