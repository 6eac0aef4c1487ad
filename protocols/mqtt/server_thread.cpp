#include "protocols/mqtt/server_thread.hpp"

#include <boost/asio/post.hpp>
#include <csignal>
#include <future>
#include <mutex>

namespace bv::mqtt {

void block_sigpipe() {
  sigset_t blocked;
  sigemptyset(&blocked);
  sigaddset(&blocked, SIGPIPE);
  pthread_sigmask(SIG_BLOCK, &blocked, nullptr);
}

struct server_thread::gate {
  std::mutex guard;
  boost::asio::io_context* io = nullptr;  ///< null once the thread has ended
};

server_thread::server_thread(server_environment env, server_counters& counts, std::size_t connections_max,
                             const edge::shares& each)
    : gate_(std::make_shared<gate>()),
      places_(std::make_shared<edge::bulkhead>(
          edge::shared_limit{"mqtt_connections", "too_many_connections",
                             "MQTT connections ([mqtt] connections_max, or file descriptors)"},
          connections_max, each)) {
  gate_->io = &io_;
  env.post = poster();
  env.uptime = [] { return std::chrono::steady_clock::now().time_since_epoch(); };
  server_.emplace(std::move(env), counts);
  thread_ = std::thread([this] {
    block_sigpipe();
    schedule_tick();
    io_.run();
  });
}

// NOLINTNEXTLINE(bugprone-exception-escape): only if memory runs out
server_thread::~server_thread() { stop(); }

std::function<bool(server_thread::job)> server_thread::poster() const {
  return [open = gate_](job work) {
    const std::lock_guard lock(open->guard);
    if (open->io) boost::asio::post(*open->io, std::move(work));
    return open->io != nullptr;
  };
}

void server_thread::run(const job& work) {
  std::promise<void> done;
  boost::asio::post(io_, [&] {
    work();
    done.set_value();
  });
  done.get_future().wait();
}

result<edge::lease> server_thread::admit(std::string_view address, std::size_t free_max) {
  auto place = places_->hold(edge::claimant::at(address, places_->each()), 1, free_max);
  if (!place) server_->reject_connection(address, place.error().message);
  return place;
}

void server_thread::schedule_tick() {
  timer_.expires_after(server::tick_interval);
  timer_.async_wait([this](const boost::system::error_code&) {
    server_->tick();
    schedule_tick();
  });
}

void server_thread::stop_when_idle(std::chrono::steady_clock::time_point latest) {
  if ((server_->idle() && transports_.empty()) || std::chrono::steady_clock::now() >= latest) {
    while (!transports_.empty()) std::shared_ptr(transports_.begin()->first)->abort();
    return io_.stop();
  }
  stop_timer_.expires_after(std::chrono::milliseconds{5});
  stop_timer_.async_wait([this, latest](const boost::system::error_code&) { stop_when_idle(latest); });
}

void server_thread::stop() {
  constexpr std::chrono::seconds drain_time_max{2};
  if (!thread_.joinable()) return;
  boost::asio::post(io_, [this, latest = std::chrono::steady_clock::now() + drain_time_max] {
    server_->shut_down();
    stop_when_idle(latest);
  });
  thread_.join();
  std::unique_lock lock(gate_->guard);
  gate_->io = nullptr;
  lock.unlock();
  server_.reset();
}

}  // namespace bv::mqtt
