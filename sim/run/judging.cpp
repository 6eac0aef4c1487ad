// How a run is judged: each node is killed and comes back, so that what counts is what is on the disks;
// every state is looked at; nodes stop as they do in production; the checkers have the last word.
#include <algorithm>
#include <chrono>
#include <map>
#include <tuple>
#include <utility>

#include "base/hash.hpp"
#include "base/mutation.hpp"
#include "base/schema/json/json.hpp"
#include "runtime/read_models/members_projection.hpp"
#include "runtime/read_models/membership_periods.hpp"
#include "sim/region/region_pair.hpp"
#include "sim/run/call_expectations.hpp"
#include "sim/run/json_field.hpp"
#include "sim/run/runner.hpp"
#include "sim/world/batch_records.hpp"

namespace bv::sim {

using namespace std::chrono_literals;

/// Who can't is told of once.
void runner::come_to_rest(const std::string& when) {
  if (restless_) return;
  restless_ = !advance_until(now() + undisturbed_max, [&] { return at_rest(); });
  if (restless_) broken("settles", "not settled " + when + ": " + restless());
}

/// Before the final restart, which would count as an interruption of every trace.
void runner::read_spans() {
  if (what_.trace_percent == 0) return;
  come_to_rest("when the spans are read");
  auto& all = seen_.traces;
  all.collected_at = now();
  for (const auto& node : world_.nodes()) {
    const auto& traced = node->traces();
    all.spans.insert(all.spans.end(), traced.spans.begin(), traced.spans.end());
    all.last_interruption = std::max(all.last_interruption, traced.last_interruption);
  }
}

void runner::restart_all() {
  for (const auto& node : world_.nodes()) {
    if (node->up()) node->crash(unsynced::lost);
    if (const auto started = node->start(); !started)
      broken("node_starts", node->name() + " does not start again: " + describe(started.error()));
  }
  come_to_rest("after the final restart");
}

/// Asks again while a cluster's leader changes, or while a timer occupies a shard with a small limit.
void runner::look_at(std::uint16_t number, const entity_key& entity, const std::shared_ptr<bool>& seen) {
  speaker_of(number).view(
      {.entity = entity}, [this, seen, number, entity, asked_at = now()](result<runtime::entity_view> got) {
        if (!got && (got.error().kind == error_kind::overloaded ||
                     (what_.where.clustered() && got.error().kind == error_kind::unavailable)))
          return world_.time().after(100ms, [this, seen, number, entity] { look_at(number, entity, seen); });
        *seen = true;
        if (!got) return broken("answered", entity.text() + " cannot be read: " + describe(got.error()));
        seen_.states.push_back({number, entity, got->version, std::move(got->state), asked_at});
      });
}

void runner::look_at_all() {
  for (const auto& [number, entity] : board_.entities()) {
    const auto& node = speaker_of(number);
    // A single node can inherit the membership of the other region's cluster, and does not host that type.
    if (regions_ && entity == runtime::members::key()) continue;
    // In a cluster the lead may be on its way to whoever should have it.
    if (what_.where.clustered()) advance_until(now() + undisturbed_max, [&] { return node.serving(); });
    if (!node.serving()) continue;
    // One after the other: a run's limits may be small. Shared: an answer may come when this is over.
    const auto seen = std::make_shared<bool>(false);
    look_at(number, entity, seen);
    if (!advance_until(now() + undisturbed_max, [&] { return *seen; }))
      return broken("answered", "no response to a read of " + entity.text() + " at the end");
  }
  std::ranges::sort(seen_.states, [](const auto& a, const auto& b) {
    return std::tie(a.node, a.entity) < std::tie(b.node, b.entity);
  });
}

/// Timers go on while a run is judged, and what they get committed is news to the other nodes of a cluster for a while.
/// At rest all have heard of it: what was told, the disks and the processor's books say the same then.
void runner::read_disks() {
  if (!mutated("disks-read-while-busy")) come_to_rest("when the disks are read");
  std::map<storage::shard_id, const sim_node*> read_from;
  for (const auto& node : world_.nodes()) {
    if (!node->up() || !world_.belongs(*node) || world_.replicas().is_diverged(node->id().value)) continue;
    auto records = node->read_disk();
    if (!records) {
      broken("log_sound", node->name() + "'s journal can't be read: " + describe(records.error()));
      continue;
    }
    // The logs of a cluster were compared, so one copy of a shard stands for all. With regions it must be the primary's.
    if (regions_ && what_.where.clustered() && node->region()->is_follower() &&
        node.get() != &world_.first_that_belongs())
      continue;
    for (auto& one : *records)
      if (!what_.where.clustered() || read_from.try_emplace(one.shard, node.get()).first->second == node.get())
        seen_.records.push_back(std::move(one));
  }
  board_.order(seen_.records);
  end_observations();
}

void runner::end_observations() {
  seen_.now = now();
  seen_.processor = world_.processor().books();
  for (const auto& [name, service] : world_.scripted()) seen_.effects[name] = service.effects();
  // A former primary may act on records that it commits after the promotion, which no checker sees.
  const auto forces_promotion = [](const fault& planned) {
    const auto* const command = std::get_if<region_fault>(&planned.what);
    return command != nullptr && command->force;
  };
  seen_.has_lost_records =
      seen_.has_lost_records || !seen_.lost_records.empty() || std::ranges::any_of(what_.faults, forces_promotion);
  observed_ = true;
}

/// Reads every read model as it is, rebuilds it, and reads it again.
void runner::rebuild_read_models() {
  const auto read = [this](std::uint16_t number, auto see) {
    auto models = world_.nodes()[number]->read_models();
    if (!models) return broken("read_models_follow", world_.nodes()[number]->name() + ": " + describe(models.error()));
    // The ended memberships of an erased entity cannot be rebuilt.
    const auto members = models->find(std::string(runtime::members_projection::table_name));
    if (what_.ends != short_log{} && members != models->end())
      std::erase_if(members->second, [](const auto& row) {
        return row.first.starts_with("m/") && !runtime::membership_periods::decode(row.second).is_open();
      });
    std::erase_if(*models, [this](const auto& model) { return loses_dropped_events(model.first); });
    for (const auto& [name, rows] : *models)
      if (!depends_on_arrival(name) || !regions_->may_have_followed(number)) see(name, rows);
  };
  for (std::uint16_t number = 0; number < world_.nodes().size(); ++number) {
    auto& node = *world_.nodes()[number];
    if (!node.serving() || !world_.belongs(node)) continue;
    const auto first = seen_.read_models.size();
    // If a timer adds events between the two readings, they cannot be compared, so this is repeated.
    constexpr int attempts_max = 5;
    for (int attempt = 0; attempt < attempts_max && seen_.read_models.size() == first; ++attempt) {
      come_to_rest("when read models are rebuilt");
      const auto log_end = runtime::ends_of(node.actors().events());
      read(number, [&](const auto& name, const auto& rows) {
        seen_.read_models.push_back({number, name, rows, {}, node.shards_of(name)});
      });
      node.rebuild_read_models();
      if (!advance_until(now() + undisturbed_max, [&] { return node.at_rest() && !node.rebuilding(); }))
        return broken("read_models_follow", node.name() + " does not finish rebuilding its read models");
      auto next = seen_.read_models.begin() + static_cast<std::ptrdiff_t>(first);
      read(number, [&](const auto&, const auto& rows) { (next++)->rebuilt = rows; });
      if (runtime::ends_of(node.actors().events()) != log_end) seen_.read_models.resize(first);
    }
  }
}

void runner::stop_all() {
  const auto running = std::make_shared<std::size_t>(0);
  for (const auto& node : world_.nodes())
    if (node->up()) {
      ++*running;
      node->stop([running] { --*running; });
    }
  if (!advance_until(now() + undisturbed_max, [&] { return *running == 0; }))
    return broken("stops", "a node does not stop");
  for (const auto& node : world_.nodes())
    if (node->up())
      if (const auto closed = node->close(); !closed) broken("stops", node->name() + ": " + describe(closed.error()));
}

/// Whom nothing disturbs need not ask twice, if a few messages and writes fit into the client's patience.
void runner::check_undisturbed() {
  const auto usual = 2 * what_.network.delay.max + 4 * what_.journal_write.max + 500ms;
  const bool narrow = what_.bounds.in_flight_per_shard_max < runtime::limits{}.in_flight_per_shard_max;
  // After a suspension, a cluster may elect its leaders again.
  const bool suspended = what_.where.clustered() && world_.has_skipped();
  if (struck_ || suspended || !what_.faults.empty() || what_.network.loss_percent > 0 || narrow ||
      what_.clients_patience.answer_within < usual)
    return;
  const auto slow = std::ranges::find_if(seen_.history, [](const operation& one) { return one.attempts > 1; });
  if (slow != seen_.history.end())
    broken("undisturbed", "no fault was injected, but " + slow->client + " had to send its request to " +
                              slow->entity.text() + " " + std::to_string(slow->attempts) + " times");
}

void runner::check_expectations() {
  for (const auto& wanted : what_.expectations) {
    const auto found =
        std::ranges::find_if(seen_.states, [&](const auto& one) { return one.entity.type_and_id() == wanted.entity; });
    std::optional<std::string> value;
    if (found != seen_.states.end()) {
      const auto* const contract = find_contract(contracts_, found->entity.type());
      if (const auto json = schema::to_json(contract->state(), found->state)) value = json_field(*json, wanted.path);
    }
    if (!value || std::ranges::find(wanted.values, *value) == wanted.values.end())
      broken("expected", wanted.entity + " " + wanted.path + " is " + value.value_or("not there") +
                             " at the end, not " + wanted.values.front());
  }
  for (const auto& wanted : what_.call_expectations) {
    const auto service = world_.scripted().find(wanted.service);
    if (service == world_.scripted().end()) continue;  // check_scenario() reports it
    for (auto& found : check_calls(wanted, service->second.effects(), now()))
      outcome_.violations.push_back(std::move(found));
  }
}

void runner::judge() {
  if (!observed_) end_observations();
  std::erase_if(seen_.history, [](const operation& request) { return request.rolled_back; });
  check_undisturbed();
  check_expectations();
  for (const auto& one : checkers_) {
    one->at_end(seen_, outcome_.violations);
    if (outcome_.warning.empty()) outcome_.warning = one->warning();
  }
  tell_violations();

  bytes all;
  for (const auto& record : seen_.records) {
    all += record.entity.text();
    all += std::to_string(record.version);
    for (const auto& event : record.events) all += event.payload;
  }
  outcome_.digest = to_hex(hash128(all));
  outcome_.hash = outcome_.what_happened.hash();
  outcome_.mistakes = operator_.mistakes();
  outcome_.reports = operator_.audit().reports();
  outcome_.began = began_;
  outcome_.virtual_time = now() - began_;
  outcome_.turns = world_.turns();
  outcome_.events = world_.time().done();
  outcome_.sagas_ended = board_.sagas_ended();
  for (const auto& one : seen_.history) {
    if (one.command.empty()) continue;
    outcome_.commands_accepted += std::holds_alternative<operation::accepted>(one.outcome);
    outcome_.commands_refused += std::holds_alternative<operation::refused>(one.outcome);
    outcome_.commands_unknown += std::holds_alternative<operation::unknown>(one.outcome);
  }
}

}  // namespace bv::sim
