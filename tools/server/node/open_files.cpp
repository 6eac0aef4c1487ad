#include "tools/server/node/open_files.hpp"

#include <sys/resource.h>

#include <string>

#include "protocols/edge/descriptors.hpp"
#include "tools/server/node/config/program.hpp"

namespace bv::tools {
namespace {

/// The store keeps its files open. They are tens in a small folder and hundreds in one of a hundred gigabytes.
constexpr std::size_t store_files = 512;
/// Links to the other nodes, what listens, what the threads need.
constexpr std::size_t own_files = 128;

}  // namespace

void raise_limit_of_open_files() {
  rlimit allowed{};
  if (::getrlimit(RLIMIT_NOFILE, &allowed) != 0 || allowed.rlim_cur == allowed.rlim_max) return;
  allowed.rlim_cur = allowed.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &allowed);  // if it fails, the warning tells
}

result<void> check_limit_of_open_files() {
  rlimit allowed{};
  if (::getrlimit(RLIMIT_NOFILE, &allowed) != 0 || allowed.rlim_cur >= edge::descriptors_kept) return {};
  return failure(error_kind::unavailable, "open_file_limit",
                 "the limit of open files is " + std::to_string(allowed.rlim_cur) + ", but a node reserves " +
                     std::to_string(edge::descriptors_kept) + " for itself: raise the limit (LimitNOFILE, ulimit -Hn)");
}

std::size_t open_files_wanted(const node_config& config, const program& of) {
  std::size_t all = store_files + own_files;
  for (const auto& one : *of.protocols) all += one.files ? one.files(config.others) : 0;
  return all;
}

void warn_if_files_are_few(const node_config& config, const program& of, logger& log) {
  rlimit allowed{};
  const auto wanted = open_files_wanted(config, of);
  if (::getrlimit(RLIMIT_NOFILE, &allowed) != 0 || allowed.rlim_cur >= wanted) return;
  log.write(log_level::warning, "node",
            "the open file limit is too low for the connections and the store: raise the limit (LimitNOFILE, ulimit "
            "-Hn), or lower [http] connections_max",
            {{"allowed", std::to_string(allowed.rlim_cur)}, {"wanted", std::to_string(wanted)}});
}

}  // namespace bv::tools
