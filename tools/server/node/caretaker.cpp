#include "tools/server/node/caretaker.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <utility>

#include "base/backoff.hpp"

namespace bv::tools {

remedy caretaker::look(const result<void>& ready, instant now) {
  const auto code = ready ? std::string() : ready.error().code;
  if (std::exchange(code_, code) != code) {
    since_.reset();
    changed_(ready);
  }
  // The others have proven it: runtime::cluster_options::on_expelled.
  if (code == "data_folder_copied" || code == "name_changed") return remedy::fail;
  if (code == "wrong_key_file") return remedy::fail;  // a start would have failed too
  const bool removed = code == "not_a_member", full = code == "disk_full";
  if (!removed && !(full && has_room_())) {
    since_.reset();
    return remedy::none;
  }
  if (!since_) since_ = now;
  if (removed) return now - *since_ >= removed_for_at_least ? remedy::end : remedy::none;
  if (now - *since_ < room_for_at_least || (started_again_ && now - *started_again_ < pause_)) return remedy::none;
  const bool soon = started_again_ && now - *started_again_ < 2 * pause_max;
  pause_ = soon ? backoff{pause_min, pause_max}.next(pause_) : pause_min;
  started_again_ = now;
  since_.reset();
  return remedy::start_again;
}

bool has_room_for_a_node(const std::string& folder) {
  // A start flushes what the last run left in its write-ahead log; on a small disk that is less.
  constexpr std::uintmax_t enough = std::uintmax_t{128} << 20;
  std::error_code failed;
  const auto disk = std::filesystem::space(folder, failed);
  return !failed && disk.available >= std::min(enough, disk.capacity / 10);
}

}  // namespace bv::tools
