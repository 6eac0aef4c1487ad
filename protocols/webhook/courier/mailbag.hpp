#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/domains/webhooks/contracts/endpoint.hpp"
#include "actors/runtime/log/event_log.hpp"
#include "protocols/edge/contract_book.hpp"
#include "protocols/edge/door/checks.hpp"

namespace bv::webhook {

namespace endpoint = webhooks::endpoint;

/// An event as a receiver gets it: the same at each try, on every node.
struct letter {
  storage::shard_id shard;
  storage::event_offset offset;
  std::uint64_t version = 0;
  std::string id, entity;  ///< "3-1041", "order/o-17"
  std::string_view type;   ///< the contract's
  std::string body;
};

/// What a stretch of a shard's log, or of an entity's history, has for an endpoint.
struct bundle {
  std::vector<letter> letters;
  std::uint64_t through = 0;  ///< the last offset or version of the stretch
  std::string loss = {};      ///< what retention has dropped of it
};

/// Where letters come from. What it refers to outlives it.
struct journal {
  runtime::event_log& log;  ///< behind the door
  const edge::contract_book& contracts;
  std::shared_ptr<edge::personal_keys> keys = {};  ///< null: nothing is sealed
};

/// Whether events of this type may leave at all. The platform's own hold secrets, and those of webhooks would feed themselves.
inline bool may_be_sent(const schema::aggregate_contract& of) { return !of.name().starts_with("bv_"); }

/// The log as one endpoint sees it: the events that it names, of the types that its maker might hear, of its tenant, with
/// personal fields opened as for any client. All of it may touch the disk.
class mailbag {
 public:
  mailbag(journal from, std::string tenant, const endpoint::state& of);

  [[nodiscard]] runtime::event_log& log() const { return from_.log; }
  /// If there are none, it has nothing.
  [[nodiscard]] const std::vector<runtime::event_interest>& interests() const { return interests_; }

  [[nodiscard]] result<bundle> page(storage::shard_id shard, storage::event_offset after) const;
  /// Of at most `count_max` events, from `version` on. Error also `log_behind`: this node does not have that one yet.
  [[nodiscard]] result<bundle> history(const std::string& entity, std::uint64_t version, std::size_t count_max) const;

  /// On which side of a moment that is put which retention has dropped, and so has no time any more.
  enum class dropped { before, behind };
  /// Behind all events that are older than `moment`.
  [[nodiscard]] result<runtime::log_cursor> cursor_at(timestamp moment, dropped lie) const;

 private:
  [[nodiscard]] result<bundle> letters_of(const std::vector<runtime::logged_event>& events,
                                          std::uint64_t through) const;
  [[nodiscard]] result<bool> is_older(storage::shard_id shard, std::uint64_t offset, timestamp than, dropped lie) const;

  const journal from_;
  const std::string tenant_;
  std::vector<runtime::event_interest> interests_;
};

}  // namespace bv::webhook
