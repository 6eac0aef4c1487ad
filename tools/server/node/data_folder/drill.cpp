#include "tools/server/node/data_folder/drill.hpp"

#include <filesystem>

#include "protocols/s3/settings.hpp"
#include "protocols/smtp/mail.hpp"
#include "storage/backup/restore.hpp"
#include "tools/server/node/config/region_settings.hpp"

namespace bv::tools {

result<void> check_drill_folder(const std::string& data_dir, bool is_drill) {
  std::error_code ignored;  // opening the store reports an unreadable directory
  if (std::filesystem::exists(std::filesystem::path(data_dir) / storage::drill_file, ignored) == is_drill) return {};
  if (is_drill)
    return failure(error_kind::conflict, "not_a_drill",
                   "--drill needs a data directory from `bv admin restore --drill`; this one was not changed",
                   data_dir);
  return failure(error_kind::conflict, "drill_required",
                 "this data directory belongs to a restore drill; start it with `bv node --drill`. For production, "
                 "restore a production backup without --drill",
                 data_dir);
}

void adapt_to_drill(node_config& config) {
  config.cluster.seeds.clear();
  config.cluster.replicas = 1;
  config.of<region_settings>() = {};
  config.of<s3::settings>() = {};
  config.of<smtp::mail_settings>().folder.clear();  // another program may deliver the files in production's
}

}  // namespace bv::tools
