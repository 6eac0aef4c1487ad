#include "tools/server/node/cluster/cluster_start.hpp"

#include <chrono>
#include <random>
#include <thread>
#include <utility>

#include "base/schema/evolution/stored_meaning.hpp"
#include "protocols/basp/middleman.hpp"
#include "runtime/cluster/features.hpp"
#include "runtime/replication/copy_limits.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/rocks/files/directory_check.hpp"
#include "tools/server/node/config/region_settings.hpp"
#include "tools/server/node/data_folder/identity.hpp"
#include "tools/server/node/data_folder/opening.hpp"

namespace bv::tools {
namespace {

using namespace std::chrono_literals;

cluster::link_options link_options_of(const node_config& config, const folder_history& history) {
  cluster::link_options options;
  options.listen = to_text(config.cluster.bound());
  options.name = config.node.id;
  options.insecure = config.cluster.insecure;
  options.meanings = history.meanings;
  options.link_timeout =
      config.cluster.link_timeout_ms
          ? cluster::milliseconds{*config.cluster.link_timeout_ms}
          : std::max(options.link_timeout, 2 * cluster::milliseconds{config.cluster.election_timeout_ms});
  options.handshake_timeout = std::max(options.handshake_timeout, options.link_timeout * 3 / 2);
  if (!config.cluster.insecure)
    options.certificates =
        cluster::certificate_files{config.cluster.certificate, config.cluster.key, config.cluster.authority};
  return options;
}

runtime::node_hello hello_of(const node_config& config, const node_identity& identity) {
  return {.node = identity.node,
          .cluster = identity.cluster ? identity.cluster->founded.cluster : 0,
          .name = config.node.id,
          .address = to_text(config.cluster.listen),
          .feature_level = runtime::own_feature_level(),
          .zone = config.node.zone};
}

/// The id stays the same over starts, also before there is a cluster: others may have put it into the charter already.
result<node_identity> own_identity(const std::string& data_dir) {
  BV_ASSIGN(auto known, read_identity(data_dir));
  if (known) return *std::move(known);
  const node_identity fresh{.node = runtime::node_id{fresh_number()}, .cluster = {}};
  BV_TRY(write_identity(data_dir, fresh));
  return fresh;
}

runtime::frames::region_role region_role_of(const node_config& config) {
  using runtime::frames::region_role;
  const auto& region = config.of<region_settings>();
  if (!region.wanted()) return region_role::unknown;
  return region.starts_as_primary == true ? region_role::primary : region_role::follower;
}

bool is_seed(const node_config& config) {
  const auto own = to_text(config.cluster.listen);
  return std::find(config.cluster.seeds.begin(), config.cluster.seeds.end(), own) != config.cluster.seeds.end();
}

/// What a node without a cluster waits for. One that joins needs any of the seeds, a founder all.
error waits_for(const runtime::bootstrap& begins, const node_config& config) {
  auto text = begins.waits_for();
  if (begins.waits_to_be_let_in()) return {error_kind::unavailable, "waits_to_be_let_in", std::move(text), {}, 1000};
  std::string missing;
  for (const auto& one : begins.missing(config.cluster.seeds))
    missing += (missing.empty() ? "; missing: " : ", ") + one;
  return {error_kind::unavailable, "waits_for_seeds", text + missing, {}, 1000};
}

result<runtime::found_cluster> find_cluster(std::unique_ptr<cluster::links> links, const node_config& config,
                                            const runtime::node_hello& self, logger& log,
                                            const runtime::note_handler& notes, const while_waiting& meanwhile) {
  constexpr auto between_looks = 50ms;
  constexpr auto between_words = 5s;
  runtime::bootstrap begins(self, *links,
                            {.shards = config.cluster.shards,
                             .replicas = config.cluster.replicas,
                             .seeds = is_seed(config) ? config.cluster.seeds.size() : 0,
                             .cluster = fresh_number(),
                             .region_role = region_role_of(config)},
                            notes);
  BV_TRY(links->start(self, begins));
  links->connect(config.cluster.seeds);
  auto outcome = begins.outcome();
  for (auto told = std::chrono::steady_clock::now(); !outcome; outcome = begins.outcome()) {
    meanwhile.waits(waits_for(begins, config));
    if (meanwhile.cancelled())
      return failure(error_kind::unavailable, "cancelled", "stopped before the cluster was formed");
    // tidy-allow: sleep: between two looks at the condition, as long as it takes
    std::this_thread::sleep_for(between_looks);
    begins.tick();
    if (std::chrono::steady_clock::now() - told < between_words) continue;
    told = std::chrono::steady_clock::now();
    log.write(log_level::info, "cluster", waits_for(begins, config).message);
  }
  return *std::move(outcome);
}

}  // namespace

bool has_stored_log(const storage::store& store, std::uint16_t shards) {
  for (std::uint16_t i = 0; i < shards; ++i)
    if (store.log->bounds(storage::shard_id{i}).last.value > 0) return true;
  // Even a restored log without batches has an epoch to pass on.
  return storage::epoch_of(storage::stored_term(*store.log, storage::shard_id{0})) != 0;
}

std::uint64_t fresh_number() {
  std::random_device device;
  // Half of the range: it fits a signed number everywhere, and 0 means none.
  return ((std::uint64_t{device()} << 31) ^ device()) | 1;
}

void configure_networking(const node_config& config, caf::actor_system_config& actors) {
  if (config.cluster.wanted()) basp::load_middleman(actors, cluster::link_options().ping_interval);
}

result<void> check_identity(const std::string& data_dir) {
  BV_ASSIGN(const auto identity, read_identity(data_dir));
  if (identity && !identity->copy.empty())
    return failure(error_kind::conflict, "data_folder_copied",
                   "this data directory is a copy of a live node's (" + identity->copy +
                       "): empty it to start another node; only if that node is permanently gone, remove \"copy\" from "
                       "the directory's cluster.json",
                   "[node] data_dir");
  return {};
}

result<cluster_seat> take_seat(caf::actor_system& actors, const node_config& config, const folder_history& history,
                               logger& log, const runtime::note_handler& notes, const while_waiting& meanwhile) {
  auto options = link_options_of(config, history);
  if (history.apps) history.apps->watch(options);
  BV_TRY(check_identity(config.node.data_dir));
  BV_ASSIGN(auto identity, own_identity(config.node.data_dir));
  if (!identity.cluster) {
    auto self = hello_of(config, identity);
    self.has_log = history.has_log;
    self.part = history.part;
    BV_ASSIGN(auto links, cluster::links::open(actors, options, notes));
    BV_ASSIGN(auto found, find_cluster(std::move(links), config, self, log, notes, meanwhile));
    identity.cluster = std::move(found);
    BV_TRY(write_identity(config.node.data_dir, identity));
    log.write(log_level::info, "cluster", "belongs to a cluster",
              {{"cluster", std::to_string(identity.cluster->founded.cluster)},
               {"node", std::to_string(identity.node.value)},
               {"history", std::to_string(identity.cluster->founded.history)}});
  }
  if (auto member = configured_member(config);
      member.addresses != identity.addresses || member.authorities != identity.authorities) {
    identity.addresses = std::move(member.addresses);
    identity.authorities = std::move(member.authorities);
    BV_TRY(write_identity(config.node.data_dir, identity));
  }
  BV_TRY(storage::mark_log(config.node.data_dir, storage::log_mark::member, true));
  cluster_seat seat;
  BV_ASSIGN(seat.links, cluster::links::open(actors, options, notes));
  seat.options = {.self = hello_of(config, identity),
                  .net = seat.links.get(),
                  .addresses = config.cluster.seeds,
                  .founded = identity.cluster->founded,
                  .members = identity.cluster->members,
                  .lost_after = std::chrono::seconds{config.cluster.dead_node_timeout_s},
                  .group = {}};
  seat.options.group.consensus.election_timeout_ms = config.cluster.election_timeout_ms;
  seat.options.group.copying = std::make_shared<replication::copy_limits>(config.cluster.move_bytes_per_s);
  seat.options.founds_partial = config.cluster.partial;
  return seat;
}

void keep_from_starting(const std::string& data_dir, const error& why, logger& log) {
  log.write(log_level::error, "cluster", "this node must stop: " + why.message, {{"code", why.code}});
  if (why.code != "data_folder_copied") return;
  auto identity = own_identity(data_dir);
  if (identity) identity->copy = why.message;
  const auto kept = identity ? write_identity(data_dir, *identity) : failure(identity.error());
  if (!kept) log.write(log_level::error, "cluster", kept.error().message, {{"code", kept.error().code}});
}

}  // namespace bv::tools
