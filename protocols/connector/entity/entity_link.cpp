#include "protocols/connector/entity/entity_link.hpp"

#include <algorithm>

#include "base/backoff.hpp"
#include "protocols/connector/delivery/delivery_worker.hpp"
#include "protocols/connector/delivery/retry_schedule.hpp"
#include "runtime/log/interest_in.hpp"
#include "runtime/partial/deferred_reads.hpp"
#include "runtime/shard_of.hpp"

namespace bv::connector {
namespace {

constexpr duration request_retry_delay = std::chrono::seconds{1};
/// Requests fail during every election. Only a longer failure is the connector's problem.
constexpr duration request_failure_tolerated = std::chrono::seconds{15};
/// The limits of the delay between two published problems: after a recovery, and while only the code changes.
constexpr duration relapse_delay_max = std::chrono::seconds{30};
constexpr backoff publish_backoff{std::chrono::seconds{1}, std::chrono::hours{1}};
/// After so long without a problem, the next one is published at once.
constexpr duration stable_after = std::chrono::minutes{1};
constexpr std::size_t problem_code_bytes_max = 100, problem_message_bytes_max = 500, node_name_bytes_max = 200;

}  // namespace

runtime::event_interest control_events() {
  using namespace model;
  return runtime::interest_in<contract, declared, undeclared, paused, resumed, replay_started, replay_cancelled,
                              dead_letters_discarded, removed, problem_changed, positions_moved>();
}

entity_key entity_of(std::string_view connector_id) {
  return entity_key::trusted(entity_key::default_tenant, model::contract::reflection().name(), connector_id);
}

entity_link::entity_link(const connector_host& host, std::string id, model::declare declaration,
                         std::function<void()> wake)
    : host_(host),
      id_(std::move(id)),
      entity_(entity_of(id_)),
      declaration_(std::move(declaration)),
      shard_(runtime::shard_of(entity_, host.store.log.shard_count())),
      responses_(std::make_shared<inbox>(std::move(wake))),
      followed_(host.store.log.end(shard_)) {}

void entity_link::receive(timestamp now) {
  now_ = now;
  responses_->work_off();
  if (const bool leads = host_.store.log.led_here(shard_); std::exchange(leads_, leads) != leads) stale_ = true;
  follow_log();
}

void entity_link::follow_log() {
  constexpr std::size_t page_bytes = std::size_t{64} << 10, pages_max = 16;
  auto& log = host_.store.log;
  const auto end = log.end(shard_);
  for (std::size_t pages = 0; followed_ < end && !stale_; ++pages) {
    const auto page = runtime::without_waiting([&] {
      return log.read_kept(shard_, followed_, page_bytes, {&control_events_, 1});
    });
    // Reading the state again is always correct, and cheaper than a long search.
    stale_ = !page || pages == pages_max ||
             std::ranges::any_of(page->events, [&](const auto& event) { return event.entity == entity_; });
    if (page) followed_ = page->through;
  }
}

void entity_link::refresh(duration delay) {
  stale_ = true;
  retry_at_ = now_ + delay;
}

std::optional<timestamp> entity_link::advance() {
  auto due = publish_problem();
  if (busy_) return due;
  if (now_ < retry_at_) {
    keep_earliest(due, retry_at_);
  } else if (stale_) {
    view();
  } else if (needs_declaring_) {
    auto command = declaration_;
    command.only_if_new = !leads_;
    send(command, [this](const auto&) { stale_ = true; });
  } else {
    store_problem();
  }
  return due;
}

void entity_link::view() {
  stale_ = false;
  busy_ = viewing_ = true;
  followed_ = host_.store.log.end(shard_);
  host_.entities.view({.entity = entity_}, responses_->handler([this](const auto& viewed) { on_view(viewed); }));
}

void entity_link::on_view(const result<runtime::entity_view>& viewed) {
  busy_ = viewing_ = false;
  model::state state;
  const auto decoded = viewed.and_then([&](const auto& view) { return model::contract::decode(view.state, state); });
  if (!decoded) {
    stale_ = true;
    return on_failure(decoded.error());
  }
  state_ = std::move(state);
  state_is_new_ = true;
  const bool differs = state_.declaration != declaration_.declaration || state_.undeclared_at != timestamp{};
  needs_declaring_ = viewed->version == 0 || state_.removed || (leads_ && differs);
  if (needs_declaring_) return;
  request_problem_.reset();
  requests_fail_since_ = {};
}

void entity_link::on_failure(const error& why) {
  retry_at_ = now_ + request_retry_delay;
  if (requests_fail_since_ == timestamp{}) requests_fail_since_ = now_;
  if (why.code == "cluster_upgrading" || now_ >= requests_fail_since_ + request_failure_tolerated)
    request_problem_ = why;
}

void entity_link::send(const model::command& command, std::function<void(const result<runtime::receipt>&)> then) {
  busy_ = true;
  host_.entities.ask(
      {.entity = entity_, .command = model::contract::encode(command), .from = {.source = runtime::origin::node}},
      responses_->handler([this, then = std::move(then)](const result<runtime::receipt>& receipt) {
        busy_ = false;
        if (!receipt) stale_ = true;
        // A rejection only means that the copy is outdated.
        if (!receipt && receipt.error().kind != error_kind::conflict) on_failure(receipt.error());
        then(receipt);
      }));
}

void entity_link::set_problem(std::optional<error> problem) {
  problem_ = std::move(problem);
  health_known_ = true;
}

void entity_link::forget_problem() {
  problem_.reset();
  health_known_ = false;
}

std::optional<timestamp> entity_link::publish_problem() {
  const auto& problem = request_problem_ ? request_problem_ : problem_;
  if (!problem) {
    if (!published_) return std::nullopt;
    if (health_known_) host_.log("a connector has recovered", id_, nullptr);
    published_.reset();
    recovered_at_ = now_;
    return std::nullopt;
  }
  if (published_ && published_->code == problem->code) return std::nullopt;
  if (!published_ && now_ >= recovered_at_ + stable_after) publish_delay_ = {};
  const auto due = published_at_ + (published_ ? publish_delay_ : std::min(publish_delay_, relapse_delay_max));
  if (now_ < due) return due;
  if (!published_) problem_since_ = now_;
  published_ = problem;
  published_at_ = now_;
  publish_delay_ = publish_backoff.next(publish_delay_);
  host_.log("a connector is failing", id_, &*published_);
  return std::nullopt;
}

/// The state has room for one problem. The node that delivers overrules all others. Of the nodes that consume, the first
/// with a problem keeps the place until it recovers, so that they never overwrite each other in turns.
void entity_link::store_problem() {
  const auto& stored = state_.problem;
  const auto node = shortened(host_.node_name, node_name_bytes_max);
  const bool outgoing = declaration_.declaration.direction == model::bv_connector_direction::outgoing;
  if (!health_known_ || !(outgoing ? leads_ : !stored || stored->node == node)) return;
  model::set_problem command;
  if (published_) {
    const auto code = shortened(published_->code, problem_code_bytes_max);
    if (stored && stored->code == code && stored->node == node) return;
    command.problem = model::bv_connector_problem{code, shortened(published_->message, problem_message_bytes_max), node,
                                                  stored ? stored->since : problem_since_};
  } else if (!stored || problem_) {
    return;
  }
  send(command, [this](const auto&) { stale_ = true; });
}

}  // namespace bv::connector
