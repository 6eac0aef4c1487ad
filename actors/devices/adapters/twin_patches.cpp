// Patches do not commute, and the gateway keeps no order among commands in flight. So a caller's patches to one device
// are sent one after the other.
#include <bitvelocity/adapter/mqtt.hpp>
#include <deque>
#include <map>

#include "actors/devices/adapters/twin_topics.hpp"
#include "actors/devices/contracts/device.hpp"

namespace bv::mqtt {
namespace {

constexpr std::size_t patches_waiting_max = 1024;  // of one caller for one device

class patch_queues : public std::enable_shared_from_this<patch_queues> {
 public:
  struct patch {
    edge::caller who;
    runtime::command_request request;
    completion done;
    edge::request_span span;
  };

  explicit patch_queues(const edge::guard& entities) : entities_(entities) {}

  void add(patch next) {
    const queue_name name{next.who.principal(), next.request.entity};
    std::unique_lock lock(guard_);
    auto& queue = queues_[name];
    if (queue.size() >= patches_waiting_max) {
      lock.unlock();
      const error cause{error_kind::overloaded, "overloaded", "too many patches wait for this twin"};
      next.span.end(&cause);
      return next.done(verdict_of(cause));
    }
    queue.push_back(std::move(next));
    if (queue.size() == 1) send_first(name, std::move(lock));
  }

 private:
  using queue_name = std::pair<std::string, entity_key>;

  void send_first(const queue_name& name, std::unique_lock<std::mutex> lock) {
    auto& first = queues_.at(name).front();
    const auto who = first.who;
    auto request = std::move(first.request);
    lock.unlock();
    entities_.ask(who, std::move(request), [self = shared_from_this(), name](const result<runtime::receipt>& outcome) {
      self->on_response(name, outcome);
    });
  }

  /// After a temporary failure the client resends its patches, so the later ones must not take effect first.
  void on_response(const queue_name& name, const result<runtime::receipt>& receipt) {
    const auto outcome = verdict_of(receipt);
    std::vector<patch> finished;
    std::unique_lock lock(guard_);
    auto& queue = queues_.at(name);
    for (; !queue.empty() && (finished.empty() || outcome.temporary); queue.pop_front())
      finished.push_back(std::move(queue.front()));
    if (queue.empty()) {
      queues_.erase(name);
      lock.unlock();
    } else {
      send_first(name, std::move(lock));
    }
    for (const auto& ended : finished) {
      ended.span.end(receipt);
      ended.done(outcome);
    }
  }

  const edge::guard& entities_;
  std::mutex guard_;
  std::map<queue_name, std::deque<patch>> queues_;  ///< the first patch of each is in flight
};

class twin_patches final : public topic_service {
 public:
  explicit twin_patches(edge::door& door)
      : tracer_(door.entities().tracing()), queues_(std::make_shared<patch_queues>(door.entities())) {}

  route route_of(std::string_view topic) const override {
    const bool is_twin = topic.starts_with("devices/") &&
                         (matches("devices/+/twin/reported", topic) || matches("devices/+/twin/desired", topic));
    return is_twin ? route::service : route::broker;
  }

  void handle(const topic_request& request, completion done) override {
    runtime::caller from;
    const auto span = start_span(tracer_, request, "devices/+/twin/+", from);
    auto command = command_of(request);
    if (!command) {
      span.end(command);
      return done(verdict_of(command));
    }
    command->from = std::move(from);
    queues_->add({request.who, *std::move(command), std::move(done), span});
  }

 private:
  static result<runtime::command_request> command_of(const topic_request& request) {
    namespace device = devices::device;
    topic_levels levels(request.message.topic);
    levels.next();
    runtime::command_request made{};
    BV_ASSIGN(made.entity,
              entity_key::make(request.who.tenant(), device::contract::reflection().name(), levels.next()));
    const std::string json(request.message.payload);
    const auto command = request.message.topic.ends_with("/reported") ? device::command(device::report{json, 0})
                                                                      : device::command(device::desire{json, 0});
    BV_TRY(device::contract::validate(command));
    made.command = device::contract::encode(command);
    made.command_id = command_id_of(request);
    return made;
  }

  runtime::tracer& tracer_;
  const std::shared_ptr<patch_queues> queues_;
};

}  // namespace

std::unique_ptr<topic_service> make_twin_patches(edge::door& door) { return std::make_unique<twin_patches>(door); }

}  // namespace bv::mqtt
