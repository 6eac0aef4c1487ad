#pragma once

#include <any>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "protocols/caf_gateway/server_context.hpp"
#include "protocols/caf_gateway/subscription.hpp"
#include "protocols/edge/call_note.hpp"

namespace bv::caf_gateway {

/// Gets the response to one request, once, on the event loop.
template <class... Values>
using responder = std::function<void(result<std::tuple<Values...>>)>;

/// What is known of a client before its login.
struct client_identity {
  std::string address;
  std::string certificate_name;  ///< verified by TLS; empty without a client certificate
};

struct command_message {
  std::string entity, name, fields, key;
  std::optional<std::uint64_t> expected_version = {};
  std::string traceparent = {};
};

/// Serves the requests of one connection; caf_gateway.hpp describes them. Responders hold CAF's actor handles, so they
/// are never passed to another thread. Event loop only.
class request_handler : public std::enable_shared_from_this<request_handler> {
 public:
  request_handler(server_context context, client_identity client)
      : context_(std::move(context)), client_(std::move(client)) {}

  void login(const std::string& token, const std::string& user, const std::string& tenant,
             responder<std::string> respond);
  void command(const command_message& message, responder<std::string> respond);
  void read(const std::string& entity, const std::string& traceparent, responder<std::uint64_t, std::string> respond);
  void query(const std::string& name, const std::string& parameters, const std::string& traceparent,
             responder<std::string> respond);
  void subscribe(const std::string& types, const std::string& entity, const std::optional<std::string>& after,
                 responder<std::uint64_t, std::string> respond);
  void next(std::uint64_t id, responder<std::vector<std::string>, std::string> respond);
  void cancel(std::uint64_t id, responder<bool> respond);
  /// The error for a message that is not part of the interface.
  error reject_unknown();

  [[nodiscard]] bool has_logged_in() const { return caller_.has_value(); }
  [[nodiscard]] bool has_valid_credential() const;
  [[nodiscard]] bool is_idle() const { return in_flight_.empty(); }
  /// Ends the subscriptions whose credential has expired or was revoked.
  void check_subscriptions();
  /// Rejects further requests, and ends the subscriptions.
  void drain();
  /// drain(), and fails the requests in flight.
  void close();

 private:
  using continuation = std::function<void(result<std::any>)>;
  struct subscriber {
    std::unique_ptr<subscription> events;
    edge::caller caller;  ///< who was authorized for the events
    std::function<void(result<event_batch>)> waiting = {};
  };

  /// Admits and counts a request. `start` gets the responder and the trace. It must arrange a call of the responder
  /// unless it fails.
  template <class Responder, class Start>
  void serve(edge::call_note note, std::string_view traceparent, Responder respond, Start start);
  /// A handler that any thread may call. It responds on the event loop, with the error or with `convert(value)`.
  template <class Value, class Responder, class Convert>
  std::function<void(result<Value>)> respond_with(Responder respond, Convert convert);
  [[nodiscard]] result<void> admit(bool is_login) const;
  result<std::tuple<std::string>> accept_login(edge::caller caller, const std::string& tenant);
  result<std::uint64_t> open_subscription(const edge::caller& caller, const edge::clearance& events,
                                          const runtime::log_cursor& after);
  void deliver_events(std::uint64_t id);
  /// Returns whether it existed. A waiting request gets `why`.
  bool remove_subscription(std::uint64_t id, const error& why);
  [[nodiscard]] std::vector<std::uint64_t> subscription_ids() const;

  const server_context context_;
  const client_identity client_;
  std::optional<edge::caller> caller_;
  std::set<std::shared_ptr<continuation>> in_flight_;
  std::map<std::uint64_t, subscriber> subscriptions_;
  std::uint64_t last_subscription_id_ = 0;
  bool draining_ = false;
};

}  // namespace bv::caf_gateway
