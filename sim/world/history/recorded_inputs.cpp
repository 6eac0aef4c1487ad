#include "sim/world/history/recorded_inputs.hpp"

#include <algorithm>
#include <utility>

#include "runtime/entities/entity.hpp"
#include "sim/plan/scenario/recorded_tables.hpp"

namespace bv::sim {
namespace {

/// No Cap'n Proto message begins like this.
constexpr std::string_view history_prefix = "history ";
constexpr std::size_t events_per_command_max = 500;

/// An aggregate type that also accepts history_command().
class type_with_history final : public runtime::aggregate_type {
 public:
  type_with_history(std::shared_ptr<const runtime::aggregate_type> rules, const plan& what)
      : rules_(std::move(rules)), what_(what) {}

  result<std::vector<runtime::encoded_event>> handle(runtime::entity_state& state, bytes_view command,
                                                     const runtime::context& about) const override {
    if (!command.starts_with(history_prefix)) return rules_->handle(state, command, about);
    const auto& history = what_.history.at(std::stoul(std::string(command.substr(history_prefix.size()))));
    std::vector<runtime::encoded_event> events;
    if (about.version < history.after_version) return events;
    state.half_evolved = true;
    for (auto next = about.version - history.after_version;
         next < history.events.size() && events.size() < events_per_command_max; ++next) {
      BV_ASSIGN(auto event, encode_event(contract(), history.events[next]));
      BV_TRY(runtime::replay_event(*rules_, about.self, history.after_version + next + 1, state, event.payload));
      events.push_back(std::move(event));
    }
    state.half_evolved = false;
    return events;
  }

  const schema::aggregate_contract& contract() const override { return rules_->contract(); }
  runtime::failover_rules failover() const override { return rules_->failover(); }
  std::unique_ptr<runtime::entity_state> create() const override { return rules_->create(); }
  std::uint64_t revision() const override { return rules_->revision(); }
  result<void> replay(runtime::entity_state& state, bytes_view payload) const override {
    return rules_->replay(state, payload);
  }
  result<bytes> upcast(bytes_view payload) const override { return rules_->upcast(payload); }
  bool is_brief() const override { return rules_->is_brief(); }
  bool upcasts() const override { return rules_->upcasts(); }
  bytes encode(const runtime::entity_state& state) const override { return rules_->encode(state); }
  result<std::unique_ptr<runtime::entity_state>> decode(bytes_view data) const override { return rules_->decode(data); }
  std::size_t size_bytes(const runtime::entity_state& state) const override { return rules_->size_bytes(state); }
  timestamp wake_at(const runtime::entity_state& state) const override { return rules_->wake_at(state); }
  bytes wake_command(const runtime::entity_state& state) const override { return rules_->wake_command(state); }

 private:
  const std::shared_ptr<const runtime::aggregate_type> rules_;
  const plan& what_;
};

}  // namespace

void apply_history_tables(const plan& what, runtime::node_options& node) {
  if (!what.reactions) {
    node.handlers.clear();
    node.startup = {};
  }
  for (auto& type : node.aggregates) {
    const auto prefix = type->contract().name() + "/";
    if (std::ranges::any_of(what.history, [&](const stored_events& one) { return one.entity.starts_with(prefix); }))
      type = std::make_shared<type_with_history>(type, what);
  }
}

bytes history_command(std::size_t index) { return std::string(history_prefix) + std::to_string(index); }

std::optional<result<bytes>> scripted_queries::next_result(std::string_view query) {
  const query_result* chosen = nullptr;
  auto& used = used_[std::string(query)];
  std::size_t seen = 0;
  for (const auto& scripted : what_.query_results)
    if (scripted.query == query && seen <= used) {
      chosen = &scripted;
      ++seen;
    }
  if (!chosen) return std::nullopt;
  ++used;
  if (chosen->code.empty()) return encode_query_result(what_.hosted, *chosen);
  return result<bytes>(failure(error_kind::conflict, chosen->code, "the query was rejected (simulated)"));
}

}  // namespace bv::sim
