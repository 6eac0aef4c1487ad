#include "storage/rocks/files/encrypted_files.hpp"

#include <rocksdb/env_encryption.h>

#include <cstring>
#include <optional>
#include <utility>

namespace bv::storage {
namespace {

class content_stream final : public rocksdb::BlockAccessCipherStream {
 public:
  /// Nothing: of a file that ends within its head, and has no content.
  explicit content_stream(std::optional<file_cipher::stream> with) : with_(std::move(with)) {}

  std::size_t BlockSize() override { return 16; }
  rocksdb::Status Encrypt(std::uint64_t offset, char* data, std::size_t size) override {
    return apply(offset, data, size);
  }
  rocksdb::Status Decrypt(std::uint64_t offset, char* data, std::size_t size) override {
    return apply(offset, data, size);
  }

 protected:
  void AllocateScratch(std::string&) override {}
  // Only the base's Encrypt and Decrypt would call them.
  rocksdb::Status EncryptBlock(std::uint64_t, char*, char*) override { return rocksdb::Status::NotSupported(); }
  rocksdb::Status DecryptBlock(std::uint64_t, char*, char*) override { return rocksdb::Status::NotSupported(); }

 private:
  rocksdb::Status apply(std::uint64_t offset, char* data, std::size_t size) const {
    if (size == 0) return rocksdb::Status::OK();
    // RocksDB counts from the beginning of the file.
    if (!with_ || offset < file_cipher::head_size)
      return rocksdb::Status::Corruption("an encrypted file has no header");
    return with_->apply(offset - file_cipher::head_size, data, size) ? rocksdb::Status::OK()
                                                                     : rocksdb::Status::IOError("OpenSSL fails");
  }

  const std::optional<file_cipher::stream> with_;
};

class head_provider final : public rocksdb::EncryptionProvider {
 public:
  explicit head_provider(std::shared_ptr<const file_cipher> cipher) : cipher_(std::move(cipher)) {}

  const char* Name() const override { return "bv.at_rest"; }
  std::size_t GetPrefixLength() const override { return file_cipher::head_size; }
  rocksdb::Status CreateNewPrefix(const std::string&, char* prefix, std::size_t size) const override {
    const auto head = cipher_->make_head();
    if (size != head.size()) return rocksdb::Status::InvalidArgument("a file header has the wrong size");
    std::memcpy(prefix, head.data(), size);
    return rocksdb::Status::OK();
  }
  rocksdb::Status AddCipher(const std::string&, const char*, std::size_t, bool) override {
    return rocksdb::Status::NotSupported("keys come from the key file");
  }
  rocksdb::Status CreateCipherStream(const std::string& path, const rocksdb::EnvOptions&, rocksdb::Slice& head,
                                     std::unique_ptr<rocksdb::BlockAccessCipherStream>* made) override {
    if (head.size() < file_cipher::head_size) {
      *made = std::make_unique<content_stream>(std::nullopt);
      return rocksdb::Status::OK();
    }
    auto with = cipher_->open(head.ToStringView(), path);
    if (!with) return rocksdb::Status::Corruption(describe(with.error()));
    *made = std::make_unique<content_stream>(*with);
    return rocksdb::Status::OK();
  }

 private:
  const std::shared_ptr<const file_cipher> cipher_;
};

}  // namespace

std::shared_ptr<rocksdb::FileSystem> make_encrypted_files(std::shared_ptr<rocksdb::FileSystem> target,
                                                          std::shared_ptr<const file_cipher> cipher) {
  return rocksdb::NewEncryptedFS(target, std::make_shared<head_provider>(std::move(cipher)));
}

}  // namespace bv::storage
