#pragma once

#include <boost/json/fwd.hpp>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace bv::repl {

/// What something is printed on, and how.
struct display {
  std::size_t width = 0;  ///< columns of the terminal; 0: a file or a pipe, in which nothing is cut
  bool colours = false;
  bool json = false;  ///< values as one line of JSON each, for programs
};

/// How `file_descriptor` wants it: colours on a terminal only. `no_color` is the environment's
/// NO_COLOR, null if it has none (https://no-color.org: any text but an empty one turns them off).
display display_of(int file_descriptor, const char* no_color);

/// A value as people read it, without the last line's end: an entity's state as aligned names and
/// values, a list of objects as a table, events as lines, money as "12.50 USD", instants as
/// "2026-12-17 08:00:00Z". Whatever the value holds, the terminal is only written on (plain_text.hpp).
std::string to_text(const boost::json::value& what, const display& on);

/// The value in one line, as it stands in a table's cell: `sku=MUG-1 quantity=2`.
std::string in_one_line(const boost::json::value& what);

}  // namespace bv::repl
