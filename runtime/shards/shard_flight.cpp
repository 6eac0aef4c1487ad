// What a shard tells the flight recorder. Words are made only of what is kept.
#include "base/schema/contract.hpp"
#include "runtime/shards/shard.hpp"

namespace bv::runtime {
namespace {

/// Of one decision.
constexpr std::size_t events_named_max = 6;

std::string names_of_events(const aggregate_type& type, const std::vector<encoded_event>& events) {
  std::string names;
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (i == events_named_max) return names + " and " + std::to_string(events.size() - i) + " more";
    const auto* const known = type.contract().find_event(events[i].ordinal);
    names.append(i == 0 ? "" : ", ").append(known ? known->name : "?");
  }
  return names.empty() ? "no event" : names;
}

}  // namespace

void shard::note_hand_over(const admitted_command& command, timestamp now) const {
  if (command.facts_current) return;  // it has been here before
  around_.flight.note(flight_kind::hand_over, command.admitted, now, [&] {
    return flight_subject{id_, "command to " + command.request.entity.text(), command.request.command.size()};
  });
}

void shard::note_hand_over(const admitted_view& view, timestamp now) const {
  if (view.request.at_least > 0) return;  // it comes again with each commit that it has waited for
  around_.flight.note(flight_kind::hand_over, view.admitted, now, [&] {
    return flight_subject{id_, "view of " + view.request.entity.text()};
  });
}

void shard::note_decision(const entity& who, const result<std::vector<encoded_event>>& events, timestamp began) const {
  around_.flight.note(flight_kind::decision, began, around_.time.now(), [&] {
    if (!events) return flight_subject{id_, who.key.text() + " rejects: " + events.error().code};
    flight_subject told{id_, who.key.text() + ": " + names_of_events(*who.type, *events)};
    for (const auto& event : *events) told.size_bytes += event.payload.size();
    return told;
  });
}

void shard::note_commit(const pipelined_batch& batch) const {
  around_.flight.note(flight_kind::commit, batch.sealed_at, around_.time.now(), [&] {
    const auto count = batch.touched.size();
    return flight_subject{id_, count == 1 ? batch.touched.front().who->key.text() : std::to_string(count) + " entities",
                          batch.written.data->size()};
  });
}

}  // namespace bv::runtime
