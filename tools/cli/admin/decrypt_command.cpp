#include "tools/cli/admin/decrypt_command.hpp"

#include <cstdio>
#include <utility>

#include "base/schema/json/json.hpp"
#include "protocols/access/keys/keyring.hpp"
#include "protocols/command_line/exit_codes.hpp"
#include "storage/backup/files.hpp"
#include "tools/cli/admin/answers.hpp"

namespace bv::tools {
namespace {

constexpr std::uint64_t decrypted_size_bytes_max = std::uint64_t{4} << 30;

result<bytes> read_export(const std::string& file, const std::string& key_file) {
  BV_ASSIGN(const auto cipher, storage::file_cipher::read_keys(key_file));
  BV_ASSIGN(auto content, storage::read_small_file(file, decrypted_size_bytes_max));
  const bool is_encrypted = storage::file_cipher::is_sealed(content);
  if (cipher && !is_encrypted)
    return failure(error_kind::invalid, "data_not_encrypted", "the file is not encrypted", file);
  if (cipher) return cipher->unseal(std::move(content), file);
  if (!is_encrypted) return content;
  return failure(error_kind::invalid, "key_file_unusable", "the file is encrypted; add --encryption-key-file", file);
}

/// A field stays encrypted if its user was erased, or if the keys are those of another deployment.
bytes decrypt_personal_fields(bytes_view json, access::keyring& keys) {
  const auto opening = std::string("\"").append(access::sealed_prefix);
  bytes decrypted;
  for (auto start = json.find(opening); start != bytes_view::npos; start = json.find(opening)) {
    const auto end = json.find('"', start + 1);
    if (end == bytes_view::npos) break;
    const auto text = keys.open(json.substr(start + 1, end - start - 1));
    decrypted.append(json.substr(0, text.empty() ? end + 1 : start));
    if (!text.empty()) schema::append_json_string(decrypted, text);
    json.remove_prefix(end + 1);
  }
  return decrypted.append(json);
}

result<void> print_decrypted(const std::string& file, const std::string& key_file, const std::string& access_key_file) {
  if (key_file.empty() && access_key_file.empty())
    return failure(error_kind::invalid, "key_file_unusable",
                   "--encryption-key-file or --access-key-file must name a file");
  BV_ASSIGN(auto content, read_export(file, key_file));
  if (!access_key_file.empty()) {
    BV_ASSIGN(auto opened, access::key_file::open_copy(access_key_file));
    access::keyring keys(std::move(opened));
    content = decrypt_personal_fields(content, keys);
  }
  if (std::fwrite(content.data(), 1, content.size(), stdout) != content.size() || std::fflush(stdout) != 0)
    return failure(error_kind::internal, "write_failed", "cannot write to standard output");
  return {};
}

}  // namespace

int run_decrypt_command(const std::string& file, const std::string& key_file, const std::string& access_key_file) {
  const auto printed = print_decrypted(file, key_file, access_key_file);
  return printed ? exit_done : give_up("decrypt", printed.error());
}

}  // namespace bv::tools
