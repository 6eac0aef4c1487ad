#include "runtime/read_models/projection_runner.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "runtime/entities/remote_type.hpp"
#include "runtime/log/gathering.hpp"
#include "runtime/mail_back.hpp"
#include "runtime/read_models/drop_read_model.hpp"
#include "runtime/read_models/pending_events.hpp"
#include "runtime/shard_of.hpp"
#include "runtime/user_code.hpp"
#include "storage/journal.hpp"

namespace bv::runtime {
namespace {

constexpr const char* tagged_mark = " tagged";

}  // namespace

void flush_projections(const std::vector<caf::actor>& runners, std::function<void(result<void>)> done) {
  if (runners.empty()) return done({});
  const auto all = std::make_shared<gathering>(runners.size(), std::move(done));
  for (const auto& runner : runners)
    caf::anon_send(runner, flush_projection{[all](result<void> outcome) { all->done(std::move(outcome)); }});
}

projection_runner::projection_runner(caf::actor_config& config, std::shared_ptr<const projection> rules,
                                     std::shared_ptr<served_projection> served, environment around)
    : background_actor(config),
      rules_(std::move(rules)),
      bounds_(around.bounds),
      tables_(around.tables),
      log_(around.log),
      stamps_(around.stamps),
      close_(std::move(around.close)),
      resumptions_(log_, rules_->name()),
      served_(std::move(served)),
      notes_(around.notes),
      flight_(around.flight),
      pending_(rules_->applies_pending() ? around.pending : nullptr),
      shards_(*rules_, log_, around.calls, around.members) {}

caf::behavior projection_runner::make_behavior() {
  served_->connect([this, weak = address()](const auto& done) {
    if (const auto self = caf::actor_cast<caf::actor>(weak))
      caf::anon_send(self, run_action{[this, done] { add_query(done); }});
  });
  if (auto opened = open_tables(); !opened) fail(opened.error());
  auto wanted = rules_->interests();
  // A stopped read model waits for an operator's request.
  if (!wanted.empty()) wanted.push_back({std::string(resumptions::key(rules_->name()).type())});
  auto ignores = shards_.ignored_shards();
  if (ignores)
    ignores = [unread = ignores, kept = shard_of(resumptions::key(rules_->name()), log_.shard_count())](auto shard) {
      return shard != kept && unread(shard);
    };
  waker_.emplace(
      log_, caf::actor_cast<caf::actor>(this), wanted, bounds_.projection_rest, [this] { step(); },
      served_->positions(), std::move(ignores));
  shards_.start(served_, waker_->callback());
  if (pending_) pending_->follow(waker_->callback());
  return {
      [](const run_action& mail) { mail.action(); },
      [this](rebuild_projection) {
        if (auto begun = rebuild(); !begun) return fail(begun.error());
        step();
      },
      [this](tell_when_level& mail) {
        waiting_.push_back(
            {ends_of(log_), pending_ ? pending_->end() : storage::event_offset{}, std::move(mail.level)});
        step();
        if (!failed_.empty()) tell_level();
      },
      [this](flush_projection& mail) { mail.done(flush()); },
      [this](forget_runs& mail) { mail.done(forget(mail.runs)); },
  };
}

void projection_runner::on_exit() {
  waker_.reset();
  closing_.reset();
  served_->connect(nullptr);
  for (const auto& query : std::exchange(queries_, {}))
    query.done(failure(error_kind::unavailable, "stopping", "the node is stopping"));
  // `kill` stands for a crash. After that, or after a failed write, the next start applies the events again.
  if (fail_state().compare(caf::make_error(caf::exit_reason::kill)) != 0) report_flush(flush());
  // The flush timer keeps this object alive, and the tables would keep the store open.
  serving_.reset();
  building_.reset();
  shards_.stop();
  catalogue_.reset();
  served_.reset();
}

result<void> projection_runner::flush() {
  if (serving_) BV_TRY(serving_->flush());
  return building_ ? building_->flush() : result<void>();
}

result<bool> projection_runner::forget(std::span<const expired_run> runs) {
  bool changed = false;
  for (auto* const track : {serving_.get(), building_.get()}) {
    if (!track) continue;
    BV_ASSIGN(const bool had_rows, track->forget(runs));
    changed = changed || had_rows;
  }
  BV_TRY(flush());
  return changed;
}

/// A full disk must not stop the read model: its rows stay in the buffer, and the write is tried again.
void projection_runner::flush_later(duration delay) {
  const bool needed = (serving_ && serving_->has_unwritten_rows()) || (building_ && building_->has_unwritten_rows());
  if (!needed || std::exchange(flush_scheduled_, true)) return;
  caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), delay, run_action{[this] {
                           flush_scheduled_ = false;
                           report_flush(flush());
                           flush_later(after_stumbling);
                         }});
}

void projection_runner::report_flush(const result<void>& flushed) {
  const bool failed_before = std::exchange(flush_failed_, !flushed);
  if (flushed || failed_before) return;
  notes_({note_level::warning,
          "the read model " + rules_->name() + " has not written its rows yet: " + describe(flushed.error())});
}

std::string projection_runner::table_name(std::uint64_t generation) const {
  return rules_->name() + "." + std::to_string(generation);
}

result<std::unique_ptr<projection_track>> projection_runner::open_track(std::uint64_t generation, bool is_tagged) {
  return projection_track::open(
      tables_, table_name(generation),
      {*rules_, log_, stamps_.clock(), bounds_.projection_unwritten_rows_max,
       std::bind_front(&projection_runner::apply, this), std::bind_front(&projection_runner::skips, this),
       mail_back(*this, [this] { step(); }),
       is_tagged ? std::optional(shards_.layout().value_or(per_shard_rows{})) : std::nullopt, !shards_.is_partial()});
}

result<void> projection_runner::apply(const logged_event& event, projection_rows& rows) const {
  const auto name = [&] {
    return "read model " + rules_->name() + " at event " + std::to_string(event.version) + " of " + event.entity.text();
  };
  return run_user_code(name, [&] { return rules_->apply(event, rows); });
}

bool projection_runner::skips(const logged_event& event) {
  const event_position position{event.shard, event.offset};
  if (!resumptions_.skips(position)) {
    const auto read = resumptions_.read();
    awaits_resumptions_ = !read && is_pending(read.error());
    if (!resumptions_.skips(position)) return false;
  }
  notes_({note_level::warning, "the read model " + rules_->name() + " skips the event at " + to_text(position) +
                                   ", as an operator requested"});
  return true;
}

/// Whether an operator has asked to try again since the read model stopped.
bool projection_runner::resumed() {
  if (!resumptions_.read().value_or(false)) return false;
  failed_.clear();
  stopped_at_.reset();
  return true;
}

result<void> projection_runner::open_tables() {
  BV_ASSIGN(catalogue_, tables_.open("projections"));
  BV_ASSIGN(const auto row, catalogue_->get(rules_->name()));
  if (row) {
    unsigned long long generation = 0;
    unsigned revision = 0;
    if (std::sscanf(row->c_str(), "%llu %u", &generation, &revision) != 2)
      return failure(error_kind::internal, "catalogue_corrupt", "the table of projections can't be read",
                     rules_->name());
    generation_ = generation;
    served_revision_ = revision;
    is_served_tagged_ = row->ends_with(tagged_mark);
  } else {
    served_revision_ = rules_->revision();
    is_served_tagged_ = needs_tags();
    BV_TRY(save_catalogue());
  }
  // A rebuild that a restart cut short begins anew: its table was never served.
  BV_ASSIGN(const auto names, tables_.names());
  for (const auto& name : names)
    if (name.starts_with(rules_->name() + ".") && name != table_name(generation_)) BV_TRY(tables_.drop(name));
  BV_ASSIGN(serving_, open_track(generation_, is_served_tagged_));
  misorder_expected_ = serving_->misordered();
  shards_.serve(*served_, serving_->table(), serving_->shards());
  if (is_outdated()) BV_TRY(rebuild());
  publish();
  return {};
}

result<void> drop_read_model(storage::table_store& tables, const std::string& name) {
  BV_ASSIGN(const auto all, tables.names());
  for (const auto& table : all)
    if (table.starts_with(name + ".")) BV_TRY(tables.drop(table));
  BV_ASSIGN(const auto catalogue, tables.open("projections"));
  return catalogue->write({{name, std::nullopt}});
}

result<void> projection_runner::save_catalogue() {
  std::vector<storage::table_write> changes;
  changes.push_back({rules_->name(), std::to_string(generation_) + " " + std::to_string(served_revision_) +
                                         (is_served_tagged_ ? tagged_mark : "")});
  return catalogue_->write(changes);
}

result<void> projection_runner::rebuild() {
  if (building_) return {};
  failed_.clear();
  stopped_at_.reset();
  notes_({note_level::info, "the read model " + rules_->name() + " is being rebuilt from the first event"});
  BV_ASSIGN(building_, open_track(generation_ + 1, needs_tags()));
  build_target_ = ends_of(log_);
  return {};
}

result<void> projection_runner::switch_over() {
  BV_TRY(building_->flush());  // the catalogue must not name a table that lacks rows of the one it replaces
  const auto old = std::exchange(serving_, std::move(building_));
  const bool has_shrunk = serving_->shards() != nullptr && !is_served_tagged_ && shards_.is_partial();
  is_served_tagged_ = serving_->shards() != nullptr;
  if (pending_) waker_->again();  // the new table lacks the pending events
  ++generation_;
  served_revision_ = rules_->revision();
  BV_TRY(save_catalogue());
  publish_positions();  // they may be behind those of the old table
  shards_.serve(*served_, serving_->table(), serving_->shards());
  notes_({note_level::info, "the read model " + rules_->name() + " has been rebuilt and is serving queries"});
  BV_TRY(tables_.drop(old->table_name()));
  if (has_shrunk) static_cast<void>(old->reclaim_space());  // otherwise a later compaction frees it
  return {};
}

/// The log of a node of a cluster is repaired, and a remote handler returns, so these are tried again.
void projection_runner::stumble(const error& why) {
  if (!storage::is_corruption(why) && !is_of_handler(why)) return fail(why);
  const auto* const problem = is_of_handler(why) ? " is waiting for its handler" : " cannot read the log";
  if (stumbled_ != describe(why))
    notes_({note_level::error, "the read model " + rules_->name() + problem + " and will retry: " + describe(why)});
  stumbled_ = describe(why);
  publish();
  release_queries();
  if (std::exchange(retries_, true)) return;
  caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), after_stumbling, run_action{[this] {
                           retries_ = false;
                           step();
                         }});
}

result<projection_track::outcome> projection_runner::advance() {
  if (!serving_) BV_TRY(open_tables());
  const auto closed = stamps_.closed();
  misorder_expected_ = misorder_expected_ || closed == end_of_time;
  projection_track::outcome served;
  if (!is_outdated()) {
    BV_ASSIGN(served, serving_->advance(closed, bounds_.log_page_size_bytes_max));
    if (pending_ && serving_->apply_pending(*pending_)) served.more = true;
  }
  if (serving_->misordered() && closed != end_of_time && !building_) {
    notes_({misorder_expected_ ? note_level::info : note_level::error,
            "the read model " + rules_->name() + misordered_note});
    BV_TRY(rebuild());
  }
  if (closed == end_of_time && (serving_->misordered() || building_)) wake_when_causal();
  if (!is_served_tagged_ && needs_tags()) BV_TRY(rebuild());
  if (!building_) return served;
  BV_ASSIGN(auto built, building_->advance(closed, bounds_.log_page_size_bytes_max));
  const bool is_filled = !building_->shards() || !building_->shards()->any(table_shards::state::filling);
  if (!built.more && !built.failed && is_filled && building_->has_reached(build_target_)) {
    BV_TRY(switch_over());
    built.more = !is_served_tagged_ && needs_tags();
  }
  built.more = built.more || served.more;
  built.pending = built.pending || served.pending;
  built.waits_for = std::max(built.waits_for, served.waits_for);
  return built;
}

void projection_runner::step() {
  if (!failed_.empty() && !resumed()) return;
  if (retries_ && rules_->is_remote()) return;
  const auto began = flight_.now();
  const auto advanced = advance();
  flush_later(bounds_.projection_write_delay);
  if (!advanced) return stumble(advanced.error());
  if (advanced->failed) {
    if (std::exchange(awaits_resumptions_, false)) return publish();  // the response wakes this actor
    stopped_at_ = advanced->failed->first;
    return fail(advanced->failed->second);
  }
  flight_.note(flight_kind::read_model, began, flight_.now(), [&] { return flight_subject{{}, rules_->name()}; });
  if (!advanced->pending) stumbled_.clear();
  publish();
  tell_level();
  if (advanced->waits_for) wait_until_closed(*advanced->waits_for);
  if (!advanced->more) return;
  give_way();
  waker_->again();
}

void projection_runner::wait_until_closed(timestamp time) {
  const bool urgent = !waiting_.empty() || !queries_.empty();
  closing_ = stamps_.when_closed(time, urgent ? mail_back(*this, [this] { step(); }) : waker_->callback());
  close_(time, urgent);
}

void projection_runner::fail(const error& why) {
  failed_ = describe(why);
  auto message = "the read model " + rules_->name() + " has stopped";
  if (stopped_at_)
    message += " at event " + std::to_string(stopped_at_->version) + " of " + stopped_at_->entity + " (" +
               to_text(stopped_at_->position) + ")";
  notes_({.level = note_level::error,
          .message = message + ": " + failed_ + "; see `bv admin read-models`",
          .user_fault = stopped_at_.has_value()});
  publish();
  tell_level();
}

bool projection_runner::is_level(const log_cursor& target, storage::event_offset pending_target) const {
  const bool frozen = !failed_.empty() || is_outdated();
  return frozen || (serving_ && serving_->has_reached(target) && serving_->pending_applied() >= pending_target);
}

void projection_runner::tell_level() {
  for (; !waiting_.empty() && is_level(waiting_.front().target, waiting_.front().pending_target); waiting_.pop_front())
    waiting_.front().done();
  release_queries();
}

void projection_runner::add_query(const std::function<void(result<void>)>& done) {
  if (queries_.size() >= queries_max)
    return done(failure(error{error_kind::overloaded,
                              "overloaded",
                              "too many queries are waiting for the read model " + rules_->name(),
                              {},
                              100}));
  queries_.push_back({ends_of(log_), clock().now() + query_wait_max, done});
  step();
  release_queries();
}

void projection_runner::release_queries() {
  for (; !queries_.empty(); queries_.pop_front()) {
    const auto& query = queries_.front();
    if (is_level(query.target)) {
      query.done({});
      continue;
    }
    if (stumbled_.empty() && clock().now() < query.until) break;
    query.done(failure(error{error_kind::unavailable,
                             "read_models_behind",
                             "the read model " + rules_->name() +
                                 (rules_->is_remote() ? " is waiting for its handler" : " is behind") +
                                 "; retry, or use consistency=stale for the rows that it has",
                             {},
                             passing_retry_after_ms}));
  }
  if (queries_.empty() || std::exchange(checks_queries_, true)) return;
  caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), between_query_checks, run_action{[this] {
                           checks_queries_ = false;
                           release_queries();
                         }});
}

bool projection_runner::needs_tags() const {
  return shards_.layout() && (shards_.layout()->is_checked || is_served_tagged_ || shards_.is_partial());
}

bool projection_runner::is_outdated() const {
  return served_revision_ != rules_->revision() || (is_served_tagged_ && !shards_.layout());
}

void projection_runner::publish_positions() {
  shards_.publish(*served_, serving_->cursors(), serving_->shards(), !building_);
}

void projection_runner::publish() {
  if (serving_ && shards_.has_changed(serving_->shards()))
    shards_.serve(*served_, serving_->table(), serving_->shards());
  if (serving_) publish_positions();
  served_->publish({.rebuilding = building_ != nullptr,
                    .rebuilt = building_ ? building_->through() : 0,
                    .failed = failed_.empty() ? stumbled_ : failed_,
                    .stopped_at = stopped_at_,
                    .order = rules_->order(),
                    .follows_log = serving_ && pending_ == nullptr,
                    .per_shard = shards_.layout().has_value()});
}

}  // namespace bv::runtime
