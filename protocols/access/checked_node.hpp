#pragma once

#include <deque>
#include <memory>

#include "protocols/access/callers/verifier.hpp"
#include "protocols/access/sso/provider.hpp"
#include "protocols/access/store/audit_writer.hpp"
#include "protocols/edge/door/door.hpp"
#include "protocols/edge/environment.hpp"
#include "protocols/edge/metrics.hpp"
#include "protocols/http/route_table.hpp"

namespace bv::access {

/// What a node requires of its key file. Errors: `wrong_key_file`, `key_file_unreadable`.
struct expected_key_file {
  std::string path;
  std::string fingerprint;  ///< of the file that the data belongs to; empty if there has been none
  bool is_passive = false, is_in_cluster = false;

  /// For a file that does not exist.
  [[nodiscard]] result<void> check_may_create() const;
  [[nodiscard]] result<void> check_matches(const keyring& keys) const;
};

/// The fingerprint that a cluster node has last read from the log, for starts without the issuer's shard. Empty if there
/// is none.
std::string recorded_key_fingerprint(const std::string& data_dir);

/// All that a node has in auth mode jwt, put together.
class checked_node {
 public:
  /// Opens the key file; a node that is alone makes it if its data has had none. Errors: those of key_file; `wrong_key_file`.
  /// The node must outlive what is made, and `roles` too.
  static result<std::shared_ptr<checked_node>> make(const edge::environment& around, const edge::node_behind& node,
                                                    const role_book& roles);
  checked_node(const edge::environment& around, const edge::node_behind& node, const role_book& roles,
               std::unique_ptr<key_file> file, std::shared_ptr<const runtime::query_handler> my_keys);

  /// What a door needs of it, but for policies. They keep `self`.
  static edge::checks checks_of(const std::shared_ptr<checked_node>& self);
  /// Only before the node serves.
  void add_source(const credential_source& source);
  /// Error `route_taken`.
  result<void> add_routes(http::route_table& routes, const edge::guard& door);
  [[nodiscard]] const environment& around() const { return around_; }

  /// A few times a second, and when the log has something that revokes. True if it has more to do at once. One thread.
  bool tick();
  /// Whether the log has shown since the start that it belongs to another key file.
  [[nodiscard]] bool has_wrong_key_file() const;
  void measure(edge::metrics& page) const;
  /// While the node still answers.
  void stop();

 private:
  class careful_gateway;
  void look_after_keys();
  result<void> follow_issuer();
  void record_key_fingerprint(const std::string& fingerprint) const;

  const settings chosen_;
  const std::function<void(std::string_view, edge::log_fields)> warn_;
  const std::function<result<void>()> ready_;
  const bool is_passive_;
  const std::string data_dir_;
  runtime::event_log& log_;
  runtime::gossip* const others_;
  const std::shared_ptr<const runtime::query_handler> my_keys_;
  const std::shared_ptr<keyring> keys_;
  const std::shared_ptr<edge::throttle> limits_;
  revocations revoked_;
  const std::shared_ptr<careful_gateway> careful_;
  const std::shared_ptr<runtime::gateway> watched_, opened_;
  const records kept_;
  const std::shared_ptr<audit_writer> audit_;
  signing_keys signing_;
  secrets secrets_;
  const std::unique_ptr<smtp::mailer> mailer_;
  const environment around_;
  std::deque<foreign_issuer> issuers_;
  verifier verifier_;
  const std::shared_ptr<runtime::gateway> for_clients_;

  // Of looking after keys, which one thread does at a time.
  std::atomic<bool> looking_after_keys_{false};
  edge::revocation issuer_changed_;
  std::uint64_t issuer_version_ = 0;
  bool issuer_was_unavailable_ = false;
  timestamp keys_due_at_, gossip_due_at_;

  sso_providers sso_;
  edge::worker_pool waiting_, hashing_, mailing_;  // last: they end first
};

}  // namespace bv::access
