#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "tools/server/remote/catalog.hpp"
#include "tools/server/remote/json/json_value.hpp"

namespace bv::remote {

/// The file that declares a handler's sagas, read models and schedules (docs/develop/remote-handlers.md). Errors of its
/// functions: `manifest_invalid`, whose context is the file.
class manifest {
 public:
  /// Errors also: those of read_text_file().
  static result<std::shared_ptr<manifest>> read(const std::string& path);
  manifest(std::string path, schema::json_tape tape) : path_(std::move(path)), tape_(std::move(tape)) {}

  /// Identifies the definitions that the file was written from; may be empty.
  [[nodiscard]] std::string digest() { return root()["digest"].text_or(""); }
  /// Adds the read models and schedules to `shared`, and returns a domain for each saga.
  result<std::vector<domain>> declare(const handler_context& context, domain& shared);
  /// Resolves the events that they follow. The context's catalog must have been filled from `all`.
  result<void> link(std::vector<domain>& all);

 private:
  json_value root() { return {tape_.root(), fault_}; }
  /// The elements of a list of definitions, which their names identify in errors.
  std::vector<json_value> definitions(const std::string& list);
  [[nodiscard]] result<void> check() const;

  const std::string path_;
  const schema::json_tape tape_;
  json_fault fault_;
  std::vector<std::function<void(std::vector<domain>&)>> links_;
};

}  // namespace bv::remote
