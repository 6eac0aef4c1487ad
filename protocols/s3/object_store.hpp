#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "base/time.hpp"

namespace bv::s3 {

struct stored_object {
  std::string key;
  std::uint64_t size_bytes = 0;
  timestamp modified_at;
};

/// The parts of a multipart upload become an object only when it is completed.
struct multipart_upload {
  std::string key, id;
  timestamp started_at = {};  ///< set only in a list, and only if the server reports it
};

/// Where an archive is stored. An object appears whole or not at all, and is durable when the call returns.
/// Blocks. One thread at a time. The error for an object that does not exist has the kind not_found.
class object_store {
 public:
  virtual ~object_store() = default;

  virtual result<void> put(const std::string& key, bytes_view content) = 0;
  virtual result<bytes> get(const std::string& key) = 0;
  /// Returns fewer bytes if the object ends earlier. `size_bytes` is at least 1.
  virtual result<bytes> get_range(const std::string& key, std::uint64_t offset, std::uint64_t size_bytes) = 0;
  /// Succeeds if there is no such object.
  virtual result<void> remove(const std::string& key) = 0;

  /// In both lists, `prefix` is empty or ends with a slash.
  virtual result<std::vector<stored_object>> list_objects(const std::string& prefix) = 0;
  /// The distinct path segments that follow `prefix` and are followed by a slash.
  virtual result<std::vector<std::string>> list_folders(const std::string& prefix) = 0;

  virtual result<multipart_upload> start_upload(const std::string& key) = 0;
  /// Parts are numbered from 1, and sent in that order. Returns the part's ETag.
  virtual result<std::string> put_part(const multipart_upload& upload, std::size_t number, bytes_view content) = 0;
  /// If the storage does not confirm it, an object with the upload's key and `size_bytes` counts as the confirmation.
  /// No other content may therefore be written to that key.
  virtual result<void> complete_upload(const multipart_upload& upload, const std::vector<std::string>& etags,
                                       std::uint64_t size_bytes) = 0;
  /// Succeeds if there is no such upload.
  virtual result<void> abort_upload(const multipart_upload& upload) = 0;
  /// The first page of the uploads that are neither completed nor aborted, unless they are listed as objects.
  virtual result<std::vector<multipart_upload>> list_uploads(const std::string& prefix) = 0;
};

}  // namespace bv::s3
