// The chat load over the NATS client protocol (https://docs.nats.io/reference/reference-protocols/nats-protocol).
//
// One file stream stores all rooms, deduplicates by message ID, and republishes each stored message to plain
// subscribers. That spares the server a consumer per member, with its stored position and acknowledgements.
//
// The server acknowledges a message after write() and calls fsync from a timer: every 60 s in version 2.9, which has
// no setting for it (`defaultSyncInterval` in server/filestore.go), and by default every 2 minutes in later versions.
#include "tools/bench/social/jetstream.hpp"

#include <fmt/format.h>

#include <charconv>
#include <filesystem>
#include <fstream>

#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {
namespace {

constexpr std::string_view nats_connect = "CONNECT {\"verbose\":false,\"headers\":true}\r\n";

/// A frame is a line. The line of a message ends with the size of the payload that follows it.
std::size_t nats_frame_size(bytes_view data) {
  const auto end = data.find("\r\n");
  if (end == data.npos) return 0;
  if (!data.starts_with("MSG ") && !data.starts_with("HMSG ")) return end + 2;
  std::size_t payload_bytes = 0;
  std::from_chars(data.data() + data.rfind(' ', end) + 1, data.data() + end, payload_bytes);
  return end + 2 + payload_bytes + 2;
}

bytes nats_subscribe(std::size_t user) {
  return fmt::format("{}SUB stored.{} 1\r\nSUB ack.{} 2\r\nPING\r\n", nats_connect, user / members_per_room, user);
}

bytes nats_post(std::size_t user, const std::string& id, const std::string& text) {
  const auto headers = "NATS/1.0\r\nNats-Msg-Id: " + id + "\r\n\r\n";
  return fmt::format("HPUB room.{} ack.{} {} {}\r\n{}{}\r\n", user / members_per_room, user, headers.size(),
                     headers.size() + text.size(), headers, text);
}

bytes nats_create_stream(std::size_t /*client*/) {
  constexpr std::string_view config =
      R"({"name":"chat","subjects":["room.*"],"storage":"file","republish":{"src":"room.>","dest":"stored.>"}})";
  return fmt::format("{}SUB created 1\r\nPUB $JS.API.STREAM.CREATE.chat created {}\r\n{}\r\n", nats_connect,
                     config.size(), config);
}

}  // namespace

result<std::optional<chat_outcome>> run_jetstream_chat(const std::string& folder, std::size_t rooms, double seconds) {
  const std::string program = "/usr/sbin/nats-server";
  if (!std::filesystem::exists(program)) return std::nullopt;
  BV_ASSIGN(const auto port, processes::reserved_port::take());
  std::filesystem::create_directories(folder);
  // The clients do not respond to pings.
  std::ofstream(folder + "/nats.conf") << "listen: 127.0.0.1:" << port.number()
                                       << "\nping_max: 1000\njetstream { store_dir: \"data\" }\n";
  BV_ASSIGN(
      auto server,
      processes::child_process::start(
          {.program = program, .arguments = {"-c", "nats.conf"}, .folder = folder, .log_file = folder + "/nats.log"}));
  while (!client_pool(port.number(), nats_frame_size).connect({}))
    if (const auto end = server.wait(between_looks))
      return check_failed("nats-server did not start: " + describe(*end));
  BV_TRY(client_pool(port.number(), nats_frame_size).connect_all(1, nats_create_stream, R"("config":)"));
  const chat_protocol protocol{.frame_size = nats_frame_size,
                               .subscribe = nats_subscribe,
                               .post = nats_post,
                               .subscribed = "PONG",
                               .acknowledged = R"("seq":)",
                               .rejected = R"("error":)"};
  BV_ASSIGN(auto outcome, run_chat_load(port.number(), server.pid(), protocol, rooms, 0, seconds));
  return outcome;
}

}  // namespace bv::bench
