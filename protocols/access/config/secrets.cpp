#include "protocols/access/config/secrets.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "base/schema/validation.hpp"
#include "base/text/text_file.hpp"
#include "protocols/access/crypto/json_members.hpp"
#include "protocols/http_client/connection.hpp"

namespace bv::access {
namespace {

constexpr std::size_t secret_size_bytes_max = 64 * 1024;
constexpr std::chrono::seconds vault_answers_within{5};
constexpr unsigned vault_redirects_max = 3;

tl::unexpected<error> unavailable_at(const std::string& place, const std::string& why) {
  return failure(error_kind::unavailable, "secret_unavailable", "the secret at " + place + " is unavailable: " + why);
}

/// A standby node that does not forward requests redirects them to the active node. The request carries the token, so it
/// goes only to hosts that the config names, and never from TLS to plaintext.
result<http_client::answer> get_from_active_vault(const vault_settings& vault, http_client::url url,
                                                  const std::string& token, const http_client::options& options) {
  const auto first = url.server;
  for (unsigned redirects = 0; redirects <= vault_redirects_max; ++redirects) {
    auto response = http_client::connection(url.server, options).ask({"GET", url.target, {{"X-Vault-Token", token}}});
    if (!response) return failure(response.error().kind, response.error().code, response.error().code);
    if (response->status != 307) return response;
    const auto next = http_client::parse_trusted_url(response->location);
    if (!next || (first.tls && !next->server.tls))
      return failure(error_kind::unavailable, "no_answer", "the vault redirected to an invalid or unencrypted URL");
    if (next->server.host != first.host && std::ranges::count(vault.redirect_hosts, next->server.host) == 0)
      return failure(error_kind::unavailable, "no_answer",
                     "the vault redirected to " + next->server.host + ", which is not in [vault] redirect_hosts");
    url = *next;
  }
  return failure(error_kind::unavailable, "no_answer", "the vault redirected too many times");
}

}  // namespace

result<std::string> parse_secret_place(std::string_view text) {
  const schema::pattern place("file:.+|env:[A-Za-z_][A-Za-z0-9_]*|vault:[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)+#.+");
  if (place.matches(text)) return std::string(text);
  return config::refused("specify the secret's location, not its value: file:PATH, env:NAME or vault:MOUNT/PATH#FIELD");
}

result<std::string> secrets::ask_vault(const std::string& place) {
  if (vault_.url.empty()) return unavailable_at(place, "the config has no [vault]");
  BV_ASSIGN(const auto vault, http_client::parse_trusted_url(vault_.url));
  BV_ASSIGN(const auto token, read(vault_.token));
  const auto begin = place.find(':') + 1, slash = place.find('/'), field = place.find('#');
  const auto path = "v1/" + place.substr(begin, slash - begin) + "/data" + place.substr(slash, field - slash);
  const auto answer = get_from_active_vault(
      vault_, {vault.server, vault.target + (vault.target.ends_with('/') ? "" : "/") + path}, token,
      {.within = vault_answers_within, .body_size_bytes_max = 16 * secret_size_bytes_max, .authority = authority_});
  if (!answer) return unavailable_at(place, answer.error().message);
  // 403 says nothing about the secret: it is also the response to an expired token, until the agent renews it.
  if (answer->status == 404) return "";
  if (answer->status != 200)
    return unavailable_at(place, "the vault responded with status " + std::to_string(answer->status));
  const auto said = parse_object(answer->body);
  const auto* const version = said ? object_in(*said, "data") : nullptr;
  const auto* const fields = version ? object_in(*version, "data") : nullptr;
  if (!fields) return unavailable_at(place, "the response is not from version 2 of the KV engine");
  return text_in(*fields, place.substr(field + 1));
}

result<std::string> secrets::fetch(const std::string& place) {
  const auto name = place.substr(place.find(':') + 1);
  if (place.starts_with("vault:")) return ask_vault(place);
  if (place.starts_with("env:")) {
    const char* const value = std::getenv(name.c_str());
    return value ? value : "";
  }
  const auto text = read_text_file(name, secret_size_bytes_max);
  if (std::error_code unknown; !text && !std::filesystem::exists(name, unknown) && !unknown) return "";
  if (!text) return unavailable_at(place, text.error().message);
  return text->substr(0, text->find_last_not_of('\n') + 1);
}

result<std::string> secrets::read(const std::string& place) {
  constexpr std::chrono::seconds soon{1};
  const auto now = std::chrono::steady_clock::now();
  const auto until = now + (place.starts_with("vault:") ? vault_.refresh : soon);
  {
    const std::lock_guard lock(guard_);
    if (const auto known = kept_.find(place); known != kept_.end()) {
      if (now < known->second.until) return known->second.value;
      known->second.until = until;  // others go on with the last one meanwhile
    }
  }
  auto fresh = fetch(place);
  const bool deleted = fresh && fresh->empty();
  if (deleted) fresh = unavailable_at(place, "it is missing or empty");
  if (!fresh) warn_(fresh.error());
  const std::lock_guard lock(guard_);
  auto& known = kept_.try_emplace(place, kept{fresh, until}).first->second;
  if (fresh || deleted || !known.value) known = {fresh, fresh ? until : now + soon};
  return known.value;
}

}  // namespace bv::access
