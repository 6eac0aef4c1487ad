#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/random.hpp"
#include "sagas/engine/http/callback.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "sagas/engine/resilience/downstream.hpp"
#include "sim/observe/service_effect.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/world/network.hpp"
#include "sim/world/virtual_time.hpp"

namespace bv::sim {

/// A simulated external service. Nodes reach it over the simulated network, and its state survives their crashes. It
/// is idempotent: a repeated request gets the first approval or rejection again. One thread.
class service_endpoint {
 public:
  service_endpoint(std::string name, event_heap& time, trace& log, network& net, std::uint64_t seed);
  virtual ~service_endpoint() = default;

  /// The client for a process of node `from`. Responses are dropped once `process` has expired.
  std::unique_ptr<sagas::external_service> reached_from(std::string from, std::weak_ptr<const void> process);
  /// Every request that arrives during the outage, which starts now, fails or is ignored.
  void begin_outage(const outage_fault& outage);
  [[nodiscard]] bool has_outage() const { return now() < fails_until_ || now() < hangs_until_; }
  /// Grows with each response that a node receives.
  [[nodiscard]] std::uint64_t activity() const { return activity_; }

 protected:
  /// Handles a request from that node outside an outage.
  virtual void serve(const std::string& node, const sagas::service_request& request, sagas::service_handler reply) = 0;
  /// Replies with the key's stored response, or the one in progress. Otherwise it calls `decide`, which must call its
  /// argument, now or later, or ignore().
  void deduplicate(const std::string& key, sagas::service_handler reply,
                   const std::function<void(const sagas::service_handler&)>& decide);
  [[nodiscard]] bool is_in_progress(const std::string& key) { return !responses_[key].waiting.empty(); }
  /// Drops the request as if it had never arrived.
  void ignore(const std::string& key);
  /// The request that is being decided gets no response; its repetitions do.
  void lose_response(const std::string& key);
  void note(const std::string& text) { log_.add(now(), trace_kind::service, name_, text); }
  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] timestamp now() const { return time_.now(); }
  [[nodiscard]] error unreachable() const;

  runtime::random_source lots_;
  virtual_timer later_;
  bool receives_duplicates_ = true;  ///< false: its transport drops the copies that the network makes

 private:
  class connection;
  void handle(const std::string& node, const sagas::service_request& request, sagas::service_handler reply);

  struct stored_response {
    std::optional<result<bytes>> first;
    std::vector<sagas::service_handler> waiting;
  };

  const std::string name_;
  event_heap& time_;
  trace& log_;
  network& net_;
  std::uint64_t activity_ = 0;
  timestamp fails_until_, hangs_until_;
  std::map<std::string, stored_response> responses_;  ///< by idempotency key
};

/// Follows the plan's `[[service]]` tables. It is an HTTP service, or replaces a domain's service, whose double then
/// computes the approvals.
class scripted_service final : public service_endpoint {
 public:
  /// Sends a callback to the node that made the request.
  using callback_handler =
      std::function<void(const std::string& node, const sagas::callback_target&, std::string payload)>;

  scripted_service(const std::string& name, event_heap& time, trace& log, network& net, const plan& what,
                   callback_handler call_back);

  [[nodiscard]] const std::vector<service_effect>& effects() const { return effects_; }

 private:
  struct incoming;

  void serve(const std::string& node, const sagas::service_request& request, sagas::service_handler reply) override;
  void decide(const incoming& call, const sagas::service_handler& answer);
  /// Uses up one response of the first sequence that matches. Null if none does.
  const service_response* next_response(const incoming& call);
  result<bytes> approve(const incoming& call, const service_response& scripted);
  [[nodiscard]] result<bytes> classified(const incoming& call, sagas::http_response response) const;
  void take_effect(const incoming& call, const service_response& scripted, const bytes& response);
  [[nodiscard]] bool happens(std::uint32_t percent) { return percent > 0 && lots_.below(100) < percent; }
  [[nodiscard]] const service_response* first_match(const incoming& call) const;

  std::vector<service_response> script_;  ///< never empty; `times` counts down
  service_responder double_;
  const bool is_http_;
  const std::size_t response_size_bytes_max_;
  const callback_handler call_back_;
  std::uint64_t requests_ = 0;
  std::vector<service_effect> effects_;
};

using scripted_services = std::map<std::string, scripted_service, std::less<>>;

}  // namespace bv::sim
