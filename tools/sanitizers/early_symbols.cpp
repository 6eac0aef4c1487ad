// TSan reads the debug information of a compilation unit when it first compares one of its frames with the
// suppressions. That blocks some thread for about a second, and if the thread serves the links, the node loses its
// quorum. A test that cannot allow this sets EARLY_TSAN_SYMBOLS, which adds about three CPU seconds to each start.
#include <sys/auxv.h>

#include <array>
#include <bit>
#include <cstdlib>

extern "C" {
extern char etext[];  // the end of the program's code; see end(3)
// NOLINTNEXTLINE(bugprone-reserved-identifier): clang-tidy has no sanitizer headers
void __sanitizer_symbolize_pc(void* address, const char* format, char* out, std::size_t out_size);
}

namespace {

[[gnu::constructor]] void load_symbols() {
  if (std::getenv("EARLY_TSAN_SYMBOLS") == nullptr) return;
  constexpr std::size_t step_bytes = 65'536;  // smaller units load quickly
  std::array<char, 64> name{};
  for (auto* address = std::bit_cast<char*>(getauxval(AT_ENTRY)); address < etext; address += step_bytes)
    __sanitizer_symbolize_pc(address, "%f", name.data(), name.size());
}

}  // namespace
