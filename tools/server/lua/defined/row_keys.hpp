// The stored form of the keys of a Lua read model. A key is the tenant and a slash, its parts, and a dot. Keys sort as
// their parts do:
//
//   h, eight bytes                    a number below the integers
//   i, eight bytes                    an integer or an instant
//   i, eight bytes, x, eight bytes    a fraction: the integer below it, then the number itself
//   j, eight bytes                    a number above the integers
//   t, bytes, 0, 1                    a text, whose own zero bytes are 0, 255
//
// Each part and the dot start with a byte below `u`. The keys that have certain first parts are therefore those from
// these parts up to these parts plus `u`, which leaves out the fractions of a last integer.
#pragma once

#include <string_view>

#include "base/bytes.hpp"

struct lua_State;

namespace bv::repl {

/// Sorts after all keys that have the same first parts, if it is appended to those.
inline constexpr char after_key_parts = 'u';

/// `start` followed by the key part, or the list of parts, at `index`. Raises an error for any other value.
bytes with_key_parts(bytes start, lua_State* in, int index);

}  // namespace bv::repl
