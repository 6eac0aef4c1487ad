#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "runtime/read_models/members_projection.hpp"
#include "runtime/read_models/membership_periods.hpp"

namespace bv::edge {

/// Decides which events of `$forMembers` types one stream shows. It is pure: member_index and the hub tell it the
/// changes. The decision depends on an event's offset, not on the time of delivery, so it is the same on every node and
/// for every cursor. It must know every change up to the event that it is asked about, and may know later ones.
class stream_membership {
 public:
  /// Of the memberships that one stream knows.
  static constexpr std::size_t entities_max = 50'000;

  /// A stream by type. It shows an entity's events from the principal's joining event to its leaving event, and all
  /// events of the entity that the principal owns by its ID. The contracts must outlive it.
  stream_membership(std::string tenant, std::string principal, std::vector<const schema::aggregate_contract*> types);
  /// A stream of one entity that the principal could read at `admitted_at`. It shows all events up to the first later
  /// one after which the principal is no member and the entity is not `$forAnyone`.
  stream_membership(entity_key entity, std::string principal, storage::event_offset admitted_at);

  [[nodiscard]] const std::string& tenant() const { return tenant_; }
  [[nodiscard]] const std::string& principal() const { return principal_; }
  /// Set for a stream of one entity.
  [[nodiscard]] const std::optional<entity_key>& entity() const { return entity_; }
  [[nodiscard]] const std::vector<const schema::aggregate_contract*>& types() const { return types_; }

  /// Replaces what it knows with a row of `bv_members`.
  void restore(const entity_key& entity, std::string_view principal, runtime::membership_periods periods);
  /// Takes the changes of one event. Those that do not concern the stream, and repeated ones, have no effect.
  void record(const entity_key& entity, storage::event_offset offset,
              std::span<const runtime::membership_change> changes);

  /// Whether membership decides about this entity. If not, shows() and shows_after() are true.
  [[nodiscard]] bool restricts(const entity_key& entity) const;
  [[nodiscard]] bool shows(const entity_key& entity, storage::event_offset offset) const;
  /// Whether it may show an event with a greater offset.
  [[nodiscard]] bool shows_after(const entity_key& entity, storage::event_offset offset) const;
  /// Whether it shows the entity's future events, and therefore its signals.
  [[nodiscard]] bool shows_now(const entity_key& entity) const;
  /// After the last known change. `principal` is the stream's, or runtime::any_principal.
  [[nodiscard]] bool is_member(const entity_key& entity, std::string_view principal) const;

  /// The entities of which a stream by type shows anything.
  [[nodiscard]] std::vector<entity_key> entities() const;
  [[nodiscard]] bool is_too_large() const { return periods_.size() > entities_max; }

  /// It knows every change up to here; empty before it is loaded. Maintained by member_index.
  runtime::log_cursor known;
  /// The reader's cursor, if it is set: memberships that ended before it are not loaded.
  runtime::log_cursor position;

 private:
  [[nodiscard]] bool is_own(const entity_key& entity) const;
  [[nodiscard]] storage::event_offset last_shown(const entity_key& entity) const;
  void find_end();

  std::string tenant_, principal_;
  std::vector<const schema::aggregate_contract*> types_;
  std::unordered_map<entity_key, runtime::membership_periods> periods_;

  // Of a stream of one entity.
  std::optional<entity_key> entity_;
  runtime::membership_periods for_anyone_;
  storage::event_offset admitted_at_, end_;
};

}  // namespace bv::edge
