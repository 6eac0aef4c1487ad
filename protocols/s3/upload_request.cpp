#include "protocols/s3/upload_request.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <filesystem>

#include "runtime/log/event_log.hpp"
#include "storage/backup/epoch.hpp"

namespace bv::s3 {
namespace {

constexpr std::int64_t upload_rate_mb_max = 1'000'000;

tl::unexpected<error> bad_upload_argument(std::string message, std::string key) {
  return failure(error_kind::invalid, "bad_arguments", std::move(message), std::move(key));
}

}  // namespace

result<upload_request> parse_upload_request(const boost::json::object& arguments, const settings& chosen) {
  const auto* const to = arguments.if_contains("to");
  const auto place = parse_location(to && to->is_string() ? std::string(to->get_string()) : "");
  if (!place || (place->folder.empty() && *place != chosen.url))
    return bad_upload_argument(chosen.url.empty()
                                   ? "this node's config has no [backup] url"
                                   : "this node uploads backups only to its [backup] url, " + to_url(chosen.url),
                               "to");
  if (std::error_code ignored;
      !place->folder.empty() && std::filesystem::exists(place->folder + "/" + storage::manifest_name, ignored))
    return bad_upload_argument(
        "the directory is a single backup, not an archive; choose an archive, or an empty or new directory",
        place->folder);
  upload_request request{*place, false, arguments};
  for (const auto& [key, value] : arguments) {
    const bool is_rate = value.is_int64() && value.get_int64() >= 1 && value.get_int64() <= upload_rate_mb_max;
    if (key == "incremental" && value.is_bool())
      request.is_incremental = value.get_bool();
    else if (key != "to" && !(key == "rate_mb" && is_rate) && !(key == "as_is" && value.is_bool()))
      return bad_upload_argument(R"(it takes "to", "rate_mb", 1 to 1000000, and the flags "as_is" and "incremental")",
                                 std::string(key));
  }
  request.arguments.erase("incremental");
  return request;
}

storage::backup_task upload_task(const boost::json::object& arguments, const settings& chosen,
                                 const admin::running& context) {
  storage::backup_task task;
  const auto* const rate = arguments.if_contains("rate_mb");
  task.bytes_per_s_max = static_cast<std::uint64_t>(rate ? rate->get_int64() : chosen.rate_mb) * bytes_per_mb;
  task.stop = context.stop;
  if (context.progress)
    task.on_progress = [progress = context.progress](const storage::backup_progress& step) {
      progress({{"doing", step.doing}, {"done_bytes", step.done_bytes}, {"total_bytes", step.total_bytes}});
    };
  return task;
}

result<boost::json::object> stage_backup(archive& backups, const std::string& name,
                                         const decltype(edge::environment::staging_backup)& make_operation,
                                         const boost::json::object& arguments, const admin::running& context,
                                         const storage::backup_task& task) {
  const std::string folder(arguments.at("to").as_string());
  bool has_uploaded = false;
  const auto operation = make_operation([&](const storage::backup_file& file) {
    has_uploaded = true;
    return backups.upload_early(folder, name, file, task);
  });
  auto summary = operation->run(arguments, context);
  if (!summary && has_uploaded) static_cast<void>(backups.remove(name));  // if this fails too, prune() deletes it
  return summary;
}

boost::json::object summary_of(const increment& added, const location& place, const std::string& program) {
  runtime::log_cursor end;
  for (const auto& shard : added.ends) {
    end.offsets.push_back(shard.last_offset);
    end.epoch = std::max(end.epoch, storage::epoch_of(shard.term));
  }
  return {{"created_at", to_rfc3339(added.head.until)},
          {"program", program},
          {"shards", added.ends.size()},
          {"events", added.head.events},
          {"size_bytes", added.base_size_bytes + added.head.size_bytes},
          {"consistent_cut", true},
          {"cursor", runtime::to_text(end)},
          {"folder", to_url(place) + "/" + added.name},
          {"incremental", true},
          {"written_bytes", added.written_bytes}};
}

}  // namespace bv::s3
