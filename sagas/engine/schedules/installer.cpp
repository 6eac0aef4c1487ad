// Matches the stored schedules to the declarations, once per start of a node. The node that started last therefore
// decides, and nodes with different code never undo each other's changes while they run.
#include <algorithm>
#include <chrono>
#include <deque>
#include <utility>

#include "base/backoff.hpp"
#include "runtime/refusal.hpp"
#include "sagas/engine/schedules/clock_repair.hpp"
#include "sagas/engine/schedules/decide.hpp"

namespace bv::sagas::schedule {
namespace {

constexpr backoff install_backoff{std::chrono::milliseconds{100}, std::chrono::seconds{10}};

class installer : public std::enable_shared_from_this<installer> {
 public:
  installer(std::shared_ptr<environment> shared, runtime::startup_host host)
      : shared_(std::move(shared)), host_(std::move(host)) {}

  void begin() {
    const auto stored = declared_ids(*host_.find_view(list_name));
    if (!stored) return retry(stored.error(), &installer::begin);
    for (const auto& declared : shared_->declared) pending_.emplace_back(declared.name, declare{settings_of(declared)});
    for (const auto& id : *stored)
      if (std::ranges::count(shared_->declared, id, &declaration::name) == 0) pending_.emplace_back(id, undeclare{});
    send_next();
  }

 private:
  void send_next() {
    if (pending_.empty()) {
      shared_->installed = true;
      end_first_attempt();
      return repair_after_clock_jumps(host_, shared_->notes);
    }
    const auto key = entity_key::make(entity_key::default_tenant, type_name, pending_.front().first);
    if (!key) return on_response(failure(key.error()));
    runtime::command_request request;
    request.entity = *key;
    request.command = contract::encode(pending_.front().second);
    request.from.source = runtime::origin::node;
    host_.entities.ask(std::move(request), [self = shared_from_this()](const result<runtime::receipt>& response) {
      self->host_.schedule({}, [self, response] { self->on_response(response); });
    });
  }

  void on_response(const result<runtime::receipt>& response) {
    // `unknown_type`: a node of an earlier release still leads the shard.
    if (!response && (!runtime::is_refusal(response.error().kind) || response.error().code == "unknown_type"))
      return retry(response.error(), &installer::send_next);
    const auto& [id, cmd] = pending_.front();
    if (!response)
      shared_->notes(
          {runtime::note_level::error, "schedule " + id + " was not installed: " + describe(response.error())});
    else if (!response->events.empty() && std::holds_alternative<declare>(cmd))
      shared_->notes({runtime::note_level::info, "schedule " + id + " was set as declared"});
    else if (!response->events.empty())
      shared_->notes({runtime::note_level::warning,
                      "schedule " + id + " was removed, because this node's code does not declare it"});
    pending_.pop_front();
    send_next();
  }

  void retry(const error& cause, void (installer::*action)()) {
    if (pause_ < install_backoff.longest && install_backoff.next(pause_) == install_backoff.longest)
      shared_->notes(
          {runtime::note_level::warning, "still waiting to install the declared schedules: " + describe(cause)});
    pause_ = install_backoff.next(pause_);
    end_first_attempt();
    host_.schedule(pause_, std::bind_front(action, shared_from_this()));
  }

  void end_first_attempt() {
    if (const auto attempted = std::exchange(host_.attempted, nullptr)) attempted();
  }

  const std::shared_ptr<environment> shared_;
  runtime::startup_host host_;
  std::deque<std::pair<std::string, command>> pending_;  ///< by schedule ID
  duration pause_{};
};

}  // namespace

runtime::startup_task make_installer(std::shared_ptr<environment> shared) {
  return [shared = std::move(shared)](runtime::startup_host host) {
    std::make_shared<installer>(shared, std::move(host))->begin();
  };
}

}  // namespace bv::sagas::schedule
