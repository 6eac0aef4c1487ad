#include "protocols/access/callers/verifier.hpp"

#include <algorithm>

#include "base/sha256.hpp"
#include "protocols/access/callers/api_keys.hpp"
#include "protocols/access/callers/cookies.hpp"
#include "protocols/access/callers/link_tokens.hpp"
#include "protocols/access/callers/standing.hpp"
#include "protocols/edge/principal.hpp"
#include "protocols/tls/client_identity.hpp"

namespace bv::access {
namespace {

/// So often a key's use is noted, and a guest's cookie is looked at.
constexpr duration kept_briefly = std::chrono::minutes{5};

/// A cookie is no token.
bytes hash_of_cookie(std::string_view value) { return sha256(value) + "c"; }
/// A certificate is public, so the same bytes must not be found as a token.
bytes hash_of_certificate(bytes_view der) { return sha256(der) + "x"; }

/// Empty unless the caller presents a certificate that only a credential source can vouch for.
bytes_view unverified_certificate(const edge::credential& shown) {
  return shown.certified.starts_with(tls::unverified_prefix) ? shown.certified.substr(tls::unverified_prefix.size())
                                                             : "";
}

/// Only HTTP names a host. There, an unrelated certificate counts as absent.
bool is_over_http(const edge::credential& shown) { return !shown.host.empty(); }

}  // namespace

verifier::verifier(const environment& around, std::deque<foreign_issuer>& issuers, edge::worker_pool& waiting)
    : around_(around), issuers_(issuers), waiting_(waiting) {
  const auto make = [&](edge::proof shown, const std::string& tenant, std::string principal, const words& roles) {
    return std::make_shared<const edge::bearer>(around.roles.bearer_with(shown, tenant, std::move(principal), roles));
  };
  auto tenants = around.chosen.tenants;
  tenants.try_emplace(std::string(entity_key::default_tenant));
  for (const auto& [name, hosts] : tenants)
    nobodies_[name] = make(edge::proof::nothing, name, std::string(edge::anonymous), {});
  for (const auto& one : around.chosen.certificates)
    certified_[one.name] = make(edge::proof::certificate, one.tenant, std::string(client_prefix) + one.name, one.roles);
}

verifier::proven verifier::nobody_at(std::string_view host) const {
  return nobodies_.at(around_.chosen.tenant_at(host));
}

verifier::proven verifier::known(const edge::credential& shown) {
  const auto cookie = find_cookie(around_.chosen, shown.cookies, session_cookie);
  const auto certificate = cookie.empty() ? unverified_certificate(shown) : "";
  if (shown.token.empty() && certificate.empty()) {
    if (const auto found = certified_.find(shown.certified); found != certified_.end()) return found->second;
    if (cookie.empty()) return nobody_at(shown.host);
  }
  const auto hash = !shown.token.empty()  ? sha256(shown.token)
                    : certificate.empty() ? hash_of_cookie(cookie)
                                          : hash_of_certificate(certificate);
  const auto now = edge::machine_time();
  const std::lock_guard lock(guard_);
  const auto found = kept_.find(hash);
  if (found == kept_.end() || now >= found->second.until || found->second.is->revoked()) return nullptr;
  if (found->second.is->shown != edge::proof::nothing) return found->second.is;
  return is_over_http(shown) ? nobody_at(shown.host) : nullptr;
}

result<verifier::proven> verifier::keep(const bytes& hash, result<edge::bearer> found) {
  if (!found) return failure(std::move(found).error());
  const auto now = edge::machine_time();
  auto until = found->expires_at;
  if (until == timestamp{} || (found->shown == edge::proof::key && until > now + kept_briefly))
    until = now + kept_briefly;
  const auto is = std::make_shared<const edge::bearer>(*std::move(found));
  const std::lock_guard lock(guard_);
  if (kept_.size() >= sweep_at_) {
    // If all are in use, any quarter goes: they are looked up again.
    const bool full = kept_.size() >= kept_max;
    std::erase_if(kept_, [&](const auto& one) {
      return one.second.until <= now || one.second.is->revoked() || (full && (one.first[0] ^ hash[0]) % 4 == 0);
    });
    sweep_at_ = std::min(kept_max, 2 * kept_.size() + 1024);
  }
  kept_[hash] = {is, until};
  return is;
}

/// Whose session is over is anybody again: he may still look at the shop.
result<verifier::proven> verifier::check_cookie(const std::string& value, const proven& otherwise) {
  BV_ASSIGN(const auto visitor, guest_of(around_, value));
  if (visitor) {
    auto bearer = around_.roles.bearer_with(edge::proof::cookie, visitor->tenant, visitor->principal, {"guest"});
    bearer.rests_on = visitor->on;
    return keep(hash_of_cookie(value), std::move(bearer));
  }
  BV_ASSIGN(const auto session, session_of(around_, value));
  return session ? keep(hash_of_cookie(value), session->bearer(around_.roles)) : otherwise;
}

result<verifier::proven> verifier::check_certificate(bytes_view der, const proven& otherwise) {
  const auto source =
      std::ranges::find_if(sources_, [](const auto& each) { return each.check_certificate != nullptr; });
  if (source != sources_.end()) {
    auto checked = keep(hash_of_certificate(der), source->check_certificate(around_, der));
    if (!checked || (*checked)->shown != edge::proof::nothing) return checked;
  }
  if (otherwise) return otherwise;
  return failure(error_kind::unauthenticated, "bad_token",
                 source != sources_.end() ? source->unrelated_certificate_message
                                          : "the client certificate is from an unknown CA");
}

void verifier::check_token(const std::string& token, const answer_handler& answer) {
  const auto hash = sha256(token);
  if (token.starts_with(api_key_prefix)) return answer(keep(hash, check_api_key(around_, token)));
  if (token.starts_with(link_token_prefix)) return answer(keep(hash, check_link_token(around_, token)));
  for (const auto& source : sources_)
    if (token.starts_with(source.token_prefix)) return answer(keep(hash, source.check_token(around_, token)));
  auto read = jws::read(token);
  if (!read) return answer(failure(read.error()));
  const auto says = text_in(read->claims, "iss");
  if (around_.chosen.provider && says == around_.chosen.url) return answer(keep(hash, check_own_token(around_, *read)));
  const auto issuer = std::ranges::find(issuers_, says, [](const foreign_issuer& one) { return one.is().url; });
  if (issuer == issuers_.end()) return answer(bad_token("is from an unknown issuer"));
  const auto shared = std::make_shared<const jws>(*std::move(read));
  issuer->keys_for(shared, [=, this, &from = issuer->is()](const result<foreign_issuer::keys>& keys) {
    answer(keep(hash, keys.and_then([&](const auto& all) { return shared->check_signature(*all); }).and_then([&] {
      return bearer_of(*shared, from, around_.chosen, around_.roles, edge::machine_time());
    })));
  });
}

void verifier::look_up(const edge::credential& shown, answer_handler answer) {
  // What has changed while it was looked at is looked at once more: mostly it still stands, with other roles.
  const auto look = [this, token = std::string(shown.token), certificate = bytes(unverified_certificate(shown)),
                     cookie = std::string(find_cookie(around_.chosen, shown.cookies, session_cookie)),
                     nobody = nobody_at(shown.host), over_http = is_over_http(shown)](const answer_handler& then) {
    if (!token.empty()) return check_token(token, then);
    if (certificate.empty() || !cookie.empty()) return then(check_cookie(cookie, nobody));
    then(check_certificate(certificate, over_http ? nobody : nullptr));
  };
  const bool taken = waiting_.run(
      [=] { look([=](result<proven> is) { is && (*is)->revoked() ? look(answer) : answer(std::move(is)); }); });
  if (!taken)
    answer(failure(
        {error_kind::overloaded, "overloaded", "too many callers are being looked up; nothing was done", {}, 1000}));
}

std::size_t verifier::kept() const {
  const std::lock_guard lock(guard_);
  return kept_.size();
}

}  // namespace bv::access
