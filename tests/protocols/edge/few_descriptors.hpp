#pragma once

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

namespace bv::edge::test {

/// Lets the process have only so many descriptors beyond those that are open.
class few_descriptors {
 public:
  explicit few_descriptors(rlim_t more) {
    ::getrlimit(RLIMIT_NOFILE, &before_);
    // The gaps below a descriptor that the process has inherited are filled, so that the count is exact.
    int highest = 0;
    for (const auto& open : std::filesystem::directory_iterator("/proc/self/fd"))
      highest = std::max(highest, std::stoi(open.path().filename()));
    do fillers_.push_back(::open("/dev/null", O_RDONLY | O_CLOEXEC));
    while (fillers_.back() >= 0 && fillers_.back() < highest);
    const rlimit few{static_cast<rlim_t>(fillers_.back()) + 1 + more, before_.rlim_max};
    ::setrlimit(RLIMIT_NOFILE, &few);
  }
  ~few_descriptors() {
    ::setrlimit(RLIMIT_NOFILE, &before_);
    for (const int filler : fillers_) ::close(filler);
  }
  few_descriptors(const few_descriptors&) = delete;
  few_descriptors& operator=(const few_descriptors&) = delete;

 private:
  rlimit before_{};
  std::vector<int> fillers_;
};

}  // namespace bv::edge::test
