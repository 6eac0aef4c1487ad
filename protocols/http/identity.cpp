#include "protocols/http/identity.hpp"

#include <algorithm>

#include "protocols/edge/ids.hpp"
#include "protocols/schema/json/envelope.hpp"

namespace bv::http {
namespace {

constexpr std::size_t idempotency_key_size_max = 200;
constexpr std::size_t key_kept_size_max = 120;  // with prefix and principal it fits a command id
constexpr std::size_t span_start = 36, span_size = 16;

bool is_visible_ascii(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c > 0x20 && c < 0x7f; });
}

/// The caller's trace goes on under a span of our own.
std::string continue_trace(std::string_view given) {
  if (given.size() != 55 || !given.starts_with("00-") || schema::trace_id_of(given).empty())
    return "00-" + edge::random_hex(16) + "-" + edge::random_hex(8) + "-01";
  std::string ours(given);
  ours.replace(span_start, span_size, edge::random_hex(span_size / 2));
  return ours;
}

/// The text of a structured field's string (RFC 9651 section 4.2.5), parameters left out; anything else as it is.
std::string unquoted(std::string_view field) {
  if (!field.starts_with('"')) return std::string(field);
  std::string text;
  for (std::size_t i = 1; i < field.size(); ++i) {
    if (field[i] == '"') return i + 1 == field.size() || field[i + 1] == ';' ? text : std::string(field);
    if (field[i] == '\\' && ++i == field.size()) break;
    text += field[i];
  }
  return std::string(field);
}

}  // namespace

result<void> identify(const request& asked, runtime::caller& from) {
  from.principal = edge::anonymous;
  from.trace = continue_trace(asked.headers.get("traceparent"));
  const auto correlation = asked.headers.find("X-Correlation-Id");
  const bool usable = correlation && edge::is_correlation(*correlation);
  from.correlation = usable ? *correlation : schema::trace_id_of(from.trace);
  if (correlation && !usable)
    return failure(error_kind::invalid, "bad_correlation_id",
                   "X-Correlation-Id takes 1 to 128 visible ASCII characters", "X-Correlation-Id");
  if (!asked.headers.find("X-User-Id")) return {};
  BV_ASSIGN(from.principal, edge::believed_principal(asked.headers.joined("X-User-Id"), "X-User-Id"));
  return {};
}

result<std::string_view> required_principal(const runtime::caller& from) {
  if (from.principal == edge::anonymous)
    return failure(error_kind::unauthenticated, "user_required", "say who you are in the X-User-Id header",
                   "X-User-Id");
  return std::string_view(from.principal);
}

result<std::string> command_id_of(const request& asked, std::string_view principal) {
  const auto given = asked.headers.find("Idempotency-Key");
  if (!given) return std::string();
  return command_id_for(unquoted(asked.headers.joined("Idempotency-Key")), principal, "Idempotency-Key");
}

result<std::string> command_id_for(std::string_view key, std::string_view principal, std::string_view where) {
  if (key.empty() || key.size() > idempotency_key_size_max || !is_visible_ascii(key))
    return failure(error_kind::invalid, "bad_idempotency_key",
                   std::string(where) + " takes 1 to 200 visible ASCII characters, once", std::string(where));
  if (key.size() > key_kept_size_max)
    return std::string("http#/").append(principal).append("/" + edge::derived_hex(key, ""));
  return std::string("http/").append(principal).append("/").append(key);
}

}  // namespace bv::http
