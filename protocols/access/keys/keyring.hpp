#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocols/access/keys/key_file.hpp"
#include "protocols/edge/door/checks.hpp"

namespace bv::access {

/// What the ciphertext of a personal field begins with.
inline constexpr std::string_view sealed_prefix = "sealed:";

/// All that is done with the key file. Each `purpose` has a key of its own. Threads: any.
class keyring final : public edge::personal_keys {
 public:
  explicit keyring(std::unique_ptr<key_file> file) : file_(std::move(file)) {}

  result<std::string> seal(std::string_view tenant, std::string_view person, std::string_view text) override;
  std::string open(std::string_view sealed) override;
  /// Whether the text is a ciphertext under that person's key.
  [[nodiscard]] bool is_sealed_for(std::string_view tenant, std::string_view person, std::string_view text) const;
  [[nodiscard]] bool is_erased(std::string_view tenant, std::string_view person) const;
  /// Errors: those of key_file::destroy().
  result<void> erase(std::string_view tenant, std::string_view person);
  /// Error `key_file_replaced`.
  [[nodiscard]] result<void> check_file() const { return file_->check_not_replaced(); }

  /// 32 hex digits that stand for the text, and that nobody can make without the file.
  [[nodiscard]] std::string keyed_hash(std::string_view purpose, std::string_view text) const;
  /// Tells key files apart, whatever was destroyed in them.
  [[nodiscard]] std::string fingerprint() const { return keyed_hash("fingerprint", ""); }

  /// What a node hands out to get it back, at any node: a cookie, a code, a link. Its bearer can neither read nor change
  /// it. The same fields give the same ticket. `until` 0: what it refers to says when it ends.
  [[nodiscard]] std::string ticket(std::string_view purpose, const std::vector<std::string>& fields,
                                   timestamp until = {}) const;
  /// Nothing if it is none for this purpose, or has expired.
  [[nodiscard]] std::optional<std::vector<std::string>> fields_of(std::string_view purpose, std::string_view ticket,
                                                                  timestamp now) const;

 private:
  [[nodiscard]] bytes key_for(std::string_view purpose) const;
  [[nodiscard]] std::uint64_t number_of(std::string_view tenant, std::string_view person) const;

  const std::unique_ptr<key_file> file_;
};

}  // namespace bv::access
