// The server's side of one MQTT connection. It performs no I/O: a transport passes bytes in and takes bytes out.
//
//   awaiting_connect ──▶ authenticating ──▶ opening ──▶ open ──▶ closed
//                 CONNECT              login     session committed
//
// A response leaves only after the journal has what it confirms, and responses leave in the order of their requests.
// Input pauses while too much is unconfirmed, so a fast client fills its own socket buffer.
#pragma once

#include <list>
#include <map>
#include <set>

#include "protocols/mqtt/domain/broker/tenant_broker.hpp"
#include "protocols/mqtt/domain/server/outbox.hpp"

namespace bv::mqtt {

class server;

/// A message of a topic service for one subscription.
struct pushed_message {
  std::string filter;
  broker::message message;
  std::string position = {};            ///< where the subscription resumes once the client has acknowledged this
  std::function<void()> on_taken = {};  ///< it has left the connection's queue
};

/// Server's thread only.
class connection final : private broker_client {
 public:
  /// The unacknowledged QoS 1 and 2 messages that a client may send.
  static constexpr std::uint16_t receive_max = 1024;
  static constexpr std::uint16_t topic_alias_max = 64;

  /// `changed` is called when there may be output, when input is wanted again, or when it has closed. It must not
  /// destroy the connection. The server must outlive it.
  connection(server& host, peer from, std::function<void()> changed);
  ~connection() override;
  connection(const connection&) = delete;
  connection& operator=(const connection&) = delete;

  // For the transport.

  void receive(bytes_view data);
  /// The client will send nothing more. What it has sent is still processed.
  void end_input();
  [[nodiscard]] bool wants_input() const;
  /// Replaces `into`, which has been sent, with the next output.
  void take_output(bytes& into);
  /// The transport sends the remaining output, then closes.
  [[nodiscard]] bool closed() const { return phase_ == phase::closed; }

  // For topic services.

  /// Sends it with QoS 1 at most. The service bounds the messages that have not been taken.
  void push(pushed_message message);
  /// Stores where a subscription resumes, unless the client has unacknowledged messages.
  void push_position(std::string filter, std::string position) { push({std::move(filter), {}, std::move(position)}); }
  /// Sends a message to this client alone, if it has a matching subscription. It is not stored. Closes the
  /// connection if too many are waiting.
  void send_private(broker::message message);
  /// Tells the client why, and closes.
  void close(reason code, std::string_view detail);
  /// As close(), and the session ends too.
  void discard_session(reason code, std::string_view detail);

  // For the server.

  void flush();
  void tick(duration now);

 private:
  friend class server;
  enum class phase : std::uint8_t { awaiting_connect, authenticating, opening, open, closed };

  /// A response that waits for operations or for earlier responses.
  struct response {
    packet_type type = packet_type::none;
    std::uint16_t packet_id = 0;
    std::uint32_t waits = 0;
    bytes codes = bytes(1, '\0');  ///< one per filter in SUBACK and UNSUBACK
    std::string detail = {};
    std::size_t size_bytes = 0;  ///< of its message
    bool temporary = false;
    bool names_position = false;  ///< of a SUBSCRIBE
    bool pauses_input = false;    ///< until its operation succeeds; a failure closes the connection
    bool is_retained = false;     ///< its message must also reach the main partition
  };

  struct handshake {
    broker::open request;
    bytes properties;                       ///< of the CONNACK
    std::vector<std::uint16_t> homes = {};  ///< the partitions that are still to be tried
  };

  /// The retained messages that a subscription is still to get.
  struct retained_scan {
    std::uint64_t stored_through = 0;  ///< as in the subscription; it identifies the scan
    std::uint64_t through = 0;         ///< in the main partition; later messages are delivered as they come
    std::string after;                 ///< the last topic that was taken
    std::shared_ptr<retained_cursor> cursor;
    fifo<broker::sequenced> page = {};
    bool is_ready = false, reads_rows = false;
  };

  /// What a ticket without a response waits for, as its slot.
  enum own_operation : std::uint8_t {
    opening_session,
    announcing_companion,
    opening_companion,
    own_proposal,
    own_fetch,
    companion_proposal
  };

  // connection.cpp
  /// Asks for a flush() that also looks for messages to the client.
  void wake();
  void request_flush();
  /// Closes the connection if its credential has ended.
  bool check_credential();
  bytes_view parse(bytes_view input);
  /// False if the packet has to wait.
  bool dispatch(bytes_view data, bool is_connect);
  [[nodiscard]] bool has_capacity() const;
  [[nodiscard]] bool waits_for_reader() const;
  [[nodiscard]] bool has_uncommitted_packets() const { return last_ordered_response_ >= first_response_; }
  ticket add_response(packet_type type, std::uint16_t packet_id);
  response& response_of(const ticket& waiter) { return responses_[waiter.response - first_response_]; }
  void submit(broker::action action, ticket waiter = {}) { submit(*subscriber_, std::move(action), waiter); }
  void submit(const subscriber& target, broker::action action, ticket waiter = {});
  completion await(const ticket& waiter, std::function<void(connection&, const verdict&)> then = {});
  void settle(const ticket& waiter, const verdict& outcome);
  void send_responses();
  void send_response(response& next);
  void on_result(const ticket& waiter, const operation_result& result) override;
  void on_broker_room() override;
  void on(const ping_packet&);

  // connection_session.cpp
  void on(const connect_packet& packet);
  void on(const disconnect_packet& packet);
  void on_login(const login& outcome);
  void on_broker_loaded() override;
  [[nodiscard]] bytes connack_properties(const connect_packet& packet) const;
  void submit_open();
  void on_opened(const operation_result& result);
  [[nodiscard]] bool is_permitted(const broker::session& stored) const;
  subscriber* attach(const broker::session& stored);
  void open_companion(std::uint64_t epoch);
  void on_companion_opened(const operation_result& result);
  void check_permissions();
  void end_session(bool keep_will);
  void on_disconnected(const broker::session& ended, reason why) override;
  void on_stalled() override;
  [[nodiscard]] bool uses(std::uint16_t partition) const override;
  void on_broker_failed(std::string_view why) override { close(reason::server_unavailable, why); }

  // connection_publish.cpp
  void on(const publish_packet& packet);
  bool resolve_alias(const publish_packet& packet, message_view& message);
  [[nodiscard]] bool is_reserved_for_others(std::string_view topic) const;
  verdict check_topic(std::string_view topic);
  void submit_message(broker::message message, std::uint16_t packet_id, const ticket& waiter);
  ticket add_message_response(packet_type type, std::uint16_t packet_id, const message_view& message);
  void publish_unacknowledged(const message_view& message, route to);
  void serve_and_publish(const message_view& message, const ticket& waiter);
  void publish_exactly_once(const message_view& message, route to, const ticket& waiter);
  void record_served(const broker::message& message, const ticket& waiter);
  void on_release(std::uint16_t packet_id);

  // connection_subscribe.cpp
  void on(const subscribe_packet& packet);
  void on(const unsubscribe_packet& packet);
  [[nodiscard]] verdict check_filter(std::string_view filter) const;
  [[nodiscard]] bool needs_companion(const subscribe_packet& packet) const;
  /// The session that has, or would have, this subscription.
  [[nodiscard]] subscriber& holder_of(std::string_view filter) const;
  template <class Filters, class Projection>
  bool check_syntax(const Filters& filters, Projection filter_of);
  /// Starts what a new or resumed subscription needs. Without a waiter, the session was resumed.
  void start(const broker::subscription& subscription, const ticket& waiter);
  void start_service(const broker::subscription& subscription, const ticket& waiter);
  void on_subscribed(const broker::subscription& subscription) override;
  void on_unsubscribed(const broker::subscription& subscription) override;

  // connection_retained.cpp
  void start_scan(const broker::subscription& subscription, const ticket& waiter);
  /// Null if the scan has ended, or has to wait.
  const broker::sequenced* next_retained(const std::string& filter, retained_scan& scan);
  void deliver_retained();

  // connection_deliver.cpp
  void on(const ack_packet& packet);
  void deliver();
  /// These two stop after that sequence number.
  void deliver_directly(std::uint64_t through);
  void propose_deliveries(std::uint64_t through);
  /// Sends what was queued before the scans began. Returns whether nothing of it is left.
  bool deliver_before_scans();
  void propose(const subscriber& target, broker::action action);
  /// Whether the deliveries that were spilled are all in the outbox. Otherwise it fetches them.
  bool has_all_deliveries(const subscriber& target);
  [[nodiscard]] std::size_t free_slots(std::size_t window) const;
  void deliver_pushed();
  void release_held();
  void save_progress();
  void save_sent() override;
  void send_now(const message_view& message, std::span<const std::uint32_t> identifiers,
                std::uint16_t partition) override;
  void on_routed(std::uint64_t source) override { out_.held().on_routed(source); }
  void on_queued() override { wake(); }
  void on_assigned(const broker::delivery& delivery, message_ptr message, bool is_repeat) override;

  [[nodiscard]] const broker::session& session() const { return *subscriber_->session; }
  [[nodiscard]] std::uint16_t partition() const { return partition_of(session().number); }
  [[nodiscard]] const session_store& store() const { return broker_->store(partition()); }

  server& host_;
  const std::uint64_t id_;
  const std::function<void()> changed_;
  peer peer_;
  std::string client_id_;
  outbox out_;
  bytes input_;  ///< not yet parsed

  std::unique_ptr<handshake> handshake_;  ///< until the CONNACK
  std::shared_ptr<client_access> access_;
  tenant_broker* broker_ = nullptr;
  subscriber* subscriber_ = nullptr;  ///< while it is open
  /// Outside the main partition: the session there that has its shared subscriptions. Null until it has one.
  subscriber* companion_ = nullptr;

  fifo<response> responses_;
  std::uint64_t first_response_ = 1, qos2_count_ = 0;
  std::uint64_t last_ordered_response_ = 0;  ///< of the last packet that became an operation
  std::uint64_t stored_through_ = 0;         ///< its last message, or the will before it, is at or before this one
  std::uint64_t sent_through_ = 0;           ///< the last message of its queue that was sent before it was assigned
  std::size_t unsaved_ = 0;                  ///< the number of those that the store does not know of
  std::size_t stored_followers_ = 0;         ///< QoS 0 messages in a row that were stored only to keep their order
  std::size_t unconfirmed_bytes_ = 0, accounted_bytes_ = 0;
  std::size_t private_bytes_ = 0;  ///< of the messages in `pushed_` that came from send_private()
  std::set<std::uint16_t> unreleased_;
  std::vector<std::string> aliases_;
  std::string permitted_topic_;  ///< of the last message; its permission and route are known
  route permitted_route_ = route::broker;

  const broker::subscription* last_subscribed_ = nullptr;  ///< by the operation that is being applied
  std::map<std::string, retained_scan> scans_;             ///< by filter
  std::list<pushed_message> pushed_;
  std::map<std::string, std::string> positions_;  ///< by filter; not yet submitted

  duration heard_at_, checked_at_{};
  std::uint32_t expiry_s_ = 0;
  std::uint16_t keep_alive_s_ = 0;
  version protocol_ = version::v3_1_1;
  phase phase_ = phase::awaiting_connect;
  bool explains_ = true;  ///< reason strings in acknowledgements
  bool awake_ = false, may_deliver_ = false, heard_ = false, input_ended_ = false;
  bool has_whole_packet_ = false;                                           ///< in `input_`, while that is paused
  bool congested_ = false, in_service_ = false, awaits_companion_ = false;  ///< each pauses the input
  bool is_bridge_ = false;
  bool is_proposing_ = false, companion_is_proposing_ = false;  ///< an operation that adds deliveries is pending
  bool is_scanning_ = false;   ///< until the last retained message is sent, nothing else is
  bool was_diverted_ = false;  ///< until the last message of its stored queue is sent
  bool has_more_to_scan_ = false;
  bool has_stored_before_scans_ = false;  ///< until a fetch has shown otherwise
  std::size_t queued_before_scans_ = 0;   ///< of a session that is not persistent
};

}  // namespace bv::mqtt
