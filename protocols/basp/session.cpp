#include "protocols/basp/session.hpp"

#include <atomic>
#include <caf/actor_system.hpp>
#include <caf/binary_deserializer.hpp>
#include <caf/io/basp_broker.hpp>
#include <caf/io/middleman.hpp>
#include <caf/io/scribe.hpp>
#include <caf/send.hpp>
#include <utility>

#include "base/assert.hpp"
#include "protocols/basp/middleman.hpp"

namespace bv::basp {
namespace {

/// BASP looks up the published actor by port while it takes a scribe, so all sessions can share one number.
constexpr std::uint16_t published_port = 1;
constexpr std::size_t retained_output_bytes_max = std::size_t{1} << 20;

using operation = caf::io::basp::message_type;

caf::io::connection_handle next_connection_handle() {
  static std::atomic<std::int64_t> next{1};
  return caf::io::connection_handle::from_int(next.fetch_add(1, std::memory_order_relaxed));
}

}  // namespace

/// What CAF calls a connection. BASP gets whole messages from it, so the sizes in configure_read() are not needed.
class session::stream_scribe final : public caf::io::scribe {
 public:
  stream_scribe(const session_options& options, session_listener& listener)
      : scribe(next_connection_handle()),
        system_(*options.local_actor->home_system),
        backend_(system_.middleman().backend()),
        local_actor_(options.local_actor.get()),
        broker_(system_.middleman().named_broker<caf::io::basp_broker>(caf::atom("BASP"))),
        listener_(&listener),
        expected_node_(options.peer_node),
        output_bytes_max_(options.output_bytes_max),
        filter_({options.own_role, encoded_node_id(system_), options.local_actor->id(), options.message_bytes_max,
                 options.senders_max, [this](bytes_view node) { return admit(node); }}) {}

  [[nodiscard]] const caf::actor& broker() const { return broker_; }
  [[nodiscard]] std::size_t output_bytes() const { return output_.size(); }
  void receive(bytes_view data);
  void send(const caf::actor& to, const caf::message& content);
  bytes_view take_output();
  void close();

  std::vector<char>& rd_buf() override { return *input_; }
  std::vector<char>& wr_buf() override { return output_; }
  void configure_read(caf::io::receive_policy::config) override;
  void flush() override;
  /// BASP has already released its state for the connection.
  void graceful_shutdown() override {
    later([this] { fail({error_kind::invalid, "basp_closed", "CAF rejected a message of the peer"}); });
    detach(&backend_, false);
  }
  void ack_writes(bool) override {}
  void add_to_loop() override {}
  void remove_from_loop() override {}
  std::string addr() const override { return {}; }
  std::uint16_t port() const override { return 0; }

 private:
  caf::io::basp_broker& basp() { return *caf::actor_cast<caf::io::basp_broker*>(broker_); }
  /// Runs `job` outside BASP's handlers, after the brokers that are already waiting.
  template <class Job>
  void later(Job job) {
    backend_.post([self = caf::io::scribe_ptr(this), job = std::move(job)] { job(); });
  }
  result<void> admit(bytes_view encoded_node);
  bool deliver(std::vector<char>& part);
  bool deliver_direct(std::vector<char>& payload);
  void fail(const error& why);
  void leave_broker();

  caf::actor_system& system_;
  caf::io::network::multiplexer& backend_;
  const caf::weak_actor_ptr local_actor_;  ///< it may own the session
  const caf::actor broker_;
  session_listener* listener_;  ///< null once closed
  const bytes expected_node_;
  const std::size_t output_bytes_max_;
  message_filter filter_;
  caf::node_id peer_;
  bytes early_input_;  ///< arrived before BASP took the scribe, which it does in the next iteration of the loop
  std::vector<char>* input_ = nullptr;
  std::vector<char> output_, taken_output_;
  bool configured_ = false, reading_ = false, flush_pending_ = false;
};

result<void> session::stream_scribe::admit(bytes_view encoded_node) {
  caf::node_id node;
  const bool unexpected = !expected_node_.empty() && encoded_node != expected_node_;
  if (unexpected || caf::binary_deserializer(system_, encoded_node.data(), encoded_node.size())(node))
    return failure(error_kind::forbidden, "basp_node_mismatch", "the peer's CAF node id is not the one it announced");
  // BASP would send the first connection's messages over the second.
  if (basp().instance.tbl().lookup_direct(node))
    return failure(error_kind::conflict, "basp_node_taken", "a CAF node with the same id is already connected");
  peer_ = node;
  // Without an entry, BASP starts an actor for remote spawning that waits five minutes, and never removes its handle.
  basp().spawn_servers.emplace(peer_, caf::actor{});
  return {};
}

void session::stream_scribe::configure_read(caf::io::receive_policy::config) {
  if (std::exchange(configured_, true)) return;
  later([this] {
    if (!listener_) return leave_broker();
    reading_ = true;
    receive(std::exchange(early_input_, {}));
  });
}

void session::stream_scribe::receive(bytes_view data) {
  if (!listener_) return;
  if (!reading_) {
    early_input_ += data;
    return;
  }
  const turn brokers_run_afterwards(backend_);
  const auto read = filter_.read(data, [this](std::vector<char>& header, std::vector<char>& payload) {
    if (operation{filter_.current_header().operation} == operation::direct_message) return deliver_direct(payload);
    return deliver(header) && (payload.empty() || deliver(payload));
  });
  // Deferred, so that the messages before the bad one are handled first.
  if (!read) {
    reading_ = false;
    later([this, why = read.error()] { fail(why); });
  }
  if (detached()) reading_ = false;
}

bool session::stream_scribe::deliver(std::vector<char>& part) {
  input_ = &part;
  consume(&backend_, part.data(), part.size());
  return !detached();
}

/// A message for an actor changes nothing in the broker, so BASP can decode it without activating the broker twice.
bool session::stream_scribe::deliver_direct(std::vector<char>& payload) {
  if (const auto items = filter_.current_strings(); !items.empty() && listener_->take_strings(items))
    return !detached();
  const auto& from = filter_.current_header();
  caf::io::basp::header header(operation::direct_message, from.flags, from.payload_bytes, from.message_id, from.source,
                               from.destination);
  const auto next = basp().instance.handle(&backend_, hdl(), header, &payload);
  BV_ASSERT(!requires_shutdown(next), "BASP rejects a direct message only for its size, which the filter has checked");
  return !detached();
}

void session::stream_scribe::send(const caf::actor& to, const caf::message& content) {
  if (!listener_) return;
  const bool was_pending = std::exchange(flush_pending_, true);  // so that BASP's flush() queues no job
  basp().instance.dispatch(&backend_, local_actor_.lock(), {}, to.node(), to.id(), 0, caf::make_message_id(), content);
  flush_pending_ = was_pending;
}

void session::stream_scribe::flush() {
  if (output_.empty() || std::exchange(flush_pending_, true)) return;
  later([this] {
    flush_pending_ = false;
    if (listener_) listener_->on_output();
    if (output_.size() > output_bytes_max_)
      fail({error_kind::overloaded, "link_overloaded", "the peer does not read what is sent to it"});
  });
}

bytes_view session::stream_scribe::take_output() {
  taken_output_.clear();
  if (taken_output_.capacity() > retained_output_bytes_max) taken_output_.shrink_to_fit();
  taken_output_.swap(output_);
  return {taken_output_.data(), taken_output_.size()};
}

void session::stream_scribe::fail(const error& why) {
  auto* const listener = listener_;
  close();
  if (listener) listener->on_session_failed(why);
}

void session::stream_scribe::close() {
  if (std::exchange(listener_, nullptr)) leave_broker();
}

void session::stream_scribe::leave_broker() {
  if (peer_) basp().spawn_servers.erase(std::exchange(peer_, {}));
  if (detached()) return;
  parent()->context(&backend_);
  detach(&backend_, true);
  // Until BASP has handled that, it writes this connection's messages to a spare buffer, which it never empties.
  later([this] { basp().wr_buf(hdl()).clear(); });
}

session::session(session_options options, session_listener& listener)
    : scribe_(caf::make_counted<stream_scribe>(options, listener)) {
  // These messages go to the broker directly: the middleman's own actor would open sockets, and block meanwhile.
  const caf::io::scribe_ptr scribe = scribe_;
  if (options.own_role == role::server)
    caf::anon_send(scribe_->broker(), caf::publish_atom::value, scribe, published_port, std::move(options.local_actor),
                   std::move(options.interface));
  else
    caf::send_as(caf::actor_cast<caf::actor>(options.local_actor), scribe_->broker(), caf::connect_atom::value, scribe,
                 published_port);
}

session::~session() { close(); }
void session::receive(bytes_view data) { scribe_->receive(data); }
void session::send(const caf::actor& to, const caf::message& content) { scribe_->send(to, content); }
bytes_view session::take_output() { return scribe_->take_output(); }
std::size_t session::output_bytes() const { return scribe_->output_bytes(); }
void session::close() { scribe_->close(); }

}  // namespace bv::basp
