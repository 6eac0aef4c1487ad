// Opens no port. Every node checks the bucket, and the leader of shard 0 uploads the backups that are due.
//
// An upload continues when its node loses that leadership; otherwise frequent elections would prevent every backup. The
// new leader starts its own, under another name. The node that finishes second finds the other backup and deletes its
// upload. Only if both finish at the same moment does a period get two backups.
//
// With `continuous`, a second thread of that leader appends segments, also while the first uploads the next base.
#include "protocols/edge/protocol.hpp"

#include <boost/json.hpp>
#include <condition_variable>
#include <filesystem>
#include <mutex>
#include <thread>

#include "protocols/admin/operation.hpp"
#include "protocols/edge/door/door.hpp"
#include "protocols/edge/ids.hpp"
#include "protocols/s3/continuous.hpp"
#include "protocols/s3/lost_history.hpp"
#include "protocols/s3/prune_log.hpp"
#include "protocols/s3/schedule.hpp"
#include "protocols/s3/settings.hpp"
#include "protocols/s3/upload_request.hpp"
#include "runtime/clock.hpp"

namespace bv::s3 {
namespace {

namespace json = boost::json;

constexpr std::chrono::milliseconds backup_poll_interval{500};
constexpr std::chrono::seconds final_cut_timeout{5};
constexpr std::size_t backup_suffix_size_bytes = 4;

std::optional<sagas::schedule::time_rule> backup_rule_of(const settings& chosen) {
  const auto rule = schedule_of(chosen);
  if (rule.empty()) return std::nullopt;
  return sagas::schedule::time_rule::parse(rule, chosen.zone).value();  // the config's reader has checked it
}

class backup_upload_service final : public edge::service {
 public:
  explicit backup_upload_service(edge::environment environment)
      : environment_(std::move(environment)),
        settings_(environment_.config.of<settings>()),
        staging_folder_((std::filesystem::absolute(environment_.data_dir) / "backup-upload").string()),
        schedule_(backup_rule_of(settings_), clock_.now()) {}

  result<void> equip(edge::node_behind& node, edge::door_options&) override {
    cluster_ = node.cluster;
    log_ = &node.events;
    if (is_enabled()) BV_TRY(open_archive(environment_.config, settings_.url));
    BV_TRY(check_apart(settings_.url, environment_.data_dir));
    const auto warn = [this](std::string_view message, const error& reason) { log_failure(message, reason); };
    continuous_.emplace(environment_.log_source(), settings_.interval, warn);
    return {};
  }

  result<void> serve(edge::door&) override {
    remove_staging_folder();
    if (is_enabled()) thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
    needs_final_cut_ = settings_.continuous;
    if (settings_.continuous)
      segment_thread_ = std::jthread([this](const std::stop_token& stop) { archive_log(stop); });
    return {};
  }

  void offer(std::vector<std::unique_ptr<admin::operation>>& operations) override {
    operations.push_back(std::make_unique<upload_operation>(*this));
  }

  void measure(edge::metrics& page) const override {
    const bool uploads = !schedule_of(settings_).empty() && is_uploader();
    const auto archived = continuous_state();
    const std::lock_guard lock(state_mutex_);
    const auto newest = schedule_.newest().value_or(stored_backup{});
    page.gauge("backup_uploader", "1 if this node uploads the scheduled backups.", uploads ? 1 : 0);
    page.gauge("backup_running", "1 while this node makes or uploads a backup.", is_running_ ? 1 : 0);
    page.gauge("backup_failing", "1 after a failed backup or check of the bucket.",
               schedule_.is_failing() || archived.is_failing ? 1 : 0);
    page.gauge("backup_overdue", "1 if a scheduled backup is over an hour late and is not running on this node.",
               schedule_.is_overdue(clock_.now()) && !is_running_ && !environment_.is_passive ? 1 : 0);
    page.gauge("backup_last_success_timestamp_seconds", "The latest time that this node knows to be backed up.",
               std::chrono::duration<double>(std::max(newest.time, archived.archived_until) - timestamp{}).count());
    page.gauge("backup_lag_seconds", "On the uploader of a continuous backup: the time since the archive's end.",
               std::chrono::duration<double>(archived.lag).count());
    page.counter("backup_segment_bytes_total", "Bytes that this node has written to continue backups.",
                 static_cast<double>(archived.written_bytes));
    page.gauge("backup_last_size_bytes", "The size of the newest full backup.", static_cast<double>(newest.size_bytes));
    page.counters("backup_attempts_total", "Uploads of backups by this node.", "outcome",
                  {{"completed", completed_count_}, {"failed", failed_count_}});
  }

  void add_warnings(std::vector<std::string>& codes) const override {
    const auto archived = continuous_state();
    if (current_schedule().is_failing() || archived.is_failing) codes.emplace_back("backup_failing");
    if (archived.is_lagging) codes.emplace_back("backup_lagging");
    if (lost_history_.is_found()) codes.emplace_back("backup_has_more_events");
  }

  void drain() override {
    segment_thread_.request_stop();  // the other thread may be waiting for its upload
    thread_ = std::jthread();
    segment_thread_ = std::jthread();
  }

  /// Not in drain(), because other protocols can still acknowledge commands then.
  void stop() override {
    if (!std::exchange(needs_final_cut_, false) || !is_uploader()) return;
    std::stop_source deadline;
    const std::jthread timer([&deadline](const std::stop_token& done) {
      wait_unless_stopped(final_cut_timeout, done);
      deadline.request_stop();
    });
    const auto task = upload_task({}, settings_, {deadline.get_token(), {}});
    const auto archived =
        open_archive(environment_.config, settings_.url, {.stop = task.stop, .waits_for_outages = false})
            .and_then([&](archive backups) { return continuous_->append(backups, task, clock_.now()); });
    if (!archived) log_failure("the last writes may be missing from the archive", archived.error());
  }

 private:
  enum class trigger : std::uint8_t { request, schedule, chain_ended };

  /// `upload-backup`: the arguments and the result of `backup`, with `to` and `folder` as URLs. `to` may also be any
  /// archive folder. With "incremental", it adds a segment if it can. The result also has that key and "written_bytes".
  class upload_operation final : public admin::operation {
   public:
    explicit upload_operation(backup_upload_service& owner) : owner_(owner) {}
    [[nodiscard]] std::string_view name() const override { return "upload-backup"; }
    [[nodiscard]] bool alone() const override { return true; }

    result<json::object> run(const json::object& arguments, const admin::running& context) override {
      return owner_.on_request(arguments, context);
    }

   private:
    backup_upload_service& owner_;
  };

  [[nodiscard]] bool is_enabled() const { return !settings_.url.empty(); }

  [[nodiscard]] continuous_status continuous_state() const {
    return continuous_ ? continuous_->status(clock_.now()) : continuous_status{};
  }

  result<json::object> on_request(const json::object& arguments, const admin::running& context) {
    BV_ASSIGN(auto request, parse_upload_request(arguments, settings_));
    BV_TRY(check_apart(request.place, environment_.data_dir));
    const bool is_own = request.place == settings_.url;
    std::error_code ignored;  // the first access reports it
    if (!is_own) std::filesystem::create_directories(request.place.folder, ignored);
    if (request.is_incremental) {
      auto summary = append_on_request(request, context);
      if (summary || summary.error().code != "backup_chain_ended") return summary;
    }
    const std::unique_lock only_upload(upload_mutex_, std::try_to_lock);
    if (!only_upload)
      return failure(error_kind::conflict, "already_running", "a scheduled backup is in progress", "upload-backup");
    if (is_own) return back_up(std::move(request.arguments), context, trigger::request);
    BV_ASSIGN(auto backups, open_archive(environment_.config, request.place));
    BV_ASSIGN(auto made, stage_and_upload(backups, request.place, std::move(request.arguments), context, {}));
    environment_.log_source().record_backup(made.stored.time);
    return std::move(made.summary);
  }

  result<json::object> append_on_request(const upload_request& request, const admin::running& context) {
    BV_ASSIGN(auto backups, open_archive(environment_.config, request.place, {context.stop}));
    const auto task = upload_task(request.arguments, settings_, context);
    const bool is_own = request.place == settings_.url;
    BV_ASSIGN(const auto added, is_own ? continuous_->append(backups, task, clock_.now())
                                       : chain_writer(environment_.log_source()).append(backups, task));
    environment_.log_source().record_backup(added.head.until);
    return summary_of(added, request.place, environment_.version);
  }

  void archive_log(const std::stop_token& stop) {
    const auto task = upload_task({}, settings_, {stop, {}});
    // The next interval repeats a failed append, and a failure shows sooner without the retries.
    const archive_options options{.stop = stop, .waits_for_outages = false};
    auto backups = open_archive(environment_.config, settings_.url, options);  // equip() has checked it
    while (backups && !stop.stop_requested()) {
      if (continuous_->poll(is_uploader(), clock_.now()))
        static_cast<void>(continuous_->append(*backups, task, clock_.now()));
      wait_unless_stopped(std::min(settings_.interval / 2, backup_poll_interval), stop);
    }
  }

  [[nodiscard]] bool is_uploader() const {
    if (environment_.is_passive) return false;
    if (!cluster_) return true;
    const auto status = cluster_();
    return !status.members || (!status.shards.empty() && status.shards.front().serving);
  }

  [[nodiscard]] backup_schedule current_schedule() const {
    const std::lock_guard lock(state_mutex_);
    return schedule_;
  }

  void run(const std::stop_token& stop) {
    std::condition_variable_any stopped;
    auto polled_at = created_at_;
    while (!stop.stop_requested()) {
      if (const auto now = clock_.now(); std::exchange(polled_at, now) > now + std::chrono::minutes{1}) {
        const std::lock_guard lock(state_mutex_);  // the clock was corrected, so the planned times are too late
        schedule_ = backup_schedule(backup_rule_of(settings_), now);
      }
      const auto schedule = current_schedule();
      const bool is_due = schedule.is_due(clock_.now(), continuous_state().needs_base) && is_uploader() &&
                          environment_.ready().has_value();
      if (is_due)
        back_up_if_still_due(stop);
      else if (schedule.needs_check(clock_.now()))
        check_bucket(stop);
      if (!current_schedule().is_failing()) check_history(stop);
      std::unique_lock lock(state_mutex_);
      stopped.wait_for(lock, stop, backup_poll_interval, [] { return false; });
    }
  }

  [[nodiscard]] retention_policy own_policy(const std::string& finished_chain = {}) const {
    const auto source = environment_.log_source();
    return {settings_.keep, settings_.keep_days, log_->epoch(), finished_chain, source.log_id, source.has_region};
  }

  /// A backup of an earlier epoch does not count: it can have events that a restore or a promotion has removed. One of
  /// another log counts only if this node may have lost that log: a backup of the empty one must not hide it at once.
  result<std::optional<stored_backup>> newest_since_restore(archive& backups) const {
    return backups.newest(clock_.now(), log_->epoch(), [this, policy = own_policy()](const stored_backup& backup) {
      return is_of_another_log(backup, policy) && !(lost_history_.is_found() && backup.time < created_at_);
    });
  }

  void check_bucket(const std::stop_token& stop) {
    auto backups = open_archive(environment_.config, settings_.url, {.stop = stop, .waits_for_outages = false});
    const auto newest = backups.and_then([this](archive& opened) { return newest_since_restore(opened); });
    if (stop.stop_requested()) return;
    if (!newest) log_failure("cannot check the backups in the bucket", newest.error());
    if (newest && *newest && (*newest)->problem) log_failure("the newest backup is unavailable", *(*newest)->problem);
    if (newest && *newest) continuous_->on_newest_base((*newest)->name);
    const std::lock_guard lock(state_mutex_);
    if (newest)
      schedule_.on_newest(*newest, clock_.now());
    else
      schedule_.on_check_failed(clock_.now());
  }

  void check_history(const std::stop_token& stop) {
    if (!lost_history_.poll(is_uploader(), clock_.now(), environment_.ready)) return;
    auto backups = open_archive(environment_.config, settings_.url, {.stop = stop, .waits_for_outages = false});
    if (!backups) return;  // equip() has checked it
    if (const auto found = lost_history_.check(*backups, to_url(settings_.url), environment_.log_source(), stop))
      log_failure("this node may have lost its data", *found);
  }

  void back_up_if_still_due(const std::stop_token& stop) {
    const std::unique_lock only_upload(upload_mutex_, std::try_to_lock);
    if (!only_upload) return;
    if (!current_schedule().is_failing()) check_history(stop);
    check_bucket(stop);  // the previous uploader may have made this backup
    const bool is_needed = continuous_state().needs_base;
    if (stop.stop_requested() || !current_schedule().is_due(clock_.now(), is_needed)) return;
    static_cast<void>(
        back_up({}, {stop, [](const json::object&) {}}, is_needed ? trigger::chain_ended : trigger::schedule));
  }

  /// A failed check is no reason to discard a finished upload.
  result<void> check_still_needed(archive& backups, timestamp started_at) const {
    const auto newest = newest_since_restore(backups).value_or(std::nullopt);
    if (!newest || !current_schedule().is_covered_by(*newest, started_at)) return {};
    return failure(error_kind::conflict, "cancelled", "another node has made this backup", newest->name);
  }

  /// Makes a backup, uploads it, applies retention and records the outcome. The caller holds `upload_mutex_`.
  result<json::object> back_up(json::object arguments, const admin::running& context, trigger cause) {
    json::object last_step{{"doing", "upload"}, {"done_bytes", 0}, {"total_bytes", 0}};
    const admin::running observed{context.stop, [&](const json::object& step) { context.progress(last_step = step); }};
    const auto report_retry = [&](const error& reason, duration delay) {
      log_failure("retrying a request to the backup storage", reason);
      auto step = last_step;
      step["notice"] = retry_text(reason, delay);
      context.progress(step);
    };
    BV_ASSIGN(auto backups, open_archive(environment_.config, settings_.url, {context.stop, report_retry}));
    set_running(true);
    const auto started_at = clock_.now();
    const auto before_manifest = [&] {
      return cause == trigger::schedule ? check_still_needed(backups, started_at) : result<void>();
    };
    auto summary = stage_and_upload(backups, settings_.url, std::move(arguments), observed, before_manifest)
                       .map([this](uploaded_backup made) {
                         const std::lock_guard lock(state_mutex_);
                         schedule_.on_newest(made.stored, clock_.now());
                         completed_count_ += 1;
                         return std::move(made.summary);
                       });
    if (summary) {
      // First, so that the new chain has everything that the previous one has.
      const auto finished_chain =
          settings_.continuous
              ? continuous_->switch_to_new_base(backups, upload_task({}, settings_, observed), clock_.now())
              : "";
      if (const auto pruned = apply_retention(backups, finished_chain); !pruned && !context.stop.stop_requested()) {
        record_failure("cannot delete old backups", pruned.error(), clock_.now());
        (*summary)["retention_error"] = describe(pruned.error());
      }
    } else if (context.stop.stop_requested() || summary.error().code == "cancelled") {
      environment_.log("the backup was cancelled", {{"reason", describe(summary.error())}});
    } else if (summary.error().code != "bad_arguments") {
      record_failure("the backup failed", summary.error(), started_at);
      const std::lock_guard lock(state_mutex_);
      failed_count_ += 1;
    }
    set_running(false);
    return summary;
  }

  struct uploaded_backup {
    stored_backup stored;
    json::object summary;
  };

  result<uploaded_backup> stage_and_upload(archive& backups, const location& place, json::object arguments,
                                           const admin::running& context,
                                           const std::function<result<void>()>& before_manifest) {
    const auto name = backup_name(clock_.now(), edge::random_hex(backup_suffix_size_bytes));
    arguments["to"] = staging_folder_;
    if (settings_.rate_mb > 0) arguments.emplace("rate_mb", settings_.rate_mb);
    remove_staging_folder();
    const auto task = upload_task(arguments, settings_, context);
    BV_ASSIGN(auto summary, stage_backup(backups, name, environment_.staging_backup, arguments, context, task));
    auto uploaded = backups.upload(staging_folder_, name, task, before_manifest);
    remove_staging_folder();
    if (!uploaded) return failure(uploaded.error());
    const auto url = to_url(place) + "/" + name;
    environment_.log("uploaded a backup", {{"url", url}, {"size_bytes", std::to_string(uploaded->size_bytes)}});
    summary["folder"] = url;
    summary["incremental"] = false;
    summary["written_bytes"] = uploaded->size_bytes;
    return uploaded_backup{*std::move(uploaded), std::move(summary)};
  }

  result<void> apply_retention(archive& backups, const std::string& finished_chain) const {
    if (environment_.warnings && std::ranges::count(environment_.warnings(), "clock_skewed") > 0) return {};
    return backups.prune(own_policy(finished_chain), clock_.now(), logging_prune_listener(environment_));
  }

  void log_failure(std::string_view message, const error& reason) const {
    environment_.warn(message, {{"code", reason.code}, {"reason", describe(reason)}});
  }

  void record_failure(std::string_view message, const error& reason, timestamp started_at) {
    log_failure(message, reason);
    const std::lock_guard lock(state_mutex_);
    schedule_.on_attempt_failed(started_at, clock_.now());
  }

  void set_running(bool is_running) {
    const std::lock_guard lock(state_mutex_);
    is_running_ = is_running;
  }

  /// Its hard links keep deleted files of the log on the disk. If it stays, the next backup fails and names it.
  void remove_staging_folder() const {
    std::error_code ignored;
    std::filesystem::remove_all(staging_folder_, ignored);
  }

  const edge::environment environment_;
  const settings& settings_;
  const std::string staging_folder_;
  const runtime::system_clock clock_{};
  const timestamp created_at_ = clock_.now();
  std::function<runtime::cluster_status()> cluster_;
  const runtime::event_log* log_ = nullptr;
  std::optional<continuous_backup> continuous_;  ///< set by equip()
  lost_history_watch lost_history_;
  bool needs_final_cut_ = false;
  std::mutex upload_mutex_;
  mutable std::mutex state_mutex_;  ///< for the members below; never held during I/O
  backup_schedule schedule_;
  bool is_running_ = false;
  double completed_count_ = 0, failed_count_ = 0;
  std::jthread thread_, segment_thread_;
};

}  // namespace

edge::protocol protocol() {
  return {.name = "backup",
          .settings = table(),
          .make = [](const edge::environment& environment) -> std::unique_ptr<edge::service> {
            if (!environment.staging_backup || environment.data_dir.empty()) return nullptr;
            return std::make_unique<backup_upload_service>(environment);
          }};
}

}  // namespace bv::s3
