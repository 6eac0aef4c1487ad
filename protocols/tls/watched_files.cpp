#include "protocols/tls/watched_files.hpp"

#include <sys/stat.h>

#include <utility>

namespace bv::tls {

watched_files::watched_files(std::vector<std::string> names) : names_(std::move(names)), seen_(look()) {}

std::vector<watched_files::mark> watched_files::look() const {
  std::vector<mark> marks;
  for (const auto& name : names_) {
    auto& one = marks.emplace_back();
    if (struct stat found{}; ::stat(name.c_str(), &found) == 0)
      one = {found.st_mtim.tv_sec * 1'000'000'000 + found.st_mtim.tv_nsec, found.st_size, found.st_ino};
  }
  return marks;
}

bool watched_files::changed(instant now, std::chrono::milliseconds at_least) {
  if (now - looked_at_ < at_least) return false;
  looked_at_ = now;
  const auto before = std::exchange(seen_, look());
  return before != seen_;
}

}  // namespace bv::tls
