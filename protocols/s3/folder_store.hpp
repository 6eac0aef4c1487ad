#pragma once

#include <string>
#include <utility>

#include "protocols/s3/object_store.hpp"

namespace bv::s3 {

/// Objects as the files below a directory. Each is written under a draft's name and then renamed. Drafts are listed as
/// objects, so those of a killed process are deleted with their backup.
///
/// It never creates the directory itself. If that is missing, a file system is probably not mounted, and a backup
/// would go to the wrong disk. Errors: `disk_failed`, `disk_full`.
class folder_store final : public object_store {
 public:
  explicit folder_store(std::string root) : root_(std::move(root)) {}

  result<void> put(const std::string& key, bytes_view content) override;
  result<bytes> get(const std::string& key) override;
  result<bytes> get_range(const std::string& key, std::uint64_t offset, std::uint64_t size_bytes) override;
  result<void> remove(const std::string& key) override;

  result<std::vector<stored_object>> list_objects(const std::string& prefix) override;
  result<std::vector<std::string>> list_folders(const std::string& prefix) override;

  result<multipart_upload> start_upload(const std::string& key) override;
  result<std::string> put_part(const multipart_upload& upload, std::size_t number, bytes_view content) override;
  result<void> complete_upload(const multipart_upload& upload, const std::vector<std::string>& etags,
                               std::uint64_t size_bytes) override;
  result<void> abort_upload(const multipart_upload& upload) override;
  result<std::vector<multipart_upload>> list_uploads(const std::string& prefix) override;

 private:
  /// Fails if the directory is missing.
  [[nodiscard]] result<std::string> path_of(const std::string& key) const;

  const std::string root_;
};

}  // namespace bv::s3
