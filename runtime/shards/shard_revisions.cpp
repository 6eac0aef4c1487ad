// Recomputes timers after the rules of a type have changed. The leader sweeps over the entities of that type, loads a
// few at a time and writes their timers to the log, while it serves requests.
//
//   start → revisions differ → scan a page of keys → load → register the timer → … → revisions complete
//
// The revisions are saved as incomplete before the first record under the new rules. So an interrupted sweep is
// repeated by the next leader, whichever revision that one runs. Snapshots need no sweep: each carries its revision.
#include <algorithm>
#include <utility>

#include "runtime/entities/deletion.hpp"
#include "runtime/shards/shard.hpp"

namespace bv::runtime {
namespace {

constexpr std::size_t sweep_page_size = 256;
/// Requests wait behind these loads for the disk.
constexpr std::size_t sweep_loads_max = 8;
/// If more entities than this fail to load, the whole sweep is repeated.
constexpr std::size_t sweep_failures_max = 1024;

/// Sorts after every key with the tenant and type of `key`, and before all later keys: '0' follows '/'.
std::string end_of_type(const entity_key& key) {
  return std::string(key.tenant()) + '/' + std::string(key.type()) + '0';
}

}  // namespace

struct shard::timer_sweep {
  storage::log_index began_after;  ///< later records were written under the running rules
  std::string scanned_through;
  bool scanned_all = false;
  std::deque<entity_key> queued, failed;
  bool repeat_scan = false;
  std::size_t loading = 0;
  std::uint64_t refreshed = 0;
  duration retry_pause{};
};

void shard::check_revisions() {
  rule_revisions::by_type running;
  for (const auto& [name, type] : around_.types) running.emplace(name, stored_revision(*type));
  revisions_entity_ = {};
  revisions_entity_.key = rule_revisions::key();
  revisions_entity_.last = revisions_.load(around_.store, id_, running);
  if (revisions_.outdated().empty()) return;
  sweep_ = std::make_shared<timer_sweep>();
  sweep_->began_after = pipeline_.committed_index();
  continue_sweep(sweep_);
}

void shard::save_revisions() {
  const auto list = revisions_.save();
  auto marker = bare_record(revisions_entity_);
  marker.reply = list;
  pipeline_.add(revisions_entity_, marker, {});
}

void shard::continue_sweep(const std::shared_ptr<timer_sweep>& sweep) {
  if (sweep != sweep_ || !serving()) return;
  while (!sweep->queued.empty() && sweep->loading < sweep_loads_max) {
    const auto key = std::move(sweep->queued.front());
    sweep->queued.pop_front();
    sweep_entity(sweep, key);
  }
  if (sweep->loading > 0) return;
  if (!sweep->scanned_all) return scan_for_sweep(sweep);
  if (!sweep->repeat_scan && sweep->failed.empty()) return finish_sweep();

  sweep->queued = std::exchange(sweep->failed, {});
  if (std::exchange(sweep->repeat_scan, false)) {
    sweep->queued.clear();
    sweep->scanned_through.clear();
    sweep->scanned_all = false;
  }
  sweep->retry_pause = wake_schedule::next_backoff(sweep->retry_pause);
  around_.host.post_after(sweep->retry_pause, [this, sweep] { continue_sweep(sweep); });
}

void shard::scan_for_sweep(const std::shared_ptr<timer_sweep>& sweep) {
  const auto on_page = [this, sweep](const result<std::vector<entity_key>>& page) {
    --scans_;
    sweep->scanned_all = !page || page->size() < sweep_page_size;
    if (page) {
      for (const auto& key : *page) {
        const bool outdated = revisions_.outdated().contains(key.type());
        if (outdated) sweep->queued.push_back(key);
        sweep->scanned_through = outdated ? key.text() : end_of_type(key);
      }
    } else {
      sweep->repeat_scan = true;
      note_failure({}, "listing entities to recompute their timers", page.error());
    }
    continue_sweep(sweep);
    stop_if_idle();
  };
  ++scans_;
  around_.host.in_background(
      [on_page, &store = around_.store, &host = around_.host, id = id_, after = sweep->scanned_through] {
        host.post([on_page, page = store.derived->scan(id, after, sweep_page_size)] { on_page(page); });
      });
}

void shard::sweep_entity(const std::shared_ptr<timer_sweep>& sweep, const entity_key& key) {
  ++sweep->loading;
  const bool in_use = live_.find(key) || recovering_.contains(key);
  with_entity(key, [this, sweep, key, in_use](const result<entity*>& loaded) {
    if (loaded && serving()) {
      if ((*loaded)->last <= sweep->began_after) refresh_timer(**loaded);
      if (!in_use) live_.expire(**loaded);
      ++sweep->refreshed;
    } else if (sweep->failed.size() < sweep_failures_max) {
      sweep->failed.push_back(key);
    } else {
      sweep->repeat_scan = true;
    }
    around_.host.post([this, sweep] {
      --sweep->loading;
      continue_sweep(sweep);
    });
  });
}

void shard::refresh_timer(entity& who) {
  const auto wake = wake_to_register(who, around_.time.now());
  // A registration that is too early or needless corrects itself. But that correction is not in the log, so in a
  // cluster another node may hold a later time than this one.
  if (wake == timestamp{} || (wake == who.wake_registered && around_.log.alone())) return;
  if (revisions_.unsaved()) save_revisions();
  auto correction = bare_record(who);
  correction.wake_after = who.wake_registered = wake;
  pipeline_.add(who, correction, {});
  seal_when_idle();
}

void shard::finish_sweep() {
  const auto refreshed = std::exchange(sweep_, nullptr)->refreshed;
  std::string types;
  for (const auto& type : revisions_.outdated()) types.append(types.empty() ? "" : ", ").append(type);
  revisions_.complete();
  if (refreshed == 0) return;  // saved with the next record, so that an empty log stays empty
  save_revisions();
  seal_when_idle();
  around_.notes({note_level::info, "shard " + std::to_string(id_.value) + " recomputed " + std::to_string(refreshed) +
                                       " entities because the rules changed: " + types});
}

}  // namespace bv::runtime
