#include "sagas/engine/dead_letter.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/valid_text.hpp"
#include "base/trace_context.hpp"
#include "runtime/handler_fault.hpp"
#include "runtime/refusal.hpp"
#include "sagas/engine/engine.hpp"
#include "sagas/engine/reaction.hpp"
#include "storage/coding.hpp"

namespace bv::sagas {
namespace {

// Limits of the saga contract.
constexpr std::size_t definition_name_size_max = 64;
constexpr std::size_t letter_correlation_size_max = 256;

constexpr std::size_t fault_text_size_max = 2'000;

std::string definition_name(std::string_view source) {
  constexpr std::size_t hash_size = 8;
  std::string name(source.substr(0, definition_name_size_max));
  for (auto& c : name)
    if (!entity_key::make({&c, 1}, saga_type_name, "id")) c = '_';
  if (name == source) return name;
  return name.substr(0, definition_name_size_max - hash_size - 1) + "~" + to_hex(hash128(source)).substr(0, hash_size);
}

/// Stored in the journal: new fields go at the end.
bytes encode_letter(const dead_letter& letter) {
  const auto& event = letter.event;
  bytes out;
  for (const auto number : std::initializer_list<std::uint64_t>{
           event.shard.value, event.offset.value, event.version, event.ordinal, static_cast<std::uint64_t>(event.at.ns),
           letter.namesake, letter.call_number ? *letter.call_number + 1 : 0, letter.blocking})
    storage::put_varint(out, number);
  storage::put_prefixed(out, event.entity.text());
  storage::put_prefixed(out, to_string(letter.fault.kind));
  for (const auto* text : {&letter.fault.code, &letter.fault.message, &event.payload, &event.principal, &event.trace,
                           &event.correlation, &letter.state})
    storage::put_prefixed(out, *text);
  return out;
}

result<saga_input> decode_letter(bytes_view data) {
  const auto letter = std::make_shared<dead_letter>();
  auto& event = letter->event;
  storage::decoder in(data);
  event.shard = storage::shard_id{static_cast<std::uint16_t>(in.varint())};
  event.offset = storage::event_offset{in.varint()};
  event.version = in.varint();
  event.ordinal = static_cast<std::uint16_t>(in.varint());
  event.at = {static_cast<std::int64_t>(in.varint())};
  letter->namesake = in.varint();
  if (const auto number = in.varint(); number > 0) letter->call_number = number - 1;
  letter->blocking = in.varint() != 0;
  BV_ASSIGN(event.entity, entity_key::parse(in.prefixed()));
  letter->fault.kind = error_kind_from(in.prefixed());
  for (auto* text : {&letter->fault.code, &letter->fault.message, &event.payload, &event.principal, &event.trace,
                     &event.correlation, &letter->state})
    *text = in.prefixed();
  if (!in.ok) return failure(error_kind::invalid, "saga_input_invalid", "the dead letter is truncated");
  return saga_input(letter);
}

std::string event_name(const runtime::logged_event& event,
                       const std::vector<const schema::aggregate_contract*>& contracts) {
  std::string type(event.entity.type());
  for (const auto* contract : contracts)
    if (const auto* found = contract->name() == type ? contract->find_event(event.ordinal) : nullptr)
      return type + "." + found->name;
  return type;
}

std::string event_address(const runtime::logged_event& event) {
  return std::string(event.entity.type_and_id()) + " version " + std::to_string(event.version);
}

/// One attempt to store a dead letter.
struct letter_writer : std::enable_shared_from_this<letter_writer> {
  letter_writer(std::string name, dead_letter content, runtime::gateway& gateway, const runtime::note_handler& log,
                completion then)
      : definition(std::move(name)), letter(std::move(content)), entities(gateway), notes(log), done(std::move(then)) {}

  /// `round`: how often an operator has redriven a blocking dead letter of this event.
  [[nodiscard]] std::string business_id(std::size_t round) const {
    const auto& event = letter.event;
    return std::string(event.entity.type()) + "." + std::string(event.entity.id()) + "." +
           std::to_string(event.version) + "." + (letter.call_number ? std::to_string(*letter.call_number) : "all") +
           (letter.namesake > 0 ? "~" + std::to_string(letter.namesake) : "") +
           (letter.blocking ? "-blocking" + std::to_string(round + 1) : "");
  }

  void store(std::size_t round) {
    // No command id: a start is idempotent, and the rejection by a node that lacks the definition must not be stored.
    auto request = to_request({call::target::saga, definition, business_id(round), encode_letter(letter)},
                              letter.event.entity.tenant(), {},
                              {.principal = {},
                               .trace = storable(letter.event.trace.substr(0, trace_size_max)),
                               .correlation = storable(letter.event.correlation.substr(0, letter_correlation_size_max)),
                               .source = runtime::origin::saga});
    entities.ask(std::move(request),
                 [self = shared_from_this(), round](const auto& outcome) { self->on_stored(round, outcome); });
  }

  void on_stored(std::size_t round, const result<runtime::receipt>& outcome) {
    if (!outcome && outcome.error().code != "saga_exists") return done(failure(outcome.error()));
    const auto& event = letter.event;
    const auto id = saga_id(definition, business_id(round));
    if (outcome && !outcome->events.empty())
      notes({runtime::note_level::error,
             definition + " failed on " + event_address(event) + ": " + describe(letter.fault) + "; dead letter " + id,
             event.entity.text(), event.trace, event.correlation,
             letter.fault.kind == error_kind::internal || letter.fault.code == "bad_address"});
    if (!letter.blocking) return done({});
    entities.view({.entity = entity_key::trusted(event.entity.tenant(), saga_type_name, id)},
                  [self = shared_from_this(), round](const auto& view) { self->on_viewed(round, view); });
  }

  void on_viewed(std::size_t round, const result<runtime::entity_view>& view) {
    run::state saga;
    if (view && run::contract::decode(view->state, saga)) {
      if (saga.status == run::status::discarded) return done({});
      if (saga.status == run::status::completed) return store(round + 1);
    }
    done(failure(letter.fault));
  }

  std::string definition;
  dead_letter letter;
  runtime::gateway& entities;
  const runtime::note_handler& notes;
  completion done;
};

}  // namespace

std::string storable(std::string_view text) { return schema::valid_prefix(text, fault_text_size_max); }

bool needs_operator(const error& fault) { return runtime::is_refusal(fault.kind) || runtime::is_handler_fault(fault); }

run::fault to_fault(const error& cause, std::string step) {
  return {std::string(to_string(cause.kind)), storable(cause.code),
          storable(cause.context.empty() ? cause.message : cause.message + " (" + cause.context + ")"),
          std::move(step)};
}

definition dead_letter_definition(std::string_view source, std::vector<const schema::aggregate_contract*> contracts,
                                  std::function<calls(const dead_letter&)> retry) {
  definition made;
  made.name = definition_name(source);
  made.deadline = {};
  made.decode_input = decode_letter;
  made.starts_parked = [contracts = std::move(contracts)](const void* input) {
    const auto& letter = *static_cast<const dead_letter*>(input);
    run::parked parked{to_fault(letter.fault, event_name(letter.event, contracts)), {}, {}, {}, {}};
    if (letter.call_number) parked.refused = {0};  // a redrive may use a new command id
    return parked;
  };
  auto& only = made.steps.emplace_back();
  only.point_of_no_return = true;
  only.at_once_max = calls_per_step_max;  // a rejected call must not keep the others from being sent
  only.acts.emplace_back().forward = [retry = std::move(retry)](const void* input, const story&, calls& requests) {
    const auto& letter = *static_cast<const dead_letter*>(input);
    if (!letter.blocking && retry) requests = retry(letter);
  };
  return made;
}

void record_dead_letter(std::string_view source, dead_letter letter, runtime::gateway& entities,
                        const runtime::note_handler& notes, completion done) {
  const auto writer =
      std::make_shared<letter_writer>(definition_name(source), std::move(letter), entities, notes, std::move(done));
  auto& stored = writer->letter;
  const auto fault = to_fault(stored.fault, {});
  stored.fault = {stored.fault.kind, fault.code, fault.message};
  // A long id is replaced by its hash, and then does not name the event.
  if (const auto id = writer->business_id(0); !saga_id(writer->definition, id).ends_with(id))
    stored.fault.message.insert(0, event_address(stored.event) + ": ");
  stored.blocking = stored.blocking || encode_letter(stored).size() > input_size_bytes_max;
  if (stored.blocking) {
    stored.event.payload.clear();
    stored.state.clear();
  }
  writer->store(0);
}

}  // namespace bv::sagas
