#include "protocols/s3/prune_log.hpp"

namespace bv::s3 {

prune_listener logging_prune_listener(const edge::environment& environment) {
  prune_listener listener;
  listener.on_deleted = [&environment](const std::string& name) {
    environment.log("deleted an old backup", {{"name", name}});
  };
  listener.on_unavailable = [&environment](const stored_backup& backup) {
    environment.log("retention keeps an unavailable backup",
                    {{"name", backup.name}, {"reason", describe(*backup.problem)}});
  };
  listener.on_another_log = [&environment](const stored_backup& newest) {
    const error reason{error_kind::conflict, "backup_target_shared",
                       "another cluster uses this [backup] url and needs its own, or this node has lost its data",
                       newest.name};
    environment.warn("retention keeps the backups of another log",
                     {{"code", reason.code}, {"reason", describe(reason)}});
  };
  return listener;
}

}  // namespace bv::s3
