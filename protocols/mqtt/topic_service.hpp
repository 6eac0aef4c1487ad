#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "protocols/edge/metrics.hpp"
#include "protocols/edge/rights/caller.hpp"
#include "protocols/edge/spans/request_span.hpp"
#include "protocols/mqtt/domain/broker/client_access.hpp"

namespace bv::mqtt {

/// The way from a service to one subscription, with a bounded buffer. Threads: any.
class feed : public std::enable_shared_from_this<feed> {
 public:
  feed(connection_handle client, std::string filter) : client_(std::move(client)), filter_(std::move(filter)) {}

  /// False if the buffer is full or the feed is closed. A persistent session resumes at the `position` of the last
  /// message that it has acknowledged.
  bool offer(broker::message message, std::string position = {});
  /// Stores the position of a subscription that has no message to acknowledge.
  void advance(std::string position);
  /// Messages were lost: ends the session, so that the client finds none when it reconnects.
  void fail(const error& why);
  /// `changed` is called on the server's thread when there is room again after offer() failed, and when it closes.
  void on_change(std::function<void()> changed);

  /// The client has unsubscribed or disconnected.
  [[nodiscard]] bool closed() const { return closed_; }
  void close();

 private:
  void notify();

  const connection_handle client_;
  const std::string filter_;
  std::atomic<bool> closed_{false};
  std::mutex guard_;
  std::function<void()> changed_;
  std::size_t buffered_bytes_ = 0;
  bool starved_ = false;
};

/// A published message. The views are valid during the call only.
struct topic_request {
  const edge::caller& who;
  const message_view& message;
  std::string_view key;  ///< of a QoS 2 message with route::service: the same each time it is sent
  const connection_handle& client;
};

/// The command ID for the request's key; empty without a key. A rejection is not remembered under it, because the
/// client's next equal message has the same key.
std::string command_id_of(const topic_request& request);

/// The first user property `traceparent`; empty if the message has none.
std::string_view traceparent_of(const topic_request& request);
/// Starts the consumer span of a message, and fills `from`. `pattern` is its topic without IDs.
edge::request_span start_span(runtime::tracer& tracer, const topic_request& request, std::string_view pattern,
                              runtime::caller& from);

/// An application behind some topics. It is called on the server's thread, must not block, and passes its caller to
/// the API gateway for authorization.
class topic_service {
 public:
  virtual ~topic_service() = default;

  /// Ends the service's own threads. It is called, possibly more than once, after the server's thread has ended and
  /// before the log is closed.
  virtual void on_server_stopped() {}

  /// route::broker if it does not handle messages to this topic. With route::both, they also reach subscribers, and
  /// need the permission to publish.
  [[nodiscard]] virtual route route_of(std::string_view /*topic*/) const { return route::broker; }
  /// The message is acknowledged after `done`.
  virtual void handle(const topic_request&, completion done) { done({}); }

  /// Whether it takes this caller's will to a topic with route::both.
  [[nodiscard]] virtual bool accepts_will(const edge::caller&, std::string_view /*topic*/) const { return false; }
  /// A will that it has accepted was published. It may be passed more than once, on any node.
  /// `in_order`: as in server_environment::serve_will.
  virtual void handle_will(std::string_view /*tenant*/, const broker::sequenced&, bool /*in_order*/, completion done) {
    done({});
  }

  /// route::broker if it has no messages for this filter. With route::both, the subscription also gets ordinary
  /// messages, and needs the permission to subscribe.
  [[nodiscard]] virtual route source_of(std::string_view /*filter*/) const { return route::broker; }
  /// Called for each SUBSCRIBE and when a session is resumed. The SUBACK follows `done`, and a failure removes the
  /// subscription.
  virtual void start(const edge::caller&, const broker::subscription&, std::shared_ptr<feed>, completion done) {
    done({});
  }

  /// Whether a repeated SUBSCRIBE leaves its feed running, instead of starting it again.
  [[nodiscard]] virtual bool is_stream() const { return false; }

  /// Whether a topic, or all that a filter matches, belongs to the caller although it is outside its own prefix.
  [[nodiscard]] virtual bool is_own(const edge::caller&, std::string_view /*topic*/) const { return false; }

  /// Adds its metrics. Unlike the others, it is called on any thread.
  virtual void measure(edge::metrics&) const {}
};

/// The reason code of a failure. It is temporary if the same request may succeed later.
verdict verdict_of(const error& why);
template <class T>
verdict verdict_of(const result<T>& outcome) {
  return outcome ? verdict{} : verdict_of(outcome.error());
}

}  // namespace bv::mqtt
