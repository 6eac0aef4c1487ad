// `compact DATA_DIR` prints the bytes of the log and of the derived store after a full compaction.
#include <cstdio>

#include "tools/bench/telemetry/compaction.hpp"

int main(int count, char** arguments) {
  if (count != 2) return std::fputs("usage: compact DATA_DIR\n", stderr), 2;
  const auto size = bv::bench::compact_data_dir(arguments[1]);
  if (!size) return std::fprintf(stderr, "%s\n", size.error().message.c_str()), 1;
  std::printf("%.0f %.0f\n", size->log_bytes, size->derived_bytes);
}
