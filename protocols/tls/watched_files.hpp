#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace bv::tls {

/// Files that may be replaced at any time, as certificates are. To be made before they are read: then a change in
/// between is seen by the next look. One thread at a time.
class watched_files {
 public:
  using instant = std::chrono::steady_clock::time_point;

  watched_files() = default;
  explicit watched_files(std::vector<std::string> names);

  /// Whether one is another than at the last look. Looks only if that was `at_least` ago.
  bool changed(instant now, std::chrono::milliseconds at_least);

 private:
  struct mark {
    std::int64_t modified_ns = 0, size = 0;
    std::uint64_t inode = 0;
    friend bool operator==(const mark&, const mark&) = default;
  };
  [[nodiscard]] std::vector<mark> look() const;

  std::vector<std::string> names_;
  std::vector<mark> seen_;
  instant looked_at_{};
};

}  // namespace bv::tls
