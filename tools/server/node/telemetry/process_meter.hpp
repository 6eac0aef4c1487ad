#pragma once

#include <cstdint>

#include "base/time.hpp"

namespace bv::tools {

/// What this process takes from the machine.
struct process_readings {
  double cpu_seconds = 0;  ///< of all its threads, in the kernel too
  std::uint64_t resident_bytes = 0, virtual_bytes = 0;
  std::uint64_t files_max = 0;  ///< that it may have open
};

/// Takes microseconds, and never waits.
process_readings read_process();

/// Files and connections. Takes milliseconds if there are thousands of them.
std::uint64_t count_open_files();

/// When it was started. Ask once: each answer is another one by some milliseconds.
timestamp process_start();

}  // namespace bv::tools
