#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace bv::storage {

/// Encrypts the files of a store: whoever gets the disk, or a backup, and not the key reads nothing. AES-256
/// in counter mode (NIST SP 800-38A), which lets a file be read and appended to anywhere. It hides; that
/// nothing was changed is what the store's checksums are for, which stop accidents and not an attacker.
///
/// A file begins with a head of 64 bytes, in the clear; its content follows, as many bytes as without:
///
///     "BVATREST"  version u8, zeros  id of the key  nonce     zeros     checksum
///     0           8                  16             24        40        60, the low 32 bits of XXH3-128
///
/// Threads: any.
class file_cipher {
  using key_bytes = std::array<unsigned char, 32>;
  using nonce_bytes = std::array<unsigned char, 16>;

 public:
  static constexpr std::size_t head_size = 64;

  /// A file of keys: lines of 64 hexadecimal digits, as `openssl rand -hex 32` gives; what
  /// follows # is a remark. New files are encrypted with the first; the others are of files that
  /// are there. Null for an empty path. Errors: `key_file_unusable` (invalid), with the line.
  static result<std::shared_ptr<const file_cipher>> read_keys(const std::string& path);

  /// Encrypts and decrypts one file's content. Copies are cheap.
  class stream {
   public:
    /// In place; `offset` is in the content. False if OpenSSL fails, which it has no reason to.
    [[nodiscard]] bool apply(std::uint64_t offset, char* data, std::size_t size) const;

   private:
    friend file_cipher;
    stream(const key_bytes& key, const nonce_bytes& nonce) : key_(key), nonce_(nonce) {}
    key_bytes key_;
    nonce_bytes nonce_;
  };

  /// Whether a file that begins so is one of ours.
  static bool is_sealed(bytes_view file);
  /// Of a new file.
  [[nodiscard]] bytes make_head() const;
  /// Errors (invalid): `data_not_encrypted`, `encryption_key_unknown`;
  /// `file_head_damaged` (internal). `path` is for them.
  [[nodiscard]] result<stream> open(bytes_view head, const std::string& path) const;

  /// A whole file of this content.
  [[nodiscard]] result<bytes> seal(bytes_view content) const;
  /// The content of a whole file; nothing if it ends within its head, as one that was just made when the power went.
  [[nodiscard]] result<bytes> unseal(bytes file, const std::string& path) const;

  /// The IDs of the keys, as 16 hexadecimal digits. The first is the current key, which encrypts new files.
  [[nodiscard]] std::vector<std::string> key_ids() const;
  /// The ID of the key that a file's header names. Empty unless `head` begins with an intact header.
  static std::string key_id_in(bytes_view head);
  /// Hold this while renaming a new version over an encrypted file. Re-encryption could otherwise restore the old one.
  [[nodiscard]] std::unique_lock<std::mutex> lock_for_replacing() const { return std::unique_lock(replace_mutex_); }

 private:
  struct key {
    std::string id;  ///< 8 bytes
    key_bytes secret;
  };
  explicit file_cipher(std::vector<key> keys) : keys_(std::move(keys)) {}

  const std::vector<key> keys_;  ///< one at least
  mutable std::mutex replace_mutex_;
};

/// The name of the unfinished copy that re-encryption writes beside a file.
inline constexpr const char* reencryption_draft_name = ".reencrypting";

/// The first `file_cipher::head_size` bytes of a file, or all of a shorter one. Nothing if it cannot be opened.
std::optional<bytes> read_file_head(const std::string& path);

/// Whether the database in `folder`, if there is one, can be opened with this cipher, or
/// without if it is null. Files that end within their head are emptied, and logs of zeros:
/// nothing was in them. Errors: as open()'s; `data_encrypted` (invalid): it needs a key.
result<void> check_at_rest(const std::string& folder, const file_cipher* cipher);
/// Only the check of every file's key. It changes no file, so a node may be using the folder.
result<void> check_folder_key(const std::string& folder, const file_cipher* cipher);

}  // namespace bv::storage
