// Layout, little-endian: {body size u16, hash of the body u64}, then the body: {log ID u64, derived generation u64}, and
// for each file {name size u8, name, content size u64}.
#include "storage/rocks/files/inventory.hpp"

#include <charconv>
#include <filesystem>
#include <fstream>

#include "base/hash.hpp"
#include "storage/coding.hpp"

namespace bv::storage {
namespace {

constexpr std::size_t inventory_header_bytes = 2 + 8;
/// Of an intact WAL or MANIFEST, these bytes are never all zero.
constexpr std::size_t record_header_bytes = 7;

std::optional<bytes> read_file_start(const std::string& path, std::size_t size_bytes) {
  std::ifstream file(path, std::ios::binary);
  if (!file) return std::nullopt;
  bytes content(size_bytes, '\0');
  file.read(content.data(), static_cast<std::streamsize>(size_bytes));
  if (file.bad()) return std::nullopt;
  content.resize(static_cast<std::size_t>(file.gcount()));
  return content;
}

result<std::string> read_first_line(const std::string& path, const file_cipher* cipher) {
  constexpr std::size_t size_bytes_max = 512;
  if (!may_exist(path)) return std::string();
  auto content = read_file_start(path, size_bytes_max);
  if (!content) return failure(error_kind::unavailable, "data_dir_unusable", "cannot read the file", path);
  if (cipher != nullptr) {
    BV_ASSIGN(*content, cipher->unseal(*content, path));
  }
  return content->substr(0, content->find('\n'));
}

}  // namespace

std::string inventory_path(const std::string& data_dir) { return data_dir + "/inventory"; }

bytes encode_inventory(const inventory& content) {
  constexpr std::size_t usual_size_bytes = 128;
  bytes encoded;
  encoded.reserve(usual_size_bytes);
  encoded.resize(inventory_header_bytes);
  put_fixed(encoded, content.log_id);
  put_fixed(encoded, content.derived_generation);
  for (auto file = content.files.end(); file != content.files.begin();) {
    const auto& [name, size_bytes] = *--file;
    if (encoded.size() + 1 + name.size() + sizeof size_bytes > inventory_size_bytes) break;
    put_fixed(encoded, static_cast<std::uint8_t>(name.size()));
    encoded.append(name);
    put_fixed(encoded, size_bytes);
  }
  const auto body = bytes_view(encoded).substr(inventory_header_bytes);
  bytes header;
  put_fixed(header, static_cast<std::uint16_t>(body.size()));
  put_fixed(header, hash64(body));
  header.copy(encoded.data(), inventory_header_bytes);
  return encoded;
}

std::optional<inventory> read_inventory(const std::string& data_dir) {
  const auto encoded = read_file_start(inventory_path(data_dir), inventory_size_bytes).value_or(bytes());
  decoder input(encoded);
  const auto body_bytes = input.fixed<std::uint16_t>();
  const auto checksum = input.fixed<std::uint64_t>();
  input.rest = input.rest.substr(0, body_bytes);
  if (!input.ok || hash64(input.rest) != checksum) return std::nullopt;
  inventory content;
  content.log_id = input.fixed<std::uint64_t>();
  content.derived_generation = input.fixed<std::uint64_t>();
  while (input.ok && !input.rest.empty()) {
    const std::string name(input.prefixed());
    content.files[name] = input.fixed<std::uint64_t>();
  }
  if (!input.ok) return std::nullopt;
  return content;
}

std::uint64_t file_number_of(std::string_view name) {
  if (is_manifest_name(name)) name.remove_prefix(name.find('-') + 1);
  std::uint64_t number = 0;
  std::from_chars(name.data(), name.data() + name.size(), number);
  return number;
}

result<log_version> read_log_version(const std::string& data_dir, const file_cipher* cipher) {
  BV_ASSIGN(auto manifest, read_first_line(data_dir + "/log/CURRENT", cipher));
  BV_ASSIGN(const auto identity, read_first_line(data_dir + "/log/IDENTITY", cipher));
  return log_version{.id = identity.empty() ? 0 : hash64(identity), .manifest = std::move(manifest)};
}

bool may_exist(const std::string& path) {
  std::error_code code;
  return std::filesystem::exists(path, code) || code;
}

result<void> check_log_file(const std::string& path, std::uint64_t size_bytes, const file_cipher* cipher) {
  const auto lost = [&](const std::string& state) {
    return failure(error_kind::internal, "journal_corrupt", "a file of the event log " + state, path);
  };
  std::error_code code;
  const auto found_bytes = std::filesystem::file_size(path, code);
  if (code == std::errc::no_such_file_or_directory) return lost("is missing");
  if (code || size_bytes == 0) return {};
  const auto required_bytes = size_bytes + (cipher != nullptr ? file_cipher::head_size : 0);
  if (found_bytes < required_bytes)
    return lost("has " + std::to_string(found_bytes) + " bytes, but needs at least " + std::to_string(required_bytes));
  if (size_bytes >= record_header_bytes &&
      read_file_start(path, record_header_bytes) == bytes(record_header_bytes, '\0'))
    return lost("was emptied");
  return {};
}

}  // namespace bv::storage
