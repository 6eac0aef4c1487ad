#include "protocols/http_client/connection.hpp"

#include <boost/asio/io_context.hpp>
#include <optional>

#include "protocols/http_client/channel.hpp"

namespace bv::http_client {

/// A channel, and a loop that runs while somebody waits for it.
struct connection::parts {
  boost::asio::io_context loop{1};
  std::shared_ptr<channel> to;
};

connection::connection(address to, options how) : parts_(std::make_unique<parts>()) {
  parts_->to = make_channel(parts_->loop, std::move(to), how,
                            std::make_shared<authorities>(how.authority, how.certificate, how.key));
}
connection::~connection() = default;
connection::connection(connection&&) noexcept = default;

result<answer> connection::ask(const request& what, const std::function<void(std::string_view)>& on_line) {
  std::optional<result<answer>> outcome;
  parts_->to->ask(what, on_line, [&](result<answer> came) { outcome = std::move(came); });
  parts_->loop.restart();
  while (!outcome) parts_->loop.run_one();
  return *std::move(outcome);
}

result<answer> connection::ask_unless_stopped(const request& what, const std::stop_token& stop) {
  constexpr std::chrono::milliseconds stop_poll_interval{100};
  std::optional<result<answer>> outcome;
  parts_->to->ask(what, {}, [&](result<answer> response) { outcome = std::move(response); });
  parts_->loop.restart();
  while (!outcome) {
    parts_->loop.run_one_for(stop_poll_interval);
    if (stop.stop_requested()) parts_->to->cancel();
  }
  return *std::move(outcome);
}

}  // namespace bv::http_client
