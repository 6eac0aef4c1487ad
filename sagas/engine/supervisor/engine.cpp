#include "sagas/engine/engine.hpp"

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "sagas/engine/core.hpp"
#include "sagas/engine/http/callback.hpp"
#include "sagas/engine/saga_entity.hpp"
#include "sagas/engine/supervisor/supervisor.hpp"

namespace bv::sagas {
namespace {

run::state& state_of(runtime::entity_state& state) { return static_cast<saga_entity&>(state).value; }
const run::state& state_of(const runtime::entity_state& state) { return static_cast<const saga_entity&>(state).value; }

/// Whether the run has ended and its state is no longer needed. A repeatable run never ends: if it restarted under its
/// ID, its calls would repeat command IDs.
bool is_finished(const run::state& run, timestamp now) {
  if (run.status == run::status::parked && mutated("parked-run-expires")) return true;
  if (run.status != run::status::unstarted) return is_over(run.status) && !is_active(run) && !run.repeatable;
  return std::ranges::all_of(run.early_signals,
                             [now](const auto& early) { return early.signal.at < now - early_signal_lifetime; });
}

/// Whether a run that has started or joined this one may still repeat that call, restart the run or compensate it.
result<bool> is_referenced(const run::state& run, const runtime::aggregate_type::state_reader& read) {
  constexpr duration clock_difference_max = std::chrono::minutes{1};
  for (const auto& follower : run.followers) {
    BV_ASSIGN(const auto other, read(follower.saga));
    const auto& waiting = state_of(*other);
    if (waiting.status != run::status::unstarted && !is_over(waiting.status) && waiting.iteration == follower.iteration)
      return true;
  }
  if (!run.parent || std::ranges::count(run.followers, *run.parent, &run::follower::saga) > 0) return false;
  // A parent that does not wait for its child leaves no iteration number in it.
  BV_ASSIGN(const auto other, read(*run.parent));
  const auto& parent = state_of(*other);
  return parent.status != run::status::unstarted && !is_over(parent.status) &&
         parent.iteration_started_at <= run.started_at + clock_difference_max;
}

/// Not a typed_aggregate because its decisions need the definitions.
class saga_aggregate final : public runtime::aggregate_type {
 public:
  explicit saga_aggregate(std::shared_ptr<engine_parts> engine) : engine_(std::move(engine)) {}

  const schema::aggregate_contract& contract() const override { return run::contract::reflection(); }
  std::unique_ptr<runtime::entity_state> create() const override { return std::make_unique<saga_entity>(); }

  result<std::vector<runtime::encoded_event>> handle(runtime::entity_state& state, bytes_view command,
                                                     const runtime::context& about) const override {
    return handle_value(state, command, {}, about, {});
  }

  result<std::vector<runtime::encoded_event>> handle_value(runtime::entity_state& state, bytes_view command,
                                                           const decoded_value& value, const runtime::context& about,
                                                           std::vector<runtime::encoded_event>&& spare) const override {
    if (const auto* const typed = value.get_if<run::command>(command))
      return handle_typed(state, *typed, about, std::move(spare));
    run::command decoded;
    BV_TRY(run::contract::decode(command, decoded));
    return handle_typed(state, decoded, about, std::move(spare));
  }

  result<void> replay(runtime::entity_state& state, bytes_view payload) const override {
    run::event happened;
    BV_TRY(run::contract::decode(payload, happened));
    evolve(state_of(state), happened);
    static_cast<saga_entity&>(state).loaded = true;
    if (mutated("deadline-not-persisted")) state_of(state).deadline_at = {};
    return {};
  }

  bytes encode(const runtime::entity_state& state) const override { return run::contract::encode(state_of(state)); }

  result<std::unique_ptr<runtime::entity_state>> decode(bytes_view data) const override {
    auto made = std::make_unique<saga_entity>();
    BV_TRY(run::contract::decode(data, made->value));
    made->loaded = true;
    return made;
  }

  std::size_t size_bytes(const runtime::entity_state& state) const override {
    return sizeof(saga_entity) + run::members_heap_size(state_of(state));
  }

  timestamp wake_at(const runtime::entity_state& state) const override { return sagas::wake_at(state_of(state)); }
  bytes wake_command(const runtime::entity_state&) const override {
    return run::contract::encode(run::command(run::wake{}));
  }
  bool active(const runtime::entity_state& state) const override { return is_active(state_of(state)); }
  bool in_progress(const runtime::entity_state& state) const override {
    const auto& now = state_of(state);
    return now.status == run::status::running || now.status == run::status::compensating;
  }
  result<bool> may_expire(const runtime::entity_state& state, timestamp now, const state_reader& read) const override {
    if (!is_finished(state_of(state), now)) return false;
    return is_referenced(state_of(state), read).map(std::logical_not{});
  }
  runtime::process_phase phase(const runtime::entity_state& state) const override {
    const auto& now = state_of(state);
    if (in_progress(state) || now.has_only_early_signals) return runtime::process_phase::under_way;
    const bool stopped = now.status == run::status::parked || now.status == run::status::discarded;
    return stopped ? runtime::process_phase::stopped : runtime::process_phase::ended;
  }

  std::unique_ptr<runtime::companion> make_companion(const entity_key& self,
                                                     runtime::companion_services& services) const override {
    return std::make_unique<supervisor>(self, services, engine_);
  }
  bool continues_at_append() const override { return true; }

 private:
  result<std::vector<runtime::encoded_event>> handle_typed(runtime::entity_state& state, const run::command& typed,
                                                           const runtime::context& about,
                                                           std::vector<runtime::encoded_event> encoded) const {
    BV_TRY(run::contract::validate(typed));
    state.half_evolved = true;
    const auto decided = decide(engine_->known, state_of(state), typed, about, &static_cast<saga_entity&>(state).input);
    state.half_evolved = false;
    if (!decided) return failure(decided.error());
    const auto& events = *decided;
    encoded.reserve(events.size());
    for (const auto& event : events)
      encoded.push_back({static_cast<std::uint16_t>(event.index()), run::contract::encode(event)});
    return encoded;
  }

  std::shared_ptr<engine_parts> engine_;
};

}  // namespace

std::shared_ptr<engine_parts> make_engine(engine_options options) {
  auto made = std::make_shared<engine_parts>();
  made->known = definitions(std::move(options.definitions), options.settings);
  for (auto& service : options.services) {
    const auto name = service->name();
    made->services.emplace(name, std::move(service));
  }
  made->notes = [notes = std::move(options.notes)](runtime::note note) {
    const auto message = without_callback_secrets(std::string(note.message));
    note.message = message;
    if (notes) notes(note);
  };
  made->queries = std::move(options.queries);
  made->callback_url = std::move(options.callback_url);
  made->draw_secret = std::move(options.draw_secret);
  return made;
}

std::unique_ptr<runtime::aggregate_type> make_saga(std::shared_ptr<engine_parts> engine) {
  return std::make_unique<saga_aggregate>(std::move(engine));
}

}  // namespace bv::sagas
