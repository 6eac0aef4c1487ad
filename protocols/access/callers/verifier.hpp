#pragma once

#include <deque>
#include <map>
#include <mutex>
#include <unordered_map>

#include "protocols/access/callers/credential_source.hpp"
#include "protocols/access/callers/foreign_issuer.hpp"
#include "protocols/edge/worker_pool.hpp"

namespace bv::access {

/// Who somebody is in auth mode jwt: by his token or key, else his certificate, else his cookie; else he is anybody.
/// An unverified certificate counts only without a cookie, because a browser may send an unrelated certificate.
/// Checking a signature costs more than the command that it guards, so what was proven is kept, by its hash, until it
/// expires or is revoked.
class verifier final : public edge::verifier {
 public:
  static constexpr std::size_t kept_max = 100'000;

  /// All of them must outlive its calls.
  verifier(const environment& around, std::deque<foreign_issuer>& issuers, edge::worker_pool& waiting);

  /// Only before the node serves.
  void add_source(credential_source source) { sources_.push_back(std::move(source)); }

  proven known(const edge::credential& shown) override;
  void look_up(const edge::credential& shown, std::function<void(result<proven>)> answer) override;
  [[nodiscard]] std::size_t kept() const;

 private:
  struct entry {
    proven is;
    timestamp until;
  };
  using answer_handler = std::function<void(result<proven>)>;

  [[nodiscard]] proven nobody_at(std::string_view host) const;
  void check_token(const std::string& token, const answer_handler& answer);
  [[nodiscard]] result<proven> check_cookie(const std::string& value, const proven& otherwise);
  /// An unrelated certificate proves `otherwise`, or is rejected if that is null.
  [[nodiscard]] result<proven> check_certificate(bytes_view der, const proven& otherwise);
  result<proven> keep(const bytes& hash, result<edge::bearer> found);

  const environment& around_;
  std::deque<foreign_issuer>& issuers_;
  edge::worker_pool& waiting_;
  std::vector<credential_source> sources_;
  std::map<std::string, proven, std::less<>> nobodies_, certified_;
  mutable std::mutex guard_;
  std::unordered_map<bytes, entry> kept_;
  std::size_t sweep_at_ = 0;
};

}  // namespace bv::access
