#include "runtime/region/merge/merger.hpp"

#include <algorithm>
#include <atomic>
#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <iterator>
#include <mutex>
#include <optional>
#include <utility>

#include "base/schema/cluster/frames.hpp"
#include "base/schema/contract.hpp"
#include "runtime/cluster/ephemeral_channel.hpp"
#include "runtime/mailed_actor.hpp"
#include "runtime/mirror/mirror.hpp"
#include "runtime/mirror/pending_topic.hpp"
#include "runtime/mirror/region_number.hpp"
#include "runtime/node/node.hpp"
#include "runtime/region/merge/backlog_importer.hpp"
#include "runtime/region/merge/local_decisions.hpp"
#include "runtime/region/merge/outbox_retention.hpp"
#include "runtime/run_action.hpp"

namespace bv::runtime::region {
namespace {

constexpr duration merge_poll_interval = std::chrono::milliseconds{50};

class merge_actor final : public mailed_actor {
 public:
  using mailed_actor::mailed_actor;
  caf::behavior make_behavior() override {
    return {[](const run_action& mail) { mail.action(); }};
  }
};

/// Not publish(), because every node reads the outbox itself. A large event, such as a picture, is not announced.
void announce_pending(ephemeral_channel& channel, const logged_event& event) {
  if (event.payload.size() >= ephemeral_channel::payload_bytes_max) return;
  const import_record message{event.entity.text(), {{event.ordinal, event.payload}}, event.at, event.principal};
  channel.on_frame(frames::ephemeral{bytes(pending_topic), encode(message)});
}

error merger_unavailable(const std::string& state) {
  return {error_kind::unavailable, state, "the node is " + state + "; retry with the same command id", {}, 1000};
}

}  // namespace

struct merger::parts final : gateway, std::enable_shared_from_this<parts> {
  parts(const clock& now, durable_cell& cell, merger_options chosen)
      : time(now), backlog_cell(cell), options(std::move(chosen)) {}

  void ask(command_request request, receipt_handler answer) override;
  void view(view_request request, view_handler answer) override;
  void when_current(timestamp deadline, std::function<void(result<void>)> done) override;

  [[nodiscard]] const aggregate_type* mergeable_type(const entity_key& entity) const;
  [[nodiscard]] result<void> check_running() const;
  [[nodiscard]] std::uint64_t seed_for(std::string_view part) const;
  [[nodiscard]] timestamp mirror_time() const { return main->mirrored()->applied().time; }
  bool post(std::function<void()> action, duration delay = {});
  merge_executor executor();
  importer::environment import_environment() {
    return {*primary, main->events(), *journal, time, executor(), options.notes, main->calls()};
  }

  void find_progress();
  void open_outbox(std::uint64_t through);
  void wake();
  result<void> catch_up();
  void confirm();

  const clock& time;
  durable_cell& backlog_cell;
  const merger_options options;
  type_list types;
  duration way_back{};
  std::shared_ptr<outbox_retention> retention;
  const std::shared_ptr<pending_events> pending = std::make_shared<pending_events>();
  std::atomic<std::uint64_t> outbox_count{0}, backlog_count{0};

  std::mutex mutex;
  caf::actor actor;  ///< null once stop() has been called; guarded by `mutex`
  std::atomic<bool> stopping{false}, woken{false};
  node* main = nullptr;
  storage::journal* journal = nullptr;
  node* local = nullptr;
  std::atomic<gateway*> primary{nullptr};  ///< set last by start()

  // Only the actor uses these.
  bool stopped = false, polls = false, confirms = false;
  std::uint64_t imported = 0, confirmed = 0;
  std::optional<backlog_importer> backlog;
  struct follower_parts;
  std::unique_ptr<follower_parts> follower;
};

/// What a follower has once the outbox is open.
struct merger::parts::follower_parts {
  follower_parts(parts& owner, std::uint64_t through);

  outbox_log log;
  local_decisions decisions;
  importer exporter;
  std::shared_ptr<void> follows_local, follows_mirror;
};

merger::parts::follower_parts::follower_parts(parts& owner, std::uint64_t through)
    : log({.local = owner.local->events(),
           .mirror = owner.main->events(),
           .mirror_time = [&owner] { return owner.mirror_time(); },
           .time = owner.time,
           .pending = *owner.pending,
           .on_pending = [&owner](const logged_event& event) { announce_pending(owner.local->ephemeral(), event); }},
          owner.types, through),
      decisions({.mirror = owner.main->entities(),
                 .outbox = owner.local->entities(),
                 .primary = *owner.primary,
                 .log = log,
                 .channel = owner.local->ephemeral(),
                 .known = owner.main->known(),
                 .time = owner.time,
                 .executor = owner.executor(),
                 .notes = owner.options.notes,
                 .mirror_time = [&owner] { return owner.mirror_time(); },
                 .catch_up = [&owner] { return owner.catch_up(); },
                 .level_outbox = std::bind_front(&node::level, owner.local)},
                owner.seed_for("decisions")),
      exporter(owner.import_environment(),
               {.kind = import_source::outbox,
                .next =
                    [this, &owner](std::uint64_t after) {
                      return owner.local->events().led_here(outbox_shard) ? log.record_after(after) : std::nullopt;
                    },
                .on_imported =
                    [&owner](std::uint64_t position) {
                      owner.imported = position;
                      owner.confirm();
                    },
                .set_aside = [&owner](const auto& rejected) { return owner.backlog->set_aside(rejected.record); },
                .imported_elsewhere = [this] { return log.confirmed(); }},
               owner.seed_for("outbox")) {
  const auto wake = [weak = owner.weak_from_this()](storage::shard_id /*shard*/, const event_kinds& /*kinds*/) {
    if (const auto self = weak.lock()) self->wake();
  };
  follows_local = owner.local->events().follow(wake);
  follows_mirror = owner.main->events().follow(wake);
}

const aggregate_type* merger::parts::mergeable_type(const entity_key& entity) const {
  for (const auto& type : types)
    if (type->contract().name() == entity.type()) return type.get();
  return nullptr;
}

result<void> merger::parts::check_running() const {
  if (stopping) return failure(merger_unavailable("stopping"));
  if (!primary) return failure(merger_unavailable("starting"));
  return {};
}

/// Chain IDs must differ from those before a restart.
std::uint64_t merger::parts::seed_for(std::string_view part) const {
  return derive_seed(options.seed, "merge " + std::string(part) + " " + std::to_string(time.now().ns));
}

/// False after stop(). An action without a delay then precedes stop()'s.
bool merger::parts::post(std::function<void()> action, duration delay) {
  const std::lock_guard lock(mutex);
  if (!actor) return false;
  run_action mail{[weak = weak_from_this(), action = std::move(action)] {
    if (const auto self = weak.lock(); self && !self->stopped) action();
  }};
  if (delay == duration{}) {
    caf::anon_send(actor, std::move(mail));
  } else {
    time.on_timer_set(delay);
    caf::delayed_anon_send(actor, delay, std::move(mail));
  }
  return true;
}

merge_executor merger::parts::executor() {
  auto post_after = [weak = weak_from_this()](duration delay, std::function<void()> action) {
    if (const auto self = weak.lock()) self->post(std::move(action), delay);
  };
  return {std::bind_front(post_after, duration{}), post_after};
}

void merger::parts::ask(command_request request, receipt_handler answer) {
  if (const auto running = check_running(); !running) return answer(failure(running.error()));
  const auto* const type = mergeable_type(request.entity);
  if (!type || !is_decided_locally(*type, request)) return primary.load()->ask(std::move(request), std::move(answer));
  const bool posted = post([this, type, request = std::move(request), answer]() mutable {
    if (!follower) return answer(failure(merger_unavailable("starting")));
    follower->decisions.ask(*type, std::move(request), std::move(answer));
  });
  if (!posted) answer(failure(merger_unavailable("stopping")));
}

void merger::parts::view(view_request request, view_handler answer) {
  if (const auto running = check_running(); !running) return answer(failure(running.error()));
  const auto* const type = mergeable_type(request.entity);
  if (!type || request.at_least > 0 || request.without_state || outbox_count == 0)
    return primary.load()->view(std::move(request), std::move(answer));
  const bool posted = post([this, type, request = std::move(request), answer]() mutable {
    follower->decisions.view(*type, std::move(request), std::move(answer));
  });
  if (!posted) answer(failure(merger_unavailable("stopping")));
}

void merger::parts::when_current(timestamp deadline, std::function<void(result<void>)> done) {
  if (const auto running = check_running(); !running) return done(running);
  primary.load()->when_current(deadline, std::move(done));
}

void merger::parts::find_progress() {
  const auto on_view = [this](const result<entity_view>& seen) {
    outbox::state progress;
    if (seen && main->ready() && decode(seen->state, progress)) return open_outbox(progress.through);
    post([this] { find_progress(); }, merge_poll_interval);
  };
  local->entities().view({.entity = outbox_progress_key(), .wanted = consistency::stale},
                         executor().bind<result<entity_view>>(on_view));
}

void merger::parts::open_outbox(std::uint64_t through) {
  follower = std::make_unique<follower_parts>(*this, through);
  wake();
}

void merger::parts::wake() {
  if (woken.exchange(true)) return;
  post([this] {
    woken = false;
    if (follower) static_cast<void>(catch_up());
  });
}

/// The mirror's time can advance without an event, and a read can fail, so both are polled.
result<void> merger::parts::catch_up() {
  auto outcome = follower->log.catch_up();
  outbox_count = follower->log.record_count();
  retention->release({{storage::event_offset{follower->log.released()}}, local->events().epoch()});
  follower->exporter.send();
  if ((!outcome || follower->log.waits_for_mirror()) && !std::exchange(polls, true))
    post(
        [this] {
          polls = false;
          wake();
        },
        merge_poll_interval);
  return outcome;
}

/// The pause between two confirmations keeps them a small part of the outbox.
void merger::parts::confirm() {
  if (imported == confirmed || std::exchange(confirms, true)) return;
  const auto confirm_later = [this] {
    post(
        [this] {
          confirms = false;
          confirm();
        },
        merge_poll_interval);
  };
  if (!backlog->save()) return confirm_later();  // the confirmation also covers the records that were set aside
  const auto on_response = [this, confirm_later, through = imported](const result<receipt>& response) {
    if (response) confirmed = through;
    confirm_later();
  };
  // It also covers the imports of an earlier leader, whose mirror may have been ahead of this one.
  const auto covering = std::max(mirror_time(), follower->log.confirmed_time());
  local->entities().ask({.entity = outbox_progress_key(),
                         .command = outbox::contract::encode(outbox::command(outbox::confirm{imported, covering})),
                         .from = {.source = origin::node}},
                        executor().bind<result<receipt>>(on_response));
}

merger::merger(caf::actor_system& system, const clock& time, durable_cell& backlog, merger_options options)
    : parts_(std::make_shared<parts>(time, backlog, std::move(options))) {
  parts_->actor = system.spawn<merge_actor>();
}

merger::~merger() {
  stop([] {});
}

void merger::configure_main(node_options& options) {
  options.settings.insert_or_assign(std::string(region_number_row), std::to_string(parts_->options.region_number));
  if (!parts_->options.follows) return;
  parts_->types = mergeable_types(options.aggregates);
  parts_->way_back = options.retention.way_back;
  parts_->retention = std::make_shared<outbox_retention>(outbox_types(parts_->types));
  options.pending = parts_->pending;
}

void merger::configure_local(node_options& options) const {
  std::ranges::copy(outbox_types(parts_->types), std::back_inserter(options.aggregates));
  options.projections.push_back(parts_->retention);
  options.retention = parts_->retention->options(parts_->way_back);
}

void merger::start(node& main, storage::journal& journal, node* local, gateway& primary) {
  parts_->main = &main;
  parts_->journal = &journal;
  parts_->local = local;
  parts_->primary = &primary;
  if (auto* const calls = main.calls()) import_search::serve(*calls, main.events(), journal);
  parts_->post([self = parts_.get()] {
    self->backlog.emplace(self->backlog_cell, self->import_environment(), self->backlog_count,
                          self->seed_for("backlog"));
    if (self->local) self->find_progress();
  });
}

gateway& merger::entities() { return *parts_; }

std::uint64_t merger::pending() const { return parts_->outbox_count + parts_->backlog_count; }

void merger::stop(std::function<void()> stopped) {
  caf::actor actor;
  {
    const std::lock_guard lock(parts_->mutex);
    parts_->stopping = true;
    actor = std::exchange(parts_->actor, {});
  }
  if (!actor) return stopped();
  caf::anon_send(
      actor, run_action{[self = parts_, stopped = std::move(stopped), running = caf::actor_cast<merge_actor*>(actor)] {
        self->stopped = true;
        if (self->follower) self->follower->decisions.fail_all(merger_unavailable("stopping"));
        self->follower.reset();
        running->quit();
        stopped();
      }});
}

}  // namespace bv::runtime::region
