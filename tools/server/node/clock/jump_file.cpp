#include "tools/server/node/clock/jump_file.hpp"

#include <fstream>
#include <optional>

#include "protocols/cluster/certificates/whole_file.hpp"

namespace bv::tools {
namespace {

std::optional<runtime::clock_sample> read_clock_jump(const std::string& path) {
  std::ifstream file(path);
  runtime::clock_sample jump;
  if (!(file >> jump.machine_origin.ns >> jump.node_origin.ns)) return std::nullopt;
  constexpr timestamp earliest = timestamp{} - std::chrono::years{10}, latest = timestamp{} + std::chrono::years{250};
  for (const auto origin : {jump.machine_origin, jump.node_origin})
    if (origin < earliest || origin > latest) return std::nullopt;
  return jump;
}

}  // namespace

void keep_jumps_in(const std::string& data_dir, runtime::clock_supervisor& supervisor, logger& log) {
  const auto path = data_dir + "/clock-jump";
  supervisor.keep_jumps(read_clock_jump(path), [path, &log](const runtime::clock_sample& sample) {
    if (sample.follows_machine()) return cluster::remove_for_good(path);
    const auto text = std::to_string(sample.machine_origin.ns) + " " + std::to_string(sample.node_origin.ns) + "\n";
    if (const auto written = cluster::write_whole_file(path, text, 0644, cluster::existing::replace); !written)
      log.write(log_level::warning, "clock", "cannot record the jump; correct the clock before a restart",
                {{"reason", describe(written.error())}});
  });
}

}  // namespace bv::tools
