#include "runtime/entities/upcast.hpp"

#include <utility>

#include "base/schema/contract.hpp"
#include "base/schema/wire_layout.hpp"
#include "runtime/user_code.hpp"

namespace bv::runtime {
namespace {

/// Null if the message is malformed or the contract lacks its member.
const schema::event_type* event_type_in(const schema::aggregate_contract& contract, bytes_view payload) {
  std::uint16_t ordinal = 0;
  const auto read = schema::read_message(payload, [&](capnp::MessageReader& message) {
    ordinal = schema::read_discriminant(message.getRoot<capnp::AnyStruct>().getDataSection(), contract.event_root());
  });
  return read ? contract.find_event(ordinal) : nullptr;
}

result<bytes> upcast_once(const aggregate_type& type, const schema::event_type& old,
                          const schema::event_type& successor, bytes_view payload) {
  const auto& contract = type.contract();
  const auto name = [&] { return "the upcaster of " + contract.name() + "." + old.name; };
  return run_user_code(name, [&]() -> result<bytes> {
    auto converted = type.upcast(payload);
    if (converted && event_type_in(contract, *converted) == &successor) return converted;
    return failure(error_kind::internal, "upcast_failed",
                   name() + (converted ? " must return " + successor.name : " failed: " + describe(converted.error())));
  });
}

}  // namespace

bool has_upcasters(const aggregate_type& type) { return type.contract().has_replaced_events() && type.upcasts(); }

std::uint16_t current_ordinal(const aggregate_type& type, std::uint16_t ordinal) {
  const auto& events = type.contract().events();
  if (!type.upcasts()) return ordinal;
  while (ordinal < events.size() && events[ordinal].replaced_by) ordinal = events[ordinal].replaced_by.value_or(0);
  return ordinal;
}

result<void> upcast_event(const aggregate_type& type, std::uint16_t& ordinal, bytes& payload) {
  if (!has_upcasters(type)) return {};
  const auto* event = event_type_in(type.contract(), payload);
  if (!event || !event->replaced_by) return {};
  auto converted = payload;
  while (const auto next = event->replaced_by) {
    const auto& successor = type.contract().events()[*next];
    BV_ASSIGN(converted, upcast_once(type, *event, successor, converted));
    event = &successor;
  }
  ordinal = event->ordinal;
  payload = std::move(converted);
  return {};
}

}  // namespace bv::runtime
