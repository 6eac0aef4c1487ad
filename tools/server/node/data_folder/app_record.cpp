#include "tools/server/node/data_folder/app_record.hpp"

#include <boost/json.hpp>
#include <filesystem>

#include "protocols/cluster/certificates/whole_file.hpp"
#include "tools/server/node/data_folder/stored_contracts.hpp"

namespace bv::tools {
namespace {

constexpr std::pair<const char*, app_record::names app_record::*> app_record_members[] = {
    {"on", &app_record::on},
    {"types", &app_record::types},
    {"sagas", &app_record::sagas},
    {"userSagas", &app_record::user_sagas},
    {"userReadModels", &app_record::user_read_models}};

}  // namespace

result<std::optional<app_record>> read_app_record(const std::string& data_dir) {
  const auto path = data_dir + "/" + app_record_file;
  if (std::error_code ignored; !std::filesystem::exists(path, ignored)) return std::nullopt;
  try {
    const auto document = boost::json::parse(contracts_text(data_dir, app_record_file));
    app_record record;
    for (const auto& [key, member] : app_record_members)
      for (const auto& name : document.at(key).as_array()) (record.*member).emplace(name.as_string());
    return record;
  } catch (const std::exception&) {
    return failure(error_kind::internal, "app_record_corrupt",
                   "the record of the applications cannot be read; check its permissions, or restore it from a backup",
                   path);
  }
}

result<void> write_app_record(const std::string& data_dir, const app_record& record) {
  boost::json::object document;
  for (const auto& [key, member] : app_record_members)
    document[key] = boost::json::array((record.*member).begin(), (record.*member).end());
  return cluster::write_whole_file(data_dir + "/" + app_record_file, boost::json::serialize(document) + "\n", 0644,
                                   cluster::existing::replace);
}

}  // namespace bv::tools
