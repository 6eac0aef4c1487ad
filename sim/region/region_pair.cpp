#include "sim/region/region_pair.hpp"

#include <algorithm>
#include <utility>

#include "sim/region/region_host.hpp"

namespace bv::sim {

region_pair::region_pair(environment around)
    : around_(std::move(around)),
      history_(around_.what.where.shards, std::string(region_layout::east), around_.report) {
  for (const auto& node : around_.in.nodes()) hosts_.push_back(std::make_unique<region_host>(*node, *this));
  auto distant = around_.what.network;
  distant.delay = around_.what.where.regions.delay;
  for (const auto& from : hosts_)
    for (const auto& to : hosts_)
      if (from->region() != to->region()) around_.in.net().set_usual(from->node().name(), to->node().name(), distant);
}

region_pair::~region_pair() = default;

std::vector<region_host*> region_pair::hosts_of(std::string_view region) const {
  std::vector<region_host*> members;
  for (const auto& host : hosts_)
    if (host->region() == region) members.push_back(host.get());
  return members;
}

void region_pair::on_promotion(const region_history::promotion& next) {
  if (next.epoch <= history_.latest().epoch) return;
  around_.log.add(next.at, trace_kind::node, "world",
                  next.region + " is the primary of epoch " + std::to_string(next.epoch));
  std::vector<region_history::cut> applied;
  // With spare nodes, a majority of the voters need not be a majority of the region.
  if (const auto members = hosts_of(next.region); members.size() <= around_.what.where.replicas)
    for (const auto* host : members) applied.push_back(host->applied());
  history_.promote(next, applied);
  if (auto* const replicas = replicas_of(next.epoch, next.region)) replicas->restored(next.kept);
  around_.replaced(history_.branches()[history_.branches().size() - 2]);
}

bool region_pair::may_have_followed(std::uint16_t node) const {
  return hosts_.at(node)->is_follower() || history_.branches().size() > 1;
}

replica_book* region_pair::replicas_of(std::uint64_t epoch, std::string_view region) {
  const auto size = hosts_of(region).size();
  if (size == 1) return nullptr;
  const auto voters = std::min<std::size_t>(size, around_.what.where.replicas);
  return &replicas_.try_emplace(epoch, voters, around_.report).first->second;
}

}  // namespace bv::sim
