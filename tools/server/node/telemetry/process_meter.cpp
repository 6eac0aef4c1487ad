#include "tools/server/node/telemetry/process_meter.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <ctime>
#include <filesystem>
#include <fstream>
#include <string>

namespace bv::tools {
namespace {

timestamp now_of(clockid_t clock) {
  timespec now{};
  clock_gettime(clock, &now);
  return {std::int64_t{now.tv_sec} * 1'000'000'000 + now.tv_nsec};
}

}  // namespace

process_readings read_process() {
  process_readings seen;
  seen.cpu_seconds = static_cast<double>(now_of(CLOCK_PROCESS_CPUTIME_ID).ns) * 1e-9;
  std::uint64_t pages = 0, resident_pages = 0;  // proc(5): /proc/pid/statm
  if (std::ifstream("/proc/self/statm") >> pages >> resident_pages) {
    const auto page_bytes = static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
    seen.virtual_bytes = pages * page_bytes;
    seen.resident_bytes = resident_pages * page_bytes;
  }
  rlimit files{};
  if (getrlimit(RLIMIT_NOFILE, &files) == 0) seen.files_max = files.rlim_cur;
  return seen;
}

std::uint64_t count_open_files() {
  std::error_code failed;
  std::uint64_t count = 0;
  for (std::filesystem::directory_iterator one("/proc/self/fd", failed), end; !failed && one != end;
       one.increment(failed))
    ++count;
  return count == 0 ? 0 : count - 1;  // the folder itself is open while it is read
}

timestamp process_start() {
  constexpr int ticks_at = 20;  // proc(5): `starttime` is the 22nd word of /proc/pid/stat; the second may
                                // have blanks, and ends with `)`
  std::string words;
  std::getline(std::ifstream("/proc/self/stat"), words);
  std::size_t at = words.rfind(')');
  for (int i = 0; i < ticks_at && at != std::string::npos; ++i) at = words.find(' ', at + 1);
  const auto now = now_of(CLOCK_REALTIME);
  if (at == std::string::npos) return now;
  const auto since_boot_s = std::stod(words.substr(at + 1)) / static_cast<double>(sysconf(_SC_CLK_TCK));
  return now - (now_of(CLOCK_BOOTTIME) - timestamp{static_cast<std::int64_t>(since_boot_s * 1e9)});
}

}  // namespace bv::tools
