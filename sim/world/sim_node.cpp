#include "sim/world/sim_node.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"
#include "runtime/cluster/features.hpp"
#include "runtime/replication/log_start.hpp"
#include "sim/observe/retained_types.hpp"
#include "sim/world/sim_node_process.hpp"

namespace bv::sim {
namespace {

/// Oftener than in production: a run is short, and so are its logs.
constexpr std::uint64_t between_looks_ms = 4000;

std::string node_name_of(std::uint16_t number) { return "n" + std::to_string(number + 1); }

/// Adds the plan's rule. If the type has built-in rules, the plan changes the shortest of them instead.
void shorten_log(const short_log& wanted, runtime::retention_options& options) {
  if (wanted == short_log{}) return;
  options.rest = wanted.rest;
  options.way_back = wanted.way_back;
  for (const auto& type : retained_types(wanted)) {
    auto first = std::ranges::find(options.rules, type, &runtime::retention_rule::type);
    if (first == options.rules.end()) first = options.rules.insert(first, {type});
    const auto shortest = first->keep;
    for (auto& rule : options.rules) {
      if (rule.type != type || rule.keep != shortest) continue;
      rule.keep = wanted.keep;
      rule.way_back = wanted.way_back;
    }
  }
}

}  // namespace

sim_node::sim_node(std::uint16_t number, environment around)
    : number_(number),
      name_(node_name_of(number) + around.suffix),
      around_(std::move(around)),
      clock_(around_.time),
      disk_(
          around_.time,
          {.tier = around_.what.where.tier,
           .shards = around_.what.where.shards,
           .write_time = around_.what.journal_write,
           .seed = runtime::derive_seed(around_.what.seed, "disk/" + name_),
           .folder = around_.folder,
           .replicated = around_.what.where.clustered()},
          [this](storage::shard_id shard, storage::log_index index, bytes_view data) {
            if (region_) region_->on_written(shard, data);
            if (around_.replicas) return around_.replicas->written(id().value, shard, index, data);
            if (region_ && region_->is_follower()) return;
            see_batch(shard, index, data);
          },
          [this](std::uint64_t number_of_write) { around_.write_begun(number_, number_of_write); }) {
  if (number < around_.what.clocks.size()) clock_.set(around_.what.clocks[number]);
  if (!around_.what.where.clustered()) return;
  take_founding_seat({});
  disk_.on_note([this](std::string_view cursor, storage::shard_id shard, storage::event_offset at) {
    if (around_.replicas && cursor == replication::committed_cursor) see_committed(shard, storage::log_index{at.value});
  });
  disk_.on_append([this](storage::shard_id shard, storage::log_index index, bytes_view data) {
    if (around_.replicas) around_.replicas->appended(id().value, shard, index, data);
  });
  disk_.on_drop([this](storage::shard_id shard) {
    seen_.erase(shard.value);
    if (around_.replicas) around_.replicas->dropped(id().value, shard);
  });
  disk_.on_truncate([this](storage::shard_id shard, storage::log_index from) {
    probe("log_truncated", shard);
    see_duplicate_admitted();
    const auto hard = process_ ? process_->store.log->read_hard_state(shard) : storage::hard_state{};
    if (hard && around_.replicas) around_.replicas->truncated(id().value, shard, from, hard->term);
  });
}

sim_node::~sim_node() {
  if (process_) crash(unsynced::lost);
}

/// Nodes that join later keep their ids, because scenarios name them.
runtime::node_id sim_node::id_of(std::uint16_t number) const {
  const bool founder = number < around_.what.where.bootstrap_nodes();
  return runtime::node_id{number + std::uint64_t{1} + (founder ? restores_ * node_ids_per_restore : 0)};
}

void sim_node::take_founding_seat(runtime::node_id history) {
  const auto& where = around_.what.where;
  seat_.reset();
  if (number_ >= where.bootstrap_nodes()) return;
  auto& charter = seat_.emplace().founded;
  charter = {.cluster = 1 + restores_,
             .shards = where.shards,
             .replicas = where.replicas,
             .founders = {},
             .history = history.value};
  for (std::uint16_t i = 0; i < where.bootstrap_nodes(); ++i)
    charter.founders.push_back({id_of(i).value, node_name_of(i), node_name_of(i)});
}

result<void> sim_node::start() {
  BV_ASSERT(!process_, "a node is started while it runs");
  if (is_blocked_) return {};
  if (around_.what.where.clustered() && !seat_ && !region_) return wait_to_be_let_in();
  const auto& what = around_.what;
  const auto seed = runtime::derive_seed(what.seed, "process/" + name_ + "/" + std::to_string(++starts_));
  supervise_clock();
  auto starting = std::make_unique<process>(*this);
  if (region_) {
    BV_ASSIGN(const bool prepared, region_->prepare(starting->hosted));
    if (!prepared) return {};
  }
  BV_ASSIGN(starting->store, disk_.open());
  turns_ = std::make_unique<actor_turns>(runtime::derive_seed(seed, "turns"), what.shuffle_turns);
  turns_since_ = around_.time.now();
  tracer_ = make_tracer(seed);
  runtime::node_options options{.shards = what.where.shards,
                                .seed = seed,
                                .bounds = what.bounds,
                                .aggregates = {},
                                .projections = {},
                                .handlers = {},
                                .notes = notes_of_process(),
                                .settings = what.settings,
                                .retention = {},
                                .cluster = place_in_cluster(),
                                .tracing = tracer_};
  // A world's only shard stands for several. Nothing could otherwise come between two steps of a saga.
  options.sagas_share_batches = what.where.shards > 1;
  options.supervisor = supervisor_.get();
  if (options.cluster) {
    options.cluster->on_expelled = [this](const error&) { is_expelled_ = true; };
    starting->links = std::make_unique<sim_links>(name_, starts_, around_.time, *around_.net, *around_.board);
    if (around_.replicas)
      starting->links->watch([this](runtime::node_id to, bytes_view frame) { see_frame(to, frame); });
    options.cluster->net = starting->links.get();
  }
  starting->hosted.register_with(options);
  apply_history_tables(what, options);
  if (what.saga_options.payload_size_bytes_max > 0)
    options.bounds.command_size_bytes_max =
        std::max(what.bounds.command_size_bytes_max, what.saga_options.command_size_bytes_max());
  shorten_log(what.ends, options.retention);
  BV_TRY(check_retention(options.retention.rules, options.aggregates, options.projections, what.bounds.remember_for));
  if (region_) {
    BV_ASSIGN(starting->site, region_->configure(options, turns_->system(), starting->store));
  }
  starting->actors =
      std::make_unique<runtime::node>(turns_->system(), starting->store, node_time(), std::move(options));
  if (region_) region_->attach(*starting->actors);
  starting->attach_sagas(node_time(), seed, query_results_);
  process_ = std::move(starting);
  around_.log.add(around_.time.now(), trace_kind::node, name_, "starts");
  probe("node_starting");
  if (around_.replicas) {
    around_.replicas->started(id().value);
    BV_TRY(see_remembered());
  } else if (!region_ || !region_->is_follower()) {
    BV_TRY(see_unseen());
    process_->following = process_->actors->events().follow(
        [this](storage::shard_id, const runtime::event_kinds&) { check_publication_order(); });
  }
  const auto recovered = [this, mine = starts_](result<void> outcome) {
    if (mine != starts_ || !process_) return;
    process_->recovered = outcome.has_value();
    if (outcome) probe("node_recovered");
    around_.log.add(around_.time.now(), trace_kind::node, name_,
                    outcome ? "serves" : "can't recover: " + describe(outcome.error()));
  };
  if (region_) return region_->start(recovered);
  process_->actors->start(recovered);
  return {};
}

result<void> sim_node::wait_to_be_let_in() {
  if (newcomer_) return {};
  const auto& where = around_.what.where;
  std::vector<std::string> seeds;
  // A replaced node may have outlived all founders.
  for (std::uint16_t i = 0; i < (seat_id_ ? where.nodes : where.bootstrap_nodes()); ++i)
    seeds.push_back(node_name_of(i));
  around_.log.add(around_.time.now(), trace_kind::node, name_, "waits to be let in");
  newcomer_ = std::make_unique<newcomer>(
      runtime::node_hello{
          .node = id(), .cluster = 0, .name = name_, .address = name_, .feature_level = runtime::own_feature_level()},
      runtime::bootstrap::wishes{.shards = where.shards, .replicas = where.replicas, .seeds = 0, .cluster = 0},
      std::move(seeds), newcomer::environment{++starts_, around_.time, *around_.net, *around_.board},
      [this](runtime::found_cluster found) {
        seat_ = std::move(found);
        newcomer_.reset();
        const auto started = start();
        BV_ASSERT(started, "an empty disk opens");
      });
  return {};
}

runtime::membership::view_ptr sim_node::members() const {
  const auto* const all = process_ ? process_->actors->members() : nullptr;
  return all ? all->now() : nullptr;
}

void sim_node::crash(unsynced what) {
  if (!process_) return;
  around_.log.add(around_.time.now(), trace_kind::node, name_, "crashes");
  const probe_scope muted(nullptr);  // the turns below are those of a dead process
  collect_spans(true);
  disk_.crash(what);
  // Nothing that happens from here on leaves the node: its store is dead, and nobody listens to it.
  ++starts_;
  stopping_ = false;
  // Nor do frames: a node that stood still has mail to deal with, and would answer it now.
  if (process_->links) process_->links->stop();
  if (region_) region_->crash(what);
  bool gone = false;
  process_->actors->abandon([&] { gone = true; });
  while (turns_->run_one()) {
  }
  BV_ASSERT(gone, "an actor outlives its node");
  process_.reset();
  turns_.reset();
  paused_until_ = {};
  disk_.settle_after_crash();
  if (region_) region_->settle_after_crash();
}

std::optional<runtime::cluster_options> sim_node::place_in_cluster() const {
  const auto& where = around_.what.where;
  if (!seat_) return std::nullopt;
  runtime::cluster_options place{.self = {.node = id(),
                                          .cluster = seat_->founded.cluster,
                                          .name = node_name_of(number_),
                                          .address = name_,
                                          .feature_level = runtime::own_feature_level()},
                                 .founded = seat_->founded,
                                 .members = seat_->members,
                                 .lost_after = where.lost_after};
  place.founds_partial = where.partial;
  place.group.message_bytes_max = where.message_bytes_max;
  place.group.uncommitted_max = where.uncommitted_max;
  place.group.send_bytes_max = where.send_bytes_max;
  auto& feed = place.group.feed;
  feed.chunk_bytes = std::min(feed.chunk_bytes, place.group.send_bytes_max);
  feed.window_bytes = std::min(feed.window_bytes, place.group.send_bytes_max);
  place.group.between_looks_ms = between_looks_ms;
  for (std::uint16_t i = 0; i < where.bootstrap_nodes(); ++i) place.addresses.push_back(node_name_of(i));
  return place;
}

void sim_node::stop(std::function<void()> stopped) {
  probe("node_stopping");
  stopping_ = true;
  ++requests_;
  stop_began_ = around_.time.now();
  auto stop_node = [this, mine = starts_, stopped = std::move(stopped)] {
    if (mine != starts_) return;
    process_->actors->stop([this, mine, stopped] {
      if (mine == starts_) stopped();
    });
  };
  region_ ? region_->stop(std::move(stop_node)) : stop_node();
}

result<void> sim_node::close() {
  collect_spans(true);
  disk_.release();
  stopping_ = false;
  auto closed = process_->store.close();
  process_.reset();
  turns_.reset();
  return closed;
}

bool sim_node::serving() const { return process_ && process_->recovered && process_->actors->ready(); }

/// What comes to a process that stands still waits in its sockets. One that stops closes them.
void sim_node::when_read(std::uint64_t number, std::function<void()> request) {
  ++requests_;
  const auto now = around_.time.now();
  if (paused_until_ <= now) {
    process_->unanswered[number].read = true;
    return request();
  }
  process_->unread.emplace(number, std::move(request));
  read_after_pause(number);
}

void sim_node::read_after_pause(std::uint64_t number) {
  around_.time.after(std::max(paused_until_ - around_.time.now(), duration::zero()), [this, mine = starts_, number] {
    if (mine != starts_ || !process_ || stopping_) return;
    if (auto waiting = process_->unread.extract(number)) when_read(number, std::move(waiting.mapped()));
  });
}

void sim_node::pause_until(timestamp until) {
  if (paused()) until = std::max(until, around_.time.now());  // load() needs to know when the pause ended
  if (until >= std::exchange(paused_until_, until) || !process_ || mutated("paused-requests-overtaken")) return;
  // It goes on sooner than was planned: what comes from now on must not overtake what has waited.
  for (const auto& [number, request] : process_->unread) read_after_pause(number);
}

void sim_node::ask(runtime::command_request request, runtime::receipt_handler answer) {
  trace_request(request, answer);
  if (region_) answer = region_->check_fence(std::move(answer));
  const auto number = ++process_->asked;
  process_->unanswered[number] = {around_.time.now(), request.command_id + " to " + request.entity.text()};
  when_read(number, [this, mine = starts_, number, request = std::move(request), answer = std::move(answer)] {
    entities().ask(request, [this, mine, number, answer](result<runtime::receipt> said) {
      if (mine != starts_) return;
      const auto waited = process_->unanswered.erase(number);
      BV_ASSERT(waited == 1, "a command is answered twice");
      if (!said && said.error().kind == error_kind::overloaded) probe("overloaded");
      answer(std::move(said));
    });
  });
}

void sim_node::view(runtime::view_request request, runtime::view_handler answer) {
  const auto number = ++process_->asked;
  process_->unanswered[number] = {around_.time.now(), "view of " + request.entity.text()};
  when_read(number, [this, mine = starts_, number, request = std::move(request), answer = std::move(answer)] {
    entities().view(request, [this, mine, number, answer](result<runtime::entity_view> said) {
      if (mine != starts_) return;
      const auto waited = process_->unanswered.erase(number);
      BV_ASSERT(waited == 1, "a view is answered twice");
      answer(std::move(said));
    });
  });
}

std::vector<std::string> sim_node::left_unanswered() const {
  std::vector<std::string> all;
  if (!process_) return all;
  for (const auto& [number, one] : process_->unanswered)
    if (one.read && one.since < stop_began_) all.push_back(one.what);
  return all;
}

bool sim_node::leads(storage::shard_id shard) const {
  return process_ && around_.replicas && process_->actors->cluster().shards.at(shard.value).serving;
}

std::vector<std::string> sim_node::unanswered_for(duration at_least) const {
  std::vector<std::string> all;
  if (!process_) return all;
  for (const auto& [number, one] : process_->unanswered)
    if (around_.time.now() - one.since >= at_least) all.push_back(one.what);
  return all;
}

bool sim_node::idle() const { return !process_ || paused_until_ > around_.time.now() || turns_->idle(); }

std::optional<timestamp> sim_node::next_due() const {
  if (!process_) return std::nullopt;
  const bool held_up = paused_until_ > around_.time.now();
  if (held_up && !turns_->idle()) return paused_until_;
  const auto due = turns_->next_due();
  if (!due) return std::nullopt;
  return std::max(turns_since_ + *due, held_up ? paused_until_ : timestamp{});
}

void sim_node::pass_to(timestamp now) {
  if (!process_) return;
  turns_->pass_to(now - turns_since_);
  // A start may take no virtual time. Requests that waited during a pause must still be able to race with it.
  if (process_->recovered || stopping_ || paused_until_ > now) return;
  for (auto& [number, request] : std::exchange(process_->unread, {})) when_read(number, std::move(request));
}

bool sim_node::at_rest() const {
  if (!serving() || disk_.writing() || !turns_->idle() || !process_->unanswered.empty()) return false;
  const auto measured = process_->actors->metrics();
  if (measured.in_flight != 0) return false;
  for (const auto& one : measured.projections)
    if (one.events_behind != 0) return false;
  for (const auto& one : measured.subscriptions)
    if (one.events_behind != 0) return false;
  return true;
}

void sim_node::rebuild_read_models() {
  for (const auto& one : process_->actors->metrics().projections) process_->actors->rebuild(one.name);
}

bool sim_node::rebuilding() const {
  return std::ranges::any_of(process_->actors->metrics().projections, &runtime::projection_status::rebuilding);
}

}  // namespace bv::sim
