#include "protocols/websocket/handshake.hpp"

#include <openssl/sha.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

#include "base/text/base64.hpp"
#include "protocols/http/core/field_list.hpp"
#include "protocols/http/core/problem.hpp"

namespace bv::websocket {
namespace {

constexpr std::string_view version_spoken = "13";
constexpr int window_bits_min = 8, window_bits_max = 15;

/// Of all fields of that name.
std::vector<std::string_view> listed(const http::request& asked, std::string_view name) {
  std::vector<std::string_view> all;
  for (const auto& field : asked.headers.all)
    if (http::same_token(field.name, name))
      http::any_of(field.value, ',', [&](std::string_view one) { return all.push_back(one), false; });
  return all;
}

bool lists(const http::request& asked, std::string_view name, std::string_view token) {
  return std::ranges::any_of(listed(asked, name), [&](std::string_view one) { return http::same_token(one, token); });
}

std::string proof_for(std::string_view key) {
  const auto text = std::string(key) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";  // section 1.3
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest;
  SHA1(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data());
  return to_base64({reinterpret_cast<const char*>(digest.data()), digest.size()});
}

std::optional<int> window_bits(std::string_view value) {
  if (value.size() > 2 && value.front() == '"' && value.back() == '"') value = value.substr(1, value.size() - 2);
  int bits = 0;
  const auto end = std::from_chars(value.data(), value.data() + value.size(), bits).ptr;
  const bool sound = end == value.data() + value.size() && !value.starts_with('0');
  return sound && bits >= window_bits_min && bits <= window_bits_max ? std::optional(bits) : std::nullopt;
}

struct deflate_offer {
  std::optional<int> server_bits;
};

/// Nothing if it is another extension, or one that has to be declined (RFC 7692 section 7).
std::optional<deflate_offer> read_offer(std::string_view offer) {
  deflate_offer found;
  std::vector<std::string_view> seen;
  const bool unfit = http::any_of(offer, ';', [&](std::string_view part) {
    const auto equals = part.find('=');
    const auto name = http::trim(part.substr(0, equals));
    const bool has_value = equals != part.npos;
    const auto bits = has_value ? window_bits(http::trim(part.substr(equals + 1))) : std::nullopt;
    if (std::ranges::count(seen, name) > 0) return true;
    seen.push_back(name);
    if (seen.size() == 1) return part != "permessage-deflate";
    if (name == "server_no_context_takeover" || name == "client_no_context_takeover") return has_value;
    if (name == "client_max_window_bits") return has_value && !bits;
    found.server_bits = bits;
    return name != "server_max_window_bits" || !bits;
  });
  return unfit || seen.empty() ? std::nullopt : std::optional(found);
}

void agree_on_packing(const http::request& asked, handshake& made) {
  for (const auto one : listed(asked, "Sec-WebSocket-Extensions")) {
    const auto offer = read_offer(one);
    if (!offer) continue;
    std::string answer = "permessage-deflate; server_no_context_takeover; client_no_context_takeover";
    if (offer->server_bits) answer.append("; server_max_window_bits=").append(std::to_string(*offer->server_bits));
    made.accepted.add("Sec-WebSocket-Extensions", answer);
    made.agreed =
        offer->server_bits.value_or(window_bits_max) == window_bits_max ? packing::both : packing::client_only;
    return;
  }
}

}  // namespace

result<handshake> shake_hands(const http::request& asked, bool deflate) {
  if (asked.verb != http::method::get || !asked.upgradable || !lists(asked, "Upgrade", "websocket") ||
      !lists(asked, "Connection", "Upgrade"))
    return failure(error_kind::invalid, "upgrade_required", "this endpoint requires a WebSocket upgrade over HTTP/1.1");
  if (asked.headers.joined("Sec-WebSocket-Version") != version_spoken)
    return failure(error_kind::invalid, "websocket_version_unsupported", "the WebSocket version must be 13",
                   "Sec-WebSocket-Version");
  constexpr std::size_t key_size_bytes = 16;
  const auto key = asked.headers.joined("Sec-WebSocket-Key");
  if (bytes drawn; !from_base64(key, drawn) || drawn.size() != key_size_bytes)
    return failure(error_kind::invalid, "bad_handshake", "the key must be given once, as 16 bytes in base64",
                   "Sec-WebSocket-Key");
  handshake made{.subprotocols = listed(asked, "Sec-WebSocket-Protocol")};
  made.accepted.status = 101;
  made.accepted.add("Upgrade", "websocket").add("Connection", "Upgrade").add("Sec-WebSocket-Accept", proof_for(key));
  if (deflate) agree_on_packing(asked, made);
  return made;
}

http::response refuse_handshake(const http::request& asked, const error& why, std::string_view correlation) {
  if (why.code == "bad_handshake") return http::problem(why, correlation);
  auto answer = http::problem(426, why, correlation);
  answer.add("Sec-WebSocket-Version", version_spoken);
  if (asked.upgradable) answer.add("Upgrade", "websocket").add("Connection", "Upgrade");  // HTTP/2 forbids both
  return answer;
}

}  // namespace bv::websocket
