// Three nodes on one machine against one node on it: processes of the same program, with fsync and TLS, loaded by
// the same clients over HTTP. A client of the cluster turns to any node, as behind a balancer, so two thirds of
// the commands are sent on to the node that leads their shard. The clients' CPU comes from the same cores in both.
// The client of the latency follows leader hints instead. It is compared with a bare majority commit, which also pays
// for three fsyncs on one disk.
#include <map>
#include <memory>

#include "tools/bench/benches.hpp"
#include "tools/bench/harness/bare_replication.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"

namespace bv::bench {
namespace {

struct cluster_load {
  loop_outcome clients;
  operation_costs nodes;
};

std::string header_value(std::string_view message, const std::string& name) {
  const auto prefix = "\r\n" + name + ": ";
  const auto at = message.find(prefix);
  if (at == std::string_view::npos) return {};
  message.remove_prefix(at + prefix.size());
  return std::string(message.substr(0, message.find('\r')));
}

/// For one connection: sends each user's requests to the leader that the last response for that user has named.
wire_form following_hints(bench_nodes& world) {
  struct hints {
    std::map<std::string, std::uint16_t> port_by_node, port_by_user;
    std::string user;
  };
  const auto known = std::make_shared<hints>();
  const auto ports = world.ports();
  for (std::size_t i = 0; i < ports.size(); ++i) known->port_by_node[world.nodes()[i].name()] = ports[i];
  auto form = plain_http();
  form.choose_port = [known](std::string_view request) {
    known->user = header_value(request, "X-User-Id");
    return known->port_by_user[known->user];
  };
  form.on_response = [known](std::uint32_t, std::string_view response, float) {
    known->port_by_user[known->user] = known->port_by_node[header_value(response, "Bv-Leader")];
  };
  return form;
}

/// Loads `count` nodes, and checks that there is an event for each answer.
result<cluster_load> load(const bench_options& options, std::size_t count, std::uint32_t in_flight) {
  // The requests have no idempotency key, so an election on a busy machine would fail the run.
  processes::variable_list settings;
  if (count > 1) settings = {{"BV_CLUSTER_ELECTION_TIMEOUT_MS", "1500"}};
  BV_ASSIGN(const auto world, bench_nodes::start(options.folder + "/" + std::to_string(count) + "-nodes", count,
                                                 cluster_shards, settings));
  const auto next = [&](std::uint32_t connection, std::uint64_t number) {
    return cart_request(world->skus(), connection, number);
  };
  const auto form = in_flight == 1 ? following_hints(*world) : plain_http();
  // Until carts are in memory and connections are open, another thing is measured.
  BV_ASSIGN(const auto warm, run_http_load(world->ports(), in_flight, options.seconds / 5, next, form));
  BV_ASSIGN(const auto events_before, world->events_at_rest());
  BV_ASSIGN(const auto before, world->costs());
  BV_ASSIGN(auto outcome, run_http_load(world->ports(), in_flight, options.seconds, next, form));
  BV_ASSIGN(const auto after, world->costs());
  BV_ASSIGN(const auto events_after, world->events_at_rest());
  BV_TRY(check_responses(warm));
  BV_TRY(check_responses(outcome));
  if (events_after - events_before != outcome.accepted)
    return check_failed(std::to_string(outcome.accepted) + " requests were answered and " +
                        std::to_string(events_after - events_before) + " events are in the log");
  const auto requests = static_cast<double>(outcome.accepted);
  const operation_costs costs{.cpu_us = (after.cpu_us - before.cpu_us) / requests,
                              .fsyncs = (after.fsyncs - before.fsyncs) / requests,
                              .batches = (after.batches - before.batches) / requests,
                              .read_model_puts = (after.read_model_puts - before.read_model_puts) / requests,
                              .context_switches = (after.context_switches - before.context_switches) / requests};
  outcome.cpu_us_per_op += costs.cpu_us;
  BV_TRY(world->stop());
  return cluster_load{std::move(outcome), costs};
}

const std::vector<std::string> checked{"every request returned 2xx", "one event in the log for each, on every node",
                                       "all nodes ended with exit code 0"};

}  // namespace

result<bench_result> run_cluster_throughput(const bench_options& options) {
  constexpr std::uint32_t in_flight = 1024;
  bench_result said{.name = "cluster-throughput",
                    .reference = "one node, the same load",
                    .durability = "fsync",
                    .seed = options.seed};
  BV_ASSIGN(const auto alone, load(options, 1, in_flight));
  BV_ASSIGN(const auto cluster, load(options, cluster_size, in_flight));
  fill_in(said, cluster.clients, in_flight);
  said.node_per_op = cluster.nodes;
  said.unit = "requests/s";
  said.reference_value = alone.clients.per_second();
  said.ratio = said.value / *said.reference_value;
  said.checks = checked;
  return said;
}

result<bench_result> run_cluster_latency(const bench_options& options) {
  bench_result said{.name = "cluster-latency",
                    .reference = "p50 of a bare three-process append and acknowledge",
                    .durability = "fsync",
                    .seed = options.seed};
  // The disk's latency drifts, so the reference is measured before and after.
  BV_ASSIGN(const auto before, bare_replication_p50_ms(options.folder + "/reference-before", options.seconds / 4));
  BV_ASSIGN(const auto cluster, load(options, cluster_size, 1));
  BV_ASSIGN(const auto after, bare_replication_p50_ms(options.folder + "/reference-after", options.seconds / 4));
  fill_in(said, cluster.clients, 1);
  said.node_per_op = cluster.nodes;
  said.unit = "ms";
  said.value = cluster.clients.p50_ms;
  said.reference_value = (before + after) / 2;
  said.ratio = said.value / *said.reference_value;
  said.checks = checked;
  return said;
}

}  // namespace bv::bench
