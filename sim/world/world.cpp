#include "sim/world/world.hpp"

#include <algorithm>
#include <filesystem>

#include "base/assert.hpp"
#include "sim/plan/primary_service.hpp"
#include "sim/plan/scenario/recorded_tables.hpp"
#include "sim/plan/scenario/services.hpp"
#include "sim/world/region/node_region.hpp"

namespace bv::sim {

world::world(const plan& what, trace& log, const std::string& folder, hooks with)
    : log_(log),
      lots_(runtime::derive_seed(what.seed, "world")),
      time_(world_begin_of(what)),
      net_(time_, log, runtime::derive_seed(what.seed, "network"), what.network, what.link_streams),
      processor_(time_, log, net_, what),
      skipper_(what.time.skip_idle_eagerly),
      replicas_(std::min(what.where.replicas, what.where.bootstrap_nodes()), with.disagreed),
      callbacks_(what, time_, log, net_, nodes_) {
  auto names = http_service_names(what);
  for (const auto name : service_names(what.hosted)) names.emplace_back(name);
  for (auto& name : code_service_names(what)) names.push_back(std::move(name));
  if (std::ranges::count(what.responses, primary_service_name(what.hosted), &service_response::service) > 0)
    names.emplace_back(primary_service_name(what.hosted));
  for (const auto& name : names)
    services_.try_emplace(
        name, name, time_, log, net_, what,
        [this, name](const std::string& node, const sagas::callback_target& target, std::string payload) {
          callbacks_.send(name, node, target, std::move(payload));
        });
  const auto committed = [this, next = std::move(with.committed)](observed_record record) {
    ++records_;
    next(std::move(record));
  };
  for (std::uint16_t i = 0; i < what.where.nodes; ++i)
    nodes_.push_back(std::make_unique<sim_node>(
        i, sim_node::environment{.what = what,
                                 .time = time_,
                                 .log = log,
                                 .processor = processor_,
                                 .services = services_,
                                 .committed = committed,
                                 .write_begun = with.write_begun,
                                 .violated = with.disagreed,
                                 .folder = folder.empty() ? folder : folder + "/n" + std::to_string(i + 1),
                                 .net = &net_,
                                 .board = &board_,
                                 .replicas = what.where.clustered() ? &replicas_ : nullptr,
                                 .nodes = &nodes_}));
  for (const auto& node : nodes_) scheduled_.push_back(node.get());
}

world::~world() = default;

result<sim_node*> world::start_duplicate(const sim_node& original) {
  BV_ASSIGN(auto copy, original.duplicate("-copy" + std::to_string(duplicates_.size() + 1)));
  scheduled_.push_back(duplicates_.emplace_back(std::move(copy)).get());
  BV_TRY(scheduled_.back()->start());
  return scheduled_.back();
}

runtime::membership::view_ptr world::newest_members() const {
  runtime::membership::view_ptr newest;
  for (const auto& each : nodes_) {
    if (each->region() && !each->region()->is_current()) continue;
    if (const auto known = each->members(); known && (!newest || known->version > newest->version)) newest = known;
  }
  return newest;
}

bool world::belongs(const sim_node& one) const {
  if (one.region()) return one.region()->is_current();
  const auto known = newest_members();
  return !known || (one.seated() && runtime::members::find(known->state, one.id().value) != nullptr);
}

sim_node& world::first_that_belongs() const {
  const auto found = std::ranges::find_if(
      nodes_, [this](const auto& one) { return belongs(*one) && !(one->region() && one->region()->is_follower()); });
  if (found == nodes_.end() && nodes_.front()->region()) return *nodes_.front();  // a role change has not finished
  BV_ASSERT(found != nodes_.end(), "a cluster has nodes");
  return **found;
}

namespace {

/// Nobody has anything to change about it.
bool at_rest(const runtime::membership::view& cluster) {
  using runtime::members::standing;
  const auto& now = cluster.state;
  return cluster.version > 0 && !now.balancing && runtime::members::unsettled(now) == 0 &&
         std::ranges::none_of(now.nodes, [](const auto& one) {
           return one.standing == standing::lost || one.standing >= standing::leaving;
         });
}

}  // namespace

bool world::at_rest() const {
  // This runs after every step, so the cheapest checks come first.
  const auto is_busy = [this](const auto& one) {
    if (!one->idle() || one->disk().writing()) return one->region() || belongs(*one);
    return !one->serving() && belongs(*one);
  };
  if (std::ranges::any_of(nodes_, is_busy)) return false;
  if (const auto known = newest_members(); known && !sim::at_rest(*known)) return false;
  std::optional<std::vector<storage::log_index>> first;
  for (const auto& one : nodes_) {
    if (!belongs(*one) || (one->region() && one->region()->is_follower())) continue;
    const auto level = one->level();
    if (!level || (first && level != first) || one->misplaced_shard()) return false;
    first = level;
  }
  return std::ranges::all_of(nodes_, [](const auto& one) { return !one->region() || one->region()->at_rest(); }) &&
         std::ranges::all_of(nodes_, [this](const auto& one) { return !belongs(*one) || one->at_rest(); });
}

sim_node* world::next_to_move() {
  sim_node* chosen = nullptr;
  std::uint64_t candidates = 0;
  for (auto* const one : scheduled_)
    if (!one->idle() && (++candidates == 1 || lots_.below(candidates) == 0)) chosen = one;
  return chosen;
}

service_endpoint& world::service(const std::string& name) {
  if (const auto found = services_.find(name); found != services_.end()) return found->second;
  return processor_;
}

std::optional<timestamp> world::update_suspension() {
  const auto now = time_.now();
  auto resume_at = now;
  if (skipper_.allowed(now)) {
    idle_skipper::activity_counts activity{.external = 0, .internal = records_ + processor_.activity()};
    for (const auto& node : nodes_) activity.external += node->activity();
    for (const auto& entry : services_) activity.internal += entry.second.activity();
    resume_at = skipper_.resume_at(now, activity, [this](timestamp after, timestamp limit) {
      for (const auto& node : nodes_) limit = node->next_timer(after, limit);
      return limit;
    });
  }
  if (suspended_ != (resume_at > now)) {
    suspended_ = !suspended_;
    has_skipped_ = true;
    net_.set_suspended(suspended_);
    for (auto* const node : scheduled_) node->pass_to(now);
  }
  return suspended_ ? std::optional(resume_at) : std::nullopt;
}

bool world::is_interrupted_before(timestamp until) {
  if (!before_time_passes_) return false;
  before_time_passes_(until);
  return time_.next().value_or(until) < until;
}

bool world::step(timestamp limit) {
  if (const auto resume_at = update_suspension()) {
    if (time_.run_one()) return true;
    const auto next = std::min(time_.next().value_or(*resume_at), *resume_at);
    if (is_interrupted_before(std::min(next, limit))) return true;
    time_.pass_to(std::max(time_.now(), std::min(next, limit)));
    return next <= limit;
  }
  if (auto* const node = next_to_move()) {
    running_node_ = node->number();
    const auto actor = node->run_one();
    if (node->region()) node->region()->after_turn();
    running_node_.reset();
    ++turns_;
    log_.turn(time_.now(), node->number(), actor.value_or(0));
    return true;
  }
  if (time_.run_one()) return true;
  auto next = time_.next();
  for (const auto* const one : scheduled_)
    if (const auto due = one->next_due(); due && (!next || *due < *next)) next = due;
  const bool within = next && *next <= limit;
  if (is_interrupted_before(within ? *next : limit)) return true;
  time_.pass_to(std::max(time_.now(), within ? *next : limit));
  for (auto* const one : scheduled_) one->pass_to(time_.now());
  return within;
}

void world::run_until(timestamp limit) {
  while (step(limit)) {
  }
}

bool world::run_until(timestamp limit, const std::function<bool()>& done) {
  while (!done())
    if (!step(limit)) return done();
  return true;
}

}  // namespace bv::sim
