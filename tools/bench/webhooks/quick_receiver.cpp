#include "tools/bench/webhooks/quick_receiver.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <list>
#include <mutex>
#include <thread>
#include <unordered_map>

#include "tools/bench/harness/closed_loop.hpp"
#include "tools/bench/harness/http_load.hpp"

namespace bv::bench {

struct quick_receiver::parts {
  using tcp = boost::asio::ip::tcp;
  struct line {
    tcp::socket socket;
    std::string came = {};
    std::array<char, 4096> piece = {};
  };

  void accept() {
    door.async_accept([this](const boost::system::error_code& why, tcp::socket socket) {
      if (why) return;
      read(lines.emplace_back(line{std::move(socket)}));
      accept();
    });
  }

  /// A request ends as an answer does: where its Content-Length says.
  void read(line& from) {
    from.socket.async_read_some(boost::asio::buffer(from.piece),
                                [this, &from](boost::system::error_code why, auto size) {
                                  constexpr std::string_view taken = "HTTP/1.1 204 No Content\r\n\r\n";
                                  from.came.append(from.piece.data(), size);
                                  if (!why && answer_size(from.came)) {
                                    note(from.came);
                                    from.came.clear();
                                    boost::asio::write(from.socket, boost::asio::buffer(taken), why);
                                  }
                                  why ? void(from.socket.close(why)) : read(from);
                                });
  }

  void note(const std::string& request) {
    constexpr std::string_view entity = R"("entity":")", version = R"(","version":)";
    const auto begin = request.find(entity), end = request.find(version, begin);
    const std::lock_guard lock(guard);
    if (end == request.npos ||
        ++versions[request.substr(begin, end - begin)] != std::strtoull(&request[end + version.size()], nullptr, 10))
      ++all.out_of_order;
    if (++all.requests == 1) all.first = request;
    all.last_at = wall_seconds();
  }

  boost::asio::io_context loop{1};
  tcp::acceptor door{loop, {boost::asio::ip::address_v4::loopback(), 0}};
  const std::uint16_t port = door.local_endpoint().port();
  std::list<line> lines;
  std::unordered_map<std::string, std::uint64_t> versions;
  std::mutex guard;
  seen all;
  std::thread thread;
};

quick_receiver::quick_receiver() : parts_(std::make_unique<parts>()) {
  parts_->accept();
  parts_->thread = std::thread([this] { parts_->loop.run(); });
}

quick_receiver::~quick_receiver() {
  parts_->loop.stop();
  parts_->thread.join();
}

std::uint16_t quick_receiver::port() const { return parts_->port; }

quick_receiver::seen quick_receiver::so_far() const {
  const std::lock_guard lock(parts_->guard);
  return parts_->all;
}

}  // namespace bv::bench
