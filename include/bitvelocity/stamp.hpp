// Stamps order events that may be merged from several regions. A stamp is a hybrid logical clock as text: 16
// hexadecimal digits of nanoseconds since 1970, then 4 of the region's number. Compare stamps as strings; the empty
// string is earlier than any stamp.
//
// An entity keeps the greatest stamp of its events in its state, and `decide` derives the next one from it. Two
// entities can produce the same stamp, so a key that orders the events of several entities must also contain an ID.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/entities/aggregate.hpp"

namespace bv {

/// The length of every stamp.
inline constexpr std::size_t stamp_length = 20;

/// A stamp greater than `previous`, even if the clock has moved backwards. `previous` is a stamp or empty, and must not
/// come from a client: a stamp far in the future would move the entity's clock there.
std::string next_stamp(std::string_view previous, const runtime::context& ctx);
/// The same with an explicit time and region. The overload above uses the node's `[region] number`, or 0.
std::string next_stamp(std::string_view previous, timestamp now, std::uint16_t region = 0);

/// Whether the text has the form of a stamp.
bool is_stamp(std::string_view text);
/// The time of a stamp; 0 for any other text.
timestamp time_of_stamp(std::string_view stamp);

}  // namespace bv
