#include "tools/server/node/region/region_health.hpp"

#include <chrono>
#include <initializer_list>
#include <map>

namespace bv::tools {
namespace {

std::string_view label_of(runtime::region::role value) { return name_of(value); }
std::string_view label_of(runtime::region::follow_state value) { return to_string(value); }

/// 1 for `current` and 0 for the others, so that an alert never sees a series disappear.
template <class Enum>
edge::metrics::labelled indicators_of(Enum current, std::initializer_list<Enum> all) {
  edge::metrics::labelled series;
  series.reserve(all.size());
  for (const auto value : all) series.emplace_back(label_of(value), value == current ? 1 : 0);
  return series;
}

}  // namespace

result<void> check_region_ready(const runtime::region::status& status) {
  const auto& self = status.self;
  if (self.role == runtime::region::role::fenced)
    return failure(error_kind::unavailable, "region_fenced",
                   "this region is no longer the primary and accepts no writes; see `bv region status`",
                   status.primary_url);
  using state = runtime::region::follow_state;
  if (self.follow_state == state::diverged || self.follow_state == state::failed)
    return failure(error_kind::unavailable, self.follow_problem.code,
                   "this node has stopped following: " + self.follow_problem.message);
  for (const auto& link : status.rejected)
    if (link.reason.code == "region_history_differs")
      return failure(error_kind::unavailable, link.reason.code, link.reason.message);
  if (status.linking)
    return failure(error_kind::unavailable, "recovering", "the node is connecting to the other region");
  return {};
}

void add_region_warnings(const runtime::region::status& status, std::vector<std::string>& codes) {
  if (status.self.follow_state == runtime::region::follow_state::no_source) codes.emplace_back("primary_unreachable");
}

void measure_region(const runtime::region::status& status, bool holds_payments, edge::metrics& page) {
  using runtime::region::role;
  using state = runtime::region::follow_state;
  const auto& self = status.self;
  page.gauges("region_role", "1 for this node's role.", "role",
              indicators_of(self.role, {role::primary, role::follower, role::fenced}));
  page.gauge("region_epoch", "The epoch of the last promotion; 0 before the first.", static_cast<double>(status.epoch));
  page.gauges("region_follow_state", "1 for the state of a follower's node.", "state",
              indicators_of(self.follow_state, {state::no_source, state::catching_up, state::following,
                                                state::behind_retention, state::diverged, state::failed}));
  page.gauge("region_lag_seconds", "How far this node trails the primary region; 0 unless it is a follower.",
             std::chrono::duration<double>(self.lag).count());

  std::map<std::string, double> linked{{self.region, 0}};
  double others = 0;
  for (const auto& node : status.nodes) {
    const double counted = node.self || node.silent ? 0 : 1;
    linked[node.region] += counted;
    if (node.region != self.region) others += counted;
  }
  page.gauges("region_nodes_linked", "Other nodes of that region that this node hears from.", "region",
              {linked.begin(), linked.end()});
  page.gauge("region_remote_nodes_linked", "Nodes of the other region that this node hears from.", others);
  page.gauge("region_links_rejected", "Nodes whose region link with this one is rejected.",
             static_cast<double>(status.rejected.size()));
  page.gauge("region_follower_promotable", "1 if a majority of the follower is linked and has a copy of the log.",
             status.promotion_obstacle.code.empty() ? 1 : 0);
  page.gauge("region_outbox_pending", "Chat and feed writes of this follower that the primary does not have yet.",
             static_cast<double>(status.outbox_pending));
  page.gauge("region_payments_held", "1 while payments wait for a reconciliation after a forced promotion.",
             holds_payments ? 1 : 0);
  page.counter("region_sent_bytes_total", "Bytes sent on the region links.", static_cast<double>(status.sent_bytes));
  page.counter("region_received_bytes_total", "Bytes received on the region links.",
               static_cast<double>(status.received_bytes));
}

}  // namespace bv::tools
