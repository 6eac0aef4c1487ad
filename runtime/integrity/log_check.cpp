#include "runtime/integrity/log_check.hpp"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "runtime/integrity/log_integrity.hpp"
#include "storage/backup/pace.hpp"
#include "storage/digest/same_batch.hpp"
#include "storage/log_rules.hpp"

namespace bv::runtime {
namespace {

class log_checker {
 public:
  log_checker(const checked_log& target, const log_check_options& options, storage::pace& pace)
      : target_(target), options_(options), pace_(pace) {}

  result<log_check_report> run(const std::set<std::uint16_t>& shards) && {
    for (const auto& peer : target_.peers) report_.peers.push_back(peer.name);
    for (const auto shard : shards) total_batches_ += target_.committed[shard].value;
    for (const auto number : shards) {
      const storage::shard_id shard{number};
      const auto checked = target_.holds(shard) ? check_shard(shard) : result<void>();
      if (!target_.holds(shard)) {  // it may have left during the check
        skip(shard);
        continue;
      }
      BV_TRY(checked);
      ++report_.shards;
    }
    return std::move(report_);
  }

 private:
  using kind = log_finding::kind;

  void skip(storage::shard_id shard) {
    std::erase_if(report_.findings,
                  [shard](const log_finding& one) { return one.shard == shard && one.what != kind::unreachable; });
    auto& skipped = report_.skipped.emplace_back(skipped_shard{shard, {}});
    for (const auto& peer : target_.peers)
      if (peer.holds(shard)) skipped.holders.push_back(peer.name);
  }

  result<void> check_shard(storage::shard_id shard) {
    BV_ASSIGN(const auto quarantined, read_quarantine(target_.log, shard));
    if (quarantined) add({kind::quarantined, target_.node, shard});
    const auto last = target_.committed[shard.value];
    auto peers = target_.peers;
    std::erase_if(peers, [shard](const checked_peer& peer) { return !peer.holds(shard); });
    if (last.value == 0 && !peers.empty()) add({kind::behind, target_.node, shard, last.next()});
    std::erase_if(peers, [this](const checked_peer& peer) { return unreachable_.contains(peer.name); });
    for (auto next = target_.log.bounds(shard).first; next <= last;) {
      auto page = target_.log.read(shard, next, storage::log_page_size_bytes);
      if (!page && !storage::is_corruption(page.error())) return failure(page.error());
      if (!page || page->empty()) {
        BV_ASSIGN(const auto survey, target_.log.survey(shard, next, storage::log_page_size_bytes));
        add({kind::damaged, target_.node, shard, survey.corrupt.empty() ? next : survey.corrupt.front()});
        return {};
      }
      std::erase_if(*page, [last](const storage::log_entry& entry) { return entry.index > last; });
      std::erase_if(peers, [&](const checked_peer& peer) { return !compare_page(peer, shard, next, *page); });
      std::uint64_t size_bytes = 0;
      for (const auto& entry : *page) size_bytes += entry.data.size();
      BV_TRY(pace_.take(size_bytes));
      if (page->empty()) break;  // a range record ends after `last`
      report_.batches += page->back().index.value - next.value + 1;
      report_.size_bytes += size_bytes;
      if (options_.on_progress) options_.on_progress(report_.batches, total_batches_);
      next = page->back().index.next();
    }
    return {};
  }

  /// False after a finding that ends the comparison with this replica.
  bool compare_page(const checked_peer& peer, storage::shard_id shard, storage::log_index next,
                    std::span<const storage::log_entry> page) {
    const auto stop_with = [&](kind what) {
      const auto batch = storage::batch_reader::open(page.front().data);
      add({what, peer.name, shard, next, batch ? batch->first_offset() : storage::event_offset{}});
      return false;
    };
    while (!page.empty()) {
      const auto response = peer.fetch(shard, next, page.back().index);
      if (!response) {
        unreachable_.insert(peer.name);
        return stop_with(kind::unreachable);
      }
      if (response->quarantined) add({kind::quarantined, peer.name, shard});
      if (response->entries.empty()) return stop_with(response->committed < next.value ? kind::behind : kind::damaged);
      for (auto theirs = response->entries.begin(); theirs != response->entries.end() && !page.empty();) {
        const auto same = storage::is_same_batch(page.front().data, *theirs);
        if (!same || !*same) return stop_with(same ? kind::differs : kind::damaged);
        // Either may be a range record that covers several entries of the other.
        const auto own_end = page.front().index, their_end = storage::batch_reader::open(*theirs)->index();
        next = std::min(own_end, their_end).next();
        if (own_end < next) page = page.subspan(1);
        if (their_end < next) ++theirs;
      }
    }
    return true;
  }

  void add(log_finding finding) {
    const bool is_known = std::ranges::any_of(report_.findings, [&](const log_finding& other) {
      return other.what == finding.what && other.node == finding.node && other.shard == finding.shard;
    });
    if (!is_known) report_.findings.push_back(std::move(finding));
  }

  const checked_log& target_;
  const log_check_options& options_;
  storage::pace& pace_;
  log_check_report report_;
  std::uint64_t total_batches_ = 0;
  std::set<std::string> unreachable_;
};

}  // namespace

result<log_check_report> check_replicas(const checked_log& target, const log_check_options& options) {
  const auto shard_count = static_cast<std::uint16_t>(target.committed.size());
  std::set<std::uint16_t> shards(options.shards.begin(), options.shards.end());
  for (std::uint16_t shard = 0; options.shards.empty() && shard < shard_count; ++shard) shards.insert(shard);
  if (const auto unknown = shards.lower_bound(shard_count); unknown != shards.end())
    return failure(
        error_kind::invalid, "unknown_shard",
        "there is no shard " + std::to_string(*unknown) + "; the shards are 0 to " + std::to_string(shard_count - 1));
  for (const auto number : options.shards) {
    if (target.holds(storage::shard_id{number})) continue;
    std::string holders;
    for (const auto& peer : target.peers)
      if (peer.holds(storage::shard_id{number})) holders.append(holders.empty() ? "" : ", ").append(peer.name);
    return failure(error_kind::invalid, "unknown_shard",
                   "this node does not hold shard " + std::to_string(number) + "; run the check on one of " + holders);
  }
  storage::backup_task limits;
  limits.bytes_per_s_max = options.bytes_per_s_max;
  limits.stop = options.stop;
  storage::pace pace(limits);
  return log_checker(target, options, pace).run(shards);
}

}  // namespace bv::runtime
