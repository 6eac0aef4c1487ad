#pragma once

#include <boost/json/object.hpp>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/schema/contract.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/log/event_log.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"

namespace bv::repl {

// Between the messages of contracts and the values of rules. What takes a lua_State raises what is wrong.

template <class T>
T value_or_raise(lua_State* in, result<T> outcome) {
  if (!outcome) raise(in, outcome.error());
  return *std::move(outcome);
}

/// A command or an event: {"issue", percent = 10}. `checked`: it comes from outside, and may break its limits.
void push_member(lua_State* in, const schema::struct_type& root, bytes_view message, bool checked = false);
void push_message(lua_State* in, const schema::struct_type& type, bytes_view message);

/// The table at `index` as a message. `what`: "a state", for who gives no table.
bytes message_at(lua_State* in, int index, const schema::struct_type& type, std::string_view what);
/// The same as JSON, in the order of the type.
std::string json_text_at(lua_State* in, int index, const schema::struct_type& type, std::string_view what);

/// {"issued", percent = 10} at `index` as an event, or the like as a command, of that aggregate.
runtime::encoded_event event_at(lua_State* in, int index, const schema::aggregate_contract& of);
runtime::encoded_event command_at(lua_State* in, int index, const schema::aggregate_contract& of);

/// The two halves of command_at(): the command's ordinal and its fields as JSON, and the message made of those.
std::pair<std::uint16_t, std::string> command_fields_at(lua_State* in, int index, const schema::aggregate_contract& of);
result<bytes> command_message(const schema::aggregate_contract& of, std::uint16_t ordinal, std::string_view fields);

/// The aggregates of a node, by name.
using contracts_by_name = std::map<std::string, const schema::aggregate_contract*, std::less<>>;
/// Error `unknown_type`, with what may be meant.
result<const schema::aggregate_contract*> find_contract(const contracts_by_name& all, std::string_view name);

/// An event that a read model or a saga has a function for.
struct followed_event {
  std::string key;  ///< as the script says it: screening.hold_expired
  const schema::aggregate_contract* of;
  std::uint16_t ordinal;
};
/// The keys of a table as {["screening.held"] = function…}. Errors: `bad_declaration`.
result<std::vector<followed_event>> followed_events(const boost::json::object& table, const contracts_by_name& all,
                                                    const std::string& where);
/// What such a function is told besides the event: id, type, version, at, principal.
void push_envelope(lua_State* in, const runtime::logged_event& event);

/// Pushes the space-separated roles as a set: {staff = true}.
void push_roles(lua_State* in, std::string_view roles);

}  // namespace bv::repl
