#pragma once

#include <any>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "protocols/mqtt/domain/contracts/broker.hpp"
#include "protocols/mqtt/domain/packets/packet.hpp"

namespace bv::mqtt {

class connection;

/// An outcome, with an explanation for the client.
struct verdict {
  reason code = reason::success;
  std::string detail = {};
  /// Of a failure: the client should send the message again, so the connection closes without an acknowledgement.
  bool temporary = false;
  std::string position = {};  ///< where a subscription has started; it is stored before the SUBACK
};
/// Is called once, on any thread.
using completion = std::function<void(verdict)>;

/// Runs a job on the server's thread if the connection is still open. Any thread.
class connection_handle {
 public:
  using job = std::function<void(connection&)>;
  using runner = std::function<void(std::uint64_t id, job)>;

  connection_handle() = default;
  connection_handle(std::shared_ptr<const runner> run, std::uint64_t id) : run_(std::move(run)), id_(id) {}
  void operator()(job work) const { (*run_)(id_, std::move(work)); }

 private:
  std::shared_ptr<const runner> run_;
  std::uint64_t id_ = 0;
};

/// What a transport knows about a client.
struct peer {
  std::string address;
  std::any proof = {};      ///< for `authenticate`, such as a certificate
  std::string prefix = {};  ///< whose share of the buffers it uses: the IPv4 address, or the /64 of an IPv6 address
};

/// Who is behind a topic: the broker with its subscribers, a topic service, or both.
enum class route : std::uint8_t { broker, service, both };

/// The permissions of one authenticated client, and the services behind its topics. Server's thread only.
class client_access {
 public:
  virtual ~client_access() = default;

  /// Before any other call.
  virtual void attach(connection_handle) {}
  /// Fails when the credential has expired or was revoked.
  [[nodiscard]] virtual verdict check() const { return {}; }
  [[nodiscard]] virtual verdict may_publish(std::string_view /*topic*/) const { return {}; }
  [[nodiscard]] virtual verdict may_subscribe(std::string_view /*filter*/) const { return {}; }

  [[nodiscard]] virtual route route_of(std::string_view /*topic*/) const { return route::broker; }
  /// For a will with route::both: whether the service takes it from this client.
  [[nodiscard]] virtual bool serves_will(std::string_view /*topic*/) const { return false; }
  /// The message is valid during the call. `key` is the same each time a QoS 2 message with route::service is
  /// sent, and otherwise empty. After a rejection, an equal message gets the same key.
  virtual void handle(const message_view&, std::string_view /*key*/, completion done) { done({}); }

  /// Who supplies the messages of a filter. A service does so through connection::push().
  [[nodiscard]] virtual route source_of(std::string_view /*filter*/) const { return route::broker; }
  /// Whether the service of a filter has positions, so that a SUBSCRIBE can name one.
  [[nodiscard]] virtual bool is_stream(std::string_view /*filter*/) const { return false; }
  /// Called for each SUBSCRIBE to a filter with a service, and when its session is resumed. `repositioned`: the
  /// SUBSCRIBE named a position.
  virtual void start(const broker::subscription&, bool /*repositioned*/, completion done) { done({}); }
  virtual void stop(std::string_view /*filter*/) {}
};

struct login {
  verdict result;
  std::string tenant = {}, principal = {};
  bool may_replace = false;  ///< the sessions of other principals
  bool has_quota = false;
  std::shared_ptr<client_access> access = {};
  std::uint32_t generation = 0;  ///< a session of the principal's other generations is replaced, not resumed
};
using login_handler = std::function<void(login)>;

}  // namespace bv::mqtt
