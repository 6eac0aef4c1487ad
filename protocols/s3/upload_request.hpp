// The arguments and the result of the admin operation `upload-backup`.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "protocols/admin/operation.hpp"
#include "protocols/edge/environment.hpp"
#include "protocols/s3/chain_writer.hpp"
#include "protocols/s3/settings.hpp"

namespace bv::s3 {

struct upload_request {
  location place;  ///< the node's `[backup] url`, or a folder
  bool is_incremental = false;
  boost::json::object arguments;  ///< for the operation `backup`
};

/// Error `bad_arguments`.
result<upload_request> parse_upload_request(const boost::json::object& arguments, const settings& chosen);

/// With the rate of checked `arguments`, or else that of the settings. `context.progress` may be empty.
storage::backup_task upload_task(const boost::json::object& arguments, const settings& chosen,
                                 const admin::running& context);

/// The keys of the result of `backup`, for the whole chain.
boost::json::object summary_of(const increment& added, const location& place, const std::string& program);

/// Makes a backup in the folder `to` of `arguments`. A node that lacks shards uploads most of it meanwhile, as the backup
/// `name`; a failure deletes those files.
result<boost::json::object> stage_backup(archive& backups, const std::string& name,
                                         const decltype(edge::environment::staging_backup)& make_operation,
                                         const boost::json::object& arguments, const admin::running& context,
                                         const storage::backup_task& task);

}  // namespace bv::s3
