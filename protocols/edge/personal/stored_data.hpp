#pragma once

#include <optional>
#include <string>

#include "protocols/edge/contract_book.hpp"
#include "runtime/gateway.hpp"
#include "sagas/engine/retained_data.hpp"

namespace bv::edge {

/// All entities that a node stores, for the export and erasure of personal data. Unlike the node's own gateway, view()
/// also reads those of applications that are switched off, and may block on the disk for them.
class stored_data : public runtime::gateway {
 public:
  [[nodiscard]] virtual const contract_book& contracts() const = 0;
  /// Error `app_not_built` if there are entities of an application that this program was built without.
  [[nodiscard]] virtual result<void> check_complete() const = 0;
  /// The hosted types, and those of the others that are known to have events. Webhooks and connectors still owe these.
  [[nodiscard]] virtual const contract_book& with_events() const = 0;
  /// What is still owed to the entity's owner, such as "has an open return"; empty if nothing is.
  [[nodiscard]] virtual result<std::string> open_item(std::string_view type, bytes_view state) const = 0;
  /// What the entity keeps when its owner is erased.
  [[nodiscard]] virtual result<std::optional<retained_data>> retained(std::string_view type,
                                                                      bytes_view state) const = 0;
  /// Whether the type's application is switched on, so that its entities accept commands.
  [[nodiscard]] virtual bool is_hosted(std::string_view type) const = 0;
};

}  // namespace bv::edge
