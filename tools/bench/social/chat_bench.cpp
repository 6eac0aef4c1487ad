// Chat rooms on a node process: delivery over WebSockets, and reads in a room with a long history.
#include <fmt/format.h>

#include "actors/chat/contracts/room.hpp"
#include "actors/chat/contracts/user.hpp"
#include "tools/bench/growth/growth.hpp"
#include "tools/bench/harness/web_socket.hpp"
#include "tools/bench/loads/checked_shop.hpp"
#include "tools/bench/social/jetstream.hpp"
#include "tools/bench/social/populated_node.hpp"
#include "tools/bench/social/social_bench.hpp"

namespace bv::bench {
namespace {

namespace room = chat::room;

constexpr double messages_per_room_and_s = 2;
constexpr const char* deliveries_checked = "each message was acknowledged and reached each member of its room once";

std::size_t rooms_of(const bench_options& options) {
  return (listeners_of(options) + members_per_room - 1) / members_per_room;
}
std::string room_id(std::uint64_t number) { return "room-" + std::to_string(number); }

/// Users with display names in private rooms. The first member of a room creates it and adds the others.
population chat_population(std::uint64_t rooms, std::uint64_t members) {
  const auto set_name = [](std::uint64_t user) {
    return command_by<chat::user::contract>(user, principal_of_user(user),
                                            chat::user::set_name{"User " + std::to_string(user)});
  };
  const auto create = [=](std::uint64_t number) {
    return command_by<room::contract>(number * members, room_id(number), room::create{.name = room_id(number)});
  };
  const auto add_member = [=](std::uint64_t user) {
    return command_by<room::contract>(user - user % members, room_id(user / members),
                                      room::add_member{principal_of_user(user)});
  };
  return {{rooms * members, set_name}, {rooms, create}, {rooms * members, add_member}};
}

/// Each user subscribes to the stream of their rooms, as the chat page does.
result<chat_outcome> run_node_chat(const bench_options& options, double messages_per_s, double seconds) {
  const auto rooms = rooms_of(options), users = rooms * members_per_room;
  BV_ASSIGN(const auto node,
            populated_node::start(options.folder + "/node", chat_population(rooms, members_per_room), users, users));
  const auto subscribe = [&](std::size_t user) {
    return web_socket_handshake(node.login(user)) + client_frame(R"({"type":"subscribe","id":1,"types":["bv_room"]})");
  };
  const auto post = [](std::size_t user, const std::string& id, const std::string& text) {
    return client_frame(fmt::format(
        R"({{"type":"command","id":2,"entity":"bv_room/{}","command":{{"post":{{"messageId":"{}","text":"{}"}}}}}})",
        room_id(user / members_per_room), id, text));
  };
  const chat_protocol protocol{.frame_size = server_frame_size,
                               .subscribe = subscribe,
                               .post = post,
                               .subscribed = R"({"type":"subscribed")",
                               .acknowledged = R"({"type":"result")",
                               .rejected = R"({"type":"error")"};
  return run_chat_load(node.port(), node.pid(), protocol, rooms, messages_per_s, seconds);
}

bench_result delivery_result(std::string name, const bench_options& options, chat_outcome& outcome) {
  return {.name = std::move(name),
          .p50_ms = quantile(outcome.delays_ms, 0.5),
          .p99_ms = quantile(outcome.delays_ms, 0.99),
          .cpu_us_per_op = outcome.server_cpu_us_per_message,
          .durability = "fsync",
          .seed = options.seed,
          .checks = {deliveries_checked, fmt::format("{} messages, {} deliveries in {:.2f} s", outcome.messages,
                                                     outcome.delays_ms.size(), outcome.seconds)}};
}

/// One room. Its first members write the messages, and the others have read none of them.
result<void> measure_history(const bench_options& options, std::uint64_t messages, growth& curves) {
  constexpr std::uint64_t authors = 10, readers = 50;
  constexpr std::uint64_t posts_per_step = 8000;  // a room rejects posts if its read model is 8,192 behind
  auto data = chat_population(1, readers + authors);
  for (std::uint64_t first = 0; first < messages; first += posts_per_step)
    data.push_back({std::min(posts_per_step, messages - first), [first](std::uint64_t offset) {
                      const auto number = first + offset;
                      return command_by<room::contract>(
                          readers + number % authors, room_id(0),
                          room::post{.message_id = "message-" + std::to_string(number), .text = numbered_text(number)});
                    }});
  BV_ASSIGN(const auto node, populated_node::start(fmt::format("{}/{}", options.folder, messages), data, readers, 1));
  const auto by_each_reader = [&](std::string_view line, std::string expected) {
    const auto request = [&](std::uint64_t user) { return user < readers ? request_with(node.login(user), line) : ""; };
    return node.send(1, request, containing(std::move(expected)));
  };
  BV_TRY(by_each_reader("GET /api/bv/chat/me/rooms", fmt::format(R"("unread":{},)", messages)));

  std::string position;  // empty for the newest page
  const auto deadline = wall_seconds() + options.seconds / 2;
  const auto older_page = [&](std::uint64_t number) {
    const auto line = "GET /api/bv/chat/rooms/" + room_id(0) + "/messages" + position;
    return number == 0 || wall_seconds() < deadline ? request_with(node.login(0), line) : "";
  };
  const auto is_full_page = [&](std::uint64_t, std::string_view page, float) {
    const bool has_older = page.find(R"("hasOlder":true)") != page.npos;
    position = has_older ? "?before=" + std::string(json_text_after(page, R"("stamp":")")) : "";
    return count_occurrences(page, numbered_text_prefix) == 50 || !has_older;
  };
  BV_ASSIGN(const auto pages, node.send(1, older_page, is_full_page));
  BV_ASSIGN(const auto marks, by_each_reader("POST /api/bv/chat/me/read-all", "all_read"));
  BV_ASSIGN(const auto lists, by_each_reader("GET /api/bv/chat/me/rooms", R"("unread":0,)"));
  curves.add("a page of 50 messages", messages, pages.p50_ms, "ms");
  curves.add("mark all read", messages, marks.p50_ms, "ms");
  curves.add("the room list with unread counts", messages, lists.p50_ms, "ms");
  return {};
}

}  // namespace

result<bench_result> run_chat(const bench_options& options) {
  const auto messages_per_s = messages_per_room_and_s * static_cast<double>(rooms_of(options));
  BV_ASSIGN(auto outcome, run_node_chat(options, messages_per_s, options.seconds));
  auto report = delivery_result("chat", options, outcome);
  report.value = *report.p99_ms;
  report.unit = "ms";
  return report;
}

result<bench_result> run_chat_saturation(const bench_options& options) {
  BV_ASSIGN(auto outcome, run_node_chat(options, 0, options.seconds));
  BV_ASSIGN(auto peer, run_jetstream_chat(options.folder + "/nats", rooms_of(options), options.seconds));
  auto report = delivery_result("chat-saturation", options, outcome);
  report.value = outcome.messages_per_s();
  report.unit = "messages/s";
  report.in_flight = rooms_of(options);
  if (!peer) {
    report.checks.emplace_back("there is no baseline, because /usr/sbin/nats-server is not installed");
    return report;
  }
  report.reference = "NATS JetStream, which acknowledges and delivers before its fsync";
  report.reference_value = peer->messages_per_s();
  report.ratio = report.value / peer->messages_per_s();
  report.checks.push_back(fmt::format("the same for NATS, with a p99 of {:.1f} ms and {:.0f} us of CPU per message",
                                      quantile(peer->delays_ms, 0.99), peer->server_cpu_us_per_message));
  return report;
}

result<bench_result> run_chat_history(const bench_options& options) {
  growth curves("chat-history", "messages", options);
  for (const auto messages : {(options.scale + 999) / 1000, options.scale})
    BV_TRY(measure_history(options, messages, curves));
  return std::move(curves).told({"each page but the oldest had 50 decrypted messages",
                                 "each reader had all messages unread before marking them, and none afterwards"});
}

}  // namespace bv::bench
