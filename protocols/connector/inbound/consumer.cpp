#include "protocols/connector/inbound/consumer.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "base/mutation.hpp"
#include "protocols/connector/inbound/command_sender.hpp"
#include "protocols/connector/inbound/offset_tracker.hpp"
#include "protocols/connector/inbound/record_format.hpp"
#include "protocols/connector/registry.hpp"

namespace bv::connector::inbound {
namespace {

std::size_t size_bytes_of(const record& held) {
  auto size_bytes = held.source_id.size() + held.key.size() + held.body.size();
  for (const auto& [name, value] : held.headers) size_bytes += name.size() + value.size();
  return size_bytes;
}

bool can_send_any_command(const edge::caller& principal, const edge::contract_book& contracts) {
  const auto has_scope = [&](const schema::command_type& command) {
    return !command.internal && principal.reach_of(command.scope) != edge::reach::none;
  };
  return principal.reach_of(edge::saga_signal_scope) != edge::reach::none ||
         std::ranges::any_of(contracts.all(), [&](const auto* contract) {
           return std::ranges::any_of(contract->commands(), has_scope);
         });
}

/// Finds the mistakes in the config that would turn every record into a dead letter.
result<void> check_target(const edge::guard& entities, const edge::caller& principal, const settings& connector) {
  const std::string type = connector.signal.empty() ? connector.type : "saga";
  const std::string name = connector.signal.empty() ? connector.command : "receive";
  const auto* const contract = entities.contracts().find(type);
  if (!type.empty() && !contract) return failure(edge::unknown_type(type));
  if (!contract || name.empty()) {
    if (can_send_any_command(principal, entities.contracts())) return {};
    return failure(error_kind::forbidden, "scope_missing", "none of the connector's scopes permits a command");
  }
  const auto* const command = contract->find_command(name);
  if (!command || command->internal)
    return failure(error_kind::not_found, "unknown_command", type + " has no public command '" + name + "'");
  const auto element = edge::element::command_of(*contract, *command);
  const auto permitted = edge::authorize(principal, element, nullptr);
  if (permitted || entities.allows(principal, element, nullptr)) return {};
  auto reason = permitted.error();
  if (reason.code == "forbidden" && command->sender == schema::sender::operators)
    reason.message = type + " accepts '" + name + "' from operators only: set operator = true";
  return failure(std::move(reason));
}

}  // namespace

struct consumer::state {
  state(const edge::guard& guard, edge::caller principal, settings chosen, consumer_options bounds)
      : entities(guard),
        connector(std::move(chosen)),
        options(std::move(bounds)),
        sender(guard, std::move(principal), options, random) {}

  [[nodiscard]] result<record_command> parse(const record& received) {
    if (received.body.size() > options.body_size_bytes_max)
      return failure(error_kind::too_large, "record_too_large",
                     "a record's body has at most " + std::to_string(options.body_size_bytes_max) + " bytes");
    return command_of(received, connector, entities.contracts(), random, entities.tracing());
  }

  void describe_span(const edge::request_span& traced) const {
    auto* const span = traced.get();
    if (!span) return;
    traced.describe_message(options.messaging_system, options.destination);
    span->set_text(runtime::span_key::tenant, connector.tenant);
    span->set_text(runtime::span_key::user_id, connector.principal);
  }

  /// A record that is no command still shows in its producer's trace.
  void trace_invalid(const record& received, const error& reason) const {
    runtime::caller from;
    const edge::request_span span(entities.tracing(), trace_in_headers(received), from, runtime::span_kind::consumer);
    describe_span(span);
    span.end(&reason);
  }

  void reject(record original, error reason) {
    unstored_size_bytes[{original.at.partition, original.at.offset}] = size_bytes_of(original);
    dead_letter_code = reason.code;
    new_dead_letters.push_back({std::move(original), std::move(reason)});
  }

  const edge::guard& entities;
  const settings connector;
  const consumer_options options;
  runtime::random_source random{options.seed};
  command_sender sender;
  offset_tracker offsets;
  std::vector<dead_letter> new_dead_letters;
  std::string dead_letter_code;  ///< of the latest one
  /// Of the dead letters that the adapter has not stored yet, by partition and offset.
  std::map<std::pair<partition_id, std::int64_t>, std::size_t> unstored_size_bytes;
  std::size_t held_size_bytes = 0;
  counters totals;
  bool paused = false;
};

result<std::unique_ptr<consumer>> consumer::make(const edge::guard& entities, const settings& connector,
                                                 consumer_options options) {
  auto principal = entities.callers().declared(
      options.protocol, {.principal = connector.principal, .tenant = connector.tenant, .scopes = connector.scopes},
      connector.is_operator);
  BV_TRY(check_target(entities, principal, connector));
  return std::unique_ptr<consumer>(
      new consumer(std::make_unique<state>(entities, std::move(principal), connector, std::move(options))));
}

consumer::consumer(std::unique_ptr<state> made) : state_(std::move(made)) {}

consumer::~consumer() = default;

std::size_t consumer::room() const {
  if (state_->paused || state_->held_size_bytes >= state_->options.held_size_bytes_max) return 0;
  const std::size_t window = state_->connector.window_records;
  return window - std::min(window, state_->offsets.unconfirmed());
}

void consumer::add(record received) {
  if (!state_->offsets.is_new(received.at)) revoke(received.at.partition);
  state_->offsets.add(received.at);
  if (mutated("connector-acknowledged-before-commit")) state_->offsets.finish(received.at);
  state_->held_size_bytes += size_bytes_of(received);
  ++state_->totals.received;
  auto command = state_->parse(received);
  if (!command) {
    state_->trace_invalid(received, command.error());
    return state_->reject(std::move(received), std::move(command).error());
  }
  state_->describe_span(command->span);
  if (command->id_from == id_source::random) ++state_->totals.without_id;
  state_->sender.add(std::move(received), *std::move(command));
}

progress consumer::turn(timestamp now) {
  for (auto& [original, rejection, is_duplicate] : state_->sender.turn(now)) {
    if (rejection) {
      state_->reject(std::move(original), *std::move(rejection));
      continue;
    }
    ++(is_duplicate ? state_->totals.duplicates : state_->totals.applied);
    state_->held_size_bytes -= size_bytes_of(original);
    state_->offsets.finish(original.at);
  }
  state_->totals.retries = state_->sender.retries();
  return {std::exchange(state_->new_dead_letters, {}), state_->offsets.take_advanced(), state_->sender.due()};
}

void consumer::dead_letter_stored(position stored) {
  const auto entry = state_->unstored_size_bytes.extract({stored.partition, stored.offset});
  if (!entry) return;
  state_->held_size_bytes -= entry.mapped();
  state_->offsets.finish(stored);
  ++state_->totals.dead_letters;
}

void consumer::confirm(position acknowledged) { state_->offsets.confirm(acknowledged); }

std::vector<std::int64_t> consumer::take_finished(partition_id partition) {
  return state_->offsets.take_finished(partition);
}

void consumer::revoke(partition_id partition) {
  state_->offsets.revoke(partition);
  for (const auto& dropped : state_->sender.revoke(partition)) state_->held_size_bytes -= size_bytes_of(dropped);
  std::erase_if(state_->new_dead_letters,
                [&](const dead_letter& letter) { return letter.original.at.partition == partition; });
  auto& unstored = state_->unstored_size_bytes;
  auto entry = unstored.lower_bound({partition, INT64_MIN});
  for (; entry != unstored.end() && entry->first.first == partition; entry = unstored.erase(entry))
    state_->held_size_bytes -= entry->second;
}

void consumer::set_paused(bool paused) { state_->paused = paused; }

std::size_t consumer::unfinished() const { return state_->offsets.unfinished(); }

std::size_t consumer::unfinished(partition_id partition) const { return state_->offsets.unfinished(partition); }

const counters& consumer::totals() const { return state_->totals; }

std::optional<error> consumer::problem() const { return state_->sender.problem(); }

void consumer::synchronize(incoming_control& control, const std::optional<error>& broker_problem) {
  set_paused(control.paused());
  const auto& counted = state_->totals;
  control.update({.committed = counted.applied + counted.duplicates,
                  .dead_letters = counted.dead_letters,
                  .dead_letter_code = state_->dead_letter_code},
                 broker_problem ? broker_problem : problem());
}

}  // namespace bv::connector::inbound
