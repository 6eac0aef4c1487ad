// Each plan moves a random subset of the settings away from their defaults (Groce et al., "Swarm Testing", 2012).
//
// The limits on idempotency keys and command sizes stay: a correct program may break an invariant if they are small.
#include "sim/explore/space/conditions.hpp"

#include <algorithm>
#include <type_traits>

#include "sagas/engine/domain.hpp"
#include "sim/explore/space/clients.hpp"

namespace bv::sim::space {
namespace {

using namespace std::chrono_literals;

/// Changes each setting that it is given with the same probability.
class variation {
 public:
  explicit variation(chooser& random) : random_(random), percent_(random.one_of<std::uint32_t>({5, 15, 30, 60, 90})) {}

  template <class T>
  void operator()(T& setting, std::initializer_list<std::type_identity_t<T>> options) {
    if (random_.percent(percent_)) setting = random_.one_of<T>(options);
  }

 private:
  chooser& random_;
  std::uint32_t percent_;
};

void draw_cluster(topology& where, chooser& random) {
  where.nodes = random.one_of<std::uint16_t>({3, 3, 3, 3, 3, 3, 1, 2, 4, 4, 5});
  where.replicas = random.one_of<std::uint16_t>({3, 3, 3, 3, 3, 1, 2, 5});
}

void draw_growing_cluster(topology& where, chooser& random) {
  where.replicas = random.one_of<std::uint16_t>({3, 3, 3, 1, 2});
  where.founders = random.percent(25) ? std::uint16_t{1} : where.replicas;
  where.nodes = static_cast<std::uint16_t>(where.founders + random.number(1, 2));
}

void draw_regions(topology& where, chooser& random) {
  where.nodes = random.one_of<std::uint16_t>({2, 2, 4, 4, 6});
  where.replicas = where.nodes == 2 ? 1 : 3;
  where.regions.west_nodes = static_cast<std::uint16_t>(where.nodes == 4 ? random.number(1, 3) : where.nodes / 2U);
  where.regions.crash_percent = random.one_of<std::uint32_t>({0, 0, 5, 15});
}

void vary_limits(runtime::limits& bounds, variation& vary) {
  vary(bounds.in_flight_per_shard_max, {1, 2, 8, 8, 64, 64});
  vary(bounds.batches_in_flight_max, {1, 4, 200});
  vary(bounds.early_batches_max, {0, 1});
  vary(bounds.batch_size_bytes_max, {1, 2000});
  vary(bounds.live_entities_per_shard_max, {1, 2, 5, 20});
  vary(bounds.live_entities_bytes_max, {1, 10'000, 50'000});
  vary(bounds.idle_before_passivation, {50ms, 1s, 10s});
  vary(bounds.projection_rest, {1ms, 300ms});
  vary(bounds.projection_write_delay, {20ms, 1h});
  vary(bounds.projection_unwritten_rows_max, {1, 20});
  vary(bounds.log_page_size_bytes_max, {1, 3000});
  vary(bounds.events_before_passivation_snapshot, {1, 2});
  vary(bounds.batches_before_early_snapshot, {1, 8});
}

void vary_replication(topology& where, variation& vary) {
  const topology defaults;
  where.lost_after = defaults.lost_after;
  where.partial = defaults.partial;
  where.message_bytes_max = defaults.message_bytes_max;
  where.uncommitted_max = defaults.uncommitted_max;
  where.send_bytes_max = defaults.send_bytes_max;
  if (!where.clustered()) return;
  vary(where.lost_after, {3s, 3s, 30s});
  vary(where.message_bytes_max, {1, 2000});
  vary(where.uncommitted_max, {1, 4});
  vary(where.send_bytes_max, {1, 2000});
  if (where.nodes > where.replicas && !where.has_regions()) vary(where.partial, {true});
}

/// These conditions last beyond the chaos phase, so a cluster must be able to keep a leader under them.
void vary_network(plan& target, variation& vary) {
  auto& network = target.network;
  vary(network.duplicate_percent, {5, 30});
  if (target.where.clustered()) {
    vary(network.delay, {span{1ms, 10ms}});
    return;
  }
  vary(network.delay, {span{1ms, 50ms}, span{1ms, 500ms}});
  vary(network.loss_percent, {1, 10});
}

/// The clients that set up the props have the same patience, and must not give up.
void vary_timeouts(plan& target, variation& vary) {
  auto& client = target.clients_patience;
  vary(client.answer_within, {100ms, 300ms, 10s});
  const bool is_prompt = target.network == link_conditions{} && !target.where.has_regions();
  if (is_prompt) vary(target.bounds.default_deadline, {300ms, 2s});
  const bool needs_no_retry = is_prompt && client.answer_within >= 2s && target.bounds.default_deadline >= 2s &&
                              target.bounds.in_flight_per_shard_max >= 64;
  if (target.props.empty() || needs_no_retry) vary(client.attempts_max, {1, 3});
}

}  // namespace

void draw_topology(plan& target, bool simple, chooser& random) {
  auto& where = target.where;
  where = {};
  where.shards = random.one_of<std::uint16_t>({1, 1, 1, 2, 2, 4, 4, 8});
  const bool may_grow = !simple && !has_coded_clients(target);
  // A single node is the cheapest to simulate, and shows most bugs of an application.
  if (random.percent(30))
    where.tier = random.percent(5) ? storage_tier::rocks : storage_tier::memory;
  else if (may_grow && random.percent(20))
    draw_growing_cluster(where, random);
  else if (may_grow && target.ends == short_log{} && target.call_expectations.empty() && random.percent(20))
    draw_regions(where, random);
  else
    draw_cluster(where, random);
  for (auto& client : target.clients) client.node = random.node(where.nodes);
}

void draw_small_topology(plan& target, const inventory& domains, chooser& random) {
  auto& where = target.where;
  where = {};
  where.shards = random.one_of<std::uint16_t>({1, 1, 2, 4});
  // A cluster shows few further bugs of a user's domain, and large plans have clusters too.
  if (!domains.built_in || domains.generates_requests() || random.percent(50)) return;
  where.nodes = where.replicas = 3;
  where.shards = random.one_of<std::uint16_t>({1, 3});
  if (!has_coded_clients(target) && target.ends == short_log{} && target.call_expectations.empty() &&
      random.percent(20)) {
    where.regions.west_nodes = random.one_of<std::uint16_t>({1, 3});
    where.nodes = static_cast<std::uint16_t>(where.regions.west_nodes + 1);
    where.replicas = where.regions.west_nodes;
    where.shards = random.one_of<std::uint16_t>({1, 2});
  }
  for (auto& client : target.clients) client.node = random.node(where.nodes);
}

void draw_conditions(plan& target, chooser& random) {
  const plan defaults;
  target.bounds = defaults.bounds;
  target.journal_write = defaults.journal_write;
  target.network = defaults.network;
  target.clients_patience = defaults.clients_patience;
  target.clocks.clear();

  variation vary(random);
  vary_limits(target.bounds, vary);
  vary_replication(target.where, vary);
  // A leader that exceeds this limit starts again, and would never finish recomputing the timers of scripted rules.
  if (std::ranges::count(*target.hosted, nullptr, &domain::choice) > 0)
    target.where.uncommitted_max =
        std::max(target.where.uncommitted_max, static_cast<std::uint32_t>(target.bounds.batches_in_flight_max));
  vary(target.journal_write, {span{100us, 1ms}, span{1ms, 20ms}});
  vary_network(target, vary);
  vary_timeouts(target, vary);
  if (!random.percent(30)) return;
  const duration skew_max = target.where.has_regions() ? 1s : 2s;
  target.clocks.resize(target.where.nodes);
  for (auto& setting : target.clocks) {
    setting.ahead_by = random.time(-skew_max, skew_max);
    setting.drift_ppm = random.one_of<std::int64_t>({0, 0, 200, -200});
  }
}

void draw_service_behaviour(plan& target, chooser& random) {
  variation vary(random);
  auto& mock = target.processor;
  mock.seed = random.seed();
  vary(mock.approve_percent, {50, 100});
  vary(mock.fail_percent, {30});
  vary(mock.hang_percent, {10});
  vary(mock.slow_percent, {30, 100});
  vary(mock.slow_answer_after, {8s, 40s});
  vary(mock.answer_after, {5ms, 200ms});
  for (auto& response : target.responses) {
    vary(response.fail_percent, {10, 30});
    vary(response.lost_percent, {10, 30});
    vary(response.answer_after, {span{1ms, 200ms}, span{0s, 8s}});
  }
}

}  // namespace bv::sim::space
