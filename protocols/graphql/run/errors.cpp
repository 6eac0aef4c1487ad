#include "protocols/graphql/run/errors.hpp"

#include "base/schema/json/json.hpp"

namespace bv::graphql {

void append_error(std::string& out, const fault& what, std::string_view path) {
  const auto& why = what.why;
  // As everywhere, a message about a field does not name it; GraphQL's clients show nothing else.
  const bool of_field = why.kind == error_kind::invalid && !path.empty() && !why.context.empty();
  schema::append_json_string(out += R"({"message":)", of_field ? why.context + ": " + why.message : why.message);
  if (what.at.line > 0)
    out += R"(,"locations":[{"line":)" + std::to_string(what.at.line) + R"(,"column":)" +
           std::to_string(what.at.column) + "}]";
  if (!path.empty()) (out += R"(,"path":)") += path;
  schema::append_json_string(out += R"(,"extensions":{"code":)", why.code);
  schema::append_json_string(out += R"(,"kind":)", to_string(why.kind));
  if (!why.context.empty()) schema::append_json_string(out += R"(,"path":)", why.context);
  if (why.retry_after_ms > 0) out += R"(,"retryAfterMs":)" + std::to_string(why.retry_after_ms);
  out += "}}";
}

std::string errors_json(const faults& all) {
  std::string out = "[";
  for (const auto& one : all) append_error(out += out.size() > 1 ? "," : "", one);
  return out += ']';
}

}  // namespace bv::graphql
