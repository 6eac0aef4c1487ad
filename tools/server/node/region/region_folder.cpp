#include "tools/server/node/region/region_folder.hpp"

#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <utility>

#include "runtime/mirror/durable_cell.hpp"
#include "storage/backup/files.hpp"
#include "storage/rocks/files/directory_check.hpp"
#include "storage/rocks/files/folder_lock.hpp"

namespace bv::tools {
namespace {

/// An empty file that exists as long as `local/` must.
constexpr const char* local_store_mark = "local.required";
constexpr std::uint64_t cell_size_bytes_max = std::uint64_t{1} << 30;

std::string region_folder_of(const std::string& data_dir) { return data_dir + "/region"; }

/// Unlike std::filesystem::exists(), it does not take an unreadable directory for an empty one.
result<bool> path_exists(const std::string& path) {
  std::error_code code;
  const bool found = std::filesystem::exists(path, code);
  if (code) return failure(error_kind::unavailable, "disk_failed", "cannot look at it: " + code.message(), path);
  return found;
}

result<void> remove_path(const std::string& path) {
  std::error_code code;
  std::filesystem::remove_all(path, code);
  if (code) return failure(error_kind::unavailable, "disk_failed", "cannot remove it: " + code.message(), path);
  return {};
}

/// Renames it first, because a half-removed database may open with some of its data missing.
result<void> remove_database(const std::string& path) {
  const auto discarded = path + ".removed";
  BV_TRY(remove_path(discarded));
  BV_ASSIGN(const bool found, path_exists(path));
  if (found) BV_TRY(storage::rename_durably(path, discarded));
  return remove_path(discarded);
}

/// Writes the chunks that `next` returns, up to the first empty one, and then replaces `path` atomically.
result<void> replace_region_file(const std::string& path, const storage::file_cipher* cipher,
                                 const std::function<result<bytes>()>& next) {
  const auto draft = path + ".new";
  BV_TRY(remove_path(draft));
  BV_TRY(storage::write_file(draft, cipher, next));
  const auto lock = cipher ? cipher->lock_for_replacing() : std::unique_lock<std::mutex>();
  return storage::rename_durably(draft, path);
}

class file_cell final : public runtime::durable_cell {
 public:
  file_cell(std::string path, const storage::file_cipher* cipher) : path_(std::move(path)), cipher_(cipher) {}

  result<std::optional<bytes>> read() override {
    BV_ASSIGN(const bool found, path_exists(path_));
    if (!found) return std::nullopt;
    BV_ASSIGN(auto content, storage::read_small_file(path_, cell_size_bytes_max));
    if (!cipher_) return content;
    return cipher_->unseal(std::move(content), path_);
  }

  result<void> write(bytes_view value) override {
    return replace_region_file(path_, cipher_, [&value] { return bytes(std::exchange(value, {})); });
  }

 private:
  const std::string path_;
  const storage::file_cipher* const cipher_;
};

class disk_region_folder final : public runtime::region::site_folder {
 public:
  disk_region_folder(storage::store_options main_store, std::optional<storage::folder_lock> lock)
      : main_(std::move(main_store)), lock_(std::move(lock)) {
    main_.catches_up = false;
  }

  runtime::durable_cell& cell(std::string_view name) override {
    const std::lock_guard lock(mutex_);
    return cells_.try_emplace(std::string(name), path_of(name), main_.cipher.get()).first->second;
  }

  result<storage::store> open_main() override { return storage::open_rocks_store(main_); }

  result<void> remove_derived() override { return remove_database(main_.folder + "/derived"); }

  result<void> set_log_aside(std::string_view name) override {
    BV_TRY(remove_derived());
    const auto log = main_.folder + "/log", aside = path_of(name);
    BV_ASSIGN(const bool has_log, path_exists(log));
    BV_ASSIGN(const bool is_moved, path_exists(aside));
    BV_TRY(storage::remove_inventory(main_.folder));
    if (has_log && !is_moved) BV_TRY(storage::rename_durably(log, aside));
    return storage::sync_folder(main_.folder);
  }

  result<storage::store> open_local(bool replicated) override {
    storage::store_options local;
    local.folder = path_of("local");
    local.shards = 1;
    local.durable = main_.durable;
    local.catches_up = !replicated;
    local.opens_corrupt = replicated;
    local.on_note = main_.on_note;
    local.cipher = main_.cipher;
    local.on_files_lost = main_.on_files_lost;
    BV_TRY(check_local_store(main_));
    BV_ASSIGN(auto store, storage::open_rocks_store(local));
    BV_ASSIGN(const bool is_marked, path_exists(path_of(local_store_mark)));
    if (!is_marked) BV_TRY(storage::write_file(path_of(local_store_mark), bytes_view(), nullptr));
    return store;
  }

  result<void> remove_local() override {
    BV_TRY(remove_path(path_of(local_store_mark)));
    BV_TRY(storage::sync_folder(region_folder_of(main_.folder)));
    return remove_database(path_of("local"));
  }

  result<std::string> write_export(std::string_view name, const std::function<result<bytes>()>& next) override {
    auto path = path_of(name) + (main_.cipher ? ".encrypted" : "");
    BV_TRY(replace_region_file(path, main_.cipher.get(), next));
    std::error_code code;
    const auto whole = std::filesystem::absolute(path, code);
    return code ? path : whole.lexically_normal().string();
  }

 private:
  [[nodiscard]] std::string path_of(std::string_view name) const {
    return region_folder_of(main_.folder).append("/").append(name);
  }

  storage::store_options main_;
  const std::optional<storage::folder_lock> lock_;
  std::mutex mutex_;  ///< for cells_
  std::map<std::string, file_cell> cells_;
};

}  // namespace

result<std::unique_ptr<runtime::region::site_folder>> open_region_folder(const storage::store_options& main_store) {
  // The main store's own lock is free whenever that store is closed, so the region's files need another.
  BV_ASSIGN(const auto main_lock, storage::folder_lock::take(main_store.folder));
  BV_TRY(storage::check_at_rest(main_store.folder + "/log", main_store.cipher.get()));
  BV_ASSIGN(auto lock, storage::folder_lock::take(region_folder_of(main_store.folder)));
  return std::make_unique<disk_region_folder>(main_store, std::move(lock));
}

std::unique_ptr<runtime::region::site_folder> view_region_folder(const storage::store_options& main_store) {
  return std::make_unique<disk_region_folder>(main_store, std::nullopt);
}

result<void> check_local_store(const storage::store_options& main_store) {
  const auto region = region_folder_of(main_store.folder), local = region + "/local";
  BV_ASSIGN(auto survey, storage::survey_directory({.folder = local, .cipher = main_store.cipher}));
  BV_ASSIGN(const bool is_required, path_exists(region + "/" + local_store_mark));
  if (is_required && !storage::may_exist(local + "/log"))
    survey.facts.loss = error{error_kind::internal, "journal_corrupt", "the follower's own log is missing", local};
  if (!survey.facts.loss) return {};
  return failure(
      storage::with_loss_remedy(*survey.facts.loss, {.member = main_store.stored_member, .log_is_passive = true}));
}

bool has_region_folder(const std::string& data_dir) { return path_exists(region_folder_of(data_dir)).value_or(false); }

}  // namespace bv::tools
