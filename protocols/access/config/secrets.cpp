#include "protocols/access/config/secrets.hpp"

#include <cstdlib>

#include "base/text/text_file.hpp"
#include "protocols/access/crypto/json_members.hpp"
#include "protocols/http_client/connection.hpp"
#include "protocols/schema/validation.hpp"

namespace bv::access {
namespace {

constexpr std::size_t secret_size_bytes_max = 64 * 1024;
constexpr std::chrono::seconds vault_answers_within{5};

tl::unexpected<error> unavailable_at(const std::string& place, const std::string& why) {
  return failure(error_kind::unavailable, "secret_unavailable", "the secret at " + place + " is unavailable: " + why);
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
  const auto answer =
      http_client::connection(
          vault.server,
          {.within = vault_answers_within, .body_size_bytes_max = 16 * secret_size_bytes_max, .authority = authority_})
          .ask({"GET", vault.target + (vault.target.ends_with('/') ? "" : "/") + path, {{"X-Vault-Token", token}}});
  if (!answer) return unavailable_at(place, answer.error().code);
  if (answer->status != 200)
    return unavailable_at(place, "the vault responded with status " + std::to_string(answer->status));
  const auto said = parse_object(answer->body);
  const auto* const version = said ? object_in(*said, "data") : nullptr;
  const auto* const fields = version ? object_in(*version, "data") : nullptr;
  return fields ? text_in(*fields, place.substr(field + 1)) : "";
}

result<std::string> secrets::fetch(const std::string& place) {
  const auto name = place.substr(place.find(':') + 1);
  if (place.starts_with("vault:")) return ask_vault(place);
  if (place.starts_with("env:")) {
    const char* const value = std::getenv(name.c_str());
    return value ? value : "";
  }
  const auto text = read_text_file(name, secret_size_bytes_max);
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
  if (fresh && fresh->empty()) fresh = unavailable_at(place, "it is missing or empty");
  if (!fresh) warn_(fresh.error());
  const std::lock_guard lock(guard_);
  auto& known = kept_.try_emplace(place, kept{fresh, until}).first->second;
  if (fresh || !known.value) known = {fresh, fresh ? until : now + soon};
  return known.value;
}

}  // namespace bv::access
