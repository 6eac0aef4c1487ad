#include "protocols/http/identity.hpp"

#include <algorithm>

#include "protocols/edge/ids.hpp"
#include "protocols/http/origin.hpp"

namespace bv::http {
namespace {

constexpr std::size_t idempotency_key_size_max = 200;
constexpr std::size_t key_kept_size_max = 120;  // with prefix and principal it fits a command id

bool is_visible_ascii(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c > 0x20 && c < 0x7f; });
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

/// The IP address in "A", "A:PORT", "[A]" or "[A]:PORT"; empty if the entry has none of these forms.
std::string_view address_in_entry(std::string_view entry) {
  const auto is_address = [](std::string_view text) { return edge::network::around(text, 32, 128).has_value(); };
  if (is_address(entry)) return entry;
  if (const auto last = entry.find_last_not_of("0123456789");
      last != entry.npos && entry[last] == ':' && last + 1 < entry.size())
    entry = entry.substr(0, last);
  if (entry.starts_with('[') && entry.ends_with(']')) entry = entry.substr(1, entry.size() - 2);
  return is_address(entry) ? entry : std::string_view();
}

}  // namespace

result<void> read_correlation(const request& asked, runtime::caller& from) {
  const auto correlation = asked.headers.find("X-Correlation-Id");
  if (!correlation) return {};
  BV_TRY(edge::check_correlation(*correlation, "X-Correlation-Id"));
  from.correlation = *correlation;
  return {};
}

forwarded_address client_address(const request& asked, const std::vector<edge::network>& trusted) {
  auto address = asked.peer;
  const auto is_proxy = [&] { return std::ranges::any_of(trusted, [&](const auto& one) { return one.has(address); }); };
  // Each proxy adds its peer at the end: what stands before the last one that we trust, anybody may have written.
  for (auto field = asked.headers.all.rbegin(); field != asked.headers.all.rend() && is_proxy(); ++field)
    for (auto rest = same_token(field->name, "X-Forwarded-For") ? field->value : ""; !rest.empty() && is_proxy();) {
      const auto last = rest.substr(rest.find_last_of(", \t") + 1);
      rest.remove_suffix(std::min(rest.size(), last.size() + 1));
      if (last.empty()) continue;
      const auto forwarded = address_in_entry(last);
      if (forwarded.empty()) return {address, last};
      address = forwarded;
    }
  return {address};
}

result<void> check_origin(const request& asked, const edge::caller& who) {
  const auto shown = who.is().shown;
  if (shown != edge::proof::cookie && shown != edge::proof::certificate) return {};
  const bool must_say = shown == edge::proof::cookie && asked.routed_verb() != method::get;
  if (is_from_own_origin(asked) && (!must_say || asked.headers.find("Origin"))) return {};
  return failure(
      error_kind::forbidden, "origin_not_allowed",
      "cookies and certificates are accepted only from this host's own pages; other origins must send a token",
      "Origin");
}

result<edge::credential> credential_of(const request& asked, const edge::credentials& callers, std::string& cookies) {
  edge::credential shown{"http"};
  if (!callers.believes()) {
    for (const auto& [name, value] : asked.headers.all)  // HTTP/2 may have a field for each
      if (same_token(name, "Cookie")) cookies.append(value).append("; ");
    shown = {.wire = "http", .cookies = cookies, .certified = asked.certified, .host = asked.headers.get("Host")};
  }
  if (const auto user = asked.headers.find("X-User-Id")) {
    BV_TRY(edge::believed_principal(asked.headers.joined("X-User-Id"), "X-User-Id"));
    shown.user = *user;
  }
  shown.token = bearer_token(asked.headers.get("Authorization"), callers);
  return shown;
}

std::string_view bearer_token(std::string_view authorization, const edge::credentials& callers) {
  constexpr std::string_view scheme = "Bearer ";
  if (!same_token(authorization.substr(0, scheme.size()), scheme)) return {};
  authorization.remove_prefix(std::min(authorization.size(), authorization.find_first_not_of(' ', scheme.size())));
  return callers.is_ours(authorization) ? authorization : std::string_view();
}

result<std::string_view> required_principal(const edge::caller& who) {
  if (who.principal() == edge::anonymous)
    return who.is().shown == edge::proof::nothing
               ? failure(error_kind::unauthenticated, "login_required", "send a bearer token or API key, or log in")
               : failure(error_kind::unauthenticated, "user_required", "send your user id in the X-User-Id header",
                         "X-User-Id");
  return std::string_view(who.principal());
}

result<runtime::consistency> consistency_named(std::optional<std::string_view> said, std::string_view where) {
  if (!said || *said == "linearizable") return runtime::consistency::linearizable;
  if (*said == "stale") return runtime::consistency::stale;
  return failure(error_kind::invalid, "consistency_unknown",
                 "consistency must be linearizable (the default) or stale, not '" + std::string(*said) + "'",
                 std::string(where));
}

result<std::string> command_id_of(const request& asked, std::string_view principal) {
  const auto key = idempotency_key_of(asked);
  return key ? command_id_for(*key, principal, "Idempotency-Key") : std::string();
}

std::optional<std::string> idempotency_key_of(const request& asked) {
  if (!asked.headers.find("Idempotency-Key")) return std::nullopt;
  return unquoted(asked.headers.joined("Idempotency-Key"));
}

result<std::string> command_id_for(std::string_view key, std::string_view principal, std::string_view where) {
  if (key.empty() || key.size() > idempotency_key_size_max || !is_visible_ascii(key))
    return failure(error_kind::invalid, "bad_idempotency_key",
                   std::string(where) + " must be given once, with 1 to 200 visible ASCII characters",
                   std::string(where));
  if (key.size() > key_kept_size_max)
    return std::string("http#/").append(principal).append("/" + edge::derived_hex(key, ""));
  return std::string("http/").append(principal).append("/").append(key);
}

}  // namespace bv::http
