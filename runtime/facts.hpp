#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "base/bytes.hpp"

namespace bv {
class entity_key;
}

namespace bv::runtime {

class projection_view;

/// Rows of other aggregates' projections that a decision may look at. They trail the truth by the
/// projection's lag, so a decision uses them for advice (price, availability), never for a promise.
class facts {
 public:
  virtual ~facts() = default;
  /// The encoded row of a projection, or nothing.
  virtual std::optional<bytes> find(std::string_view projection, std::string_view key) const = 0;

  /// A per-shard read model, for an aggregate that keeps a part of its state there and checks how current the rows are.
  /// Null unless this node has the rows of that entity's shard. Only those may be read, and only during the decision.
  virtual const projection_view* own_shard_rows(std::string_view /*projection*/, const entity_key&) const {
    return nullptr;
  }

  /// A cache for values that are expensive to derive from rows. A key must determine its value, as a digest of the rows
  /// does, because all tenants share the cache and nothing invalidates it. Returns null if the value is not kept.
  virtual std::shared_ptr<const void> find_cached(std::string_view /*key*/) const { return nullptr; }
  virtual void cache(std::string_view /*key*/, const std::shared_ptr<const void>& /*value*/) const {}
};

/// A fact as a generated type.
template <class Row>
std::optional<Row> find_row(const facts& known, std::string_view projection, std::string_view key) {
  const auto found = known.find(projection, key);
  if (!found) return std::nullopt;
  Row row;
  if (!decode(*found, row)) return std::nullopt;  // generated beside Row
  return row;
}

}  // namespace bv::runtime
