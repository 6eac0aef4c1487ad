#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "protocols/connector/delivery/inbox.hpp"
#include "protocols/edge/environment.hpp"
#include "protocols/http_client/guarded_client.hpp"
#include "protocols/webhook/courier/courier.hpp"
#include "protocols/webhook/maker_check.hpp"
#include "protocols/webhook/signer.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::webhook {

/// What a node's desks have counted since it started.
struct tally {
  std::uint64_t delivered = 0, failed = 0, given_up = 0, losses = 0;
};

/// What all desks of a node work with; it outlives them.
struct workplace {
  connector::event_store from;
  runtime::gateway& entities;  ///< opens secrets
  http_client::guarded_client& client;
  connector::inbox& answers;
  decltype(edge::environment::warn) warn;
  maker_check check_maker;  ///< null: callers are not authenticated
  runtime::tracer& tracer;
  tally counted = {};
};

/// One endpoint on the node that leads its shard: gives its courier the state, the network and a way to report. What is
/// answered after it has gone is dropped. On the thread that works the inbox off.
class desk : public std::enable_shared_from_this<desk> {
 public:
  desk(workplace& at, entity_key endpoint) : at_(at), endpoint_(std::move(endpoint)) {}

  /// Its state has to be read again.
  void touch() { is_stale_ = true; }
  /// Checks the maker's permissions soon, even if there is nothing to deliver.
  void recheck_maker() { maker_.check_due = true; }
  /// Does what is due, with at most so many requests under way; with 0 it winds up. Says when it is due again.
  std::optional<timestamp> work(timestamp now, std::size_t under_way_max);

  [[nodiscard]] bool is_removed() const { return state_.removed; }
  /// As it was last read.
  [[nodiscard]] const endpoint::state& state() const { return state_; }
  /// Null until it has the state.
  [[nodiscard]] const courier* at_work() const { return courier_.get(); }

 private:
  /// A handler for any thread, which calls `then` if the desk and its present courier are still there.
  template <class Then>
  auto answer_to_courier(Then then);

  void look();
  result<void> take_up(const runtime::entity_view& seen);
  /// Returns when it is due again, if that does not depend on a response.
  std::optional<timestamp> deliver(timestamp now, std::size_t under_way_max);
  void send_if_authorized(std::vector<parcel> batch);
  void pause_unauthorized();
  void send(const parcel& one);
  void hand_in(const endpoint::report& news);
  void warn(std::string_view message, const std::string& why) const;

  workplace& at_;
  const entity_key endpoint_;
  endpoint::state state_;
  bool is_stale_ = true, is_looking_ = false;
  timestamp looks_at_;  ///< after a failure
  std::shared_ptr<courier> courier_;
  http_client::url url_;  ///< the courier's: one that is changed has a new one
  signer signer_;

  /// What is known of the maker's permissions; reset with each new courier.
  struct maker_status {
    bool check_due = true, unauthorized = false, pausing = false;
    std::vector<parcel> unchecked = {};  ///< their check failed and is repeated
    timestamp retry_at = {};             ///< of a failed check or pause
  };
  maker_status maker_;
};

}  // namespace bv::webhook
