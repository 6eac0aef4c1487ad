#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace bv::access {

/// What is kept apart from the log and its backups: the node's secret, and 2^64 keys, each of which can be destroyed by
/// itself. All nodes of a cluster begin with a copy of one file. Threads: any.
class key_file {
 public:
  /// Only its owner may read it. Errors: `key_file_exists`, `key_file_unwritable`.
  static result<void> create(const std::string& path);
  /// Errors: `key_file_unreadable`, `key_file_damaged`, `key_file_in_use`; the path is their context.
  static result<std::unique_ptr<key_file>> open(const std::string& path);
  /// Opens a copy in memory, which works while a node has locked the file.
  static result<std::unique_ptr<key_file>> open_copy(const std::string& path);
  ~key_file();

  /// 32 bytes, as each key has.
  [[nodiscard]] const bytes& secret() const { return secret_; }
  /// Nothing if it is destroyed.
  [[nodiscard]] std::optional<bytes> key(std::uint64_t number) const;
  /// Is on the disk when it returns. Idempotent. Errors: `key_file_unwritable`; `key_file_replaced`, after which the
  /// key is destroyed in memory only.
  result<void> destroy(std::uint64_t number);
  /// Error `key_file_replaced` if the file at the path is no longer the one that this object has read and written.
  [[nodiscard]] result<void> check_not_replaced() const;

 private:
  /// All keys whose numbers begin with the same `depth` bits.
  struct branch {
    unsigned depth = 0;
    bytes seed;
    std::size_t slot = 0;
  };
  using branches = std::map<std::uint64_t, branch>;  ///< by their first number; none has a key of another

  key_file(int file, std::string path) : file_(file), path_(std::move(path)) {}
  result<void> read();
  [[nodiscard]] bool is_replaced() const;
  [[nodiscard]] branches::const_iterator branch_of(std::uint64_t number) const;

  const int file_;
  std::string path_;
  bytes secret_;
  mutable std::mutex guard_;
  branches branches_;
  std::size_t slots_ = 0;
  bool missed_write_ = false;  ///< a key was destroyed while the file was replaced
  /// Deriving a key takes 64 hashes, and a page of messages needs the keys of all its authors.
  mutable std::unordered_map<std::uint64_t, bytes> cached_keys_;
};

}  // namespace bv::access
