#include <ctime>

#include "runtime/time/supervised_clock.hpp"

namespace bv::runtime {
namespace {

duration read_kernel_clock(clockid_t id) {
  timespec time{};
  ::clock_gettime(id, &time);  // tidy-allow: clock: this is the seam itself
  return std::chrono::seconds{time.tv_sec} + duration{time.tv_nsec};
}

class realtime_clock final : public clock {
 public:
  [[nodiscard]] timestamp now() const override { return timestamp{} + read_kernel_clock(CLOCK_REALTIME); }
};

}  // namespace

supervised_clock& process_clock() {
  struct clocks {
    realtime_clock machine;
    supervised_clock supervised{machine, [] { return read_kernel_clock(CLOCK_BOOTTIME); }};
  };
  static auto* const instance = new clocks;  // never destroyed: threads may read it while the process exits
  return instance->supervised;
}

timestamp system_clock::now() const { return process_clock().now(); }

}  // namespace bv::runtime
