// The keys are the leaves of a binary tree in which a child's seed is a hash of its parent's (Goldreich, Goldwasser and
// Micali, 1986). At first the file has the root alone. To destroy a key, the branch that has it gives way to those that
// leave the path down to it: every other leaf can still be computed, and that one by nobody. So nodes need not tell each
// other of new keys, only of those to destroy; and whoever does the same to a copy has the same keys left.
//
// The file is slots of 64 bytes, which no sector's end divides:
//
//     seed (32) | first number (8) | depth (1) | zeros (15) | XXH3 of all that (8)
//
// The first has the secret for a seed, and "BVKEYS01" for a number. A slot of zeros is free. New branches are added and
// synced before the old one is overwritten; if a crash has left both, the new ones are cut off, and it is done again.
#include "protocols/access/keys/key_file.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>
#include <system_error>

#include "base/hash.hpp"
#include "base/sha256.hpp"
#include "protocols/edge/ids.hpp"
#include "storage/backup/files.hpp"

namespace bv::access {
namespace {

constexpr std::size_t slot_size = 64, seed_size = 32, depth_at = 40, checksum_at = 56;
constexpr unsigned leaf_depth = 64;
constexpr std::size_t cached_keys_max = 131'072;  // about 15 MB
constexpr std::uint64_t key_file_mark = 0x3130'5359'454b'5642;

bytes slot_of(bytes_view seed, std::uint64_t first, unsigned depth) {
  bytes slot(seed);
  slot.append(reinterpret_cast<const char*>(&first), sizeof first) += static_cast<char>(depth);
  slot.resize(checksum_at);
  const auto checksum = hash64(slot);
  return slot.append(reinterpret_cast<const char*>(&checksum), sizeof checksum);
}

/// The bit that chooses among the children of a branch of that depth.
std::uint64_t bit_below(unsigned depth) { return std::uint64_t{1} << (leaf_depth - 1 - depth); }
std::uint64_t first_of(std::uint64_t number, unsigned depth) {
  return depth == 0 ? 0 : number & ~(bit_below(depth - 1) - 1);
}
bytes child_of(const bytes& seed, bool right) { return sha256(seed + (right ? '1' : '0')); }

bool write_durably(int file, std::size_t slot, bytes_view data) {
  return ::pwrite(file, data.data(), data.size(), static_cast<off_t>(slot * slot_size)) ==
             static_cast<ssize_t>(data.size()) &&
         ::fsync(file) == 0;
}

tl::unexpected<error> failed_file(const char* code, const std::string& path) {
  return failure(error_kind::invalid, code, "the key file: " + std::generic_category().message(errno), path);
}

tl::unexpected<error> replaced_key_file(const std::string& path) {
  return failure(error_kind::conflict, "key_file_replaced",
                 "the key file was replaced or removed while the node was running, so keys cannot be erased from it; "
                 "make sure that the file is in place and restart the node",
                 path);
}

}  // namespace

result<void> key_file::create(const std::string& path) {
  const auto draft = path + "." + edge::random_hex(4);
  const int file = ::open(draft.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (file < 0) return failed_file("key_file_unwritable", path);
  const auto whole =
      slot_of(edge::random_bytes(seed_size), key_file_mark, 0) + slot_of(edge::random_bytes(seed_size), 0, 0);
  result<void> made;
  if (!write_durably(file, 0, whole) || ::link(draft.c_str(), path.c_str()) != 0)
    made = failed_file(errno == EEXIST ? "key_file_exists" : "key_file_unwritable", path);
  ::close(file);
  ::unlink(draft.c_str());
  const int folder = ::open((std::filesystem::path(path).parent_path() / ".").c_str(), O_RDONLY | O_CLOEXEC);
  if (made && ::fsync(folder) != 0) made = failed_file("key_file_unwritable", path);
  ::close(folder);
  return made;
}

result<std::unique_ptr<key_file>> key_file::open(const std::string& path) {
  const int file = ::open(path.c_str(), O_RDWR | O_CLOEXEC);
  if (file < 0) return failed_file("key_file_unreadable", path);
  std::unique_ptr<key_file> made(new key_file(file, path));
  if (::flock(file, LOCK_EX | LOCK_NB) != 0)
    return failure(error_kind::invalid, "key_file_in_use",
                   "another node is using this key file; each node needs its own copy", path);
  BV_TRY(made->read());
  return made;
}

result<std::unique_ptr<key_file>> key_file::open_copy(const std::string& path) {
  constexpr std::uint64_t size_bytes_max = std::uint64_t{4} << 30;
  BV_ASSIGN(const auto content, storage::read_small_file(path, size_bytes_max));
  const int copy = ::memfd_create("access-keys", MFD_CLOEXEC);
  if (copy < 0) return failure(error_kind::internal, "key_file_unreadable", "cannot copy it to memory", path);
  result<std::unique_ptr<key_file>> opened =
      failure(error_kind::internal, "key_file_unreadable", "cannot copy it to memory");
  if (::write(copy, content.data(), content.size()) == std::ssize(content))
    opened = key_file::open("/proc/self/fd/" + std::to_string(copy));
  ::close(copy);
  if (opened) (*opened)->path_ = "/proc/self/fd/" + std::to_string((*opened)->file_);
  if (!opened) opened.error().context = path;
  return opened;
}

key_file::~key_file() { ::close(file_); }

result<void> key_file::read() {
  const auto damaged =
      failure(error_kind::invalid, "key_file_damaged",
              "the key file is invalid or damaged; copy it from another node or restore its backup", path_);
  for (bytes slot(slot_size, '\0');; ++slots_) {
    const auto got = ::pread(file_, slot.data(), slot_size, static_cast<off_t>(slots_ * slot_size));
    if (got < 0) return failed_file("key_file_unreadable", path_);
    if (static_cast<std::size_t>(got) < slot_size) break;
    if (slots_ > 0 && slot.find_first_not_of('\0') == slot.npos) continue;
    const branch found{static_cast<unsigned char>(slot[depth_at]), slot.substr(0, seed_size), slots_};
    std::uint64_t first = 0;
    std::memcpy(&first, slot.data() + seed_size, sizeof first);
    if (slot != slot_of(found.seed, first, found.depth) || found.depth > leaf_depth ||
        (slots_ == 0 && first != key_file_mark))
      return damaged;
    if (slots_ == 0)
      secret_ = found.seed;
    else if (branch_of(first) != branches_.end())
      break;
    else
      branches_.emplace(first, found);
  }
  if (branches_.empty()) return damaged;
  const auto size = static_cast<off_t>(slots_ * slot_size);
  return ::lseek(file_, 0, SEEK_END) == size || ::ftruncate(file_, size) == 0
             ? result<void>()
             : failed_file("key_file_unwritable", path_);
}

key_file::branches::const_iterator key_file::branch_of(std::uint64_t number) const {
  auto found = branches_.upper_bound(number);
  if (found == branches_.begin()) return branches_.end();
  --found;
  return first_of(number, found->second.depth) == found->first ? found : branches_.end();
}

std::optional<bytes> key_file::key(std::uint64_t number) const {
  const std::lock_guard lock(guard_);
  if (const auto cached = cached_keys_.find(number); cached != cached_keys_.end()) return cached->second;
  const auto found = branch_of(number);
  if (found == branches_.end()) return std::nullopt;
  auto seed = found->second.seed;
  for (auto depth = found->second.depth; depth < leaf_depth; ++depth) seed = child_of(seed, number & bit_below(depth));
  if (cached_keys_.size() == cached_keys_max) cached_keys_.clear();
  cached_keys_.emplace(number, seed);
  return seed;
}

bool key_file::is_replaced() const {
  struct stat opened = {};
  struct stat at_path = {};
  if (missed_write_ || ::fstat(file_, &opened) != 0 || ::stat(path_.c_str(), &at_path) != 0) return true;
  if (opened.st_dev != at_path.st_dev || opened.st_ino != at_path.st_ino) return true;
  // Overwritten in place: an older copy is shorter, and another key file has another secret.
  bytes first_slot(slot_size, '\0');
  return opened.st_size < static_cast<off_t>(slots_ * slot_size) ||
         ::pread(file_, first_slot.data(), slot_size, 0) < 0 || first_slot != slot_of(secret_, key_file_mark, 0);
}

result<void> key_file::check_not_replaced() const {
  const std::lock_guard lock(guard_);
  if (is_replaced()) return replaced_key_file(path_);
  return {};
}

result<void> key_file::destroy(std::uint64_t number) {
  const std::lock_guard lock(guard_);
  const auto found = branch_of(number);
  if (found == branches_.end()) return {};
  branches beside;
  bytes added;
  auto seed = found->second.seed;
  for (auto depth = found->second.depth; depth < leaf_depth; ++depth) {
    const bool right = number & bit_below(depth);
    const auto first = first_of(number ^ bit_below(depth), depth + 1);
    const branch other{depth + 1, child_of(seed, !right), slots_ + beside.size()};
    added += slot_of(other.seed, first, other.depth);
    beside.emplace(first, other);
    seed = child_of(seed, right);
  }
  missed_write_ = is_replaced();
  if (!missed_write_ &&
      (!write_durably(file_, slots_, added) || !write_durably(file_, found->second.slot, bytes(slot_size, '\0'))))
    return failed_file("key_file_unwritable", path_);
  slots_ += beside.size();
  branches_.erase(found);
  branches_.merge(beside);
  cached_keys_.erase(number);
  if (missed_write_) return replaced_key_file(path_);
  return {};
}

}  // namespace bv::access
