#include "tools/repl/simulated/simulated_client.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>

#include "protocols/edge/cluster_json.hpp"
#include "protocols/edge/principal.hpp"
#include "protocols/rpc/local/client_gateway.hpp"
#include "sim/plan/playbook.hpp"

namespace bv::repl {
namespace {

/// Nobody is told of a node that dies: so long after the question the answer is that there is none.
constexpr std::chrono::seconds answer_within{5};

bool is_wanted(const runtime::logged_event& event, const std::vector<runtime::event_interest>& wanted) {
  return wanted.empty() || std::ranges::any_of(wanted, [&](const auto& one) {
           return one.type == event.entity.type() &&
                  (one.ordinals.empty() || std::ranges::find(one.ordinals, event.ordinal) != one.ordinals.end());
         });
}

}  // namespace

// --- Events
// ----------------------------------------------------------------------------------------------------------------------------------

void committed_events::add(const sim::observed_record& record) {
  const auto before = all_.size();
  for (std::size_t i = 0; i < record.events.size(); ++i)
    all_.push_back({.shard = record.shard,
                    .offset = storage::event_offset{record.first_offset.value + i},
                    .entity = record.entity,
                    .version = record.version - record.events.size() + i + 1,
                    .ordinal = record.events[i].ordinal,
                    .payload = record.events[i].payload,
                    .at = record.decided_at,
                    .principal = record.principal,
                    .trace = {},
                    .correlation = {}});
  std::erase_if(followers_, [](const auto& one) { return one.expired(); });
  for (const auto& one : followers_)
    if (const auto who = one.lock()) tell(*who, before);
}

void committed_events::tell(const follower& who, std::size_t from) const {
  rpc::followed_events told{{}, std::to_string(all_.size())};
  std::copy_if(all_.begin() + static_cast<std::ptrdiff_t>(from), all_.end(), std::back_inserter(told.events),
               [&](const auto& one) { return is_wanted(one, who.wanted); });
  if (!told.events.empty() || from == all_.size()) who.seen(std::move(told));
}

std::shared_ptr<void> committed_events::follow(rpc::follow_request what,
                                               std::function<void(result<rpc::followed_events>)> seen) {
  auto from = all_.size();
  if (!what.after.empty()) std::from_chars(what.after.data(), what.after.data() + what.after.size(), from);
  const auto who = std::make_shared<follower>(follower{std::move(what.wanted), std::move(seen)});
  followers_.push_back(who);
  who->seen(rpc::followed_events{{}, std::to_string(from)});
  if (from < all_.size()) tell(*who, from);
  return who;
}

// --- The client
// ------------------------------------------------------------------------------------------------------------------------------

simulated_client::simulated_client(simulated_place in, std::string principal)
    : in_(in), principal_(std::move(principal)), aggregates_(sim::hosted_contracts(in.what.hosted)) {
  std::ranges::sort(aggregates_, {}, [](const auto* one) { return std::string_view(one->name()); });
  if (const auto node = speaker()) queries_ = (*node)->queries();
  door_.emplace(*this, aggregates_, edge::guard_options{.operators = edge::usual_operators(), .now = {}});
  entities_ =
      rpc::make_client_gateway(*door_, door_->callers().identify({.wire = "local", .user = principal_}).value());
}

std::unique_ptr<rpc::node_client> simulated_client::for_principal(std::string principal) const {
  return std::make_unique<simulated_client>(in_, std::move(principal));
}

/// Of nodes that are a shop each, the first one's is ours.
result<sim::sim_node*> simulated_client::speaker() const {
  if (in_.over) return failure(error_kind::conflict, "world_over", "the simulation has ended");
  auto& where = in_.run.where();
  for (const auto& one : where.nodes())
    if (in_.what.where.system_of(one->number()) == 0 && one->serving() && where.belongs(*one)) return one.get();
  return failure(error_kind::unavailable, "node_unreachable",
                 "no simulated node is responding; try advancing time: sim.run(1)");
}

template <class T, class Send>
void simulated_client::answer_in_time(std::function<void(result<T>)> answer, Send send) {
  const auto node = speaker();
  if (!node) return answer(failure(node.error()));
  const auto open = std::make_shared<std::function<void(result<T>)>>(std::move(answer));
  const auto once = [open](result<T> said) {
    if (const auto tell = std::exchange(*open, nullptr)) tell(std::move(said));
  };
  in_.run.where().time().after(answer_within, [once] {
    once(failure(error_kind::timeout, "connection_lost", "no response; the request may have been applied"));
  });
  send(**node, once);
}

void simulated_client::ask(runtime::command_request request, runtime::receipt_handler answer) {
  answer_in_time<runtime::receipt>(std::move(answer),
                                   [&](sim::sim_node& node, auto told) { node.ask(std::move(request), told); });
}

void simulated_client::view(runtime::view_request request, runtime::view_handler answer) {
  answer_in_time<runtime::entity_view>(std::move(answer),
                                       [&](sim::sim_node& node, auto told) { node.view(std::move(request), told); });
}

void simulated_client::ask_query(std::string_view tenant, std::string_view name, bytes parameters,
                                 rpc::answer_handler<bytes> answer) {
  answer(speaker().and_then([&](const sim::sim_node* node) {
    return node->answer(name, parameters, {.principal = principal_, .trace = {}, .correlation = {}},
                        tenant.empty() ? entity_key::default_tenant : tenant);
  }));
}

void simulated_client::history(const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
                               rpc::answer_handler<std::vector<runtime::logged_event>> answer) {
  answer(speaker().and_then(
      [&](sim::sim_node* node) { return node->actors().events().history(entity, after_version, count_max); }));
}

std::shared_ptr<void> simulated_client::follow(rpc::follow_request what,
                                               std::function<void(result<rpc::followed_events>)> seen) {
  return in_.events.follow(std::move(what), std::move(seen));
}

void simulated_client::cluster(rpc::answer_handler<std::string> answer) {
  answer(speaker().map([](sim::sim_node* node) {
    return edge::cluster_json(node->actors().cluster(), node->actors().events(), node->name());
  }));
}

}  // namespace bv::repl
