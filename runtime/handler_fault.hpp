#pragma once

#include <string_view>

#include "base/result.hpp"

namespace bv::runtime {

/// Starts the context of an error that a bug in a Lua handler caused. The code says what went wrong.
inline constexpr std::string_view script_fault_context = "Lua handler";

/// A Lua handler raised an error, exceeded a limit or returned a malformed result. Nothing was stored.
inline bool is_script_fault(const error& fault) {
  return fault.kind == error_kind::internal && fault.context.starts_with(script_fault_context);
}

/// User code failed, as opposed to the node or its disk. A retry is unlikely to succeed until the code is fixed.
inline bool is_handler_fault(const error& fault) {
  return is_script_fault(fault) || (fault.kind == error_kind::internal &&
                                    (fault.code == "handler_failed" || fault.code == "event_unreadable" ||
                                     fault.code == "handler_answer_invalid" || fault.code == "upcast_failed"));
}

}  // namespace bv::runtime
