#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/schema/json/json.hpp"
#include "protocols/edge/live/event_source.hpp"

namespace bv::edge {

class stream_membership;
struct shown_event;

/// Which events a reader wants, as schema::find_events understands
/// their names, and of one entity if it names one. Nothing said: all.
class event_filter {
 public:
  /// `types`: names separated by commas; `entity`: as cart/alice, of `tenant`. Errors:
  /// `unknown_event_type`, `unknown_type`, and as entity_key::make.
  static result<event_filter> parse(std::string_view types, std::string_view entity, const contract_book& contracts,
                                    std::string_view tenant = entity_key::default_tenant);
  /// The same of what a program asks for, by ordinals. What the book does not have is passed over.
  static event_filter of(std::span<const runtime::event_interest> wanted, const contract_book& contracts);

  [[nodiscard]] const std::optional<entity_key>& entity() const { return entity_; }
  /// Of all that it wants only that of these aggregates, of which there is at least one. Of the types of `own` only that
  /// entity's. It must name no entity.
  [[nodiscard]] event_filter only(std::span<const schema::aggregate_contract* const> aggregates,
                                  std::vector<entity_key> own) const;
  /// Asks door::clear() for the reader's own entities only, even if the reader may read those of all users.
  void want_own_only() { own_only_ = true; }
  [[nodiscard]] bool wants_own_only() const { return own_only_; }
  void keep_to(std::string tenant) { tenant_ = std::move(tenant); }
  /// Leaves out the events that this contract withholds. only() forgets that.
  void withhold(const schema::aggregate_contract& of) { withholding_.push_back(&of); }
  /// The restricted fields that its reader gets; at first none. only() forgets that.
  void set_visibility(visibility reader) { visibility_ = std::move(reader); }
  [[nodiscard]] const visibility& reader() const { return visibility_; }
  /// Leaves out the events that `members` does not show. Call it after only().
  void restrict_to(stream_membership members);
  /// Gives this filter its own copy of the memberships, which the reader must keep up to date (refresh_membership()).
  /// Until then it shows no event that needs a membership. Null if restrict_to() was not called.
  std::shared_ptr<stream_membership> track_membership();

  /// False of the entities that only() has left out of a type, of those of another tenant than it keeps to, of what
  /// it withholds, and of what needs a membership that the reader did not have.
  [[nodiscard]] bool shows(const runtime::logged_event& event) const;
  /// For an entity that is found under one of its topics.
  [[nodiscard]] bool shows_signals_of(const entity_key& entity) const;
  /// Whether it shows the events of the entity's type, and all of the entity's, whatever their payloads and offsets.
  [[nodiscard]] bool shows_all_of(const entity_key& entity) const;
  /// Whether it shows every event of the tenant or, if `tenant` is empty, of all tenants.
  [[nodiscard]] bool shows_all_in(std::string_view tenant) const;

  [[nodiscard]] bool wants(const shown_event& event) const;
  /// What the log has to be read for; empty for all.
  [[nodiscard]] std::span<const runtime::event_interest> interests() const { return interests_; }
  /// A text that is the same only for filters with the same interests().
  [[nodiscard]] std::string kinds() const;
  /// Each event that it wants has exactly one of these among its topics_of(). The topics of the entities that a stream
  /// by type shows because of a membership are not included, because they change.
  [[nodiscard]] std::vector<std::string> topics() const;

 private:
  void add(const schema::aggregate_contract& of, runtime::event_interest interest);
  [[nodiscard]] bool shows(const entity_key& entity) const;
  [[nodiscard]] const schema::aggregate_contract* withholding(std::string_view type) const;

  std::vector<std::string_view> types_;  ///< the contracts' own, sorted; empty: all
  std::vector<entity_key> own_;
  std::vector<std::string_view> types_of_own_;  ///< those whose topics are entities
  std::vector<runtime::event_interest> interests_;
  std::optional<entity_key> entity_;
  std::string tenant_;  ///< empty: all
  std::vector<const schema::aggregate_contract*> withholding_;
  std::shared_ptr<const stream_membership> members_;
  bool own_only_ = false;
  visibility visibility_;
};

/// A committed event as external channels see it.
struct shown_event {
  storage::event_offset offset;
  std::string_view aggregate;  ///< both views live as long as the contracts
  std::string_view type;       ///< empty if this version does not know it
  entity_key entity;
  timestamp at;
  bool withheld = false;
  timestamp stamp = {};  ///< as runtime::logged_event::stamp
};

/// Its entity, its type, and the empty topic, which all events have.
std::array<std::string, 3> topics_of(const shown_event& event);

/// A stretch of one shard's log, readable by many: what each wants of it is turned into JSON once.
class shown_page {
 public:
  /// May touch the disk.
  static result<std::shared_ptr<shown_page>> read(const event_source& around, storage::shard_id shard,
                                                  storage::event_offset after, std::size_t size_bytes_max,
                                                  std::span<const runtime::event_interest> wanted = {});

  /// A page without events that ends with the shard's log.
  static std::shared_ptr<shown_page> skip(const event_source& around, storage::shard_id shard);

  [[nodiscard]] storage::shard_id shard() const { return shard_; }
  [[nodiscard]] std::size_t size() const { return logged_.size(); }
  [[nodiscard]] storage::event_offset through() const { return through_; }
  [[nodiscard]] bool at_end() const { return at_end_; }
  /// Aggregate, type and offset of an event; types that this version does not know have an empty `type`.
  [[nodiscard]] const shown_event& at(std::size_t index) const { return shown_[index]; }
  /// As stored.
  [[nodiscard]] const runtime::logged_event& logged(std::size_t index) const { return logged_[index]; }
  /// Of an event that has a `type`.
  [[nodiscard]] const schema::aggregate_contract& contract(std::size_t index) const {
    return *around_->contracts.find(shown_[index].aggregate);
  }
  /// Whether two readers with the same visible_fields may get different fields of the event.
  [[nodiscard]] bool depends_on_reader(std::size_t index) const;

  struct redacted_event {
    const runtime::logged_event& logged;
    std::string_view envelope;  ///< JSON
  };
  /// An event that has a `type`, as the reader may see it. The result is valid until the next call.
  result<redacted_event> redacted(std::size_t index, const visibility& reader);

 private:
  /// Made when a reader first wants the event, and kept for the following readers with the same fields.
  struct rendering {
    schema::visible_fields fields;
    std::optional<runtime::logged_event> changed;
    std::string envelope;
  };

  const event_source* around_ = nullptr;
  storage::shard_id shard_;
  std::vector<runtime::logged_event> logged_;
  std::vector<shown_event> shown_;
  std::vector<std::unique_ptr<rendering>> renderings_;
  storage::event_offset through_;
  bool at_end_ = false;
};

/// Whether the shard is on other nodes and cannot have an event for the filter. Its reader must not depend on them.
bool can_skip(const runtime::event_log& log, const event_filter& filter, storage::shard_id shard);

/// The envelope of an event that has been redacted, as JSON.
result<std::string> envelope_of(const event_source& around, const runtime::logged_event& event, schema::instants times);

}  // namespace bv::edge
