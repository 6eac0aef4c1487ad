#pragma once

#include <optional>
#include <set>
#include <string>

#include "base/result.hpp"

namespace bv::tools {

/// In a data directory and its backups, from the first start with `[node] apps`.
inline constexpr const char* app_record_file = "apps.json";

/// Whose data is stored under the names that an application and a user can both have.
struct app_record {
  using names = std::set<std::string>;

  names on = {};                                 ///< the applications of the last start
  names types = {}, sagas = {};                  ///< of applications that are off, if they have stored entities or runs
  names user_sagas = {}, user_read_models = {};  ///< the user's, if an application has the same name

  friend bool operator==(const app_record&, const app_record&) = default;
};

/// Nothing if there is no such file. Error `app_record_corrupt`.
result<std::optional<app_record>> read_app_record(const std::string& data_dir);
/// Replaces the file atomically and durably.
result<void> write_app_record(const std::string& data_dir, const app_record& record);

}  // namespace bv::tools
