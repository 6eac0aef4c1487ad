#include "protocols/http_client/dispatcher.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <deque>
#include <set>
#include <thread>

#include "protocols/http_client/channel.hpp"

namespace bv::http_client {

struct dispatcher::parts {
  using clock = std::chrono::steady_clock;
  struct idle_channel {
    address server;
    std::shared_ptr<channel> open;
    clock::time_point until;
  };

  parts(options chosen, std::size_t most, std::chrono::milliseconds idle_limit)
      : how(std::move(chosen)), under_way_max(most), idle_max(idle_limit) {}

  std::shared_ptr<channel> channel_to(const address& server) {
    while (!idle.empty() && idle.back().server == server) {
      auto open = std::move(idle.back().open);
      idle.pop_back();
      if (open->is_reusable()) return open;
    }
    return make_channel(loop, server, how, trusted);
  }

  void keep(const address& server, const std::shared_ptr<channel>& used) {
    if (idle_max.count() == 0 || stopping || !used->is_open() || idle.size() == under_way_max) return;
    idle.push_back({server, used, clock::now() + idle_max});
    if (idle.size() == 1) close_expired();
  }

  void close_expired() {
    while (!idle.empty() && idle.front().until <= clock::now()) idle.pop_front();
    if (idle.empty()) return;
    expiry.expires_at(idle.front().until);
    expiry.async_wait([this](const boost::system::error_code& cancelled) {
      if (!cancelled) close_expired();
    });
  }

  const options how;
  const std::size_t under_way_max;
  const std::chrono::milliseconds idle_max;
  const std::shared_ptr<authorities> trusted = std::make_shared<authorities>(how.authority, how.certificate, how.key);
  boost::asio::io_context loop{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> busy{loop.get_executor()};
  std::set<std::shared_ptr<channel>> under_way;
  std::deque<idle_channel> idle;  ///< the oldest first
  boost::asio::steady_timer expiry{loop};
  bool stopping = false;
  std::thread thread{[this] { loop.run(); }};
};

dispatcher::dispatcher(options how, std::size_t under_way_max, std::chrono::milliseconds idle_max)
    : parts_(std::make_unique<parts>(std::move(how), under_way_max, idle_max)) {}

dispatcher::~dispatcher() {
  boost::asio::post(parts_->loop, [&p = *parts_] {
    p.stopping = true;
    for (const auto& one : std::exchange(p.under_way, {})) one->cancel();
    p.idle.clear();
    p.expiry.cancel();
    p.busy.reset();
  });
  parts_->thread.join();
}

void dispatcher::send(address to, request what, std::function<void(result<answer>)> done) {
  boost::asio::post(parts_->loop, [&p = *parts_, to = std::move(to), what = std::move(what), done = std::move(done)] {
    if (p.stopping) return done(failure(error_kind::unavailable, "cancelled", "the client has stopped"));
    if (p.under_way.size() >= p.under_way_max)
      return done(
          failure(error_kind::overloaded, "too_many_requests", "too many requests are in flight; nothing was sent"));
    const auto made = p.channel_to(to);
    p.under_way.insert(made);
    made->ask(what, {}, [&p, to, made, done](result<answer> outcome) {
      p.under_way.erase(made);
      p.keep(to, made);
      done(std::move(outcome));
    });
  });
}

}  // namespace bv::http_client
