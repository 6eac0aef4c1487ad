#include "protocols/basp/middleman.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/binary_serializer.hpp>
#include <caf/io/basp_broker.hpp>
#include <caf/io/datagram_servant.hpp>
#include <caf/io/doorman.hpp>
#include <caf/io/middleman.hpp>
#include <caf/io/scribe.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>
#include <deque>
#include <limits>
#include <random>

#include "base/assert.hpp"
#include "protocols/threads/loop_mutex.hpp"

namespace bv::basp {

namespace asio = boost::asio;
namespace network = caf::io::network;

class asio_multiplexer final : public network::multiplexer {
 public:
  explicit asio_multiplexer(caf::actor_system& system) : multiplexer(&system) {}

  asio::io_context& io() { return io_; }

  void begin_turn() { ++turns_; }
  void end_turn() {
    while (turns_ == 1 && !ready_.empty()) {
      auto job = std::move(ready_.front());
      ready_.pop_front();
      if (job->resume(this, std::numeric_limits<std::size_t>::max()) == caf::resumable::resume_later)
        ready_.push_back(std::move(job));
    }
    --turns_;
  }

  void exec_later(caf::resumable* job) override {
    if (job->subtype() != caf::resumable::io_actor && job->subtype() != caf::resumable::function_object)
      return system().scheduler().enqueue(job);
    job_ptr owned(job, false);  // the caller passes its reference
    if (io_.get_executor().running_in_this_thread() && turns_ > 0) return ready_.push_back(std::move(owned));
    asio::post(io_, threads::locked(io_, [this, owned = std::move(owned)]() mutable {
                 begin_turn();
                 ready_.push_back(std::move(owned));
                 end_turn();
               }));
  }

  supervisor_ptr make_supervisor() override { return std::make_unique<keep_running>(io_); }
  bool try_run_once() override { return io_.poll_one() > 0; }
  void run_once() override { io_.run_one(); }
  void run() override { io_.run(); }

  caf::io::scribe_ptr new_scribe(network::native_socket) override { return {}; }
  caf::io::doorman_ptr new_doorman(network::native_socket) override { return {}; }
  caf::io::datagram_servant_ptr new_datagram_servant(network::native_socket) override { return {}; }
  caf::io::datagram_servant_ptr new_datagram_servant_for_endpoint(network::native_socket,
                                                                  const network::ip_endpoint&) override {
    return {};
  }
  caf::expected<caf::io::scribe_ptr> new_tcp_scribe(const std::string&, std::uint16_t) override { return disabled; }
  caf::expected<caf::io::doorman_ptr> new_tcp_doorman(std::uint16_t, const char*, bool) override { return disabled; }
  caf::expected<caf::io::datagram_servant_ptr> new_remote_udp_endpoint(const std::string&, std::uint16_t) override {
    return disabled;
  }
  caf::expected<caf::io::datagram_servant_ptr> new_local_udp_endpoint(std::uint16_t, const char*, bool) override {
    return disabled;
  }

 private:
  using job_ptr = caf::intrusive_ptr<caf::resumable>;
  static constexpr auto disabled = caf::sec::feature_disabled;

  struct keep_running final : supervisor {
    explicit keep_running(asio::io_context& io) : guard(io.get_executor()) {}
    asio::executor_work_guard<asio::io_context::executor_type> guard;
  };

  asio::io_context io_{1};
  std::deque<job_ptr> ready_;
  unsigned turns_ = 0;
};

namespace {

/// CAF's default comes from MAC addresses, the disk and the process id, so it repeats when a container restarts.
caf::node_id random_node_id() {
  std::random_device random;
  caf::node_id::default_data::host_id_type host;
  for (auto& byte : host) byte = static_cast<std::uint8_t>(random());
  return caf::make_node_id(random() | 1, host);
}

class asio_middleman final : public caf::io::middleman {
 public:
  explicit asio_middleman(caf::actor_system& system) : middleman(system), backend_(system) {}

  network::multiplexer& backend() override { return backend_; }
  void init(caf::actor_system_config& config) override {
    middleman::init(config);
    const_cast<caf::node_id&>(system().node()) = random_node_id();  // CAF has no setter; no actor exists yet
  }
  /// CAF leaves an ended broker's mailbox open. A heartbeat tick in it names BASP as its sender, and so would keep
  /// BASP in memory.
  void stop() override {
    const auto broker = named_broker<caf::io::basp_broker>(caf::atom("BASP"));
    middleman::stop();
    caf::actor_cast<caf::io::basp_broker*>(broker)->scheduled_actor::cleanup({}, nullptr);
  }

 private:
  asio_multiplexer backend_;
};

asio_multiplexer& multiplexer_of(caf::actor_system& system) {
  BV_ASSERT(system.has_middleman(), "the actor system was configured by load_middleman()");
  return static_cast<asio_multiplexer&>(system.middleman().backend());
}

}  // namespace

void load_middleman(caf::actor_system_config& config, std::chrono::milliseconds heartbeat_interval) {
  config.module_factories.emplace_back([](caf::actor_system& system) { return new asio_middleman(system); });
  config.set("middleman.workers", 0);  // messages are deserialized on the event loop, in order
  config.set("middleman.attach-utility-actors", true);
  config.set("middleman.heartbeat-interval", caf::timespan(heartbeat_interval));
  // BASP's timeout counts only whole messages, and closes a dialed connection that is still in its handshake.
  config.set("middleman.connection-timeout", caf::timespan(0));
}

asio::io_context& io_of(caf::actor_system& system) { return multiplexer_of(system).io(); }

bytes encoded_node_id(caf::actor_system& system) {
  std::vector<char> encoded;
  auto id = system.node();
  const auto failed = caf::binary_serializer(system, encoded)(id);
  BV_ASSERT(!failed, "a node id can be serialized");
  return {encoded.begin(), encoded.end()};
}

turn::turn(network::multiplexer& backend) : loop_(static_cast<asio_multiplexer&>(backend)) { loop_.begin_turn(); }
turn::~turn() { loop_.end_turn(); }

}  // namespace bv::basp
