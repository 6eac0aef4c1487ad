#include "tools/server/node/running_node.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "tools/server/node/config/settings.hpp"
#include "tools/server/node/data_folder/contract_rollback.hpp"
#include "tools/server/node/open_files.hpp"
#include "tools/server/node/running_node_parts.hpp"

namespace bv::tools {
namespace {

/// Whether a node that is not ready for this reason may become so by itself.
bool passes(const error& why) {
  return why.code == "recovering" || why.code == "no_majority" || why.code == "no_leader" ||
         why.code == "region_catching_up";
}

}  // namespace

result<void> running_node::parts::take_up(const node_config& read_again) {
  if (door) BV_TRY(check_against_contracts(read_again));
  tools::take_up(config, read_again, whole);
  log.change(config.log.level, config.log.format);
  protocols->take_up(config.others);
  warn_if_files_are_few(config, whole, log);
  return {};
}

running_node::~running_node() {
  if (parts_) static_cast<void>(stop());
}

result<void> running_node::stop() {
  if (std::exchange(parts_->stopped, true)) return {};
  const bool served = ready().has_value();
  parts_->ready->on_stopping();
  parts_->protocols->announce_stop();
  if (parts_->protocols->port("http") != 0 && served && !wants_restart())
    // tidy-allow: sleep: as long as was asked for
    std::this_thread::sleep_for(parts_->config.node.stop_delay);
  parts_->doctor_facts.stop();
  parts_->placement.stop();
  parts_->protocols->stop();
  if (parts_->door) parts_->door->stop();
  parts_->measured.reset();
  parts_->attached_site.reset();
  parts_->node->stop_and_wait();
  parts_->saga_query_thread.stop();
  parts_->between_goes.reset();  // its thread may be in the middle of asking
  if (const auto settled =
          settle_contracts(parts_->config.node.data_dir, *parts_->store.log, parts_->config.cluster.shards);
      !settled)
    parts_->log.write(log_level::warning, "node", "cannot restore the previous contracts; the next start tries again",
                      {{"reason", describe(settled.error())}});
  const auto closed = parts_->store.close();
  parts_->run.reset();
  return closed;
}

bool running_node::wants_restart() const { return parts_->wants_restart; }

const node_config& running_node::config() const { return parts_->config; }

void running_node::reload() { static_cast<void>(parts_->reload.run()); }

result<void> running_node::ready() { return parts_->ready->check(); }

void running_node::check_replicas() {
  if (const auto* const members = parts_->cluster_node().members())
    parts_->replicas.observe(parts_->config, *members, parts_->log, parts_->is_follower());
}

result<void> running_node::wait_until_ready(std::chrono::milliseconds at_most) {
  // Recovery has many ends (shards, read models), none of which could wake us when all are there.
  constexpr std::chrono::milliseconds between_looks{1};
  const auto deadline = std::chrono::steady_clock::now() + at_most;
  while (true) {
    const auto seen = ready();
    if (seen || !passes(seen.error())) return seen;
    if (std::chrono::steady_clock::now() > deadline)
      return failure(error_kind::timeout, "timeout", "the node is not ready: " + seen.error().message);
    // tidy-allow: sleep: between two looks at the condition, with a deadline
    std::this_thread::sleep_for(between_looks);
  }
}

result<void> running_node::wait_until_level(std::chrono::milliseconds at_most) {
  constexpr std::chrono::milliseconds between_looks{1};
  const auto deadline = std::chrono::steady_clock::now() + at_most;
  const auto level = [](const auto& one) { return one.events_behind == 0; };
  while (true) {
    const auto seen = parts_->node->metrics();
    if (std::ranges::all_of(seen.subscriptions, level) && std::ranges::all_of(seen.projections, level)) return {};
    if (std::chrono::steady_clock::now() > deadline)
      return failure(error_kind::timeout, "timeout", "reactions and read models did not catch up with the log in time");
    // tidy-allow: sleep: between two looks at the condition, with a deadline
    std::this_thread::sleep_for(between_looks);
  }
}

std::uint64_t running_node::journal_commits() const { return parts_->commits.write_us.read().count; }

std::uint64_t running_node::read_model_writes() const { return parts_->store.tables->rows_written(); }

std::uint16_t running_node::port(std::string_view protocol) const { return parts_->protocols->port(protocol); }

runtime::node& running_node::actors() { return *parts_->node; }

edge::door& running_node::for_clients() { return *parts_->door; }

}  // namespace bv::tools
