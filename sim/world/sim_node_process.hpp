#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/threads/remote_rows.hpp"
#include "sim/plan/code_services.hpp"
#include "sim/plan/primary_service.hpp"
#include "sim/plan/scenario/services.hpp"
#include "sim/world/code_steps/scripted_code.hpp"
#include "sim/world/region/node_region.hpp"
#include "sim/world/sim_node.hpp"

namespace bv::sim {

/// What a crash takes with it; in the order in which each needs those before it.
struct sim_node::process {
  process(sim_node& of)
      : later(of.around_.time, &of.clock_),
        hosted(hosted_by(of), services_for(of), of.notes_of_process(), of.around_.what.saga_options) {}

  /// The plan's domains, with a test double in the place of each real service and code step.
  std::vector<domain> hosted_by(sim_node& node) {
    auto domains = node.around_.what.hosted ? *node.around_.what.hosted : std::vector<domain>{};
    for (auto& domain : domains)
      for (auto& service : domain.services)
        service = std::make_shared<sagas::downstream>(
            service->name(), node.around_.services.at(service->name()).reached_from(node.name_, alive),
            service->policy(), node.node_time(), later, service->fallback());
    for (auto& domain : domains)
      for (auto& saga : domain.definitions)
        if (may_have_code_steps(saga))
          saga.function = with_scripted_code(
              saga.function, [this, &node](const std::string& step) { return code_service_for(node, step); }, later);
    return domains;
  }

  std::unique_ptr<sagas::external_service> code_service_for(sim_node& node, const std::string& step) {
    auto& services = node.around_.services;
    auto& shared = services.find(shared_code_service)->second;
    const auto own = services.find(std::string(code_service_prefix) + step);
    return (own == services.end() || shared.has_outage() ? shared : own->second).reached_from(node.name_, alive);
  }

  std::shared_ptr<sagas::downstream> processor_for(sim_node& of, const primary_service& service) {
    service_endpoint* endpoint = &of.around_.processor;
    if (const auto scripted = of.around_.services.find(service.name); scripted != of.around_.services.end())
      endpoint = &scripted->second;
    return std::make_shared<sagas::downstream>(std::string(service.name), endpoint->reached_from(of.name_, alive),
                                               service.policy, of.node_time(), later);
  }

  /// The primary service and the plan's HTTP services.
  std::vector<std::shared_ptr<sagas::downstream>> services_for(sim_node& node) {
    std::vector<std::shared_ptr<sagas::downstream>> services;
    if (const auto* primary = primary_service_of(node.around_.what.hosted))
      services.push_back(processor_for(node, *primary));
    for (const auto& name : http_service_names(node.around_.what))
      services.push_back(std::make_shared<sagas::downstream>(
          name, node.around_.services.at(name).reached_from(node.name_, alive),
          limits_of_service(node.around_.what, name).policy(), node.node_time(), later));
    return services;
  }

  void attach_sagas(const runtime::clock& time, std::uint64_t seed, scripted_queries& results) {
    auto draw_secret = [random = runtime::random_source(runtime::derive_seed(seed, "secrets"))]() mutable {
      return to_hex(hash128_value{random.next(), random.next()});
    };
    auto scripted = [&results](std::string_view query, bytes_view) { return results.next_result(query); };
    saga_queries = hosted.attach(*actors, time,
                                 {.callback_url = sagas::callback_urls("http://simulated.invalid"),
                                  .draw_secret = draw_secret,
                                  .scripted_query = scripted});
  }

  [[nodiscard]] sagas::query_handlers queries() const {
    return hosted.queries([this](std::string_view name) { return actors->projection_of(name); });
  }

  struct waiting {
    timestamp since;
    std::string what;
    bool read = false;  ///< from its socket
  };

  struct open_query {
    timestamp began;
    std::shared_ptr<remote_rows> rows = {};
    result<void> fetched = {};  ///< `rows_pending` while the rows are on their way
  };

  struct written_batch {
    storage::shard_id shard;
    storage::event_offset last_offset;
  };

  const std::shared_ptr<const bool> alive = std::make_shared<const bool>(true);
  std::map<std::string, std::shared_ptr<open_query>> open_queries;  ///< by name, tenant and parameters
  virtual_timer later;
  sagas::application hosted;
  storage::store store;
  std::unique_ptr<sim_links> links;  ///< in a cluster
  std::shared_ptr<void> site;        ///< in a region
  std::unique_ptr<runtime::node> actors;
  std::shared_ptr<void> saga_queries;
  std::deque<written_batch> unpublished;  ///< on a single node: those with events, in the journal's order
  std::shared_ptr<void> following;
  bool recovered = false;
  bool has_led = false;  ///< a shard, in a cluster
  std::map<std::uint64_t, waiting> unanswered;
  std::map<std::uint64_t, std::function<void()>> unread;  ///< of these, what has come while it stood still
  std::uint64_t asked = 0;
};

}  // namespace bv::sim
