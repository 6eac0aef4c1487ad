#include "protocols/connector/inbound/record.hpp"

#include "base/schema/json/json.hpp"
#include "base/schema/json/json_tape.hpp"

namespace bv::connector::inbound {
namespace {

/// An error can quote any part of a record, and a dead letter must still fit the broker's limits.
constexpr std::size_t reason_size_bytes_max = 1024;

/// Shortens the text, and replaces bytes that are not UTF-8.
std::string reason_text(std::string_view text) {
  std::string json;
  schema::append_json_string(json, text.substr(0, reason_size_bytes_max));
  return std::string(schema::json_tape::parse(json).value().root().text);
}

}  // namespace

header_list reason_headers(const error& reason) {
  header_list headers{{"bv-error-code", reason_text(reason.code)}, {"bv-error-message", reason_text(reason.message)}};
  if (!reason.context.empty()) headers.emplace_back("bv-error-field", reason_text(reason.context));
  return headers;
}

}  // namespace bv::connector::inbound
