#include "protocols/webhook/signer.hpp"

#include "base/text/base64.hpp"
#include "protocols/access/crypto/symmetric.hpp"

namespace bv::webhook {

std::optional<bytes> key_of(std::string_view secret) {
  constexpr std::string_view prefix = "whsec_";
  constexpr std::size_t size_bytes_min = 24, size_bytes_max = 64;
  bytes key;
  if (!secret.starts_with(prefix) || !from_base64(secret.substr(prefix.size()), key)) return std::nullopt;
  return key.size() >= size_bytes_min && key.size() <= size_bytes_max ? std::optional(key) : std::nullopt;
}

signer::signer(const webhooks::endpoint::state& of)
    : key_(key_of(of.secret)), former_key_(key_of(of.former_secret)), former_until_(of.former_secret_until) {}

http_client::request signer::request(const std::string& id, const std::string& body, timestamp now) const {
  const auto seconds = std::to_string(std::chrono::floor<std::chrono::seconds>(now - timestamp{}).count());
  const auto content = id + "." + seconds + "." + body;
  const auto signature_by = [&](const bytes& key) { return "v1," + to_base64(access::hmac(key, content)); };
  auto signatures = key_ ? signature_by(*key_) : "";
  if (former_key_ && now < former_until_) signatures += " " + signature_by(*former_key_);
  return {.method = "POST",
          .headers = {{"webhook-id", id},
                      {"webhook-timestamp", seconds},
                      {"webhook-signature", std::move(signatures)},
                      {"User-Agent", "BitVelocity-Webhooks"}},
          .json = body};
}

}  // namespace bv::webhook
