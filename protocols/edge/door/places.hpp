#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/entity_key.hpp"
#include "base/schema/contract.hpp"

namespace bv::edge {

/// A contract's way to say where what a command makes can be read: the `location` of
/// its route, `/api/orders/{orderId}`.
class place_template {
 public:
  /// Of the command's first route that has one. `contracts`: all of the node, for the entity that it may show.
  place_template(const schema::aggregate_contract& asked, const schema::command_type& command,
                 const std::vector<const schema::aggregate_contract*>& contracts);

  /// The command's fields in the braces. The others are the entity's own id.
  [[nodiscard]] const std::vector<const schema::field*>& fields() const { return fields_; }

  struct place {
    std::string location;
    /// Another entity than the one that is asked, which a saga is still to make.
    std::optional<entity_key> promised;
    /// The saga that the command starts, if the route names one.
    std::optional<entity_key> saga;
  };
  /// `texts`: of the fields, in their order.
  [[nodiscard]] place fill(const entity_key& asked, const std::vector<std::string>& texts) const;

 private:
  struct part {
    std::string before;      ///< a literal
    bool has_value = false;  ///< behind it
    int field = -1;          ///< its index in fields_; -1: the entity's id
  };
  std::vector<part> parse(std::string_view text, const schema::command_type& command);

  std::vector<part> location_, saga_;
  std::vector<const schema::field*> fields_;
  const schema::aggregate_contract* shown_ = nullptr;
};

}  // namespace bv::edge
