// The parts of a node that concern the integrity of its log: quarantine, the scrub without Raft, and the full check.
#include <caf/send.hpp>
#include <thread>
#include <utility>

#include "runtime/integrity/log_check.hpp"
#include "runtime/node/node_parts.hpp"

namespace bv::runtime {
namespace {

constexpr duration check_response_timeout = std::chrono::seconds{10};
/// A peer learns of a commit shortly after this node. The total is for all requests of one check to one peer.
constexpr duration check_lag_poll = std::chrono::milliseconds{50}, check_lag_total_max = std::chrono::seconds{5};

checked_peer peer_to_check(const members::node& member, shard_links& links, batch_fetcher& fetcher,
                           const std::stop_token& stop) {
  const auto fetch = [peer = node_id{member.id}, waited = std::make_shared<duration>(), &links, &fetcher, stop](
                         storage::shard_id shard, storage::log_index from, storage::log_index through) {
    const auto send = [&](std::uint64_t session) {
      const replication::mend_request request{from.value, through.value, session, replication::mend_purpose::check};
      return links.understands(peer, feature::log_mending) && links.send(peer, shard, replication::body(request));
    };
    for (;; *waited += check_lag_poll) {
      auto response = fetcher.fetch(send, check_response_timeout, stop);
      if (!response || response->committed >= from.value || response->quarantined || *waited >= check_lag_total_max)
        return response;
      std::this_thread::sleep_for(check_lag_poll);  // tidy-allow: sleep: peers do not announce their commit index
    }
  };
  return {member.name, fetch};
}

}  // namespace

const log_integrity& node::integrity() const { return parts_->integrity; }

void node::parts::watch_integrity() {
  ways.watch(integrity);
  log.watch(integrity);
  integrity.on_quarantine([this](const error& why) {
    for (const auto& [name, read_model] : known.by_name) read_model->withdraw(why);
    for (const auto& standing : standings) standing->resting.store(false, std::memory_order_relaxed);
    log.wake_readers();
  });
  if (!options.cluster && options.scrub_interval > duration::zero()) scrub_later(recoverers.front(), {});
}

/// The shards take turns, so that each is read once per interval.
void node::parts::scrub_later(const caf::actor& worker, storage::shard_id shard) {
  const auto step = [this, shard, weak = worker.address()] {
    const auto survey = integrity.scrub(shard, replication::group_options{}.look_bytes);
    if (survey && !survey->corrupt.empty()) report_damage(shard, survey->corrupt.front());
    if (const auto self = caf::actor_cast<caf::actor>(weak))
      scrub_later(self, shard.next().value == options.shards ? storage::shard_id{} : shard.next());
  };
  caf::delayed_anon_send(worker, options.scrub_interval / options.shards, background_work{{}, step});
}

void node::parts::report_damage(storage::shard_id shard, storage::log_index index) {
  if (!integrity.record_damage(shard, index)) return;
  options.notes({note_level::error, "batch " + std::to_string(index.value) + " of shard " +
                                        std::to_string(shard.value) + " is corrupt; check the disk, then " +
                                        (mirrored ? "reseed this region" : "restore a backup")});
}

result<log_check_report> node::check_log(const std::string& own_name, const log_check_options& options) {
  auto& self = *parts_;
  checked_log target{
      *self.store.log, own_name, {}, {}, [&self](storage::shard_id shard) { return self.log.holds(shard); }};
  for (storage::shard_id shard{0}; shard.value < self.options.shards; shard = shard.next())
    target.committed.push_back(self.store.derived->through(shard));
  if (self.links) {
    const auto membership = self.who->now();
    for (const auto& member : membership->state.nodes) {
      if (node_id{member.id} == self.options.cluster->self.node) continue;
      auto& peer = target.peers.emplace_back(peer_to_check(member, *self.links, self.fetcher, options.stop));
      if (!membership->state.partial) continue;
      peer.holds = [membership, id = member.id](storage::shard_id shard) {
        return std::ranges::count(membership->state.shards.at(shard.value).voters, id) > 0;
      };
    }
  }
  BV_ASSIGN(auto report, check_replicas(target, options));
  for (const auto& finding : report.findings)
    if (!self.links && finding.what == log_finding::kind::damaged) self.report_damage(finding.shard, finding.index);
  return report;
}

}  // namespace bv::runtime
