#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "protocols/connector/delivery/delivery_worker.hpp"
#include "protocols/webhook/domain/contracts/endpoint.hpp"

namespace bv::webhook {

namespace endpoint = webhooks::endpoint;

/// A message that is under way.
struct parcel {
  const connector::message* sent = nullptr;  ///< valid until its answer is given, while the courier lives
  bool replayed = false;
  timestamp at;
};

/// What came of a request.
struct outcome {
  std::uint16_t status = 0;  ///< 0: no answer came
  duration retry_after = {};
  std::string problem = {};  ///< why none came
};

/// The events that an endpoint's filters select, of the types that its maker was permitted to read.
std::vector<runtime::event_interest> interests_of(const std::vector<std::string>& filters,
                                                  const std::vector<std::string>& readable_types,
                                                  const edge::contract_book& contracts);

/// The delivery worker of one endpoint. It adds what only webhooks have: their body, the meaning of HTTP responses, the
/// list of attempts, and the format of their stored state. It has no socket, no thread and no clock.
class courier {
 public:
  /// `state` has its secrets open. Errors: the log's.
  static result<std::unique_ptr<courier>> make(connector::event_store from, std::string tenant,
                                               const endpoint::state& state, std::uint64_t seed);

  /// A later state of the endpoint. False if that has voided its plans: it is to make way for a new one.
  [[nodiscard]] bool follow(const endpoint::state& state);

  /// What is to be sent now, so that at most `under_way_max` are. May touch the disk.
  std::vector<parcel> due(timestamp now, std::size_t under_way_max);
  /// True if the event is given up with that.
  bool answered(const parcel& which, const outcome& came, timestamp now);
  /// A due parcel will not be sent. Its event stays undelivered, for the courier that follows a resume.
  void withdraw(const parcel& which) { worker_->withdraw(*which.sent); }

  /// What is to be reported now: one report at a time, and one a second at most, unless it is in `haste`.
  std::optional<endpoint::report> report_due(timestamp now, bool haste = false);
  /// If it was not `accepted`, as far as is known, the same is due again.
  void reported(bool accepted);

  /// When something may be due although nothing is answered and the log has not grown.
  [[nodiscard]] std::optional<timestamp> wakes_at(timestamp now) const;
  /// What has kept it from reading since it was last asked.
  std::optional<error> take_trouble() { return worker_->take_trouble(); }

  [[nodiscard]] bool sends() const;
  /// Nothing is under way, and all is reported.
  [[nodiscard]] bool rests() const { return worker_->rests(); }
  [[nodiscard]] const std::vector<runtime::event_interest>& interests() const { return worker_->source().interests(); }
  /// How many events of the log, wanted or not, lie behind its cursor.
  [[nodiscard]] std::uint64_t behind() const { return worker_->behind(); }

 private:
  courier(std::string tenant, timestamp quiet_until) : tenant_(std::move(tenant)), news_{.quiet_until = quiet_until} {}

  void note(endpoint::attempt tried);

  const std::string tenant_;
  std::unique_ptr<connector::delivery_worker> worker_;
  bool active_ = false;
  endpoint::report news_;  ///< what it adds to the worker's next report
  std::optional<endpoint::report> handed_in_;
};

}  // namespace bv::webhook
