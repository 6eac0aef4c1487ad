#pragma once

#include <boost/json/value.hpp>
#include <string>
#include <string_view>

#include "base/schema/types.hpp"
#include "tools/server/lua/interpreter/values/names.hpp"

struct lua_State;

namespace bv::repl {

// Between Lua's values and JSON, which the contracts turn into messages and back. A
// table that came from a contract knows its type: its fields can be read as
// `placedAt` and `placed_at`, and a name that the type has not is an error, not nil.

/// Pushes `value`; objects of `type`, if there is one. Money and instants become values of their own (values.hpp).
void push_json(lua_State* in, const boost::json::value& value, const schema::struct_type* type);
enum class unknown_fields : bool { keep, omit };
/// Pushes a message of that type. Raises what is wrong with it.
void push_json_text(lua_State* in, std::string_view json, const schema::struct_type* type,
                    unknown_fields unknown = unknown_fields::keep);

/// Appends a table as the JSON object of `type`, for schema::message_draft, which
/// then says what is wrong with it. Raises an error for what JSON can't say.
void append_object(std::string& out, lua_State* in, int index, const schema::struct_type& type);

/// Any value, for printing: functions and the like as text, tables whose metatable has
/// a function `__printed` as what that gives. Cut where it is too deep or too long.
boost::json::value json_at(lua_State* in, int index);

}  // namespace bv::repl
