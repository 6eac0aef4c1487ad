#include "sim/region/primary_copy.hpp"

#include <utility>

#include "base/assert.hpp"
#include "sim/region/region_pair.hpp"

namespace bv::sim {

struct primary_copy::process {
  explicit process(std::uint64_t seed) : turns(seed, false) {}

  actor_turns turns;
  storage::store store;
  std::unique_ptr<sim_links> links;
  std::unique_ptr<runtime::region::site> site;
  std::unique_ptr<runtime::node> node;
};

primary_copy::primary_copy(runtime::region::site_options options, region_pair& regions, const std::string& folder)
    : options_(std::move(options)),
      regions_(regions),
      time_(regions.around().in.time()),
      seed_(runtime::derive_seed(regions.around().what.seed, options_.address)),
      clock_(time_),
      disk_(
          time_,
          {.tier = regions.around().what.where.tier,
           .shards = options_.shards,
           .write_time = regions.around().what.journal_write,
           .seed = seed_,
           .folder = folder},
          [](storage::shard_id, storage::log_index, bytes_view) {}, [](std::uint64_t) {}),
      // A primary never opens the local store.
      folder_(disk_, disk_, [](const runtime::durable_cell*) { return result<void>(); }) {}

primary_copy::~primary_copy() {
  if (process_) crash();
}

result<void> primary_copy::start(const runtime::region::stored& state, duration lasts) {
  BV_ASSERT(!process_ && state.role == runtime::region::role::primary, "only a primary is copied, and only once");
  const auto& what = regions_.around().what;
  const auto ignore = [](const runtime::note&) {};
  runtime::node_options hosting{
      .shards = options_.shards, .seed = seed_, .bounds = what.bounds, .notes = ignore, .settings = what.settings};
  for (const auto& hosted : what.hosted ? *what.hosted : std::vector<domain>()) {
    hosting.aggregates.insert(hosting.aggregates.end(), hosted.aggregates.begin(), hosted.aggregates.end());
    for (const auto& view : hosted.views) hosting.projections.push_back(view.rules);
  }
  auto starting = std::make_unique<process>(seed_);
  BV_ASSIGN(starting->store, disk_.open());
  starting->links =
      std::make_unique<sim_links>(options_.address, 1, time_, regions_.around().in.net(), regions_.board());
  starting->site = std::make_unique<runtime::region::site>(
      options_, runtime::region::prepared_site{.role = state.role, .stored = state},
      runtime::region::site_host{.system = starting->turns.system(),
                                 .time = clock_,
                                 .folder = folder_,
                                 .store = starting->store,
                                 .links = *starting->links,
                                 .notes = ignore,
                                 .restart = [this](const std::string&) { ends_at_ = time_.now(); }});
  BV_TRY(starting->site->configure(hosting));
  starting->node =
      std::make_unique<runtime::node>(starting->turns.system(), starting->store, clock_, std::move(hosting));
  starting->site->attach(*starting->node);
  process_ = std::move(starting);
  started_at_ = time_.now();
  ends_at_ = started_at_ + lasts;
  BV_TRY(process_->site->start([](const result<void>&) {}));
  run_turns();
  return {};
}

/// The world gives turns only to its own nodes.
void primary_copy::run_turns() {
  constexpr duration interval = std::chrono::milliseconds{2};
  if (time_.now() >= ends_at_) return crash();
  const probe_scope muted(nullptr);
  process_->turns.pass_to(time_.now() - started_at_);
  while (process_->turns.run_one()) {
  }
  time_.after(interval, [this] { run_turns(); });
}

void primary_copy::crash() {
  const probe_scope muted(nullptr);
  disk_.crash(unsynced::lost);
  int ended = 0;
  process_->site->abandon([&ended] { ++ended; });
  process_->node->abandon([&ended] { ++ended; });
  while (process_->turns.run_one()) {
  }
  BV_ASSERT(ended == 2, "an actor outlives the copy of a node");
  process_.reset();
  disk_.settle_after_crash();
}

}  // namespace bv::sim
