// What a node reads of a shard that it does not hold must equal what a holder reads from its own disk.
#include <algorithm>
#include <functional>
#include <tuple>

#include "sim/observe/breach.hpp"
#include "sim/run/runner.hpp"

namespace bv::sim {
namespace {

using event_list = std::vector<runtime::logged_event>;

constexpr std::size_t audit_page_bytes = 20'000, histories_per_shard = 3, history_events_max = 1'000;

auto fields_of(const runtime::logged_event& event) {
  return std::tie(event.shard, event.offset, event.entity, event.version, event.ordinal, event.payload, event.at,
                  event.principal, event.trace, event.correlation, event.stamp, event.epoch);
}

bool are_same(const result<event_list>& remote, const result<event_list>& local) {
  if (!remote || !local) return !remote && !local && remote.error().code == local.error().code;
  return std::ranges::equal(*remote, *local, {}, fields_of, fields_of);
}

/// Reads the events up to `end`. A call that fails with `log_pending` can be repeated, and continues.
std::function<result<event_list>()> page_reader(runtime::event_log& log, storage::shard_id shard,
                                                storage::event_offset end,
                                                std::vector<runtime::event_interest> wanted) {
  return [&log, shard, end, wanted = std::move(wanted), at = storage::event_offset{},
          events = event_list()]() mutable -> result<event_list> {
    while (at < end) {
      BV_ASSIGN(auto page, log.read_kept(shard, at, audit_page_bytes, wanted));
      for (auto& event : page.events)
        if (event.offset <= end) events.push_back(std::move(event));
      at = page.through;
    }
    return events;
  };
}

}  // namespace

void runner::audit_remote_reads() {
  // Replicas drop expired events at different times, and timers can add events during the audit.
  if (what_.ends != short_log{} || regions_ || restless_) return;
  const auto complete = [this](const std::function<result<event_list>()>& read) {
    auto events = read();
    for (const auto until = now() + undisturbed_max; !events && runtime::is_pending(events.error()) && now() < until;) {
      advance_to(now() + std::chrono::milliseconds{5});
      events = read();
    }
    return events;
  };
  for (storage::shard_id shard{0}; shard.value < what_.where.shards; ++shard.value) {
    sim_node *reader = nullptr, *holder = nullptr;
    for (const auto& node : world_.nodes())
      if (node->serving() && world_.belongs(*node)) (node->holds(shard) ? holder : reader) = node.get();
    if (reader == nullptr || holder == nullptr) continue;
    auto &remote = reader->actors().events(), &local = holder->actors().events();
    const auto report = [&](const std::string& what) {
      breached(breach::replicas_agree, reader->name() + " and " + holder->name() + " read different " + what);
    };
    const auto end = std::min(remote.end(shard), local.end(shard));
    const auto all = page_reader(local, shard, end, {})();
    if (!are_same(complete(page_reader(remote, shard, end, {})), all)) report("events");
    for (std::size_t i = 0; all && !all->empty() && i < histories_per_shard; ++i) {
      const auto& event = (*all)[i * all->size() / histories_per_shard];
      const std::vector<runtime::event_interest> kind{{std::string(event.entity.type()), {event.ordinal}}};
      if (!are_same(complete(page_reader(remote, shard, end, kind)), page_reader(local, shard, end, kind)()))
        report("events of one kind");
      const auto count = std::min<std::size_t>(event.version, history_events_max);
      if (!are_same(complete([&] { return remote.history(event.entity, 0, count); }),
                    local.history(event.entity, 0, count)))
        report("histories of " + event.entity.text());
    }
  }
}

}  // namespace bv::sim
