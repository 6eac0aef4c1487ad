#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace bv::bench {

struct bench_options {
  std::string folder;   ///< an empty one, for the data of this run; the caller removes it
  double seconds = 10;  ///< of measuring; set-up and checks come on top
  std::uint64_t seed = 1;
  /// Aggregates of `memory` and `recovery`; the largest size of `growth`;
  /// KiB of log, about, of `cluster-transfer`; 100 times the listeners of `live`, `websocket` and `chat`;
  /// the messages of `chat-history`; 10 times the users of `feed` and the iterations of `workflow-resume`.
  std::uint64_t scale = 1'000'000;
  std::uint32_t clients = 64;  ///< of `http`, `grpc-commands` and `checkout-http`
  /// Of `scale`. Empty or 0: the benchmark's default.
  std::vector<std::uint16_t> nodes = {}, shards = {};
  double rate = 0;
};
inline std::uint64_t listeners_of(const bench_options& options) { return (options.scale + 99) / 100; }

}  // namespace bv::bench
