// Commands are accepted if their values agree with earlier ones: an order names a dish that a restaurant has stocked.
// The pool keeps the values of a run's commands, events and states, so that later commands can reuse them, as in
// RESTler (Atlidakis et al., 2019) and in the bundles of Hypothesis.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/types.hpp"
#include "base/time.hpp"

namespace bv::sim::explorer {

/// The most recent values of one kind, each once and the newest last.
template <class Value>
class recent_values {
 public:
  static constexpr std::size_t size_max = 24;

  void add(const Value& value) {
    std::erase(values_, value);
    if (values_.size() == size_max) values_.erase(values_.begin());
    values_.push_back(value);
  }
  [[nodiscard]] const std::vector<Value>& all() const { return values_; }

 private:
  std::vector<Value> values_;
};

struct seen_values {
  recent_values<std::string> texts;
  recent_values<std::int64_t> numbers;
  recent_values<timestamp> instants;
};

class value_pool {
 public:
  /// Adds the values of a message's JSON, at any depth. An amount of money counts as a number of its field.
  void add(const boost::json::value& message, const schema::struct_type& type);

  /// Those of the fields with that stem_of().
  [[nodiscard]] const seen_values& named(std::string_view field) const;
  [[nodiscard]] const seen_values& any() const { return any_; }

 private:
  void add_value(const boost::json::value& value, const schema::field& field);

  std::map<std::string, seen_values, std::less<>> by_stem_;
  seen_values any_;
};

/// A name in lowercase, without underscores, a plural and the suffix "Id": "orderIds" and "order" have the same stem.
std::string stem_of(std::string_view name);

/// Whether it is the struct of common.capnp with `minor` and `currency`.
bool is_money(const schema::struct_type& type);

}  // namespace bv::sim::explorer
