#include "tools/bench/social/chat_load.hpp"

#include <fmt/format.h>

#include <bitset>
#include <charconv>

#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/closed_loop.hpp"

namespace bv::bench {
namespace {

class chat_load {
 public:
  chat_load(client_pool& clients, const chat_protocol& protocol, std::size_t rooms)
      : clients_(clients), protocol_(protocol), rooms_(rooms) {}

  result<chat_outcome> run(double messages_per_s, double seconds) {
    const auto start = wall_seconds();
    const auto first = messages_.size();
    const bool is_open = messages_per_s > 0;
    const auto due_at = [&] { return start + static_cast<double>(messages_.size() - first) / messages_per_s; };
    const auto step = [&] {
      const auto now = wall_seconds();
      while (is_open && due_at() <= std::min(now, start + seconds)) post(messages_.size() % rooms_.size(), due_at());
      for (const auto room : std::exchange(idle_rooms_, {}))
        if (!is_open && now < start + seconds) post(room, now);
      const auto overtime_s = now - start - seconds;
      return !fault_.empty() || (overtime_s >= 0 && pending_ == 0) || overtime_s > client_pool::silence_max.count();
    };
    if (!is_open)
      for (std::size_t room = 0; room < rooms_.size(); ++room) post(room, start);
    BV_TRY(clients_.run_until(step, std::bind_front(&chat_load::on_frame, this), std::chrono::milliseconds{1}));
    if (!fault_.empty()) return check_failed(fault_);
    if (pending_ > 0) return check_failed(fmt::format("{} deliveries or acknowledgements are missing", pending_));
    return chat_outcome{.messages = messages_.size() - first,
                        .seconds = wall_seconds() - start,
                        .delays_ms = std::exchange(delays_ms_, {})};
  }

 private:
  struct message {
    double due_at;
    std::size_t room;
    std::bitset<members_per_room> receivers = {};
  };
  struct room_state {
    std::size_t posted = 0;
    std::size_t pending = 0;  ///< deliveries and acknowledgements
  };

  /// The members of a room take turns.
  void post(std::size_t room, double due_at) {
    const auto sender = room * members_per_room + rooms_[room].posted++ % members_per_room;
    const auto number = messages_.size();
    clients_.output(sender) += protocol_.post(sender, "message-" + std::to_string(number), numbered_text(number));
    messages_.push_back({due_at, room});
    rooms_[room].pending += members_per_room + 1;
    pending_ += members_per_room + 1;
  }

  void on_frame(std::size_t user, bytes_view frame) {
    const auto room = user / members_per_room, member = user % members_per_room;
    if (const auto at = frame.find(numbered_text_prefix); at != frame.npos) {
      auto number = messages_.size();
      std::from_chars(frame.data() + at + numbered_text_prefix.size(), frame.data() + frame.size(), number);
      if (number >= messages_.size() || messages_[number].room != room || messages_[number].receivers[member]) {
        fault_ = "a message was repeated or delivered to another room: " + bytes(frame);
        return;
      }
      messages_[number].receivers.set(member);
      delays_ms_.push_back(static_cast<float>((wall_seconds() - messages_[number].due_at) * 1e3));
    } else if (frame.find(protocol_.rejected) != frame.npos) {
      fault_ = "the server sent an error: " + bytes(frame);
      return;
    } else if (frame.find(protocol_.acknowledged) == frame.npos) {
      return;  // a keep-alive message
    }
    --pending_;
    if (--rooms_[room].pending == 0) idle_rooms_.push_back(room);
  }

  client_pool& clients_;
  const chat_protocol& protocol_;
  std::vector<room_state> rooms_;
  std::vector<std::size_t> idle_rooms_;
  std::vector<message> messages_;
  std::vector<float> delays_ms_;
  std::uint64_t pending_ = 0;
  std::string fault_;
};

}  // namespace

std::string numbered_text(std::uint64_t number) {
  return fmt::format("{:.<100}", fmt::format("{}{} ", numbered_text_prefix, number));
}

result<chat_outcome> run_chat_load(std::uint16_t port, int server_pid, const chat_protocol& protocol, std::size_t rooms,
                                   double messages_per_s, double seconds) {
  client_pool clients(port, protocol.frame_size);
  BV_TRY(clients.connect_all(rooms * members_per_room, protocol.subscribe, protocol.subscribed));
  chat_load load(clients, protocol, rooms);
  BV_TRY(load.run(0, 0));
  const auto cpu_before = cpu_seconds_of(server_pid);
  BV_ASSIGN(auto outcome, load.run(messages_per_s, seconds));
  outcome.server_cpu_us_per_message =
      (cpu_seconds_of(server_pid) - cpu_before) * 1e6 / static_cast<double>(outcome.messages);
  return outcome;
}

}  // namespace bv::bench
