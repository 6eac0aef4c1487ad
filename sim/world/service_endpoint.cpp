#include "sim/world/service_endpoint.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"
#include "base/probes/probe.hpp"
#include "runtime/refusal.hpp"

namespace bv::sim {

class service_endpoint::connection final : public sagas::external_service {
 public:
  connection(service_endpoint& service, std::string from, std::weak_ptr<const void> process)
      : service_(service), from_(std::move(from)), process_(std::move(process)) {}

  void call(const sagas::service_request& request, sagas::service_handler answer) override {
    // The network may duplicate a request or its response; only the first response counts.
    auto waiting = std::make_shared<sagas::service_handler>(std::move(answer));
    const auto receive = [service = &service_, waiting, process = process_](const result<bytes>& response) {
      if ((process.expired() && !mutated("response-outlives-process")) || !*waiting) return;
      BV_ASSERT(!process.expired(), "a response handler runs after its process has been freed");
      ++service->activity_;
      std::exchange(*waiting, {})(response);
    };
    const auto label = "request " + request.idempotency_key;
    service_.net_.send(
        from_, service_.name_, label,
        [service = &service_, from = from_, request, label, receive, arrived = std::make_shared<bool>(false)] {
          if (std::exchange(*arrived, true) && !service->receives_duplicates_) return;
          service->handle(from, request, [service, from, label, receive](result<bytes> response) {
            service->net_.send(service->name_, from, "answer to " + label,
                               [receive, response = std::move(response)] { receive(response); });
          });
        });
  }

 private:
  service_endpoint& service_;
  const std::string from_;
  const std::weak_ptr<const void> process_;
};

service_endpoint::service_endpoint(std::string name, event_heap& time, trace& log, network& net, std::uint64_t seed)
    : lots_(runtime::derive_seed(seed, name)),
      later_(time),
      name_(std::move(name)),
      time_(time),
      log_(log),
      net_(net) {}

std::unique_ptr<sagas::external_service> service_endpoint::reached_from(std::string from,
                                                                        std::weak_ptr<const void> process) {
  return std::make_unique<connection>(*this, std::move(from), std::move(process));
}

void service_endpoint::begin_outage(const outage_fault& outage) {
  auto& until = outage.hangs ? hangs_until_ : fails_until_;
  until = std::max(until, time_.now() + outage.lasts);
}

error service_endpoint::unreachable() const {
  return {error_kind::unavailable, "service_unreachable", "'" + name_ + "' is unreachable (simulated)"};
}

void service_endpoint::ignore(const std::string& key) {
  responses_[key].waiting.clear();
  note(key + ": hangs");
}

void service_endpoint::lose_response(const std::string& key) {
  responses_[key].waiting.front() = [this, key](const result<bytes>&) { note(key + ": the response is lost"); };
}

void service_endpoint::handle(const std::string& node, const sagas::service_request& request,
                              sagas::service_handler reply) {
  std::uint16_t caller = 1;  // of "n1"
  if (!node.empty()) std::from_chars(node.data() + 1, node.data() + node.size(), caller);
  reach_probe("service_called", {.node = static_cast<std::uint16_t>(caller - 1)});
  if (time_.now() < hangs_until_) return;
  if (time_.now() < fails_until_) return reply(failure(unreachable()));
  serve(node, request, std::move(reply));
}

void service_endpoint::deduplicate(const std::string& key, sagas::service_handler reply,
                                   const std::function<void(const sagas::service_handler&)>& decide) {
  auto& stored = responses_[key];
  if (stored.first) return reply(*stored.first);
  stored.waiting.push_back(std::move(reply));
  if (stored.waiting.size() > 1) return;
  decide([this, key, &stored](result<bytes> response) {
    note(key + ": " + (response ? "done" : response.error().code));
    // A transient failure is not stored, so that a retry can succeed.
    if (response || (response.error().kind == error_kind::conflict && !runtime::passes(response.error())))
      stored.first = response;
    for (const auto& waiter : std::exchange(stored.waiting, {})) waiter(response);
  });
}

}  // namespace bv::sim
