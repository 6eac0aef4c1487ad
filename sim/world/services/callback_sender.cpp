#include <algorithm>
#include <utility>

#include "runtime/refusal.hpp"
#include "sagas/engine/resilience/retry.hpp"
#include "sim/world/world.hpp"

namespace bv::sim {
namespace {

/// About a day in total.
constexpr sagas::retry_policy callback_retry =
    sagas::exponential(std::chrono::seconds{1}, 160, std::chrono::minutes{10});

}  // namespace

struct callback_sender::delivery {
  std::string service;
  std::size_t node = 0;
  runtime::command_request request;
  std::uint32_t attempts = 0;
  bool done = false;
};

void callback_sender::send(const std::string& service, const std::string& node, const sagas::callback_target& target,
                           std::string payload) {
  const auto first = std::ranges::find(nodes_, node, [](const auto& candidate) { return candidate->name(); });
  attempt(std::make_shared<delivery>(delivery{service, static_cast<std::size_t>(first - nodes_.begin()),
                                              sagas::callback_request(target, std::move(payload))}));
}

void callback_sender::attempt(const std::shared_ptr<delivery>& callback) {
  if (callback->done || callback->attempts == callback_retry.attempts_max) return;
  auto& node = *nodes_[(callback->node + (what_.where.clustered() ? callback->attempts : 0)) % nodes_.size()];
  ++callback->attempts;
  const auto label = "callback to " + std::string(callback->request.entity.type_and_id());
  const auto respond = [this, callback, label, &node](const result<runtime::receipt>& receipt) {
    if (!receipt && !runtime::is_refusal(receipt.error().kind)) return;
    net_.send(node.name(), callback->service, "response to " + label, [this, callback, label, receipt] {
      if (!std::exchange(callback->done, true))
        log_.add(time_.now(), trace_kind::service, callback->service,
                 label + ": " + (receipt ? "accepted" : receipt.error().code));
    });
  };
  net_.send(callback->service, node.name(), label, [callback, respond, &node] {
    if (node.up()) node.ask(callback->request, respond);
  });
  time_.after(callback_retry.pause_after(callback->attempts, 0), [this, callback] { attempt(callback); });
}

}  // namespace bv::sim
