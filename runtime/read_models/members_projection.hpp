#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/contract.hpp"
#include "runtime/log/projection.hpp"

namespace bv::runtime {

/// The principal whose membership stands for `$Bv.forAnyone`. No caller has this name.
inline constexpr std::string_view any_principal;

struct membership_change {
  std::string principal;
  bool joins = false;
};

/// What an event says in its `$joins`, `$leaves` and `$forAnyone` fields, once per principal. An empty Text names nobody.
/// A principal that both joins and leaves has left. Error: `malformed_message`.
result<std::vector<membership_change>> membership_changes(const schema::aggregate_contract& contract,
                                                          const logged_event& event);

/// The read model `bv_members`. It has one row of membership_periods for each principal and entity, ordered by principal.
/// For an entity that can be deleted, it also has a list of these rows, by which they are removed.
class members_projection final : public projection {
 public:
  static constexpr std::string_view table_name = "bv_members";
  /// Its row has the revision() that wrote the table. It is absent until the first change.
  static constexpr std::string_view revision_key = "revision";

  /// Only the `$forMembers` contracts count. They must outlive the projection.
  explicit members_projection(std::span<const schema::aggregate_contract* const> contracts);

  [[nodiscard]] std::string name() const override { return std::string(table_name); }
  /// A hash of the annotations, so the table is rebuilt when they change.
  [[nodiscard]] std::uint32_t revision() const override { return revision_; }
  /// Empty if no event changes a membership; a node then does not host the read model.
  [[nodiscard]] std::vector<event_interest> interests() const override { return interests_; }
  [[nodiscard]] event_order order() const override { return event_order::per_entity; }
  /// Readers compare rows with the cursor, and the cache does not update them atomically.
  [[nodiscard]] bool caches_rows() const override { return false; }
  [[nodiscard]] bool serves_cursors() const override { return true; }
  [[nodiscard]] bool handles_deletion() const override { return true; }
  result<void> apply(const logged_event& event, projection_rows& rows) const override;

  /// As membership_changes(), for an event of any type.
  [[nodiscard]] result<std::vector<membership_change>> changes_of(const logged_event& event) const;

  /// The keys of a principal's rows are this prefix followed by an entity's text.
  static bytes key_prefix(std::string_view tenant, std::string_view principal);
  static bytes key(const entity_key& entity, std::string_view principal) {
    return key_prefix(entity.tenant(), principal) + entity.text();
  }

 private:
  std::vector<const schema::aggregate_contract*> contracts_;
  std::vector<event_interest> interests_;
  std::uint32_t revision_ = 0;
};

}  // namespace bv::runtime
