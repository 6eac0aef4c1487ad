#pragma once

#include <string>
#include <string_view>

#include "protocols/graphql/language/fault.hpp"

namespace bv::graphql {

/// One entry of an answer's `errors`. `path`: a JSON array, or empty.
void append_error(std::string& out, const fault& what, std::string_view path = {});
/// `[…]`
std::string errors_json(const faults& all);
/// The answer to a request that has not run.
inline std::string refusal_json(const faults& all) { return R"({"errors":)" + errors_json(all) + '}'; }

}  // namespace bv::graphql
