#pragma once

#include <mutex>

#include "sagas/engine/domain.hpp"
#include "tools/server/node/data_folder/app_record.hpp"

namespace bv::tools {

/// The names under which applications that are off have data. A node that joins later receives this data without ever
/// having hosted the applications, so nodes announce the names to each other. Threads: any.
class reserved_names {
 public:
  /// `hosted` must outlive it.
  reserved_names(const std::vector<domain>& hosted, std::string data_dir)
      : hosted_(hosted), data_dir_(std::move(data_dir)) {}

  /// Takes the record that the data directory has.
  void reset(app_record record);
  /// For cluster::announced_apps.
  [[nodiscard]] std::vector<std::string> announced() const;
  /// Adds what another node has announced. It writes the record if a name is new, which is rare.
  result<void> add(const std::vector<std::string>& announced);
  [[nodiscard]] app_record::names types() const;
  /// Of the reserved types that this program has.
  [[nodiscard]] std::vector<const schema::aggregate_contract*> contracts() const;

 private:
  const std::vector<domain>& hosted_;
  const std::string data_dir_;
  mutable std::mutex mutex_;
  app_record record_;
};

}  // namespace bv::tools
