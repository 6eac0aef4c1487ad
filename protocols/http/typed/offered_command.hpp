#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "base/schema/json/made_ids.hpp"
#include "protocols/edge/door/door.hpp"
#include "protocols/edge/door/places.hpp"

namespace bv::http {

/// A command as a protocol offers it that has one operation for each. Its client may name the entity; if he does not, the
/// command's routes say which it is: his own, or a new one. Immutable; threads: any.
class offered_command {
 public:
  offered_command(const schema::aggregate_contract& of, const schema::command_type& command,
                  const std::vector<const schema::aggregate_contract*>& contracts);

  /// What a client says. Its views are good during the call.
  struct wish {
    std::string_view id = {};
    std::optional<std::string_view> key = {};  ///< as an Idempotency-Key
    std::optional<std::uint64_t> expected_version = {};
    std::uint64_t wait_s = 0;  ///< for the end of the saga that it starts
    timestamp deadline = {};
    const schema::json_node* body = nullptr;
  };
  struct outcome {
    entity_key entity;
    schema::made_ids made;
    std::optional<entity_key> promised = {};  ///< what the receipt's location shows, if that is another entity
    runtime::receipt told = {};
    bool finished = false;  ///< its saga was waited for, and has ended
  };
  /// Errors: those of edge::take_in() and guard::ask(); `bad_idempotency_key`, `missing_field`.
  void send(const edge::door& in, const edge::caller& who, const runtime::caller& traced_by, const wish& said,
            std::function<void(result<outcome>)> answer) const;

  const schema::aggregate_contract& of;
  const schema::command_type& command;

 private:
  result<outcome> prepare(const edge::caller& who, const wish& said, edge::placement_keys keys,
                          runtime::command_request& request) const;

  const edge::place_template made_at_;
};

}  // namespace bv::http
