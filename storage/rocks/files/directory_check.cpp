#include "storage/rocks/files/directory_check.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>

namespace bv::storage {
namespace {

bool is_present(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

std::string path_of_mark(const std::string& data_dir, log_mark mark) {
  static constexpr std::array names{"TRACKED", "MEMBER", "PASSIVE", "SALVAGING"};
  return data_dir + "/log/" + names.at(static_cast<std::size_t>(mark));
}

result<void> set_presence(const std::string& path, bool is_wanted, disk* seam) {
  if (is_present(path) == is_wanted) return {};
  const bool syncs = seam == nullptr || !seam->is_stage();
  const auto open_and_sync = [syncs](const std::string& name, int flags) {
    const int file = ::open(name.c_str(), flags | O_CLOEXEC, 0644);
    const bool is_done = file >= 0 && (!syncs || ::fsync(file) == 0);
    if (file >= 0) ::close(file);
    return is_done;
  };
  if ((is_wanted ? open_and_sync(path, O_WRONLY | O_CREAT) : ::unlink(path.c_str()) == 0) &&
      open_and_sync(path.substr(0, path.rfind('/')), O_RDONLY | O_DIRECTORY))
    return {};
  const std::error_code code(errno, std::system_category());
  return failure(error_kind::unavailable, code.value() == ENOSPC ? "disk_full" : "data_dir_unusable",
                 "cannot change the file: " + code.message(), path);
}

bool log_has_file(const std::string& data_dir, std::string_view extension) {
  std::error_code code;
  for (std::filesystem::directory_iterator entry(data_dir + "/log", code), end; !code && entry != end;
       entry.increment(code))
    if (entry->path().extension() == extension) return true;
  return false;
}

/// A node in a region has no log for a moment when it sets the old one aside.
bool has_had_log(const store_options& options) {
  return is_present(options.folder + "/derived/CURRENT") || log_has_file(options.folder, ".sst") ||
         is_present(path_of_mark(options.folder, log_mark::tracked)) ||
         (options.stored_member && !is_present(options.folder + "/region"));
}

bool is_outdated(const inventory& stored, const log_version& version, const std::string& data_dir) {
  // An earlier release keeps the inventory when it sets a region's log aside.
  if (stored.log_id != version.id)
    return version.id != 0 && is_present(data_dir + "/region") &&
           !is_present(path_of_mark(data_dir, log_mark::tracked));
  return !version.manifest.empty() && std::ranges::none_of(stored.files, [&](const auto& file) {
    return is_manifest_name(file.first) && file_number_of(file.first) >= file_number_of(version.manifest);
  });
}

result<void> check_log_files(const store_options& options, const log_version& version,
                             const std::optional<inventory>& stored) {
  const auto folder = options.folder + "/log/";
  const auto lost = [&](const char* message) {
    return failure(error_kind::internal, "journal_corrupt", message, folder);
  };
  if (version.manifest.empty()) {
    if (!stored && !has_had_log(options)) return {};
    return lost(is_present(folder) ? "the event log's file CURRENT is missing or empty" : "the event log is missing");
  }
  BV_TRY(check_log_file(folder + version.manifest, 1, options.cipher.get()));
  if (is_present(path_of_mark(options.folder, log_mark::salvaging)))
    return lost("`bv admin accept-loss` did not finish");
  if (!stored) {
    const bool was_killed = is_present(options.folder + "/running") && is_present(options.folder + "/derived/CURRENT");
    if (was_killed && !log_has_file(options.folder, ".log")) return lost("the event log's *.log files are missing");
    return {};
  }
  if (stored->log_id != version.id)
    return lost("the event log is from another data directory, or its file IDENTITY is missing");
  if (!stored->files.contains(version.manifest)) return lost("the event log was replaced with an older copy");
  for (const auto& [name, size_bytes] : stored->files)
    BV_TRY(check_log_file(folder + name, size_bytes, options.cipher.get()));
  return {};
}

result<directory_survey> survey_with(const store_options& options, std::optional<inventory> stored) {
  // An emptied CURRENT would be reported as not encrypted.
  if (check_log_file(options.folder + "/log/CURRENT", 1, nullptr))
    BV_TRY(check_folder_key(options.folder + "/log", options.cipher.get()));
  BV_ASSIGN(const auto version, read_log_version(options.folder, options.cipher.get()));
  if (stored && is_outdated(*stored, version, options.folder)) stored.reset();
  directory_survey survey{.facts = {.member = options.stored_member,
                                    .log_is_replicated = is_present(path_of_mark(options.folder, log_mark::member)),
                                    .log_is_passive = is_present(path_of_mark(options.folder, log_mark::passive)),
                                    .has_region_record = may_exist(options.folder + "/region/state")},
                          .required = {}};
  if (!options.opener && survey.facts.log_is_replicated && is_present(options.folder + "/cluster.json"))
    survey.facts.member = member_description{};
  if (auto complete = check_log_files(options, version, stored); !complete) survey.facts.loss = complete.error();
  if (stored && stored->log_id == version.id) survey.required = *std::move(stored);
  return survey;
}

}  // namespace

result<void> mark_log(const std::string& data_dir, log_mark mark, bool is_set, disk* seam) {
  return set_presence(path_of_mark(data_dir, mark), is_set, seam);
}

result<void> remove_inventory(const std::string& data_dir) {
  return set_presence(inventory_path(data_dir), false, nullptr);
}

/// Earlier releases started on a backup, so a directory that has been used since stays a data directory.
result<void> check_not_backup(const std::string& folder) {
  if (!is_present(folder + "/manifest.json") || is_present(folder + "/LOCK") || is_present(folder + "/derived"))
    return {};
  return failure(error_kind::conflict, "data_dir_is_backup",
                 "this is a backup, and opening it as a data directory would damage it; create a data directory from "
                 "it with `bv admin restore`",
                 folder);
}

result<directory_survey> survey_directory(const store_options& options) {
  BV_TRY(check_not_backup(options.folder));
  constexpr int attempts_max = 3;
  for (int attempt = 1;; ++attempt) {
    const auto stored = read_inventory(options.folder);
    auto survey = survey_with(options, stored);
    // A running node changes the inventory before it deletes a file.
    if (!survey || !survey->facts.loss || attempt == attempts_max || read_inventory(options.folder) == stored)
      return survey;
  }
}

result<directory_survey> check_directory(const store_options& options) {
  BV_ASSIGN(auto survey, survey_directory(options));
  if (options.opener || (options.catches_up && !options.only_reads)) {
    BV_TRY(check_opening(survey.facts, options.opener.value_or(directory_opener{})));
  } else if (survey.facts.loss) {
    // Without an opener, only the rule for missing files applies.
    if (auto allowed = check_opening(survey.facts, {}); !allowed && allowed.error().code == "journal_corrupt")
      return failure(allowed.error());
  }
  return survey;
}

}  // namespace bv::storage
