// A stored event, as read models, reactions and system invariants receive it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>

#include "base/signature.hpp"
#include "runtime/log/event_log.hpp"

namespace bv {

/// An event with the ID and version of its entity. The views are valid until the handler returns.
template <class Event>
struct happened {
  std::string_view id;
  std::uint64_t version;
  timestamp at;
  Event event;
  /// The user whose command caused the event; empty for timers, sagas and reactions.
  std::string_view principal = {};

  /// A structured binding has four names: `id`, `version`, `at` and `event`.
  template <std::size_t Index>
  auto& get() {
    return std::get<Index>(std::tie(id, version, at, event));
  }
  template <std::size_t Index>
  auto& get() const {
    return std::get<Index>(std::tie(id, version, at, event));
  }
};

namespace detail {

template <class Event>
happened<Event> with_event(const runtime::logged_event& logged, Event event) {
  return {logged.entity.id(), logged.version, logged.at, std::move(event), signature::of(logged.principal).principal};
}

template <class Contract>
result<happened<typename Contract::event_type>> decode_happened(const runtime::logged_event& logged) {
  auto decoded = with_event(logged, typename Contract::event_type{});
  BV_TRY(Contract::decode(logged.payload, decoded.event));
  return decoded;
}

/// For an event that is known to be a `Fact`.
template <class Contract, class Fact>
result<happened<Fact>> decode_fact(const runtime::logged_event& logged) {
  BV_ASSIGN(auto any, decode_happened<Contract>(logged));
  return happened<Fact>{any.id, any.version, any.at, std::get<Fact>(std::move(any.event)), any.principal};
}

}  // namespace detail
}  // namespace bv

template <class Event>
struct std::tuple_size<bv::happened<Event>> : std::integral_constant<std::size_t, 4> {};
template <std::size_t Index, class Event>
struct std::tuple_element<Index, bv::happened<Event>>
    : std::tuple_element<Index, std::tuple<std::string_view, std::uint64_t, bv::timestamp, Event>> {};
