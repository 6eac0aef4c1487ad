#include "protocols/mqtt/domain/broker/batch_writer.hpp"

#include "base/assert.hpp"
#include "base/overloaded.hpp"
#include "runtime/replicas/prompt_commit.hpp"

namespace bv::mqtt {

std::size_t size_bytes(const broker::operation& operation) {
  const auto entries_size = [](const std::vector<broker::entry>& entries) {
    std::size_t size = 0;
    for (const auto& entry : entries) size += size_bytes(entry);
    return size;
  };
  const auto variable_part =
      overloaded{[](const broker::open& action) {
                   return session_bytes(action.client_id, action.principal) + size_bytes(action.will);
                 },
                 [](const broker::send& action) { return size_bytes(action.message); },
                 [](const broker::add_subscription& action) { return size_bytes(action.subscription); },
                 [](const broker::remove_subscription& action) { return action.filter.size(); },
                 [](const broker::advance& action) { return action.filter.size() + action.position.size(); },
                 [](const broker::assign_shared& action) { return size_bytes(action.delivery); },
                 [](const broker::acknowledge& action) { return 2 * action.packet_ids.size(); },
                 [](const broker::trim_group& action) { return action.filter.size(); },
                 [](const broker::assign& action) {
                   std::size_t size = 0;
                   for (const auto& delivery : action.deliveries) size += size_bytes(delivery);
                   return size;
                 },
                 [](const broker::divert& action) { return action.group.size(); },
                 [](const broker::fetch& action) { return action.group.size(); },
                 [&](const broker::spill& action) { return action.group.size() + entries_size(action.entries); },
                 [&](const broker::offer& action) { return entries_size(action.entries); },
                 [](const auto&) { return std::size_t{0}; }};
  return 96 + std::visit(variable_part, operation.action);
}

batch_writer::batch_writer(const server_environment& env, entity_key entity, std::uint64_t seed)
    : env_(env), entity_(std::move(entity)), callbacks_(env.post), random_(seed), lease_(random_.next() | 1U) {}

void batch_writer::submit(broker::operation operation, ticket waiter) {
  const auto size = size_bytes(operation);
  pending_bytes_ += size;
  count(operation.action, 1);
  pending_.push_back({std::move(operation), waiter, size});
}

void batch_writer::count(const broker::action& action, std::ptrdiff_t change) {
  using std::holds_alternative;
  const auto names_group = [](const auto& alternative) {
    if constexpr (requires { alternative.group; })
      return !alternative.group.empty();
    else
      return false;
  };
  if (holds_alternative<broker::assign_shared>(action) || std::visit(names_group, action)) group_operations_ += change;
  if (holds_alternative<broker::discard>(action) || holds_alternative<broker::trim_group>(action) ||
      holds_alternative<broker::end>(action))
    remedies_ += change;
}

void batch_writer::flush() {
  if (in_flight() || pending_.empty()) return;
  const auto& options = env_.options;
  broker::command command =
      broker::batch{.lease = lease_,
                    .node = env_.node,
                    .number = committed_ + 1,
                    .state_bytes_max = options.state_bytes_max,
                    .quota_bytes = quota_bytes_limit,
                    .queue_bytes = static_cast<std::uint32_t>(options.queue_bytes_max),
                    .queue_age_seconds = static_cast<std::uint32_t>(options.queue_age_max / std::chrono::seconds{1}),
                    .partitions = options.partitions};
  auto& operations = std::get<broker::batch>(command).operations;
  // The batch that opens a lease is empty, because a late copy of it is applied again if the lease has ended.
  for (std::size_t size = 0; has_lease() && sealed_ < pending_.size(); ++sealed_) {
    size += pending_[sealed_].size_bytes;
    if (size > batch_bytes_max && sealed_ > 0) break;
    operations.push_back(std::move(pending_[sealed_].operation));
  }
  command_ = broker::encode(command);
  for (std::size_t i = 0; i < sealed_; ++i) pending_[i].operation = std::move(operations[i]);
  sent_at_ = env_.uptime();
  send();
}

void batch_writer::send() {
  constexpr duration attempt_time = std::chrono::seconds{2};
  must_repeat_ = false;
  const auto on_receipt = [this, attempt = ++attempt_](const result<runtime::receipt>& receipt) {
    if (attempt != attempt_ || receipt || !in_flight()) return;
    last_error_ = describe(receipt.error());
    must_repeat_ = true;
  };
  env_.entities.ask({.entity = entity_,
                     .command = command_,
                     .command_id = {},
                     .from = {.principal = {},
                              .trace = {},
                              .correlation = std::string(runtime::prompt_commit_correlation),
                              .source = runtime::origin::node},
                     .deadline = env_.clock.now() + attempt_time,
                     .expected_version = {}},
                    callbacks_.wrap(on_receipt));
}

void batch_writer::tick() {
  if (must_repeat_ && in_flight()) send();
}

void batch_writer::on_committed(std::size_t applied) {
  BV_ASSERT(applied <= sealed_, "an MQTT batch has more results than operations");
  for (sealed_ = 0; applied > 0; --applied) {
    pending_bytes_ -= pending_.front().size_bytes;
    count(pending_.front().operation.action, -1);
    pending_.pop_front();
  }
  ++committed_;
  command_.clear();
  last_error_.clear();
}

void batch_writer::on_lease_ended() {
  lease_ = random_.next() | 1U;
  committed_ = sealed_ = 0;
  command_.clear();
}

}  // namespace bv::mqtt
