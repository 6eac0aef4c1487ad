#pragma once

#include <bitvelocity/adapter/crypto.hpp>
#include <bitvelocity/adapter/http_client.hpp>
#include <boost/json/object.hpp>
#include <chrono>
#include <functional>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "actors/shared/card_provider/key_status.hpp"
#include "actors/shared/stripe/client/pacer.hpp"
#include "actors/shared/stripe/settings.hpp"

namespace bv::stripe {

using card_provider::key_status;
using object = boost::json::object;
using fields = std::vector<std::pair<std::string, std::string>>;

/// Stripe's REST API: forms go there, JSON comes back. Threads: any that may wait.
///
/// A refusal is an error of kind conflict: `provider_refused`, with Stripe's code (for a card, its `decline_code`) as
/// the context. All others may succeed when retried, and leave open whether Stripe has acted: `provider_busy` (409,
/// 429), `provider_slow`, `provider_failed` (5xx), `provider_failure_stored`, `provider_key_refused` (401, 403), `provider_unreachable`,
/// `provider_unreadable`, `secret_unavailable`.
class api {
 public:
  /// Whether it is too late to begin a request.
  using deadline_check = std::function<bool()>;

  explicit api(const config::values& chosen, key_status::listener on_key_problem = {});

  /// Requests wait for the pacer. With `is_late`, one that gets a 429 is repeated until then (error `provider_slow`).
  result<object> get(const std::string& path, const fields& query = {}, const deadline_check& is_late = {},
                     const http_client::trace_parent& trace = {});
  result<object> post(const std::string& path, const fields& form = {}, const std::string& idempotency_key = {},
                      const deadline_check& is_late = {}, const http_client::trace_parent& trace = {});

  [[nodiscard]] const settings& chosen() const { return chosen_; }
  result<std::string> webhook_secret() { return read_secret(chosen_.webhook_secret); }
  [[nodiscard]] const key_status& keys() const { return keys_; }

 private:
  struct idle {
    std::unique_ptr<http_client::connection> line;
    std::chrono::steady_clock::time_point since;
  };
  result<object> ask(http_client::request what, const deadline_check& is_late);
  result<http_client::answer> send_paced(const http_client::request& request, const deadline_check& is_late);
  result<http_client::answer> send(const http_client::request& request);
  result<std::string> read_secret(const std::string& place);
  void update_key_status(const http_client::request& request, unsigned status, const result<object>& outcome);
  result<std::unique_ptr<http_client::connection>> take_line();

  const settings chosen_;
  key_status keys_;
  access::secrets secrets_;
  const http_client::egress_proxy proxy_;
  pacer pacer_;
  std::mutex guard_;
  std::vector<idle> idle_;  ///< oldest first; at most one for each thread that asks
};

/// Stripe has said no, and has done nothing.
inline bool is_refusal(const error& why) { return why.kind == error_kind::conflict; }

/// One conversation with Stripe. No request begins once it is late: by then its saga may have taken it all back.
class session {
 public:
  session(api& with, std::function<bool()> is_late, http_client::trace_parent trace = {})
      : api_(with), is_late_(std::move(is_late)), trace_(std::move(trace)) {}

  result<object> get(const std::string& path, const fields& query = {});
  result<object> post(const std::string& path, const fields& form = {}, const std::string& idempotency_key = {});
  /// As post(), for a caller that knows that the object does not exist, or that a second one is harmless. Stripe stores
  /// even a 500 under its key for a day, so this moves on to a derived key wherever a stored one is repeated. A new 500
  /// is returned, which gives Stripe time to finish what it may have begun.
  result<object> create(const std::string& path, const fields& form, const std::string& idempotency_key);

  /// Shows the elements of a list, newest first, until `visit` says false or `pages_max` are read. Whether it got to
  /// the list's end.
  result<bool> walk(const std::string& path, fields query, int pages_max,
                    const std::function<bool(const object&)>& visit);

 private:
  api& api_;
  std::function<bool()> is_late_;
  http_client::trace_parent trace_;
};

/// "/v1/KIND/ID".
std::string path_of(std::string_view kind, std::string_view id);

/// The objects in a list's `data`; they live as long as the list.
std::vector<const object*> elements_of(const object& list);
std::int64_t integer_in(const object& in, std::string_view name);

}  // namespace bv::stripe
